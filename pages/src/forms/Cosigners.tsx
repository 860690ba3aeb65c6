/** The keys of those who must sign together with the visitor. They stay in the browser. */
import { type Signer, WebCryptoSigner } from "concordat";
import { useState } from "preact/hooks";
import { KeyFileField } from "../entry/KeyFileField";
import { t } from "../shell/words";

export function Cosigners({ parties, keys }: { parties: string[]; keys: Map<string, Signer> }) {
  const [opened, setOpened] = useState([...keys.keys()]);
  async function take(party: string, pair: CryptoKeyPair | undefined): Promise<void> {
    if (pair) keys.set(party, await WebCryptoSigner.from(party, pair));
    else keys.delete(party);
    setOpened([...keys.keys()]);
  }
  return (
    <>
      {parties.map((party) => (
        <KeyFileField
          key={party}
          label={t("forms.key", { party })}
          onKeys={(pair) => void take(party, pair)}
        />
      ))}
      <div role="status">
        {opened.map((party) => (
          <p key={party}>{t("forms.key.open", { party })}</p>
        ))}
      </div>
    </>
  );
}
