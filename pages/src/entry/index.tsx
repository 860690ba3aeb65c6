/** For who is not signed in. */
import "./entry.css";
import { Refused, WebCryptoSigner } from "concordat";
import type { ComponentChildren } from "preact";
import { useState } from "preact/hooks";
import { currentPath, href } from "../shell/address";
import { Action, Field, Form } from "../shell/controls";
import { Card, Notice, Page } from "../shell/layout";
import { useLoad } from "../shell/load";
import { problemText } from "../shell/problem";
import { site } from "../shell/site";
import { canKeep } from "../shell/store";
import { isKeyRefused, signIn, whyEnded } from "../shell/visit";
import { type ObtainPasskey, type SamePerson, wholeSite } from "../shell/whole-site";
import { t, UserError } from "../shell/words";
import { isSupported } from "./browser";
import { type Admission, goOn, type Own, ownKeys, signUp } from "./enrol";
import { KeyFileField } from "./key-file-field";
import { offersPasskeys, signInWithPasskey } from "./passkey";

const VERBATIM = { autocorrect: "off", spellcheck: false, required: true } as const;

/** Names on a ledger are in small letters. */
export function partyOf(typed: string): string {
  const party = typed.trim().toLowerCase();
  if (!/^[a-z0-9_:][a-z0-9._:-]{0,63}$/.test(party)) throw new UserError(t("entry.name.bad"));
  return party;
}

function NameField(props: { value: string; onValue(value: string): void; hint?: string }) {
  const label = t("entry.name");
  return (
    <Field {...props} {...VERBATIM} label={label} autocomplete="username" autocapitalize="none" />
  );
}

function addressAfter(admission: Admission | undefined): string {
  if (admission === "once") return href("keys", "welcome");
  if (admission === "paper" && site().signIn.require_passkey) return href("keys");
  if (admission !== "replaced" && currentPath()[0] === "sign") return location.hash;
  const isUneventful = admission === undefined || (admission === "paper" && !offersPasskeys());
  return isUneventful ? href() : href("keys", "restored", admission);
}

function ByPasskey() {
  if (!offersPasskeys()) return null;
  return (
    <Card title={t("passkey.returning")}>
      <div class="buttons">
        <Action kind="primary" label={t("passkey.sign_in")} run={signInWithPasskey} />
      </div>
    </Card>
  );
}

function Welcome({ forStaff, children }: { forStaff?: boolean; children: ComponentChildren }) {
  const obstacle = useLoad(async () => {
    if (!(await canKeep())) return "entry.blocked";
    return (await isSupported()) ? "" : "entry.old";
  }, []).value;
  return (
    <div class="narrow">
      <Page
        title={t(forStaff ? "entry.staff" : "entry.title")}
        lead={forStaff ? undefined : t("entry.lead")}
      >
        {obstacle && (
          <Notice tone="bad" live="alert">
            {t(obstacle)}
          </Notice>
        )}
        {obstacle === "" && children}
      </Page>
    </div>
  );
}

const ALONE: SamePerson = { question: null, signIn: (enter, obtain) => enter(obtain) };

/** Whether the site has several ledgers is settled before anything renders. */
const useSamePerson = () => (wholeSite() ?? { useSamePerson: () => ALONE }).useSamePerson();

function ByCode(props: { party?: string; code?: string }) {
  const [party, setParty] = useState(props.party ?? "");
  const whole = wholeSite();
  const [forwarded] = useState(() => (props.code ? undefined : whole?.takeForwardedCode()));
  const [code, setCode] = useState(props.code ?? forwarded ?? "");
  const [stays, setStays] = useState(false);
  const same = useSamePerson();
  const { require_passkey: needsPasskey } = site().signIn;
  async function run(obtain?: ObtainPasskey): Promise<void> {
    if (await whole?.forwardCode(partyOf(party), code)) return;
    const kind = await same.signIn((how) => signUp(partyOf(party), code, stays, how), obtain);
    // The way back does not lead to the code.
    location.replace(addressAfter(kind));
  }
  return (
    <Card
      title={[props.code && whole?.ownName(), t("entry.code.title")].filter(Boolean).join(" · ")}
    >
      <p class="lead">{t(needsPasskey ? "entry.code.passkey" : "entry.code.help")}</p>
      {/* A passkey's prompt needs a press on this page, so the form cannot submit itself. */}
      {forwarded && (
        <Notice tone="info" live="status">
          {t("entry.code.forwarded", { name: whole?.ownName() ?? "" })}
        </Notice>
      )}
      <Form name="sign-in" label={t("entry.code.go")} run={run}>
        <NameField value={party} onValue={setParty} hint={t("entry.name.hint")} />
        <Field
          {...VERBATIM}
          label={t("entry.code")}
          hint={t("entry.code.hint")}
          class="typed-code"
          autocomplete="off"
          autocapitalize="characters"
          value={code}
          onValue={setCode}
        />
        {whole && <whole.AddToPasskey run={run} />}
        {same.question}
        {!(needsPasskey && props.code) && (
          <label>
            <input type="checkbox" checked={stays} onChange={() => setStays(!stays)} />
            {t("entry.code.stay")}
          </label>
        )}
      </Form>
    </Card>
  );
}

