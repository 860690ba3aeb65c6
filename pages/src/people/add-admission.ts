/** How each application admits a person: as its presentation file declares, or by her meters. */
import { formOf } from "../cases/event-action";
import { todayIn } from "../community/calendar";
import { type Community, communitiesOf } from "../community/contract";
import { membershipOf } from "../community/member-record";
import {
  type MeterRow,
  memberPrefix,
  meterFields,
  meterRequests,
  meterRows,
} from "../community/new-meters";
import type { Shape, Values } from "../forms/draft";
import { trial } from "../forms/trial";
import type { Unsigned } from "../outbox/requests";
import { hex } from "../shell/hex";
import { hasDirectory } from "../shell/names";
import { admissionDeclaredBy } from "../shell/presentation";
import { rejectionText } from "../shell/problem";
import { visit } from "../shell/visit";
import { t, UserError } from "../shell/words";
import type { DeclaredAdmission } from "../view/format";
import { type Office, offices } from "../view/offices";
import { Scope } from "../view/scope";
import { Source } from "../view/source";
import { textOf } from "../view/values";

export interface Tried {
  /** Further cells of her row in the list. */
  columns: Record<string, string>;
  meters: MeterRow[];
  requests: Unsigned[];
}

export interface Admission {
  /** False if being in the list is all that the application needs. */
  isRecorded: boolean;
  /** Of her party, before the number. With it, she cannot bring a party of her own. */
  prefix?: string;
  /** An event for which the visitor may ask the node whether a name is in use. */
  event: string;
  form(party: string): Promise<{ fields: Shape[]; given: Values }>;
  /** Records nothing. Throws UserError if the contract would reject her. */
  attempt(party: string, values: Values): Promise<Tried>;
  isAdmitted(party: string): Promise<boolean>;
  hasMeter?(party: string, row: MeterRow): Promise<boolean>;
}

function ofCommunity({ schema }: Office, of: Community): Admission {
  return {
    isRecorded: true,
    prefix: memberPrefix(of),
    event: "admit",
    form: async () => ({ fields: meterFields(of, schema), given: { since: todayIn(of) } }),
    async attempt(party, values) {
      const meters = meterRows(values);
      return { columns: {}, meters, requests: await meterRequests(of, party, meters) };
    },
    isAdmitted: async (party) => (await membershipOf(schema, party)) !== undefined,
    async hasMeter(party, row) {
      const events = (await meterRequests(of, party, [row])).flatMap((one) => one.events);
      return !events.some(({ action }) => action === "admit");
    },
  };
}

async function requestOf(contract: string, event: string, batch: Values[]): Promise<Unsigned> {
  const { signer, party } = visit();
  if (signer === undefined) throw new UserError(t("forms.no_key"));
  const { told } = await trial({ contract, event, batch, args: batch[0] ?? {}, signer });
  if (told && told.end !== "accepted") {
    throw new UserError(t("adding.rejected", { why: rejectionText(told) }));
  }
  return {
    id: hex(crypto.getRandomValues(new Uint8Array(16))),
    as: party,
    atomic: batch.length > 1,
    events: batch.map((args) => ({ contract, action: event, args })),
  };
}

function signedAlone({ schema }: Office): string[] {
  const isHers = (parties: string[] = []) => parties.length === 1 && parties[0] === visit().party;
  return schema.events.filter(({ signers }) => isHers(signers?.parties)).map(({ name }) => name);
}

function ofDeclaration(office: Office, action: DeclaredAdmission): Admission {
  const scopeOf = (person: string) => new Scope(new Source(office.schema)).with({ person });
  const formFor = (party: string) => formOf({ scope: scopeOf(party), action, name: "" });
  const { event, admitted } = action;
  return {
    isRecorded: event !== undefined,
    event: event ?? signedAlone(office)[0] ?? "",
    async form(party) {
      const { plan, given } = await formFor(party);
      return { fields: plan.typed, given };
    },
    async attempt(party, form) {
      const cells = Object.entries(await scopeOf(party).with({ form }).record(action.columns));
      const filled = cells.flatMap(([column, value]) => (value ? [[column, textOf(value)]] : []));
      const batch = event && (await (await formFor(party)).plan.expand(form));
      const requests = event && batch ? [await requestOf(office.contract, event, batch)] : [];
      return { columns: Object.fromEntries(filled), meters: [], requests };
    },
    isAdmitted: async (party) => admitted === undefined || scopeOf(party).holds(admitted),
  };
}

/** Undefined unless the visitor can add people to that contract. */
export async function admissionOf(office: Office): Promise<Admission | undefined> {
  if (!hasDirectory()) return undefined;
  const community = (await communitiesOf(visit())).find(({ name }) => name === office.contract);
  if (community) {
    return community.organiser === visit().party ? ofCommunity(office, community) : undefined;
  }
  const action = admissionDeclaredBy(office.contract) as DeclaredAdmission | undefined;
  const signed = signedAlone(office);
  if (!action || !(action.event ? signed.includes(action.event) : signed.length > 0)) {
    return undefined;
  }
  const applies = await new Scope(new Source(office.schema)).holds(action.if);
  return applies ? ofDeclaration(office, action) : undefined;
}

/** The contracts to which the visitor can add a person. */
export async function officesThatAdd(): Promise<Office[]> {
  const all = await offices();
  const admissions = await Promise.all(all.map(admissionOf));
  return all.filter((_, at) => admissions[at]);
}
