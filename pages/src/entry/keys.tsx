/** My keys: which count, ending one, and the second key on paper. */

import { useState } from "preact/hooks";
import { QrCode } from "../qr/qr-code";
import { href } from "../shell/address";
import { Action } from "../shell/controls";
import * as format from "../shell/format";
import { hostName } from "../shell/institution-names";
import { Card, Facts, Notice, Nowhere, Page } from "../shell/layout";
import { Loaded, useLoad } from "../shell/load";
import { Problem } from "../shell/problem";
import { Receipt } from "../shell/receipt";
import { recall } from "../shell/store";
import { OWN, visit } from "../shell/visit";
import { t, UserError } from "../shell/words";
import { DEVICES } from "./browser";
import { addPasskey, makePaper, paperKeys, signerInUse } from "./enrol";
import { endVisit, leaveAndKeepKey, revokeKeyInUse } from "./leave";
import { confirmPresence, offersPasskeys } from "./passkey";
import {
  changeKeys,
  type HeldKey,
  heldKeys,
  isBrowserKey,
  KEYS_MAX,
  NoRegistrar,
  requireChangeable,
} from "./registry";

type Kind =
  | "browser"
  | "elsewhere"
  | "passkey"
  | "other_passkey"
  | "paper"
  | "invitation"
  | "file"
  | "other";
type Known = HeldKey & { kind: Kind };

/** What "Sign out all other devices" revokes. A key of unknown purpose may be an application's. */
const isOtherDevice = ({ kind }: Known) =>
  ["elsewhere", "other_passkey", "invitation"].includes(kind);

function usesPasskey(): boolean {
  const { identity } = visit();
  return "signer" in identity && identity.passkey !== undefined;
}

async function knownKeys(): Promise<Known[]> {
  const { ledger, party } = visit();
  const inUse = signerInUse().publicText;
  const [papers, isStored] = await Promise.all([paperKeys(party), recall(OWN + inUse)]);
  function kindOf(key: HeldKey): Kind {
    if (key.purpose === "paper" || papers.includes(key.text)) return "paper";
    if (key.text === inUse) return usesPasskey() ? "passkey" : isStored ? "browser" : "file";
    if (key.purpose === "passkey") return "other_passkey";
    if (key.purpose === "invitation") return "invitation";
    return isBrowserKey(key) ? "elsewhere" : "other";
  }
  return (await heldKeys(ledger, party)).keys.map((key) => ({ ...key, kind: kindOf(key) }));
}

function nameOf({ kind, device }: Known): string {
  const name = t(`keys.kind.${kind}`);
  return device ? `${name} (${DEVICES[device]?.[1] ?? device})` : name;
}

/** The beginning of the public key, by which two browsers speak of the same one. */
const markOf = (key: HeldKey) => key.text.slice(8, 16);

function KeyFacts({ one }: { one: HeldKey }) {
  const { added, expires } = one;
  return (
    <span class="hint">
      <code>{markOf(one)}</code> ·{" "}
      {added ? t("keys.since", { time: format.time(added) }) : t("keys.since.founding")}
      {expires && ` · ${t("keys.until", { time: format.time(expires) })}`}
    </span>
  );
}

function Sheet({ code, position }: { code: string; position: bigint | undefined }) {
  const address = new URL(".", location.href).href;
  return (
    <>
      <Notice tone="warn" focus>
        {t("keys.paper.once")}
      </Notice>
      <section class="card sheet">
        <h2>{t("keys.paper.sheet", { origin: hostName() })}</h2>
        <p class="code" data-code>
          {code}
        </p>
        <Facts
          items={[
            [t("entry.name"), visit().party],
            [t("keys.paper.address"), address],
            [t("keys.paper.made"), format.time(new Date())],
          ]}
        />
        <p>{t("keys.paper.use")}</p>
        {/* Without the code, which would stay in the browser's history. */}
        <QrCode text={address + href("join", visit().party)} label={t("keys.paper.address")} />
      </section>
      <div class="buttons">
        <button type="button" class="primary" onClick={() => print()}>
          {t("keys.paper.print")}
        </button>
        <a class="button" href={href()}>
          {t("keys.paper.done")}
        </a>
      </div>
      {position !== undefined && <Receipt position={position} />}
    </>
  );
}

function Passkey() {
  if (usesPasskey()) {
    return (
      <Notice tone="good" live="status">
        {t("passkey.created")}
      </Notice>
    );
  }
  if (!offersPasskeys()) return null;
  return (
    <Card title={t("passkey.title")}>
      <p>{t("passkey.why")}</p>
      <div class="buttons">
        <Action kind="primary" label={t("passkey.create")} run={addPasskey} />
      </div>
    </Card>
  );
}

