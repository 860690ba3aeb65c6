/** What the gateway that served this page says of the ledger and its other gateways. */
import { type Profile, Unavailable } from "concordat";
import { setStorageScope } from "./web-storage";

type Detail =
  "name" | "logo" | "color" | "address" | "phone" | "email" | "iban" | "privacy" | "accessibility";

/** The gateway's `institution_*` settings. */
export type Institution = Partial<Record<Detail, string>>;

/** The gateway's settings of these names. */
interface SignInPolicy {
  require_passkey: boolean;
  sign_out_s: number;
}

const DEFAULT_POLICY: SignInPolicy = {
  require_passkey: false,
  sign_out_s: 0,
};

/** Where a ledger is on a site that shows several. */
export interface Place {
  path: string;
  /** Of its storage in the browser. */
  scope: string;
  /** Its gateway's `sign_out_s`. */
  signOutS: number;
}

export interface Site {
  place: Place;
  /** The path of the site's first ledger, if it has several. */
  root: string | undefined;
  signIn: SignInPolicy;
  institution: Institution;
  /** The address for residents. Staff may reach this gateway by another. */
  publicUrl: string;
  /** This gateway's node stands first. */
  profile: Profile;
  /** The jobs of this gateway's desk. */
  desk: string[];
  /** Other nodes, which this gateway reaches for its jobs while its own is down. */
  failover: Profile["nodes"];
  /** Who has signed in at an OpenID Connect proxy, which adds her token to each call. */
  staff: string | undefined;
}

let loaded: Site | undefined;

async function fetchFile<T>(name: string): Promise<{ headers: Headers; content: T }> {
  const away = (why: unknown) => Promise.reject(new Unavailable(`${name}: ${why}`, "try again"));
  const response = await fetch(name).catch(away);
  const { ok, status, headers } = response;
  if (status === 429 || status >= 500) return away(`HTTP ${status}`);
  if (!ok) throw new Error(`${name}: HTTP ${status}`);
  return { headers, content: JSON.parse(await response.text().catch(away)) };
}

export async function fetchJson<T>(name: string): Promise<T> {
  return (await fetchFile<T>(name)).content;
}

export interface Served extends Profile {
  site_paths?: string[];
  site_root?: string;
  hosts?: string[];
  /** The institution's nodes without a gateway, whose access logs this one serves. */
  siblings?: string[];
  desk?: string[];
  failover?: Profile["nodes"];
  branding?: Institution;
  sign_in?: SignInPolicy;
}

const fetched = new Map<string, Promise<unknown>>();

/** All callers share one request, unless it fails. */
export function fetchJsonOnce<T>(name: string): Promise<T> {
  const request = fetched.get(name) ?? fetchJson(name);
  fetched.set(name, request);
  request.catch(() => fetched.delete(name));
  return request as Promise<T>;
}

export async function loadSite(): Promise<Site> {
  const { headers, content } = await fetchFile<Served>("profile.json");
  const staff = headers.get("concordat-staff") ?? undefined;
  const {
    desk = [],
    failover = [],
    branding: institution = {},
    sign_in: signIn = DEFAULT_POLICY,
    site_paths: paths,
    site_root: root,
    origin,
    ledger_id,
    nodes: listed,
  } = content;
  // The reader may know this gateway by another name than the profile does.
  const gateway = new URL(".", location.href).href.replace(/\/$/, "");
  const nodes = listed.map((node, index) => (index === 0 ? { ...node, gateway } : node));
  const publicUrl = (listed[0]?.gateway ?? gateway).replace(/\/$/, "");
  const path = new URL(".", location.href).pathname;
  // At a host of its own, such as that for staff, a further ledger is alone.
  const isFurther = root !== undefined && root !== path;
  const scope = isFurther ? ledger_id : "";
  setStorageScope(scope);
  loaded = {
    place: { path, scope, signOutS: signIn.sign_out_s },
    root: staff ? undefined : isFurther ? root : paths && path,
    profile: {
      origin,
      ledger_id,
      nodes: staff ? nodes.slice(0, 1) : nodes.filter((node) => node.gateway),
    },
    staff,
    signIn,
    desk,
    failover: failover.map((node) => ({ ...node, gateway: `${gateway}/via/${node.name}` })),
    institution,
    publicUrl,
  };
  return loaded;
}

/** This gateway's node, and the others that are known to belong to its institution. */
export function homeNodes(): Profile["nodes"] {
  const { nodes } = site().profile;
  const home = nodes[0]?.institution;
  return home ? nodes.filter((node) => node.institution === home) : nodes.slice(0, 1);
}

/** Empty until the site is loaded. */
export function institution(): Institution {
  return loaded?.institution ?? {};
}

export function site(): Site {
  if (loaded === undefined) throw new Error("the site is not loaded");
  return loaded;
}
