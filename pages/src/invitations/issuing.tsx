/** The registrar or an officer signs a mailing, and its letters are saved. */

import { UpToDate } from "../shell/up-to-date";
import "./invitations.css";
import { WebCryptoSigner } from "concordat";
import { useEffect, useState } from "preact/hooks";
import { KeyFileField } from "../entry/key-file-field";
import { confirmPresence } from "../entry/passkey";
import { Action, Field, Form, save } from "../shell/controls";
import * as format from "../shell/format";
import { Notice } from "../shell/layout";
import { useLoad } from "../shell/load";
import { site } from "../shell/site";
import { visit } from "../shell/visit";
import { browserStorage } from "../shell/web-storage";
import { t, UserError } from "../shell/words";
import {
  codesOf,
  type Invitation,
  invited,
  issue,
  lettersOf,
  type Mailing,
  revokes,
} from "./issue";
import { InvitationButtons, InvitationCode } from "./link";
import { hasRegistrar, issueByRegistrar, ownPrefix, PARTIES_MAX, prefixOf } from "./registrar";

const NAMES_SHOWN = 10;
/** One print file, and a few minutes of signing. */
const LETTERS_MAX = 1000;

/** A user name is shown only where it tells namesakes apart, or decides whose account changes. */
function someNames(people: Mailing["invitations"], withUserNames = false): string {
  const shown = people.slice(0, NAMES_SHOWN);
  const isShared = (name?: string) => shown.filter((one) => one.name === name).length > 1;
  const names = shown.map(({ party, name }) =>
    name && (withUserNames || isShared(name)) ? `${name} (${party})` : name || party,
  );
  return names.join(", ") + (people.length > NAMES_SHOWN ? ", …" : "");
}

interface Props {
  mailing: Mailing;
  /** On a screen about its one recipient, where a count would say nothing. */
  isPersonal?: boolean;
  onClose?(): void;
}

function Letters({ mailing, isPersonal, onClose }: Props) {
  const [savedCount, setSavedCount] = useState(0);
  const [first, ...rest] = invited(mailing);
  const { length } = invited(mailing);
  const only = rest.length === 0 ? first : undefined;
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
      {first && (
        <Notice tone="warn" focus={!!(isPersonal && onClose)}>
          {t(only ? "invite.hand_over" : "invite.save_now")}
        </Notice>
      )}
      {only && <InvitationCode one={only} withName={!isPersonal} />}
      <div class="buttons">
        {first && (
          <Action
            kind="primary"
            label={t(only ? "invite.letter" : "invite.letters")}
            run={saveLetters}
          />
        )}
        {only && <InvitationButtons one={only} onUsed={() => setSavedCount(length)} />}
        {mailing.invitations.length > 1 && first && (
          <Action label={t("invite.codes")} run={saveCodes} />
        )}
        {onClose && (savedCount === length || only) && (
          <button type="button" onClick={onClose}>
            {t("shell.back")}
          </button>
        )}
      </div>
    </>
  );
}

function Report({ mailing, isFull }: { mailing: Mailing; isFull: boolean }) {
  const taken = mailing.invitations.filter(({ state }) => state === "taken");
  const revoked = mailing.invitations.filter(({ state }) => state === "revoked");
  if (revoked.length > 0) {
    return (
      <Notice tone="good" focus>
        {t("invite.revoked", { names: someNames(revoked, true) })}
      </Notice>
    );
  }
  const { length } = invited(mailing);
  return (
    <Notice tone={length > 0 ? "good" : "info"} focus>
      <p>{t("invite.done", { count: format.number(length) })}</p>
      {taken.length > 0 && (
        <p>{t("invite.taken", { count: taken.length, names: someNames(taken) })}</p>
      )}
      {isFull && mailing.invitations.some(({ state }) => !state) && <p>{t("invite.more")}</p>}
    </Notice>
  );
}

/** Tells a manager why she needs a key file, and what to ask for. */
function Obstacles({ mailing, due }: { mailing: Mailing; due: Invitation[] }) {
  const found = hasRegistrar()
    ? due.map(({ obstacle }) => obstacle ?? "unlisted")
    : ["off" as const];
  // With another service's prefix, the visitor could take over that service's accounts.
  const { contract } = mailing;
  const outside = due.filter(({ obstacle }) => obstacle === "outside");
  const asks = outside.length > 0;
  const own = useLoad(
    async () => (asks && contract ? ownPrefix(contract) : undefined),
    [asks],
  ).value;
  const prefix = outside.map(({ party }) => prefixOf(party)).find((one) => one === own);
  const setting = [contract || "CONTRACT", prefix].filter(Boolean).join("=");
  if (visit().signer === undefined) return null;
  return (
    <Notice tone="info">
      {[...new Set(found)].map((obstacle) => (
        <p key={obstacle}>{t(`invite.obstacle.${obstacle}`)}</p>
      ))}
      {(prefix || !hasRegistrar()) && (
        <p>
          {t("invite.ask_for")} <code translate={false}>invitations: [{setting}]</code>
        </p>
      )}
    </Notice>
  );
}

