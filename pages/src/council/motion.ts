/** Proposals as the nodes tell them, and where each stands. */

import { fromBinary } from "@bufbuild/protobuf";
import { Time } from "concordat";
import type { Contract } from "concordat/proto/contracts";
import { type NodeRow, Operator } from "concordat/proto/operator";
import { Ballot, type Proposal, ProposalState, Proposals } from "concordat/proto/proposals";
import { ArgsSchema } from "concordat/proto/rules";
import * as format from "../shell/format";
import { hex } from "../shell/hex";
import { institutionName } from "../shell/institution-names";
import { partyName } from "../shell/names";
import { visit } from "../shell/visit";
import { isWord, t } from "../shell/words";
import { titleOf } from "../values/labels";
import { readHeading, readTitle } from "./heading";
import { placeName, serviceName } from "./names";

export interface Motion {
  proposal: Proposal;
  /** Bytes in hex. */
  args: Record<string, string>;
  /** For the arguments that are identifiers, what people call these. */
  names: Record<string, string>;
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

async function namesOf(args: Motion["args"], contracts: Contract[], nodes: NodeRow[]) {
  const names: Motion["names"] = {};
  const heading = readHeading(args.text ?? "");
  const contract = heading?.contract ?? args.contract ?? "";
  const node = nodes.find(({ id }) => `${id}` === args.node);
  if (args.event || args.place) await visit().schemas(); // finds the contract's labels
  if (contract) names.contract = serviceName(contracts, contract, readTitle(args.text ?? ""));
  if (node) names.node = `${node.name} (${institutionName(node.institution)})`;
  if (args.event) names.event = titleOf({ contract, event: args.event });
  if (args.place) names.place = placeName(contract, args.place);
  if (args.party) {
    // People can share a name, so the identifier stays beside it.
    const name = await partyName(contract, args.party);
    names.party = name === args.party ? name : `${name} (${args.party})`;
  }
  return names;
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
  const contracts = proposals.length > 0 ? await visit().contracts() : [];
  const motions: Motion[] = [];
  for (const proposal of proposals) {
    const args = argsOf(proposal);
    const { contract, replaces } = readHeading(args.text ?? "") ?? {};
    const versions = [...contracts, ...(replaces ? await askAwaited(proposal, proposals) : [])];
    const amends = versions.some(
      ({ name, version }) => name === contract && `${version}` === replaces,
    );
    motions.push({ proposal, args, amends, names: await namesOf(args, contracts, nodes) });
  }
  return motions;
}

/** The contract versions that its predecessors are yet to deploy. */
async function askAwaited(proposal: Proposal, known: Proposal[]) {
  const versions: { name: string; version: string }[] = [];
  for (let last: Proposal | undefined = proposal; last?.waiting;) {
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

export const isOpen = ({ state }: Proposal): boolean => state === ProposalState.OPEN;

function yesVotesOf({ votes, rule }: Proposal): number {
  return votes.filter(
    ({ ballot, institution }) => ballot === Ballot.YES && institution !== rule?.notCounted,
  ).length;
}

/** Then the ledger no longer lets its proposer withdraw it, although voting may still be open. */
export const hasEnoughVotes = (proposal: Proposal) => yesVotesOf(proposal) >= proposal.needed;

/** The node states no rule after the end. But if all votes had counted, it would not have lost. */
function lostByUncountedVote(proposal: Proposal): boolean {
  const { state, votes, needed } = proposal;
  const silent = votes.filter(({ ballot }) => ballot === Ballot.NONE).length;
  return state === ProposalState.REFUSED && yesVotesOf(proposal) + silent >= needed;
}

/** Where it stands, or why it has ended as it has. */
export function standingOf(proposal: Proposal): string {
  const { state, needed, closesNs, fromNs, endedNs, clause } = proposal;
  const yes = yesVotesOf(proposal);
  const values = { yes, needed, institution: institutionName(proposal.institution) };
  const time = moment(endedNs || (isOpen(proposal) ? closesNs : fromNs));
  if (proposal.vetoed) return `${t("council.why.vetoed", { time })} ${t("council.rule.vetoed")}`;
  const after = { number: proposal.after, time };
  if (state === ProposalState.FAILED && clause === "20.7") return t("council.why.orphaned", after);
  const waits = proposal.waiting ? t("council.rule.after", after) : "";
  if (state === ProposalState.AGREED && (waits || fromNs === 0n)) return waits;
  const key = `council.why.${ProposalState[state]?.toLowerCase()}`;
  const note = lostByUncountedVote(proposal) ? t("council.why.not_counted") : waits;
  return isWord(key) ? `${t(key, { ...values, time })} ${note}`.trim() : "";
}
