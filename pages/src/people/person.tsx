/** #/person/PARTY: what all applications record about one person. */
import "./person.css";
import { Errors } from "../cases";
import { ActionPage, RowPage, useLiveLists } from "../cases/screens";
import { SectionCard } from "../cases/section-card";
import { type RecordAction, useActions } from "../community/actions";
import { Details } from "../directory/details";
import { ActionMenu } from "../shell/action-menu";
import { href } from "../shell/address";
import { Columns, Figure, Notice, Page, Totals } from "../shell/layout";
import { isNarrowed } from "../shell/list";
import { Incomplete, Loaded, useLive, useLoad } from "../shell/load";
import { isPartyName, partyName, useNames } from "../shell/names";
import { language, t } from "../shell/words";
import type { Button, Content } from "../view/content";
import { Documents } from "./person-documents";
import { History } from "./person-history";
import { type OfficeRecord, personCase, recordOf } from "./person-record";

interface Props {
  party: string;
  records: OfficeRecord[];
}

function Parts({ party, records, place }: Props & { place: "Figures" | "Top" | "Main" | "Side" }) {
  const shown = records.flatMap(({ office, parts }) =>
    parts.map(
      ({ [place]: Part }, at) =>
        Part && <Part key={`${office.contract}/${at}`} office={office} party={party} />,
    ),
  );
  return <>{shown}</>;
}

/** A section without rows gives its figures and buttons to the top of the page. */
const ofTop = ({ contents }: OfficeRecord) => contents.filter(({ section }) => !section.rows);

function cardOf(content: Content): Content[] {
  const { section, facts, transfer, dues, lines, list, points } = content;
  if (!section.rows)
    return facts.length > 0 || transfer || dues ? [{ ...content, figures: [], buttons: [] }] : [];
  const isShown = lines.length + points.length > 0 || isNarrowed(list.state);
  // The hint of a view's section speaks of its whole list.
  return isShown || list.more
    ? [{ ...content, hint: "extends" in section ? "" : content.hint }]
    : [];
}

/** What two offices call the same is told apart by the office's title. */
function titled<T>(
  records: OfficeRecord[],
  itemsOf: (one: OfficeRecord) => T[],
  titleOf: (item: T) => string,
) {
  const all = records.flatMap((one) => itemsOf(one).map((item) => ({ item, office: one.office })));
  return all.map(({ item, office }) => {
    const title = titleOf(item);
    const rivals = all.filter((one) => one.office !== office && titleOf(one.item) === title);
    const hasTwin = rivals.some((one) => one.office.title() === office.title());
    const whose = hasTwin ? office.contract : office.title();
    return { item, title: rivals.length > 0 ? `${title} · ${whose}` : title };
  });
}

/** The parts' forms, by office. Some wait for a job, so the page does not wait for them. */
async function formsOf({ party, records }: Props): Promise<Map<string, RecordAction[]>> {
  const each = records.map(async ({ office, parts }) => {
    const found = await Promise.all(parts.map(({ actions }) => actions?.({ office, party }) ?? []));
    return [office.contract, found.flat()] as const;
  });
  return new Map(await Promise.all(each));
}

/** The actions of all her offices in one menu, and the panel in which their forms open. */
function usePersonActions({ party, records }: Props) {
  const { button, panel } = useActions("h2");
  const acting = records.filter(({ parts }) => parts.some(({ actions }) => actions));
  const contracts = acting.map(({ office }) => office.contract).join();
  const forms = useLive(() => formsOf({ party, records: acting }), [party, contracts, language()]);
  const all = titled<RecordAction | Button>(
    records,
    (one) => [
      ...(forms.value?.get(one.office.contract) ?? []),
      ...ofTop(one).flatMap(({ buttons }) => buttons),
    ],
    ({ label }) => label,
  );
  const items = all.map(({ item, title }, at) => {
    const kind = at === 0 ? "primary" : undefined;
    if ("form" in item) {
      const heading = item.title.replace(item.label, () => title);
      return button({ ...item, label: title, title: heading }, kind);
    }
    return (
      <a key={item.href} href={item.href} class={kind ? "button primary" : "button"}>
        {title}
      </a>
    );
  });
  // The main action must not change under her hand.
  const isKnown = acting.length === 0 || forms.state !== "loading";
  return {
    menu: isKnown && items.length > 0 && <ActionMenu>{items}</ActionMenu>,
    panel: (
      <>
        <Incomplete load={forms} />
        {panel}
      </>
    ),
  };
}

