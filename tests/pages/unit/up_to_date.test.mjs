// What is offered for signing on a ledger or contract that waits for its upgrade.
import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { test } from "node:test";
import { submitAll } from "pages/outbox/requests";
import { loadFirstPresentations, matchPresentations } from "pages/shell/presentation";
import { upgradeFor } from "pages/shell/up-to-date";
import { visit } from "pages/shell/visit";
import "./screen.mjs";
import { signInAs } from "./visitor.mjs";

const read = (path) => readFileSync(join(process.env.CONCORDAT_ROOT, "contracts", path), "utf8");
const TEMPLATES = ["community", "care", "care-office", "care-recovery", "documents", "mandates", "local", "market", "tax", "trigger"];

const files = [...TEMPLATES, "bank", "retention", "holds", "directory"].map((name) => {
  return { name, local: false, match: JSON.parse(read(`${name}.ui.json`)).match };
});
globalThis.fetch = async () => Response.json(files);
await loadFirstPresentations("en");

let contracts = 0;

/** Deploys these files as the versions of one contract, each `[file, first day]`, and returns its name. */
async function ledgerWith(versions, level = 6) {
  const name = `c${++contracts}`;
  const schemas = versions.map(([file, effectiveDate], at) => {
    const source = read(file);
    const named = (text, pattern) => [...text.matchAll(pattern)].map(([, name]) => ({ name }));
    const events = [...source.matchAll(/^on (\w+)\((.*?)\)\s+(?:signed )?by/gms)].map(([, name, args]) => {
      return { name, arguments: named(args, /(\w+)\??:/g) };
    });
    const contract = { name, version: BigInt(at + 1), effectiveDate };
    return { contract, events, tables: named(source, /^table (\w+)/gm) };
  });
  const call = async (_, { version }) => schemas[Number(version) - 1];
  await signInAs("clerk", { status: async () => ({ clockNs: 0n, level }), call });
  visit().schemas = async () => schemas.slice(-1);
  visit().contracts = async () => schemas.map(({ contract }) => contract);
  matchPresentations(schemas.at(-1));
  return name;
}

const commandFor = async (contract, event) => (await upgradeFor({ contract, event }))?.command;

test("each delivered contract is current", async () => {
  for (const template of TEMPLATES) {
    const contract = await ledgerWith([[`${template}.rules`, 0]]);
    for (const event of [undefined, "bank_order"]) assert.equal(await commandFor(contract, event), undefined, template);
  }
});

test("every version that governs a day must be current", async () => {
  const [old, now] = ["released/0.4/community.rules", "community.rules"];
  const partly = await ledgerWith([[old, 0], [now, 100]]);
  const command = `concordat proposal new upgrades community --contract ${partly} --repair --effective 2000-01-01`;
  assert.equal(await commandFor(partly, "admit"), command);
  const repaired = await ledgerWith([[old, 0], [now, 100], [now, 0]]);
  assert.equal(await commandFor(repaired, "admit"), undefined);
});

test("an old bank module keeps only the bank's events from being signed", async () => {
  const contract = await ledgerWith([["released/0.5/local.rules", 0]]);
  assert.equal(await commandFor(contract, "pay"), undefined);
  assert.match(await commandFor(contract, "bank_order"), /upgrades local/);
});

test("a contract of release 0.6 takes orders, but no statement", async () => {
  const contract = await ledgerWith([["released/0.6/local.rules", 0]]);
  assert.equal(await commandFor(contract, "bank_order"), undefined);
  assert.match(await commandFor(contract, "bank_record"), /upgrades local/);
  assert.equal(await commandFor(await ledgerWith([["local.rules", 0]]), "bank_record"), undefined);
});

test("below the current level, only votes, holds and revocations are signed", async () => {
  const mandates = await ledgerWith([["released/0.4/mandates.rules", 0]], 4);
  assert.equal(await commandFor(mandates, "attest"), "concordat upgrade raise");
  assert.equal(await commandFor(), "concordat upgrade raise");
  const request = { events: [{ contract: mandates, action: "attest" }] };
  await assert.rejects(submitAll([request]), /until the institutions have upgraded the ledger/);
  for (const event of ["revoke", "cancel_card", "place_hold", "lift_hold"]) {
    assert.equal(await commandFor(mandates, event), undefined, event);
  }
  assert.equal(await commandFor("ledger", "vote"), undefined);
  assert.equal(await commandFor(await ledgerWith([["holds.rules", 0]], 4), "place"), undefined);
});
