/** The texts in the QR codes of identity slips and cards (docs/reference/credentials.md). */
import { base64Decode, base64Encode } from "@bufbuild/protobuf/wire";
import { type Claims, digestOf, readDisclosure } from "../proofs/token";

export interface Identity {
  name: string;
  birthdate?: string;
}

/** The name's disclosure comes first. */
export interface Slip extends Identity {
  party: string;
  disclosures: string[];
}

export interface CardText {
  secret: Uint8Array;
  disclosures: string[];
}

export type Pair = Record<"represented" | "representative", Identity>;

const SLIP = /^concordat-identity:1:([^~]{1,64})((?:~[\w-]{1,600}){1,2})~$/;
const CARD = /^concordat-card:1:([\w-]{22})((?:~[\w-]{1,600}){0,8})~$/;

export const writeSlip = ({ party, disclosures }: Slip): string =>
  `concordat-identity:1:${[party, ...disclosures].join("~")}~`;

export const writeCard = ({ secret, disclosures }: CardText): string =>
  `concordat-card:1:${[base64Encode(secret, "url"), ...disclosures].join("~")}~`;

/** Nothing if the name is missing, or a claim is malformed or repeated. */
function identityOf(disclosures: string[]): Identity | undefined {
  const claims = new Map(disclosures.map(readDisclosure).filter((one) => one !== undefined));
  const [name, birthdate] = [claims.get("name"), claims.get("birthdate")];
  const isDay = birthdate === undefined || !Number.isNaN(Date.parse(`${birthdate}T00:00:00Z`));
  return name && isDay && claims.size === disclosures.length ? { name, birthdate } : undefined;
}

export function readSlip(text: string): Slip | undefined {
  const [, party, rest = ""] = SLIP.exec(text) ?? [];
  const disclosures = rest.split("~").slice(1);
  const identity = identityOf(disclosures);
  return party && identity ? { party, disclosures, ...identity } : undefined;
}

export function readCard(text: string): CardText | undefined {
  const [, secret, rest = ""] = CARD.exec(text) ?? [];
  if (secret === undefined) return undefined;
  return { secret: base64Decode(secret), disclosures: rest.split("~").slice(1) };
}

/** Nothing unless the claims refer to every disclosure exactly once, and both names are there. */
export async function disclose(claims: Claims, disclosures: string[]): Promise<Pair | undefined> {
  const digests = await Promise.all(disclosures.map(digestOf));
  const sides = [claims.represented, claims.representative].map((side) => {
    const listed = (side as Claims | undefined)?._sd;
    return disclosures.filter((_, at) => Array.isArray(listed) && listed.includes(digests[at]));
  });
  const once = (one: string) => sides.flat().filter((other) => other === one).length === 1;
  const [represented, representative] = sides.map(identityOf);
  if (!represented || !representative || !disclosures.every(once)) return undefined;
  return { represented, representative };
}
