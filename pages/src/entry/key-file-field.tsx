/** The choice of a key file, and its passphrase if it has one. The file stays in the browser. */
import { useRef, useState } from "preact/hooks";
import { Field, Files } from "../shell/controls";
import { Notice } from "../shell/layout";
import { t } from "../shell/words";
import { KeyFileError, openKeyFile } from "./keyfile";

const FILE_BYTES_MAX = 16_384;

export function KeyFileField(props: {
  label: string;
  hint?: string;
  /** Undefined while the chosen file is not open. */
  onKeys(keys: CryptoKeyPair | undefined, fileName: string): void;
}) {
  const [locked, setLocked] = useState<File>();
  const [passphrase, setPassphrase] = useState("");
  const [state, setState] = useState<KeyFileError["problem"] | "open">();
  const latest = useRef(0);

  async function open(file: File, typed: string): Promise<void> {
    const turn = ++latest.current;
    setState(undefined);
    props.onKeys(undefined, file.name);
    const result = await file
      .slice(0, FILE_BYTES_MAX)
      .text()
      .then((text) => openKeyFile(text, typed))
      .catch((error) => (error instanceof KeyFileError ? error.problem : "format"));
    if (turn !== latest.current) return;
    setState(typeof result === "string" ? result : "open");
    if (typed === "") setLocked(result === "locked" ? file : undefined);
    if (typeof result === "string") return;
    setPassphrase("");
    props.onKeys(result, file.name);
  }

  function unlock(event: Event): void {
    event.preventDefault(); // Enter opens the file, and does not send the form around it
    if (locked) void open(locked, passphrase);
  }

  return (
    <>
      <Files
        label={props.label}
        hint={props.hint ?? t("entry.file.hint")}
        error={state === "format" || state === "hsm" ? t(`entry.file.${state}`) : undefined}
        onFiles={([file]) => file && void open(file, "")}
      />
      {locked && state !== "open" && (
        <>
          <Field
            label={t("entry.passphrase")}
            hint={t("entry.file.locked")}
            error={state === "passphrase" ? t("entry.file.passphrase") : undefined}
            type="password"
            autocomplete="off"
            value={passphrase}
            onValue={setPassphrase}
            onKeyDown={(event) => event.key === "Enter" && unlock(event)}
          />
          <div class="buttons">
            <button type="button" onClick={unlock}>
              {t("entry.unlock")}
            </button>
          </div>
        </>
      )}
      {locked && state === "open" && (
        <Notice tone="good" focus>
          {t("entry.unlocked")}
        </Notice>
      )}
    </>
  );
}
