/** Registers a file's salted hash, as a new document or as the next version of one. */

import { useRef, useState } from "preact/hooks";
import { Send } from "../outbox/send";
import { rows, secretName } from "../proofs/contracts";
import { randomBytes } from "../proofs/token";
import { Action, Choice, Field, Files } from "../shell/controls";
import * as format from "../shell/format";
import { hex } from "../shell/hex";
import { Notice } from "../shell/layout";
import { keep } from "../shell/store";
import { visit } from "../shell/visit";
import { t, UserError } from "../shell/words";
import { addDays, typedDay } from "../values/days";
import { isCertificate, sealOf } from "./certificate";
import type { Entitlement } from "./entitlements";
import { type Stored, saveCertificate, type Version } from "./register";

/** The contract's `string(40)`. */
const REFERENCE_BYTES_MAX = 40;

type Kind = Pick<Entitlement, "contract" | "type" | "today">;

interface Props {
  kinds: [Kind, ...Kind[]];
  replaces?: Version;
}

/** A version begins after the one before it. */
export function earliestDay({ kinds: [{ today }], replaces }: Props): string {
  return replaces?.follows && replaces.follows >= today ? addDays(replaces.follows, 1) : today;
}

export function typedReference(typed: string): string {
  const id = typed.trim();
  if (new TextEncoder().encode(id).length > REFERENCE_BYTES_MAX) {
    throw new UserError(t("documents.reference.long"));
  }
  return id;
}

async function newReference({ contract, today }: Kind, typed: string): Promise<string> {
  const id = typedReference(typed) || `${today}-${hex(randomBytes(4))}`;
  const [first] = await rows<Version>(contract, "document", [id], 1);
  if (first?.issuer === visit().party) throw new UserError(t("documents.reference.used", { id }));
  return id;
}

function Entry(props: Props & { onStored(stored: Stored): void }) {
  const { kinds, replaces } = props;
  const [file, setFile] = useState<File>();
  const [index, setIndex] = useState("0");
  const [reference, setReference] = useState("");
  const [first, setFirst] = useState(format.day(earliestDay(props)));
  const [last, setLast] = useState(replaces?.until ? format.day(addDays(replaces.until, -1)) : "");
  const empty: Uint8Array = new Uint8Array();
  const made = useRef({ name: "", salt: empty, seal: empty, request: empty }).current;
  const kind = kinds[Number(index)] ?? kinds[0];
  function read() {
    if (!file?.size) throw new UserError(t("documents.no_file"));
    const until = last.trim() === "" ? undefined : addDays(typedDay(last), 1);
    return { file, since: typedDay(first), until };
  }
  async function args() {
    const { file, ...days } = read();
    if (await isCertificate(file)) throw new UserError(t("check.document.no_file"));
    const id = replaces?.id ?? (await newReference(kind, reference));
    const salt = randomBytes(32);
    Object.assign(made, { name: file.name, salt, seal: await sealOf(salt, file) });
    return { id, no: (replaces?.no ?? 0n) + 1n, type: kind.type, seal: made.seal, ...days };
  }
  return (
    <>
      <Files
        label={t("documents.file")}
        hint={t("documents.file.hint")}
        onFiles={([one]) => setFile(one)}
      />
      {!replaces && (
        <>
          <Choice
            label={t("documents.type")}
            value={index}
            onValue={setIndex}
            options={kinds.map(({ type }, at) => [`${at}`, type])}
          />
          <Field
            label={t("forms.optional", { label: t("documents.reference") })}
            hint={t("documents.reference.hint")}
            value={reference}
            onValue={setReference}
          />
        </>
      )}
      <Field label={t("documents.first_day")} value={first} onValue={setFirst} />
      <Field
        label={t("forms.optional", { label: t("documents.last_day") })}
        hint={t("forms.day.hint")}
        value={last}
        onValue={setLast}
      />
      <Send
        key={!file?.size} // clears the complaint about a missing file
        contract={kind.contract}
        event="register"
        label={t("documents.certify.send")}
        validate={read}
        args={args}
        onSigned={(request) => keep(secretName(made.seal), Object.assign(made, { request }))}
        onAccepted={() => props.onStored(made)}
      />
    </>
  );
}

export function Certifying(props: Props) {
  const [stored, setStored] = useState<Stored>();
  if (stored === undefined) return <Entry {...props} onStored={setStored} />;
  return (
    <>
      <Notice tone="good" live="status" focus>
        {t("documents.certified", { name: stored.name })}
      </Notice>
      <div class="buttons">
        <Action label={t("documents.save")} run={() => saveCertificate(stored)} kind="primary" />
      </div>
    </>
  );
}
