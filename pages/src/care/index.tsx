/** Personal care budgets: for holders, representatives and caregivers, and for who decide and pay. */
import "./care.css";
import type { ComponentType } from "preact";
import { useState } from "preact/hooks";
import { Nowhere } from "../shell/app";
import { type Area, go, href } from "../shell/area";
import { Choice } from "../shell/controls";
import { Page, Tabs } from "../shell/layout";
import { gather, Loaded, useLoad } from "../shell/load";
import { type Visit, visit } from "../shell/visit";
import { t } from "../shell/words";
import { type Standing, standingOf } from "./books";
import { CARE, type Scheme, schemesOf, showScheme } from "./contracts";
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

/** 2: she has a role or a budget in it. 1: she has a mandate or an agreement. */
async function involvement(visitor: Visit, scheme: Scheme, standing: Standing): Promise<number> {
  if (standing.officerOf || standing.isPayer || standing.isFunder) return 2;
  const hasRows = async (contract: string, table: string, ...keys: string[]) =>
    (await gather(visitor.ledger.rows(contract, table, keys, { pageSize: 1 }), 1)).length > 0;
  const [budget, ...others] = await Promise.all([
    hasRows(scheme.care, "awarded", visitor.party),
    hasRows(scheme.mandates, "latest"),
    hasRows(scheme.documents, "agreement"),
  ]);
  return budget ? 2 : Number(others.includes(true));
}

/** The scheme that concerns her most comes first. */
async function rankedSchemes(visitor: Visit) {
  const all = (await schemesOf(visitor)).map(async (scheme) => {
    const standing = await standingOf(visitor, scheme);
    return { scheme, standing, rank: await involvement(visitor, scheme, standing) };
  });
  return (await Promise.all(all)).sort((a, b) => b.rank - a.rank);
}

function View({ path }: { path: string[] }) {
  const load = useLoad(() => rankedSchemes(visit()), []);
  const item = `care/${visit().party}`;
  const [chosen, setChosen] = useState(sessionStorage.getItem(item));
  function choose(name: string): void {
    sessionStorage.setItem(item, name);
    setChosen(name);
    go("care");
  }
  return (
    <Loaded load={load}>
      {(all) => {
        const shown = all.find(({ scheme }) => scheme.care === chosen) ?? all[0];
        if (shown === undefined) return <Nowhere />;
        showScheme(shown.scheme);
        const names = all.map(({ scheme }) => [scheme.care, scheme.care] as const);
        return (
          <>
            {all.length > 1 && (
              <Choice label={t("check.contract")} options={names} value={CARE} onValue={choose} />
            )}
            <Screens key={[CARE, ...path].join("/")} standing={shown.standing} path={path} />
          </>
        );
      }}
    </Loaded>
  );
}

async function concerns(visitor: Visit): Promise<boolean> {
  return (await rankedSchemes(visitor)).some(({ rank }) => rank > 0);
}

export const care: Area = { name: "care", title: "care.title", for: "party", concerns, View };
