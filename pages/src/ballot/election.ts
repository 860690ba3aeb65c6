/** An election as the booth sees it, and what a voter can do with it. */
import * as format from "../shell/format";
import { loadModule } from "../shell/modules";
import { site } from "../shell/site";
import { tabStorage } from "../shell/web-storage";
import { isWord, t, UserError, type Word } from "../shell/words";
import { askAny, askMajority, Refusal } from "./gateways";

type Before = "setup" | "lapsed" | "upcoming";
type After = "closing" | "closed" | "counted" | "certified" | "annulled";

export interface Summary {
  contract: string;
  id: string;
  title: string;
  phase: Before | "open" | After;
  closes: string;
}

export interface Option {
  no: number;
  name: string;
  cost: number;
  about?: string;
  /** Present if `name` is shortened. */
  full_name?: string;
  /** Online, as in the archive. */
  votes?: number;
  paper?: number;
  wins?: boolean;
  /** The order on the ballot has decided `wins`. */
  tied?: boolean;
}

export interface Election extends Summary {
  uuid: string;
  opens: string;
  least: number;
  most: number;
  budget: number;
  currency: string;
  rule: "skip" | "stop";
  min_votes: number;
  voters: number;
  options: Option[];
  text?: string;
  counted?: number;
  /** The number of paper ballots. */
  paper?: number;
  /** The first entry of the paper totals, then each correction. */
  paper_counts?: { no: number; day: string; reason: string }[];
  archive?: string;
  reason?: string;
  /** Of its contract, in Unix seconds. */
  paused_since_s?: number;
  grace_end_s?: number;
}

export interface Voter {
  code: string;
  credential: string;
  /** Of the ballot that counts. */
  tracker: string | null;
  /** The encrypted ballot that was just confirmed. */
  ballot?: string;
}

const gateways = () => site().profile.nodes;

function belenios(): Promise<typeof import("./belenios")> {
  return loadModule("belenios.js");
}

async function translated<T>(work: Promise<T>, otherwise: Word = "ballot.undecided"): Promise<T> {
  try {
    return await work;
  } catch (cause) {
    const word = cause instanceof Refusal ? `ballot.refused.${cause.reason}` : "";
    throw new UserError(t(isWord(word) ? word : otherwise), { cause });
  }
}

export const nameOf = (option: Option) => option.full_name ?? option.name;

export const hasResult = ({ phase }: Summary) => phase === "counted" || phase === "certified";

export function money({ currency }: Election, hundredths: number): string {
  const minimumFractionDigits = hundredths % 100 === 0 ? 0 : 2;
  return format.number(hundredths / 100, { style: "currency", currency, minimumFractionDigits });
}

export async function listElections(): Promise<Summary[]> {
  const asked = askAny<{ elections: Summary[] }>(gateways(), "ballot-status", {});
  return (await translated(asked)).elections.sort((a, b) => b.closes.localeCompare(a.closes));
}

export function loadElection(contract: string, id: string): Promise<Election> {
  return translated(askMajority(gateways(), { contract, id }));
}

function track({ contract, id }: Election, credential: string) {
  type Tracked = { enrolled: boolean; tracker: string | null };
  return askMajority<Tracked>(gateways(), { contract, id, credential });
}

/** A code has no checksum, so only the roll reveals a typing error. */
export async function identify(election: Election, typed: string): Promise<Voter> {
  const symbols = typed.replace(/^.*\//, "").replace(/[\s\p{Pd}]/gu, "");
  const code = symbols.replace(/^(.{5})(.{6})(.{5})/, "$1-$2-$3-");
  const credential = (await belenios()).credentialOf(election.uuid, code);
  const { enrolled, tracker } = await translated(track(election, credential));
  if (!enrolled) throw new UserError(t("ballot.refused.roll"));
  return { code, credential, tracker };
}

const storageKey = ({ credential }: Voter) => `ballot/${credential}`;

/** The encrypted ballot that is not confirmed yet. A retry must send the same bytes. */
export const pendingBallot = (voter: Voter) => tabStorage.getItem(storageKey(voter));

export const dropPending = (voter: Voter) => tabStorage.removeItem(storageKey(voter));

export async function seal(election: Election, voter: Voter, chosen: number[]): Promise<void> {
  const ballot = (await belenios()).makeBallot(election.text ?? "", voter.code, chosen);
  tabStorage.setItem(storageKey(voter), ballot);
}

/** Sends the pending ballot. It is confirmed once a majority shows its tracker. */
export async function cast(election: Election, voter: Voter): Promise<Voter> {
  const ballot = pendingBallot(voter) ?? "";
  const request = { contract: election.contract, id: election.id, ballot };
  await translated(askAny(gateways(), "ballot-cast", request), "ballot.unconfirmed");
  const { tracker } = await translated(track(election, voter.credential), "ballot.unconfirmed");
  if (tracker !== (await belenios()).hash(ballot)) throw new UserError(t("ballot.mismatch"));
  dropPending(voter);
  return { ...voter, tracker, ballot };
}

/** Sending a ballot again never changes the count. */
export async function fetchReceipt({ contract, id }: Election, ballot: string): Promise<string> {
  const request = { contract, id, ballot, receipt: true };
  const asked = askAny<{ receipt: string }>(gateways(), "ballot-cast", request);
  const { receipt } = await translated(asked);
  if (!receipt) throw new UserError(t("ballot.undecided"));
  return receipt;
}

/** Fetches the archive in parts, and compares it with the hash that the trustees reported. */
export async function fetchArchive({ contract, id, archive }: Election): Promise<Blob> {
  type Part = { data: string; cursor?: object };
  const hash = (await belenios()).streamingHash();
  const parts: Blob[] = [];
  for (let cursor: object | undefined = {}; cursor !== undefined;) {
    const request: object = { contract, id, cursor };
    const part = await translated(askAny<Part>(gateways(), "ballot-archive", request));
    const data = Uint8Array.from(atob(part.data), (byte) => byte.charCodeAt(0));
    hash.add(data);
    parts.push(new Blob([data]));
    cursor = part.cursor;
  }
  if (hash.hex() !== archive) throw new UserError(t("ballot.archive.wrong"));
  return new Blob(parts);
}
