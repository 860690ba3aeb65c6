// The vectors that all libraries share.
import assert from "node:assert/strict";
import { mkdtempSync, readFileSync, writeFileSync } from "node:fs";
import { test } from "node:test";
import { create, fromBinary, toBinary } from "@bufbuild/protobuf";
import * as c from "concordat";
import { SchemaReplySchema } from "concordat/proto/contracts";
import { BodySchema, EnvelopeSchema } from "concordat/proto/ledger";
import { encodeArgs } from "./node_modules/concordat/dist/args.js";
import { hex } from "./node_modules/concordat/dist/bytes.js";
import { requestHash, requestId, saltOf, seal } from "./node_modules/concordat/dist/envelope.js";
import { Limit } from "./node_modules/concordat/dist/limit.js";
import { sessionText } from "./node_modules/concordat/dist/link.js";
import { nodeOfKey } from "./node_modules/concordat/dist/node/grpc.js";
import { dayOf, daysOf, startOfDay } from "./node_modules/concordat/dist/time.js";
import { Checker } from "./node_modules/concordat/dist/values.js";

const read = (name) => readFileSync(`${process.env.VECTORS}/${name}`, "utf8");
const load = (name) =>
  JSON.parse(read(name), (_, value) => (value?.$int ? BigInt(value.$int) : value));
const bytes = (digits) => new Uint8Array(Buffer.from(digits, "hex"));

function keyOf(keys, name, party = name) {
  const file = `${mkdtempSync("key")}/key`;
  writeFileSync(file, keys[name].pem, { mode: 0o600 });
  return new c.KeyFile(party, file);
}

/** Each case is refused with that class, or gives what it expects. */
async function each(cases, kind, check) {
  assert.ok(cases.length > 0);
  for (const one of cases) {
    const failure = await (async () => check(one))().catch((error) => error);
    const name = `${one.name ?? JSON.stringify(one.text)}: ${failure?.stack}`;
    assert.ok(one.bad ? failure instanceof kind : failure === undefined, name);
    if (one.path !== undefined)
      assert.deepEqual([failure.name, failure.path], [one.kind, one.path], name);
  }
}

test("values", async () => {
  const { amounts, dates, times, durations } = load("values.json");
  await each(amounts, c.BadArgument, ({ text, count, decimals, unit }) => {
    assert.deepEqual({ ...new c.Amount(text) }, { count: BigInt(count), decimals, unit });
  });
  for (const { text, days } of dates) assert.equal(daysOf(text), days, text);
  await each(times, c.BadArgument, ({ text, seconds, nanos, canonical }) => {
    const time = new c.Time(text);
    assert.deepEqual(
      [time.ns, `${time}`],
      [BigInt(seconds) * 10n ** 9n + BigInt(nanos), canonical],
    );
  });
  await each(durations, c.BadArgument, ({ text, nanos, canonical }) => {
    const span = new c.Duration(text);
    assert.deepEqual([span.ns, `${span}`], [BigInt(nanos), canonical]);
  });
});

test("amounts reckon exactly, and days begin as the zone says", () => {
  const sum = new c.Amount("0.1 EUR").add("0.20 EUR").subtract("1 EUR");
  assert.equal(JSON.stringify(sum), '"-0.70 EUR"');
  assert.ok(sum.equals("-0.7 EUR") && sum.compare("-10 EUR") === 1);
  assert.throws(() => sum < new c.Amount("1 EUR"), TypeError);
  assert.throws(() => sum.add("1 Wh"), c.BadUnit);
  assert.equal(dayOf(new c.Time("2026-03-15T04:30:00Z").ns, "EST5EDT"), daysOf("2026-03-15"));
  assert.deepEqual(startOfDay(0, "02:00"), new Date(-7_200_000));
  for (const zone of ["Europe/Paris", "-03:30", "Atlantic/Azores", "America/Santiago", "UTC"]) {
    for (let day = daysOf("2026-01-01"); day <= daysOf("2026-12-31"); day++) {
      const { ns } = new c.Time(startOfDay(day, zone));
      assert.deepEqual([dayOf(ns - 1n, zone), dayOf(ns, zone)], [day - 1, day]);
    }
  }
});

test("arguments", async () => {
  const schema = fromBinary(SchemaReplySchema, bytes(read("kinds.schema.hex").replace(/\s/g, "")));
  const checker = new Checker(schema);
  await each(load("arguments.json").cases, c.BadArgument, ({ event, args, encoded }) => {
    const declared = checker.named("event", event, schema.events);
    assert.equal(hex(encodeArgs(checker.fields(declared.arguments, args, "args"))), encoded);
  });
});

test("ids", () =>
  each(load("ids.json"), c.BadArgument, async ({ text, id }) => {
    assert.equal(hex(await requestId(text)), id);
  }));

test("requests", async () => {
  const { ledger_id, keys, cases } = load("requests.json");
  await each(cases, c.BadArgument, async (one) => {
    const signers = one.signed_by.map((name) => keyOf(keys, name));
    const body = create(BodySchema, {
      ledgerId: bytes(ledger_id),
      requestId: bytes(one.id),
      notAfterNs: BigInt(one.not_after_ns),
      atomic: one.atomic,
      onBehalf: one.signed_by[0],
      signers: one.signers,
      events: one.events.map(({ contract, action, args, legal_date: value }) => ({
        ...{ contract, action, args: bytes(args) },
        legalOpt: value === null ? undefined : { case: "legalDate", value },
      })),
    });
    body.salt = await saltOf(body, signers[0]);
    const envelope = await seal(body, signers);
    assert.equal(hex(await requestHash(envelope)), one.request_hash);
    assert.equal(hex(toBinary(EnvelopeSchema, envelope)), one.envelope);
  });
});

test("sessions", async () => {
  const { ledger_id: ledgerId, keys, cases } = load("sessions.json");
  await each(cases, c.BadArgument, ({ key, party, auditor, node_spki, challenge, signature }) => {
    const signer = keyOf(keys, key, party);
    const text = sessionText({ ledgerId, auditor, signer }, nodeOfKey(bytes(node_spki)), challenge);
    assert.equal(hex(signer.sign(Buffer.from(text))), signature);
  });
});

test("receipts", async () => {
  const { policies, cases } = load("receipts.json");
  await each(cases, c.NotProved, async ({ receipt, policy, record: expected, size }) => {
    const proved = await c.verifyReceipt(receipt, policies[policy]);
    const record = {
      ...proved,
      timeNs: proved.time.ns,
      legalDate: daysOf(proved.legalDate) ?? null,
    };
    for (const [name, value] of Object.entries({ ...expected, size })) {
      const found = record[name.replace(/_(.)/g, (_, letter) => letter.toUpperCase())];
      assert.equal(found instanceof Uint8Array ? hex(found) : `${found}`, `${value}`, name);
    }
  });
});

test("a deadline that has passed ends the wait, and prints no warning", async (context) => {
  const warn = context.mock.method(process, "emitWarning");
  await new Limit(-1).reached();
  assert.equal(warn.mock.callCount(), 0);
});
