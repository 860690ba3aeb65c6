import type { ComponentChildren } from "preact";
import { useEffect, useState } from "preact/hooks";
import { href } from "../shell/address";
import { BackLink } from "../shell/back";
import { Card, Facts, Page, Tabs } from "../shell/layout";
import { listState } from "../shell/list";
import { ledgerSize } from "../shell/live";
import { type Load, Loaded, useLive, useLoad } from "../shell/load";
import { Name } from "../shell/names";
import { language, t, UserError } from "../shell/words";
import { titleOf } from "../values/labels";
import { type Case, rootScope } from "../view/cases";
import {
  buttonsOf,
  type Content,
  contentOf,
  isOffered,
  showsAny,
  withLinks,
} from "../view/content";
import { factsOf, heading, sentence } from "../view/display";
import { actionName, type Section } from "../view/format";
import { offices } from "../view/offices";
import { NO_ROW, parentOf, resolve } from "../view/route";
import type { Scope } from "../view/scope";
import { EventAction } from "./event-action";
import { JobAction } from "./job-action";
import { Buttons, SectionCard } from "./section-card";

/** The address holds the state of the lists. */
export function useLiveLists<T>(ask: () => Promise<T>): Load<T> {
  const load = useLive(ask, [language()]);
  useEffect(() => {
    addEventListener("hashchange", load.again);
    return () => removeEventListener("hashchange", load.again);
  }, [language()]);
  return load;
}

/** The page that lists the last pair. */
function parentPage({ base, view, about }: Case, pairs: string[]): string {
  if (about && pairs.length <= 2) return href("person", about.person);
  return href(...base, ...parentOf(view, pairs));
}

/** A row that has neither page nor actions stands for the person in its first column. */
async function leaveForPerson(of: Case, [name = "", key = NO_ROW]: string[]): Promise<void> {
  const section = of.view.find((one) => one.name === name);
  if (!section || section.details || section.row_actions || key === NO_ROW) return;
  const { scope, cells } = await resolve(rootScope(of), of.view, [name, key]);
  const [first] = await withLinks(scope, section, cells);
  if (first?.href) location.replace(first.href);
}

type Props = { of: Case; path: string[] };
type Reader = (scope: Scope, sections: Section[], path: string[]) => Promise<Content[]>;

/** A live page of sections. */
function useSections<T extends { contents: Content[] }>(
  { of }: Props,
  ask: (read: Reader) => Promise<T>,
) {
  const read: Reader = async (scope, sections, pairs) => {
    const page = [...of.base, ...pairs];
    const all = sections.map((one) => contentOf(scope, one, page, listState(one.name)));
    return (await Promise.all(all)).filter((content) => content !== undefined);
  };
  const load = useLiveLists(async () => {
    const [found, served] = await Promise.all([ask(read), offices()]);
    return { ...found, isForStaff: served.some(({ contract }) => contract === of.contract) };
  });
  const hasPayment = load.value?.contents.some(
    ({ transfer, dues }) => transfer ?? (dues?.isOwn && (dues.transfer ?? dues.debit)),
  );
  const cards: ComponentChildren = load.value?.contents.map((content) => (
    <SectionCard
      key={content.section}
      content={content}
      isQuiet={hasPayment}
      isForStaff={load.value?.isForStaff}
      onChange={load.again}
    />
  ));
  return { load, cards };
}

export function ContractPage(props: Props) {
  const { contract, title, view } = props.of;
  const { load, cards } = useSections(props, async (read) => {
    const scope = rootScope(props.of);
    const all = [...new Set(view.flatMap(({ tab }) => tab ?? []))];
    const sectionsOf = (name: string) => view.filter(({ tab }) => tab === name);
    const shown = await Promise.all(all.map((name) => showsAny(scope, sectionsOf(name))));
    const tabs = all.filter((_, at) => shown[at]);
    const current = tabs.find((name) => name === props.path[0]) ?? tabs[0];
    const sections = view.filter(({ tab }) => tab === undefined || tab === current);
    return { tabs, current, contents: await read(scope, sections, []) };
  });
  const linkOf = (name: string) => ({
    href: href("cases", contract, name),
    label: heading(contract, "tab", name),
    current: name === load.value?.current,
  });
  return (
    <Page title={title()}>
      <Loaded load={load}>
        {({ tabs, contents }) => (
          <>
            {tabs.length > 1 && <Tabs tabs={tabs.map(linkOf)} />}
            {contents.length > 0 ? cards : <p>{t("cases.none")}</p>}
          </>
        )}
      </Loaded>
    </Page>
  );
}

export function RowPage(props: Props) {
  const { of, path } = props;
  const { load, cards } = useSections(props, async (read) => {
    await leaveForPerson(of, path);
    const { scope, sections, cells, actions } = await resolve(rootScope(of), of.view, path);
    const contents = await read(scope, sections, path);
    const labels = contents.flatMap(({ buttons }) => buttons.map(({ label }) => label));
    const buttons = await buttonsOf(scope, [...of.base, ...path], actions);
    return { cells, contents, buttons: buttons.filter(({ label }) => !labels.includes(label)) };
  });
  const title = load.value?.cells[0]?.text;
  return (
    <Page title={title || of.title()} lead={title && of.title()}>
      <Loaded load={load}>{() => cards}</Loaded>
      <Buttons buttons={load.value?.buttons ?? []} isFolded={load.value?.isForStaff} />
      <BackLink href={parentPage(of, path)} />
    </Page>
  );
}

/** It is not live: what the reader reviews must not change under her. */
export function ActionPage({ of, path }: Props) {
  const [pairs, event = ""] = [path.slice(0, -1), path.at(-1)];
  const [isDone, setDone] = useState(false);
  const load = useLoad(async () => {
    await ledgerSize(); // sets the clock
    await leaveForPerson(of, path);
    const { scope, actions, cells } = await resolve(rootScope(of), of.view, pairs);
    const action = actions.find((one) => actionName(one) === event && !one.link);
    if (!action || !(await isOffered(scope, action))) throw new UserError(t("cases.gone"));
    return { scope, action, cells, hint: await sentence(scope, `event.${event}.hint`) };
  }, [language()]);
  const person = of.about?.person;
  const name = (person ? [person, ...path] : path).join("/");
  const whose: [string, ComponentChildren][] = person
    ? [[t("person.title"), <Name key={person} contract={of.contract} party={person} />]]
    : [];
  return (
    <Page title={titleOf({ contract: of.contract, event })} lead={load.value?.hint}>
      <Loaded load={load}>
        {({ cells, scope, action }) => (
          <>
            {whose.length + cells.length > 0 && !isDone && (
              <Card>
                <Facts items={[...whose, ...factsOf(cells)]} />
              </Card>
            )}
            {action.job ? (
              <JobAction {...{ scope, action, name }} />
            ) : (
              <Card>
                <EventAction {...{ scope, action, name }} onAccepted={() => setDone(true)} />
              </Card>
            )}
          </>
        )}
      </Loaded>
      <BackLink href={parentPage(of, pairs)} />
    </Page>
  );
}
