/** My page: a household's, a producer's or a shop's energy, accounts, bills and payments. */
import "./my.css";
import type { JSX } from "preact";
import { useEffect } from "preact/hooks";
import { PaidAt } from "../currency/paid";
import { Scan, Shops } from "../currency/shops";
import { Nowhere } from "../shell/app";
import type { Area } from "../shell/area";
import { Page } from "../shell/layout";
import { Loaded } from "../shell/load";
import { Receipt } from "../shell/receipt";
import { t } from "../shell/words";
import { Accounts, Entry, Receipts } from "./account";
import { Bills, OneBill } from "./bills";
import { isSpan } from "./calendar";
import { Energy } from "./energy";
import { type Holdings, holdings } from "./holdings";
import { Activity, useLiveLoad } from "./live";
import { Overview } from "./overview";
import { Pay } from "./pay";
import { idOf, isAmongMembers } from "./payment";
import { isPeriod, periodText } from "./periods";
import { Screen } from "./screen";
import { nameOf, positionOf } from "./shapes";

/** The title and the content of a section; no address names a party. */
function sectionOf(held: Holdings, [name, ...rest]: string[]) {
  const [first, second] = rest;
  const { meters, billers, ways } = held;
  const position = positionOf(first);
  const biller = billers.find((schema) => second === undefined || nameOf(schema) === second);
  const show = (title: string, content: JSX.Element) => ({ title, content });
  if (name === undefined) return show(t("my.title"), <Overview held={held} />);
  if (name === "energy" && meters.length > 0 && (first === undefined || isSpan(first))) {
    return show(t("my.energy"), <Energy meters={meters} span={first} />);
  }
  if (name === "account") {
    return show(t("my.account"), <Accounts held={held} id={first} before={positionOf(second)} />);
  }
  if (name === "bills" && first === undefined) return show(t("my.bills"), <Bills held={held} />);
  if (name === "bills" && biller && first && isPeriod(first)) {
    const title = t("my.why.billed", { month: periodText(first) });
    return show(title, <OneBill contract={nameOf(biller)} month={first} />);
  }
  if (name === "pay" && ways.length > 0) return show(t("my.pay"), <Pay held={held} path={rest} />);
  const local = ways.filter(isAmongMembers);
  if (name === "shops" && local.length > 0) {
    const lists = local.map((way) => <Shops key={idOf(way)} way={way} />);
    return show(t("my.shops"), <div>{lists}</div>);
  }
  if (name === "scan" && local.length > 0) return show(t("my.scan"), <Scan ways={local} />);
  if (name === "paid" && position !== undefined) {
    const way = local.find((one) => idOf(one) === second);
    return show(
      t("receipt.title"),
      way ? <PaidAt way={way} position={position} /> : <Receipt position={position} />,
    );
  }
  if (name !== "receipts") return undefined;
  return show(t("my.receipts"), <Receipts held={held} before={position} />);
}

function Sections({ path }: { path: string[] }) {
  const load = useLiveLoad(() => holdings(), []);
  useEffect(load.again, [path[0]]);
  const held = load.value;
  if (held === undefined) {
    return (
      <Page title={t("my.title")}>
        <Loaded load={load}>{() => null}</Loaded>
      </Page>
    );
  }
  const position = positionOf(path[1]);
  if (path[0] === "entry" && position !== undefined)
    return <Entry held={held} position={position} />;
  const section = sectionOf(held, path);
  if (section === undefined) return <Nowhere />;
  return (
    <Screen held={held} title={section.title}>
      {section.content}
    </Screen>
  );
}

function View({ path }: { path: string[] }) {
  return (
    <>
      <Activity before={() => holdings(undefined, true)} />
      <Sections path={path} />
    </>
  );
}

export const my: Area = {
  name: "my",
  title: "my.title",
  for: "party",
  async concerns(visit) {
    const { meters, accounts, ways } = await holdings(visit);
    return meters.length + accounts.length + ways.length > 0;
  },
  View,
};
