/**
 * Checked arguments as the message Args of rules.proto. The bytes are those that the command writes
 * (rules/model/args.c), zeros included, because the salt of a request with an id is made from them.
 */
import { BinaryWriter, WireType } from "@bufbuild/protobuf/wire";
import { floorDivide, SECOND } from "./time.js";
import type { Checked } from "./values.js";

const { Varint, LengthDelimited } = WireType;

function nested(out: BinaryWriter, field: number, write: () => void): void {
  out.tag(field, LengthDelimited).fork();
  write();
  out.join();
}

function writeFields(out: BinaryWriter, fields: Map<string, Checked>): void {
  for (const [name, value] of fields) {
    nested(out, 1, () => {
      out.tag(1, LengthDelimited).string(name);
      nested(out, 2, () => writeValue(out, value));
    });
  }
}

function writeTime(out: BinaryWriter, ns: bigint): void {
  const seconds = floorDivide(ns, SECOND);
  out.tag(1, Varint).sint64(seconds);
  if (ns !== seconds * SECOND) out.tag(2, Varint).uint32(Number(ns - seconds * SECOND));
}

function writeValue(out: BinaryWriter, { kind, value }: Checked): void {
  switch (kind) {
    case "bool":
      out.tag(1, Varint).bool(value);
      break;
    case "int":
      out.tag(2, Varint).sint64(value);
      break;
    case "text":
      out.tag(3, LengthDelimited).string(value);
      break;
    case "octets":
      out.tag(4, LengthDelimited).bytes(value);
      break;
    case "date":
      out.tag(5, Varint).sint32(Number(value));
      break;
    case "time":
      nested(out, 6, () => writeTime(out, value));
      break;
    case "duration":
      out.tag(7, Varint).sint64(value);
      break;
    case "amount":
      nested(out, 8, () => {
        out.tag(1, Varint).sint64(value.count).tag(2, Varint).uint32(value.decimals);
        out.tag(3, LengthDelimited).string(value.unit);
      });
      break;
    case "list":
      nested(out, 9, () => {
        for (const item of value) nested(out, 1, () => writeValue(out, item));
      });
      break;
    case "record":
      nested(out, 10, () => writeFields(out, value));
      break;
  }
}

export function encodeArgs(args: Map<string, Checked>): Uint8Array {
  const out = new BinaryWriter();
  writeFields(out, args);
  return out.finish();
}
