/** Who is signed in, and her way to the ledger. */

import {
  Ledger,
  type Profile,
  Refused,
  type Signer,
  Unavailable,
  WebCryptoSigner,
} from "concordat";
import { type Contract, Contracts, type SchemaReply } from "concordat/proto/contracts";
import { Operator } from "concordat/proto/operator";
import { askOnce, NoGateway } from "./once";
import { outageIfSlow } from "./outage";
import { matchPresentations } from "./presentation";
import { homeNodes, type Place, site } from "./site";
import { canKeep, forget, keep, recall } from "./store";
import { storageScope, tabStorage } from "./web-storage";

/** On a contract version's last day, how long its roles are taken as current. */
const LAST_DAY_REFRESH_MS = 60_000;

/** A party by its key, or staff by a token; `abroad`: other institutions' gateways may see it. */
export type Identity = KeyIdentity | { token: string; abroad: boolean };

export interface KeyIdentity {
  signer: WebCryptoSigner;
  /** The id of the credential from which the key was derived. */
  passkey?: ArrayBuffer;
}

/** The store's record of who is signed in. */
export interface Visitor {
  party: string;
  keys: CryptoKeyPair;
  passkey?: ArrayBuffer;
  /** Of a sign-in by passkey, in milliseconds. */
  expires?: number;
  /** Missing in the records of release 0.4 and earlier. */
  place?: Place;
}

/** The visitors of all of a site's ledgers are in the first one's store, where each finds them. */
export const visitorName = (scope = storageScope()) => (scope ? `visitor/${scope}` : "visitor");

export const forgetVisitor = (scope = storageScope()) => forget(visitorName(scope), "");

/** A working day at a till. */
export const PASSKEY_VISIT_MS = 12 * 3_600_000;

export async function storedVisitor(scope = storageScope()): Promise<Visitor | undefined> {
  const visitor = await recall<Visitor>(visitorName(scope), "");
  if (Date.now() < (visitor?.expires ?? Infinity)) return visitor;
  await forgetVisitor(scope);
  return undefined;
}

export async function keepVisitor({ signer, passkey }: KeyIdentity, place: Place) {
  const expires = passkey && Date.now() + PASSKEY_VISIT_MS;
  const visitor: Visitor = { party: signer.party, keys: signer.keys, passkey, expires, place };
  await keep(visitorName(place.scope), visitor, "");
  return visitor;
}

/** Before its public half, the name in the store of a key that this browser has made. */
export const OWN = "own/";

/** Who has seen a token can use it, so it stays with its institution. A session is of one node. */
function profileOf(identity: Identity): Profile {
  const { profile } = site();
  if ("signer" in identity || identity.abroad) return profile;
  return { ...profile, nodes: homeNodes() };
}

function optionsOf(identity: Identity): { signer: Signer } | { token: string } {
  return "signer" in identity ? { signer: identity.signer } : { token: identity.token };
}

export class Visit {
  readonly signer: Signer | undefined;
  /** Empty for staff. */
  readonly party: string;
  /** Those whose gateways she may call; this page's first. */
  readonly nodes: Profile["nodes"];
  /** In milliseconds. */
  expires = Infinity;
  readonly #others: Ledger[] = [];
  #failover: Promise<Ledger> | undefined;
  #schemas: Promise<SchemaReply[]> | undefined;
  #schemasExpire = Infinity;
  #versionsSeen = 0;

  private constructor(
    readonly identity: Identity,
    readonly ledger: Ledger,
  ) {
    this.signer = "signer" in identity ? identity.signer : undefined;
    this.party = this.signer?.party ?? "";
    this.nodes = profileOf(identity).nodes;
  }

  static async open(identity: Identity): Promise<Visit> {
    const options = { ...optionsOf(identity), batch: true };
    return new Visit(identity, await Ledger.open(profileOf(identity), options));
  }

  /** A ledger that asks this node alone. It ends with the visit. */
  async at(node: string, timeout = 5): Promise<Ledger> {
    const profile = { ...site().profile, nodes: this.nodes.filter(({ name }) => name === node) };
    const ledger = await Ledger.open(profile, { ...optionsOf(this.identity), timeout });
    this.#others.push(ledger);
    return ledger;
  }

