/** My keys: which count, ending one, and the second key on paper. */

import { Fragment } from "preact";
import { useState } from "preact/hooks";
import { QrCode } from "../qr/qr-code";
import { href } from "../shell/address";
import { Action } from "../shell/controls";
import * as format from "../shell/format";
import { hostName } from "../shell/institution-names";
import { Card, Facts, Notice, Nowhere, Page } from "../shell/layout";
import { Loaded, useLoad, Waiting } from "../shell/load";
import { Problem } from "../shell/problem";
import { Receipt } from "../shell/receipt";
import { recall } from "../shell/store";
import { OWN, visit } from "../shell/visit";
import { type Answer, askOthers, wholeSite } from "../shell/whole-site";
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
  NoPurpose,
  requireChangeable,
} from "./registry";

type Kind =
  "browser" | "elsewhere" | "passkey" | "other_passkey" | "paper" | "invitation" | "file" | "other";
type Known = HeldKey & { kind: Kind };

/** What "Sign out all other devices" revokes. A key of unknown purpose may be an application's. */
const isOtherDevice = ({ kind }: Known) =>
  ["elsewhere", "other_passkey", "invitation"].includes(kind);

function usesPasskey(): boolean {
  const { identity } = visit();
  return "signer" in identity && identity.passkey !== undefined;
}

