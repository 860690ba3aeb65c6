/** The manager of an energy community: from the grid operator's files to bills and payments. */
import { knownPeople } from "../shell/names";
import "./community.css";
import { useEffect } from "preact/hooks";
import { restoreList } from "../jobs/parts";
import { go, href } from "../shell/address";
import { Choice } from "../shell/controls";
import { Page, Tabs } from "../shell/layout";
import { Loaded, useLoad, Waiting } from "../shell/load";
import { loadMessages } from "../shell/messages";
import { useNames } from "../shell/names";
import { phraseOf } from "../shell/presentation";
import { visit } from "../shell/visit";
import { t } from "../shell/words";
import { Adjustments } from "./adjustments";
import { Books } from "./books";
import { isMonth } from "./calendar";
import { type Community, communitiesOf } from "./contract";
import { Members } from "./members";
import { Month } from "./month";
import { Origin } from "./origin";
import { Readings } from "./readings";
import { Schedules } from "./schedules";

function tabsOf(of: Community | undefined) {
  const isManager = visit().party === of?.organiser;
  return [
    ...(["month", "import"] as const),
    ...(isManager ? (["members"] as const) : []),
    ...(isManager && of?.hasKeys ? (["prices"] as const) : []),
    ...(isManager && of?.isSeller ? (["books", "adjustments"] as const) : []),
    ...(of?.isSeller ? [] : (["origin"] as const)),
  ];
}

/** Release 0.4 had the bank files here, and bookmarks still lead to it. */
function ToBankFiles({ of }: { of: Community }) {
  useEffect(() => location.replace(href("bank", of.name)), []);
  return null;
}

/** #/community/CONTRACT/TAB, and for a month .../month/2026-07. */
function Screens({ all, path }: { all: Community[]; path: string[] }) {
  const [name = all[0]?.name, tab = "month", month] = path;
  const of = all.find((one) => one.name === name);
  const tabs = tabsOf(of);
  // If the stored list cannot be fetched, the screens ask for the file.
  const list = useLoad(
    async () => of && Promise.all([restoreList(of.name), knownPeople(of.name)]),
    [of],
  );
  useNames();
  if (of && tab === "bank") return <ToBankFiles of={of} />;
  if (list.state === "loading") return <Waiting />;
  if (!of || !tabs.some((one) => one === tab) || (month !== undefined && !isMonth(month))) {
    return <p>{t("shell.nowhere.help")}</p>;
  }
  return (
    <>
      {all.length > 1 ? (
        <Choice
          label={t("check.contract")}
          options={all.map((one) => [one.name, one.name])}
          value={of.name}
          onValue={(other) => go("community", other)}
        />
      ) : (
        <p class="lead">
          {phraseOf(of.name, of.title)} ({of.name})
        </p>
      )}
      <Tabs
        tabs={tabs.map((one) => ({
          href: href("community", of.name, one),
          label: t(`community.tab.${one}`),
          current: one === tab,
        }))}
      />
      <div key={of.name}>
        {tab === "month" && <Month of={of} month={month} />}
        {tab === "import" && <Readings of={of} />}
        {tab === "members" && <Members of={of} />}
        {tab === "prices" && <Schedules of={of} />}
        {tab === "books" && <Books of={of} />}
        {tab === "adjustments" && <Adjustments of={of} />}
        {tab === "origin" && <Origin of={of} />}
      </div>
    </>
  );
}

export function CommunityPage({ path }: { path: string[] }) {
  const load = useLoad(() => Promise.all([communitiesOf(visit()), loadMessages()]), []);
  return (
    <Page title={t("community.title")}>
      <Loaded load={load}>{([all]) => <Screens all={all} path={path} />}</Loaded>
    </Page>
  );
}
