/** How a day's production was divided, in plain words (contracts/modules/community_keys.rules). */
import type { Amount } from "concordat";
import * as format from "../shell/format";
import { t } from "../shell/words";
import type { Reading } from "./curves";
import type { Meter } from "./holdings";
import { declaresTable, rowsIn } from "./shapes";

/** `rounds` is 0 without shares, and `ranks` is the highest rank. */
export type AllocationKey = { since: string; rounds: bigint; ranks: bigint };
export type KeyPart = { share?: Amount; rank?: bigint };

/** The key of a day, and her meters' parts in it. */
export async function allocationOn({ schema, points }: Meter, day: string) {
  const where = { meter: points };
  const [[key], [operator]] = await Promise.all([
    rowsIn<AllocationKey>(schema, "allocation_key", [], { through: day, descending: true }, 1),
    // Before version 3, members cannot read `allocated`, and all of its days are in `curve`.
    declaresTable(schema, "day_curve")
      ? rowsIn(schema, "allocated", [day])
      : rowsIn(schema, "curve", [day], { where }),
  ]);
  const parts = key
    ? await rowsIn<KeyPart & { meter: string }>(schema, "key_part", [key.since], { where })
    : [];
  return { key, parts, isByOperator: operator !== undefined };
}

export const isDefaultKey = (key: AllocationKey | undefined) => !key?.rounds && !key?.ranks;

export function percentText(share: Amount): string {
  const part = Number(share.count) / 10 ** (share.decimals + 2);
  return format.number(part, { style: "percent", maximumFractionDigits: share.decimals });
}

/** What the key gives a consuming meter. */
export function keySentences(key: AllocationKey | undefined, { share, rank }: KeyPart): string[] {
  if (key === undefined || isDefaultKey(key)) return [t("my.key.default")];
  const { rounds, ranks } = key;
  const byRank = rank !== undefined && t("my.key.rank", { rank, ranks });
  if (rounds === 0n) return [t("my.key.ranks"), byRank || t("my.key.last")];
  const byShare = share?.count
    ? [
        t("my.key.share", { share: percentText(share) }),
        ...(rounds > 1n ? [t("my.key.rounds", { rounds })] : []),
      ]
    : [t("my.key.no_share")];
  if (byRank) return [...byShare, t("my.key.rest"), byRank];
  return [...byShare, t(ranks > 0n ? "my.key.no_rank" : "my.key.unused")];
}

/** How many quarter-hours with energy were shared in full, in part and not at all. */
export function coverageOf(readings: readonly Reading[]) {
  const counts = { full: 0, part: 0, none: 0 };
  for (const { energy, local } of readings) {
    if (local === undefined || energy.count === 0n) continue;
    counts[local.count === 0n ? "none" : local.equals(energy) ? "full" : "part"]++;
  }
  return counts;
}
