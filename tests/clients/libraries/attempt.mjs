// The same as attempt.py.
import { createInterface } from "node:readline";
import { ConcordatError, Ledger } from "concordat";

const ledgers = new Map();
let kept;

async function attempt(step) {
  if (step.prepared) return kept.send({ timeout: step.prepared });
  const who = [step.profile, step.as, step.timeout].join();
  if (!ledgers.has(who)) {
    ledgers.set(who, await Ledger.open(step.profile, { as: step.as, timeout: step.timeout }));
  }
  const what = [step.contract, step.event, step.args, { id: step.id, notAfter: step.until }];
  if (!step.prepare) return ledgers.get(who).submit(...what);
  kept = await ledgers.get(who).prepare(...what);
  return {};
}

for await (const line of createInterface({ input: process.stdin })) {
  let told;
  try {
    told = { position: Number((await attempt(JSON.parse(line))).position) };
  } catch (error) {
    if (!(error instanceof ConcordatError)) throw error;
    told = { class: error.constructor.name, message: error.message, remedy: error.remedy };
  }
  console.log(JSON.stringify(told));
}
