// Values in texts.
import assert from "node:assert/strict";
import { test } from "node:test";
import { fill } from "pages/shell/fill";

test("French elides before a name with a vowel", () => {
  assert.equal(fill("Reçu de {who}", { who: "Émile" }, "fr"), "Reçu d’Émile");
  assert.equal(fill("Reçu de {who}", { who: "Paule" }, "fr"), "Reçu de Paule");
  assert.equal(fill("demande {name}", { name: "Anne" }, "fr"), "demande Anne");
  assert.equal(fill("van de {name}", { name: "Unie" }, "nl"), "van de Unie");
});

test("a hole without a value stays", () => assert.equal(fill("de {name}, {n}", { n: 0 }, "fr"), "de {name}, 0"));

test("no French line begins with a colon, and values stay as they are", () => {
  assert.equal(fill("« {name} » : {n}", { name: "a : b", n: 1 }, "fr"), "«\u00a0a : b\u00a0»\u00a0: 1");
});
