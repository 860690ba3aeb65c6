/** The meters that one member brings. They are admitted as a member list with only her rows. */
import type { Amount } from "concordat";
import type { SchemaReply } from "concordat/proto/contracts";
import { type Shape, shapeOf, type Values } from "../forms/draft";
import { filesOf, runJob } from "../jobs/job";
import { insist, type Unsigned } from "../outbox/requests";
import { csv } from "../shell/csv";
import { loadMessages, translate } from "../shell/messages";
import { visit } from "../shell/visit";
import { t, UserError } from "../shell/words";
import type { ListArgs } from "./changes";
import type { Community } from "./contract";

/** Her row of the member list, by the headings of docs/reference/people-list.md. */
export type MeterRow = { meter: string; price: string; since?: string };

export const memberPrefix = ({ name }: Community): string => `${name}.m`;

/** A meter for each direction. */
export function meterFields(of: Community, schema: SchemaReply): Shape[] {
  const args = schema.events.find(({ name }) => name === "admit")?.arguments ?? [];
  const declared = (name: string, changes: Partial<Pick<Shape, "label" | "hint" | "optional">>) =>
    args
      .filter((one) => one.name === name)
      .map((one) => ({
        ...shapeOf(schema, { contract: of.name, event: "admit" }, one),
        ...changes,
      }));
  const number = (name: "used" | "made"): Shape => ({
    is: "leaf",
    name,
    label: t(`adding.meter.${name}`),
    optional: true,
    codec: { read: String, write: String },
  });
  return [
    { ...number("used"), hint: t("adding.meter.hint") },
    number("made"),
    ...declared("price", { label: t("adding.price"), hint: t("adding.price.hint") }),
    ...declared("since", { label: t("community.first_day"), hint: undefined, optional: false }),
  ];
}

/** Throws UserError. */
export function meterRows(values: Values): MeterRow[] {
  const { used, made, price, since } = values as Partial<
    Record<"used" | "made" | "since", string> & { price: Amount }
  >;
  if (!used && !made) throw new UserError(t("adding.meter.none"));
  if (!made !== !price) throw new UserError(t("adding.price.unpaired"));
  const day = since ? { since } : {};
  return [
    ...(used ? [{ meter: used, price: "", ...day }] : []),
    ...(made ? [{ meter: made, price: `${price}`, ...day }] : []),
  ];
}

type Args = ListArgs & { owner?: string; who?: string };

/** Previews a member list with only these rows, which have the same columns. Throws UserError. */
export async function importRows(
  of: Community,
  party: string,
  rows: Record<string, string>[],
  { further = [], reason }: { further?: string[]; reason?: string } = {},
) {
  if (!party.startsWith(memberPrefix(of))) throw new UserError(t("adding.no_number"));
  const number = party.slice(memberPrefix(of).length);
  const lines = [
    ["member number", ...Object.keys(rows[0] ?? {})],
    ...rows.map((row) => [number, ...Object.values(row)]),
  ];
  const job = {
    name: "import-members",
    actions: ["admit", "settle_day", ...further],
    of,
    as: visit(),
  };
  const files = filesOf("list", [new File([csv(lines)], "member.csv")]);
  const options: Record<string, string> = reason ? { reason } : {};
  const { exit, findings, events, requests } = await runJob<unknown, Args>(job, { files, options });
  if (exit !== 0) {
    await loadMessages();
    // She has never seen the file, so its places and the notice about its row would not help.
    const ofValues = findings.filter(({ detail }) => detail !== number);
    const reasons = (ofValues.length > 0 ? ofValues : findings).map(({ place, ...one }) =>
      translate({ ...one, text: one.text.replace(`${place}: `, "") }),
    );
    throw new UserError(t("adding.rejected", { why: reasons.join(" · ") }));
  }
  return { events, requests };
}

/** Tries the admissions. A meter that is admitted already needs none. Throws UserError. */
export async function meterRequests(
  of: Community,
  party: string,
  rows: MeterRow[],
): Promise<Unsigned[]> {
  const { events, requests } = await importRows(of, party, rows);
  const admissions = events.filter(({ action }) => action === "admit");
  insist(admissions.length <= rows.length, "more meters than were entered");
  for (const { args } of admissions) {
    const isTyped = ({ price, since }: MeterRow) =>
      Number.parseFloat(price || "-1") === Number.parseFloat(args.price ?? "-1") &&
      (args.since === undefined || args.since === since);
    insist(args.owner === party && rows.some(isTyped), `admit ${args.meter}`);
  }
  return requests;
}
