// The installed package against three nodes that are well.
import assert from "node:assert/strict";
import { chmodSync, copyFileSync, readFileSync, writeFileSync } from "node:fs";
import { test } from "node:test";
import * as c from "concordat";
import { Ledger as ByGateway } from "concordat/browser";
import { Operator } from "concordat/proto/operator";
import { all, CLUB, fails, KINDS, open, operator, path, profile, profileWith } from "./lab.mjs";

const ledger = await open();
const pay = (creditor, amount, options) =>
  ledger.submit(KINDS, "pay", { debtor: "anna", creditor, amount }, options);
const texts = (items, member) => items.map((item) => `${item[member]}`);

test("an id is recorded once, and the command makes the same bytes", async () => {
  const args = { debtor: "anna", creditor: "once", amount: new c.Amount("12.5 EUR") };
  assert.equal(await ledger.outcome("invoice 1"), null);
  const request = await ledger.prepare(KINDS, "pay", args, { id: "invoice 1" });
  const first = await ledger.restore(request.bytes).send();
  assert.ok(first.accepted);
  assert.equal((await ledger.outcome(request.id)).position, first.position);
  const again = await pay("once", "12.50 EUR", { id: "invoice 1" });
  assert.deepEqual([again.duplicate, again.position], [true, first.position]);
  const otherBytes = { id: "invoice 1", notAfter: new Date("2200-01-01") };
  const retried = await pay("once", "12.50 EUR", otherBytes);
  assert.deepEqual([retried.duplicate, retried.position], [true, first.position]);
  const id = Buffer.from(request.id).toString("hex");
  const words = ["debtor=anna", "creditor=once", "amount=12.50 EUR"].flatMap((w) => ["--arg", w]);
  const more = ["--as", "anna", "--request-id", id, "--out", path("saved")];
  await operator("command", "submit", KINDS, "pay", ...words, ...more);
  assert.deepEqual(new Uint8Array(readFileSync(path("saved"))), request.bytes);
  assert.equal(`${await ledger.balance(KINDS, "wallet", "once")}`, "12.50 EUR");
  await fails(pay("once", "13 EUR", { id: "invoice 1" }), c.ReusedId, /another id/);
});

test("a device with a wrong clock dates events by the ledger's", async ({ mock }) => {
  mock.timers.enable({ apis: ["Date"], now: Date.now() - 3 * 86_400_000 });
  const late = await open();
  for (const event of ["east", "west"]) {
    await late.submit(CLUB, event).catch(() => late.submit(CLUB, event)); // it may meet a midnight
  }
});

test("wrong steps", async () => {
  await fails(ledger.submit("kind.test", "pay"), c.UnknownContract, /contract list/);
  await fails(ledger.submit(KINDS, "pai"), c.BadArgument, /nearest is 'pay'/);
  await fails(ledger.submit(KINDS, "ring"), c.BadArgument, /timer/);
  await fails(ledger.submit(KINDS, "agree", { numbr: 1 }), c.BadArgument, /args.numbr.*'number'/);
  assert.equal((await fails(pay("x", 12.5), c.BadArgument)).path, "args.amount");
  await fails(pay("x", "1 kWh"), c.BadUnit, /in EUR$/);
  await fails(pay("x", "1 EUR", { ID: "typo" }), c.BadArgument, /nearest is 'id'/);
  await fails(pay("x", "1 EUR", { notAfter: new Date(0) }), c.Expired, /new request/);
  await fails(pay("x", "1 EUR", { notAfter: "2030-01-01T00:00:00" }), c.BadArgument, /zone/);
  await fails(pay("x", "1 EUR", { as: "ana" }), c.UnknownParty, /nearest is 'anna'/);
  await operator("command", "key", "new", "zoe", "--out", path("zoe.key"));
  const zoe = { as: "zoe", signers: [new c.KeyFile("zoe", path("zoe.key"))] };
  await fails(pay("x", "1 EUR", zoe), c.UnknownParty, /party add/);
  const { done } = await fails(pay("x", "0 EUR", { id: "zero" }), c.Rejected, /6: an amount above/);
  assert.equal((await ledger.outcome("zero")).accepted, false);
  assert.match((await ledger.explain(done.position)).words, /above zero/);
  await fails(pay("x", "1 EUR", { atomic: "no" }), c.BadArgument, /options.atomic: bool/);
  await fails(pay("x", "1 EUR", { legalDate: "1969-01-01" }), c.BadArgument, /in force/);
  const misspelt = [{ contract: KINDS, event: "scalars", arg: { flag: true } }];
  await fails(ledger.prepareMany(misspelt), c.BadArgument, /events\[0\].arg/);
  await fails(ledger.watch({ checkpoint: {} }).next(), c.BadArgument, /no store/);
  await fails(ledger.explain(10n ** 9n), c.NotFound);
  await fails(ledger.call("Query/Balance", { acount: {} }), c.BadArgument, /'account'/);
  assert.throws(() => ledger.restore(new Uint8Array(3)), c.BadArgument);
});

