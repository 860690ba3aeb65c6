/** Asks every gateway for a credential, and counts the institutions that agree. */
import { fetchJson, site } from "../shell/site";
import { type Claims, type Expected, verifyToken } from "./token";

export const MANDATE = { job: "credential", vct: "urn:concordat:mandate:1" };
export const DOCUMENT = { job: "document-status", vct: "urn:concordat:document:1" };
type Kind = typeof MANDATE;

const METADATA = ".well-known/jwt-vc-issuer";
const TIMEOUT_MS = 30_000;
const RETRY_MS = 1000;
/** How long a majority waits for the other institutions. */
const GRACE_MS = 1500;
/** No ledger has fewer, whatever a profile lists. */
const INSTITUTIONS_MIN = 3;

interface Metadata {
  issuer: string;
  jwks: { keys: Expected["keys"] };
  contracts: Record<string, string[]>;
  institutions: number;
}

interface Question extends Kind {
  contract: string;
  options: Record<string, string>;
  sub: string;
}

/** Without a token, the institution says no. */
interface Vote {
  institution: string;
  token?: string;
  claims?: Claims;
}

export interface Confirmed {
  is: "confirmed";
  claims: Claims;
  /** By institution. */
  tokens: Map<string, string>;
  total: number;
  time: Date;
}

export type Tally = Confirmed | { is: "denied" } | { is: "undecided" };

export const isOffered = ({ job }: Kind): boolean => site().desk.includes(job);

let own: Metadata | undefined;

/** Kept, so that a page that is open goes on working while its own gateway is down. */
async function ownMetadata(): Promise<Metadata> {
  own ??= await fetchJson<Metadata>(METADATA);
  return own;
}

export async function checkedContracts(kind: Kind): Promise<string[]> {
  return isOffered(kind) ? ((await ownMetadata()).contracts[kind.vct] ?? []) : [];
}

async function request<T>(url: string, init: RequestInit): Promise<T> {
  for (;;) {
    const response = await fetch(url, { ...init, credentials: "omit" });
    if (response.ok) return response.json();
    if (response.status !== 429) throw new Error(`${url}: HTTP ${response.status}`);
    await new Promise((resolve) => setTimeout(resolve, RETRY_MS));
  }
}

async function ask(gateway: string, question: Question, signal: AbortSignal) {
  const { job, vct, contract, options, sub } = question;
  const { credential: token } = await request<{ credential: string | null }>(
    `${gateway}/desk/${job}`,
    {
      method: "POST",
      headers: { "content-type": "application/json" },
      body: JSON.stringify({ options: { contract, ...options } }),
      signal,
    },
  );
  if (token === null) return {};
  const { issuer, jwks } = await request<Metadata>(`${gateway}/${METADATA}`, { signal });
  const claims = { iss: issuer, vct, ledger: site().profile.ledger_id, contract, sub };
  return { token, claims: await verifyToken(token, { keys: jwks.keys, claims }) };
}

function count(votes: Vote[], total: number): Tally {
  const said = ({ claims }: Vote) => JSON.stringify({ ...claims, iss: 0, iat: 0, exp: 0 });
  for (const vote of votes) {
    const alike = votes.filter((other) => said(other) === said(vote));
    const tokens = new Map(alike.map(({ institution, token = "" }) => [institution, token]));
    if (2 * tokens.size <= total) continue;
    const { claims } = vote;
    return claims ? { is: "confirmed", claims, tokens, total, time: new Date() } : { is: "denied" };
  }
  return { is: "undecided" };
}

/** A gateway that is down, or whose token does not verify, abstains. */
export async function poll(question: Question): Promise<Tally> {
  const total = Math.max((await ownMetadata()).institutions, INSTITUTIONS_MIN);
  const votes: Vote[] = [];
  const stop = new AbortController();
  setTimeout(() => stop.abort(), TIMEOUT_MS);
  await Promise.allSettled(
    site().profile.nodes.map(async ({ institution = "", gateway = "" }) => {
      votes.push({
        institution,
        ...(await ask(gateway.replace(/\/$/, ""), question, stop.signal)),
      });
      if (count(votes, total).is !== "undecided") setTimeout(() => stop.abort(), GRACE_MS);
    }),
  );
  return count(votes, total);
}
