/** A view's key `dues`, and its function of that name. */
import { casesOf, type Dues, duesOf, inEuros, methodOf } from "../dues/answer";
import { visit } from "../shell/visit";
import type { Section } from "./format";
import type { Scope } from "./scope";

const asText = (value: unknown) => (value === undefined ? undefined : `${value}`);

/** `isOwn`: they are the reader's. */
export async function duesIn(
  scope: Scope,
  { dues: declared }: Section,
): Promise<(Dues & { isOwn: boolean }) | undefined> {
  if (declared === undefined) return undefined;
  const { schema, person } = scope.source;
  const party = asText(await scope.value(declared.party)) ?? person;
  const id = asText(await scope.value(declared.case));
  const dues = await duesOf(schema, { party, id }, () => scope.value(declared.balance));
  return dues && { ...dues, isOwn: party === visit().party };
}

/** Absent while the gateway cannot tell. */
export async function duesFunction({ source }: Scope, id: unknown) {
  const found = (await casesOf(source.schema, source.person))?.find((one) => one.id === id);
  if (found === undefined) return undefined;
  const { open_cents, overdue_cents = 0 } = found;
  return { open: inEuros(open_cents), overdue: inEuros(overdue_cents), method: methodOf(found) };
}
