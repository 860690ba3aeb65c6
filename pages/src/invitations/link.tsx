/** One person's invitation, to be scanned, copied or e-mailed. */

import { QrCode } from "../qr/qr-code";
import { Copy } from "../shell/controls";
import * as format from "../shell/format";
import { Facts } from "../shell/layout";
import { Incomplete, useLoad } from "../shell/load";
import { inLanguageOf, language, t } from "../shell/words";
import { addressOf, type Invitation, senderName } from "./issue";

function draftOf(one: Invitation): string {
  const values = { name: one.name, sender: senderName(), link: addressOf(one) };
  const lines = [
    t("invite.mail.greeting", values),
    t("invite.mail.lead", values),
    values.link,
    one.lastDay && t("invite.mail.until", { day: format.day(one.lastDay) }),
    t("invite.mail.secret"),
    values.sender,
  ];
  const subject = encodeURIComponent(t("invite.mail.subject", values));
  const body = encodeURIComponent(lines.filter(Boolean).join("\r\n\r\n"));
  const to = encodeURIComponent(one.email ?? "").replace("%40", "@");
  return `mailto:${to}?subject=${subject}&body=${body}`;
}

export function InvitationCode({ one, withName }: { one: Invitation; withName: boolean }) {
  const name: [string, string][] = withName && one.name ? [[t("invite.name"), one.name]] : [];
  const code = (
    <code key="code" data-code>
      {one.code}
    </code>
  );
  const until: [string, string][] = one.lastDay
    ? [[t("invite.until"), format.day(one.lastDay)]]
    : [];
  return (
    <div class="invitation">
      <Facts items={[...name, [t("entry.name"), one.party], [t("entry.code"), code], ...until]} />
      <QrCode text={addressOf(one)} label={t("invite.qr")} />
    </div>
  );
}

export function InvitationButtons({ one, onUsed }: { one: Invitation; onUsed(): void }) {
  const draft = useLoad(
    async () => one.email && inLanguageOf(one.language, () => draftOf(one)),
    [one, one.code, language()],
  );
  return (
    <>
      <Incomplete load={draft} />
      {draft.value && (
        <a class="button" href={draft.value} onClick={onUsed}>
          {t("invite.mail")}
        </a>
      )}
      <Copy text={addressOf(one)} label={t("invite.copy")} />
    </>
  );
}
