/** An action that signs one event, or one for each item of a list. */
import { SchemaType_Kind as Kind, type SchemaField } from "concordat/proto/contracts";
import { casesOf, methodOf } from "../dues/answer";
import type { Values } from "../forms/draft";
import { Form } from "../forms/form";
import { type Told as Outcome, written } from "../forms/told";
import { Loaded, useLoad } from "../shell/load";
import { t, UserError } from "../shell/words";
import { cellsOf } from "../view/display";
import { type Action, actionName } from "../view/format";
import type { Scope } from "../view/scope";
import { arrayOf } from "../view/values";
import { inputsOf, shapeFor } from "./inputs";
import { Lines } from "./section-card";

const EVENTS_MAX = 1000;

export interface ActionProps {
  scope: Scope;
  action: Action;
  /** Its address, which names its draft. */
  name: string;
}

/** Not an identifier, a hash or a list. */
function isReadable({ type }: SchemaField): boolean {
  const kinds = [Kind.AMOUNT, Kind.DATE, Kind.TIMESTAMP, Kind.DURATION, Kind.PARTY, Kind.BOOL];
  return type !== undefined && (type.words.length > 0 || kinds.includes(type.kind));
}

export async function formOf({ scope, action }: ActionProps) {
  const { ask = {}, set = {}, each } = action;
  const declared = scope.source.schema.events.find(({ name }) => name === action.event);
  const args = declared?.arguments ?? [];
  async function expand(form: Values): Promise<Values[]> {
    const filled = scope.with({ form });
    const items = each ? await arrayOf(await filled.value(each), EVENTS_MAX + 1) : [undefined];
    if (items.length === 0) throw new UserError(t("cases.each.none"));
    if (items.length > EVENTS_MAX) throw new UserError(t("cases.each.many", { count: EVENTS_MAX }));
    const events = items.map(async (it) => {
      const values = { ...form, ...(await filled.with({ it }).record(set)) };
      return Object.fromEntries(args.map(({ name }) => [name, values[name]]));
    });
    return Promise.all(events);
  }
  const required = args.filter(({ name, optional }) => !optional && !(name in set));
  const names = [...new Set([...Object.keys(ask), ...required.map(({ name }) => name)])];
  const { typed, given } = await inputsOf(scope, action, names, args);
  const computed = args.filter((one) => !each && !names.includes(one.name) && isReadable(one));
  const shown = [
    ...typed,
    ...(await Promise.all(computed.map((field) => shapeFor(scope, action, field)))),
  ];
  return {
    given,
    plan: { typed, shown, expand, batch: typed.length ? undefined : await expand({}) },
  };
}

interface PreviewProps {
  scope: Scope;
  table: string;
  told: Outcome;
}

/** Below rows with due dates for one of her own cases: a debit may be on a later day. */
function HowToPay({ scope: { source }, table, told }: PreviewProps) {
  const [first] = written(told, table);
  const hasDays = source.rows(table)?.table.fields.some(({ name }) => name === "due");
  const id = hasDays ? first?.keys[0] : undefined;
  const { value: method = "none" } = useLoad(async () => {
    const dues = id ? (await casesOf(source.schema))?.find((one) => one.id === id) : undefined;
    return dues && methodOf(dues);
  }, [id]);
  return method === "none" ? null : <p>{t(`dues.plan.${method}`)}</p>;
}

function Preview({ scope, table: name, told }: PreviewProps) {
  const load = useLoad(async () => {
    const table = scope.source.rows(name)?.table;
    if (table === undefined) return [];
    const names = [...table.keys.filter(isReadable), ...table.fields].map((field) => field.name);
    const latest = new Map(written(told, name).map((put) => [`${put.keys}`, put]));
    const lines = [...latest.values()].map(async ({ keys, row }) => {
      const cells = await cellsOf(scope.with(scope.source.rowOf(table, keys, row)), name, names);
      return { cells, href: undefined, buttons: [] };
    });
    return Promise.all(lines);
  }, [told.dry, told.effects.length]);
  const title = t(told.dry ? "cases.preview" : "cases.result");
  return (
    <>
      <Loaded load={load}>{(lines) => <Lines title={title} lines={lines} />}</Loaded>
      <HowToPay scope={scope} table={name} told={told} />
    </>
  );
}

export function EventAction(props: ActionProps & { onAccepted(): void }) {
  const { scope, name } = props;
  const { event = "", preview } = props.action;
  const tell = (told: Outcome) =>
    preview && told.end === "accepted" && <Preview scope={scope} table={preview} told={told} />;
  return (
    <Loaded load={useLoad(() => formOf(props), [scope])}>
      {(form) => (
        <Form
          {...{ ...form, event, name, tell }}
          contract={scope.source.contract}
          named={actionName(props.action)}
          onDone={({ accepted }) => accepted && props.onAccepted()}
        />
      )}
    </Loaded>
  );
}