/** Safari deletes a site's storage after seven days of use without a visit, unless it persists. */
function EvictionWarning() {
  const persists = useLoad(async () => navigator.storage?.persisted(), []).value;
  return persists || usesPasskey() ? null : <Notice tone="warn">{t("keys.evictable")}</Notice>;
}

function Restored({ how }: { how: string | undefined }) {
  return (
    <>
      {(how === "replaced" || how === "direct") && (
        <Notice tone="info">
          {t(`keys.restored.${how}`)} <a href={href("keys")}>{t("keys.title")}</a>
        </Notice>
      )}
      {how === "officer" && <Notice tone="info">{t("keys.restored.officer")}</Notice>}
      {how !== "direct" && how !== "officer" && <Passkey />}
      <div class="buttons">
        <a class="button" href={href()}>
          {t("shell.home")}
        </a>
      </div>
    </>
  );
}

function Paper({ keys, welcome }: { keys: Known[]; welcome: boolean }) {
  const [made, setMade] = useState<Awaited<ReturnType<typeof makePaper>>>();
  const obstacle = useLoad(() => requireChangeable(signerInUse()), []).error;
  if (made) return <Sheet {...made} />;
  if (obstacle instanceof NoRegistrar) return <Problem error={obstacle} />;
  const unknown = keys.filter(({ kind }) => kind === "other").length;
  const count = unknown + keys.filter(isOtherDevice).length;
  const isNextStep = !welcome || usesPasskey() || !offersPasskeys();
  return (
    <>
      {welcome && !usesPasskey() && count > 0 && (
        <Notice tone="warn">
          {t("keys.others", { count })} <a href={href("keys")}>{t("keys.title")}</a>
        </Notice>
      )}
      {welcome && <Passkey />}
      <Card title={welcome ? t("keys.paper") : undefined}>
        <p>{t("keys.paper.why")}</p>
        {welcome && <EvictionWarning />}
        {keys.some(({ kind, text }) => kind === "paper" && text !== signerInUse().publicText) && (
          <p>{t("keys.paper.replaces")}</p>
        )}
        {!welcome && unknown > 0 && (
          <Notice tone="warn">
            {t("keys.paper.unknown")} <a href={href("keys")}>{t("keys.title")}</a>
          </Notice>
        )}
        <div class="buttons">
          <Action
            kind={isNextStep ? "primary" : undefined}
            name="paper-code"
            label={t("keys.paper.make")}
            run={async () => setMade(await makePaper())}
          />
          <a class="button" href={welcome ? href() : href("keys")}>
            {t(welcome ? "keys.later" : "shell.cancel")}
          </a>
        </div>
      </Card>
    </>
  );
}

function Ended({
  text,
  position,
  tone = "good",
}: {
  text: string;
  position: bigint | undefined;
  tone?: "good" | "warn";
}) {
  return (
    <>
      <Notice tone={tone} focus>
        {text} <a href={href("keys")}>{t("keys.title")}</a>
      </Notice>
      {position !== undefined && <Receipt position={position} />}
    </>
  );
}

async function revokeAndLeave(): Promise<void> {
  await revokeKeyInUse();
  await endVisit(new UserError(t("keys.removed")));
  location.replace(href());
}

async function revokeOthers(keys: Known[]) {
  await confirmPresence();
  return { position: await changeKeys(signerInUse(), { revoke: keys.map(({ text }) => text) }) };
}

function End({ one, keys }: { one: Known; keys: Known[] }) {
  const [ended, setEnded] = useState<{ position: bigint | undefined }>();
  const present = one.text === signerInUse().publicText;
  async function run(): Promise<void> {
    if (!present) return setEnded(await revokeOthers([one]));
    await confirmPresence();
    await revokeAndLeave();
  }
  if (ended) return <Ended text={t("keys.ended")} {...ended} />;
  return (
    <Card title={nameOf(one)}>
      <p>
        <KeyFacts one={one} />
      </p>
      <p>{t(present ? "keys.end.own" : "keys.end.help")}</p>
      {keys.length === 1 && <Notice tone="warn">{t("keys.end.last")}</Notice>}
      <div class="buttons">
        <Action kind="danger" label={t("keys.end.go")} run={run} />
        <a class="button" href={href("keys")}>
          {t("shell.cancel")}
        </a>
      </div>
    </Card>
  );
}

function KeyList({ keys, endable }: { keys: Known[]; endable?: boolean }) {
  return (
    <ul class="card keys">
      {keys.map((key) => (
        <li key={key.text}>
          <p>
            <strong>{nameOf(key)}</strong>
            <KeyFacts one={key} />
          </p>
          {endable && (
            <a class="button" href={href("keys", "end", key.text)}>
              {t("keys.end")}
              <span class="unseen"> {markOf(key)}</span>
            </a>
          )}
        </li>
      ))}
    </ul>
  );
}

