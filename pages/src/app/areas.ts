/** The areas of the pages, in the order of the menus. #/NAME/PATH... leads into one. */

import { holdsCards, isIdentifier } from "../card/access";
import { mandateFigure } from "../care/figure";
import { careServices, careTasks } from "../care/home";
import { communityServices } from "../community/home";
import { supervisedCurrencies, tills } from "../currency/access";
import { tillFigure } from "../currency/day";
import { hasRegistry } from "../directory/registry";
import { loadEntitlements } from "../documents/entitlements";
import { officesWithLetters } from "../letters/offices";
import { myServices, myTasks } from "../my/home";
import { nameOf } from "../my/shapes";
import { href } from "../shell/address";
import { hasDirectory } from "../shell/names";
import { orElse } from "../shell/outage";
import { contractsSignedByVisitor } from "../shell/roles";
import { site } from "../shell/site";
import type { Menu, Service, Task } from "../shell/task";
import { type Visit, visit } from "../shell/visit";
import { t, type Word } from "../shell/words";
import { signatureTasks } from "../signing/queue";
import { allCases, caseServices } from "../view/cases";
import { offices, officesWithBank, officesWithPeople } from "../view/offices";
import { tasksIn } from "../view/tasks";
import type { SCREENS } from "./screens";

export interface Area {
  name: keyof typeof SCREENS;
  /** This only tidies the pages up: the nodes decide who sees what. */
  for: "party" | "staff" | "both" | "anybody";
  /** Where its links are. The main menu has `records`, `services` and `tools`, in this order. */
  place: "records" | "services" | "tools" | "account" | "footer";
  title: Word;
  /** The kinds of contract that its screens need, beside the `contracts` of its services. */
  uses?: string[];
  /** Its links for this visitor. Default: one with its title. */
  services?(): Promise<Service[]>;
  /** What the card of its default link shows. */
  card?: Pick<Service, "icon" | "figure" | "shortcut">;
  /** One promise for each part that may fail by itself. */
  tasks?(): Promise<Promise<Task[]>[]>;
}

export const linkTo = (
  { name, title, card }: Pick<Area, "name" | "title" | "card">,
  contracts?: string[],
): Service => ({
  href: href(name),
  title: () => t(title),
  contracts,
  ...card,
});

/** An area with one link, which is offered if `concerns` finds anything. */
function offeredIf(area: Area, concerns: () => Promise<boolean | string[]> | boolean): Area {
  async function services(): Promise<Service[]> {
    const found = await concerns();
    if (Array.isArray(found)) return found.length > 0 ? [linkTo(area, found)] : [];
    return found ? [linkTo(area)] : [];
  }
  return { ...area, services };
}

const inRecords = { for: "party", place: "records" } as const;
const inMenu = { for: "party", place: "services" } as const;
const inTools = { for: "party", place: "tools" } as const;
const inAccount = { for: "party", place: "account" } as const;
const isStaff = () => visit().signer === undefined;
const signsForContract = async () => (await contractsSignedByVisitor()).length > 0;

const TILL: Area["card"] = { icon: "shop", figure: tillFigure };
const CARD: Area["card"] = { icon: "card", figure: mandateFigure };
const DOCUMENTS: Area["card"] = {
  icon: "document",
  shortcut: { href: href("documents", "new"), title: () => t("documents.certify") },
};

