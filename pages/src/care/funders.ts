/** Who funds care. Office and city review jointly; a funder with a row in the register works alone. */
import type { SchemaReply } from "concordat/proto/contracts";
import { APPROVALS } from "../documents/entitlements";
import { headerParties } from "../shell/roles";
import { visit } from "../shell/visit";
import { type Scheme, scheme } from "./contracts";
import { type Award, rows, rowsIfDeclared, type Standing } from "./rows";

export async function funderRow({ office }: Scheme, who: string) {
  return (await rowsIfDeclared<{ followed_by?: string }>(office, "funder", [who]))[0];
}

export async function worksAlone(of: Scheme, care: SchemaReply, funder: string): Promise<boolean> {
  const [{ office, city }, row] = await Promise.all([headerParties(care), funderRow(of, funder)]);
  if (office === city) return true;
  return !!(row?.followed_by ? await funderRow(of, row.followed_by) : row);
}

async function documentsSchema(): Promise<SchemaReply | undefined> {
  return (await visit().schemas()).find(({ contract }) => contract?.name === scheme().documents);
}

/** The office keeps the events for agreements that earlier versions have. */
export async function isApprovingOffice(): Promise<boolean> {
  const agree = (await documentsSchema())?.events.find(({ name }) => name === "agree");
  return !!agree?.signers?.parties.includes(visit().party);
}

/** The funders with which the visitor can share an agreement. */
export async function otherApprovers(): Promise<string[]> {
  const documents = await documentsSchema();
  if (documents === undefined) return [];
  const [issuers, { office = "" }] = await Promise.all([
    rows<{ who: string }>(scheme().documents, "issuer", [APPROVALS]),
    headerParties(documents),
  ]);
  const all = new Set([office, ...issuers.map(({ who }) => who)]);
  return [...all].filter((who) => who !== visit().party);
}

/** Who would approve a new agreement of this holder. */
export async function approversFor(holder: string, standing: Standing): Promise<string[]> {
  const documents = await documentsSchema();
  if (documents === undefined) return [];
  const [awards, issuers, roles, { office = "" }] = await Promise.all([
    rows<Award>(scheme().care, "awarded", [holder]),
    rows<{ who: string; from: string; until: string }>(scheme().documents, "issuer", [APPROVALS]),
    headerParties(standing.schema),
    headerParties(documents),
  ]);
  const { today } = standing;
  const entitled = issuers.filter(({ from, until }) => from <= today && today < until);
  const all = await Promise.all(
    awards.map(async ({ id, funder, role }) => {
      const [budget] = await rows<{ before: string }>(scheme().care, "budget", [id]);
      const now = role ? roles[role] : ((await funderRow(scheme(), funder))?.followed_by ?? funder);
      const approver = entitled.find(({ who }) => who === now)?.who ?? office;
      return { approver, isOver: !budget || budget.before <= today };
    }),
  );
  const running = all.filter(({ isOver }) => !isOver);
  return [...new Set((running.length > 0 ? running : all).map(({ approver }) => approver))];
}
