/** Has the command do a job at a gateway's desk (docs/reference/job-api.md). */
import { base64Decode, base64Encode } from "@bufbuild/protobuf/wire";
import { type Ledger, Refused, Unavailable } from "concordat";
import { withEncoding } from "./encoding";
import type { Finding } from "./findings";
import { hex } from "./hex";
import { homeNodes, site } from "./site";
import { visit } from "./visit";
import { t, UserError } from "./words";

export interface Order {
  options?: Record<string, string>;
  files?: { role: string; file: File }[];
}

export interface Work {
  exit: number;
  output: string;
  messages: string;
  findings: Finding[];
  files: { name: string; content: Uint8Array }[];
}

/** No gateway that may be given the job can run it at present. */
export class JobUnavailable extends Unavailable {}

/** The job is for managers, and the visitor is none at this gateway. */
export class NotManager extends Refused {}

/** The job was stopped at the time limit, and would probably take as long again. */
class JobTimedOut extends UserError {}

/** By job and request. A screen's own refreshes must not start these again, but the visitor may. */
const timedOut = new Map<string, JobTimedOut>();
for (const event of ["click", "hashchange"]) addEventListener(event, () => timedOut.clear(), true);

const EXIT_UNKNOWN = 3;
/** Gateways run these only with the party's signature. */
const SIGNED_JOBS = ["invite", "directory-store", "directory-edit", "directory-forget"];

interface Call {
  job: string;
  body: string;
  /** A contract that names the caller as a signer, which makes her a manager. */
  managed: string | undefined;
}

async function signatureOf(
  { job, body }: Call,
  session: string | undefined,
): Promise<Record<string, string>> {
  const { signer } = visit();
  if (!SIGNED_JOBS.includes(job) || signer === undefined) return {};
  const utf8 = (text: string) => new TextEncoder().encode(text);
  const digest = hex(new Uint8Array(await crypto.subtle.digest("SHA-256", utf8(body))));
  const text = `concordat/job/v1\n${job}\n${session}\n${digest}\n`;
  return { "concordat-signature": hex(await signer.sign(utf8(text))) };
}

async function managedBy(party: string): Promise<string | undefined> {
  const schemas = party ? await visit().schemas() : [];
  return schemas.find(({ events }) =>
    events.some(({ signers }) => signers?.parties.includes(party)),
  )?.contract?.name;
}

/** A gateway, and the node that vouches for the caller there. */
interface Route {
  ledger: Ledger;
  node: string;
  gateway: string | undefined;
}

/** Those through other nodes come last, and only if one of the `errors` so far is an outage. */
async function* routes(nodes: string[], errors: unknown[]): AsyncGenerator<Route> {
  const { profile, failover } = site();
  const own = profile.nodes[0]?.name ?? "";
  for (const node of nodes) {
    const gateway = profile.nodes.find(({ name }) => name === node)?.gateway;
    yield { ledger: visit().ledger, node, gateway };
  }
  if (!nodes.includes(own) || !errors.some((one) => one instanceof Unavailable)) return;
  for (const { name, gateway } of failover)
    yield { ledger: await visit().failover(), node: name, gateway };
}

const isPassing = ({ status }: Response) => status === 429 || status >= 500;

/** Has the gateway check that the caller is a manager. Resolves to the reason if it could not. */
function proveManager(url: string, init: RequestInit): Promise<string | undefined> {
  const doubtOf = (got: Response) => (isPassing(got) ? `${url}: HTTP ${got.status}` : undefined);
  return fetch(url, init).then(doubtOf, String);
}

async function post(route: Route, call: Call, fresh = false) {
  const { ledger, node, gateway } = route;
  const { job, body, managed } = call;
  const away = (why: unknown) => new Unavailable(`${node}: ${why}`, "try again");
  const credentials = await ledger.headers(node, { fresh }).catch((error) => {
    // A node that has just come back may not have heard of a new key yet.
    throw error instanceof Refused && error.reason === "UNKNOWN_KEY" ? away(error.what) : error;
  });
  const init = { headers: credentials, credentials: "same-origin", redirect: "error" } as const;
  const doubt = managed && (await proveManager(`${gateway}/manager/${managed}`, init));
  const signature = await signatureOf(call, credentials["concordat-session"]);
  const headers = { "content-type": "application/json", ...credentials, ...signature };
  const response = await fetch(`${gateway}/desk/${job}`, {
    ...init,
    method: "POST",
    headers,
    body,
  }).catch((error) => Promise.reject(away(error)));
  const answer = await response.json().catch(() => ({}));
  if (response.ok && answer.exit === EXIT_UNKNOWN) throw away(answer.messages);
  if (response.ok && answer.exit !== undefined) return answer;
  const { reason, message = `HTTP ${response.status}` } = answer;
  if (reason === "SESSION_ENDED" && !fresh) return post(route, call, true);
  if (response.status === 404) throw new UserError(t("problem.no_desk"), { cause: message });
  if (response.status === 413) throw new Refused("TOO_LARGE", message, "send less");
  if (response.status === 504) throw new JobTimedOut(t("problem.timed_out"), { cause: message });
  // The command has crashed or cannot be started. Another gateway may do better, but waiting won't.
  if (answer.code === "internal" && !reason)
    throw new UserError(t("problem.other"), { cause: message });
  if (isPassing(response) || !reason) throw away(message);
  const remedy = `ask who runs ${gateway}`;
  // A person's own session is denied a job only if she is no manager.
  if (visit().party && response.status === 403 && reason === "DENIED")
    throw doubt ? away(doubt) : new NotManager(reason, message, remedy);
  throw new Refused(reason, message, remedy);
}

const answers = new Map<string, number>();

/** How often a gateway has done this job for the page. */
export const runCount = (job: string): number => answers.get(job) ?? 0;

async function run(
  job: string,
  { options = {}, files = [] }: Order,
  nodes: string[],
): Promise<Work> {
  const encoded = files.map(async ({ role, file }) => {
    const content = base64Encode(new Uint8Array(await file.arrayBuffer()));
    return { role, name: file.name, content };
  });
  const body = JSON.stringify({ options, files: await Promise.all(encoded) });
  const key = `${job} ${body}`;
  if (timedOut.has(key)) throw timedOut.get(key);
  const managed = await managedBy(visit().party);
  const until = performance.now() + 30_000;
  for (;;) {
    const errors: unknown[] = [];
    for await (const route of routes(nodes, errors)) {
      try {
        const work = await post(route, { job, body, managed });
        answers.set(job, runCount(job) + 1);
        const made: { name: string; content: string }[] = work.files ?? [];
        return {
          ...work,
          files: made.map((f) => ({ ...f, content: base64Decode(f.content) })),
        };
      } catch (error) {
        if (error instanceof JobTimedOut) {
          timedOut.set(key, error);
          throw error;
        }
        if (!(error instanceof Unavailable || error instanceof UserError)) throw error;
        errors.push(error);
      }
    }
    const away = errors.find((error) => error instanceof Unavailable);
    if (away === undefined) throw errors[0];
    if (performance.now() > until) throw new JobUnavailable(away.what, "try again");
    await new Promise((resolve) => setTimeout(resolve, 500));
  }
}

/**
 * Runs the job at the first of these nodes' gateways that can. A job's files, options and results
 * hold personal data, so by default it stays within the institution that served this page.
 */
export function desk(job: string, order: Order, where: { nodes?: string[] } = {}): Promise<Work> {
  const { nodes = homeNodes().map(({ name }) => name) } = where;
  return withEncoding(order, (encoded) => run(job, encoded, nodes));
}
