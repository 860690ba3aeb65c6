/** The form fields of an action. */
import { create } from "@bufbuild/protobuf";
import {
  SchemaType_Kind as Kind,
  type SchemaField,
  SchemaFieldSchema,
} from "concordat/proto/contracts";
import { type Shape, shapeOf, type Values } from "../forms/draft";
import { contractLabel } from "../shell/presentation";
import type { Codec } from "../values/codecs";
import { show } from "../view/display";
import { type Action, actionName, type Input } from "../view/format";
import type { Scope } from "../view/scope";
import { arrayOf, textOf } from "../view/values";
import { personCodec } from "./people";

const RADIOS_MAX = 4;
const TEXT_BYTES_MAX = 200;
const KINDS = {
  text: Kind.STRING,
  int: Kind.INT,
  bool: Kind.BOOL,
  date: Kind.DATE,
  timestamp: Kind.TIMESTAMP,
  file: Kind.BYTES,
  files: Kind.BYTES,
};

async function choicesCodec(scope: Scope, name: string, input: Input): Promise<Codec> {
  const items = await arrayOf(await scope.value(input.choices));
  const values = new Map(
    items.flatMap((item) => (item === undefined ? [] : [[textOf(item), item]])),
  );
  const labelled = [...values].map(async ([text, it]): Promise<[string, string]> => {
    const label = await scope.with({ it }).value(input.label);
    return [text, await show(scope.source, name, label ?? it)];
  });
  const choices = await Promise.all(labelled);
  return {
    choices,
    read: (text) => values.get(text),
    write: textOf,
    show: (value) => choices.find(([text]) => text === textOf(value))?.[1] ?? textOf(value),
  };
}

/** Labels of the action's name come before those of its event. */
export async function shapeFor(
  scope: Scope,
  action: Action,
  field: SchemaField,
  codec?: Codec,
): Promise<Shape> {
  const { schema, contract } = scope.source;
  const hasOwn = contractLabel(contract, `arg.${actionName(action)}.${field.name}`);
  const event = (hasOwn ? undefined : (action.event ?? action.signs?.[0])) ?? actionName(action);
  const shape = shapeOf(
    schema,
    { contract, event, codecs: codec && { [field.name]: codec } },
    field,
  );
  return codec || action.ask?.[field.name]?.type === "text" ? shape : withPeople(contract, shape);
}

async function withPeople(contract: string, shape: Shape): Promise<Shape> {
  if (shape.is === "list") return { ...shape, item: await withPeople(contract, shape.item) };
  if (shape.is === "record") {
    return {
      ...shape,
      fields: await Promise.all(shape.fields.map((one) => withPeople(contract, one))),
    };
  }
  if (shape.kind !== Kind.PARTY) return shape;
  return { ...shape, codec: (await personCodec(contract)) ?? shape.codec };
}

async function inputOf(scope: Scope, action: Action, name: string, declared?: SchemaField) {
  const input = action.ask?.[name] ?? {};
  const type = declared?.type ?? { kind: KINDS[input.type ?? "text"], maxBytes: TEXT_BYTES_MAX };
  const optional = input.optional ?? declared?.optional;
  const codec = input.choices ? await choicesCodec(scope, name, input) : undefined;
  const shape = await shapeFor(
    scope,
    action,
    create(SchemaFieldSchema, { name, type, optional }),
    codec,
  );
  if (shape.is !== "leaf") return shape;
  const words = declared?.type?.words.length ?? 0;
  const radio = shape.codec.radio || (words > 0 && words <= RADIOS_MAX);
  return { ...shape, codec: { ...shape.codec, radio, file: input.type === "file" } };
}

/** The fields with these names, and their initial values. */
export async function inputsOf(
  scope: Scope,
  action: Action,
  names: string[],
  declared: SchemaField[],
): Promise<{ typed: Shape[]; given: Values }> {
  const argument = (name: string) => declared.find((one) => one.name === name);
  const typed = await Promise.all(
    names.map((name) => inputOf(scope, action, name, argument(name))),
  );
  const defaults = names.map((name) => [name, action.ask?.[name]?.default]);
  return { typed, given: await scope.record(Object.fromEntries(defaults)) };
}
