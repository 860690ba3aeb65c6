/** Registers invitation codes with an officer's key, as `concordat party invite` does. */

import { NotFound, OthersData, Refused, Rejected, type Request, type Signer } from "concordat";
import type { Values } from "../directory/fields";
import { showPerson } from "../directory/person";
import { translatedMessages } from "../directory/store";
import { newCode } from "../entry/code";
import { attributesOf, bytesOfKey, heldKeys, KEYS_MAX, SPARE_KEYS } from "../entry/registry";
import { isCommunity } from "../my/shapes";
import { nextExpiry } from "../outbox/clock";
import { href } from "../shell/address";
import { csv } from "../shell/csv";
import { desk, NotManager, type Order } from "../shell/desk";
import { atThisGateway, type Person } from "../shell/names";
import { institution, site } from "../shell/site";
import { isKeyRefused, visit } from "../shell/visit";
import { language, t, UserError } from "../shell/words";
import { hasRegistrar, type Obstacle } from "./registrar";

export interface Invitation extends Person {
  email?: string | undefined;
  /** As the people list has it. */
  language?: string | undefined;
  code?: string;
  /** The code's public key, once it may have reached the registrar. */
  key?: string;
  obstacle?: Obstacle;
  /** The last whole day on which the code works, as YYYY-MM-DD. */
  lastDay?: string | undefined;
  /** Kept while its outcome is unknown, so that a retry registers the same code. */
  request?: Request;
  /** `taken`: the party exists already, or belongs to another institution. */
  state?: "invited" | "taken" | "revoked";
}

export interface Mailing {
  /** `new` skips registered parties, `extra` adds a key, `lost` also revokes all others. */
  mode: "new" | "extra" | "lost" | "revoke";
  invitations: Invitation[];
  /** The postal addresses; without a file, the visitor's stored list for the contract. */
  people?: File;
  contract?: string;
  /** The contract in whose stored list the registrar finds them. Without it, an officer signs. */
  registrar?: string | undefined;
  /** The registrar also replaces a code that is valid and unused. */
  replaces?: boolean;
}

/** To one person of the visitor's stored list. */
export function mailingTo(contract: string, person: Invitation): Mailing {
  const registrar = hasRegistrar() ? contract : undefined;
  return { mode: "new", invitations: [person], contract, registrar, replaces: true };
}

const VALID_DAYS = 30;
const DAY_S = 86_400;
const NAME_TAKEN_CLAUSES = ["2.1", "2.4"];

/** Undefined for a free name, and for a party whose keys the visitor may not list. */
export async function keysOf(party: string): Promise<string[] | undefined> {
  // Only a token lists another party's keys, and a denied attempt would enter the security log.
  if (visit().signer && party !== visit().party) return undefined;
  try {
    return (await heldKeys(visit().ledger, party)).keys.map(({ text }) => text);
  } catch (error) {
    if (error instanceof NotFound || error instanceof OthersData) return undefined;
    throw error;
  }
}

async function prepare(officer: Signer, action: string, party: string, key: string, more = {}) {
  const { ledger } = visit();
  const args = { party, key: bytesOfKey(key), ...more };
  const options = { as: officer.party, signers: [officer], notAfter: await nextExpiry(ledger) };
  return ledger.prepare("ledger", action, args, options);
}

export const revokes = (mode: Mailing["mode"]) => mode === "lost" || mode === "revoke";

async function register(one: Invitation, mode: Mailing["mode"], officer: Signer) {
  const { party } = one;
  if (one.request === undefined) {
    const keys = await keysOf(party);
    if (keys && mode === "new") return "taken";
    if (keys && mode === "extra" && keys.length + SPARE_KEYS > KEYS_MAX) {
      throw new UserError(t("invite.full"));
    }
    for (const key of (revokes(mode) && keys) || []) {
      await (await prepare(officer, "key_revoke", party, key)).send();
    }
    // Whoever has the phone may have added a key meanwhile.
    if (revokes(mode) && keys?.length) return register(one, mode, officer);
    if (mode === "revoke") return keys ? "revoked" : "taken";
    const { code, signer } = await newCode("once", party);
    one.code = code;
    const lifetime = { purpose: "invitation", seconds: (VALID_DAYS + 1) * DAY_S } as const;
    const attributes = await attributesOf(visit().ledger, lifetime);
    one.lastDay = new Date((Number(attributes.expires) - DAY_S) * 1000).toLocaleDateString("sv");
    const action = keys ? "key_add" : "party_add";
    one.request = await prepare(officer, action, party, signer.publicText, attributes);
  }
  await one.request.send();
  return "invited";
}

