/** A choice among too many to list: a search field, and its results to choose from. */
import { useEffect, useId, useState } from "preact/hooks";
import { Field } from "../shell/controls";
import { Loaded, useLoad } from "../shell/load";
import { t } from "../shell/words";
import type { Codec } from "../values/codecs";

const TYPING_PAUSE_MS = 300;
const RESULTS_MAX = 10;

export function Searched(props: {
  label: string;
  hint?: string;
  error?: string;
  value: string;
  onValue(value: string): void;
  codec: Codec;
}) {
  const { codec, value, onValue, ...field } = props;
  const id = useId();
  const [text, setText] = useState(value);
  const [asked, setAsked] = useState(value);
  useEffect(() => {
    const timer = setTimeout(() => setAsked(text.trim()), TYPING_PAUSE_MS);
    return () => clearTimeout(timer);
  }, [text]);
  const load = useLoad(async () => (asked ? codec.search?.(asked) : undefined), [asked]);
  function retype(typed: string): void {
    setText(typed);
    onValue("");
  }
  return (
    <>
      <Field
        {...field}
        hint={field.hint ?? codec.hint}
        type="search"
        autocomplete="off"
        value={text}
        onValue={retype}
      />
      <Loaded load={load}>
        {(found) =>
          found && (
            <fieldset class="radios">
              <legend class="unseen">{t("list.search.in", { title: field.label })}</legend>
              {found.choices.slice(0, RESULTS_MAX).map(([choice, label]) => (
                <label key={choice}>
                  <input
                    type="radio"
                    name={id}
                    checked={choice === value}
                    onChange={() => onValue(choice)}
                  />
                  {label}
                </label>
              ))}
              <p class="hint" role="status">
                {found.choices.length === 0 && t("list.none")}
                {(found.more || found.choices.length > RESULTS_MAX) && t("list.many_names")}
              </p>
            </fieldset>
          )
        }
      </Loaded>
    </>
  );
}
