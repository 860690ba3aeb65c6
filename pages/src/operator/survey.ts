/** Asks the nodes how they are, again and again. */
import { Health, Operator, type StatusReply } from "concordat/proto/operator";
import { useEffect, useState } from "preact/hooks";
import { askOnce } from "../shell/once";
import { visit } from "../shell/visit";

export interface Answer {
  node: string;
  status: StatusReply;
  /** By this browser's clock, which also runs while a phone sleeps. */
  at: number;
}

export interface Survey {
  /** What counts; of an earlier round if `silent`. */
  best?: Answer;
  silent: boolean;
  /** The last of each node that has ever answered. */
  answers: Record<string, Answer>;
  /** Of the last round, by node. */
  misses: [string, unknown][];
}

const ANSWER_S = 4;
const PAUSE_MS = 2000;

/**
 * As `concordat status`: the first answer counts, unless that node is cut off. All nodes of this
 * gateway's institution are asked, for their backups; others only in need.
 */
async function round(before: Survey | undefined): Promise<Survey> {
  const { ledger, nodes } = visit();
  const fresh: Answer[] = [];
  const misses: Survey["misses"] = [];
  const decides = ({ status }: Answer) => status.health !== Health.NO_QUORUM;
  for (const own of [true, false]) {
    if (fresh.some(decides)) break;
    const asked = nodes.filter(
      ({ institution }) => (institution === nodes[0]?.institution) === own,
    );
    const ends = await Promise.allSettled(
      asked.map(({ name }) =>
        askOnce({ ledger, node: name, seconds: ANSWER_S }, Operator.method.status, { hours: true }),
      ),
    );
    for (const [index, end] of ends.entries()) {
      const node = asked[index]?.name ?? "";
      if (end.status === "rejected") misses.push([node, end.reason]);
      else fresh.push({ node, status: end.value, at: Date.now() });
    }
  }
  const answers = { ...before?.answers, ...Object.fromEntries(fresh.map((a) => [a.node, a])) };
  const best = fresh.find(decides) ?? fresh[0] ?? before?.best;
  return { best, silent: fresh.length === 0, answers, misses };
}

export function useSurvey(running: boolean): Survey | undefined {
  const [survey, setSurvey] = useState<Survey>();
  useEffect(() => {
    let wanted = running || survey === undefined;
    async function follow(): Promise<void> {
      for (let last = survey; wanted; wanted &&= running) {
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
