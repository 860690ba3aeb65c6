// Cells that a spreadsheet would evaluate get the apostrophe that the commands remove again.
import assert from "node:assert/strict";
import { test } from "node:test";
import { csv } from "pages/shell/csv";

test("only what looks like a formula gets an apostrophe, inside the quotes", () => {
  const cells = ["+33 6; +33 5", "'-own", "'t Hart", 'a"b'];
  assert.equal(csv([cells]), `\ufeff"'+33 6; +33 5","''-own","'t Hart","a""b"\r\n`);
});
