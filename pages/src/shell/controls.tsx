/** What people press and fill in. */
import type { ComponentChildren, JSX, Ref } from "preact";
import { useId, useRef, useState } from "preact/hooks";
import { asActivity } from "./activity";
import { withWholeReferences } from "./layout";
import { Waiting } from "./load";
import { Problem } from "./problem";
import { cancelPrompt, useIsPromptOpen } from "./prompt";
import { t } from "./words";

type Run = () => Promise<unknown> | undefined;

/** A passkey prompt may be hidden, or wait for a device that she does not have at hand. */
function Working() {
  const isPrompting = useIsPromptOpen();
  return (
    <>
      <Waiting text={t(isPrompting ? "shell.prompting" : "shell.working")} />
      {isPrompting && (
        <button type="button" onClick={cancelPrompt}>
          {t("shell.cancel")}
        </button>
      )}
    </>
  );
}

/** Runs one thing at a time, however often it is pressed. */
export function useAction(run: Run) {
  const running = useRef(false);
  const [state, setState] = useState<{ busy: boolean; error?: unknown }>({ busy: false });
  async function start(): Promise<void> {
    if (running.current) return;
    running.current = true;
    setState({ busy: true });
    try {
      await asActivity(run());
      setState({ busy: false });
    } catch (error) {
      setState({ busy: false, error });
    }
    running.current = false;
  }
  const note = state.busy ? (
    <Working />
  ) : (
    state.error !== undefined && <Problem error={state.error} />
  );
  return { ...state, start, note };
}

/** A button that is busy stays enabled: a disabled one would lose the focus. */
export function Action(props: {
  label: string;
  run: Run;
  kind?: "primary" | "danger";
  /** A stable name for scripts, in `data-action`. */
  name?: string;
}) {
  const { busy, start, note } = useAction(props.run);
  return (
    <>
      <button
        type="button"
        class={props.kind}
        data-action={props.name}
        aria-disabled={busy}
        onClick={start}
      >
        {withWholeReferences(props.label)}
      </button>
      {note}
    </>
  );
}

export function Form(props: {
  label: string;
  run: Run;
  /** As in Action. */
  name?: string;
  /** Another button of the page is its main action. */
  isSecondary?: boolean;
  /** Further buttons. */
  beside?: ComponentChildren;
  children?: ComponentChildren;
}) {
  const { busy, start, note } = useAction(props.run);
  function submit(event: Event): void {
    event.preventDefault();
    void start();
  }
  return (
    <form onSubmit={submit}>
      {props.children}
      <div class="buttons">
        <button
          type="submit"
          class={props.isSecondary ? undefined : "primary"}
          data-action={props.name}
          aria-disabled={busy}
        >
          {props.label}
        </button>
        {props.beside}
      </div>
      {note}
    </form>
  );
}

interface Labelled {
  label: string;
  hint?: string;
  error?: string;
}

function Frame(props: Labelled & { children: (attributes: object) => ComponentChildren }) {
  const id = useId();
  const { label, hint, error } = props;
  const described = [hint && `${id}-hint`, error && `${id}-error`].filter(Boolean).join(" ");
  return (
    <div class="field">
      <label for={id}>{label}</label>
      {hint && (
        <p class="hint" id={`${id}-hint`}>
          {hint}
        </p>
      )}
      {props.children({ id, "aria-describedby": described || undefined, "aria-invalid": !!error })}
      {error && (
        <p class="error" id={`${id}-error`} role="alert">
          {error}
        </p>
      )}
    </div>
  );
}

type Valued = Labelled & { value: string; onValue(value: string): void };
type Input = JSX.IntrinsicElements["input"];

/** The browser's own date field takes 26 for the year 0026, so days need DayField. */
type FieldInput = Omit<Input, "type"> & { type?: FieldType; inputRef?: Ref<HTMLInputElement> };
type FieldType = "text" | "search" | "email" | "url" | "password" | "number" | "month";

export function Field({ label, hint, error, onValue, inputRef, ...input }: Valued & FieldInput) {
  return (
    <Frame label={label} hint={hint} error={error}>
      {(own) => (
        <input
          {...(input as Input)}
          {...own}
          ref={inputRef}
          onInput={(e) => onValue(e.currentTarget.value)}
        />
      )}
    </Frame>
  );
}

export function TextArea(props: Valued) {
  return (
    <Frame {...props}>
      {(own) => (
        <textarea
          {...own}
          rows={5}
          value={props.value}
          onInput={(e) => props.onValue(e.currentTarget.value)}
        />
      )}
    </Frame>
  );
}

/** Options are [value, text]. */
export function Choice(props: Valued & { options: readonly (readonly [string, string])[] }) {
  return (
    <Frame {...props}>
      {(own) => (
        <select {...own} value={props.value} onChange={(e) => props.onValue(e.currentTarget.value)}>
          {props.options.map(([value, text]) => (
            <option key={value} value={value}>
              {text}
            </option>
          ))}
        </select>
      )}
    </Frame>
  );
}

/** The browser's own field lies unseen over the whole place, so it takes keys, clicks and drops. */
export function Files(props: Labelled & { multiple?: boolean; onFiles(files: File[]): void }) {
  const [names, setNames] = useState("");
  function take(files: FileList | null | undefined): void {
    const taken = [...(files ?? [])].slice(0, props.multiple ? undefined : 1);
    if (taken.length === 0) return;
    const first = taken.slice(0, 3).map(({ name }) => name);
    setNames(first.join(", ") + (taken.length > 3 ? `, … (${taken.length})` : ""));
    props.onFiles(taken);
  }
  function drop(event: DragEvent): void {
    event.preventDefault();
    take(event.dataTransfer?.files);
  }
  return (
    <Frame {...props}>
      {(own) => (
        <div class="drop">
          <input
            {...own}
            type="file"
            multiple={props.multiple}
            onClick={(e) => {
              e.currentTarget.value = ""; // so that a corrected file of the same name counts
            }}
            onChange={(e) => take(e.currentTarget.files)}
            onDrop={drop}
          />
          <span aria-hidden="true">
            <b>{t("shell.choose")}</b> {names || t("shell.drop")}
          </span>
        </div>
      )}
    </Frame>
  );
}

export function Copy(props: { text: string; label?: string; kind?: "primary" }) {
  const { text, label = t("shell.copy") } = props;
  const [copied, setCopied] = useState("");
  const copy = () => navigator.clipboard.writeText(text).then(() => setCopied(text));
  return (
    <Action kind={props.kind} label={copied === text ? t("shell.copied") : label} run={copy} />
  );
}

/** A line for a terminal. */
export function Command({ text }: { text: string }) {
  return (
    <div class="command">
      <code>{text}</code>
      <Copy text={text} />
    </div>
  );
}

/** Hands a file to the reader. */
export function save(name: string, content: string | Uint8Array | Blob): void {
  const link = document.createElement("a");
  link.href = URL.createObjectURL(new Blob([content as BlobPart]));
  link.download = name;
  link.click();
  setTimeout(() => URL.revokeObjectURL(link.href), 60_000);
}
