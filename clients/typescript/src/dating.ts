/** The legal date that an event must carry (SchemaLegalDate). Undefined: the ledger's own day. */
import { toBinary } from "@bufbuild/protobuf";
import type { Context } from "./context.js";
import { jsonOf } from "./done.js";
import { BadArgument, Refused, shown } from "./errors.js";
import {
  Contracts,
  SchemaLegalDate_Kind as Dated,
  type SchemaEvent,
  type SchemaLegalDate,
  type SchemaReply,
} from "./gen/concordat/v1/contracts_pb.js";
import { type Body, BodySchema } from "./gen/concordat/v1/ledger_pb.js";
import { isObject, type Json } from "./json.js";
import { ledgerNow, rows, zoneOf } from "./reads.js";
import { type DateLike, dayIn, dayOf, daysOf, SECOND } from "./time.js";
import { Checker, type Key } from "./values.js";

type Day = number | undefined;

export function legalDay(date: DateLike | undefined): Day {
  const day = daysOf(date);
  if (date !== undefined && day === undefined) {
    throw new BadArgument(
      "legalDate",
      `${shown(date)} is no date`,
      'give a text such as "2026-07-01"',
    );
  }
  return day;
}

function hidden(dated: SchemaLegalDate | undefined, error: unknown): never {
  if (!(error instanceof Refused) || error.reason !== "OTHERS_DATA") throw error;
  const what = `it is ${dated?.expression}, which this client cannot find (${error.what})`;
  throw new BadArgument("legalDate", what, "give the option legalDate");
}

/** A contract's own zone may have another day than the ledger for some hours. */
async function dayByClock(context: Context, dated: SchemaLegalDate): Promise<Day> {
  const zone = dated.zone && (await zoneOf(context));
  if (zone === dated.zone) return undefined;
  const now = await ledgerNow(context);
  const day = dayOf(now.ns, dated.zone);
  return day === dayIn(now, zone) ? undefined : day;
}

/** Where the clock, an argument, or a row that the arguments name tells it. */
export async function dayBySchema(
  context: Context,
  schema: SchemaReply,
  declared: SchemaEvent,
  given: unknown,
): Promise<Day> {
  const checker = new Checker(schema);
  const dated = declared.legalDate;
  const args = isObject(given) ? given : {};
  if (dated?.kind === Dated.TODAY) return dayByClock(context, dated);
  if (dated?.kind === Dated.ROW) {
    checker.fields(declared.arguments, args, "args");
    const { owner } = checker.named("table", dated.table, schema.tables);
    const keys = dated.keys.map((name) => args[name] as Key);
    const first = await rows(context, owner || `${schema.contract?.name}`, dated.table, keys, {})
      .next()
      .catch((error) => hidden(dated, error));
    return first.done ? undefined : daysOf(first.value[dated.field]);
  }
  if (dated?.kind !== Dated.ARGUMENT && dated?.kind !== Dated.DAY_OF_ARGUMENT) return undefined;
  const field = declared.arguments.find(({ name }) => name === dated.argument);
  try {
    const { kind, value } = checker.value(field?.type, args[dated.argument], "");
    return kind === "time" ? dayOf(value, dated.zone) : Number(value);
  } catch {
    return undefined; // the check of all arguments will tell, in their order
  }
}

/** Only the contract can compute its own expression: a dry run of the body's one event tells. */
export async function dayByDryRun(context: Context, body: Body, declared: SchemaEvent) {
  if (declared.legalDate?.kind !== Dated.EXPRESSION) return undefined;
  const parties = new Set([body.onBehalf, ...(declared.signers?.parties ?? [])]);
  const signers = [...parties].map((party) => ({ party }));
  const tried = async (value?: bigint) => {
    const nowOpt = value === undefined ? { case: undefined } : { case: "nowNs" as const, value };
    const { events, nowNs } = await context.caller
      .call(Contracts.method.simulate, { body: toBinary(BodySchema, body), signers, nowOpt })
      .catch((error) => hidden(declared.legalDate, error));
    const { outcome, outcomeJson } = events.find(({ timer }) => !timer) ?? {};
    const other = outcome?.clause === "0.3" && /^the legal date is (\S+)$/.exec(outcome.text);
    const own = outcomeJson && jsonOf<Record<string, Json>>(outcomeJson)?.legal;
    return { day: daysOf(other ? other[1] : own), isToday: !other, nowNs };
  };
  const { day, isToday, nowNs } = await tried();
  // A day that moves with the clock is the ledger's to say.
  const moves =
    isToday && day !== undefined && (await tried(nowNs + 172_800n * SECOND)).day !== day;
  return moves ? undefined : day;
}
