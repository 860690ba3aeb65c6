/**
 * Ballots and public checks ask all institutions, without cookies. The staff proxy admits no such
 * call, so its pages lead to the same screen at the gateway's public address.
 */
import { Notice } from "./layout";
import { site } from "./site";
import { t } from "./words";

export function AtPublicAddress() {
  return (
    <Notice tone="info">
      <p>{t("shell.public")}</p>
      <a href={`${site().publicUrl}/${location.hash}`} rel="noreferrer">
        {t("shell.public.open")}
      </a>
    </Notice>
  );
}