function Records({ heading, onChange, ...props }: Props & { heading: string; onChange(): void }) {
  const { records } = props;
  const figures = titled(
    records,
    (one) => ofTop(one).flatMap(({ figures }) => figures),
    ({ label }) => label,
  );
  const lists = titled(
    records,
    ({ office, ownsList }) => (ownsList ? [office.contract] : []),
    () => t("details.title"),
  );
  const cards = titled(
    records,
    ({ contents }) => contents.flatMap(cardOf),
    ({ title }) => title,
  );
  return (
    <>
      {records.map(
        ({ office, isBroken }) =>
          isBroken && (
            <Notice key={office.contract} tone="bad">
              <a href={href("cases", office.contract, "check")}>
                {t("person.broken", { title: office.title() })}
              </a>
            </Notice>
          ),
      )}
      <Totals>
        {figures.map(({ item, title }) => (
          <Figure key={title} label={title} value={item.text} />
        ))}
        <Parts {...props} place="Figures" />
      </Totals>
      <Parts {...props} place="Top" />
      <Columns>
        <div>
          {lists.map(({ item: contract, title }, at) => (
            <Details
              key={contract}
              {...{ contract, title, heading }}
              party={props.party}
              below={at > 0 ? lists[0]?.item : undefined}
            />
          ))}
        </div>
        <div>
          <Parts {...props} place="Main" />
          {cards.map(({ item, title }) => (
            <SectionCard
              key={item.list.name}
              content={{ ...item, title }}
              isForStaff
              onChange={onChange}
            />
          ))}
          <Documents {...props} />
          <History entries={records.flatMap(({ history }) => history)} onChange={onChange} />
        </div>
        <div>
          <Parts {...props} place="Side" />
        </div>
      </Columns>
    </>
  );
}

function Unknown() {
  return (
    <Page title={t("person.unknown")} lead={t("person.unknown.help")}>
      <a href={href()}>{t("shell.home")}</a>
    </Page>
  );
}

function Overview({ party }: { party: string }) {
  const load = useLiveLists(() => recordOf(party));
  const records = load.value;
  const named = records?.find(({ name }) => name);
  const nameOf = useNames(named?.office.contract);
  const { menu, panel } = usePersonActions({ party, records: records ?? [] });
  if (load.state === "ready" && !records) return <Unknown />;
  // An edit of an unregistered list changes her name, but not the ledger.
  const latest = named ? nameOf(party) : party;
  const title = !records ? t("person.title") : latest === party ? (named?.name ?? party) : latest;
  return (
    <Page title={title} actions={menu}>
      {panel}
      <Loaded load={load}>
        {() => records && <Records {...{ party, records }} heading={title} onChange={load.again} />}
      </Loaded>
    </Page>
  );
}

/** The page of one of her rows, or the form of an action. */
function Within({ party, contract, path }: { party: string; contract: string; path: string[] }) {
  const load = useLoad(async () => {
    const of = isPartyName(party) ? await personCase(contract, party) : undefined;
    const name = of && (await partyName(contract, party));
    return of && { ...of, title: () => `${name} · ${of.title()}` };
  }, []);
  const Screen = path.length % 2 === 0 ? RowPage : ActionPage;
  return (
    <Loaded load={load}>
      {(of) =>
        !of ? <Unknown /> : of.isBroken ? <Errors of={of} /> : <Screen of={of} path={path} />
      }
    </Loaded>
  );
}

export function PersonPage({ path: whole }: { path: string[] }) {
  const [party = "", contract = "", ...path] = whole;
  return (
    <div class="cases person-page" key={href(...whole)}>
      {path.length < 2 ? <Overview party={party} /> : <Within {...{ party, contract, path }} />}
    </div>
  );
}
