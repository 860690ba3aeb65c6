/** Passing a request on to those who must sign it, as a link or a file. */
import { type Request, Time } from "concordat";
import type { ComponentChildren } from "preact";
import { useState } from "preact/hooks";
import { confirmPresence } from "../entry/passkey";
import { nextExpiry } from "../outbox/clock";
import { Action, save } from "../shell/controls";
import * as format from "../shell/format";
import { Notice } from "../shell/layout";
import { useNames } from "../shell/names";
import { visit } from "../shell/visit";
import { t } from "../shell/words";
import { decode, linkTo } from "./request";

const WEEK_NS = 7n * 86_400_000_000_000n;

export function PassOn({ request }: { request: Request }) {
  const [copied, setCopied] = useState(false);
  const { body } = decode(request.bytes);
  const nameOf = useNames(body.events[0]?.contract);
  const others = body.signers.filter((party) => ![visit().party, body.onBehalf].includes(party));
  const link = linkTo(request);
  const copy = () => navigator.clipboard.writeText(link ?? "").then(() => setCopied(true));
  const fileName = `${body.events[0]?.action}-${request.toJSON().id.slice(0, 8)}.request`;
  return (
    <Notice tone="info" focus>
      <p>
        <strong>{t("cosign.waiting", { parties: format.list(others.map(nameOf)) })}</strong>
      </p>
      <p>{t("cosign.pass_on")}</p>
      <Deadline ns={body.notAfterNs} />
      <div class="buttons">
        {link && (
          <Action kind="primary" label={t(copied ? "shell.copied" : "cosign.copy")} run={copy} />
        )}
        <button type="button" onClick={() => save(fileName, request.bytes)}>
          {t("cosign.save")}
        </button>
        {link && link !== location.href && <a href={link}>{t("cosign.status")}</a>}
      </div>
    </Notice>
  );
}

export function Deadline({ ns }: { ns: bigint }) {
  if (ns === 0n) return <p>{t("cosign.no_deadline")}</p>;
  return <p>{t("cosign.deadline", { time: format.time(new Date(+new Time(ns))) })}</p>;
}

/** Signs without sending. `children`: further buttons, offered until then. */
export function SignAndPassOn(props: {
  sign(notAfter: Time): Promise<Request>;
  onSigned?(): void;
  children?: ComponentChildren;
}) {
  const [signed, setSigned] = useState<Request>();
  async function run(): Promise<void> {
    await confirmPresence();
    setSigned(await props.sign(new Time((await nextExpiry(visit().ledger)).ns + WEEK_NS)));
    props.onSigned?.();
  }
  if (signed) return <PassOn request={signed} />;
  return (
    <div class="buttons">
      <Action kind="primary" label={t("cosign.sign")} run={run} />
      {props.children}
    </div>
  );
}
