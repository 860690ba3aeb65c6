// A rate that two parties must sign: the first signs with the command, and the second in a session
// that is older than the contract.
import assert from "node:assert/strict";
import { randomBytes } from "node:crypto";

const CONTRACT = "rates.roquefort";
const [OFFICE, COUNCIL] = ["rates.office", "rates.council"];
const RULES = `rules 1
contract ${CONTRACT} version 1 effective 2022-01-01
"Local rates"
measure pct to 0.0001
party office = "${OFFICE}"
party council = "${COUNCIL}"
table rate [kind: "land" | "waste", from: date] max 9 { part: pct }
on set_rate(kind: "land" | "waste", since: date, part: pct)
    signed by office and council dated day(now, "UTC") {
  clause 1 "Office and council set a rate"
  set rate[kind, since] = { part: part }
}
`;

function line([since, part]) {
  const events = [{ contract: CONTRACT, action: "set_rate", args: { kind: "land", since, part } }];
  const id = randomBytes(16).toString("hex");
  return `${JSON.stringify({ id, as: OFFICE, atomic: false, events })}\n`;
}

/** A list as `care apply --out` leaves it: signed by the office. */
async function signedList(stage, name, ...rates) {
  const path = stage.scratch(name, rates.map(line).join(""));
  await stage.run("request", "sign", path, "--as", OFFICE);
  return path;
}

async function confirm(page) {
  await page.press("confirm");
  await page.sees("cosign.complete");
}

export async function cosignedRates(stage) {
  for (const party of [OFFICE, COUNCIL]) await stage.party(party);
  const page = await stage.signIn(COUNCIL, { lang: "en", at: "#/sign" });
  await page.sees("cosign.file");
  await stage.run("contract", "deploy", stage.scratch("rates.rules", RULES));

  const rates = [["2024-01-01", "3.2 pct"], ["2026-01-01", "5 pct"]];
  await page.upload("cosign.file", await signedList(stage, "first.request", ...rates));
  await page.sees("cosign.one_of", { number: 1, count: 2 });
  await page.sees("Set rate (Local rates)");
  assert.doesNotMatch(await page.locator("main").innerText(), /3\.2000/);
  await confirm(page);
  await page.press("cosign.next");
  await page.sees(/Until then: 3\.2\s%/);
  await stage.audit(page, "council-cosign-list");
  await confirm(page);
  stage.ok("a list that the command has signed is co-signed in a session older than its contract");

  const between = await signedList(stage, "second.request", ["2025-01-01", "4 pct"]);
  const profile = await stage.reader(OFFICE, COUNCIL);
  const review = await stage.run("request", "sign", between, { stderr: true, profile });
  assert.match(review, /rate\/land\/2025-01-01: part changes from 3\.2 % to 4 %/);
  assert.equal((await stage.run("request", "sign", between)).trim().split("\n").length, 1);
  stage.ok("the command tells the second signer which rate is replaced, apart from its output");
}