export const AREAS: Area[] = [
  offeredIf({ ...inRecords, name: "people", title: "people.title" }, async () =>
    (await officesWithPeople()).map(({ contract }) => contract),
  ),
  offeredIf({ ...inRecords, name: "person", title: "people.title" }, () => false),
  offeredIf({ ...inRecords, name: "bank", title: "bank.title" }, async () =>
    (await officesWithBank()).map(({ contract }) => contract),
  ),
  offeredIf({ ...inRecords, name: "letters", title: "letters.area" }, async () =>
    (await officesWithLetters()).map(({ contract }) => contract),
  ),
  { ...inMenu, name: "community", title: "community.title", services: communityServices },
  offeredIf({ ...inMenu, name: "till", title: "till.title", card: TILL }, async () =>
    (await tills()).map(({ schema }) => nameOf(schema)),
  ),
  {
    ...inMenu,
    name: "cases",
    title: "cases.title",
    services: caseServices,
    tasks: async () => (await allCases()).filter(({ isBroken }) => !isBroken).map(tasksIn),
  },
  {
    ...inMenu,
    name: "care",
    title: "care.title",
    uses: ["mandates", "care-office", "care-recovery"],
    services: careServices,
    tasks: careTasks,
  },
  { ...inMenu, name: "my", title: "my.title", services: myServices, tasks: myTasks },
  offeredIf({ ...inMenu, name: "documents", title: "documents.title", card: DOCUMENTS }, async () =>
    (await loadEntitlements()).map(({ contract }) => contract),
  ),
  offeredIf(
    { ...inMenu, name: "card", title: "card.title", uses: ["mandates"], card: CARD },
    holdsCards,
  ),
  offeredIf(
    { ...inMenu, name: "identify", title: "identify.title", uses: ["mandates"] },
    isIdentifier,
  ),
  offeredIf({ ...inMenu, name: "circulation", title: "report.title" }, async () =>
    (await supervisedCurrencies()).map(nameOf),
  ),
  offeredIf({ ...inMenu, for: "both", name: "council", title: "council.title" }, isStaff),
  offeredIf({ ...inMenu, for: "both", name: "operator", title: "operator.title" }, isStaff),
  { ...inAccount, name: "keys", title: "keys.title" },
  offeredIf({ ...inAccount, name: "accounts", title: "accounts.title" }, hasRegistry),
  { ...inAccount, name: "looks", title: "looks.title" },
  offeredIf(
    { ...inTools, name: "directory", title: "directory.title" },
    async () => hasDirectory() && signsForContract(),
  ),
  offeredIf(
    { ...inTools, for: "both", name: "invitations", title: "invite.title" },
    async () => site().desk.includes("invitation-letters") && (isStaff() || signsForContract()),
  ),
  offeredIf(
    {
      ...inTools,
      name: "sign",
      title: "cosign.title",
      uses: ["requests"],
      tasks: async () => [signatureTasks()],
    },
    signsForContract,
  ),
  { ...inAccount, name: "forms", title: "forms.title" },
  offeredIf({ ...inAccount, for: "anybody", name: "setup", title: "setup.area" }, isStaff),
  { for: "anybody", place: "footer", name: "check", title: "check.title" },
  offeredIf({ for: "anybody", place: "footer", name: "vote", title: "ballot.title" }, () =>
    site().desk.includes("ballot-status"),
  ),
];

export function admits(area: Area, visitor: Visit | undefined): boolean {
  if (area.for === "anybody") return true;
  if (visitor === undefined) return false;
  return area.for === "both" || area.for === (visitor.signer ? "party" : "staff");
}

/** An outage tells nothing. An area that fails otherwise is offered, and its screen says why. */
export async function servicesAt(place: Area["place"], visitor: Visit | undefined) {
  const areas = AREAS.filter((area) => area.place === place && admits(area, visitor));
  const all = areas.map(
    (area) => area.services?.().catch(orElse([linkTo(area)])) ?? [linkTo(area)],
  );
  return (await Promise.all(all)).flat();
}

export const NO_MENU: Menu = { isOffice: false, records: [], services: [], tools: [] };

export async function menuOf(visitor: Visit): Promise<Menu> {
  const [served, records, services, tools] = await Promise.all([
    offices().catch(orElse(undefined)),
    servicesAt("records", visitor),
    servicesAt("services", visitor),
    servicesAt("tools", visitor),
  ]);
  const isOffice = isStaff() || (served ? served.length > 0 : await signsForContract());
  return isOffice ? { isOffice, records, services, tools } : { ...NO_MENU, services };
}
