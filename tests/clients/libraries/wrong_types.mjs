// wrong_types.mjs PROFILE: gives each parameter and option of each public method values of every other type.
import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { inspect } from "node:util";
import * as c from "concordat";
import * as browser from "concordat/browser";

const [C, PARTY, KEY] = ["harbour.dues", "pmo.roquefort", "parties/pmo.roquefort.key"];
const WRONG = [
  undefined,
  null,
  500.5,
  5n,
  true,
  "x",
  Symbol(),
  {},
  Object.create(null),
  [null],
  () => {},
];
const profile = process.argv[2];
const content = readFileSync(profile, "utf8");
const ledger = await c.Ledger.open(profile, { as: PARTY });
const request = await ledger.prepare(C, "ring");
const { position } = await request.send();
const [key, web] = [new c.KeyFile(PARTY, KEY), await c.WebCryptoSigner.generate(PARTY)];
const page = await browser.Ledger.open(content, { token: "t" });
const options = (names) => Object.fromEntries(names.split(" ").map((name) => [name, undefined]));
const prepare = { ...options("id as legalDate notAfter atomic"), signers: [PARTY] };
const filter = {
  contract: [C],
  actions: ["ring"],
  ends: ["accepted"],
  parties: ["a"],
  accounts: [[C, "port"]],
};

/** Each object, with valid arguments for each of its methods. */
const API = [
  [
    c,
    {
      Amount: [1n, 2, "EUR"],
      Time: [1n],
      Duration: [1n],
      offsetMs: ["Europe/Paris", 0],
      startOfDay: [0, "Europe/Paris"],
      KeyFile: [PARTY, KEY, undefined],
      verifyReceipt: [await ledger.receipt(position), await ledger.policy()],
      storageCheckpoint: [{ getItem() {}, setItem() {} }, "name"],
    },
  ],
  [c.Ledger, { open: [profile, options("as signer timeout passphrase")] }],
  [
    browser.Ledger,
    { open: [JSON.parse(content), { ...options("as signer timeout"), token: "t" }] },
  ],
  [c.WebCryptoSigner, { from: [PARTY, { ...web.keys }], generate: [PARTY] }],
  [
    ledger,
    {
      submit: [C, "ring", {}, options("timeout receipt")],
      prepare: [C, "pay", { who: "a", amount: "1 EUR" }, prepare],
      prepareMany: [[{ contract: C, event: "ring", args: {} }], {}],
      restore: [request.bytes],
      outcome: ["none", options("as")],
      schema: [C, options("legalDate")],
      schemas: [options("signal")],
      // The library made the schema, so only the whole of it is varied.
      roles: [Object.create(await ledger.schema(C)), options("signal")],
      balance: [C, "purse", PARTY],
      balances: [[[C, "port"]], options("local")],
      accounts: [C, "purse", [PARTY], options("pageSize local")],
      rows: [C, "berth", [], options("from through before descending where pageSize local")],
      statement: [
        C,
        "purse",
        [PARTY],
        options("since until fromPosition toPosition newestFirst pageSize local"),
      ],
      watch: [
        { ...filter, ...options("fromPosition digest checkpoint checkpointEvery requests timeout signal"), follow: false },
      ],
      explain: [position, options("language")],
      receipt: [0, options("signal")],
      policy: [options("signal")],
      status: [options("signal")],
      call: ["Query/Balances", { accounts: [{ contract: C, place: "port" }] }],
    },
  ],
  [page, { headers: ["ville", options("fresh")], party: ["ville"] }],
  [request, { sign: [key], simulate: [options("language")], send: [options("timeout receipt")] }],
  [key, { sign: [request.id] }],
  [web, { sign: [request.id] }],
  [
    new c.Amount("1 EUR"),
    { add: ["1 EUR"], subtract: ["1 EUR"], compare: ["1 EUR"], equals: ["1 EUR"] },
  ],
];

const covered = API.flatMap(([owner, methods]) => Object.keys(methods).map((name) => owner[name]));
for (const found of Object.values(c).concat(browser.Ledger, Object.getPrototypeOf(c.Ledger))) {
  if (!`${found}`.startsWith("class")) assert.ok(covered.includes(found), found.name);
  for (const holder of [found, found.prototype ?? {}]) {
    for (const [name, { value }] of Object.entries(Object.getOwnPropertyDescriptors(holder))) {
      if (typeof value !== "function" || name === "constructor" || /^[\w ]+\(\)/.test(value))
        continue;
      assert.ok(covered.includes(value), `${found.name}.${name} is not tested`);
    }
  }
}

/** Copies of an array or a plain object in which one value, at any depth, is wrong. */
function* variants(good) {
  if (!Array.isArray(good) && good?.constructor !== Object) return;
  for (const [name, value] of Object.entries(good)) {
    for (const wrong of [...WRONG, ...variants(value)]) {
      yield Object.assign(Array.isArray(good) ? [] : {}, good, { [name]: wrong });
    }
  }
}

async function call(owner, name, args) {
  const result = await (/^[A-Z]/.test(name) ? new owner[name](...args) : owner[name](...args));
  const waits = name === "watch" && args[0]?.ends && [undefined, true].includes(args[0].follow);
  if (!waits) await result?.next?.(); // an iterator checks its arguments only now
  await result?.return?.();
}

const faults = [];
let calls = 0;
for (const [owner, methods] of API) {
  for (const [name, good] of Object.entries(methods)) {
    await call(owner, name, good);
    for (const args of variants(good)) {
      calls++;
      await call(owner, name, args).catch((error) => {
        if (error instanceof c.ConcordatError && !(error instanceof c.Unavailable)) return;
        faults.push(`${name} ${inspect(args, { breakLength: Infinity }).slice(0, 200)}: ${error}`);
      });
    }
  }
}
assert.ok(faults.length === 0, faults.join("\n"));
console.log(calls);
