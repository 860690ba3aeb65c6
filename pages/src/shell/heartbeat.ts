/** Finds an outage within five seconds, also on a page that asks for nothing. */
import { Contracts } from "concordat/proto/contracts";
import { idleMs } from "./activity";
import { isOutage, outageIfSlow, sleep } from "./outage";
import { currentVisit, type Visit } from "./visit";

const EVERY_MS = 2000;
/** A page that nobody has touched for a while spares its gateway. */
const UNATTENDED = { afterMs: 120_000, everyMs: 10_000 };
const SERVING = 1;

let answered: Promise<void> = Promise.resolve();

/** Resolves at once, unless an outage has been found. */
export const untilServed = (): Promise<void> => answered;

/** A node that is cut off says nothing about the others, which only a read goes on to. */
async function ask({ ledger }: Visit): Promise<void> {
  const { status } = await ledger.call("Health/Check", { service: "concordat.v1.Ledger" });
  if (status !== SERVING) await ledger.call(Contracts.method.list, { pageSize: 1 });
}

/** A refusal is an answer too. */
async function askUntilAnswered(visitor: Visit): Promise<void> {
  while (visitor === currentVisit() && (await ask(visitor).then(() => false, isOutage))) {
    await sleep(EVERY_MS);
  }
}

export async function beat(visitor: Visit): Promise<void> {
  while (visitor === currentVisit()) {
    if (!document.hidden) {
      answered = outageIfSlow(askUntilAnswered(visitor));
      await answered;
    }
    await sleep(idleMs() > UNATTENDED.afterMs ? UNATTENDED.everyMs : EVERY_MS);
  }
}