function OtherDevices({ keys }: { keys: Known[] }) {
  const [ended, setEnded] = useState<{ position: bigint | undefined }>();
  const [endsUnknown, setEndsUnknown] = useState(false);
  const ends = (key: Known) => isOtherDevice(key) || (endsUnknown && key.kind === "other");
  const count = keys.filter(({ kind }) => kind === "other").length;
  // Whoever has a lost phone may have added a key since this list was shown.
  async function run(): Promise<void> {
    setEnded(await revokeOthers((await knownKeys()).filter(ends)));
  }
  if (ended && count > 0 && !endsUnknown) {
    return <Ended tone="warn" text={t("keys.devices.left", { count })} {...ended} />;
  }
  if (ended) return <Ended text={t("keys.devices.done")} {...ended} />;
  return (
    <>
      {count > 0 && (
        <Notice tone="warn">
          <p>{t("keys.devices.unknown")}</p>
          <label>
            <input
              type="checkbox"
              checked={endsUnknown}
              onChange={() => setEndsUnknown(!endsUnknown)}
            />
            {t("keys.devices.also")}
          </label>
        </Notice>
      )}
      {keys.some(ends) && <h2>{t("keys.devices.ending")}</h2>}
      {keys.some(ends) && <KeyList keys={keys.filter(ends)} />}
      <h2>{t("keys.devices.staying")}</h2>
      <KeyList keys={keys.filter((key) => !ends(key))} />
      {usesPasskey() && <p>{t("keys.devices.shared")}</p>}
      <div class="buttons">
        <Action kind="danger" label={t("keys.devices")} run={run} />
        <a class="button" href={href("keys")}>
          {t("shell.cancel")}
        </a>
      </div>
    </>
  );
}

function List({ keys }: { keys: Known[] }) {
  return (
    <>
      <KeyList keys={keys} endable />
      <p class="hint">{t("keys.count", { count: keys.length, most: KEYS_MAX })}</p>
      <div class="buttons">
        <a class="button primary" href={href("keys", "paper")}>
          {t("keys.paper.new")}
        </a>
        {offersPasskeys() && <Action label={t("passkey.create")} run={addPasskey} />}
        {keys.some((key) => isOtherDevice(key) || key.kind === "other") && (
          <a class="button" href={href("keys", "devices")}>
            {t("keys.devices")}
          </a>
        )}
      </div>
    </>
  );
}

/** It asks the ledger nothing, so that it also works offline. */
function LastKey() {
  return (
    <div class="narrow">
      <Page title={t("shell.sign_out")} lead={t("keys.leave.lead")}>
        <div class="buttons">
          <a class="button primary" href={href("keys", "welcome")}>
            {t("keys.leave.secure")}
          </a>
          <Action label={t("keys.leave.keep")} run={leaveAndKeepKey} />
          <Action kind="danger" label={t("keys.leave.revoke")} run={revokeAndLeave} />
        </div>
        <p class="hint">{t("keys.leave.help")}</p>
      </Page>
    </div>
  );
}

const SCREENS = {
  "": ["keys.title", "keys.lead"],
  welcome: ["keys.welcome", "keys.welcome.lead"],
  restored: ["keys.welcome"],
  paper: ["keys.paper"],
  end: ["keys.end.title"],
  remove: ["keys.remove"],
  devices: ["keys.devices"],
} as const;

function Keys({ path: [screen = "", text] }: { path: string[] }) {
  const load = useLoad(knownKeys, [screen, text]);
  if (!Object.hasOwn(SCREENS, screen)) return <Nowhere />;
  const [title, lead] = SCREENS[screen as keyof typeof SCREENS];
  function show(keys: Known[]) {
    if (screen === "") return <List keys={keys} />;
    if (screen === "devices") return <OtherDevices keys={keys} />;
    if (screen === "restored") return <Restored how={text} />;
    if (screen === "welcome" || screen === "paper") {
      return <Paper keys={keys} welcome={screen === "welcome"} />;
    }
    const one = keys.find((key) => (screen === "end" ? key.text === text : key.kind === "browser"));
    return one ? <End one={one} keys={keys} /> : <Notice tone="info">{t("keys.none")}</Notice>;
  }
  return (
    <div class="narrow">
      <Page title={t(title)} lead={lead && t(lead)}>
        <Loaded load={load}>{show}</Loaded>
      </Page>
    </div>
  );
}

export function KeysPage({ path }: { path: string[] }) {
  return path[0] === "leave" ? <LastKey /> : <Keys path={path} />;
}
