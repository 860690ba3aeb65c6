/** My keys: which count, ending one, and the second key on paper. */
import { useState } from "preact/hooks";
import { QrCode } from "../qr/QrCode";
import { Nowhere } from "../shell/app";
import { type Area, href } from "../shell/area";
import { Action } from "../shell/controls";
import * as format from "../shell/format";
import { Card, Facts, Notice, Page } from "../shell/layout";
import { Loaded, useLoad } from "../shell/load";
import { Receipt } from "../shell/receipt";
import { institution, site } from "../shell/site";
import { visit } from "../shell/visit";
import { t } from "../shell/words";
import { isBrowserKey } from "./browser";
import { addPasskey, endOwnKey, keyInUse, makePaper, ownKeys, paperKeys } from "./enrol";
import { confirmPresence, offersPasskeys } from "./passkey";
import { type HeldKey, heldKeys, KEYS_MAX, setKey } from "./registry";

type Known = HeldKey & { kind: "browser" | "file" | "passkey" | "paper" | "elsewhere" | "other" };

function usesPasskey(): boolean {
  const { identity } = visit();
  return "signer" in identity && identity.passkey !== undefined;
}

async function knownKeys(): Promise<Known[]> {
  const { ledger, party, identity } = visit();
  const present = "signer" in identity ? identity.signer : undefined;
  const raw = async (key: CryptoKey) =>
    `${new Uint8Array(await crypto.subtle.exportKey("raw", key))}`;
  const own = await Promise.all((await ownKeys()).map(({ keys }) => raw(keys.publicKey)));
  const papers = await paperKeys(party);
  function kindOf({ text }: HeldKey): Known["kind"] {
    if (papers.includes(text)) return "paper";
    if (text !== present?.publicText) return isBrowserKey(text) ? "elsewhere" : "other";
    if (usesPasskey()) return "passkey";
    return own.includes(`${present.publicKey}`) ? "browser" : "file";
  }
  return (await heldKeys(ledger, party)).keys.map((key) => ({ ...key, kind: kindOf(key) }));
}

/** The beginning of the public key, by which two browsers speak of the same one. */
const markOf = (key: HeldKey) => key.text.slice(8, 16);
const sinceOf = ({ added }: HeldKey) =>
  added ? t("keys.since", { time: format.time(added) }) : t("keys.since.founding");

function Sheet({ code, position }: { code: string; position: bigint | undefined }) {
  const address = new URL(".", location.href).href;
  return (
    <>
      <Notice tone="warn" focus>
        {t("keys.paper.once")}
      </Notice>
      <section class="card sheet">
        <h2>{t("keys.paper.sheet", { origin: institution().name ?? site().profile.origin })}</h2>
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
      {how !== "direct" && <Passkey />}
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
  if (made) return <Sheet {...made} />;
  const count = keys.filter(({ kind }) => kind === "other" || kind === "elsewhere").length;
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
        {keys.some(({ kind, text }) => kind === "paper" && text !== keyInUse()) && (
          <p>{t("keys.paper.replaces")}</p>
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

function End({ one, keys }: { one: Known; keys: Known[] }) {
  const [ended, setEnded] = useState<{ position: bigint | undefined }>();
  const present = one.text === keyInUse();
  async function run(): Promise<void> {
    const { ledger, party } = visit();
    await confirmPresence();
    if (!present) return setEnded({ position: await setKey(ledger, party, one.text, false) });
    await endOwnKey(one.text);
    location.replace(href());
  }
  if (ended) {
    return (
      <>
        <Notice tone="good" focus>
          {t("keys.ended")} <a href={href("keys")}>{t("keys.title")}</a>
        </Notice>
        {ended.position !== undefined && <Receipt position={ended.position} />}
      </>
    );
  }
  return (
    <Card title={t(`keys.kind.${one.kind}`)}>
      <p class="hint">
        <code>{markOf(one)}</code> · {sinceOf(one)}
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

function List({ keys }: { keys: Known[] }) {
  return (
    <>
      <ul class="card keys">
        {keys.map((key) => (
          <li key={key.text}>
            <p>
              <strong>{t(`keys.kind.${key.kind}`)}</strong>
              <span class="hint">
                <code>{markOf(key)}</code> · {sinceOf(key)}
              </span>
            </p>
            <a class="button" href={href("keys", "end", key.text)}>
              {t("keys.end")}
              <span class="unseen"> {markOf(key)}</span>
            </a>
          </li>
        ))}
      </ul>
      <p class="hint">{t("keys.count", { count: keys.length, most: KEYS_MAX })}</p>
      <div class="buttons">
        <a class="button primary" href={href("keys", "paper")}>
          {t("keys.paper.new")}
        </a>
        {offersPasskeys() && <Action label={t("passkey.create")} run={addPasskey} />}
      </div>
    </>
  );
}

const SCREENS = {
  "": ["keys.title", "keys.lead"],
  welcome: ["keys.welcome", "keys.welcome.lead"],
  restored: ["keys.welcome"],
  paper: ["keys.paper"],
  end: ["keys.end.title"],
  remove: ["keys.remove"],
} as const;

function Keys({ path: [screen = "", text] }: { path: string[] }) {
  const load = useLoad(knownKeys, [screen, text]);
  if (!Object.hasOwn(SCREENS, screen)) return <Nowhere />;
  const [title, lead] = SCREENS[screen as keyof typeof SCREENS];
  function show(keys: Known[]) {
    if (screen === "") return <List keys={keys} />;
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

export const keys: Area = {
  name: "keys",
  title: "keys.title",
  for: "party",
  aside: true,
  View: Keys,
};
