/** Personal care budgets: for holders, representatives and caregivers, and for who decide and pay. */
import "./care.css";
import type { ComponentType } from "preact";
import { Nowhere } from "../shell/app";
import { type Area, href } from "../shell/area";
import { Page, Tabs } from "../shell/layout";
import { gather, Loaded, useLoad } from "../shell/load";
import { type Visit, visit } from "../shell/visit";
import { t } from "../shell/words";
import { CARE, DOCUMENTS, MANDATES, type Standing, standingOf } from "./books";
import { Confirm, Propose, Waiting } from "./Deciding";
import { Again, NewClaim, Objection, Withdrawal } from "./Filing";
import { Agree, Amend, Funding, Grant } from "./Funding";
import { Letter } from "./Letter";
import { Overview } from "./Overview";
import { End, Give, Mandates, Register } from "./Papers";
import { Book, Order, Payments, Recall, Received } from "./Paying";
import type { Screen } from "./parts";
import { Contest } from "./Recoveries";

const TABS = { decide: Waiting, pay: Payments, fund: Funding, own: Overview, mandates: Mandates };

const SCREENS = new Map<string | undefined, ComponentType<Screen>>([
  ["claim", Letter],
  ["file", NewClaim],
  ["again", Again],
  ["object", Objection],
  ["contest", Contest],
  ["withdraw", Withdrawal],
  ["register", Register],
  ["give", Give],
  ["end", End],
  ["propose", Propose],
  ["confirm", Confirm],
  ["order", Order],
  ["book", Book],
  ["recall", Recall],
  ["received", Received],
  ["agree", Agree],
  ["grant", Grant],
  ["amend", Amend],
]);

function tabsOf({ officerOf, isPayer, isFunder }: Standing): (keyof typeof TABS)[] {
  if (isPayer) return ["pay"];
  if (isFunder) return ["fund"];
  return officerOf ? ["decide", "own", "mandates"] : ["own", "mandates"];
}

function Screens({ standing, path: [name, ...path] }: Screen) {
  const Shown = SCREENS.get(name);
  if (Shown) return <Shown standing={standing} path={path} />;
  const names = tabsOf(standing);
  const current = names.find((one) => one === (name ?? names[0]));
  if (current === undefined) return <Nowhere />;
  const Tab: ComponentType<Screen> = TABS[current];
  const tabs = names.map((one) => ({
    href: href("care", one),
    label: t(`care.tab.${one}`),
    current: one === current,
  }));
  return (
    <Page title={t("care.title")}>
      {tabs.length > 1 && <Tabs tabs={tabs} />}
      <Tab standing={standing} path={path} />
    </Page>
  );
}

function View({ path }: { path: string[] }) {
  const load = useLoad(() => standingOf(visit()), []);
  return (
    <Loaded load={load}>
      {(standing) =>
        standing ? <Screens key={path.join("/")} standing={standing} path={path} /> : <Nowhere />
      }
    </Loaded>
  );
}

async function concerns(visitor: Visit): Promise<boolean> {
  const standing = await standingOf(visitor);
  if (standing === undefined) return false;
  if (standing.officerOf || standing.isPayer || standing.isFunder) return true;
  const { ledger, party } = visitor;
  const lists = [
    ledger.rows(CARE, "awarded", [party], { pageSize: 1 }),
    ledger.rows(MANDATES, "latest", [], { pageSize: 1 }),
    ledger.rows(DOCUMENTS, "agreement", [], { pageSize: 1 }),
  ];
  return (await Promise.all(lists.map((list) => gather(list, 1)))).flat().length > 0;
}

export const care: Area = { name: "care", title: "care.title", for: "party", concerns, View };
