/** The fields of a shape, and its values to be read over. */

import type { ComponentChildren } from "preact";
import { useId, useLayoutEffect, useRef } from "preact/hooks";
import { Choice, Field, Files, TextArea } from "../shell/controls";
import { hex } from "../shell/hex";
import { Facts, Table } from "../shell/layout";
import { t } from "../shell/words";
import { type Draft, draftOf, type Faults, type Shape, type Values } from "./draft";
import { Searched } from "./searched";

interface Props<S = Shape> {
  shape: S;
  draft: Draft;
  at: string;
  faults: Faults;
  /** Fields that a new row takes over from the one before it. */
  carry: readonly string[];
  /** `at`: the place whose faults it outdates. */
  onDraft(draft: Draft, at: string): void;
}

const titled = ({ label, optional }: Shape) => (optional ? t("forms.optional", { label }) : label);

function Radios({ shape, draft, at, faults, onDraft }: Props<Shape & { is: "leaf" }>) {
  const id = useId();
  const error = faults.get(at);
  const none = shape.optional ? [["", t("forms.unsaid")]] : [];
  return (
    <fieldset class="radios" aria-describedby={`${id}-notes`} data-faulty={error && true}>
      <legend>{titled(shape)}</legend>
      {[...(shape.codec.choices ?? []), ...none].map(([value = "", label]) => (
        <label key={value}>
          <input
            type="radio"
            name={id}
            checked={draft === value}
            onChange={() => onDraft(value, at)}
          />
          {label}
        </label>
      ))}
      <div id={`${id}-notes`}>
        {shape.hint && <p class="hint">{shape.hint}</p>}
        {error && (
          <p class="error" role="alert">
            {error}
          </p>
        )}
      </div>
    </fieldset>
  );
}

function Leaf(props: Props<Shape & { is: "leaf" }>) {
  const { shape, at } = props;
  const { choices, radio, keyboard } = shape.codec;
  if (radio) return <Radios {...props} />;
  const common = {
    label: titled(shape),
    hint: shape.hint ?? shape.codec.hint,
    error: props.faults.get(at),
    value: props.draft as string,
    onValue: (text: string) => props.onDraft(text, at),
  };
  if (shape.codec.search) return <Searched {...common} codec={shape.codec} />;
  if (choices) return <Choice {...common} options={[["", "–"], ...choices]} />;
  if (shape.codec.multiline) return <TextArea {...common} />;
  if (shape.codec.file) {
    const hash = async ([file]: File[]) => {
      common.onValue("");
      const bytes = await (file as File).arrayBuffer();
      common.onValue(hex(new Uint8Array(await crypto.subtle.digest("SHA-256", bytes))));
    };
    return <Files {...common} hint={shape.hint} onFiles={hash} />;
  }
  // A phone's keyboard for figures has no minus, so it serves only while nothing is wrong.
  const inputMode = common.error || common.value.startsWith("-") ? undefined : keyboard;
  return <Field {...common} inputMode={inputMode} autocomplete="off" autocapitalize="off" />;
}

export function Members(props: Props<Shape & { is: "record" }>) {
  const drafts = props.draft as Draft[];
  return (
    <>
      {props.shape.fields.map((field, index) => (
        <Part
          {...props}
          key={field.name}
          shape={field}
          draft={drafts[index] ?? ""}
          at={`${props.at}/${index}`}
          onDraft={(draft, at) => props.onDraft(drafts.with(index, draft), at)}
        />
      ))}
    </>
  );
}

function nextRow(item: Shape, last: Draft | undefined, carry: readonly string[]): Draft {
  if (item.is !== "record" || last === undefined) return draftOf(item);
  return item.fields.map((one, at) => (carry.includes(one.name) && last[at]) || draftOf(one));
}

function Rows(props: Props<Shape & { is: "list" }>) {
  const { shape, at, onDraft } = props;
  const rows = props.draft as Draft[];
  const box = useRef<HTMLFieldSetElement>(null);
  const wanted = useRef("");
  useLayoutEffect(() => {
    if (wanted.current) box.current?.querySelector<HTMLElement>(wanted.current)?.focus();
    wanted.current = "";
  });
  function change(next: Draft[], focus: string): void {
    wanted.current = `:scope > ${focus}`;
    onDraft(next, at);
  }
  const add = () =>
    change(
      [...rows, nextRow(shape.item, rows.at(-1), props.carry)],
      ".row:last-of-type :is(input, select, button)",
    );
  return (
    <fieldset ref={box} class="rows">
      <legend>{titled(shape)}</legend>
      {shape.hint && <p class="hint">{shape.hint}</p>}
      {rows.map((row, index) => (
        <div class="row" key={index}>
          <Part
            {...props}
            shape={{ ...shape.item, label: t("forms.row", { no: index + 1 }) }}
            draft={row}
            at={`${at}/${index}`}
            onDraft={(draft, where) => onDraft(rows.with(index, draft), where)}
          />
          <button type="button" onClick={() => change(rows.toSpliced(index, 1), "button")}>
            {t("forms.remove", { no: index + 1 })}
          </button>
        </div>
      ))}
      {rows.length < shape.most ? (
        <button type="button" onClick={add}>
          {t("forms.add")}
        </button>
      ) : (
        <p class="hint">{t("forms.full", { count: shape.most })}</p>
      )}
    </fieldset>
  );
}

function Part(props: Props) {
  const { shape } = props;
  if (shape.is === "leaf") return <Leaf {...props} shape={shape} />;
  if (shape.is === "list") return <Rows {...props} shape={shape} />;
  return (
    <fieldset class="members">
      <legend>{titled(shape)}</legend>
      <Members {...props} shape={shape} />
    </fieldset>
  );
}

function shown(shape: Shape, value: unknown): ComponentChildren {
  if (value === undefined) return "–";
  if (shape.is === "leaf") return (shape.codec.show ?? shape.codec.write)(value);
  if (shape.is === "record") return <Summary fields={shape.fields} values={value as Values} />;
  const { item } = shape;
  const items = value as Values[];
  if (items.length === 0) return t("forms.none");
  if (item.is !== "record") return items.map((one, at) => <div key={at}>{shown(item, one)}</div>);
  const columns = item.fields.map((field) => ({
    head: field.label,
    cell: (row: Values) => shown(field, row[field.name]),
  }));
  return <Table caption={shape.label} columns={columns} rows={items} />;
}

export function Summary({ fields, values }: { fields: Shape[]; values: Values }) {
  const given = fields.filter(({ name }) => values[name] !== undefined);
  const items = given.map((one): [string, ComponentChildren] => [
    one.label,
    shown(one, values[one.name]),
  ]);
  return items.length > 0 ? <Facts items={items} /> : null;
}
