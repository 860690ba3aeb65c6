/** The inputs for a person's name, address, e-mail and bank account. */
import "./directory.css";
import { useState } from "preact/hooks";
import { LANGUAGES } from "../gen/words";
import { Choice, Field, TextArea } from "../shell/controls";
import * as format from "../shell/format";
import { useNames } from "../shell/names";
import { isWord, t } from "../shell/words";
import { DayField } from "../values/day-field";
import { Iban } from "./iban";
import type { Change } from "./store";

/** By the English headings of docs/reference/people-list.md. */
export type Values = Record<string, string>;

/** The names that reports of changes use, where they are not the heading with underscores. */
const REPORTED_AS: Values = {
  "account holder": "holder",
  "visible to": "visible",
  "e-invoice address": "invoice_address",
  "early payment discount": "discount",
};

const PERSON = ["name", "email", "address", "street", "postcode", "city", "country", "language"];
const ACCOUNT = ["iban", "account holder", "mandate", "signed"];
const SHORT = ["postcode", "city", "country", "language"];
const FURTHER = ["bic", "vat", "register", "creditor", "note", "visible to"];

export const isPersonColumn = (heading: string): boolean =>
  [...PERSON, ...ACCOUNT, ...FURTHER].includes(heading);

export function fieldLabel(column: string): string {
  if (column === "previous iban") return t("accounts.previous");
  const word = `directory.field.${REPORTED_AS[column] ?? column.replaceAll(" ", "_")}`;
  return isWord(word) ? t(word) : column.toUpperCase();
}

/** The words that `people_is_everybody` accepts. */
const EVERYBODY = /^(everybody|everyone|all|public|tous|tout le monde|iedereen|alle)$/i;

/** In that language. A list may also hold a code that the pages do not have, which stays as it is. */
function languageName(code: string): string {
  if (!LANGUAGES.some((known) => known === code)) return code;
  return new Intl.DisplayNames(code, { type: "language" }).of(code) ?? code;
}

function Readers({ value }: { value: string }) {
  const nameOf = useNames();
  const text = EVERYBODY.test(value)
    ? t("directory.everybody")
    : format.list(
        value
          .split(/[\s,;]+/)
          .filter(Boolean)
          .map((party) => nameOf(party)),
      );
  return <bdi class="directory-value">{text}</bdi>;
}

export function FieldValue({ column, value }: { column: string; value: string }) {
  if (value && column.endsWith("iban")) return <Iban value={value} />;
  if (column === "signed" && /^\d{4}-\d\d-\d\d$/.test(value)) return <>{format.day(value)}</>;
  if (value && ["visible", "visible to"].includes(column)) return <Readers value={value} />;
  const text = column === "language" ? languageName(value) : value;
  return <bdi class="directory-value">{text || "–"}</bdi>;
}

/** Each with its value before and after. */
export function ChangedFields({ fields }: Pick<Change, "fields">) {
  return (
    <>
      {fields.map(({ field, old, new: next }) => (
        <div key={field}>
          {fieldLabel(field)}:{" "}
          {old && (
            <>
              <FieldValue column={field} value={old} /> →{" "}
            </>
          )}
          <b class="directory-new">
            <FieldValue column={field} value={next} />
          </b>
        </div>
      ))}
    </>
  );
}

interface Props {
  values: Values;
  onValues(values: Values): void;
  /** Shown at its input. */
  error?: { column: string; message: string };
}

function languageOptions(current: string): [string, string][] {
  const known = LANGUAGES.map((code): [string, string] => [code, languageName(code)]);
  const isOther = current !== "" && known.every(([code]) => code !== current);
  return [["", "–"], ...known, ...(isOther ? [[current, current] as [string, string]] : [])];
}

function Input({ column, values, onValues, error }: Props & { column: string }) {
  const value = values[column] ?? "";
  const [first] = useState(value);
  const common = {
    label: fieldLabel(column),
    value,
    error: error?.column === column ? error.message : undefined,
    onValue: (text: string) => onValues({ ...values, [column]: text }),
  };
  if (column === "language") return <Choice {...common} options={languageOptions(first)} />;
  if (first.includes("\n")) return <TextArea {...common} />;
  // The file may have the day in a form that is unclear, which is shown as it is.
  if (column === "signed" && /^(\d{4}-\d\d-\d\d)?$/.test(first)) return <DayField {...common} />;
  const inputMode = column === "email" ? "email" : undefined;
  return (
    <Field {...common} inputMode={inputMode} autocomplete="off" required={column === "name"} />
  );
}

/** A list has either `address`, or street, postcode and city. */
export function PersonFields(props: Props) {
  const [given] = useState(() => Object.keys(props.values).filter((one) => props.values[one]));
  const common = [...PERSON, ...ACCOUNT, ...FURTHER];
  const further = [...FURTHER, ...given.filter((column) => !common.includes(column))];
  const inputs = (columns: string[]) => (
    <div class="directory-fields">
      {columns.map((column) => (
        <div key={column} class={SHORT.includes(column) ? undefined : "directory-long"}>
          <Input column={column} {...props} />
        </div>
      ))}
    </div>
  );
  return (
    <>
      {inputs(PERSON.filter((column) => column !== "address" || given.includes(column)))}
      {inputs(ACCOUNT)}
      <details open={further.includes(props.error?.column ?? "") || undefined}>
        <summary>{t("details.further")}</summary>
        {inputs(further)}
      </details>
    </>
  );
}
