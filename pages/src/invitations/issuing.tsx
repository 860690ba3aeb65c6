/** The officer signs a mailing, and saves its letters. */

import { WebCryptoSigner } from "concordat";
import { useEffect, useState } from "preact/hooks";
import { KeyFileField } from "../entry/key-file-field";
import { Action, Field, Form, save } from "../shell/controls";
import * as format from "../shell/format";
import { Facts, Notice } from "../shell/layout";
import { site } from "../shell/site";
import { browserStorage } from "../shell/web-storage";
import { t, UserError } from "../shell/words";
import { codesOf, invited, issue, lettersOf, type Mailing } from "./issue";

const NAMES_SHOWN = 10;
/** One print file, and a few minutes of signing. */
const LETTERS_MAX = 1000;

function someNames(people: Mailing["invitations"]): string {
  const names = people
    .slice(0, NAMES_SHOWN)
    .map(({ party, name }) => (name ? `${name} (${party})` : party));
  return names.join(", ") + (people.length > NAMES_SHOWN ? ", …" : "");
}

function Letters({ mailing, onClose }: { mailing: Mailing; onClose(): void }) {
  const [savedCount, setSavedCount] = useState(0);
  const [first, ...rest] = invited(mailing);
  const { length } = invited(mailing);
  useEffect(() => {
    if (savedCount === length) return;
    const warn = (event: Event) => event.preventDefault();
    addEventListener("beforeunload", warn);
    return () => removeEventListener("beforeunload", warn);
  }, [savedCount === length]);
  async function saveLetters(): Promise<void> {
    for (const { name, content } of await lettersOf(mailing)) save(name, content);
    setSavedCount(length);
  }
  async function saveCodes(): Promise<void> {
    save("codes.csv", codesOf(mailing));
    setSavedCount(length);
  }
  return (
    <>
      {first && <Notice tone="warn">{t("invite.save_now")}</Notice>}
      {first && rest.length === 0 && (
        <Facts
          items={[
            [t("entry.name"), first.party],
            [
              t("entry.code"),
              <code key="code" data-code>
                {first.code}
              </code>,
            ],
          ]}
        />
      )}
      <div class="buttons">
        {first && <Action kind="primary" label={t("invite.letters")} run={saveLetters} />}
        {first && <Action label={t("invite.codes")} run={saveCodes} />}
        {savedCount === length && (
          <button type="button" onClick={onClose}>
            {t("shell.back")}
          </button>
        )}
      </div>
    </>
  );
}

function Report({ mailing }: { mailing: Mailing }) {
  const taken = mailing.invitations.filter(({ state }) => state === "taken");
  const { length } = invited(mailing);
  return (
    <Notice tone={length > 0 ? "good" : "info"} focus>
      <p>{t("invite.done", { count: format.number(length) })}</p>
      {taken.length > 0 && (
        <p>{t("invite.taken", { count: taken.length, names: someNames(taken) })}</p>
      )}
      {mailing.invitations.some(({ state }) => !state) && <p>{t("invite.more")}</p>}
    </Notice>
  );
}

export function Issuing({ mailing, onClose }: { mailing: Mailing; onClose(): void }) {
  const { invitations, mode } = mailing;
  const home = site().profile.nodes[0]?.institution;
  const [officer, setOfficer] = useState(browserStorage.getItem("officer") ?? `${home}.officer`);
  const [keys, setKeys] = useState<CryptoKeyPair>();
  const [, render] = useState({});
  const [shown] = useState(() => new AbortController());
  useEffect(() => () => shown.abort(), []);
  const next = () =>
    invited(mailing).length < LETTERS_MAX ? invitations.find(({ state }) => !state) : undefined;
  async function run(): Promise<void> {
    if (keys === undefined) throw new UserError(t("entry.file.none"));
    const signer = await WebCryptoSigner.from(`ledger.${officer.trim().toLowerCase()}`, keys);
    browserStorage.setItem("officer", officer);
    for (let one = next(); one && !shown.signal.aborted; one = next()) {
      await issue(one, mode, signer);
      render({});
    }
  }
  const finished = invitations.filter(({ state }) => state).length;
  const values = { count: format.number(invitations.length), names: someNames(invitations) };
  return (
    <>
      {next() ? (
        <Form label={t(mode === "lost" ? "invite.sign.lost" : "invite.sign")} run={run}>
          <Notice tone={mode === "new" ? "info" : "warn"} focus>
            {t(`invite.review.${mode}`, values)}
          </Notice>
          <Field label={t("invite.officer")} value={officer} onValue={setOfficer} required />
          <div data-key-open={keys !== undefined}>
            <KeyFileField label={t("invite.key")} onKeys={setKeys} />
          </div>
          {finished > 0 && (
            <progress aria-label={t("invite.title")} max={invitations.length} value={finished} />
          )}
        </Form>
      ) : (
        <Report mailing={mailing} />
      )}
      <Letters mailing={mailing} onClose={onClose} />
    </>
  );
}
