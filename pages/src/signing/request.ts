/** A request on its way to another signer. What is shown is decoded from the bytes that are signed. */

import { fromBinary } from "@bufbuild/protobuf";
import { base64Decode, base64Encode } from "@bufbuild/protobuf/wire";
import { Amount, Duration, type Request, Time } from "concordat";
import { BodySchema, EnvelopeSchema } from "concordat/proto/ledger";
import { ArgsSchema, type Field, type Value } from "concordat/proto/rules";
import type { Unsigned } from "../outbox/requests";
import { href } from "../shell/address";
import { hex } from "../shell/hex";
import { visit } from "../shell/visit";
import { t, UserError } from "../shell/words";
import { dateOf } from "../values/days";

export interface ShownEvent {
  contract: string;
  action: string;
  args: object;
  legalDate?: string;
}

/** Mail programs break longer links. */
const LINK_LENGTH_MAX = 2000;
const FILE_BYTES_MAX = 32 << 20;

const plainFields = (fields: Field[]): object =>
  Object.fromEntries(fields.map(({ name, value }) => [name, value && plain(value)]));

function plain({ kind }: Value): unknown {
  switch (kind.case) {
    case "amount":
      return new Amount(kind.value.count, kind.value.decimals, kind.value.unit);
    case "date":
      return dateOf(kind.value);
    case "time":
      return new Time(kind.value.seconds * 1_000_000_000n + BigInt(kind.value.nanos));
    case "duration":
      return new Duration(kind.value);
    case "octets":
      return hex(kind.value);
    case "list":
      return kind.value.items.map(plain);
    case "record":
      return plainFields(kind.value.fields);
    default:
      return kind.value;
  }
}

/** Throws UserError. */
export function decode(source: Uint8Array | string) {
  try {
    const bytes = typeof source === "string" ? base64Decode(source) : source;
    const request = visit().ledger.restore(bytes);
    const { body: encoded, signatures } = fromBinary(EnvelopeSchema, bytes);
    const body = fromBinary(BodySchema, encoded);
    const events = body.events.map(
      ({ contract, action, args, legalOpt }): ShownEvent => ({
        contract,
        action,
        args: plainFields(fromBinary(ArgsSchema, args).args),
        legalDate: legalOpt.value === undefined ? undefined : dateOf(legalOpt.value),
      }),
    );
    return { request, body, signatures, events };
  } catch (cause) {
    throw new UserError(t("cosign.unreadable"), { cause });
  }
}

export type PartlySigned = ReturnType<typeof decode>;

/** The fragment of a URL is not sent to the server. Undefined if the link would be too long. */
export function linkTo({ bytes }: Request): string | undefined {
  const link = new URL(href("sign", base64Encode(bytes, "url")), location.href).href;
  return link.length <= LINK_LENGTH_MAX ? link : undefined;
}

function checkUnsigned({ id, as, atomic, events }: Unsigned): Unsigned {
  const isSound = events.length > 0 && events.every(({ args }) => args?.constructor === Object);
  if (!isSound || !/^[0-9a-f]{32}$/.test(id)) throw new Error("not a line of --unsigned");
  return { id, as, atomic, events };
}

export type RequestFile = { signed: PartlySigned[] } | { unsigned: Unsigned[] };

/**
 * Reads a file of `submit --out`, or a list of `--unsigned` or `--out`. Of a line that somebody
 * has signed, only the envelope counts. Throws UserError.
 */
export async function readFile(file: File): Promise<RequestFile> {
  if (file.size > FILE_BYTES_MAX) throw new UserError(t("problem.too_large"));
  const bytes = new Uint8Array(await file.arrayBuffer());
  const text = new TextDecoder().decode(bytes).trim();
  if (!text.startsWith('{"')) return { signed: [decode(bytes)] };
  try {
    const lines = text.split(/\s*[\r\n]/).map((line) => JSON.parse(line));
    return lines.some((line) => "envelope" in line)
      ? { signed: lines.map(({ envelope }) => decode(`${envelope ?? "?"}`)) }
      : { unsigned: lines.map(checkUnsigned) };
  } catch (cause) {
    throw new UserError(t("cosign.unreadable"), { cause });
  }
}
