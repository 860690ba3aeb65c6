/** What the institutions call themselves: the `institution_name` of their gateways. */
import { cache, cached } from "./cache";
import { fetchJson, type Institution, site } from "./site";

export const INSTITUTION_NAMES = "institution names";

const keyOf = (id: string) => [INSTITUTION_NAMES, id];

/** Empty if it has none, or is not known yet. */
function declaredName(id: string): string {
  const { institution, profile } = site();
  if (id === profile.nodes[0]?.institution) return institution.name ?? "";
  return cache.getQueryData<string>(keyOf(id)) ?? "";
}

/** Once in a visit: until it has an answer, the identifier serves. */
function askGateway(id: string): void {
  const { nodes } = site().profile;
  const node = nodes.find(({ institution }) => institution === id);
  if (node === undefined || node === nodes[0] || cache.getQueryState(keyOf(id))) return;
  const read = async () => {
    const { branding } = await fetchJson<{ branding?: Institution }>(
      `${node.gateway}/profile.json`,
    );
    return `${branding?.name ?? ""}`;
  };
  cached(keyOf(id), read).catch(() => undefined);
}

/**
 * "Ville de Roquefort" for `ville`, or else "Ville". The page renders again when another
 * institution's name arrives. No gateway can pass for another by taking its name.
 */
export function institutionName(id: string): string {
  askGateway(id);
  const { nodes } = site().profile;
  const name = declaredName(id);
  const isShared =
    id !== nodes[0]?.institution &&
    nodes.some(({ institution = id }) => institution !== id && declaredName(institution) === name);
  return name && !isShared ? name : id.charAt(0).toUpperCase() + id.slice(1);
}

/** Of the institution that runs this site. */
export function hostName(): string {
  const { institution, profile } = site();
  return institution.name ?? institutionName(profile.nodes[0]?.institution ?? "");
}
