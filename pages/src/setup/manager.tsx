/** The manager's part: settings, her key, and waiting for the institutions. */
import { WebCryptoSigner } from "concordat";
import { useState } from "preact/hooks";
import { communitiesOf } from "../community/contract";
import { goOn } from "../entry/enrol";
import { go } from "../shell/area";
import { Action, Command } from "../shell/controls";
import { Card, Facts } from "../shell/layout";
import { Loaded, useLoad } from "../shell/load";
import { forget, keep, recall } from "../shell/store";
import { isKeyRefused, OWN, Visit } from "../shell/visit";
import { Told, t } from "../shell/words";
import { type Application, checkCodeOf, linkTo, managerOf, type Options } from "./application";
import { SettingsForm } from "./settings";

type Pending = Application & { keys: CryptoKeyPair };

const PENDING = "setup";

/** A name keeps its key, which the institution may already have registered. */
async function apply(options: Options): Promise<void> {
  const party = managerOf(options);
  const earlier = await recall<CryptoKeyPair>(`${PENDING}/${party}`);
  const signer = await (earlier
    ? WebCryptoSigner.from(party, earlier)
    : WebCryptoSigner.generate(party));
  await keep(`${PENDING}/${party}`, signer.keys);
  await keep(PENDING, { options, key: signer.publicText, keys: signer.keys });
  void navigator.storage?.persist();
}

async function finish({ options, key, keys }: Pending): Promise<void> {
  const party = managerOf(options);
  const trial = await Visit.open({ signer: await WebCryptoSigner.from(party, keys) });
  const [community] = await trial.ledger
    .status()
    .then(() => communitiesOf(trial))
    .catch((error) => Promise.reject(isKeyRefused(error) ? new Told(t("setup.wait.key")) : error))
    .finally(() => trial.close());
  if (community === undefined) throw new Told(t("setup.wait.vote"));
  await keep(OWN + key, { party, keys });
  await goOn({ party, keys });
  await Promise.all([forget(PENDING), forget(`${PENDING}/${party}`)]);
  go("keys", "welcome");
}

function Waiting({ pending, onChange }: { pending: Pending; onChange(): void }) {
  return (
    <>
      <Card title={t("setup.send")}>
        <p>{t("setup.send.help")}</p>
        <Command text={linkTo(pending)} />
        <Facts
          items={[
            [t("setup.title"), pending.options.title],
            [t("setup.manager"), managerOf(pending.options)],
            [t("setup.code"), checkCodeOf(pending)],
          ]}
        />
      </Card>
      <Card title={t("setup.wait")}>
        <p>{t("setup.wait.help")}</p>
        <div class="buttons">
          <button type="button" onClick={onChange}>
            {t("setup.change")}
          </button>
          <Action kind="primary" label={t("setup.finish")} run={() => finish(pending)} />
        </div>
      </Card>
    </>
  );
}

export function Manager() {
  const [isEditing, setEditing] = useState(false);
  const load = useLoad(() => recall<Pending>(PENDING), [isEditing]);
  async function save(options: Options): Promise<void> {
    await apply(options);
    setEditing(false);
    load.again();
  }
  return (
    <Loaded load={load}>
      {(pending) =>
        pending && !isEditing ? (
          <Waiting pending={pending} onChange={() => setEditing(true)} />
        ) : (
          <Card title={t("setup.settings")}>
            <SettingsForm first={pending?.options} onDone={save} />
          </Card>
        )
      }
    </Loaded>
  );
}
