/**
 * Adding a person is three steps that no request can join: list, ledger and invitation. Each looks
 * at what is there first, so all can be repeated. The list comes first: somebody who is only listed
 * has a page that says so, whereas somebody who is only admitted would have no name.
 */
import { Persons } from "concordat/proto/persons";
import type { MeterRow } from "../community/new-meters";
import { hasStoredList } from "../directory/list";
import {
  type Edit,
  editPerson,
  FieldError,
  removeMeter,
  showPerson,
  tryEdit,
} from "../directory/person";
import { translatedMessages } from "../directory/store";
import { confirmPresence } from "../entry/passkey";
import type { Values } from "../forms/draft";
import { type Mailing, mailingTo } from "../invitations/issue";
import { issueByRegistrar } from "../invitations/registrar";
import { submitAll } from "../outbox/requests";
import { desk } from "../shell/desk";
import { atThisGateway, retryUnknownNames } from "../shell/names";
import { visit } from "../shell/visit";
import { t, UserError } from "../shell/words";
import type { Admission, Tried } from "./add-admission";

export type Details = Record<string, string>;

export interface Similar {
  party: string;
  name: string;
  same_name: boolean;
}

/** What an earlier press may have stored. */
export interface Begun {
  party: string;
  /** Of each attempt; the list may have any of them. */
  names: string[];
  meters?: MeterRow[] | undefined;
  isOwn: boolean;
  isStored?: boolean | undefined;
}

export interface Entered {
  contract: string;
  admission: Admission;
  details: Details;
  values: Values;
  /** `listed`: she is in the list, and only admitted. `own`: she has a party from elsewhere. */
  known: { is: "listed" | "own"; party: string } | undefined;
  begun: Begun | undefined;
  invites: boolean;
}

export interface Plan extends Entered, Tried {
  party: string;
  /** Her row as it is stored, if it is. */
  stored: Details | undefined;
  similar: Similar[];
  /** The visitor has no stored list yet. */
  isFirst: boolean;
  /** Her list has no member numbers, and so no place for meters. */
  lacksMeters?: boolean;
}

async function propose({ contract, admission: { prefix }, details: { name, iban } }: Entered) {
  const given = Object.entries({ contract, name, iban, prefix }).filter(([, text]) => text?.trim());
  const options = Object.fromEntries(given) as Record<string, string>;
  const work = await desk("directory-propose", { options }, atThisGateway());
  if (work.exit !== 0) throw new UserError((await translatedMessages(work)).join(" · "));
  return JSON.parse(work.output) as { party: string; similar: Similar[] };
}

/** A mistyped name would be a new party, which its holder could never use. */
async function requireInUse({ contract, admission }: Entered, party: string): Promise<void> {
  const asked = { contract, action: admission.event, names: [party] };
  const { taken } = await visit().ledger.call(Persons.method.checkNames, asked);
  if (taken.length === 0 && !(admission.isRecorded && (await admission.isAdmitted(party)))) {
    throw new UserError(t("adding.own.unknown", { party }));
  }
}

function hasOneOf(names: string[], { name = "" }: Details): boolean {
  const plain = (text: string) => text.normalize().replace(/\s+/g, " ");
  return names.map(plain).includes(plain(name));
}

async function identify(entered: Entered): Promise<Pick<Plan, "party" | "stored" | "similar">> {
  const { contract, known, begun } = entered;
  const storedAs = async (party: string) => (await showPerson(contract, party))?.fields;
  if (known?.is === "listed") {
    return { party: known.party, stored: await storedAs(known.party), similar: [] };
  }
  const proposal = await propose(entered);
  const others = (party: string) => proposal.similar.filter((one) => one.party !== party);
  if (begun && (known?.party ?? begun.party) === begun.party) {
    // Somebody else may have got that number in the meantime.
    const stored = await storedAs(begun.party);
    if (stored ? hasOneOf(begun.names, stored) : !begun.isOwn) {
      return { party: begun.party, stored, similar: others(begun.party) };
    }
  }
  if (known === undefined) return { ...proposal, stored: undefined };
  if (await storedAs(known.party)) throw new UserError(t("adding.own.listed"));
  await requireInUse(entered, known.party);
  return { party: known.party, stored: undefined, similar: proposal.similar };
}

function editOf(plan: Plan, stored: Details | undefined): Edit | undefined {
  const { contract, party, meters } = plan;
  const cells = Object.entries({ ...plan.details, ...plan.columns });
  const changed = cells.filter(([column, text]) => text !== (stored?.[column] ?? ""));
  if (changed.length + meters.length === 0) return undefined;
  const was = Object.fromEntries(changed.map(([column]) => [column, stored?.[column] ?? ""]));
  const set = Object.fromEntries(changed);
  // What an interrupted attempt has stored may be corrected freely.
  const isSamePerson = plan.begun?.party === party;
  return { contract, party, set, was, meters, isNew: !stored, isSamePerson };
}

/** Stores and records nothing. Throws UserError, and FieldError for one of her details. */
export async function planOf(entered: Entered): Promise<Plan> {
  const identity = await identify(entered);
  const tried = await entered.admission.attempt(identity.party, entered.values);
  const plan = {
    ...entered,
    ...identity,
    ...tried,
    isFirst: !(await hasStoredList(entered.contract)),
  };
  const edit = editOf(plan, plan.stored);
  try {
    if (edit) await tryEdit(edit);
    return plan;
  } catch (error) {
    if (!(edit && error instanceof FieldError && error.column === "member number")) throw error;
    await tryEdit({ ...edit, meters: [] });
    return { ...plan, meters: [], lacksMeters: true };
  }
}

/** A colleague has added somebody under the planned party, perhaps a namesake. */
export class Overtaken extends UserError {}

/** Those of an earlier attempt, unless they were admitted before it was interrupted. */
async function removeCorrectedMeters({ contract, party, begun, meters, admission }: Plan) {
  const isSame = (a: MeterRow, b: MeterRow) => a.meter === b.meter && !a.price === !b.price;
  for (const row of begun?.party === party ? (begun.meters ?? []) : []) {
    if (meters.some((one) => isSame(one, row)) || (await admission.hasMeter?.(party, row)))
      continue;
    await removeMeter(contract, party, row);
  }
}

/** The list takes the same new person twice, so another value in it is somebody else's. */
async function store(plan: Plan): Promise<void> {
  const stored = plan.stored && (await showPerson(plan.contract, plan.party))?.fields;
  const edit = editOf(plan, stored);
  try {
    await (edit ? editPerson(edit) : confirmPresence());
  } catch (error) {
    const isTaken = !stored && error instanceof FieldError && error.current !== undefined;
    throw isTaken ? new Overtaken(t("adding.overtaken")) : error;
  }
  if (stored) await removeCorrectedMeters(plan);
}

/** It can be called again after any error. Returns her invitation, which may still need a signer. */
export async function carryOut(plan: Plan, onStored: () => void): Promise<Mailing | undefined> {
  const { contract, party, details } = plan;
  await store(plan);
  onStored();
  await submitAll(plan.requests);
  retryUnknownNames();
  if (!plan.invites) return undefined;
  const { name = "", email, language } = details;
  const mailing = mailingTo(contract, { party, name, email, language });
  // She is added by now, and the mailing offers another attempt.
  if (mailing.registrar) await issueByRegistrar(mailing, mailing.invitations).catch(() => {});
  return mailing;
}