export async function knownKeys(): Promise<Known[]> {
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

/** The keys on one ledger. On a site of several it has a `name`, and the others have a `path`. */
interface KeyGroup {
  name: string | undefined;
  path: string;
  keys: Known[];
}

/** This ledger's come first. `others` is undefined until they have answered. */
function useKeyGroups(keys: Known[]) {
  const others = useLoad(() => askOthers<Known[]>("keys"), [keys]).value;
  const groups: KeyGroup[] = [
    { name: wholeSite()?.ownName(), path: "", keys },
    ...(others ?? []).flatMap(({ name, path, value }) =>
      value ? { name, path, keys: value } : [],
    ),
  ];
  return { groups, others, all: groups.flatMap((group) => group.keys) };
}

/** Names the site's ledgers that are not included. `screen`: where she can do it there. */
function Missing(props: { answers: Answer<unknown>[] | undefined; screen?: string }) {
  const whole = wholeSite();
  if (whole === undefined) return null;
  const address = props.screen ? href("keys", props.screen) : href("keys");
  return props.answers ? <whole.Missing answers={props.answers} address={address} /> : <Waiting />;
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

type PaperCode = Awaited<ReturnType<typeof makePaper>>;

/** A code for each ledger: one for all would open them to any site at which it is typed. */
async function makeSheet(): Promise<{ own: PaperCode; others: Answer<PaperCode>[] }> {
  await confirmPresence();
  const own = await makePaper();
  return { own, others: await askOthers<PaperCode>("paper", { isConfirmed: true }) };
}

function Sheet({ own, others }: Awaited<ReturnType<typeof makeSheet>>) {
  const address = new URL(".", location.href).href;
  const further = others.flatMap(({ name, value }) => (value ? { name, ...value } : []));
  const codes = [{ name: wholeSite()?.ownName(), ...own }, ...further];
  const join = further.length > 0 ? href("join") : href("join", own.party);
  return (
    <>
      <Notice tone="warn" focus>
        {t("keys.paper.once")}
      </Notice>
      <Missing answers={others} screen="paper" />
      <section class="card sheet">
        <h2>{t("keys.paper.sheet", { origin: hostName() })}</h2>
        {codes.map(({ name, party, code }) => (
          <Fragment key={code}>
            {name && <h3>{name}</h3>}
            <p class="code" data-code>
              {code}
            </p>
            <Facts items={[[t("entry.name"), party]]} />
          </Fragment>
        ))}
        <Facts
          items={[
            [t("keys.paper.address"), address],
            [t("keys.paper.made"), format.time(new Date())],
          ]}
        />
        <p>{t("keys.paper.use")}</p>
        {/* Without the code, which would stay in the browser's history. */}
        <QrCode text={address + join} label={t("keys.paper.address")} />
      </section>
      <div class="buttons">
        <button type="button" class="primary" onClick={() => print()}>
          {t("keys.paper.print")}
        </button>
        <a class="button" href={href()}>
          {t("keys.paper.done")}
        </a>
      </div>
      {own.position !== undefined && <Receipt position={own.position} />}
    </>
  );
}

function Passkey() {
  const whole = wholeSite();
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
      {whole && <whole.AddToPasskey run={addPasskey} />}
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
  const [made, setMade] = useState<Awaited<ReturnType<typeof makeSheet>>>();
  const obstacle = useLoad(() => requireChangeable(signerInUse()), []).error;
  if (made) return <Sheet {...made} />;
  if (obstacle instanceof NoPurpose) return <Problem error={obstacle} />;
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
        {wholeSite() && <p>{t("site.paper")}</p>}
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
            run={async () => setMade(await makeSheet())}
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

function End({ one, keys }: { one: Known; keys: Known[] }) {
  const [ended, setEnded] = useState<{ position: bigint | undefined }>();
  const present = one.text === signerInUse().publicText;
  async function run(): Promise<void> {
    await confirmPresence();
    if (present) return revokeAndLeave();
    setEnded({ position: await changeKeys(signerInUse(), { revoke: [one.text] }) });
  }
  if (ended) return <Ended text={t("keys.ended")} {...ended} />;
  return (
    <Card title={[wholeSite()?.ownName(), nameOf(one)].filter(Boolean).join(" · ")}>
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

function KeyList({ name, path, keys, endable }: KeyGroup & { endable?: boolean }) {
  const Heading = endable ? "h2" : "h3";
  return (
    <>
      {name && <Heading>{name}</Heading>}
      <ul class="card keys">
        {keys.map((key) => (
          <li key={key.text}>
            <p>
              <strong>{nameOf(key)}</strong>
              <KeyFacts one={key} />
            </p>
            {endable && (
              <a class="button" href={path + href("keys", "end", key.text)}>
                {t("keys.end")}
                <span class="unseen"> {markOf(key)}</span>
              </a>
            )}
          </li>
        ))}
      </ul>
    </>
  );
}

function KeyLists({ groups, only }: { groups: KeyGroup[]; only(key: Known): boolean }) {
  const chosen = groups.map((group) => ({ ...group, keys: group.keys.filter(only) }));
  return (
    <>{chosen.map((group) => group.keys.length > 0 && <KeyList key={group.path} {...group} />)}</>
  );
}

const endsWithDevices = (key: Known, endsUnknown: boolean) =>
  isOtherDevice(key) || (endsUnknown && key.kind === "other");

/** Whoever has a lost phone may have added a key since the list was shown, so it is read again. */
export async function revokeDevices(endsUnknown: boolean): Promise<bigint | undefined> {
  const ending = (await knownKeys()).filter((key) => endsWithDevices(key, endsUnknown));
  return changeKeys(signerInUse(), { revoke: ending.map(({ text }) => text) });
}

/** `left`: how many keys of unknown purpose stay. */
function DevicesEnded(props: {
  position: bigint | undefined;
  answers: Answer<unknown>[];
  left: number;
}) {
  const { position, answers, left } = props;
  const isPartial = answers.some(({ state }) => state === "away" || state === "apart");
  const warning = isPartial
    ? t("site.devices.partly")
    : left > 0 && t("keys.devices.left", { count: left });
  return (
    <>
      <Missing answers={answers} screen="devices" />
      <Ended
        tone={warning ? "warn" : "good"}
        text={warning || t("keys.devices.done")}
        position={position}
      />
    </>
  );
}

function OtherDevices({ keys }: { keys: Known[] }) {
  const { groups, others, all } = useKeyGroups(keys);
  const [ended, setEnded] = useState<{
    position: bigint | undefined;
    answers: Answer<unknown>[];
  }>();
  const [endsUnknown, setEndsUnknown] = useState(false);
  const ends = (key: Known) => endsWithDevices(key, endsUnknown);
  const count = all.filter(({ kind }) => kind === "other").length;
  async function run(): Promise<void> {
    await confirmPresence();
    const elsewhere = askOthers("devices", { isConfirmed: true, input: endsUnknown });
    setEnded({ position: await revokeDevices(endsUnknown), answers: await elsewhere });
  }
  if (ended) return <DevicesEnded {...ended} left={endsUnknown ? 0 : count} />;
  return (
    <>
      <Missing answers={others} screen="devices" />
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
      {all.some(ends) && <h2>{t("keys.devices.ending")}</h2>}
      <KeyLists groups={groups} only={ends} />
      <h2>{t("keys.devices.staying")}</h2>
      <KeyLists groups={groups} only={(key) => !ends(key)} />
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
  const { groups, others, all } = useKeyGroups(keys);
  const whole = wholeSite();
  const isPartial = others?.some(({ state }) => state === "away" || state === "apart");
  const mayAdd = !usesPasskey() || others?.some(({ passkey }) => passkey !== "same");
  const lacksThisPasskey = (group: KeyGroup) =>
    others?.some(({ path, passkey }) => path === group.path && passkey !== "same");
  return (
    <>
      {groups.map((group) => (
        <Fragment key={group.path}>
          <KeyList {...group} endable />
          <p class="hint">{t("keys.count", { count: group.keys.length, most: KEYS_MAX })}</p>
          {usesPasskey() && lacksThisPasskey(group) && (
            <Notice tone="info">
              <a href={group.path + href("keys")}>
                {t("site.passkey.lacks", { name: `${group.name}` })}
              </a>
            </Notice>
          )}
        </Fragment>
      ))}
      <Missing answers={others} />
      {whole && mayAdd && <whole.AddToPasskey run={addPasskey} isSecond={usesPasskey()} />}
      <div class="buttons">
        <a class="button primary" href={href("keys", "paper")}>
          {t("keys.paper.new")}
        </a>
        {offersPasskeys() && <Action label={t("passkey.create")} run={addPasskey} />}
        {(isPartial || all.some((key) => endsWithDevices(key, true))) && (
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