test("profiles and certificates", async () => {
  const status = async (name, changes) => (await open(profileWith(name, changes))).status();
  writeFileSync(path("bom.json"), `\uFEFF${JSON.stringify(profile, null, 1)}\r\n`);
  assert.equal((await (await open(path("bom.json"))).status()).origin, profile.origin);
  await fails(open(path("none.json")), c.ProfileError, /none\.json/);
  await fails(open('{"origin": "a", "origin": "b"}'), c.ProfileError, /twice/);
  await fails(status("typo", { partys: {} }), c.ProfileError, /nearest is 'parties'/);
  await fails(status("key", { key: "anna.key" }), c.CertificateError, /"key"/);
  copyFileSync(path("anna.key"), path("open.key"));
  chmodSync(path("open.key"), 0o644);
  assert.throws(() => new c.KeyFile("anna", path("open.key")), /chmod 600/);
  const other = ["--institution-dir", path("other")];
  await operator(
    "command",
    "institution",
    "keygen",
    "ville",
    "--origin",
    profile.origin,
    "--dir",
    path("other"),
  );
  await operator("command", "certificate", "new", "lab", ...other, "--dir", path("other"));
  const foreign = { cert: "other/client.crt", key: "other/client.key" };
  await fails(status("cert", foreign), c.CertificateError, /certificate new/);
  await fails(status("ca", { ca: ["other/ca.crt"] }), c.CertificateError, /"ca".*\.authorities/);
  const nodes = [{ ...profile.nodes[0], address: profile.nodes[1].address }];
  await status("name", { nodes }); // any certified node may answer at a known address
});

test("several signers, an external one, several events", async () => {
  const request = await ledger.prepare(KINDS, "agree", { number: 1n });
  assert.ok((await request.simulate()).accepted);
  assert.equal((await fails(request.send(), c.Refused)).reason, "NOT_A_SIGNER");
  const key = new c.KeyFile("ben", path("ben.key"));
  const module = { party: "ben", publicKey: key.publicKey, sign: async (text) => key.sign(text) };
  assert.ok((await (await ledger.restore(request.bytes).sign(module)).send()).accepted);
  assert.ok((await ledger.submit(KINDS, "agree", { number: 2 }, { signers: ["ben"] })).accepted);
  const events = ["1 EUR", "0 EUR"].map((amount) => ({
    contract: KINDS,
    event: "pay",
    args: { debtor: "anna", creditor: "both", amount },
  }));
  for (const [atomic, left] of [
    [true, "0.00 EUR"],
    [false, "1.00 EUR"],
  ]) {
    await fails((await ledger.prepareMany(events, { atomic })).send(), c.Rejected);
    assert.equal(`${await ledger.balance(KINDS, "wallet", "both")}`, left);
  }
});

