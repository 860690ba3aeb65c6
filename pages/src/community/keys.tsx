/** Acting as another party of the contract, by its key file. The key is kept in memory alone. */
import { Ledger, WebCryptoSigner } from "concordat";
import type { ComponentChildren } from "preact";
import { useRef, useState } from "preact/hooks";
import { KeyFileField } from "../entry/KeyFileField";
import { useAction } from "../shell/controls";
import { Notice } from "../shell/layout";
import { site } from "../shell/site";
import { isKeyRefused, visit } from "../shell/visit";
import { Told, t } from "../shell/words";

export interface Actor {
  party: string;
  ledger: Ledger;
}

const opened = new Map<string, Ledger>();

function close(party: string): void {
  opened.get(party)?.close();
  opened.delete(party);
}

addEventListener("visit", () => [...opened.keys()].forEach(close));

/** That another's key is refused must not end the visit, as a refusal of one's own does. */
export function acting<T>({ party }: Actor, work: Promise<T>): Promise<T> {
  return work.catch((error) => {
    if (party === visit().party || !isKeyRefused(error)) throw error;
    throw new Told(t("community.key.wrong", { party }), { cause: error });
  });
}

async function open(party: string, keys: CryptoKeyPair): Promise<void> {
  const signer = await WebCryptoSigner.from(party, keys);
  const ledger = await Ledger.open(site().profile, { signer });
  await acting({ party, ledger }, ledger.status()).catch((error) => {
    ledger.close();
    throw error;
  });
  opened.set(party, ledger);
}

/** Asks for the party's key file, unless it is the visitor or the key is open. */
export function As(props: { party: string; why: string; children(as: Actor): ComponentChildren }) {
  const { party } = props;
  const [changes, setChanges] = useState(0);
  const chosen = useRef<CryptoKeyPair | undefined>(undefined);
  const changed = () => setChanges((before) => before + 1);
  const { start, note } = useAction(
    () => chosen.current && open(party, chosen.current).then(changed),
  );
  const ledger = opened.get(party);
  function take(keys: CryptoKeyPair | undefined): void {
    chosen.current = keys;
    void start();
  }
  function forget(): void {
    close(party);
    changed();
  }
  if (party === visit().party) return <>{props.children(visit())}</>;
  if (ledger === undefined) {
    return (
      <>
        <Notice key="asked" tone="info" focus={changes > 0}>
          <p>{props.why}</p>
          <p>{t("community.key.stays")}</p>
        </Notice>
        <KeyFileField label={t("community.key", { party })} onKeys={take} />
        {note}
      </>
    );
  }
  return (
    <>
      <Notice key="open" tone="info" focus={changes > 0}>
        <p class="community-key">
          {t("community.key.open", { party })}
          <button type="button" onClick={forget}>
            {t("community.key.close")}
          </button>
        </p>
      </Notice>
      {props.children({ party, ledger })}
    </>
  );
}
