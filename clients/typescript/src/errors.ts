/** What can go wrong. Each error says what happened, and then its remedy. */
import type { Done } from "./done.js";
import { isObject, plain } from "./json.js";
import type { Request } from "./request.js";

export class ConcordatError extends Error {
  /** What happened; the message begins with it. */
  readonly what: string;
  /** What to do about it; the message ends with it. */
  readonly remedy: string;

  constructor(what: string, remedy: string) {
    super(`${what}; ${remedy}`);
    this.name = new.target.name;
    this.what = what;
    this.remedy = remedy;
  }

  toJSON(): unknown {
    return plain({ ...this, message: this.message });
  }
}

/** The profile, a key or a checkpoint cannot be used. */
export class ProfileError extends ConcordatError {}

/** The nodes do not take this client's certificate, or it does not take theirs. */
export class CertificateError extends ConcordatError {}

export class UnknownContract extends ConcordatError {}

/** Found before anything was sent. */
export class BadArgument extends ConcordatError {
  /** "args.items[1].meter"; empty for an unknown event. */
  readonly path: string;

  constructor(path: string, what: string, remedy: string) {
    super(path === "" ? what : `${path}: ${what}`, remedy);
    this.path = path;
  }
}

export class BadUnit extends BadArgument {}

export class NotProved extends ConcordatError {}

/** No node answered a read in time. */
export class Unavailable extends ConcordatError {}

/** A node said no, and nothing entered the ledger. */
export class Refused extends ConcordatError {
  /** One of the reasons that ledger.proto lists; empty if the node gave none. */
  readonly reason: string;

  constructor(reason: string, what: string, remedy: string) {
    super(what, remedy);
    this.reason = reason;
  }
}

export class Expired extends Refused {}
export class UnknownParty extends Refused {}
export class ReusedId extends Refused {}
export class OthersData extends Refused {}
export class NotFound extends Refused {}
/** The institutions have paused the contract. The same request can succeed after the resume. */
export class Paused extends Refused {}

/** The request is recorded, but one of its events was not accepted. */
export class Rejected extends ConcordatError {
  readonly done: Done;

  constructor(done: Done, what: string, remedy: string) {
    super(what, remedy);
    this.done = done;
  }
}

/** The request may or may not have entered the ledger. */
export class OutcomeUnknown extends ConcordatError {
  /** Undefined if submit() could not even prepare one: then nothing was sent. */
  readonly request: Request | undefined;

  constructor(request: Request | undefined, what: string, remedy: string) {
    super(what, remedy);
    this.request = request;
  }
}

/** The time ran out while the nodes had no leader, or too few of them answered. */
export class NoQuorum extends OutcomeUnknown {}

export const REGISTER = "have its institution register the key with `concordat party add`";

const REFUSALS: Record<string, [typeof Refused, string]> = {
  EXPIRED: [
    Expired,
    "make a new request with the same id and a later notAfter: this one can never enter",
  ],
  UNKNOWN_KEY: [UnknownParty, REGISTER],
  REQUEST_ID_REUSED: [
    ReusedId,
    "check the first request with ledger.outcome(id): if it was accepted, a retry under another id would be recorded twice",
  ],
  OTHERS_DATA: [
    OthersData,
    "read as a party that it concerns, or at a node of your own institution; " +
      "`concordat contract show FILE --rights` says who sees what",
  ],
  NOT_FOUND: [NotFound, "check the name or the position"],
  PAUSED: [Paused, "ledger.schema(contract) shows whether it is still paused"],
  KEY_REVOKED: [Refused, "sign with a key of the party that is in force"],
  NOT_A_SIGNER: [
    Refused,
    "sign with the key of the party in `as`, and have each other party that the event needs " +
      "sign too: the option signers, or request.sign()",
  ],
  BAD_SIGNATURE: [Refused, "check that the signer's publicKey belongs to the key that signs"],
  SIGNED_TWICE: [Refused, "sign with one key of each party"],
  WRONG_LEDGER: [Refused, 'check "ledger_id" in the profile against `concordat status`'],
  TOO_LARGE: [Refused, "send less in one request"],
  TOO_COSTLY: [Refused, "send fewer events in one request"],
  DENIED: [Refused, "call with a certificate, a token or a session that may do this"],
  RECORDS_REPLACED: [
    Refused,
    "the ledger was recovered without records that you have seen: undo what you made of them, " +
      "and watch again from an earlier position",
  ],
  PRUNED: [
    Refused,
    "read from the oldest record on, as with skipPruned; earlier history is only in your own archive",
  ],
  OUTDATED: [Refused, "upgrade the nodes: their release cannot answer this"],
  BAD_REQUEST: [Refused, "fix the call as the message says"],
  MALFORMED: [Refused, "fix the call as the message says"],
};

