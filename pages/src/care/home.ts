/** What waits for holders, representatives and caregivers, and what was decided for them. */

import type { Amount } from "concordat";
import { href } from "../shell/address";
import * as format from "../shell/format";
import { contractZone } from "../shell/live";
import { gather } from "../shell/load";
import { partyName } from "../shell/names";
import { actingFor } from "../shell/roles";
import type { LastDay, Service, Task } from "../shell/task";
import { upgradeFor } from "../shell/up-to-date";
import { visit } from "../shell/visit";
import { t } from "../shell/words";
import { addDays } from "../values/days";
import { taskRows } from "../view/tasks";
import { period } from "./durations";
import {
  asTimesheet,
  enteredOn,
  isClaimed,
  isPending,
  periodDue,
  type SheetRow,
} from "./engagement";
import { careFigure } from "./figure";
import type { Span } from "./months";
import {
  type Agreement,
  type Claim,
  declares,
  lastDay,
  type Paper,
  rows,
  rowsIfDeclared,
  rowsWhere,
  worthOf,
} from "./rows";
import { type Ranked, rankedSchemes } from "./standing";

/** The node's limit on the values of one filter. */
const AGREEMENTS_PER_CALL = 100;

const isResident = ({ rank }: Ranked) => rank > 1;

export async function careServices(): Promise<Service[]> {
  const own = (await rankedSchemes()).filter(isResident);
  const contracts = own.flatMap(({ scheme }) => [scheme.care, scheme.documents]);
  if (own.length === 0) return [];
  const figure = async () => careFigure((await rankedSchemes()).filter(isResident));
  return [{ href: href("care"), title: () => t("care.title"), contracts, icon: "heart", figure }];
}

const linkIn = ({ scheme }: Ranked, ...path: string[]) => href("care", "in", scheme.care, ...path);

async function about({ scheme }: Ranked, holder = "", caregiver?: string): Promise<string> {
  async function nameOf(party: string): Promise<string> {
    const name = await partyName(scheme.care, party);
    return name === party ? partyName(scheme.documents, party) : name;
  }
  const [client, carer] = await Promise.all([holder, caregiver ?? ""].map(nameOf));
  return t(caregiver ? "care.about" : "care.for", { holder: client ?? "", caregiver: carer ?? "" });
}

async function rowsOfAgreements<T>({ scheme }: Ranked, table: string, ids: string[]): Promise<T[]> {
  const left = [...new Set(ids)];
  const found: T[][] = [];
  while (left.length > 0) {
    const agreement = left.splice(0, AGREEMENTS_PER_CALL);
    found.push(await rowsWhere<T>(scheme.care, table, { agreement }));
  }
  return found.flat();
}

const dueOn = ({ standing }: Ranked, day: string): LastDay => ({
  day,
  zone: contractZone(standing.schema),
});

async function toApprove(of: Ranked): Promise<Task[]> {
  const sheets = (await taskRows<SheetRow>(of.standing.schema, "approve")).map(asTimesheet);
  const claims = await rowsOfAgreements<Claim>(
    of,
    "claim",
    sheets.map(({ agreement }) => agreement),
  );
  const hers = sheets.filter((it) => it.caregiver !== visit().party && isPending(it, claims));
  return Promise.all(
    hers.map(async (sheet) => ({
      href: linkIn(of, "approve", sheet.agreement, sheet.from),
      title: t("care.todo.approve", { period: period(sheet.from, sheet.before) }),
      subject: await about(of, sheet.holder, sheet.caregiver),
      amount: format.amount(worthOf(sheet.lines, of.scheme.currency)),
      due: dueOn(of, lastDay(of.standing, "holder_weeks", sheet.handed_over, sheet.from)),
    })),
  );
}

/** A caregiver's next month, and those that were sent back. */
export async function toSend(of: Ranked): Promise<Task[]> {
  const { scheme, standing } = of;
  if (scheme.documents === "" || (await upgradeFor({ contract: scheme.care }))) return [];
  const where = { caregiver: visit().party };
  const agreements = await gather(
    visit().ledger.rows<Agreement>(scheme.documents, "agreement", [], { where }),
  );
  const ids = agreements.map(({ id }) => id);
  const [claims, sheetRows, papers] = await Promise.all([
    rowsOfAgreements<Claim>(of, "claim", ids),
    rowsOfAgreements<SheetRow>(of, "timesheet", ids),
    ids.length > 0 ? rows<Paper>(scheme.documents, "document") : [],
  ]);
  const sheets = sheetRows.map(asTimesheet);
  async function taskOf(terms: Agreement, span: Span, title: "returned" | "hours") {
    return {
      href: linkIn(of, "hours", terms.id, span.from),
      title: t(`care.todo.${title}`, { period: period(span.from, span.before) }),
      subject: await about(of, terms.holder),
      due: dueOn(of, lastDay(standing, "carer_weeks", addDays(span.before, -1), span.from)),
    };
  }
  const tasks = agreements.flatMap((terms) => {
    const returned = sheets.filter(
      (it) => it.agreement === terms.id && it.returned && !isClaimed(terms.id, it, claims),
    );
    const due = periodDue(terms, standing, claims, sheets, enteredOn(terms.id, papers));
    const isNew =
      due && due.before <= standing.today && !returned.some((it) => it.from === due.from);
    return [
      ...returned.map((sheet) => taskOf(terms, sheet, "returned")),
      ...(isNew ? [taskOf(terms, due, "hours")] : []),
    ];
  });
  const openFrom = standing.openFrom[scheme.care] ?? standing.today;
  return (await Promise.all(tasks)).filter(({ due }) => due.day >= openFrom);
}

