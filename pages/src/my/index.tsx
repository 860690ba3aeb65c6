/** My page: a household's, a producer's or a shop's energy, accounts, bills and payments. */
import { titleOf } from "./home";
import "./my.css";
import type { JSX } from "preact";
import { Nowhere, Page } from "../shell/layout";
import { Loaded, useLive } from "../shell/load";
import { Receipt } from "../shell/receipt";
import { t } from "../shell/words";
import { Accounts, Entry, Receipts } from "./account";
import { Bills, OneBill } from "./bills";
import { isSpan } from "./calendar";
import { Energy } from "./energy";
import { type Holdings, holdings, outline } from "./holdings";
import { Overview } from "./overview";
import { PaidAt } from "./paid";
import { Pay } from "./pay";
import { idOf, isAmongMembers } from "./payment";
import { isPeriod, periodText } from "./periods";
import { Screen } from "./screen";
import { nameOf, positionOf } from "./shapes";
import { Scan, Shops } from "./shops";

/** The title and the content of a section; no address names a party. */
function sectionOf(held: Holdings, [name, ...rest]: string[]) {
  const [first, second] = rest;
  const { meters, billers, ways } = held;
  const position = positionOf(first);
  const biller = billers.find((schema) => second === undefined || nameOf(schema) === second);
  const show = (title: string, content: JSX.Element) => ({ title, content });
  if (name === undefined) return show(titleOf(held), <Overview held={held} />);
  if (name === "energy" && meters.length > 0 && (first === undefined || isSpan(first))) {
    return show(t("my.energy"), <Energy meters={meters} span={first} />);
  }
  if (name === "account") {
    return show(t("my.account"), <Accounts held={held} id={first} before={positionOf(second)} />);
  }
  if (name === "bills" && first === undefined) return show(t("my.bills"), <Bills held={held} />);
  if (name === "bills" && biller && first && isPeriod(first)) {
    const title = t("my.why.billed", { month: periodText(first) });
    return show(title, <OneBill schema={biller} month={first} />);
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
      way ? <PaidAt way={way} position={position} /> : <Receipt position={position} isOpen />,
    );
  }
  if (name !== "receipts") return undefined;
  return show(t("my.receipts"), <Receipts held={held} before={position} />);
}

export function My({ path }: { path: string[] }) {
  const load = useLive<Holdings>(async (before) => {
    const now = await holdings();
    return before && outline(before) === outline(now) ? before : now;
  }, []);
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
