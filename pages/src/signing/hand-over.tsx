/** Passing a request on to those who must sign it: by the queue, or as a link or a file. */

import { type Request, Time } from "concordat";
import type { ComponentChildren } from "preact";
import { useState } from "preact/hooks";
import { confirmSigning } from "../entry/passkey";
import { nextExpiry } from "../outbox/clock";
import { href } from "../shell/address";
import { Action, save } from "../shell/controls";
import * as format from "../shell/format";
import { Notice } from "../shell/layout";
import { useNames } from "../shell/names";
import { visit } from "../shell/visit";
import { t } from "../shell/words";
import { askNextSigner } from "./queue";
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

function Asked({ who, request }: { who: string; request: Request }) {
  const { body } = decode(request.bytes);
  const nameOf = useNames(body.events[0]?.contract);
  return (
    <Notice tone="info" focus>
      <p>
        <strong>{t("cosign.asked", { who: nameOf(who) })}</strong>
      </p>
      <Deadline ns={body.notAfterNs} />
      <a href={href("sign")}>{t("cosign.sent")}</a>
    </Notice>
  );
}

/** Signs without sending. `children`: further buttons, offered until then. */
export function SignAndPassOn(props: {
  /** Those who signed before her. */
  earlier?: string[];
  sign(notAfter: Time): Promise<Request>;
  onSigned?(): Promise<void> | void;
  children?: ComponentChildren;
}) {
  const [signed, setSigned] = useState<{ request: Request; who?: string | undefined }>();
  async function run(): Promise<void> {
    await confirmSigning();
    const request = await props.sign(new Time((await nextExpiry(visit().ledger)).ns + WEEK_NS));
    // Her signature must not be lost: if the queue fails, she gets the link.
    const who = await askNextSigner(request, [...(props.earlier ?? []), visit().party]).catch(
      () => undefined,
    );
    await props.onSigned?.();
    setSigned({ request, who });
  }
  if (signed?.who) return <Asked who={signed.who} request={signed.request} />;
  if (signed) return <PassOn request={signed.request} />;
  return (
    <div class="buttons">
      <Action kind="primary" label={t("cosign.sign")} run={run} />
      {props.children}
    </div>
  );
}