test("legal dates, and rows of every type", async () => {
  const begun = "2026-03-29T22:30:00.000000001Z"; // the 30th in Paris, by summer time alone
  const stops = [{ place: "é", stay: "1h30m" }];
  const number = 2n ** 63n - 1n;
  await ledger.submit(CLUB, "depart", { begun, planned: "2025-05-05", stops, number });
  const [row] = await all(ledger.rows(CLUB, "trip"));
  const typed = [{ place: "é", stay: new c.Duration("5400s") }];
  assert.deepEqual(row, { begun: new c.Time(begun), planned: "2025-05-05", stops: typed, number });
  assert.equal(`${row.begun}`, begun);
  assert.deepEqual(await all(ledger.rows(CLUB, "trip", [row.begun])), [row]);
  const matching = (where) => all(ledger.rows(CLUB, "trip", [], { where }));
  assert.deepEqual(await matching({ number, planned: { "<=": "2025-05-05" } }), [row]);
  assert.deepEqual(await matching({ begun: { ">": row.begun } }), []);
  await fails(matching({ numbr: 1 }), c.BadArgument);
  await ledger.submit(CLUB, "confirm", { begun });
  await ledger.submit(CLUB, "review", { begun });
  // One of these zones always has another day than the ledger; a first try may meet a midnight.
  for (const event of ["east", "west"]) {
    await ledger.submit(CLUB, event).catch(() => ledger.submit(CLUB, event));
  }
  await fails(ledger.submit(CLUB, "review", { begun }, { legalDate: "2026-01-01" }), c.Rejected);
});

test("a new version is found when the kept schema says no", async () => {
  const text = readFileSync("club.rules", "utf8").replace(
    /version 1 (.*)/,
    "version 2 $1 replaces 1",
  );
  const added = `on greet() signed by anna dated day(now, "Europe/Paris") { emit seen { number: 5 } }\n`;
  await fails(ledger.submit(CLUB, "greet"), c.BadArgument);
  writeFileSync(path("club.rules"), text + added);
  await operator("command", "contract", "deploy", path("club.rules"));
  assert.equal((await ledger.submit(CLUB, "greet")).outcomes[0].contractVersion, 2n);
});

test("rows, balances and statements, by keys of any text", async () => {
  const label = 'a "b", [c]\0é';
  const events = [1, 2, 3, 4, 5].map((number) => ({
    contract: KINDS,
    event: "book",
    args: { due: "2026-01-02", label, number, money: `${number} EUR` },
  }));
  await (await ledger.prepareMany(events)).send();
  const numbers = async (options) =>
    texts(await all(ledger.rows(KINDS, "note", [label], options)), "number").join("");
  assert.equal(await numbers({ pageSize: 2 }), "12345");
  assert.equal(await numbers({ pageSize: 2, descending: true, from: 2, through: [4] }), "432");
  assert.equal(await numbers({ before: 3n }), "12");
  const jars = await ledger.balances([2, 9].map((number) => [KINDS, "jar", label, number]));
  assert.deepEqual(jars.map(String), ["2.00 EUR", "0.00 EUR"]);
  const listed = await all(ledger.accounts(KINDS, "jar", [label], { pageSize: 2 }));
  assert.equal(listed.length, 5);
  assert.deepEqual(
    [{ ...listed[1].keys }, `${listed[1].balance}`],
    [{ label, number: 2n }, "2.00 EUR"],
  );
  await fails(ledger.balance(KINDS, "jar", label), c.BadArgument, /label, number/);
  await fails(ledger.balance(KINDS, "walet", "x"), c.BadArgument, /'wallet'/);
  const paid = [];
  for (const amount of ["1 EUR", "2 EUR", "4 EUR"]) paid.push(await pay("lea", amount));
  const told = async (options) =>
    texts(await all(ledger.statement(KINDS, "wallet", ["lea"], options)), "balance").join();
  assert.equal(await told({ pageSize: 1, newestFirst: true }), "7.00 EUR,3.00 EUR,1.00 EUR");
  assert.equal(await told({ since: paid[1].time, until: paid[2].time }), "3.00 EUR");
  assert.equal(
    await told({ fromPosition: paid[1].position, toPosition: paid[2].position }),
    "3.00 EUR",
  );
  const timeZone = (await ledger.status()).zone;
  const [since, , until] = paid.map(({ time }) => time.toLocaleDateString("sv", { timeZone }));
  assert.equal(await told({ since, until }), "1.00 EUR,3.00 EUR,7.00 EUR");
  assert.equal((await told({ until: "2020-01-01" })) + (await told({ toPosition: 0 })), "");
});

