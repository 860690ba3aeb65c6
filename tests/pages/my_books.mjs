// The ledger of tests/pages/my.mjs: the delivered contracts under other names, with generated
// readings of 2025, a year that is past whenever the test runs.
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { deployCommunity } from "./community_contract.mjs";
import { excusing } from "./reading_gaps.mjs";

export const [SUN, YEAR, COINS, OFFICE_BOOKS] = ["sun.one", "sun.year", "coins.town", "books.office"];
export const [OFFICE, GRID] = ["pmo.roquefort", "enedis"];
export const QUARTER_MS = 900_000;
export const NOON = Date.parse("2025-10-27T11:00:00Z");

export function quarters(from, count) {
  return Array.from({ length: count }, (_, at) => Date.parse(from) + at * QUARTER_MS);
}

/** The nights on which the clocks change in Paris, a day with a gap, and one with an estimate. */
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

/** A party has one meter in each direction. */
export const meterOf = (party, side) => `${party}.${side}`;

/** The arguments of `metering_day`. `read` gives undefined for a gap. */
function curves(day, starts, made, used, read = wh) {
  const curve = (side) => (party) => ({
    meter: meterOf(party, side),
    energy: starts.map((start) => (read(party, start) ?? -0.001) * 1000),
    ...(starts.includes(NOON) && party === "c01" && { substitutes: starts.map((start) => start === NOON) }),
  });
  return { day, no: 1, made: made.map(curve("made")), used: used.map(curve("used")) };
}

async function deploy(stage, file, name) {
  const text = readFileSync(join(stage.root, "contracts", file), "utf8")
    .replace(/^contract .*/m, `contract ${name} version 1 effective 2025-01-01`)
    .replace(/"(pmo\.bourg|bank\.cooperative|association\.board)"/g, `"${OFFICE}"`);
  await stage.run("contract", "deploy", stage.scratch(`${name}.rules`, text.split('\ntest "')[0]));
}

async function enter(ledger, as, contract, event, all, size = 100) {
  for (let from = 0; from < all.length; from += size) {
    const events = all.slice(from, from + size).map((args) => ({ contract, event, args }));
    await (await ledger.prepareMany(events, { as })).send();
  }
}

async function startCommunity(stage, ledger, name, made, used) {
  const terms = { window_months: 120, keep_readings_years: 10, energy_price: "0.13 EUR/kWh" };
  await deployCommunity(stage, { name, effective: "2025-01-01", parties: { organiser: OFFICE, grid: GRID }, terms });
  await enter(ledger, OFFICE, name, "admit", [
    ...made.map((owner) => ({ owner, meter: meterOf(owner, "made"), price: "0.1 EUR/kWh" })),
    ...used.map((owner) => ({ owner, meter: meterOf(owner, "used") })),
  ], 20);
}

async function bill(stage, name, members, ...months) {
  await stage.run("community", "settle", name, "--as", OFFICE);
  for (const month of months) await stage.run("community", "close", name, month, ...excusing(members));
}

async function sun(stage, ledger) {
  const [made, used] = [
    ["p01", "p02"],
    ["c01", "c02", "p02"],
  ];
  await startCommunity(stage, ledger, SUN, made, used);
  const withGap = (party, start) => (party === "c01" && GAP.includes(start) ? undefined : wh(party, start));
  const days = Object.entries(DAYS).map(([day, starts]) => curves(day, starts, made, used, withGap));
  await enter(ledger, GRID, SUN, "metering_day", days, 1);
  await bill(stage, SUN, [...made, ...used], "2025-03", "2025-10");
  const spring = DAYS["2025-03-30"];
  const large = (party, start) => wh(party, start) + (party !== "c02" && start === spring[50] ? 3000 : 0);
  await enter(ledger, GRID, SUN, "metering_day", [{ ...curves("2025-03-30", spring, made, used, large), no: 2 }]);
  await bill(stage, SUN, [...made, ...used], "2025-03");
  const payment = (who) => ({ ref: who, who, amount: "0.10 EUR", booked: "2025-11-05" });
  await enter(ledger, OFFICE, SUN, "bank_received", ["c01", "c02"].map(payment), 1);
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
  for (const party of [OFFICE, GRID, "c01"]) await stage.party(party);
  await deploy(stage, "local.rules", COINS);
  await deploy(stage, "transfer.rules", OFFICE_BOOKS);
  const ledger = await stage.ledger(OFFICE);
  await sun(stage, ledger);
  await coins(ledger);
}

export const YEAR_STARTS = quarters("2024-12-31T23:00:00Z", 35_040);
export const CROWDED = "2025-07-01";

/** Two households and a roof for a year; on one day 170 meters. */
export async function fillYear(stage) {
  const numbered = (prefix, count) =>
    Array.from({ length: count }, (_, at) => `${prefix}${`${at + 1}`.padStart(3, "0")}`);
  const [made, used] = [numbered("py", 20), numbered("y", 150)];
  const ledger = await stage.ledger(OFFICE);
  await startCommunity(stage, ledger, YEAR, made, used);
  const inParis = new Intl.DateTimeFormat("sv", { timeZone: "Europe/Paris" });
  const days = Map.groupBy(YEAR_STARTS, (start) => inParis.format(start));
  const few = [...days].map(([day, starts]) => curves(day, starts, made.slice(0, 1), used.slice(0, 2)));
  await enter(ledger, GRID, YEAR, "metering_day", few, 5);
  const groups = [[made, []], ...[0, 30, 60, 90, 120].map((at) => [[], used.slice(at, at + 30)])];
  const crowd = groups.map((group, at) => ({ ...curves(CROWDED, days.get(CROWDED), ...group), no: at + 2 }));
  await enter(ledger, GRID, YEAR, "metering_day", crowd, 1);
  await bill(stage, YEAR, [...made, ...used], ...numbered("", 12).map((month) => `2025-${month.slice(1)}`));
}
