/** A household's energy as CSV: a day by quarter-hours, a month or year by days. */
import { Amount } from "concordat";
import { type Cell, saveCsv } from "../shell/csv";
import { visit } from "../shell/visit";
import { t } from "../shell/words";
import { clockOf } from "./calendar";
import type { Meter, Side } from "./holdings";
import { daysOf, readingsOf } from "./metered";

function row(from: string, side: Side, ...energies: (Amount | undefined)[]): Cell[] {
  const inKwh = energies.map((one) => one && new Amount(one.count, one.decimals + 3, "kWh"));
  return [from, t(`my.${side}`), ...inKwh];
}

export async function rowsOf(meter: Meter, span: string): Promise<Cell[][]> {
  if (span.length < 10) {
    return (await daysOf(meter, span)).map(({ day, side, energy, local, pending }) =>
      row(day, side, energy, pending ? undefined : local),
    );
  }
  const readings = await readingsOf(meter, span);
  return readings.map(({ start, side, energy, local }) =>
    row(`${span} ${clockOf(+start, meter.zone)}`, side, energy, local),
  );
}

export async function exportEnergy(meter: Meter, span: string): Promise<void> {
  const head = [
    t("my.when"),
    t("my.what"),
    `${t("my.energy")} (kWh)`,
    `${t("my.line.local")} (kWh)`,
  ];
  saveCsv(`${visit().party}-${span}.csv`, [head, ...(await rowsOf(meter, span))]);
}
