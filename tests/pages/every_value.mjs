// Every value type and every unit goes through each library, the bridge, a web form and a list
// import, and comes back through each library and the SQL mirror.
import assert from "node:assert/strict";
import { join } from "node:path";
import { Amount, Duration, Time } from "concordat";
import { SchemaType_Kind as Kind } from "concordat/proto/contracts";
import { CONTRACT, contractFor, decimal, linesToAdd, PARTY, TYPES } from "./every_value_contract.mjs";
import { execute } from "./lab.mjs";
import { play } from "./stage.mjs";

const SENDERS = ["bridge", "c", "form", "import", "python", "typescript"];
const NO_AMOUNTS = ["2m3", "2 m 3", "2 m³", "1 000", "2 3m", "4 EUR/3"];
const DAY_MS = 86_400_000;
const SYMBOLS = { EUR: "€", pct: "%", m2: "m²", m3: "m³" };

const symbolsOf = (unit) => unit.replace(/\w+/g, (word) => SYMBOLS[word] ?? word);
const byName = (fields, valueOf) => Object.fromEntries(fields.map((f) => [f.name, valueOf(f)]));

/** With a bigint as a number, which JSON.stringify refuses. */
function jsonOf(value) {
  const marked = JSON.stringify(value, (_, one) => (typeof one === "bigint" ? `#${one}` : one));
  return marked.replace(/"#(-?\d+)"/g, "$1");
}

async function deploy(stage) {
  for (const line of linesToAdd()) {
    await stage.run("proposal", "new", "action", "measure_add", `--arg=line=${line}`);
  }
  const contract = contractFor((await stage.json("ledger", "list-settings")).measures.map(({ line }) => line));
  await stage.party(PARTY);
  await stage.run("contract", "deploy", stage.scratch("every.rules", contract.text));
  const until = new Date(Date.now() + 30 * DAY_MS).toISOString().slice(0, 10);
  const grant = [`party=${PARTY}`, `contract=${CONTRACT}`, "place=*", `until=${until}`]; // for the mirror
  await stage.run("proposal", "new", "action", "sight_grant", ...grant.map((one) => `--arg=${one}`));
  const profile = await stage.reader(PARTY);
  const ledger = await stage.ledger(PARTY, { profile });

  const [{ arguments: declared }] = (await ledger.schema(CONTRACT)).events;
  const kinds = new Set(declared.map(({ type }) => Kind[type.kind]));
  const lacking = Object.values(Kind).filter((kind) => typeof kind === "string" && !kinds.has(kind));
  assert.deepEqual(lacking, ["KIND_UNSPECIFIED"], "a type of the language is missing in TYPES");
  stage.ok(`the contract has every type, and ${contract.amounts.length} units`);

  const args = byName(contract.fields, ({ given, json }) =>
    given ? `${given.figure} ${given.unit}` : json,
  );
  return { ...contract, profile, ledger, args };
}

function python(stage, { profile, args, amounts, held }, step) {
  const job = { contract: CONTRACT, party: PARTY, senders: SENDERS, no_amounts: NO_AMOUNTS };
  const file = stage.scratch("job.json", jsonOf({ ...job, profile, args, amounts, held }));
  const script = join(stage.root, "tests/pages/every_value.py");
  return execute(join(stage.root, "tests/python"), [script, step, file, stage.build]);
}

async function c(stage, { profile }, ...words) {
  const program = join(stage.build, "tests/pages/every_value");
  return (await execute(program, [profile, PARTY, CONTRACT, ...words])).trimEnd().split("\n");
}

async function fillForm(stage, { amounts }) {
  const page = await stage.signIn(PARTY, { at: `#/forms/${CONTRACT}/keep` });
  const field = (name) => page.getByLabel(new RegExp(`^${name.replaceAll("_", " ")}$`, "i"));
  await page.enter(field("sender"), "form");
  await page.press("forms.no");
  for (const { name, typed } of TYPES) {
    if (name === "grade") await page.choose(field(name), "large");
    if (typed !== undefined) await page.enter(field(name), typed);
  }
  await page.enter(page.getByLabel(page.t("forms.row", { no: 1 }), { exact: true }), "2m3");
  await page.enter(field("surface"), "3");
  for (const { name, given } of amounts) {
    await page.enter(field(name), `${given.figure} ${symbolsOf(given.unit)}`);
  }
  await page.sees("forms.in_unit", { unit: "EURO/m³" });
  await page.press("forms.check");
  await page.sees("forms.would_pass");
  await page.sees("12.34567 €/m³");
  await page.sees(/€12,345\.67.*1,234\.567\sABCDEFGH|1,234\.567\sABCDEFGH.*€12,345\.67/);
  stage.ok("the review shows units as people write them, and the money of every currency");
  await page.press("confirm");
  await page.sees("forms.accepted");
  await page.close();
}

