/** Expiry goes by the nodes' clocks: the clock of a device may be days off. */
import { type Ledger, Time } from "concordat";
import { Operator, type StatusReply } from "concordat/proto/operator";
import { askOnce } from "../shell/once";
import { visit } from "../shell/visit";

const VALID_NS = 300_000_000_000n;
/** Nodes raise an alarm when their clocks differ by two seconds. */
const SKEW_NS = 30_000_000_000n;
const CONSENT_MS = 60_000;

/** A device that fell asleep after a press must not send when it wakes up. */
export function isStale(pressedAt: number): boolean {
  return Math.abs(Date.now() - pressedAt) > CONSENT_MS;
}

function hasSoundClock({ leaderId, alarms }: StatusReply): boolean {
  return leaderId !== 0n && !alarms.some(({ code }) => code.startsWith("clock"));
}

async function medianClock(ledger: Ledger): Promise<bigint | undefined> {
  const replies = await Promise.allSettled(
    visit().nodes.map(({ name: node }) =>
      askOnce({ ledger, node, seconds: 3 }, Operator.method.status, {}),
    ),
  );
  const clocks = replies.flatMap((one) => (one.status === "fulfilled" ? one.value.clockNs : []));
  return clocks.sort((a, b) => Number(a - b))[(clocks.length - 1) >> 1];
}

/** The `notAfter` of a request that is signed now. */
export async function nextExpiry(ledger: Ledger): Promise<Time> {
  const status = await ledger.status();
  const clock = (hasSoundClock(status) ? undefined : await medianClock(ledger)) ?? status.clockNs;
  const lastBlock = status.at?.timeNs ?? 0n;
  return new Time((clock > lastBlock ? clock : lastBlock) + VALID_NS);
}

/** Whether every future block is later than this. An idle ledger makes no block to prove it. */
export async function hasPassed(ledger: Ledger, ns: bigint): Promise<boolean> {
  const status = await ledger.status();
  return (status.at?.timeNs ?? 0n) > ns || (hasSoundClock(status) && status.clockNs > ns + SKEW_NS);
}
