/** Proposals as the nodes tell them, and what each asks for in the reader's words. */

import { fromBinary } from "@bufbuild/protobuf";
import { Time } from "concordat";
import { type NodeRow, Operator } from "concordat/proto/operator";
import { Ballot, type Proposal, ProposalState, Proposals } from "concordat/proto/proposals";
import { ArgsSchema } from "concordat/proto/rules";
import * as format from "../shell/format";
import { hex } from "../shell/hex";
import { visit } from "../shell/visit";
import { isWord, locale, t } from "../shell/words";
import { readHeading } from "./heading";

export interface Motion {
  proposal: Proposal;
  /** Bytes in hex. */
  args: Record<string, string>;
  /** That it is about. */
  node: NodeRow | undefined;
  /**
   * Whether the ledger or a predecessor has the version that its contract replaces. A first
   * deployment may name one.
   */
  amends: boolean;
}

export const moment = (ns: bigint): string => format.time(new Time(ns));

function argsOf(proposal: Proposal): Motion["args"] {
  const fields = fromBinary(ArgsSchema, proposal.args).args.map(({ name, value }) => {
    const kind = value?.kind;
    return [name, kind?.case === "octets" ? hex(kind.value) : `${kind?.value}`];
  });
  return Object.fromEntries(fields);
}

export async function askMotions(which: { number?: bigint; ended?: boolean }): Promise<Motion[]> {
  const { ledger } = visit();
  const proposals: Proposal[] = [];
  let pageToken: Uint8Array = new Uint8Array();
  do {
    const page = await ledger.call(Proposals.method.list, { ...which, pageToken });
    proposals.push(...page.proposals);
    pageToken = page.nextPageToken;
  } while (pageToken.length > 0);
  const named = proposals.some(({ action }) => action.startsWith("node_"));
  const nodes = named ? (await ledger.call(Operator.method.nodes, { ever: true })).nodes : [];
  const deploys = proposals.some(({ action }) => action === "contract_deploy");
  const contracts = deploys ? await visit().contracts() : [];
  const motions: Motion[] = [];
  for (const proposal of proposals) {
    const args = argsOf(proposal);
    const { contract, replaces } = readHeading(args.text ?? "") ?? {};
    const versions = [...contracts, ...(replaces ? await askAwaited(proposal, proposals) : [])];
    const amends = versions.some(
      ({ name, version }) => name === contract && `${version}` === replaces,
    );
    motions.push({ proposal, args, amends, node: nodes.find(({ id }) => `${id}` === args.node) });
  }
  return motions;
}

/** The contract versions that its predecessors are yet to deploy. */
async function askAwaited(proposal: Proposal, known: Proposal[]) {
  const versions: { name: string; version: string }[] = [];
  for (let last: Proposal | undefined = proposal; last?.waiting; ) {
    const number: bigint = last.after;
    last =
      known.find((one) => one.number === number) ??
      (await visit().ledger.call(Proposals.method.list, { number })).proposals[0];
    const heading = last && readHeading(argsOf(last).text ?? "");
    if (heading) versions.push({ name: heading.contract, version: heading.version });
  }
  return versions;
}

export function headingOf({ args, amends }: Motion) {
  const heading = readHeading(args.text ?? "");
  return heading && { ...heading, replaces: amends ? heading.replaces : "" };
}

/** A name of the ledger's own, in words if the table has them. */
export function named(prefix: string, name: string): string {
  const key = `${prefix}.${name}`;
  return isWord(key) ? t(key) : name;
}

const UNITS = [
  ["day", 86_400],
  ["hour", 3600],
  ["minute", 60],
] as const;

/** In the largest unit that divides it. */
export function durationText(seconds: number): string {
  const [unit, size] = UNITS.find(([, size]) => seconds % size === 0) ?? ["second", 1];
  const style = { style: "unit", unit, unitDisplay: "long" } as const;
  return new Intl.NumberFormat(locale(), style).format(seconds / size);
}

/** An optional argument changes what these actions do. */
function variantOf({ proposal: { action }, args }: Motion): string {
  if (action === "timer_cancel" && args.event) return ".event";
  if (action !== "contract_resume" || args.grace === undefined) return "";
  return args.grace === "0" ? ".no_grace" : ".grace";
}

/** What a voter should know beyond the title, if the table has it. */
export function consequenceOf(motion: Motion): string | undefined {
  const key = `council.then.${motion.proposal.action}`;
  const word = [key + variantOf(motion), key].find(isWord);
  return word && t(word);
}

export function deedOf(motion: Motion): string {
  const { proposal, args, node } = motion;
  const heading = headingOf(motion);
  if (heading) return t(heading.replaces ? "council.do.version" : "council.do.contract", heading);
  const key = `council.do.${proposal.action}${variantOf(motion)}`;
  if (!isWord(key)) return t("council.do.other", { action: proposal.action });
  return t(key, {
    ...args,
    node: node?.name ?? args.node ?? "",
    time: proposal.action === "prune" ? moment(BigInt(args.time ?? 0) * 1_000_000_000n) : "",
    grace: durationText(Number(args.grace ?? 0)),
    setting: named("council.setting", args.name ?? ""),
    until: /^\d{4}-\d\d-\d\d$/.test(args.until ?? "") ? format.day(`${args.until}`) : "",
  });
}

export const isOpen = ({ state }: Proposal): boolean => state === ProposalState.OPEN;

export function voters({ votes }: Proposal, ballot: Ballot): string[] {
  return votes.filter((vote) => vote.ballot === ballot).map(({ institution }) => institution);
}

/** Where it stands, or why it has ended as it has. */
export function standingOf(proposal: Proposal): string {
  const { state, needed, closesNs, fromNs, endedNs, clause, why } = proposal;
  const yes = voters(proposal, Ballot.YES).length;
  const restores = proposal.action === "keys_restore";
  const values = { yes, needed, clause, why, institution: proposal.institution };
  const time = moment(endedNs || (isOpen(proposal) ? closesNs : fromNs));
  const objected =
    restores && voters(proposal, Ballot.NO).includes(`${argsOf(proposal).institution}`);
  if (state === ProposalState.REFUSED && objected) return t("council.why.objected", { time });
  const after = { number: proposal.after, time };
  if (state === ProposalState.FAILED && clause === "20.7") return t("council.why.orphaned", after);
  const waits = proposal.waiting ? t("council.when.after", after) : "";
  if (state === ProposalState.AGREED && (waits || fromNs === 0n)) return waits;
  const key = `council.why.${ProposalState[state]?.toLowerCase()}`;
  return isWord(key) ? `${t(key, { ...values, time })} ${waits}`.trim() : "";
}
