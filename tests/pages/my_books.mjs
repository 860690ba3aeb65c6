// The ledger of tests/pages/my.mjs: the delivered contracts under other names, with generated
// readings of 2025, a year that is past whenever the test runs.
import { readFileSync } from "node:fs";
import { join } from "node:path";

export const [SOLAR, KEYS, SHARES, BILL] = ["sun.one", "sun.keys", "sun.shares", "sun.bill"];
export const [YEAR, COINS, OFFICE_BOOKS] = ["sun.year", "coins.town", "books.office"];
export const [OFFICE, GRID] = ["pmo.roquefort", "enedis"];
export const QUARTER_MS = 900_000;
export const NOON = Date.parse("2025-10-27T11:00:00Z");

export function quarters(from, count) {
  return Array.from({ length: count }, (_, at) => Date.parse(from) + at * QUARTER_MS);
}

/** The nights on which the clocks change in Paris, a day with a gap, and one that is corrected. */
export const DAYS = {
  "2025-03-30": quarters("2025-03-29T23:00:00Z", 92),
  "2025-10-25": quarters("2025-10-24T22:00:00Z", 96),
  "2025-10-26": quarters("2025-10-25T22:00:00Z", 100),
  "2025-10-27": quarters("2025-10-26T23:00:00Z", 96),
};
const GAP = DAYS["2025-10-25"].slice(40, 46);

/** Whole Wh. A producer's name begins with p. */
export function wh(meter, start) {
  const [hour, day] = [(start / 3_600_000) % 24, Math.floor(start / 86_400_000)];
  const seed = [...meter].reduce((sum, letter) => sum * 7 + letter.charCodeAt(0), 0);
  const noise = ((start / QUARTER_MS + seed) * 7919) % 41;
  if (!meter.startsWith("p")) return 35 + noise + (hour >= 17 && hour < 21 ? 110 : 0);
  const season = 1.3 - Math.abs((day % 365) - 185) / 190;
  return Math.round(Math.max(0, 25 - (hour - 11) ** 2) * (7 + (day % 4)) * season);
}

function slot(start, made, used, read = wh) {
  const side = (meters) => meters.map((meter) => ({ meter, energy: `${read(meter, start)} Wh` }));
  return { start: new Date(start), made: side(made), used: side(used) };
}

async function deploy(stage, file, name, words = {}) {
  const changes = {
    ...{ '"grid.operator"': `"${GRID}"`, '"pmo.bourg"': `"${OFFICE}"` },
    ...{ '"bank.cooperative"': `"${OFFICE}"`, '"association.board"': `"${OFFICE}"` },
    ...{ "solar.keys": KEYS, "solar.shares": SHARES, ...words },
  };
  const text = readFileSync(join(stage.root, "contracts", file), "utf8")
    .split('\ntest "')[0]
    .replace(/^contract .*/m, `contract ${name} version 1 effective 2025-01-01`)
    .replace("window_months: int = 14", "window_months: int = 1400");
  const changed = Object.entries(changes).reduce((all, [a, b]) => all.replaceAll(a, b), text);
  await stage.run("contract", "deploy", stage.scratch(`${name}.rules`, changed));
}

async function enter(ledger, as, contract, event, all, size = 100) {
  for (let from = 0; from < all.length; from += size) {
    const events = all.slice(from, from + size).map((args) => ({ contract, event, args }));
    await (await ledger.prepareMany(events, { as })).send();
  }
}

function admissions(made, used) {
  const price = "0.13 EUR/kWh";
  return [...made.map((meter) => ({ meter, price })), ...used.map((meter) => ({ meter }))];
}

async function solar(ledger) {
  const [made, used] = [
    ["p01", "p02"],
    ["c01", "c02", "p02"],
  ];
  await enter(ledger, OFFICE, SOLAR, "admit", admissions(made, used));
  for (const [day, starts] of Object.entries(DAYS)) {
    const read = (start) => used.filter((meter) => meter !== "c01" || !GAP.includes(start));
    const slots = starts.map((start) => slot(start, made, read(start)));
    await enter(ledger, GRID, SOLAR, "metering", slots);
    // Other records between the days, so that no position follows from a time.
    await enter(ledger, OFFICE, SOLAR, "admit", admissions([], [`new.${day}`]));
  }
  const more = (meter, start) => wh(meter, start) + (meter === "c02" ? 900 : 0);
  await enter(ledger, GRID, SOLAR, "correct", [{ ...slot(NOON, made, used, more), no: 1 }]);
  await enter(ledger, OFFICE, SOLAR, "close", [{ period: "2025-03-01" }, { period: "2025-10-01" }]);
  const spring = DAYS["2025-03-30"][50];
  const large = (meter, start) => wh(meter, start) + (meter === "c02" ? 0 : 3000);
  await enter(ledger, GRID, SOLAR, "correct", [{ ...slot(spring, made, used, large), no: 1 }]);
  await enter(ledger, OFFICE, SOLAR, "close", [{ period: "2025-03-01" }]);
  const payment = { ref: "b1", who: "c01", amount: "0.10 EUR", booked: "2025-11-05" };
  await enter(ledger, OFFICE, SOLAR, "bank_received", [payment]);
}

