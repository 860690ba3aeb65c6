/** The manager's part: settings, her key, and waiting for the institutions. */

import { useState } from "preact/hooks";
import { communitiesOf } from "../community/contract";
import { paperCode, readCode } from "../entry/code";
import { signUp } from "../entry/enrol";
import { go } from "../shell/address";
import { Action, Command } from "../shell/controls";
import { Card, Facts, Notice } from "../shell/layout";
import { Loaded, useLoad } from "../shell/load";
import { forget, keep, recall } from "../shell/store";
import { isKeyRefused, Visit } from "../shell/visit";
import { t, UserError } from "../shell/words";
import { type Application, checkCodeOf, linkTo, managerOf, type Options } from "./application";
import { SettingsForm } from "./settings";

/** Her first key is a recovery code, so that losing this browser during the vote loses nothing. */
type Pending = Application & { code: string; isPrinted?: boolean };

const PENDING = "setup";

/** A name keeps its key, which the institution may already have registered. */
async function apply(options: Options): Promise<void> {
  const party = managerOf(options);
  const earlier = await recall<string>(`${PENDING}/${party}`);
  const code = earlier ?? (await paperCode(party)).code;
  await keep(`${PENDING}/${party}`, code);
  await keep(PENDING, { options, key: (await readCode(party, code)).signer.publicText, code });
  void navigator.storage?.persist();
}

async function finish({ options, code }: Pending): Promise<void> {
  const party = managerOf(options);
  const trial = await Visit.open({ signer: (await readCode(party, code)).signer });
  const [community] = await trial.ledger
    .status()
    .then(() => communitiesOf(trial))
    .catch((error) =>
      Promise.reject(isKeyRefused(error) ? new UserError(t("setup.wait.key")) : error),
    )
    .finally(() => trial.close());
  if (community === undefined) throw new UserError(t("setup.wait.vote"));
  await signUp(party, code, true);
  await Promise.all([forget(PENDING), forget(`${PENDING}/${party}`)]);
  go("keys", "welcome");
}

function Backup({ pending, onDone }: { pending: Pending; onDone(): void }) {
  const confirm = () => keep(PENDING, { ...pending, isPrinted: true }).then(onDone);
  return (
    <>
      <Notice tone="warn" focus>
        {t("setup.backup")}
      </Notice>
      <section class="card sheet">
        <h2>{t("keys.paper.sheet", { origin: pending.options.title })}</h2>
        <p class="code" data-code>
          {pending.code}
        </p>
        <Facts
          items={[
            [t("entry.name"), managerOf(pending.options)],
            [t("keys.paper.address"), new URL(".", location.href).href],
            [t("setup.code"), checkCodeOf(pending)],
          ]}
        />
        <p>{t("keys.paper.use")}</p>
      </section>
      <div class="buttons">
        <button type="button" class="primary" onClick={() => print()}>
          {t("keys.paper.print")}
        </button>
        <Action label={t("keys.paper.done")} run={confirm} />
      </div>
    </>
  );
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
  if (load.value && !load.value.isPrinted)
    return <Backup pending={load.value} onDone={load.again} />;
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