/** Sets the invitation's state. After an error it can be called again. */
export async function issue(one: Invitation, mode: Mailing["mode"], officer: Signer) {
  try {
    one.state = await register(one, mode, officer);
  } catch (cause) {
    if (cause instanceof Refused || cause instanceof Rejected) one.request = undefined;
    if (isKeyRefused(cause) || (cause instanceof Refused && cause.reason === "NOT_A_SIGNER")) {
      throw new UserError(t("invite.wrong_key"), { cause });
    }
    const clause = cause instanceof Rejected ? cause.done.outcomes[0]?.clause : undefined;
    if (!NAME_TAKEN_CLAUSES.includes(clause ?? "")) throw cause;
    one.state = "taken";
  }
}

export const invited = ({ invitations }: Mailing) =>
  invitations.filter(({ state }) => state === "invited");

export const addressOf = ({ party, code = "" }: Invitation) =>
  `${site().publicUrl}/${href("join", party, code)}`;

export const senderName = () => institution().name ?? site().profile.nodes[0]?.institution ?? "";

/** In the format of `concordat party invite-all`. */
export function codesOf(mailing: Mailing): string {
  const expires = invited(mailing).some(({ lastDay }) => lastDay) ? ["expires"] : [];
  const rows = invited(mailing).map(({ party, name, code = "", lastDay }) => [
    party,
    name,
    code,
    addressOf({ party, name, code }),
    ...(lastDay ? [lastDay] : []),
  ]);
  return csv([["party", "name", "code", "address", ...expires], ...rows]);
}

async function run(job: string, order: Order, role: string, source: Partial<Mailing>) {
  const { people, contract } = source;
  const options = { ...order.options, ...(contract ? { contract } : {}) };
  const files = [...(order.files ?? []), ...(people ? [{ role, file: people }] : [])];
  const work = await desk(job, { options, files }, atThisGateway());
  if (work.exit === 0) return work;
  throw new UserError(
    t("directory.refused", { why: (await translatedMessages(work)).join(" · ") }),
  );
}

export async function readList(source: Pick<Mailing, "people" | "contract">): Promise<Mailing> {
  const { output } = await run("directory-check", {}, "list", source);
  const { people }: { people: (Person & { role: boolean })[] } = JSON.parse(output);
  const registrar = hasRegistrar() && !source.people ? source.contract : undefined;
  return { ...source, mode: "new", invitations: people.filter(({ role }) => !role), registrar };
}

/** An energy community writes in its own name, whoever runs the gateway. */
async function senderOf({ contract }: Mailing): Promise<string[]> {
  const schema = (await visit().schemas()).find((one) => one.contract?.name === contract);
  const own =
    contract && schema && isCommunity(schema) && (await showPerson(contract, visit().party));
  const { name, address, street, postcode, city } = own ? own.fields : ({} as Values);
  if (!name) return [senderName(), ...(institution().address ?? "").split(/\n|, /)];
  return [name, address ?? "", street ?? "", [postcode, city].filter(Boolean).join(" ")];
}

/** PDF files with one letter per page. */
export async function lettersOf(mailing: Mailing) {
  const from = (await senderOf(mailing)).filter(Boolean).join("\n");
  const files = [{ role: "codes", file: new File([codesOf(mailing)], "invitation-codes.csv") }];
  const order = { options: { from, lang: language() }, files };
  const work = await run("invitation-letters", order, "people", mailing).catch((cause) => {
    throw cause instanceof NotManager ? new UserError(t("invite.no_letters"), { cause }) : cause;
  });
  return work.files;
}
