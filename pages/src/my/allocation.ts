/** How a day's production was divided, in plain words (contracts/modules/community_keys.rules). */
import type { Amount } from "concordat";
import * as format from "../shell/format";
import { t } from "../shell/words";
import { addDays } from "../values/days";
import type { Reading } from "./curves";
import type { Meter } from "./holdings";
import { declaresTable, rowsIn } from "./shapes";

/** `rounds` is 0 without shares, and `ranks` is the highest rank. */
export type AllocationKey = { since: string; rounds: bigint; ranks: bigint };
export type KeyPart = { share?: Amount; rank?: bigint };
type DatedPart = KeyPart & { since: string; meter: string };

/** The key of a day, her meters' parts in it, and their parts in earlier keys. */
export async function allocationOn({ schema, points }: Meter, day: string) {
  const where = { meter: points };
  const [keys, [operator]] = await Promise.all([
    rowsIn<AllocationKey>(schema, "allocation_key", [], { through: day, descending: true }),
    // Before version 3, members cannot read `allocated`, and all of its days are in `curve`.
    declaresTable(schema, "day_curve")
      ? rowsIn(schema, "allocated", [day])
      : rowsIn(schema, "curve", [day], { where }),
  ]);
  const [key] = keys;
  const all = key ? await rowsIn<DatedPart>(schema, "key_part", [], { through: day, where }) : [];
  const parts = all.filter(({ since }) => since === key?.since);
  const earlier = points.flatMap((meter) =>
    earlierPart(
      keys,
      all.filter((part) => part.meter === meter),
    ),
  );
  return { key, parts, earlier, isByOperator: operator !== undefined };
}

/** A meter's last share or rank that differs from the newest key's. Keys come newest first. */
function earlierPart(keys: AllocationKey[], parts: DatedPart[]) {
  const inKeys = keys.map(({ since }) => parts.find((part) => part.since === since));
  const textOf = (part?: KeyPart) => `${part?.share} ${part?.rank}`;
  const at = inKeys.findIndex((part) => part && textOf(part) !== textOf(inKeys[0]));
  const [part, next] = [inKeys[at], keys[at - 1]];
  return part && next ? [{ ...part, last: addDays(next.since, -1) }] : [];
}

export function earlierSentences({ share, rank, last }: KeyPart & { last: string }): string[] {
  const day = format.day(last);
  return [
    ...(share ? [t("my.key.earlier.share", { day, share: percentText(share) })] : []),
    ...(rank ? [t("my.key.earlier.rank", { day, rank })] : []),
  ];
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
