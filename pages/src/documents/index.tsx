/** An issuer certifies files, and replaces, suspends or revokes them. */

import { useState } from "preact/hooks";
import { Send } from "../outbox/send";
import { ActionMenu } from "../shell/action-menu";
import { href } from "../shell/address";
import { Action, Choice, Field, Form } from "../shell/controls";
import * as format from "../shell/format";
import { Badge, Card, Notice, Page, type Tone } from "../shell/layout";
import { Loaded, useLive, useLoad } from "../shell/load";
import { t } from "../shell/words";
import { choiceOf } from "../values/labels";
import { Certifying, typedReference } from "./certifying";
import { type Entitlement, loadEntitlements } from "./entitlements";
import { LISTED_MAX, loadVersions, type State, saveCertificate, type Version } from "./register";

const TONES: Record<State, Tone> = {
  valid: "good",
  pending: "info",
  suspended: "warn",
  superseded: "info",
  expired: "bad",
  revoked: "bad",
};

const nameOf = ({ id, stored }: Version) => stored?.name ?? id;

function Item({ version }: { version: Version }) {
  const { contract, id, no, type, from, state, stored } = version;
  const link = (action: "replace" | "change") => (
    <a class="button" href={href("documents", action, contract, id, no)}>
      {t(`documents.${action}`)}
    </a>
  );
  return (
    <Card>
      <h2>
        <bdi translate={false}>{nameOf(version)}</bdi>{" "}
        <Badge tone={TONES[state]}>{t(`documents.${state}`)}</Badge>
      </h2>
      <p>{t("documents.summary", { type, no, day: format.day(from) })}</p>
      {stored && <p class="hint">{t("documents.id", { id })}</p>}
      <ActionMenu about={nameOf(version)}>
        {stored && <Action label={t("documents.save")} run={() => saveCertificate(stored)} />}
        {version.isLatest && link("replace")}
        {state !== "revoked" && link("change")}
      </ActionMenu>
    </Card>
  );
}

function List({ entitlements }: { entitlements: Entitlement[] }) {
  const [typed, setTyped] = useState("");
  const [wanted, setWanted] = useState("");
  const registers = [...new Map(entitlements.map((one) => [one.contract, one])).values()];
  const ask = async () => (await Promise.all(registers.map((r) => loadVersions(r, wanted)))).flat();
  const load = useLive(ask, [wanted]);
  return (
    <>
      {(wanted !== "" || (load.value?.length ?? 0) >= LISTED_MAX) && (
        <Card>
          <Form
            label={t("documents.find")}
            isSecondary
            run={async () => setWanted(typedReference(typed))}
          >
            <Field
              label={t("documents.reference")}
              hint={t("documents.find.hint", { count: LISTED_MAX })}
              value={typed}
              onValue={setTyped}
            />
          </Form>
        </Card>
      )}
      <Loaded load={load}>
        {(versions) =>
          versions.length === 0 ? (
            <p>{t(wanted === "" ? "documents.none" : "list.none")}</p>
          ) : (
            versions.map((one) => (
              <Item key={`${one.contract}/${one.id}/${one.no}`} version={one} />
            ))
          )
        }
      </Loaded>
    </>
  );
}

function Changing({ version: { contract, id, no, from, today, state } }: { version: Version }) {
  const reversible = state === "suspended" ? "resume" : "suspend";
  const [what, setWhat] = useState<string>(reversible);
  const [reason, setReason] = useState("error");
  const options = (name: string, words: string[]) =>
    words.map((word) => [word, choiceOf(contract, name, word)] as const);
  return (
    <>
      <Choice
        label={t("documents.action")}
        hint={t("documents.action.hint")}
        value={what}
        onValue={setWhat}
        options={options("what", [reversible, "revoke"])}
      />
      <Choice
        label={t("documents.reason")}
        value={reason}
        onValue={setReason}
        options={options("reason", ["error", "fraud", "request", "court"])}
      />
      <Send
        contract={contract}
        event="change"
        label={choiceOf(contract, "what", what)}
        args={async () => ({ id, no, what, reason, from_day: from > today ? from : today })}
        onAccepted={() => location.replace(href("documents"))}
      />
    </>
  );
}

async function screenOf([action, contract, id, no]: string[]) {
  const entitlements = await loadEntitlements();
  const register = entitlements.find((one) => one.contract === contract);
  const versions = register ? await loadVersions(register, id) : [];
  return { action, entitlements, version: versions.find((one) => `${one.no}` === no) };
}

export function Screen({ action, entitlements, version }: Awaited<ReturnType<typeof screenOf>>) {
  const [kind, ...kinds] = entitlements.filter((e) => e.from <= e.today && e.today < e.until);
  if (version) {
    return (
      <Card title={nameOf(version)}>
        {action === "replace" ? (
          <Certifying kinds={[version]} replaces={version} />
        ) : (
          <Changing version={version} />
        )}
      </Card>
    );
  }
  if (action !== "new") return <List entitlements={entitlements} />;
  if (kind === undefined) return <Notice tone="info">{t("documents.not_entitled")}</Notice>;
  return (
    <Card>
      <Certifying kinds={[kind, ...kinds]} />
    </Card>
  );
}

export function Documents({ path }: { path: string[] }) {
  const load = useLoad(() => screenOf(path), [path.join("/")]);
  const [action] = path;
  const title = action === "replace" || action === "change" ? action : action ? "certify" : "title";
  const certify = (
    <a class="button primary" href={href("documents", "new")}>
      {t("documents.certify")}
    </a>
  );
  return (
    <Page title={t(`documents.${title}`)} actions={!action && certify}>
      <Loaded load={load}>{(screen) => <Screen {...screen} />}</Loaded>
      {action && <a href={href("documents")}>{t("documents.all")}</a>}
    </Page>
  );
}
