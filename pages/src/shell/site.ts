/** What the gateway that served this page says of the ledger and its other gateways. */
import type { Profile } from "concordat";

type Detail =
  | "name"
  | "logo"
  | "address"
  | "phone"
  | "email"
  | "iban"
  | "privacy"
  | "accessibility";

/** The gateway's `institution_*` settings. */
export type Institution = Partial<Record<Detail, string>>;

export interface Site {
  institution: Institution;
  /** The address for residents. Staff may reach this gateway by another. */
  publicUrl: string;
  /** This gateway's node stands first. */
  profile: Profile;
  /** The jobs of this gateway's desk. */
  desk: string[];
}

let loaded: Site | undefined;

export async function fetchJson<T>(name: string): Promise<T> {
  const response = await fetch(name);
  if (!response.ok) throw new Error(`${name}: HTTP ${response.status}`);
  return response.json();
}

export async function loadSite(): Promise<Site> {
  const {
    desk = [],
    branding: institution = {},
    ...profile
  } = await fetchJson<Profile & { desk?: string[]; branding?: Institution }>("profile.json");
  // The reader may know this gateway by another name than the profile does.
  const gateway = new URL(".", location.href).href.replace(/\/$/, "");
  const nodes = profile.nodes.map((node, index) => (index === 0 ? { ...node, gateway } : node));
  const publicUrl = (profile.nodes[0]?.gateway ?? gateway).replace(/\/$/, "");
  loaded = {
    profile: { ...profile, nodes: nodes.filter((node) => node.gateway) },
    desk,
    institution,
    publicUrl,
  };
  return loaded;
}

/** Empty until the site is loaded. */
export function institution(): Institution {
  return loaded?.institution ?? {};
}

export function site(): Site {
  if (loaded === undefined) throw new Error("the site is not loaded");
  return loaded;
}
