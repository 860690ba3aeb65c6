// What is recorded is what the signer saw, or she is shown the new amounts and asked again.
import assert from "node:assert/strict";
import { mock, test } from "node:test";
import { OutcomeUnknown } from "concordat";
import { withoutRandomValues } from "pages/care-jobs/caseload";
import { trialOf } from "pages/forms/trial";
import { requireUnchanged } from "pages/forms/unchanged";
import { runJob } from "pages/jobs/job";
import { Recording } from "pages/outbox/recording";
import { loadSite } from "pages/shell/site";
import { visit } from "pages/shell/visit";
import { act } from "preact/test-utils";
import { draw, elementsWith, propsWith, show } from "./screen.mjs";
import { signInAs } from "./visitor.mjs";

const eventOf = (action, args = {}) => ({ contract: "c", action, args });

/** Whether a job's preview is current, if its runs give these reports and events. */
async function staysCurrent(first, second, essence) {
  await signInAs("clerk", { headers: async () => ({}) });
  globalThis.fetch = async () => Response.json({ nodes: [{ name: "ville" }] });
  await loadSite();
  const runs = [first, second];
  globalThis.fetch = async () => {
    const { exit = 0, report = {}, events = [eventOf("order")] } = runs.shift();
    const request = { id: `${runs.length}`.repeat(32), as: "clerk", events };
    const files = [{ name: "requests.jsonl", content: btoa(JSON.stringify(request)) }];
    return Response.json({ exit, output: JSON.stringify(report), findings: [], files });
  };
  const actions = ["order", "attest", "prolong", "enter_agreement", "grant"];
  return (await runJob({ name: "job", actions, of: { name: "c" }, as: visit(), essence }, {})).isCurrent();
}

test("a preview is outdated by another amount, event or exit code", async () => {
  assert.equal(await staysCurrent({ report: { sum: "275.99 EUR" } }, { report: { sum: "1513.49 EUR" } }), false);
  assert.equal(await staysCurrent({}, { events: [eventOf("order", { who: "lea" })] }), false);
  assert.equal(await staysCurrent({}, { exit: 1 }), false);
});

test("a preview stays current although each run has its own request ids and duration", async () => {
  const run = (seconds) => ({ report: { sum: "275.99 EUR", seconds, sent_again: seconds } });
  assert.equal(await staysCurrent(run(1), run(2)), true);
});

test("a caseload stays current with other salts, but not with another budget", async () => {
  const run = (random, budget) => ({
    events: [
      eventOf("attest", { id: random, evidence: random }),
      eventOf("prolong", { id: "m1", evidence: random }),
      eventOf("enter_agreement", { id: "a1", seal: random }),
      eventOf("grant", { id: budget }),
    ],
  });
  assert.equal(await staysCurrent(run("1f", "b1"), run("2e", "b1"), withoutRandomValues), true);
  assert.equal(await staysCurrent(run("1f", "b1"), run("2e", "b2"), withoutRandomValues), false);
});

/** `current`: what each new run of the job finds. `ends`: the ledger's answer to each sending. */
async function recordingOf(context, { requests = 1, current, ends = [], isRecorded = false, ...props }) {
  const sent = [];
  const send = async (id) => {
    const end = ends[sent.push(id[0]) - 1];
    if (end === "lost") throw new OutcomeUnknown("no reply", "ask again");
    return { position: 1n, accepted: end === "accepted", outcomes: [{ end }] };
  };
  await signInAs("clerk", {
    status: async () => ({ leaderId: 1n, alarms: [], clockNs: 0n }),
    prepareMany: async (_, { id }) => ({ send: () => send(id) }),
    outcome: async () => (isRecorded ? {} : null),
  });
  visit().identity = {};
  const notices = [];
  globalThis.dispatchEvent = ({ detail }) => detail && notices.push(detail);
  const job = {
    requests: Array.from({ length: requests }, (_, at) => ({ id: `0${at + 1}`, events: [] })),
    isCurrent: async () => current.shift() ?? assert.fail("the job was run too often"),
  };
  const calls = { onConfirmed: mock.fn(), onChanged: mock.fn(), onDone: mock.fn() };
  const inner = draw(Recording, { as: visit(), job, label: "Confirm", ...calls, ...props }).props.children;
  const screen = show(context, inner.type, inner.props);
  async function press() {
    let error;
    await act(() => propsWith("run", screen()).run().catch((thrown) => (error = thrown)));
    if (error) throw error;
  }
  const called = () => Object.keys(calls).filter((name) => calls[name].mock.callCount() > 0);
  return { screen, press, sent, notices, called };
}

test("a current preview is signed", async (context) => {
  const { press, sent, notices, called } = await recordingOf(context, { current: [true], ends: ["accepted"] });
  await press();
  assert.deepEqual([sent, notices, called()], [[1], [], ["onConfirmed", "onDone"]]);
});