async function shares(ledger) {
  const since = "2025-10-01";
  const points = ["p.roof", "flat1", "flat2"].map((meter) => {
    return { side: meter === "p.roof" ? "made" : "used", meter, since };
  });
  await enter(ledger, OFFICE, KEYS, "join", points);
  const slots = DAYS["2025-10-27"].slice(40, 56).map((start) => {
    return { ...slot(start, ["p.roof"], ["flat1", "flat2"]), revision: 1 };
  });
  slots[0].used[0].substitute = true;
  await enter(ledger, GRID, SHARES, "metering", slots);
  await enter(ledger, "p.roof", BILL, "set_tariff", [{ code: "day", since, price: "0.2 EUR/kWh" }]);
  const vat = { code: "vat", since, rate: "20 pct", reverse: false };
  await enter(ledger, "p.roof", BILL, "set_vat", [vat]);
  const lines = [];
  for await (const { producer, member, energy } of ledger.rows(SHARES, "supply")) {
    const sale = { kind: "local", payer: member, payee: producer, energy };
    lines.push({ no: lines.length + 1, ...sale, tariff: "day", vat: "vat" });
  }
  await enter(ledger, OFFICE, BILL, "settle", [{ period: since, revision: 1, lines }]);
}

async function coins(ledger) {
  await enter(ledger, OFFICE, COINS, "admit", [
    { who: "c01", kind: "private" },
    { who: "bakery", kind: "business", category: "food" },
  ]);
  await enter(ledger, OFFICE, COINS, "buy", [{ ref: "r1", who: "c01", paid: "900 EUR" }]);
  await enter(ledger, OFFICE, COINS, "own_funds", [{ ref: "r2", amount: "100 EUR" }]);
  const voucher = { who: "c01", category: "food", amount: "50 EUR", ref: "decision 7" };
  await enter(ledger, OFFICE, COINS, "give_voucher", [voucher]);
  const loaves = Array(16).fill({ to_who: "bakery", coins: "1.10 CIG", memo: "" });
  await enter(ledger, "c01", COINS, "pay", loaves);
}

export async function fill(stage) {
  for (const party of [OFFICE, GRID, "c01", "p.roof"]) await stage.party(party);
  await deploy(stage, "solar.rules", SOLAR);
  await deploy(stage, "solar-keys.rules", KEYS, { "since > today()": "true" });
  await deploy(stage, "solar-shares.rules", SHARES);
  await deploy(stage, "solar-bill.rules", BILL);
  await deploy(stage, "local.rules", COINS);
  await deploy(stage, "transfer.rules", OFFICE_BOOKS);
  const ledger = await stage.ledger(OFFICE);
  for (const part of [solar, shares, coins]) await part(ledger);
}

export const YEAR_STARTS = quarters("2024-12-31T23:00:00Z", 35_040);
export const CROWDED = "2025-07-01";

/** Two households and a roof for a year; on one day as many meters as the contract takes. */
export async function fillYear(stage) {
  const numbered = (prefix, count) =>
    Array.from({ length: count }, (_, at) => `${prefix}${`${at + 1}`.padStart(3, "0")}`);
  const [made, used] = [numbered("py", 20), numbered("y", 150)];
  await deploy(stage, "solar.rules", YEAR);
  const ledger = await stage.ledger(OFFICE);
  await enter(ledger, OFFICE, YEAR, "admit", admissions(made, used));
  const first = YEAR_STARTS.indexOf(Date.parse("2025-06-30T22:00:00Z"));
  const few = (start) => slot(start, made.slice(0, 1), used.slice(0, 2));
  const all = (start) => slot(start, made, used);
  await enter(ledger, GRID, YEAR, "metering", YEAR_STARTS.slice(0, first).map(few), 384);
  await enter(ledger, GRID, YEAR, "metering", YEAR_STARTS.slice(first, first + 96).map(all), 4);
  await enter(ledger, GRID, YEAR, "metering", YEAR_STARTS.slice(first + 96).map(few), 384);
  const months = numbered("", 12).map((month) => ({ period: `2025-${month.slice(1)}-01` }));
  await enter(ledger, OFFICE, YEAR, "close", months, 1);
}
