// What the library makes of answers, in orders that real nodes do not give on demand.
import assert from "node:assert/strict";
import { once } from "node:events";
import { test } from "node:test";
import { create, toBinary } from "@bufbuild/protobuf";
import * as c from "concordat";
import { BodySchema, EnvelopeSchema, Wait } from "concordat/proto/ledger";
import { BaseLedger } from "./node_modules/concordat/dist/ledger.js";
import { Link, Miss } from "./node_modules/concordat/dist/link.js";

const LOST = new Miss("the connection was lost");
const DOWN = new Miss("nobody listens", { unsent: true });
const no = (reason, retry = "never") => new Miss("no", { reason, retry, status: 9 });
const DONE = { outcomes: [{ end: 1, position: 7n }] };

/** Each node answers by its function of the method's name and the message. */
function ledgerOf(...nodes) {
  const links = nodes.map((answer, i) => {
    async function* call(method, input, _session, signal) {
      for (const reply of [await answer(method.name, input)].flat()) {
        if (reply instanceof Miss) throw reply;
        if (reply === "silence") await once(signal, "abort");
        else yield create(method.output, reply);
      }
    }
    return new Link(`n${i}`, async () => ({ call, close() {} }), undefined, 20);
  });
  return new BaseLedger({ ledger_id: "00".repeat(32) }, { links }, {}, { timeout: 60 });
}

/** One that lacks a signature was never sent before. */
function requestOf(ledger, signers = ["a", "b"]) {
  const ids = { ledgerId: new Uint8Array(32), requestId: new Uint8Array(16) };
  const body = toBinary(BodySchema, create(BodySchema, { ...ids, onBehalf: "a", signers }));
  return ledger.restore(
    toBinary(EnvelopeSchema, create(EnvelopeSchema, { body, signatures: [{}] })),
  );
}

const send = (...answers) => requestOf(ledgerOf(...answers.map((one) => () => one))).send();

test("a refusal after an unknown end is final only if it holds for every copy", async () => {
  await assert.rejects(send(DOWN, no("DENIED")), { name: "Refused" });
  await assert.rejects(send(LOST, no("DENIED")), { name: "OutcomeUnknown" });
  await assert.rejects(send(no("UNKNOWN_OUTCOME", "yes"), no("NEW")), { name: "OutcomeUnknown" });
  await assert.rejects(send(LOST, no("EXPIRED")), c.Expired);
  assert.equal((await send(LOST, no("NEW", "later"), DONE)).position, 7n);
  const denied = ledgerOf(() => no("DENIED"));
  await assert.rejects(requestOf(denied, []).send(), { name: "OutcomeUnknown" });
});

test("missing cosignatures do not make the outcome unknown", async () => {
  const node = (_method, { wait }) => (wait === Wait.COSIGNED ? "silence" : DONE);
  const done = await requestOf(ledgerOf(node)).send({ receipt: true, timeout: 1 });
  assert.deepEqual([done.position, done.receipt], [7n, undefined]);
});

test("after an unknown end an id counts as reused once another body is recorded", async () => {
  const reused = (outcome) => (method) => (method === "Submit" ? no("REQUEST_ID_REUSED") : outcome);
  const sent = (outcome) => requestOf(ledgerOf(() => LOST, reused(outcome))).send();
  await assert.rejects(sent(DONE), c.ReusedId);
  await assert.rejects(sent(no("NOT_FOUND", "later")), { name: "OutcomeUnknown" });
});

test("a watch leaves a node that is cut off, and goes on behind what it has told", async () => {
  const cut = (method) =>
    method === "Watch" ? [{ nextPosition: 5n }, "silence", LOST] : { status: 2 };
  const next = (_, { fromPosition }) => ({ nextPosition: fromPosition + 1n });
  const saved = [];
  const checkpoint = { load() {}, save: (text) => saved.push(JSON.parse(text).next_position) };
  await ledgerOf(cut, next).watch({ checkpoint, follow: false }).next();
  assert.deepEqual(saved, [5, 6]);
});

test("a watch does not end where a node that is behind ends", async () => {
  const nodeWith = (size) => (method) =>
    method === "Watch" ? { nextPosition: size } : { at: { size: 9n } };
  const saved = [];
  const checkpoint = { load() {}, save: (text) => saved.push(JSON.parse(text).next_position) };
  await ledgerOf(nodeWith(5n), nodeWith(9n)).watch({ checkpoint, follow: false }).next();
  assert.deepEqual(saved, [5, 9]);
});

test("chunks that do not fit are never joined", async () => {
  const part = (text, effectsSize) => ({ outcome: {}, effects: Buffer.from(text), effectsSize });
  const explained = (...replies) => ledgerOf(() => replies.shift()).explain(0);
  const changed = await explained(
    part("[1", 5n),
    part(",44]", 6n),
    part("[3", 6n),
    part(",44]", 6n),
  );
  assert.deepEqual(changed.effects, [3, 44]);
  await assert.rejects(explained(part("[1", 5n), part("", 5n)), /invalid chunks/);
  await assert.rejects(explained(part("[1", 2n ** 40n)), /invalid chunks/);
  const gap = {
    effectsChunk: Buffer.from("1"),
    effectsOffset: 1n,
    effectsSize: 3n,
    nextPosition: 4n,
  };
  const saved = [];
  const checkpoint = { load() {}, save: (text) => saved.push(JSON.parse(text).next_position) };
  await ledgerOf(
    () => gap,
    () => ({ nextPosition: 2n }),
  )
    .watch({ checkpoint, follow: false })
    .next();
  assert.deepEqual(saved, [2]);
});

test("a signal ends a waiting call, and leaves a sent request in doubt", async () => {
  for (const [name, call] of [
    ["AbortError", (ledger, signal) => ledger.status({ signal })],
    ["OutcomeUnknown", (ledger, signal) => requestOf(ledger).send({ signal })],
  ]) {
    const controller = new AbortController();
    const silent = () => {
      setImmediate(() => controller.abort());
      return ["silence", LOST];
    };
    await assert.rejects(call(ledgerOf(silent), controller.signal), { name });
  }
});

test("an unknown contract and a date before it are told apart in any wording", async () => {
  const ledger = ledgerOf((_method, { contract, legalOpt }) =>
    contract === "known" && !legalOpt?.case ? {} : no("NOT_FOUND"),
  );
  const early = { legalDate: "2000-01-01" };
  await assert.rejects(ledger.schema("known", early), { name: "BadArgument" });
  await assert.rejects(ledger.schema("other", early), { name: "UnknownContract" });
});
