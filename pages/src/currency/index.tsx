/** A local currency's own areas: the shop's till, and the report for the city. */

import type { SchemaReply } from "concordat/proto/contracts";
import { PaidAt } from "../my/paid";
import type { Way } from "../my/payment";
import { nameOf, positionOf } from "../my/shapes";
import { href } from "../shell/address";
import { Page, Tabs } from "../shell/layout";
import { Loaded, useLoad } from "../shell/load";
import { contractTitle } from "../shell/presentation";
import { t } from "../shell/words";
import { supervisedCurrencies, tills } from "./access";
import { Refund } from "./refund";
import { Report } from "./report";
import { Sale } from "./sale";
import { Takings } from "./takings";

function Currencies(props: { area: string; all: SchemaReply[]; current: SchemaReply }) {
  const tabs = props.all.map((one) => ({
    href: href(props.area, nameOf(one)),
    label: contractTitle(one),
    current: one === props.current,
  }));
  return tabs.length > 1 ? <Tabs tabs={tabs} /> : <p class="lead">{tabs[0]?.label}</p>;
}

/** #/till/CONTRACT, and below it refund/POSITION and refunded/POSITION. */
function Till({ ways, path: [name, screen, at] }: { ways: Way[]; path: string[] }) {
  const way = ways.find(({ schema }) => name === undefined || nameOf(schema) === name);
  const position = positionOf(at);
  if (way === undefined) return <p>{t("shell.nowhere.help")}</p>;
  if (position !== undefined) {
    const Step = screen === "refund" ? Refund : PaidAt;
    return (
      <>
        <Step way={way} position={position} />
        <a class="button" href={href("till", nameOf(way.schema))}>
          {t("till.back")}
        </a>
      </>
    );
  }
  return (
    <>
      <Currencies area="till" all={ways.map(({ schema }) => schema)} current={way.schema} />
      <div class="grid till-columns" key={way}>
        <Sale way={way} />
        <Takings way={way} />
      </div>
    </>
  );
}

export function TillPage({ path }: { path: string[] }) {
  const load = useLoad(tills, []);
  return (
    <Page title={t(path[1] === "refund" ? "till.refund" : "till.title")}>
      <Loaded load={load}>{(ways) => <Till ways={ways} path={path} />}</Loaded>
    </Page>
  );
}

export function ReportPage({ path: [name] }: { path: string[] }) {
  const load = useLoad(supervisedCurrencies, []);
  const schema = load.value?.find((one) => name === undefined || nameOf(one) === name);
  return (
    <Page title={t("report.title")}>
      <Loaded load={load}>
        {(all) =>
          schema ? (
            <>
              <Currencies area="circulation" all={all} current={schema} />
              <Report schema={schema} />
            </>
          ) : (
            <p>{t("problem.others")}</p>
          )
        }
      </Loaded>
    </Page>
  );
}
