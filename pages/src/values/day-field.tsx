/** A day in a hand-written form. It is typed and shown as in the generated forms. */
import { useLayoutEffect, useRef, useState } from "preact/hooks";
import { Field } from "../shell/controls";
import * as format from "../shell/format";
import { t, UserError } from "../shell/words";
import { typedDay } from "./days";

interface Props {
  label: string;
  hint?: string;
  error?: string;
  required?: boolean;
  /** The latest day that it takes. */
  max?: string;
  /** YYYY-MM-DD, or "" while the field is empty or has no day. */
  value: string;
  onValue(value: string): void;
}

function read(text: string, max: string | undefined): { day: string; problem?: string } {
  if (text.trim() === "") return { day: "" };
  try {
    const day = typedDay(text);
    if (max && day > max) return { day, problem: t("forms.day.late", { day: format.day(max) }) };
    return { day };
  } catch (error) {
    if (error instanceof UserError) return { day: "", problem: error.message };
    throw error;
  }
}

/** The browser does not submit a form while this field has a problem. */
export function DayField({ value, onValue, max, ...field }: Props) {
  const input = useRef<HTMLInputElement>(null);
  const [typed, setTyped] = useState({ text: "", day: "" });
  const [isEditing, setEditing] = useState(false);
  const written = value === "" ? "" : format.day(value);
  const text = typed.day === value ? typed.text : written;
  const { problem } = read(text, max);
  useLayoutEffect(() => input.current?.setCustomValidity(problem ?? ""), [problem]);

  function type(next: string): void {
    const { day } = read(next, max);
    setTyped({ text: next, day });
    setEditing(true);
    onValue(day);
  }
  return (
    <Field
      {...field}
      hint={field.hint ?? t("forms.day.hint")}
      error={(isEditing ? undefined : problem) ?? field.error}
      autocomplete="off"
      inputRef={input}
      value={text}
      onValue={type}
      onBlur={() => setEditing(false)}
    />
  );
}