  /** A ledger that asks other nodes through this page's gateway. It ends with the visit. */
  failover(): Promise<Ledger> {
    const profile = { ...site().profile, nodes: site().failover };
    this.#failover ??= Ledger.open(profile, optionsOf(this.identity)).then((ledger) => {
      this.#others.push(ledger);
      return ledger;
    });
    return this.#failover;
  }

  /**
   * Throws unless this page's gateway takes the token. Others need not know it, and its node need
   * not answer: an operator comes just then.
   */
  async checkToken(): Promise<void> {
    const node = site().profile.nodes[0]?.name ?? "";
    await askOnce({ ledger: this.ledger, node, seconds: 10 }, Operator.method.status, {}).catch(
      (error) => {
        if (error instanceof NoGateway || !(error instanceof Unavailable)) throw error;
      },
    );
  }

  /** Every version of every contract. */
  async contracts(): Promise<Contract[]> {
    const all: Contract[] = [];
    let pageToken: Uint8Array = new Uint8Array();
    do {
      const page = await this.ledger.call(Contracts.method.list, { pageToken });
      all.push(...page.contracts);
      pageToken = page.nextPageToken;
    } while (pageToken.length > 0);
    return all;
  }

  /** Of all contracts, as they were when somebody first asked in this visit, until a version ends
   * or a deployment is noticed. */
  schemas(): Promise<SchemaReply[]> {
    if (Date.now() > this.#schemasExpire)
      [this.#schemas, this.#schemasExpire] = [undefined, Infinity];
    this.#schemas ??= this.#askSchemas().catch((error) => {
      this.#schemas = undefined;
      throw error;
    });
    return this.#schemas;
  }

  /** Forgets the schemas if a contract or a version has been deployed since they were read. */
  async noticeDeployments(): Promise<void> {
    if (this.#schemas === undefined) return;
    const [schemas, versions] = await Promise.all([this.#schemas, this.contracts()]);
    const isKnown = ({ name, version }: Contract) =>
      schemas.some((one) => one.contract?.name === name && one.latestVersion >= version);
    if (versions.length > this.#versionsSeen && !versions.every(isKnown)) this.#schemas = undefined;
    this.#versionsSeen = versions.length;
  }

  async #askSchemas(): Promise<SchemaReply[]> {
    const schemas = await this.ledger.schemas();
    schemas.forEach(matchPresentations);
    const daysLeft = Math.min(
      ...schemas.map(({ untilOpt, today }) => (untilOpt.value ?? Infinity) - today),
    );
    this.#schemasExpire = Date.now() + Math.max((daysLeft - 1) * 86_400_000, LAST_DAY_REFRESH_MS);
    return schemas;
  }

  close(): void {
    for (const ledger of [this.ledger, ...this.#others]) ledger.close();
  }

  /** Also ends her sessions at the nodes. */
  async signOut(): Promise<void> {
    await Promise.all([this.ledger, ...this.#others].map((ledger) => ledger.signOut()));
  }
}

let current: Visit | undefined;
let ended: unknown;

function become(next: Visit | undefined, why?: unknown): void {
  if (next) current?.close();
  else void current?.signOut();
  [current, ended] = [next, why];
  dispatchEvent(new Event("visit"));
}

export function currentVisit(): Visit | undefined {
  return current;
}

/** For what is shown only to somebody who is signed in. */
export function visit(): Visit {
  if (current === undefined) throw new Error("nobody is signed in");
  return current;
}

/** The refusal that has ended the last visit, if one has. */
export function whyEnded(): unknown {
  return ended;
}

/** Throws if the nodes do not know her. A key stays until she signs out, a token with the tab. */
export async function signIn(identity: Identity): Promise<void> {
  const next = await Visit.open(identity);
  await outageIfSlow<unknown>(next.signer ? next.ledger.status() : next.checkToken()).catch(
    (error) => {
      next.close();
      throw error;
    },
  );
  if ("token" in identity) {
    tabStorage.setItem("token", JSON.stringify(identity));
  } else {
    tabStorage.removeItem("token");
    next.expires = (await keepVisitor(identity, site().place)).expires ?? Infinity;
  }
  become(next);
}

/** A key that this browser has made stays in it, unless it is revoked. */
export async function signOut(why?: unknown): Promise<void> {
  const identity = current?.identity;
  if (identity && "signer" in identity) {
    // Another tab may have replaced this key by a passkey, and revoked it.
    const isReplaced = isKeyRefused(why) && !identity.passkey && (await storedVisitor())?.passkey;
    if (isReplaced) return resume();
    await forgetVisitor();
    const revoked = why instanceof Refused && why.reason === "KEY_REVOKED";
    if (revoked) await forget(OWN + identity.signer.publicText);
  }
  tabStorage.removeItem("token");
  become(undefined, why);
}

/** Goes on as who was signed in, without asking a node: one may come to see why none answers. */
export async function resume(): Promise<void> {
  if (site().staff) return become(await Visit.open({ token: "set-by-the-proxy", abroad: false }));
  const token = tabStorage.getItem("token");
  if (token) return become(await Visit.open(JSON.parse(token)));
  const kept = (await canKeep()) ? await storedVisitor() : undefined;
  if (kept) await resumeAs(kept);
}

export async function resumeAs(kept: Visitor): Promise<void> {
  const signer = await WebCryptoSigner.from(kept.party, kept.keys);
  const next = await Visit.open({ signer, passkey: kept.passkey });
  next.expires = kept.expires ?? Infinity;
  become(next);
}

/** The site requires a passkey, and she has come with another key. */
export function lacksPasskey(visit: Visit | undefined): boolean {
  const identity = visit?.identity;
  return !!identity && "signer" in identity && !identity.passkey && site().signIn.require_passkey;
}

export function isKeyRefused(error: unknown): boolean {
  return error instanceof Refused && ["KEY_REVOKED", "UNKNOWN_KEY"].includes(error.reason);
}
