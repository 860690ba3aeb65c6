/** What a document's lines say together: its VAT by rate, and what a note corrects. */

/** docs/reference/bills.md. */
export interface BillLine {
  kind: "local" | "fee" | "excise" | "surplus" | "fixed" | "charge";
  producer?: string | null;
  meter?: string | null;
  text?: string | null;
  mwh: number;
  eur_per_kwh: string;
  net_cents: number;
  vat_pct: string | null;
  why?: string;
  band?: string | null;
  average_price?: boolean;
  exemption?: string | null;
}

type Lines = { lines: BillLine[]; undone: BillLine[] };

const sumOf = (lines: BillLine[], field: "mwh" | "net_cents") =>
  lines.reduce((sum, line) => sum + line[field], 0);

/** Half away from zero, in integers. */
function taxOn(cents: number, rate: string): number {
  const millionths = Math.abs(cents) * Math.round(Number(rate) * 10_000);
  return Math.sign(cents) * Math.floor((millionths + 500_000) / 1_000_000);
}

/** In cents. Empty unless they add up to the ledger's VAT, which alone counts. */
export function vatByRate({ lines, undone, vat_cents }: Lines & { vat_cents: number }) {
  const rates = new Set([...lines, ...undone].flatMap(({ vat_pct }) => vat_pct ?? []));
  const all = [...rates].map((rate) => {
    const netOf = (some: BillLine[]) =>
      sumOf(
        some.filter(({ vat_pct }) => vat_pct === rate),
        "net_cents",
      );
    const [now, before] = [netOf(lines), netOf(undone)];
    return { rate, base: now - before, vat: taxOn(now, rate) - taxOn(before, rate) };
  });
  const shown = all.filter(({ base, vat }) => base !== 0 || vat !== 0);
  return shown.reduce((sum, { vat }) => sum + vat, 0) === vat_cents ? shown : [];
}

/** Compares the lines that a note restates with those that it reverses. */
export function correctedIn({ lines, undone }: Lines) {
  const itemOf = ({ kind, producer, meter, band }: BillLine) => `${[kind, producer, meter, band]}`;
  const valuesOf = (some: BillLine[], field: "eur_per_kwh" | "vat_pct") =>
    `${[...new Set(some.map((line) => line[field]))].sort()}`;
  const changed = new Set<"energy" | "price" | "excise" | "vat">();
  for (const item of new Set(undone.map(itemOf))) {
    const among = (some: BillLine[]) => some.filter((line) => itemOf(line) === item);
    const [now, before] = [among(lines), among(undone)];
    const [first] = now;
    if (first === undefined) continue;
    const differs = (field: "eur_per_kwh" | "vat_pct") =>
      valuesOf(now, field) !== valuesOf(before, field);
    const hasOtherEnergy = sumOf(now, "mwh") !== sumOf(before, "mwh");
    // An average moves with the energy, also if no price has changed.
    const followsEnergy = hasOtherEnergy && [...now, ...before].some((line) => line.average_price);
    if (hasOtherEnergy) changed.add("energy");
    if (differs("eur_per_kwh") && !followsEnergy)
      changed.add(first.kind === "excise" ? "excise" : "price");
    if (differs("vat_pct")) changed.add("vat");
  }
  return [...changed];
}
