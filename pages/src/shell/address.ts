/** Addresses: #/AREA/PATH...?NAME=VALUE */
import { cache } from "./cache";

type Part = string | number | bigint;

export function href(...path: Part[]): string {
  return `#/${path.map((part) => encodeURIComponent(`${part}`)).join("/")}`;
}

export function go(...path: Part[]): void {
  location.hash = href(...path);
}

const withoutQuery = () => location.hash.replace(/\?.*/, "");

export function currentPath(): string[] {
  const parts = withoutQuery().replace(/^#\/?/, "").split("/").filter(Boolean);
  try {
    return parts.map(decodeURIComponent);
  } catch {
    return parts;
  }
}

export const currentQuery = () => new URLSearchParams(location.hash.replace(/^[^?]*/, ""));

/** Appended to an address, it makes Back return to that person's page. */
export const fromPerson = (party: string) => `?person=${encodeURIComponent(party)}`;

/** Adds no entry to the history, and does not move the focus. */
export function replaceQuery(query: URLSearchParams): void {
  const address = query.size > 0 ? `${withoutQuery()}?${query}` : withoutQuery();
  history.replaceState(history.state, "", address);
  cache.setQueryData(["address", withoutQuery()], address);
}

/** That page with the search and order that it last had. */
export const asLeft = (address: string) =>
  cache.getQueryData<string>(["address", address]) ?? address;
