/** One person of the visitor's own list: reading, editing, removing and erasing her. */

import { confirmPresence } from "../entry/passkey";
import {
  answerOf,
  insist,
  prepare,
  requestsOf,
  submitAll,
  type Unsigned,
} from "../outbox/requests";
import { noteChange, oncePerScreen } from "../shell/cache";
import { desk, type Work } from "../shell/desk";
import { suggests } from "../shell/findings";
import { atThisGateway, hasDirectory, reloadNames } from "../shell/names";
import { rejectionText } from "../shell/problem";
import { contractsSignedByVisitor } from "../shell/roles";
import { visit } from "../shell/visit";
import { t, UserError } from "../shell/words";
import { fieldLabel, type Values } from "./fields";
import { hasStoredList } from "./list";
import { REGISTRY } from "./registry";
import { type Change, translatedMessages } from "./store";

/** The ledger rejects the later of two edits of one person, which then starts from the other. */
const ATTEMPTS = 4;
const FIRST_LOAD = "open,store,finish";

export interface ListedPerson {
  party: string;
  /** False once she is removed; only her versions are left. */
  listed: boolean;
  registered: boolean;
  /** Without the empty ones. */
  fields: Values;
  account?: { state: "payable" | "waiting" | "disputed"; payable_at?: string; old_iban?: string };
  /** A restored backup lacks her signed row, so `fields` is the last known one. */
  lost?: { concerns: "account" | "details" | "all"; account_changed?: string };
  /** Newest first. */
  versions: (Change & { day: string })[];
  /** Her rows in a member list, if they were asked for. */
  meters?: Values[];
  /** The list's columns that describe a meter. */
  meter_columns?: string[];
}

export interface Edit {
  contract: string;
  party: string;
  set: Values;
  /** What the editor saw. */
  was: Values;
  isNew?: boolean;
  /** An older account may replace one that was lost with a restore. */
  revertsAccount?: boolean;
  /** Both her name and her account may change. */
  isSamePerson?: boolean;
  /** Rows of a member list, each with `meter`, to change or add. */
  meters?: Values[];
}

export interface Edited {
  party: string;
  registered: boolean;
  changes: Change[];
  shared: { iban: string; parties: string[] }[];
}

/** A value is invalid, or somebody else has changed it to `current`. */
export class FieldError extends UserError {
  readonly column: string;
  readonly current: string | undefined;
  constructor(message: string, column: string, current?: string) {
    super(message);
    this.column = column;
    this.current = current;
  }
}

/** The edit needs `revertsAccount`. */
export class OlderAccountError extends UserError {}

/** The edit needs `isSamePerson`. */
export class SuccessorError extends UserError {}

type Args = { list_of: string; checker?: string; entries?: { who: string }[]; people?: string[] };
type Options = Record<string, string>;

/** Asks the gateway nothing unless the contract names the visitor. */
export async function ownsList(contract: string): Promise<boolean> {
  if (!hasDirectory() || !visit().party) return false;
  const signed = await contractsSignedByVisitor();
  return signed.some((schema) => schema.contract?.name === contract) && hasStoredList(contract);
}

const run = (job: string, options: Options) => desk(job, { options }, atThisGateway());

async function refusal(work: Work): Promise<UserError> {
  const why = (await translatedMessages(work)).join(" · ");
  const { column, current, needs_revert_account } = JSON.parse(work.output || "{}");
  if (needs_revert_account) return new OlderAccountError(t("details.revert.help"));
  if (suggests(work.findings, "same-person")) {
    return new SuccessorError(t("details.successor.help"));
  }
  if (column === undefined) return new UserError(t("details.refused", { why }));
  const field = fieldLabel(column);
  const message =
    current === undefined
      ? t("details.invalid", { field, why: why.replace(/^'.*': /s, "") })
      : t("details.conflict", { field, value: current || "–" });
  return new FieldError(message, column, current);
}

async function readPerson(contract: string, party: string, { meters = false } = {}) {
  const work = await run("directory-show", { contract, who: party, meters: `${meters}` });
  if (!work.output) throw new UserError(t("directory.unavailable"), { cause: work.messages });
  const person: ListedPerson = JSON.parse(work.output);
  return person.versions.length > 0 || person.lost ? person : undefined;
}

/** Also somebody who was removed. Undefined unless the visitor owns a list that has had her. */
export async function findPerson(contract: string, party: string) {
  if (!(await ownsList(contract))) return undefined;
  return oncePerScreen(["listed person", contract, party], () => readPerson(contract, party));
}

/** For forms and checks, so never cached. `meters` makes the gateway read the whole list. */
export async function showPerson(contract: string, party: string, wanted = { meters: false }) {
  if (!(await ownsList(contract))) return undefined;
  const person = await readPerson(contract, party, wanted);
  if (person?.lost) throw new UserError(t("details.lost"));
  return person?.listed ? person : undefined;
}

/** A job's option has a value in each line, and is left out without any. */
function linesOption(name: string, values: Values): Options {
  const escaped = (text: string) =>
    text
      .replaceAll("\\", "\\\\")
      .replace(/\r\n?|\n/g, "\\n")
      .replaceAll("\t", " ");
  const lines = Object.entries(values).map(([column, text]) => `${column}=${escaped(text)}`);
  return lines.length === 0 ? {} : { [name]: lines.join("\n") };
}