export function refusal(reason: string, what: string): Refused {
  const [kind, remedy] = REFUSALS[reason] ?? [Refused, "see `concordat status`"];
  return new kind(reason, what, remedy);
}

export function messageOf(error: unknown): string {
  return error instanceof Error ? error.message : String(error);
}

/** Any value in a message, also one that a template cannot convert. */
export function shown(value: unknown): string {
  try {
    return String(value);
  } catch {
    return "an object";
  }
}

function distance(a: string, b: string): number {
  let row = Array.from({ length: b.length + 1 }, (_, i) => i);
  for (let i = 0; i < a.length; i++) {
    const next = [i + 1];
    for (let k = 0; k < b.length; k++) {
      const changed = (row[k] ?? 0) + (a[i] === b[k] ? 0 : 1);
      next.push(Math.min(changed, (row[k + 1] ?? 0) + 1, (next[k] ?? 0) + 1));
    }
    row = next;
  }
  return row[b.length] ?? 0;
}

/** " (the nearest is 'meter')", or nothing if there are no names. */
export function nearest(name: string, names: readonly string[]): string {
  const far = (other: string) => distance(shown(name).slice(0, 64).toLowerCase(), other);
  const [best] = [...names].sort((a, b) => far(a) - far(b));
  return best === undefined ? "" : ` (the nearest is '${best}')`;
}

type Type = [description: string, fits: (value: unknown) => boolean];

const FLAG: Type = ["bool", (value) => typeof value === "boolean"];
const TEXT: Type = ["a string", (value) => typeof value === "string"];
const NUMBER: Type = ["a number", (value) => typeof value === "number"];
const having =
  (...members: string[]) =>
  (value: unknown) =>
    members.every((name) => name in Object(value));
const isIterable = (value: unknown) =>
  typeof value === "object" && Symbol.iterator in Object(value);

/** The types of the API's parameters and options, by name. Others have a parser of their own. */
const TYPES: Record<string, Type> = {
  ...{ atomic: FLAG, receipt: FLAG, follow: FLAG, descending: FLAG, newestFirst: FLAG },
  ...{ requests: FLAG, zone: TEXT, ms: NUMBER, days: NUMBER },
  checkpointEvery: [
    "a whole number from 1",
    (value) => Number.isInteger(value) && Number(value) >= 1,
  ],
  signal: ["an AbortSignal", having("aborted", "addEventListener", "removeEventListener")],
  ...{ local: FLAG, as: TEXT, party: TEXT, language: TEXT, node: TEXT, token: TEXT, key: TEXT },
  path: ["a path", (value) => typeof value === "string" || value instanceof URL],
  message: ["a Uint8Array", (value) => typeof value === "string" || value instanceof Uint8Array],
  digest: ["a Uint8Array", (value) => value instanceof Uint8Array],
  accounts: ["an array", isIterable],
  fields: ["an object", isObject],
  method: [
    "a method or its name",
    (value) => typeof value === "string" || having("methodKind", "input", "parent")(value),
  ],
  storage: ["a Storage", having("getItem", "setItem")],
};

/** JavaScript callers have no compiler that does this: `checkTypes({ party, path })`. */
export function checkTypes(named: Record<string, unknown>, prefix = ""): void {
  for (const [name, value] of Object.entries(named)) {
    const type = TYPES[name];
    if (type === undefined || type[1](value)) continue;
    const what = `${type[0]} expected, not ${value === null ? "null" : typeof value}`;
    throw new BadArgument(prefix + name, what, `give ${type === FLAG ? "true or false" : type[0]}`);
  }
}

/** A misspelt option that was passed over would ask another question, or lose an id. */
export function checkOptions(options: object, names: readonly string[], path = "options"): void {
  if (typeof options !== "object" || options === null || Array.isArray(options)) {
    throw new BadArgument(path, "an object is expected", `it may have ${names.join(", ")}`);
  }
  for (const [name, value] of Object.entries(options)) {
    if (!names.includes(name)) {
      const what = `not known${nearest(name, names)}`;
      throw new BadArgument(`${path}.${name}`, what, `use ${names.join(", ")}`);
    }
    const absent = value === undefined || (value === null && TYPES[name] !== FLAG);
    if (!absent) checkTypes({ [name]: value }, `${path}.`);
  }
}
