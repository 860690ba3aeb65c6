/** Personal care budgets: for holders, representatives and caregivers, and for who decide and pay. */
import "./care.css";
import type { ComponentType } from "preact";
import { useEffect } from "preact/hooks";
import { Nowhere } from "../shell/app";
import { type Area, go, href } from "../shell/area";
import { Choice } from "../shell/controls";
import { Page, Tabs } from "../shell/layout";
import { gather, Loaded, useLoad } from "../shell/load";
import { type Visit, visit } from "../shell/visit";
import { tabStorage } from "../shell/web-storage";
import { t } from "../shell/words";
import { Agree, Register } from "./Agreements";
import { Approval, SendBack } from "./Approval";
import { type Standing, standingOf } from "./books";
import { ConfirmCorrection, Correct, Decline, Drop } from "./Correcting";
import { CARE, type Scheme, schemesOf, showScheme } from "./contracts";
import { Confirm, Excuse, Propose, Waiting } from "./Deciding";
import { Again, AnyPeriod, Mistake, Objection, Refund, Withdrawal } from "./Filing";
import { Hours } from "./Hours";
import { Letter } from "./Letter";
import { End, Give, Mandates } from "./Mandates";
import { Overview } from "./Overview";
import type { Screen } from "./parts";
import { Contest } from "./Recoveries";
import { Recover } from "./Recovering";

const TABS = { decide: Waiting, own: Overview, mandates: Mandates };

const SCREENS = new Map<string | undefined, ComponentType<Screen>>([
  ["hours", Hours],
  ["approve", Approval],
  ["return", SendBack],
  ["claim", Letter],
  ["file", AnyPeriod],
  ["again", Again],
  ["object", Objection],
  ["contest", Contest],
  ["withdraw", Withdrawal],
  ["register", Register],
  ["give", Give],
  ["end", End],
  ["propose", Propose],
  ["confirm", Confirm],
  ["excuse", Excuse],
  ["report", Mistake],
  ["decline", Decline],
  ["correct", Correct],
  ["recheck", ConfirmCorrection],
  ["drop", Drop],
  ["recover", Recover],
  ["refund", Refund],
  ["agree", Agree],
]);

/** Staff work in the case view. */
function WorkList() {
  useEffect(() => location.replace(href("cases")), []);
  return null;
}

function Screens({ standing, path: [name, ...path] }: Screen) {
  const Shown = SCREENS.get(name);
  if (Shown) return <Shown standing={standing} path={path} />;
  if (standing.isInstitution || (name === "decide" && !standing.needsGrant)) return <WorkList />;
  const names = (["decide", "own", "mandates"] as const).slice(standing.needsGrant ? 0 : 1);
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
      <Tabs tabs={tabs} />
      <Tab standing={standing} path={path} />
    </Page>
  );
}

/** 3: a budget, or reviews by a grant. 2: a mandate or an agreement. 1: a role in the case view. */
async function involvement(visitor: Visit, scheme: Scheme, standing: Standing): Promise<number> {
  if (standing.needsGrant) return 3;
  if (standing.isInstitution) return 1;
  const hasRows = async (contract: string, table: string, ...keys: string[]) =>
    (await gather(visitor.ledger.rows(contract, table, keys, { pageSize: 1 }), 1)).length > 0;
  const [budget, ...others] = await Promise.all([
    hasRows(scheme.care, "awarded", visitor.party),
    hasRows(scheme.mandates, "latest"),
    hasRows(scheme.documents, "agreement"),
  ]);
  if (budget) return 3;
  return others.includes(true) ? 2 : Number(standing.officerOf !== undefined);
}

/** The scheme that concerns her most comes first. */
async function rankedSchemes(visitor: Visit) {
  const all = (await schemesOf(visitor)).map(async (scheme) => {
    const standing = await standingOf(visitor, scheme);
    return { scheme, standing, rank: await involvement(visitor, scheme, standing) };
  });
  return (await Promise.all(all)).sort((a, b) => b.rank - a.rank);
}

/** Links from the case view name their contract: #/care/in/CONTRACT/SCREEN. */
function View({ path: whole }: { path: string[] }) {
  const [named, path] = whole[0] === "in" ? [whole[1], whole.slice(2)] : [undefined, whole];
  const load = useLoad(() => rankedSchemes(visit()), []);
  const item = `care/${visit().party}`;
  if (named) tabStorage.setItem(item, named);
  const chosen = tabStorage.getItem(item);
  const choose = (name: string) => go("care", "in", name);
  return (
    <Loaded load={load}>
      {(all) => {
        const shown =
          all.find(({ scheme }) => [scheme.care, scheme.documents].includes(chosen ?? "")) ??
          all[0];
        if (shown === undefined) return <Nowhere />;
        showScheme(shown.scheme, shown.standing.schema);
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
  return (await rankedSchemes(visitor)).some(({ rank }) => rank > 1);
}

export const care: Area = { name: "care", title: "care.title", for: "party", concerns, View };
