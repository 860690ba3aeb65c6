/** Has a gateway run `concordat status`, again and again. The page judges nothing itself. */
import { Unavailable } from "concordat";
import { useEffect, useState } from "preact/hooks";
import { runOnce } from "../shell/once";
import { currentVisit, visit } from "../shell/visit";
import type { Status } from "./status";

export interface Answer {
  status: Status;
  /** By this browser's clock, which also runs while a phone sleeps. */
  at: number;
}

export interface Survey {
  /** Of an earlier round if `silent`. */
  last?: Answer;
  silent: boolean;
  /** The gateways that gave no status in the last round, by their node. */
  misses: [string, unknown][];
}

/** The command waits 4 s for each node that hangs. */
const ANSWER_S = 20;
const PAUSE_MS = 3000;

/** Other gateways are asked only if this page's gives no status. */
async function round(before: Survey | undefined): Promise<Survey> {
  const { ledger, nodes } = visit();
  const misses: Survey["misses"] = [];
  for (const { name: node } of nodes) {
    try {
      const { output } = await runOnce({ ledger, node, seconds: ANSWER_S }, "status");
      if (output === "") throw new Unavailable(`${node}: no node answers`, "try again");
      return { last: { status: JSON.parse(output), at: Date.now() }, silent: false, misses };
    } catch (error) {
      misses.push([node, error]);
    }
  }
  return { last: before?.last, silent: true, misses };
}

export function useSurvey(running: boolean): Survey | undefined {
  const [survey, setSurvey] = useState<Survey>();
  useEffect(() => {
    let wanted = running || survey === undefined;
    async function follow(): Promise<void> {
      // The cleanup runs only a frame after she has signed out, so the pause may end before it.
      for (let last = survey; wanted && currentVisit(); wanted &&= running) {
        last = await round(last);
        if (!wanted) return;
        setSurvey(last);
        await new Promise((resolve) => setTimeout(resolve, PAUSE_MS));
      }
    }
    void follow();
    return () => {
      wanted = false;
    };
  }, [running]);
  return survey;
}

/** The browser's time, updated each second. */
export function useNow(): number {
  const [, setTicks] = useState(0);
  useEffect(() => {
    const timer = setInterval(() => setTicks((ticks) => ticks + 1), 1000);
    return () => clearInterval(timer);
  }, []);
  return Date.now();
}