/** `actions` are the sequences of events that the request may have. */
function checkedRequests(
  work: Work,
  contract: string,
  party: string,
  actions: string[],
): Unsigned[] {
  const requests = requestsOf<Args>(work);
  const events = requests.flatMap(({ events }) => events);
  const found = events.map(({ action }) => action).join();
  insist(requests.length <= 1 && ["", ...actions].includes(found), found);
  for (const { args, ...event } of events) {
    const people = args.people ?? args.entries?.map(({ who }) => who) ?? [party];
    insist(event.contract === REGISTRY && !args.checker, event.action);
    insist(args.list_of === contract && people.join() === party, `an entry of ${people}`);
  }
  return requests;
}

/** The second job tells the list that the edit is signed. If it is lost, the next edit does that. */
async function storeAndSign(options: Options & { contract: string }): Promise<Edited> {
  const { contract } = options;
  for (let attempt = 1; ; attempt++) {
    const work = await run("directory-edit", options);
    if (work.exit !== 0) throw await refusal(work);
    const edited: Edited = JSON.parse(work.output);
    insist(edited.party === options.who, edited.party);
    const actions = [
      options.remove ? "forget" : "store",
      ...(options.register ? [FIRST_LOAD] : []),
    ];
    const [request] = checkedRequests(work, contract, edited.party, actions);
    if (request === undefined) return edited;
    const { outcomes } = await answerOf(visit(), await prepare(visit(), request));
    const rejected = outcomes.find(({ end }) => end !== "accepted");
    if (rejected === undefined) {
      await run("directory-edit", { contract, who: edited.party }).catch(String);
      return edited;
    }
    if (attempt === ATTEMPTS) throw new UserError(rejectionText(rejected));
  }
}

/** The change is made, so a failure here is not the edit's. */
async function showChange(contract: string): Promise<void> {
  await reloadNames(contract).catch(String);
  noteChange();
}

/** Throws FieldError if a value is invalid or outdated, and otherwise UserError. */
export async function editPerson(edit: Edit): Promise<Edited> {
  const { contract, set, was, meters = [] } = edit;
  await confirmPresence(); // bank files take their account numbers from the list
  const edited = await storeAndSign({
    contract,
    who: edit.party,
    ...linesOption("set", set),
    ...linesOption("was", was),
    ...(edit.isNew && { new: "true" }),
    ...(edit.revertsAccount && { "revert-account": "true" }),
    ...(edit.isSamePerson && { "same-person": edit.party }),
  });
  // Only now is the party hers: a colleague may have added somebody under it at the same time.
  for (const meter of meters) {
    await storeAndSign({ contract, who: edited.party, ...linesOption("set", meter) });
  }
  await showChange(contract);
  return edited;
}

/** Throws what `editPerson` would, but stores nothing. */
export async function tryEdit(edit: Edit): Promise<void> {
  const { contract, party, set, isNew, meters = [] } = edit;
  const same = edit.isSamePerson && { "same-person": party };
  for (const meter of meters.length > 0 ? meters : [{}]) {
    const values = linesOption("set", { ...set, ...meter });
    const options = { contract, who: party, new: `${!!isNew}`, "dry-run": "true", ...values };
    const work = await run("directory-edit", { ...options, ...same });
    if (work.exit !== 0) throw await refusal(work);
  }
}

/** Takes its rows out of the list. The ledger does not change. */
export async function removeMeter(contract: string, party: string, meter: Values): Promise<void> {
  await storeAndSign({
    contract,
    who: party,
    "remove-meter": "true",
    ...linesOption("set", meter),
  });
}

/** Why an energy community's bills may still need her name. */
export interface MeterNeed {
  admitted?: boolean;
  correctable_until?: string;
  /** Why she cannot be removed from the list. */
  refusal?: string;
}

export async function meterNeedOf(contract: string, party: string): Promise<MeterNeed> {
  const work = await run("directory-edit", {
    contract,
    who: party,
    remove: "true",
    "dry-run": "true",
  });
  const { needed, ...need } = JSON.parse(work.output || "{}");
  if (needed) return { ...need, refusal: (await translatedMessages(work)).join(" · ") };
  if (work.exit !== 0) throw await refusal(work);
  return need;
}

/** Her versions stay. */
export async function removePerson(contract: string, party: string): Promise<void> {
  await confirmPresence();
  await storeAndSign({ contract, who: party, remove: "true" });
  await showChange(contract);
}

/** In a registered list, the first job gives her erasure mark, and the second deletes her rows. */
export async function erasePerson(contract: string, party: string): Promise<void> {
  async function forget(): Promise<Unsigned[]> {
    const work = await run("directory-forget", { contract, who: party });
    if (work.exit !== 0) throw await refusal(work);
    return checkedRequests(work, contract, party, ["store"]);
  }
  await confirmPresence();
  const requests = await forget();
  await submitAll(requests);
  if (requests.length > 0) insist((await forget()).length === 0, "a second erasure mark");
  await showChange(contract);
}
