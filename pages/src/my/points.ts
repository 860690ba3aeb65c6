/** The quarter-hours of a member with several meters (community.rules), added up by direction. */
import { Amount, Time } from "concordat";
import { gather } from "../shell/load";
import { visit } from "../shell/visit";
import { QUARTER_MS, startOf } from "./calendar";
import type { Meter, Side } from "./holdings";
import type { Reading } from "./metered";
import { nameOf } from "./shapes";

type Curve = { side: Side; meter: string; values: string };

function readingsIn({ side, meter, values }: Curve, midnight: number): Reading[] {
  return values.split(",").flatMap((cell, index) => {
    const [, energy, local] = /^(\d+(?:\.\d+)?)\/(\d+(?:\.\d+)?)$/.exec(cell) ?? [];
    if (energy === undefined) return [];
    const start = new Time(BigInt(midnight + index * QUARTER_MS) * 1_000_000n);
    return {
      start,
      side,
      meter,
      energy: new Amount(`${energy} Wh`),
      local: new Amount(`${local} Wh`),
    };
  });
}

/** The grid operator's curve of a meter replaces what the ledger has `computed` for it. */
export async function combine(of: Meter, day: string, computed: Reading[]): Promise<Reading[]> {
  const rows = await gather(visit().ledger.rows<Curve>(nameOf(of.schema), "curve", [day]));
  const curves = rows.filter(({ meter }) => of.points.includes(meter));
  const all = [
    ...computed.filter((one) => !curves.some(({ meter }) => meter === one.meter)),
    ...curves.flatMap((curve) => readingsIn(curve, startOf(day, of.zone))),
  ];
  const sums = new Map<string, Reading>();
  for (const one of all) {
    const key = `${one.side} ${+one.start}`;
    const { energy = "0 Wh", local = "0 Wh" } = sums.get(key) ?? {};
    sums.set(key, { ...one, energy: one.energy.add(energy), local: one.local?.add(local) });
  }
  return [...sums.values()].sort((a, b) => +a.start - +b.start);
}
