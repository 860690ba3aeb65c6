/** What the screens of one ledger say about the others. */
import { offersPasskeys } from "../entry/passkey";
import { href } from "../shell/address";
import { Action } from "../shell/controls";
import * as format from "../shell/format";
import { institutionName } from "../shell/institution-names";
import { Card, Notice } from "../shell/layout";
import { Loaded, useLoad } from "../shell/load";
import { site } from "../shell/site";
import { recallAll } from "../shell/store";
import { OWN } from "../shell/visit";
import type { Answer, ObtainPasskey } from "../shell/whole-site";
import { t } from "../shell/words";
import { otherAccounts, otherLedgers, validAccounts } from "./accounts";
import { choosePasskey } from "./passkey";
import { allPaths, fetchServed, ledgerAt, nameOf } from "./paths";

type Named = Pick<Answer<unknown>, "path" | "name" | "state">;

export function Missing({ answers, address }: { answers: Named[]; address: string }) {
  const those = (state: Named["state"]) => answers.filter((one) => one.state === state);
  const names = (state: Named["state"]) => format.list(those(state).map(({ name }) => name));
  return (
    <>
      {those("away").length > 0 && (
        <Notice tone="warn" live="alert">
          {t("site.missing", { names: names("away") })}
        </Notice>
      )}
      {those("apart").map(({ path, name }) => (
        <Notice key={path} tone="warn" live="alert">
          {t("site.apart", { name })} <a href={path + address}>{t("site.open", { name })}</a>
        </Notice>
      ))}
      {those("out").length > 0 && (
        <p class="hint">
          {t("site.out", { names: names("out") })}{" "}
          <a href={href("join")}>{t("entry.code.title")}</a>
        </p>
      )}
    </>
  );
}

export function OnlyHere({ address }: { address: string }) {
  const paths = (useLoad(otherAccounts, []).value ?? []).map(({ place }) => place.path);
  if (paths.length === 0) return null;
  return (
    <Notice tone="info">
      <p>{t("site.only", { name: nameOf(site().place.path) })}</p>
      <PathButtons paths={paths} address={address} />
    </Notice>
  );
}

function PathButtons({ paths, address = "" }: { paths: string[]; address?: string }) {
  return (
    <div class="buttons">
      {paths.map((path) => (
        <a key={path} class="button" href={path + address}>
          {t("site.open", { name: nameOf(path) })}
        </a>
      ))}
    </div>
  );
}

export function AddToPasskey(props: {
  run(obtain: ObtainPasskey): Promise<void>;
  isSecond?: boolean;
}) {
  const { run, isSecond } = props;
  if (!offersPasskeys()) return null;
  return (
    <Notice tone="info">
      <p>{t(isSecond ? "site.passkey.second" : "site.passkey.offer")}</p>
      <div class="buttons">
        <Action label={t("site.passkey.add")} run={() => run(choosePasskey)} />
      </div>
    </Notice>
  );
}

async function pathsWithKeptKey(): Promise<string[]> {
  const out = (await otherLedgers()).filter(({ account }) => account === undefined);
  const found = out.map(async ({ path }) => {
    const ledger = await ledgerAt(path).catch(() => undefined);
    return ledger && (await recallAll(OWN, ledger.place.scope)).length > 0 ? [path] : [];
  });
  return (await Promise.all(found)).flat();
}

async function signedOutNames(): Promise<string[]> {
  const out = (await otherLedgers()).filter(({ account, isMissed }) => !account && !isMissed);
  return out.map(({ path }) => nameOf(path));
}

/** She may have an account there that another passkey or a recovery code opens. */
export function NotIncluded() {
  const names = useLoad(signedOutNames, []).value ?? [];
  if (names.length === 0) return null;
  return (
    <p class="hint">
      {t("site.home.out", { names: format.list(names) })}{" "}
      <a href={href("keys")}>{t("keys.title")}</a>
    </p>
  );
}

/** Without a passkey she signs in to each ledger on its own page, which nothing else leads to. */
export function KeptElsewhere() {
  const paths = useLoad(pathsWithKeptKey, []).value ?? [];
  if (paths.length === 0) return null;
  return (
    <Notice tone="info">
      <p>{t("site.kept")}</p>
      <PathButtons paths={paths} />
    </Notice>
  );
}

/** On the sign-in page of a ledger where she has no account, or has not opened it. */
export function Elsewhere() {
  return (
    <>
      <SignedInElsewhere />
      <KeptElsewhere />
    </>
  );
}

function SignedInElsewhere() {
  const paths = (useLoad(validAccounts, []).value ?? []).map(({ place }) => place.path);
  if (paths.length === 0) return null;
  return (
    <Card title={t("keys.welcome")}>
      <p>{t("site.elsewhere", { names: format.list(paths.map(nameOf)) })}</p>
      <div class="buttons">
        <a class="button primary" href={paths[0]}>
          {t("shell.home")}
        </a>
      </div>
    </Card>
  );
}

async function loadHosts() {
  const ledgers = (await allPaths()).map(async (path) => {
    const hosts = await fetchServed(path).then(
      (served) => served?.hosts,
      () => [],
    );
    return hosts ? [{ path, hosts }] : [];
  });
  return (await Promise.all(ledgers)).flat();
}

function hostsText(path: string, hosts: string[]): string {
  const name = nameOf(path);
  if (hosts.length === 0) return t("site.away", { names: name });
  return t("site.hosts", { name, institutions: format.list(hosts.map(institutionName)) });
}

export function Hosts() {
  return (
    <Loaded load={useLoad(loadHosts, [])}>
      {(ledgers) => ledgers.map(({ path, hosts }) => <p key={path}>{hostsText(path, hosts)}</p>)}
    </Loaded>
  );
}
