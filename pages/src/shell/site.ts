/** What the gateway that served this page says of the ledger and its other gateways. */
import type { Profile } from "concordat";

export interface Site {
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
  const { desk = [], ...profile } = await fetchJson<Profile & { desk?: string[] }>("profile.json");
  // The reader may know this gateway by another name than the profile does.
  const gateway = new URL(".", location.href).href.replace(/\/$/, "");
  const nodes = profile.nodes.map((node, index) => (index === 0 ? { ...node, gateway } : node));
  loaded = { profile: { ...profile, nodes: nodes.filter((node) => node.gateway) }, desk };
  return loaded;
}

export function site(): Site {
  if (loaded === undefined) throw new Error("the site is not loaded");
  return loaded;
}
