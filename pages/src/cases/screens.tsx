/** The pages of one contract: its sections, a row's details, and an action. */
import type { SchemaReply } from "concordat/proto/contracts";
import type { ComponentChildren } from "preact";
import { useMemo, useState } from "preact/hooks";
import { titleOf } from "../forms/labels";
import { href } from "../shell/area";
import { BackLink } from "../shell/back";
import { Card, Facts, Page, Tabs } from "../shell/layout";
import { Loaded, useLoad } from "../shell/load";
import { useNames } from "../shell/names";
import { language, t, UserError } from "../shell/words";
import { Attention, attentionOf } from "./Attention";
import {
  buttonsOf,
  type Content,
  contentOf,
  FIRST_PAGE,
  isOffered,
  type Paging,
  showsAny,
} from "./content";
import { factsOf, heading, sentence } from "./display";
import { EventAction } from "./EventAction";
import { actionName, type Section } from "./format";
import { JobAction } from "./JobAction";
import { ledgerSize, useLive } from "./live";
import { parentOf, resolve } from "./route";
import { Buttons, SectionCard } from "./SectionCard";
import { Scope } from "./scope";
import { Source } from "./source";

/** A contract with a view. */
export interface Case {
  contract: string;
  title: string;
  schema: SchemaReply;
  view: Section[];
}

type Props = { of: Case; path: string[] };
type Reader = (scope: Scope, sections: Section[], path: string[]) => Promise<Content[]>;

export const rootScope = ({ schema }: Case): Scope => new Scope(new Source(schema));

/** A live page of sections, which keeps their paging across reloads. */
function useSections<T extends { contents: Content[] }>(
  { of, path }: Props,
  ask: (read: Reader) => Promise<T>,
) {
  useNames(of.contract); // for the reader's own name in the header
  const paging = useMemo(() => new Map<Section, Paging>(), [href(...path)]);
  const read: Reader = async (scope, sections, pairs) => {
    const page = ["cases", of.contract, ...pairs];
    const all = sections.map((one) => contentOf(scope, one, page, paging.get(one) ?? FIRST_PAGE));
    return (await Promise.all(all)).filter((content) => content !== undefined);
  };
  const load = useLive([of.contract], () => ask(read), [paging, language()]);
  const cards: ComponentChildren = load.value?.contents.map((content) => (
    <SectionCard
      key={content.section}
      content={content}
      onPaging={(next) => {
        paging.set(content.section, next);
        load.again();
      }}
    />
  ));
  return { load, cards };
}

export function ContractPage(props: Props & { isStart?: boolean }) {
  const { contract, title, view } = props.of;
  const { load, cards } = useSections(props, async (read) => {
    const scope = rootScope(props.of);
    const all = [...new Set(view.flatMap(({ tab }) => tab ?? []))];
    const sectionsOf = (name: string) => view.filter(({ tab }) => tab === name);
    const shown = await Promise.all(all.map((name) => showsAny(scope, sectionsOf(name))));
    const tabs = all.filter((_, at) => shown[at]);
    const current = tabs.find((name) => name === props.path[0]) ?? tabs[0];
    const sections = view.filter(({ tab }) => tab === undefined || tab === current);
    const contents = await read(scope, sections, []);
    return { tabs, current, contents, groups: props.isStart ? await attentionOf(scope, view) : [] };
  });
  const linkOf = (name: string) => ({
    href: href("cases", contract, name),
    label: heading(contract, "tab", name),
    current: name === load.value?.current,
  });
  return (
    <Page title={title}>
      <Loaded load={load}>
        {({ tabs, groups, contents }) => (
          <>
            <Attention groups={groups} />
            {tabs.length > 1 && <Tabs tabs={tabs.map(linkOf)} />}
            {contents.length > 0 ? cards : <p>{t("cases.none")}</p>}
          </>
        )}
      </Loaded>
      {!props.isStart && (
        <a class="button" href={href("cases")}>
          {t("cases.title")}
        </a>
      )}
    </Page>
  );
}

export function RowPage(props: Props) {
  const { of, path } = props;
  const { load, cards } = useSections(props, async (read) => {
    const { scope, sections, cells, actions } = await resolve(rootScope(of), of.view, path);
    const contents = await read(scope, sections, path);
    const labels = contents.flatMap(({ buttons }) => buttons.map(({ label }) => label));
    const buttons = await buttonsOf(scope, ["cases", of.contract, ...path], actions);
    return { cells, contents, buttons: buttons.filter(({ label }) => !labels.includes(label)) };
  });
  const title = load.value?.cells[0]?.text;
  return (
    <Page title={title || of.title} lead={title && of.title}>
      <Loaded load={load}>{() => cards}</Loaded>
      <Buttons buttons={load.value?.buttons ?? []} />
      <BackLink href={href("cases", of.contract, ...parentOf(of.view, path))} />
    </Page>
  );
}

/** It is not live: what the reader reviews must not change under her. */
export function ActionPage({ of, path }: Props) {
  const [pairs, event = ""] = [path.slice(0, -1), path.at(-1)];
  const [isDone, setDone] = useState(false);
  useNames(of.contract);
  const load = useLoad(async () => {
    await ledgerSize(); // sets the clock
    const { scope, actions, cells } = await resolve(rootScope(of), of.view, pairs);
    const action = actions.find((one) => actionName(one) === event && !one.link);
    if (!action || !(await isOffered(scope, action))) throw new UserError(t("cases.gone"));
    return { scope, action, cells, hint: await sentence(scope, `event.${event}.hint`) };
  }, [language()]);
  const name = path.join("/");
  return (
    <Page title={titleOf({ contract: of.contract, event })} lead={load.value?.hint}>
      <Loaded load={load}>
        {({ cells, scope, action }) => (
          <>
            {cells.length > 0 && !isDone && (
              <Card>
                <Facts items={factsOf(cells)} />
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
      <BackLink href={href("cases", of.contract, ...parentOf(of.view, pairs))} />
    </Page>
  );
}