test("a watch goes on where its checkpoint says", async () => {
  const paid = [];
  for (const amount of ["1 EUR", "2 EUR", "3 EUR"]) paid.push(await pay("seen", amount));
  const checkpoint = path("watch.json");
  const options = { accounts: [[KINDS, "wallet", "seen"]], checkpoint, follow: false };
  for await (const { position } of ledger.watch(options)) if (position === paid[1].position) break;
  const rest = await all(ledger.watch(options));
  assert.deepEqual(texts(rest, "position"), texts(paid.slice(1), "position"));
  assert.equal(rest[1].effects[0].at(-1), "3.00 EUR");
  assert.deepEqual(await all(ledger.watch(options)), []);
  const saved = JSON.parse(readFileSync(checkpoint, "utf8"));
  writeFileSync(checkpoint, JSON.stringify({ ...saved, digest: "00".repeat(32) }));
  await fails(all(ledger.watch(options)), c.Refused, /RECORDS_REPLACED/);
  writeFileSync(checkpoint, JSON.stringify({ ...saved, ledger_id: "00".repeat(32) }));
  await fails(all(ledger.watch(options)), c.ProfileError, /another ledger/);
  await fails(all(ledger.watch({ actions: [] })), c.BadArgument);
  const past = (filter) => all(ledger.watch({ ...filter, follow: false }));
  await fails(past({ contract: "kind" }), c.UnknownContract);
  await fails(past({ contract: CLUB, actions: "giv" }), c.BadArgument, /'giv'.*'give'/);
  await past({ contract: [KINDS, CLUB], actions: "give" });
  await fails(past({ signal: new AbortController() }), c.BadArgument, /AbortSignal/);
  const no = await all(ledger.watch({ contract: [KINDS, CLUB], ends: "rejected", follow: false }));
  assert.ok(no.length > 0 && no.every((entry) => !entry.accepted));
  const other = await open();
  const endless = other.watch({ contract: KINDS, fromPosition: paid[2].position });
  await endless.next();
  const waiting = endless.next();
  other.close();
  assert.ok((await waiting).done);
  await fails(other.status(), c.Unavailable, /closed/);
});

test("an id in hexadecimal is not told to be unknown", async () => {
  const id = new Uint8Array(16).fill(0xab);
  assert.equal(await ledger.outcome("ab".repeat(16)), null);
  await pay("hex", "1 EUR", { id });
  await fails(ledger.outcome("ab".repeat(16)), c.BadArgument, /16 bytes/);
});

test("receipts, and any call", async () => {
  const done = await pay("proved", "1 EUR", { receipt: true });
  const policy = await ledger.policy();
  for (const receipt of [done.receipt, await ledger.receipt(done.position)]) {
    const record = await c.verifyReceipt(receipt, policy);
    assert.deepEqual([record.position, record.requestHash], [done.position, done.requestHash]);
  }
  assert.equal((await ledger.call("Operator/Nodes")).nodes.length, 3);
  assert.equal((await ledger.call(Operator.method.nodes, { ever: true })).nodes.length, 3);
  assert.equal((await ledger.schema(KINDS)).contract.name, KINDS);
});

test("a person reads her own, by gRPC; a token reads through a gateway", async () => {
  await pay("ben", "5 EUR");
  const file = profileWith("person", { cert: undefined, key: undefined, person: "ben" });
  const ben = await c.Ledger.open(file, { timeout: 120 });
  assert.equal(`${await ben.balance(KINDS, "wallet", "ben")}`, "5.00 EUR");
  await fails(ben.balance(KINDS, "wallet", "once"), c.OthersData);
  await ben.submit(CLUB, "give", { creditor: "anna", amount: "1 EUR" });
  const token = readFileSync(path("gateway.token"), "utf8").trim();
  const served = await ByGateway.open(profile, { token, timeout: 120 });
  assert.equal(`${await served.balance(KINDS, "wallet", "once")}`, "12.50 EUR");
});