/** A holder can have several claims for one month. */
async function aboutClaim(of: Ranked, id: string, holder?: string): Promise<string> {
  const [filing] = await rowsIfDeclared<{ caregiver: string }>(of.scheme.care, "filing", [id]);
  return about(of, holder, filing?.caregiver);
}

export function decisionTitle(claim: Claim): string {
  const named = { period: period(claim.from, claim.before) };
  const refused = claim.claimed.subtract(claim.paid);
  return refused.count > 0n && ["approved_cut", "rejected"].includes(claim.status)
    ? t("care.todo.refused", { ...named, amount: format.amount(refused) })
    : t("care.news.decided", named);
}

async function decisions(of: Ranked): Promise<Task[]> {
  const { schema } = of.standing;
  type Note = { id: string; holder: string; day: string; answered?: string };
  const [decided, reviewed, ...notes] = await Promise.all([
    taskRows<Claim>(schema, "decided"),
    taskRows<Claim>(schema, "reviewed"),
    taskRows<Note>(schema, "corrected"),
    taskRows<Note>(schema, "corrected_for_caregiver"),
    taskRows<Note>(schema, "declined"),
  ]);
  const news = notes.flat().map(async ({ id, holder, day, answered }) => {
    const [claim] = await gather(visit().ledger.rows<Claim>(of.scheme.care, "claim", [id]));
    const named = { period: claim ? period(claim.from, claim.before) : id };
    const title = t(answered ? "care.news.declined" : "care.news.corrected", named);
    return {
      href: linkIn(of, "claim", id),
      title,
      subject: await aboutClaim(of, id, holder),
      decided: answered ?? day,
    };
  });
  const isCorrected = ({ id, decided }: Claim) =>
    notes.flat().some((note) => note.id === id && !note.answered && note.day >= decided);
  const claims = [...decided, ...reviewed.filter(({ by }) => by.length > 0)]
    .filter((claim) => !isCorrected(claim))
    .map(async (claim) => ({
      href: linkIn(of, "claim", claim.id),
      title: decisionTitle(claim),
      subject: await aboutClaim(of, claim.id, claim.holder),
      decided: claim.decided,
    }));
  return Promise.all([...news, ...claims]);
}

/** Claims that an officer has entered for her. */
async function entries(of: Ranked): Promise<Task[]> {
  const { scheme, standing } = of;
  if (!(await declares(scheme.care, "paper"))) return [];
  // Most holders have none, and then need no look at their filings.
  const hers = await rowsWhere(scheme.care, "paper", { holder: await actingFor(standing.today) });
  type Filing = { id: string; day: string; caregiver: string };
  const filings = hers.length > 0 ? await taskRows<Filing>(standing.schema, "entered") : [];
  const all = filings.map(async ({ id, day, caregiver }) => {
    const [claim] = await rows<Claim>(scheme.care, "claim", [id]);
    if (claim === undefined || claim.status === "withdrawn") return [];
    return {
      href: linkIn(of, "claim", id),
      title: t("care.news.entered", { period: period(claim.from, claim.before) }),
      subject: await about(of, claim.holder, caregiver),
      amount: format.amount(claim.claimed),
      decided: day,
    };
  });
  return (await Promise.all(all)).flat();
}

async function recoveries(of: Ranked): Promise<Task[]> {
  const schema = (await visit().schemas()).find(
    ({ contract }) => contract?.name === of.scheme.recovery,
  );
  type Recovery = { debtor: string; amount: Amount; decided: string };
  const all = schema ? await taskRows<Recovery>(schema, "demanded") : [];
  return Promise.all(
    all.map(async ({ debtor, amount, decided }) => ({
      href: linkIn(of, "own"),
      title: t("care.recovery", { debtor: await partyName(of.scheme.care, debtor) }),
      amount: format.amount(amount),
      decided,
    })),
  );
}

export async function careTasks(): Promise<Promise<Task[]>[]> {
  const own = (await rankedSchemes()).filter(isResident);
  return own.flatMap((of) =>
    [toApprove, toSend, decisions, entries, recoveries].map((tasks) => tasks(of)),
  );
}
