/** Personal care budgets: for holders, representatives and caregivers, and for who decide and pay. */
import { UpToDate } from "../shell/up-to-date";
import "./care.css";
import type { ComponentType } from "preact";
import { useEffect, useLayoutEffect } from "preact/hooks";
import { go, href } from "../shell/address";
import { Choice } from "../shell/controls";
import { Nowhere, Page, Tabs } from "../shell/layout";
import { Loaded, useLoad } from "../shell/load";
import { serviceName } from "../shell/presentation";
import { t } from "../shell/words";
import { Agree, Register, Reword, Share } from "./agreements";
import { Approval, SendBack } from "./approval";
import { rememberScheme, scheme } from "./contracts";
import { ConfirmCorrection, ConfirmSplit, Correct, Decline, Drop } from "./correcting";
import { Confirm, Excuse, Propose } from "./deciding";
import {
  Again,
  AnyPeriod,
  Disowning,
  Mistake,
  MistakeByLetter,
  Objection,
  ObjectionByLetter,
  Refund,
  Withdrawal,
} from "./filing";
import { Hours, PaperClaim } from "./hours";
import { Letter } from "./letter";
import { End, Give, Mandates } from "./mandates";
import { Overview } from "./overview";
import { PaperClaimFor } from "./paper-for";
import type { Screen } from "./parts";
import { Contest } from "./recoveries";
import { Recover } from "./recovering";
import { rankedSchemes } from "./standing";

const TABS = { own: Overview, mandates: Mandates };

export type ScreensByName = Map<string | undefined, ComponentType<Screen>>;

const SCREENS: ScreensByName = new Map<string, ComponentType<Screen>>([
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
  ["confirm_split", ConfirmSplit],
  ["drop", Drop],
  ["recover", Recover],
  ["refund", Refund],
  ["agree", Agree],
  ["reword", Reword],
  ["paper", PaperClaim],
  ["paper_for", PaperClaimFor],
  ["disown", Disowning],
  ["enter_objection", ObjectionByLetter],
  ["enter_report", MistakeByLetter],
  ["share", Share],
]);

/** They only read, or revoke a mandate, so they need no upgrade. */
const OPEN_SCREENS: (string | undefined)[] = ["claim", "end"];

function worksOfScheme() {
  const { care, office, mandates, documents, recovery } = scheme();
  return [care, office, mandates, documents, recovery].map((contract) => ({ contract }));
}

/** Staff work in the case view. */
function WorkList() {
  useEffect(() => location.replace(href("cases", scheme().care)), []);
  return null;
}

function Screens({ standing, path: [name, ...path], more }: Screen & { more: ScreensByName }) {
  const Shown = SCREENS.get(name) ?? more.get(name);
  if (Shown) {
    return (
      <UpToDate works={OPEN_SCREENS.includes(name) ? [] : worksOfScheme()}>
        <Shown standing={standing} path={path} />
      </UpToDate>
    );
  }
  if (standing.isInstitution || name === "decide") return <WorkList />;
  const names = ["own", "mandates"] as const;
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

/** Links from other areas name their contract: #/care/in/CONTRACT/SCREEN. */
export function Care({ path: whole, more }: { path: string[]; more: ScreensByName }) {
  const path = whole[0] === "in" ? whole.slice(2) : whole;
  const load = useLoad(rankedSchemes, []);
  useLayoutEffect(rememberScheme, [whole[1]]);
  return (
    <Loaded load={load}>
      {(all) => {
        const shown = all.find((one) => one.scheme.care === scheme().care);
        if (shown === undefined) return <Nowhere />;
        const { care } = shown.scheme;
        const names = all.map((one) => [one.scheme.care, serviceName(one.scheme.care)] as const);
        const choose = (name: string) => go("care", "in", name);
        return (
          <>
            {all.length > 1 && (
              <Choice label={t("check.contract")} options={names} value={care} onValue={choose} />
            )}
            <Screens
              key={[care, ...path].join("/")}
              standing={shown.standing}
              path={path}
              more={more}
            />
          </>
        );
      }}
    </Loaded>
  );
}
