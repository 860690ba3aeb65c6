// The first and last days of mandates, appointments and documents, as their contracts count them.
import assert from "node:assert/strict";
import { mock, test } from "node:test";
import { appointments } from "pages/card/access";
import { mandatesIn } from "pages/card/mandates";
import { SCHEMES } from "pages/care/contracts";
import { loadDossier } from "pages/care/dossier";
import { approversFor } from "pages/care/funders";
import { judged } from "pages/care/mandates";
import { mandatesHeld } from "pages/care/people";
import { standingOf } from "pages/care/standing";
import { earliestDay } from "pages/documents/certifying";
import { Screen as Documents } from "pages/documents/index";
import { stateOf, successions } from "pages/documents/register";
import { cache } from "pages/shell/cache";
import { visit } from "pages/shell/visit";
import { t } from "pages/shell/words";
import { draw, elementsWith } from "./screen.mjs";
import { schemaWith, signInAs } from "./visitor.mjs";

const DAYS = ["2027-03-09", "2027-03-10", "2027-03-11"];
const [YESTERDAY, TODAY, TOMORROW] = DAYS;
mock.timers.enable({ apis: ["Date"], now: Date.parse(`${TODAY}T12:00Z`) });

const SCHEME = { care: "c", documents: "c", mandates: "c", office: "c", recovery: "c", currency: "EUR" };
cache.setQueryData(SCHEMES, [SCHEME]);

/** The answers for yesterday, today and tomorrow. They are asked in turn, since each may sign in. */
async function byDay(ask) {
  const answers = [];
  for (const day of DAYS) answers.push(await ask(day));
  return answers;
}

async function signInWith(tables, events = []) {
  const schema = { ...schemaWith(...Object.keys(tables)), events, terms: [] };
  await signInAs("bob", { tables, roles: async () => ({ office: "office" }), call: async () => ({}) });
  visit().schemas = async () => [schema];
  return schema;
}

const MANDATE = { id: "m", issuer: "ann", holder: "ann", agent: "bob", state: "active", from: TODAY, until: TODAY };

test("a mandate holds on its first and on its last day, for claims and for cards", async () => {
  await signInWith({ attestation: [MANDATE] });
  assert.deepEqual(await byDay((day) => mandatesHeld(day)), [[], [MANDATE], []]);
  assert.deepEqual(await byDay(async (day) => (await loadDossier(day)).people), [["bob"], ["bob", "ann"], ["bob"]]);
  assert.deepEqual(await byDay(async (today) => (await mandatesIn({ today })).length), [0, 1, 0]);
});

const badge = async (mandate, today) => t((await judged(mandate, today)).stands[1]);

test("the list of mandates says the same", async () => {
  await signInWith({ mandate: [MANDATE] });
  assert.deepEqual(await byDay((day) => badge(MANDATE, day)), ["Not started yet", "Valid", "Ended"]);
});

test("her own mandate lapses on the day she becomes a ward, unless she gave it after that", async () => {
  await signInWith({ mandate: [MANDATE], placed: [{ since: TODAY }] });
  const mandate = { ...MANDATE, from: YESTERDAY, until: TOMORROW };
  assert.deepEqual(await byDay((day) => badge(mandate, day)), ["Valid", "Not valid", "Not valid"]);
  assert.equal(await badge({ ...mandate, after: TODAY }, TOMORROW), "Valid");
});

test("an appointment as officer, or to identify people, includes its last day", async () => {
  async function appointed(until) {
    await signInWith({ officer: [{ of: "city", until }], appointed: [{ until }] }, [{ name: "make_card" }]);
    return [(await standingOf(visit(), SCHEME)).officerOf, (await appointments()).length];
  }
  assert.deepEqual(await appointed(TODAY), ["city", 1]);
  assert.deepEqual(await appointed(YESTERDAY), [undefined, 0]);
});

const ENTITLEMENT = { who: "city", type: "permit", from: TODAY, until: TOMORROW };

test("an issuer is entitled from its first day, but no longer on the day `until`", async () => {
  const tables = { issuer: [ENTITLEMENT], awarded: [{ id: "b", funder: "city" }] };
  const schema = await signInWith(tables, [{ name: "register", arguments: [{ name: "funder" }] }]);
  assert.deepEqual(await byDay((today) => approversFor("ann", { schema, today })), [["office"], ["city"], ["office"]]);
  const screen = (today) => draw(Documents, { action: "new", entitlements: [{ ...ENTITLEMENT, today }] });
  assert.deepEqual(DAYS.map((day) => elementsWith("kinds", screen(day)).length), [0, 1, 0]);
});

test("a successor is in charge from its first day", async () => {
  await signInWith({ successor: [{ since: TODAY }] });
  assert.deepEqual(await byDay(async (day) => (await successions("c", day)).length), [0, 1, 1]);
});

test("a document is valid from its first day, and has expired on the day `until`", () => {
  const states = DAYS.map((day) => stateOf({ from: TODAY, until: TOMORROW }, undefined, [], day));
  assert.deepEqual(states, ["pending", "valid", "expired"]);
});

test("a revocation, a suspension and a later version take effect on their day", () => {
  const states = (next, ...acts) => [YESTERDAY, TODAY].map((day) => stateOf({ from: "2027-01-01" }, next, acts, day));
  assert.deepEqual(states(undefined, { what: "revoke", effective: TODAY }), ["valid", "revoked"]);
  assert.deepEqual(states(undefined, { what: "suspend", effective: TODAY }), ["valid", "suspended"]);
  assert.deepEqual(states({ from: TODAY }), ["valid", "superseded"]);
});

test("a new version begins today at the earliest, and after the version before it", () => {
  const earliest = (follows) => earliestDay({ kinds: [{ today: TODAY }], replaces: { follows } });
  assert.deepEqual([YESTERDAY, TODAY].map(earliest), [TODAY, TOMORROW]);
});
