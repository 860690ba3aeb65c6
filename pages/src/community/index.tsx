/** The manager of an energy community: from the grid operator's files to bills and payments. */

import { prepareNames } from "../shell/names";
import { UpgradeNotice, upgradeFor } from "../shell/up-to-date";
import "./community.css";
import type { FunctionComponent } from "preact";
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
import { PriceActions, Prices } from "./prices-tab";
import { Readings } from "./readings";

/** Until the contract is upgraded, the manager can only read the accounts. */
function tabsOf(of: Community | undefined, isOutdated: boolean) {
  const isManager = visit().party === of?.organiser;
  if (isOutdated) return isManager ? (["members", "books"] as const) : [];
  return [
    ...(["month", "import"] as const),
    ...(isManager ? (["members", "prices", "key", "books", "adjustments"] as const) : []),
  ];
}

type Tab = ReturnType<typeof tabsOf>[number];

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

async function loadList(of: Community): Promise<void> {
  await prepareNames(of.name);
  await loadMeterNumbers(of);
}

/** `part` is a month such as 2026-07, or "import". */
function Screens(props: {
  of: Community;
  tabs: readonly Tab[];
  tab: string;
  part: string | undefined;
}) {
  const { of, tabs, tab, part } = props;
  const list = useLoad(() => loadList(of), [of]);
  useNames();
  if (list.state === "loading") return <Waiting />;
  return (
    <>
      <Tabs
        tabs={tabs.map((one) => ({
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
      </div>
    </>
  );
}

async function loadCommunities() {
  const [all] = await Promise.all([communitiesOf(visit()), loadMessages()]);
  const upgrades = await Promise.all(all.map(({ name }) => upgradeFor({ contract: name })));
  return { all, upgrades };
}

/** #/community/CONTRACT/TAB/PART */
export function CommunityPage({ path }: { path: string[] }) {
  const load = useLoad(loadCommunities, []);
  const { all = [], upgrades = [] } = load.value ?? {};
  const of = all.find((one) => one.name === (path[0] ?? all[0]?.name));
  const upgrade = of && upgrades[all.indexOf(of)];
  const tabs: readonly Tab[] = tabsOf(of, !!upgrade);
  const asked = path[1] ?? "month";
  const isClosed = !!upgrade && (!tabs.some((one) => one === asked) || path[2] !== undefined);
  const [tab = "", part] = isClosed ? tabs.slice(0, 1) : [asked, path[2]];
  const Actions = ACTIONS.get(tab);
  const isPart = part === undefined || isMonth(part) || (!!Actions && part === "import");
  const exists = of && isPart && tabs.some((one) => one === tab);
  function screen() {
    if (!of || !(exists || upgrade)) return <p>{t("shell.nowhere.help")}</p>;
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
        {upgrade && <UpgradeNotice upgrade={upgrade} />}
        {exists && <Screens {...{ of, tabs, tab, part }} />}
      </>
    );
  }
  return (
    <Page
      title={of ? titleOf(of) : t("community.title")}
      actions={exists && !upgrade && Actions && <Actions of={of} imports={part === "import"} />}
    >
      <Loaded load={load}>{screen}</Loaded>
    </Page>
  );
}
