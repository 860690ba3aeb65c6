// The installed package while nodes are exchanged, paused and killed.
import assert from "node:assert/strict";
import { existsSync } from "node:fs";
import { test } from "node:test";
import * as c from "concordat";
import { all, CLUB, fails, KINDS, open, operator, path, profile, profileWith } from "./lab.mjs";

const [first, second, third] = profile.nodes.map(({ name }) => name);
const payment = { debtor: "anna", creditor: "faults", amount: "1 EUR" };

const chief = { cert: path("chief", "officer.crt"), key: path("chief", "officer.key") };

test("an officer's watch leaves another institution's node when the books are closed", async () => {
  const folders = ["--dir", path("chief"), "--institution-dir", path(third, "keys")];
  await operator("command", "certificate", "new", "chief", "--officer", ...folders);
  const [ledger, officer] = [await open(), await open(profileWith("chief", chief))];
  const voters = { as: `ledger.${first}`, signers: [`ledger.${second}`, `ledger.${third}`] };
  const set = (name, value) => ledger.submit("ledger", "setting_change", { name, value }, voters);
  const pay = () => ledger.submit(KINDS, "pay", { ...payment, creditor: "chief" });
  await set("closed_books", "false");
  const { position } = await pay();
  const watch = officer.watch({ fromPosition: position });
  const next = async () => (await watch.next()).value.position - position;
  assert.equal(await next(), 0n);
  await set("closed_books", "true");
  await pay();
  await set("head_interval_ms", "101"); // every node shows this one
  assert.deepEqual([await next(), await next()], [1n, 2n]);
  await watch.return();
  // The other nodes are not asked, so the refusal of her own is the answer.
  await set("strict_reads", "true");
  await fails(all(officer.rows(CLUB, "trip")), c.OthersData);
  await set("strict_reads", "false");
});

test("a node of an authority that the profile lacks is trusted once that is proved", async () => {
  await operator("exchange", third);
  const file = profileWith("stranger", { nodes: profile.nodes.slice(2) });
  const { nodes } = await (await open(file)).status();
  assert.equal(nodes.find((node) => node.self).name, third);
  assert.ok(existsSync(`${file}.authorities`));
});

test("payments and a watch outlive a paused node, a killed one and a lost quorum", async () => {
  // Both know the first node alone, and discover the others.
  const alone = { nodes: profile.nodes.slice(0, 1) };
  const person = { ...alone, cert: undefined, key: undefined, person: "anna" };
  const [ledger, reader] = [
    await open(profileWith("a", alone)),
    await open(profileWith("b", person)),
  ];
  const watch = reader.watch({ accounts: [[KINDS, "wallet", "faults"]] });
  const [paid, seen] = [[], []];
  const step = async (...requests) => {
    const following = (async () => {
      for (const _ of requests) seen.push((await watch.next()).value.position);
    })();
    for (const done of await Promise.all(requests.map((one) => one.send())))
      paid.push(done.position);
    await following;
  };
  const some = () => Promise.all([1, 2, 3, 4].map(() => ledger.prepare(KINDS, "pay", payment)));
  await step(...(await some()));
  await operator("pause", first);
  await step(...(await some()));
  await operator("resume", first); // with copies in its socket
  const running = step(...(await some()));
  await operator("kill", second);
  await running;
  await operator("kill", third);
  const late = await ledger.prepare(KINDS, "pay", payment);
  const { request } = await fails(late.send({ timeout: 0.5 }), c.NoQuorum, /same request again/);
  await operator("start", second);
  await step(ledger.restore(request.bytes));
  assert.deepEqual(
    seen,
    paid.sort((a, b) => Number(a - b)),
  );
  const postings = await all(ledger.statement(KINDS, "wallet", ["faults"]));
  assert.deepEqual(
    postings.map(({ position }) => position),
    seen,
  );
  await watch.return();
  const officer = await open(profileWith("chief", chief));
  await fails(officer.watch({ timeout: 0.3 }).next(), c.Unavailable);
});
