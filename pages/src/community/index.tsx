/** The manager of an energy community: from the grid operator's files to bills and payments. */
import { prepareNames } from "../shell/names";
import "./community.css";
import type { FunctionComponent } from "preact";
import { useEffect } from "preact/hooks";
import { peopleListOf } from "../jobs/parts";
import { go, href } from "../shell/address";
import { Choice } from "../shell/controls";
import { Page, Tabs } from "../shell/layout";
import { Incomplete, Loaded, useLoad, Waiting } from "../shell/load";
import { loadMessages } from "../shell/messages";
import { useNames } from "../shell/names";
import { phraseOf } from "../shell/presentation";
import { visit } from "../shell/visit";
import { t } from "../shell/words";
import { Adjustments } from "./adjustments";
import { Books } from "./books";
import { isMonth } from "./calendar";
import { type Community, communitiesOf } from "./contract";
import { Keys } from "./keys";
import { MemberActions, Members } from "./members";
import { loadMeterNumbers } from "./meter-numbers";
import { Month } from "./month";
import { Origin } from "./origin";
import { PriceActions, Prices } from "./prices-tab";
import { Readings } from "./readings";

function tabsOf(of: Community | undefined) {
  const isManager = visit().party === of?.organiser;
  return [
    ...(["month", "import"] as const),
    ...(isManager ? (["members"] as const) : []),
    ...(isManager && of?.isSeller ? (["prices"] as const) : []),
    ...(isManager && of?.hasKeys ? (["key"] as const) : []),
    ...(isManager && of?.isSeller ? (["books", "adjustments"] as const) : []),
    ...(of?.isSeller ? [] : (["origin"] as const)),
  ];
}

/** Release 0.4 had the bank files here, and bookmarks still lead to it. */
function ToBankFiles({ of }: { of: Community }) {
  useEffect(() => location.replace(href("bank", of.name)), []);
  return null;
}

/** By tab. Each has a button that leads to the part "import". */
const ACTIONS = new Map<string, FunctionComponent<{ of: Community; imports: boolean }>>([
  ["members", MemberActions],
  ["prices", PriceActions],
]);

const titleOf = ({ name, title }: Community) => phraseOf(name, title) || name;

/** A long title is cut off in a choice, so namesakes have only their contracts' names. */
function labelAmong(all: Community[], of: Community): string {
  const hasNamesake = all.some((other) => other !== of && titleOf(other) === titleOf(of));
  return hasNamesake ? of.name : titleOf(of);
}

/** If the stored list cannot be fetched, the screens ask for the file. */
async function loadList(of: Community): Promise<void> {
  await Promise.all([peopleListOf(of.name), prepareNames(of.name)]);
  await loadMeterNumbers(of);
}

/** `part` is a month such as 2026-07, or "import". */
function Screens({ of, tab, part }: { of: Community; tab: string; part: string | undefined }) {
  const list = useLoad(() => loadList(of), [of]);
  useNames();
  if (list.state === "loading") return <Waiting />;
  return (
    <>
      <Tabs
        tabs={tabsOf(of).map((one) => ({
          href: href("community", of.name, one),
          label: t(`community.tab.${one}`),
          current: one === tab,
        }))}
      />
      <Incomplete load={list} />
      <div key={of.name} class="community-tab">
        {tab === "month" && <Month of={of} month={part} />}
        {tab === "import" && <Readings of={of} />}
        {tab === "members" && <Members of={of} imports={part === "import"} />}
        {tab === "prices" && <Prices of={of} imports={part === "import"} />}
        {tab === "key" && <Keys of={of} />}
        {tab === "books" && <Books of={of} />}
        {tab === "adjustments" && <Adjustments of={of} />}
        {tab === "origin" && <Origin of={of} />}
      </div>
    </>
  );
}

/** #/community/CONTRACT/TAB/PART */
export function CommunityPage({ path }: { path: string[] }) {
  const load = useLoad(() => Promise.all([communitiesOf(visit()), loadMessages()]), []);
  const [all = []] = load.value ?? [];
  const [name = all[0]?.name, tab = "month", part] = path;
  const of = all.find((one) => one.name === name);
  const Actions = ACTIONS.get(tab);
  const isPart = part === undefined || isMonth(part) || (!!Actions && part === "import");
  const exists = of && isPart && tabsOf(of).some((one) => one === tab);
  function screen() {
    if (of && tab === "bank") return <ToBankFiles of={of} />;
    if (!exists) return <p>{t("shell.nowhere.help")}</p>;
    return (
      <>
        {all.length > 1 && (
          <Choice
            label={t("community.title")}
            options={all.map((one) => [one.name, labelAmong(all, one)])}
            value={of.name}
            onValue={(other) => go("community", other)}
          />
        )}
        <Screens {...{ of, tab, part }} />
      </>
    );
  }
  return (
    <Page
      title={of ? titleOf(of) : t("community.title")}
      actions={exists && Actions && <Actions of={of} imports={part === "import"} />}
    >
      <Loaded load={load}>{screen}</Loaded>
    </Page>
  );
}