interface Signing {
  mailing: Mailing;
  /** Those whom it would invite now. */
  due(): Invitation[];
  onProgress(): void;
}

function Summary({ mailing }: { mailing: Mailing }) {
  const { invitations, mode } = mailing;
  const waiting = invitations.filter(({ state }) => !state);
  const values = {
    count: format.number(waiting.length),
    names: someNames(waiting, mode !== "new"),
  };
  const finished = invitations.length - waiting.length;
  return (
    <>
      <Notice tone={mode === "new" ? "info" : "warn"} focus>
        {t(`invite.review.${mode}`, values)}
      </Notice>
      {finished > 0 && (
        <progress aria-label={t("invite.title")} max={invitations.length} value={finished} />
      )}
    </>
  );
}

function ByRegistrar({ mailing, due, onProgress }: Signing) {
  async function run(): Promise<void> {
    await confirmPresence();
    while (due().length > 0) {
      await issueByRegistrar(mailing, due().slice(0, PARTIES_MAX));
      onProgress();
    }
  }
  return (
    <Form label={t("invite.create")} run={run}>
      <Summary mailing={mailing} />
      {mailing.replaces && <p class="hint">{t("invite.again.hint")}</p>}
    </Form>
  );
}

function ByOfficer({ mailing, due, onProgress }: Signing) {
  const { mode } = mailing;
  const home = site().profile.nodes[0]?.institution;
  const [officer, setOfficer] = useState(browserStorage.getItem("officer") ?? `${home}.officer`);
  const [keys, setKeys] = useState<CryptoKeyPair>();
  async function run(): Promise<void> {
    if (keys === undefined) throw new UserError(t("entry.file.none"));
    const signer = await WebCryptoSigner.from(`ledger.${officer.trim().toLowerCase()}`, keys);
    browserStorage.setItem("officer", officer);
    for (let [one] = due(); one; [one] = due()) {
      await issue(one, mode, signer);
      onProgress();
    }
  }
  return (
    <Form label={t(revokes(mode) ? `invite.sign.${mode}` : "invite.sign")} run={run}>
      <Summary mailing={mailing} />
      <Obstacles mailing={mailing} due={due()} />
      <Field label={t("invite.officer")} value={officer} onValue={setOfficer} required />
      <div data-key-open={keys !== undefined}>
        <KeyFileField label={t("invite.key")} onKeys={setKeys} />
      </div>
    </Form>
  );
}

/** The registrar invites whom it may, and an officer's key file the rest. */
function Signers(props: Props) {
  const { mailing, isPersonal } = props;
  const [, render] = useState({});
  const [shown] = useState(() => new AbortController());
  useEffect(() => () => shown.abort(), []);
  const room = () => (shown.signal.aborted ? 0 : LETTERS_MAX - invited(mailing).length);
  const waiting = () => mailing.invitations.filter(({ state }) => !state);
  const forOfficer = () => waiting().slice(0, room());
  const forRegistrar = () =>
    waiting()
      .filter(({ obstacle }) => mailing.registrar && !obstacle)
      .slice(0, room());
  const signing = { mailing, onProgress: () => render({}) };
  const needsOfficer = forRegistrar().length === 0 && forOfficer().length > 0;
  const hasReport = forOfficer().length === 0 || (needsOfficer && invited(mailing).length > 0);
  return (
    <>
      {forRegistrar().length > 0 && <ByRegistrar {...signing} due={forRegistrar} />}
      {hasReport && !(isPersonal && invited(mailing).length > 0) && (
        <Report mailing={mailing} isFull={room() === 0} />
      )}
      {needsOfficer && <ByOfficer {...signing} due={forOfficer} />}
      <Letters {...props} />
    </>
  );
}

/** Keys can be revoked at any feature level. */
export function Issuing(props: Props) {
  return (
    <UpToDate works={props.mailing.mode === "revoke" ? [] : [{}]}>
      <Signers {...props} />
    </UpToDate>
  );
}
