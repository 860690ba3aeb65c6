/** The ledgers of this site, by path, as their gateways describe them. */
import { type Profile, Unavailable } from "concordat";
import { type Place, type Served, site } from "../shell/site";
import { siteStorage } from "../shell/web-storage";
import { isWord, t } from "../shell/words";

const PATIENCE_MS = 10_000;
const REMEMBERED = "first-ledger";

export interface SiteLedger {
  id: string;
  place: Place;
  /** With the gateways that this page may call: for another ledger, only the one on this site. */
  profile: Profile;
}

export const rootPath = (): string => site().root ?? site().place.path;

/** "Care" for /care/. A path that has no translation is its own name. */
export function nameOf(path: string): string {
  if (path === rootPath()) return t("site.name.first");
  const last = path.split("/").at(-2) ?? "";
  const word = `site.name.at.${last}`;
  return isWord(word)
    ? t(word)
    : last.charAt(0).toUpperCase() + last.slice(1).replace(/[-_]/g, " ");
}

/** Undefined if this host has no such path, as that for staff. */
export async function fetchServed(path: string): Promise<Served | undefined> {
  try {
    const response = await fetch(`${path}profile.json`, {
      signal: AbortSignal.timeout(PATIENCE_MS),
    });
    if (response.status === 404) return undefined;
    if (!response.ok) throw new Error(`HTTP ${response.status}`);
    return await response.json();
  } catch (error) {
    throw new Unavailable(`${path}profile.json: ${error}`, "try again");
  }
}

/** Asks another ledger's gateway each time. An open page outlasts its own. */
export async function ledgerAt(path: string): Promise<SiteLedger | undefined> {
  if (path === site().place.path) return ownLedger();
  const served = await fetchServed(path);
  if (served === undefined) return undefined;
  const { origin, ledger_id: id, nodes, site_root: root, sign_in: policy } = served;
  const isFirst = path === rootPath();
  // Its pages would take the first ledger's stored keys for their own.
  if (!isFirst && root !== rootPath()) {
    throw new Unavailable(`the gateway at ${path} lacks site_root`, `set it to ${rootPath()}`);
  }
  const gateway = new URL(path, location.href).href;
  return {
    id,
    place: { path, scope: isFirst ? "" : id, signOutS: policy?.sign_out_s ?? 0 },
    profile: {
      origin,
      ledger_id: id,
      nodes: nodes.slice(0, 1).map((one) => ({ ...one, gateway })),
    },
  };
}

export function ownLedger(): SiteLedger {
  const { place, profile } = site();
  return { id: profile.ledger_id, place, profile };
}

interface FirstLedger {
  id: string;
  /** Of all ledgers, its own first. */
  paths: string[];
}

/** The browser remembers it, so that the other ledgers work while its gateway is down. */
async function loadFirstLedger(): Promise<FirstLedger> {
  const root = rootPath();
  try {
    const served = await fetchServed(root);
    if (served === undefined) throw new Error(`site_root: no gateway answers at ${root}`);
    const first = { id: served.ledger_id, paths: [root, ...(served.site_paths ?? [])] };
    siteStorage.setItem(REMEMBERED, JSON.stringify(first));
    return first;
  } catch (error) {
    const remembered = siteStorage.getItem(REMEMBERED);
    if (remembered === null || !(error instanceof Unavailable)) throw error;
    return JSON.parse(remembered);
  }
}

let first: Promise<FirstLedger> | undefined;

export function firstLedger(): Promise<FirstLedger> {
  first ??= loadFirstLedger().catch((error) => {
    first = undefined;
    throw error;
  });
  return first;
}

/** This page's own is among them, even if the first gateway does not list it. */
export async function allPaths(): Promise<string[]> {
  return [...new Set([...(await firstLedger()).paths, site().place.path])];
}