function ByFile() {
  const [typed, setParty] = useState<string>();
  const [named, setNamed] = useState("");
  const party = typed ?? named;
  const [keys, setKeys] = useState<CryptoKeyPair>();
  const same = useSamePerson();
  function take(opened: CryptoKeyPair | undefined, fileName: string): void {
    setKeys(opened);
    setNamed(fileName.replace(/\.(key|pem)$/i, ""));
  }
  async function run(): Promise<void> {
    if (keys === undefined) throw new UserError(t("entry.file.none"));
    if (await wholeSite()?.forwardKeyFile(partyOf(party), keys)) return;
    const signer = await WebCryptoSigner.from(partyOf(party), keys);
    await same
      .signIn(() => signIn({ signer }))
      .catch((cause) => {
        throw isKeyRefused(cause) ? new UserError(t("entry.file.unknown"), { cause }) : cause;
      });
  }
  return (
    <Form label={t("entry.file.go")} run={run}>
      <KeyFileField label={t("entry.file")} hint={t("entry.file.stays")} onKeys={take} />
      <NameField value={party} onValue={setParty} />
      {same.question}
    </Form>
  );
}

export function ByToken() {
  const [token, setToken] = useState("");
  const [abroad, setAbroad] = useState(false);
  async function run(): Promise<void> {
    if (!/^[!-~]+$/.test(token.trim())) throw new UserError(t("entry.token.unknown"));
    await signIn({ token: token.trim(), abroad }).catch((cause) => {
      const denied = cause instanceof Refused && cause.reason === "DENIED";
      throw denied ? new UserError(t("entry.token.unknown"), { cause }) : cause;
    });
  }
  return (
    <Form label={t("entry.token.go")} run={run}>
      <Field
        {...VERBATIM}
        label={t("entry.token")}
        hint={t("entry.token.hint")}
        type="password"
        autocomplete="current-password"
        value={token}
        onValue={setToken}
      />
      <label>
        <input type="checkbox" checked={abroad} onChange={() => setAbroad(!abroad)} />
        {t("entry.token.abroad")}
      </label>
    </Form>
  );
}

function Kept({ own }: { own: Own }) {
  const { party, code } = own;
  const same = useSamePerson();
  async function enter(...path: string[]): Promise<void> {
    await same.signIn(() => goOn(own));
    if (path.length > 0) location.replace(href(...path));
  }
  const next = code?.kind === "once" ? ["keys", "welcome"] : [];
  return (
    <Card title={party}>
      <p class="lead">{t(code ? "entry.kept.begun" : "entry.kept")}</p>
      {same.question}
      <div class="buttons">
        <Action kind="primary" label={t("entry.kept.go", { party })} run={() => enter(...next)} />
        {!code && <Action label={t("keys.remove")} run={() => enter("keys", "remove")} />}
      </div>
    </Card>
  );
}

function StaffWays() {
  return (
    <>
      <Card title={t("entry.file.title")}>
        <ByFile />
      </Card>
      <Card title={t("entry.token.title")}>
        <ByToken />
      </Card>
    </>
  );
}

/** The other entrance keeps the address, so that a link still leads to its page. */
export function Entry(props: { forStaff: boolean }) {
  const ended = whyEnded();
  const kept = useLoad(ownKeys, [ended]).value ?? [];
  const [forStaff, setForStaff] = useState(props.forStaff);
  const whole = wholeSite();
  return (
    <Welcome forStaff={forStaff}>
      {ended !== undefined && (
        <Notice tone="warn" live="alert">
          {isKeyRefused(ended) ? t("entry.ended") : problemText(ended)}
        </Notice>
      )}
      {whole && <whole.Elsewhere />}
      {kept.map((own) => (
        <Kept key={own.party} own={own} />
      ))}
      <ByPasskey key="passkey" />
      {forStaff ? <StaffWays key="staff" /> : <ByCode key="code" />}
      <p class="links">
        <button type="button" class="link" onClick={() => setForStaff(!forStaff)}>
          {t(forStaff ? "entry.code.title" : "entry.staff")}
        </button>
        {forStaff && <a href={href("setup")}>{t("setup.area")}</a>}
      </p>
    </Welcome>
  );
}

/** #/join/PARTY/CODE. Opening it uses nothing up, since programs that check mail open addresses, too. */
export function Join({ path: [party, code] }: { path: string[] }) {
  return (
    <Welcome>
      <ByCode key={code} party={party} code={code} />
      <p>
        <a href={href()}>{t("entry.signed_up")}</a>
      </p>
    </Welcome>
  );
}
