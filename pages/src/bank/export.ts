/** Runs `bank export` for a preview, and checks that its requests order what the page shows. */
import { type Job, runJob } from "../jobs/job";
import { insist, type Unsigned } from "../outbox/requests";
import { visit } from "../shell/visit";
import { type Bank, banks, type Way } from "./contract";
import { withRelated } from "./due";
import { fileNameOf } from "./files";
import type { Obstacle, Payee } from "./payees";

export interface Planned {
  batch: string;
  way: Way;
  due: string;
  sum: string;
  /** The first day on which banks take it, if that is still to come. */
  upload_from?: string;
  orders: (Payee & { who: string; name: string; amount: string })[];
}

export interface Report {
  /** The next business day, if the one asked for is none. */
  due: string;
  account?: string;
  previous_account?: string;
  /** The signer's other contracts, whose holds apply too. */
  related?: string[];
  batches: Planned[];
  left: (Obstacle & { amount: string })[];
  /** Without an order, it needs the event `bank_set_off`, or two events if it names a contract. */
  set_off?: {
    who: string;
    /** Whose credit it is, if `who` is a bill. */
    payer?: string;
    amount: string;
    with_order: boolean;
    contract?: string;
    no?: number;
  }[];
}

type Arguments = Record<"batch" | "way" | "due" | "no" | "who" | "at_most" | "ref", string>;
export type Export = Job<Report, Arguments & { whom: string[]; amounts?: string[] }>;
type Asked = {
  options: Record<string, string>;
  released: string[];
  related?: string[];
};

/** The amounts that are shown assume that these events were accepted. */
const PREPARATIONS = ["recount", "send_set_off", "take_set_off"];
/** Lowers a recovery to what is still overpaid. The contract computes the amount. */
const LOWERING = "follow_correction";
const ACTIONS = ["bank_order", "bank_set_off", LOWERING, ...PREPARATIONS];
export const loweringsOf = ({ events }: Export) =>
  events.filter(({ action }) => action === LOWERING);
export const preparesOrders = ({ events }: Unsigned) =>
  events.some(({ action }) => PREPARATIONS.includes(action));
const across = (report?: Report) => (report?.set_off ?? []).filter(({ contract }) => contract);

/** Apart from lowerings, another contract only books the set-offs that the page shows. */
function checkSetOffsAcross(of: Bank, job: Export): void {
  const shown = across(job.report).flatMap(({ who, amount, contract, no }) => [
    [of.name, "send_set_off", `${no}`, who, amount],
    [contract, "take_set_off", `${no}`, null, null],
  ]);
  const signed = job.events
    .filter(({ action }) => action !== LOWERING)
    .filter(({ contract, action }) => contract !== of.name || action.match(/^(send|take)_/))
    .map(({ contract, action, args }) => [contract, action, `${args.no}`, args.who, args.at_most]);
  insist(JSON.stringify(shown) === JSON.stringify(signed), "other set-offs than those shown");
}

function checkAmounts({ report, events }: Export): void {
  const signed = events.flatMap(({ args }) => args.amounts ?? []);
  const shown = (report?.batches ?? []).flatMap(({ orders }) => orders.map(({ amount }) => amount));
  insist(JSON.stringify(shown) === JSON.stringify(signed), "other amounts than those shown");
}

/** It writes no file: the archive is to have only those that were downloaded. */
export async function exportOf(of: Bank, asked: Asked): Promise<Export> {
  const { options, released } = asked;
  const hers = (await banks()).filter(({ mayOrder }) => mayOrder).map(({ name }) => name);
  const run = (related: string[]): Promise<Export> =>
    runJob(
      { name: "bank-export", actions: ACTIONS, of, others: hers, as: visit() },
      {
        options: {
          ...options,
          "orders-only": "true",
          release: released.join("\n"),
          with: related.join("\n"),
        },
      },
    );
  const job = await withRelated(run, asked.related);
  const shown = (job.report?.batches ?? []).flatMap(({ batch, way, due, orders }) =>
    orders.map(({ who }) => [batch, way, due, who]),
  );
  const eventsOf = (action: string) => job.events.filter((event) => event.action === action);
  const signed = eventsOf("bank_order").flatMap(({ args }) => {
    const batch = fileNameOf(String(args.batch));
    const whom: unknown[] = Array.isArray(args.whom) && args.whom.length > 0 ? args.whom : [null];
    return whom.map((who) => [batch, args.way, args.due, who]);
  });
  insist(JSON.stringify(shown) === JSON.stringify(signed), "other orders than those shown");
  checkAmounts(job);
  const setOff = (job.report?.set_off ?? [])
    .filter((one) => !one.with_order && !one.contract)
    .map(({ who }) => who);
  const whom = eventsOf("bank_set_off").flatMap(({ args }) => args.whom);
  insist(JSON.stringify(setOff) === JSON.stringify(whom), "other set-offs than those shown");
  checkSetOffsAcross(of, job);
  return job;
}
