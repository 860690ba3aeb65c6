/** The home page of the whole site. Every ledger's path shows the same one. */
import { useEffect, useState } from "preact/hooks";
import { NO_MENU } from "../app/areas";
import { type Agenda, agendaOf, HomePage, loadTasks } from "../app/home";
import { currentPath, href } from "../shell/address";
import { Action } from "../shell/controls";
import { type Load, useLive, Waiting } from "../shell/load";
import { isOutageOn } from "../shell/outage";
import { site } from "../shell/site";
import { canKeep, recallAll } from "../shell/store";
import type { Menu, Service } from "../shell/task";
import { OWN, storedVisitor } from "../shell/visit";
import { tabStorage } from "../shell/web-storage";
import type { Answer } from "../shell/whole-site";
import { language, t } from "../shell/words";
import { askOther, otherLedgers } from "./accounts";
import { KeptElsewhere, Missing, NotIncluded } from "./notices";
import { signInWhereMissed } from "./passkey";
import { nameOf } from "./paths";
import type { Card, Summary } from "./summary";

/** The frames would compete with this ledger's own first answers. */
const HEAD_START_MS = 1500;
const REFRESH_MS = 60_000;
const RETRY_MS = 15_000;

/** By path; undefined until that ledger has answered. */
type Summaries = Map<string, Answer<Summary> | undefined>;

/** Somebody who asks for the home page here, but is signed in only elsewhere, gets it there. */
export async function leadToHome(): Promise<void> {
  if (currentPath().length > 0 || tabStorage.getItem("token") || !(await canKeep())) return;
  if ((await storedVisitor()) || (await recallAll(OWN)).length > 0) return;
  const first = (await otherLedgers()).find(({ account }) => account);
  if (first) location.replace(first.path);
}

function useSummaries(isOwnLoaded: boolean) {
  const [summaries, setSummaries] = useState<Summaries>();
  const [isLate, setLate] = useState(false);
  const [round, setRound] = useState(0);
  const again = () => setRound((before) => before + 1);
  const mayAsk = isOwnLoaded || isLate;
  useEffect(() => {
    const timer = setTimeout(() => setLate(true), HEAD_START_MS);
    return () => clearTimeout(timer);
  }, []);
  useEffect(() => {
    let isCurrent = true;
    let timer: ReturnType<typeof setTimeout> | undefined;
    async function ask(): Promise<void> {
      const others = (await otherLedgers()).filter(({ account, isMissed }) => account || isMissed);
      if (!isCurrent) return;
      setSummaries((before) => new Map(others.map(({ path }) => [path, before?.get(path)])));
      if (!mayAsk) return;
      const states = others.map(async (other) => {
        const answer = await askOther<Summary>(other, "summary");
        if (isCurrent) setSummaries((before) => new Map(before).set(other.path, answer));
        return answer.state;
      });
      const pauseMs = (await Promise.all(states)).includes("away") ? RETRY_MS : REFRESH_MS;
      if (isCurrent) timer = setTimeout(() => document.hidden || again(), pauseMs);
    }
    const onVisible = () => document.hidden || again();
    document.addEventListener("visibilitychange", onVisible);
    void ask();
    return () => {
      isCurrent = false;
      clearTimeout(timer);
      document.removeEventListener("visibilitychange", onVisible);
    };
  }, [mayAsk, round, language()]);
  return { summaries, again };
}

function useIsOutageOn(): boolean {
  const [, render] = useState({});
  useEffect(() => {
    const listening = new AbortController();
    for (const event of ["outage", "recovered"]) {
      addEventListener(event, () => render({}), { signal: listening.signal });
    }
    return () => listening.abort();
  }, []);
  return isOutageOn();
}

function serviceOf({ href, title, icon, shortcut, figure }: Card, again: () => void): Service {
  return {
    href,
    title: () => title,
    icon,
    shortcut: shortcut && { href: shortcut.href, title: () => shortcut.title },
    loadedFigure: figure && { ...figure, again },
  };
}

/** With only one ledger's state, the page would wait for the slowest, or fail with it. */
function useWholeHome(menu: Load<Menu>, own: Load<Agenda>) {
  const { summaries, again } = useSummaries(own.state !== "loading");
  const isOutage = useIsOutageOn();
  const answers = [...(summaries?.values() ?? [])].filter((one) => one !== undefined);
  const { path } = site().place;
  const states = [menu.state, own.state];
  const isOwnAway = states.includes("failed") || (states.includes("loading") && isOutage);
  const missing = [
    ...(isOwnAway ? [{ path, name: nameOf(path), state: "away" } as const] : []),
    ...answers.filter(({ state }) => state === "away" || state === "apart"),
    ...answers
      .filter(({ value }) => value?.isPartial)
      .map((one) => ({ ...one, state: "away" }) as const),
  ];
  const isWaiting =
    answers.length !== summaries?.size || (states.includes("loading") && !isOwnAway);
  const { waiting = [], decided = [], failures = [] } = own.value ?? {};
  const tasks = [...waiting, ...decided, ...answers.flatMap(({ value }) => value?.tasks ?? [])];
  const cards = answers
    .flatMap(({ value }) => value?.cards ?? [])
    .map((card) => serviceOf(card, again));
  return {
    isAlone: summaries?.size === 0,
    agenda: { ...agendaOf(tasks, failures), isPartial: isWaiting || missing.length > 0 },
    services: [...(menu.value?.services ?? []), ...cards],
    missing,
    isWaiting,
    async retry(): Promise<void> {
      await signInWhereMissed();
      for (const ask of isOwnAway ? [menu.again, own.again, again] : [again]) ask();
    },
  };
}

export function SiteHome({ menu }: { menu: Load<Menu> }) {
  const own = useLive(loadTasks, [language()]);
  const { isAlone, agenda, services, missing, isWaiting, retry } = useWholeHome(menu, own);
  const rest = (
    <>
      <KeptElsewhere />
      {menu.value?.isOffice === false && <NotIncluded />}
    </>
  );
  if (isAlone)
    return (
      <HomePage menu={menu} agenda={own}>
        {rest}
      </HomePage>
    );
  // This ledger's menu decides on the layout, so the page waits for it unless it has other news.
  const isEarly = menu.state === "loading" && services.length + missing.length === 0;
  const whole: Load<Menu> = isEarly
    ? { state: "loading", again: menu.again }
    : { state: "ready", value: { ...(menu.value ?? NO_MENU), services }, again: menu.again };
  return (
    <HomePage menu={whole} agenda={{ state: "ready", value: agenda, again: own.again }}>
      <Missing answers={missing} address={href()} />
      {missing.some(({ state }) => state === "away") && (
        <div class="buttons">
          <Action label={t("shell.again")} run={retry} />
        </div>
      )}
      {isWaiting ? <Waiting /> : rest}
    </HomePage>
  );
}
