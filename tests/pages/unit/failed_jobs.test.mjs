// A screen whose job fails says so. It neither keeps waiting nor takes the failure for an answer.
import assert from "node:assert/strict";
import { test } from "node:test";
import { EntryFigures } from "pages/bank/overview";
import { WithdrawalPage } from "pages/bank/withdrawal";
import { MissingList } from "pages/jobs/parts";
import { loadSite } from "pages/shell/site";
import { visit } from "pages/shell/visit";
import { act } from "preact/test-utils";
import { draw, elementsWith, figuresIn, loadedWith, show } from "./screen.mjs";
import { signInAs } from "./visitor.mjs";

const TURNS_MAX = 1000;
const SCHEMA = { contract: { name: "c" }, tables: [], events: [{ signers: { parties: ["manager"] } }] };
const BANK = { name: "c", schema: SCHEMA, title: () => "", mayBook: true };

/** Shows the component at a gateway whose jobs all crash, and returns it once it says so. */
async function afterCrash(context, Component, props) {
  const status = async () => ({ clockNs: 0n, at: { size: 1n } });
  await signInAs("manager", { headers: async () => ({}), status });
  visit().schemas = async () => [SCHEMA];
  const desk = ["directory-names", "bank-waiting", "bank-withdraw"];
  globalThis.fetch = async () => Response.json({ nodes: [{ name: "ville" }], desk });
  await loadSite();
  globalThis.fetch = async (url) =>
    url.includes("/desk/") ? Response.json({ code: "internal" }, { status: 500 }) : Response.json({});
  const screen = show(context, Component, props);
  const hasFailed = () => elementsWith("load", screen()).some(({ props }) => props.load.state === "failed");
  for (let turn = 0; turn < TURNS_MAX && !hasFailed(); turn++) {
    await act(() => new Promise((resolve) => setTimeout(resolve, 1)));
  }
  assert.ok(hasFailed(), "no error is shown");
  return screen();
}

test("if the stored list cannot be looked up, nobody is asked for a file in its place", async (context) => {
  const screen = await afterCrash(context, MissingList, { contract: "c" });
  assert.deepEqual(elementsWith("hint", screen), []);
});

test("the totals of the bank stop waiting", async (context) => {
  const screen = await afterCrash(context, EntryFigures, { of: BANK });
  assert.deepEqual(Object.values(figuresIn(screen)), ["–", "–"]);
});

test("the amount of a withdrawal stops waiting", async (context) => {
  const file = { name: "f", way: "collect", due: "2026-05-15", booked: { count: 0 } };
  const review = loadedWith(file, draw(WithdrawalPage, { of: BANK, name: "f" }));
  const figures = figuresIn(await afterCrash(context, review.type, review.props));
  assert.equal(figures.Amount, "–");
});
