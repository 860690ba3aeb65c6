// The heading of a proposed contract, and the title of its proposal.
import assert from "node:assert/strict";
import { test } from "node:test";
import { readHeading } from "pages/council/heading";
import { changeText } from "pages/council/title";
import { rejectionText } from "pages/shell/problem";
import { textOf } from "./screen.mjs";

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

test("a proposal's title states a value only if nothing else changes", () => {
  const fee = { section: "settings", label: "Fee", before: "€1.00", after: "€2.00" };
  const clause = (no) => ({ section: "clauses", label: `Article ${no}`, before: "Old", after: "New" });
  const title = (items, other_parts = 0) => textOf(changeText({ items, other_parts }));
  assert.equal(title([fee]), "“Fee” changes from €1.00 to €2.00");
  assert.equal(title([fee], 1), "changes to Fee and other parts");
  assert.equal(title([clause(1)]), "changes to Article 1");
  assert.match(title([fee, clause(1), clause(2)]), /Fee, Article 1,? and Article 2$/);
  assert.match(title([fee, clause(1), clause(2), clause(3)]), /Article 2,? and other parts$/);
  assert.equal(changeText({ items: [], other_parts: 2 }), undefined);
});

test("a withdrawal that comes too late is not told in the ledger's English", () => {
  const late = { contract: "ledger", clause: "22.2", text: "proposal 3 is agreed, and waits for its day" };
  assert.match(rejectionText(late), /^The proposal was not withdrawn/);
});
