/** What a proposal changes, as the command reports it (cli/governance/proposal_diff.h). */

import { desk } from "../shell/desk";
import { useLoad } from "../shell/load";
import { visit } from "../shell/visit";
import { t, UserError } from "../shell/words";
import type { BrakeReview } from "./brakes";
import type { Motion } from "./motion";
import type { Origin } from "./provenance";
import type { Review } from "./review";

export interface Part {
  part: string;
  change: "new" | "changed" | "gone";
  /** "- old", "+ new" */
  lines: string[];
}

export type Two = Record<"before" | "after", number>;

interface Statement {
  kind: "allow" | "representatives" | "sensitive" | "only" | "secret" | "define";
  description: string;
  data: string[];
  readers: string[];
}

/** What a party of the contract's header no longer reads in full. */
export interface Loss {
  role: string;
  party: string;
  data: string[];
}

export interface Difference extends Review, BrakeReview {
  /** Null: the contract is left without a policy. */
  policy?: { statements?: Statement[]; removes?: Loss[]; error?: string } | null;
  parts?: Part[];
  /** The version that would otherwise apply, if it is not the replaced one. */
  compared_with?: number;
  provenance?: Origin;
  voters?: Two;
  failures_survived?: Two;
  receipt_failures_survived?: Two;
  /** The institution that would get its only node, and so all data. */
  new_host?: string;
  /** The institution that would come to run more than half of the voters. */
  most_voters?: string;
}

export function useDifference({ proposal: { number } }: Motion) {
  return useLoad(async (): Promise<Difference> => {
    // Every institution knows the proposal, so any gateway may describe it.
    const nodes = visit().nodes.map(({ name }) => name);
    const work = await desk("proposal", { options: { number: `${number}` } }, { nodes });
    if (work.exit !== 0) throw new UserError(t("council.no_difference"), { cause: work.messages });
    return JSON.parse(work.output).difference ?? {};
  }, [number]);
}
