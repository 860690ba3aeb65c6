// Random stories of bills and payments in energy and tax. After each step, home, page, the current
// PDF, its e-mail and the next bank file must agree. docs/internals/testing.md describes the test.
import assert from "node:assert/strict";
import { spawnSync } from "node:child_process";
import { rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { parseArgs } from "node:util";
import { BANK_STEPS } from "./dues_story/bank_steps.mjs";
import { addDays } from "./dues_story/calendar.mjs";
import { COMPARED, compare } from "./dues_story/compare.mjs";
import { Dice } from "./dues_story/dice.mjs";
import { Energy } from "./dues_story/energy.mjs";
import { Tax } from "./dues_story/tax.mjs";
import { prepareLab, Town } from "./dues_story/town.mjs";
import { ROOT } from "./lab.mjs";
import { play } from "./stage.mjs";

const OPTIONS = {
  seed: { type: "string", default: "1" },
  count: { type: "string", default: "1" },
  steps: { type: "string", default: "60" },
  cover: { type: "boolean", default: false }, // ends once every kind of step was taken; fails otherwise
  kinds: { type: "string" }, // takes these in turn, as in "tax: bill, tax: order"
  verbose: { type: "boolean", default: false },
};
const EARLIEST_START = "2026-02-01";

/** A step is `(office, dice) => action`, or nothing while it is impossible. */
function kindsOf(offices) {
  return offices.flatMap((office) =>
    Object.entries({ ...office.steps, ...BANK_STEPS }).map(([name, step]) => ({
      name: `${office.name}: ${name}`,
      office,
      step,
      taken: 0,
    })),
  );
}

/** Kinds that were not taken yet come first. The bank's answers need orders, so those are frequent. */
function choose(kinds, dice, cover) {
  const possible = kinds.map((kind) => ({ kind, action: kind.step(kind.office, dice) })).filter((one) => one.action);
  const fresh = possible.filter(({ kind }) => kind.taken === 0);
  if (fresh.length > 0 && (cover || dice.chance(0.3))) return dice.pick(fresh);
  const lacking = ({ kind }) => kinds.some(({ office, taken }) => office === kind.office && taken === 0);
  const wanted = cover ? possible.filter(lacking) : possible;
  const orders = wanted.filter(({ kind }) => kind.step === BANK_STEPS.order);
  return dice.pick(orders.length > 0 && dice.chance(cover ? 0.7 : 0.2) ? orders : wanted);
}

function named(kinds, dice, name) {
  const kind = kinds.find((one) => one.name === name);
  const action = kind?.step(kind.office, dice);
  assert.ok(action, `the next step, "${name}", is unknown or impossible`);
  return { kind, action };
}

async function tell(town, dice, { steps, cover, verbose, kinds: given }, log) {
  const script = given?.split(/,\s*/);
  const offices = [new Energy(town), new Tax(town)];
  await town.open(offices);
  const kinds = kindsOf(offices);
  const missing = () => kinds.filter(({ taken }) => taken === 0).map(({ name }) => name);
  while (log.length < (script?.length ?? Number(steps)) && !(cover && missing().length === 0)) {
    const { kind, action } = script ? named(kinds, dice, script[log.length]) : choose(kinds, dice, cover);
    const day = town.today;
    log.push(`${log.length + 1}. ${day} ${kind.name}`);
    const { text, accounts } = await action();
    log.push(`${log.pop()}: ${text}`);
    if (verbose) console.log(log.at(-1));
    kind.taken++;
    for (const office of town.today === day ? [kind.office] : offices) {
      await compare(office, town.today === day ? accounts : office.accounts);
    }
  }
  console.log(kinds.map(({ name, taken }) => `${name} ${taken}`).join(", "));
  if (cover) assert.deepEqual(missing(), [], "kinds of step that were not taken");
  const counts = COMPARED.map((what) => `${what} ${town.compared[what] ?? 0}`).join(", ");
  for (const what of COMPARED) assert.ok(town.compared[what] > 0, `no payment was compared with ${what}: ${counts}`);
  return `${log.length} steps of ${kinds.length - missing().length} kinds; payments compared: ${counts}`;
}

async function playOne(options) {
  const dice = new Dice(Number(options.seed));
  const start = addDays(EARLIEST_START, dice.between(0, 364));
  async function test(stage) {
    const [town, log] = [new Town(stage, start), []];
    try {
      stage.ok(`seed ${options.seed}: ${await tell(town, dice, options, log)}`);
    } catch (error) {
      console.error(log.join("\n"));
      const which = options.kinds ? `--kinds '${options.kinds}'` : `--steps ${log.length}`;
      const again = `--seed ${options.seed} ${which}${options.cover ? " --cover" : ""}`;
      throw new Error(`${again} fails at ${log.at(-1) ?? "the start"}\n${error.message}`, { cause: error });
    } finally {
      town.close();
    }
  }
  await play(test, { options: OPTIONS, lab: prepareLab(start) });
}

/** Each has its own lab, because the calendar cannot go back, and a seed must fail alone too. */
function playEach({ seed, count, steps }) {
  const lab = join(tmpdir(), "lab");
  const seeds = Array.from({ length: Number(count) }, (_, at) => Number(seed) + at);
  const failed = seeds.filter((one) => {
    const { status } = spawnSync("node", [process.argv[1], `--seed=${one}`, `--steps=${steps}`], { stdio: "inherit" });
    spawnSync(join(ROOT, "deploy/lab"), ["down", "--dir", lab]);
    rmSync(lab, { recursive: true, force: true });
    return status !== 0;
  });
  assert.deepEqual(failed, [], "seeds that failed");
}

const { values } = parseArgs({ options: OPTIONS, strict: false }); // play() checks them
await (values.count === "1" ? playOne(values) : playEach(values));
