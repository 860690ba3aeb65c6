// The lab that tests/clients/typescript_ledger.py has started, and its operator.
import assert from "node:assert/strict";
import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { Ledger } from "concordat";

export const KINDS = "kinds.test";
export const CLUB = "club.test";
export const path = (...parts) => join(process.env.LAB, ...parts);
export const profile = JSON.parse(readFileSync(path("profile.json"), "utf8"));

/** The path of a profile like the lab's, with nothing beside it. */
export function profileWith(name, changes = {}) {
  writeFileSync(path(`${name}.json`), JSON.stringify({ ...profile, ...changes }));
  return path(`${name}.json`);
}

export function open(file = path("profile.json"), options = {}) {
  return Ledger.open(file, { as: "anna", timeout: 120, ...options });
}

export async function operator(method, ...args) {
  const request = { method: "POST", body: JSON.stringify(args) };
  const response = await fetch(`${process.env.OPERATOR}/${method}`, request);
  const answer = await response.json();
  assert.ok(response.ok, answer);
  return answer;
}

export async function all(iterator) {
  const items = [];
  for await (const item of iterator) items.push(item);
  return items;
}

/** Fails with exactly this class and these words; gives the error. */
export async function fails(work, kind, words = /./) {
  const error = await work.then(
    () => assert.fail(`no ${kind.name}`),
    (thrown) => thrown,
  );
  assert.equal(error.constructor, kind, error.stack);
  assert.match(error.message, words);
  assert.ok(error.message.endsWith(error.remedy));
  return error;
}