test("an outdated preview is replaced, and nothing is signed or stored", async (context) => {
  const { screen, press, sent, notices, called } = await recordingOf(context, { current: [false] });
  await press();
  assert.deepEqual([sent, notices, called()], [[], [[]], ["onChanged"]]);
  assert.deepEqual(elementsWith("run", screen()), []);
});

test("a change that only the contract notices also brings the new preview", async (context) => {
  const { press, notices, called } = await recordingOf(context, { current: [true, false], ends: ["rejected"] });
  await press();
  assert.deepEqual([notices, called()], [[[{ end: "rejected" }]], ["onConfirmed", "onChanged"]]);
});

test("another rejection is shown, and what depends on it is not sent", async (context) => {
  const given = { requests: 2, current: [true, true], ends: ["rejected"], isNeeded: () => true };
  const { screen, press, sent, notices } = await recordingOf(context, given);
  await press();
  assert.deepEqual([sent, notices, screen().props.stopped], [[1], [], true]);
});

test("a screen that moves on after success stays if a part is rejected", async (context) => {
  for (const [second, calls] of Object.entries({ rejected: 0, accepted: 1 })) {
    const onAccepted = mock.fn();
    const given = { requests: 2, current: [true], ends: ["accepted", second], onAccepted };
    const { press } = await recordingOf(context, given);
    await press();
    assert.equal(onAccepted.mock.callCount(), calls);
  }
});

test("after an interruption, the rest is compared again", async (context) => {
  const given = { requests: 2, current: [true, false], ends: ["accepted", "lost"] };
  const { press, sent, called } = await recordingOf(context, given);
  await assert.rejects(press(), /interrupted/);
  await press();
  assert.deepEqual([sent, called()], [[1, 2], ["onConfirmed", "onChanged"]]);
});

test("her own record is no change, if only its reply was lost", async (context) => {
  const given = { current: [true], ends: ["lost", "accepted"], isRecorded: true };
  const { press, called } = await recordingOf(context, given);
  await assert.rejects(press(), /interrupted/);
  await press();
  assert.deepEqual(called(), ["onConfirmed", "onDone"]);
});

/** Whether she is asked again, if the dry runs have these effects. One without any is rejected. */
async function asksAgain(before, after, hasOwnWords = false) {
  await signInAs("clerk");
  const requestWith = (effects) => ({
    bytes: new Uint8Array(),
    simulate: async () => ({ events: [{ outcome: { contract: "c", end: effects ? "accepted" : "rejected" }, effects }] }),
  });
  const onChanged = mock.fn();
  const shown = { tried: await trialOf(requestWith(before), {}), hasOwnWords, onChanged };
  const error = await requireUnchanged(requestWith(after), shown).catch((thrown) => thrown);
  if (error) assert.match(error.message, /was not applied.*Check the new ones\.$/);
  assert.equal(onChanged.mock.callCount(), error ? 1 : 0);
  return error !== undefined;
}

const transfer = (amount, bill = 1) => ["transfer", "1", 1, "fund", [], "owed", [bill], amount];
const draft = (pay, made = "2026-05-15T10:00:00Z") => ["put", 1, "draft", ["a"], { pay, made }];

test("a form asks again if its dry run moves another amount", async () => {
  assert.equal(await asksAgain([transfer("294.00 EUR")], [transfer("84.00 EUR")]), true);
  assert.equal(await asksAgain([], [transfer("84.00 EUR")]), true);
  assert.equal(await asksAgain(undefined, [transfer("84.00 EUR")]), true);
});

test("the amounts of rows count only where the screen states them", async () => {
  assert.equal(await asksAgain([draft("360.00 EUR")], [draft("270.00 EUR")], true), true);
  assert.equal(await asksAgain([draft("360.00 EUR")], [draft("270.00 EUR")], false), false);
});

test("so do their days, minutes and codes, although the amounts are the same", async () => {
  const line = (day, minutes, code) => [draft("60.00 EUR"), ["put", 2, "line", ["a", day], { minutes, code }]];
  const seen = line("2026-12-08", 60, "R07");
  assert.equal(await asksAgain(seen, line("2026-12-09", 60, "R07"), true), true);
  assert.equal(await asksAgain(seen, line("2026-12-08", 90, "R07"), true), true);
  assert.equal(await asksAgain(seen, line("2026-12-08", 60, "R11"), true), true);
  assert.equal(await asksAgain(seen, line("2026-12-08", 60, "R07"), true), false);
});

test("a form does not ask again for another time or serial number, or to be rejected", async () => {
  const later = [transfer("5.00 EUR", 2), draft("5.00 EUR", "2026-05-15T11:00:00Z")];
  assert.equal(await asksAgain([transfer("5.00 EUR"), draft("5.00 EUR")], later, true), false);
  assert.equal(await asksAgain([transfer("5.00 EUR")], undefined), false);
});
