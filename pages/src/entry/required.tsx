/** For who is signed in, but must create a passkey first. */
import { href } from "../shell/address";
import { Action } from "../shell/controls";
import { Page } from "../shell/layout";
import { visit } from "../shell/visit";
import { type ObtainPasskey, wholeSite } from "../shell/whole-site";
import { t } from "../shell/words";
import { addPasskey } from "./enrol";
import { heldKeys } from "./registry";

/** The passkey replaces this browser's key, so it may be her only one. */
async function createAndSecure(obtain?: ObtainPasskey): Promise<void> {
  await addPasskey(obtain);
  const { keys } = await heldKeys(visit().ledger, visit().party);
  if (keys.length === 1) location.replace(href("keys", "welcome"));
}

export function PasskeyRequired() {
  const whole = wholeSite();
  return (
    <div class="narrow">
      <Page title={t("passkey.create")} lead={t("passkey.required")}>
        <p>{t("passkey.why")}</p>
        {whole && <whole.AddToPasskey run={createAndSecure} />}
        <div class="buttons">
          <Action kind="primary" label={t("passkey.create")} run={createAndSecure} />
        </div>
        <p>
          {t("passkey.elsewhere")} <a href={href("keys", "paper")}>{t("keys.paper.make")}</a>
        </p>
      </Page>
    </div>
  );
}