/** A list has no nested values, so those are given once for all rows. */
async function importList(stage, { amounts, profile }) {
  const nested = TYPES.filter(({ json }) => typeof json === "object");
  const columns = [
    ["sender", "import"],
    ...TYPES.filter((one) => !nested.includes(one)).map(({ name, json }) => [name, `${json}`]),
    ...amounts.map(({ given }, at) => [`No ${at} (${symbolsOf(given.unit)})`, given.figure]),
  ];
  const line = (at) => columns.map((column) => `"${column[at].replaceAll('"', '""')}"`).join(";");
  const file = stage.scratch("list.csv", `${line(0)}\n${line(1)}\n`);
  const options = [
    ...nested.map(({ name, json }) => `--arg=${name}=${jsonOf(json)}`),
    ...amounts.map(({ name }, at) => `--column=${name}=${columns.at(at - amounts.length)[0]}`),
  ];
  const common = ["--event=keep", `--as=${PARTY}`, "--decimal=point"];
  await stage.run("request", "import", CONTRACT, file, ...common, ...options, { profile });
}

async function readInC(stage, sample) {
  const rows = await c(stage, sample, "rows", "sample");
  assert.equal(rows.length, SENDERS.length);
  for (const [at, sender] of SENDERS.entries()) {
    const row = byName(sample.fields, ({ json }) => json);
    assert.equal(rows[at], jsonOf({ key: [sender], row }));
    stage.ok(`the C library reads the exact row of the sender "${sender}"`);
  }
  const total = BigInt(SENDERS.length);
  assert.deepEqual(
    await c(stage, sample, "balances", ...sample.held.map(({ name }) => `held_${name}`)),
    sample.held.map(({ count, decimals, type }) => `${count * total} ${decimals} ${type}`),
  );
  stage.ok("it reads a balance in every measure");
  assert.deepEqual(
    await c(stage, sample, "parse", "4.5 EUR/m3", ...NO_AMOUNTS),
    ["45 1 EUR/m3", ...NO_AMOUNTS.map(() => "refused")],
  );
  stage.ok("it refuses what only resembles an amount");
}

async function readInTypeScript(stage, { ledger, amounts, held }) {
  const plain = byName(TYPES, ({ json }) => json);
  const row = {
    ...plain,
    ...{ mark: new Uint8Array([0, 255]), moment: new Time(plain.moment) },
    ...{ pause: new Duration(-5400_000000001n), volumes: [new Amount(2000n, 3, "m3")] },
    part: { surface: new Amount(3000n, 3, "m2") },
    ...byName(amounts, ({ count, decimals, type }) => new Amount(count, decimals, type)),
  };
  const rows = [];
  for await (const one of ledger.rows(CONTRACT, "sample")) rows.push(one);
  assert.deepEqual(
    rows,
    SENDERS.map((sender) => ({ sender, ...row })),
  );
  stage.ok("the TypeScript library reads every row");
  for (const { name, count, decimals, type } of held) {
    const total = decimal(count * BigInt(SENDERS.length), decimals);
    assert.equal(`${await ledger.balance(CONTRACT, `held_${name}`)}`, `${total} ${type}`);
  }
  stage.ok("it reads a balance in every measure");
  for (const text of NO_AMOUNTS) assert.throws(() => new Amount(text), /is no amount/, text);
  stage.ok("it refuses what only resembles an amount");
}

async function test(stage) {
  const sample = await deploy(stage);
  await sample.ledger.submit(CONTRACT, "keep", { sender: "typescript", ...sample.args });
  await c(stage, sample, "submit", "keep", jsonOf({ sender: "c", ...sample.args }));
  await python(stage, sample, "write");
  await importList(stage, sample);
  await fillForm(stage, sample);

  await readInC(stage, sample);
  await readInTypeScript(stage, sample);
  process.stdout.write(await python(stage, sample, "read"));
}

await play(test);
