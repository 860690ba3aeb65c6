/** The visitor's mandates and cards. */
import type { Signer } from "concordat";
import { prepareUnsigned } from "../forms/trial";
import { contractsWith, type Deployed, rows, secretName } from "../proofs/contracts";
import { knownPeople, type Person } from "../shell/names";
import { orElse } from "../shell/outage";
import { isKindOf } from "../shell/presentation";
import { recall } from "../shell/store";
import { visit } from "../shell/visit";
import type { Pair } from "./formats";

const SLIP_REPLACED = "an identity slip is unknown or was replaced";

interface Attestation {
  id: string;
  type: string;
  issuer: string;
  holder: string;
  agent: string;
  parent?: string;
  from: string;
  until: string;
  state: "active" | "revoked";
  suspended?: boolean;
}

/** Only the browser that made a card has its text. */
export interface Stored extends Pair {
  text: string;
}

export interface Issued {
  id: string;
  hash: Uint8Array;
  holder_digest: string;
  agent_digest: string;
  made: Date;
  /** One of its two persons has a newer identity slip. */
  isOutdated?: boolean;
  stored?: Stored;
}

export interface Mandate extends Attestation, Deployed {
  cards: Issued[];
}

export async function mandatesIn(deployed: Deployed): Promise<Mandate[]> {
  const { contract, today } = deployed;
  const { party } = visit();
  const [all, issued, custody] = await Promise.all([
    rows<Attestation>(contract, "attestation"),
    rows<Issued>(contract, "card"),
    rows<{ holder: string; guardian: string; acts: boolean }>(contract, "custody"),
  ]);
  const cards = new Map<string, Issued[]>();
  for (const card of issued.sort((a, b) => +b.made - +a.made)) {
    cards.set(card.id, [...(cards.get(card.id) ?? []), card]);
  }
  const wards = custody.filter((one) => one.guardian === party && one.acts).map((c) => c.holder);
  const isOwn = (id: string) => all.some((one) => one.id === id && one.type === "own");
  const controls = ({ id, issuer, holder, parent }: Attestation) =>
    issuer === party || (wards.includes(holder) && isOwn(parent ?? id));
  return all
    .filter(({ state, from, until }) => state === "active" && from <= today && today <= until)
    .filter((one) => one.agent === party || (cards.has(one.id) && controls(one)))
    .map((one) => ({ ...one, ...deployed, cards: cards.get(one.id) ?? [] }));
}

/** An agent cannot read the holder's identity, so a dry run of making the card compares it. */
async function isOutdated(contract: string, card: Issued): Promise<boolean> {
  const { id, hash, holder_digest, agent_digest } = card;
  const args = { id, hash, holder_digest, agent_digest };
  const act = { contract, event: "make_card", args, signer: visit().signer as Signer };
  const { events } = await (await prepareUnsigned(act)).simulate();
  return events.some(({ outcome }) => outcome.text === SLIP_REPLACED);
}

/** Hers as agent, and those of others that have cards which she may cancel. */
export async function loadMandates(): Promise<Mandate[]> {
  const mandates = (await Promise.all((await contractsWith("make_card")).map(mandatesIn))).flat();
  const own = mandates.filter(({ agent }) => agent === visit().party);
  for (const { contract, cards } of own) {
    for (const card of cards) {
      // A failed dry run must not keep her from showing or cancelling a card.
      card.isOutdated = await isOutdated(contract, card).catch(orElse(false));
      if (!card.isOutdated) card.stored = await recall(secretName(card.hash));
    }
  }
  return mandates;
}

/** The lists of names usually belong to the care contracts. */
export async function loadPeople(): Promise<Person[]> {
  const names = (await visit().schemas()).map(({ contract }) => contract?.name ?? "");
  const listed = names.filter((name) => isKindOf("care", name) || isKindOf("mandates", name));
  const people = await Promise.all(listed.map((name) => knownPeople(name).catch(() => [])));
  return [...new Map(people.flat().map((person) => [person.party, person])).values()];
}
