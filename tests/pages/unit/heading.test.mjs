// The heading of a proposed contract.
import assert from "node:assert/strict";
import { test } from "node:test";
import { readHeading } from "pages/council/heading";

const WORDS = 'rules 1 contract solar.roq version 3 effective 2024-02-01 replaces 2 "Title"'.split(" ");

test("layout and comments do not change a heading", () => {
  const expected = { contract: "solar.roq", version: "3", effective: "2024-02-01", replaces: "2" };
  for (const gap of [" ", "\n  ", " // contract ghost version 9 effective 2020-01-01\n"])
    assert.deepEqual(readHeading(gap + WORDS.join(gap)), expected);
});

test("a title and a read policy are not headings", () => {
  assert.equal(readHeading('rules 1 contract a version 1 effective 2024-02-01 "replaces 7"').replaces, "");
  assert.equal(readHeading("access 1 for version 2"), undefined);
});
