/** Calls the public ballot jobs, without a session or cookies. It also runs in Node. */
const TIMEOUT_MS = 30_000;
const RETRY_MS = 1000;
/** No ledger has fewer, whatever a profile lists. */
const INSTITUTIONS_MIN = 3;

export interface Gateway {
  institution?: string;
  gateway?: string;
}

interface Answer {
  refused?: string;
  message?: string;
}

export class Refusal extends Error {
  readonly reason: string;

  constructor({ refused = "", message }: Answer) {
    super(message);
    this.reason = refused;
  }
}

async function call({ gateway = "" }: Gateway, job: string, request: object): Promise<Answer> {
  const signal = AbortSignal.timeout(TIMEOUT_MS);
  for (;;) {
    const response = await fetch(`${gateway.replace(/\/$/, "")}/desk/${job}`, {
      method: "POST",
      headers: { "content-type": "application/json" },
      body: JSON.stringify(request),
      credentials: "omit",
      signal,
    });
    if (response.ok) return response.json();
    if (response.status !== 429) throw new Error(`${gateway}: HTTP ${response.status}`);
    await new Promise((resolve) => setTimeout(resolve, RETRY_MS));
  }
}

/** Tries the gateways in turn, also after a refusal: one of them must not lock a voter out. */
export async function askAny<T>(gateways: Gateway[], job: string, request: object): Promise<T> {
  const errors: unknown[] = [];
  for (const gateway of gateways) {
    try {
      const answer = await call(gateway, job, request);
      if (answer.refused === undefined) return answer as T;
      errors.push(new Refusal(answer));
    } catch (error) {
      errors.push(error);
    }
  }
  // A gateway that did not answer may have taken the ballot.
  throw errors.find((error) => !(error instanceof Refusal)) ?? errors[0];
}

/** The status that a majority of the institutions gives, apart from running counts. */
export async function askMajority<T>(gateways: Gateway[], request: object): Promise<T> {
  const institutions = new Set(gateways.map(({ institution }) => institution));
  const total = Math.max(institutions.size, INSTITUTIONS_MIN);
  const supporters = new Map<string, Set<unknown>>();
  const agreed = await Promise.any(
    gateways.map(async (gateway) => {
      const answer = await call(gateway, "ballot-status", request);
      const said = JSON.stringify({ ...answer, ballots: 0, turnout: 0 });
      const alike = (supporters.get(said) ?? new Set()).add(gateway.institution);
      supporters.set(said, alike);
      if (2 * alike.size <= total) throw new Error(`${gateway.gateway} is in a minority`);
      return answer;
    }),
  );
  if (agreed.refused !== undefined) throw new Refusal(agreed);
  return agreed as T;
}
