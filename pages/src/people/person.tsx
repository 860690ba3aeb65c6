/** #/person/PARTY: what all applications record about one person. */
import "./person.css";
import { Errors } from "../cases";
import { ActionPage, RowPage, useLiveLists } from "../cases/screens";
import { Buttons, More, SectionCard } from "../cases/section-card";
import { Details } from "../directory/details";
import { href } from "../shell/address";
import { Columns, Figure, Notice, Page, Totals } from "../shell/layout";
import { isNarrowed } from "../shell/list";
import { Loaded, useLoad } from "../shell/load";
import { isPartyName, partyName, useNames } from "../shell/names";
import { t } from "../shell/words";
import type { Content } from "../view/content";
import { Documents } from "./person-documents";
import { History } from "./person-history";
import { type OfficeRecord, personCase, recordOf } from "./person-record";

/** Beside her name; the others are behind one more. */
const BUTTONS_SHOWN = 2;

interface Props {
  party: string;
  records: OfficeRecord[];
}

function Parts({
  party,
  records,
  place,
}: Props & { place: "Figures" | "Actions" | "Top" | "Main" | "Side" }) {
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
    const isShared = all.some((one) => one.office !== office && titleOf(one.item) === title);
    return { item, title: isShared ? `${title} · ${office.title()}` : title };
  });
}

function Actions(props: Props) {
  const all = titled(
    props.records,
    (one) => ofTop(one).flatMap(({ buttons }) => buttons),
    ({ label }) => label,
  ).map(({ item, title }) => ({ ...item, label: title }));
  const count = all.length > BUTTONS_SHOWN + 1 ? BUTTONS_SHOWN : all.length;
  return (
    <>
      <Parts {...props} place="Actions" />
      {all.slice(0, count).map(({ label, href }, at) => (
        <a key={href} href={href} class={at === 0 ? "button primary" : "button"}>
          {label}
        </a>
      ))}
      {all.length > count && (
        <More>
          <Buttons buttons={all.slice(count)} />
        </More>
      )}
    </>
  );
}

function Records({ onChange, ...props }: Props & { onChange(): void }) {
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
          <Parts {...props} place="Main" />
          {cards.map(({ item, title }) => (
            <SectionCard
              key={item.list.name}
              content={{ ...item, title }}
              isNarrow
              onChange={onChange}
            />
          ))}
          <Documents offices={records.map(({ office }) => office)} party={props.party} />
          <History entries={records.flatMap(({ history }) => history)} onChange={onChange} />
        </div>
        <div>
          {lists.map(({ item: contract, title }, at) => (
            <Details
              key={contract}
              {...{ contract, title }}
              party={props.party}
              below={at > 0 ? lists[0]?.item : undefined}
            />
          ))}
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
  if (load.state === "ready" && !records) return <Unknown />;
  // An edit of an unregistered list changes her name, but not the ledger.
  const latest = named ? nameOf(party) : party;
  const title = !records ? t("person.title") : latest === party ? (named?.name ?? party) : latest;
  return (
    <Page title={title} actions={records && <Actions {...{ party, records }} />}>
      <Loaded load={load}>
        {() => records && <Records {...{ party, records }} onChange={load.again} />}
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
