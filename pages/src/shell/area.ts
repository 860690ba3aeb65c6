/** An area of the pages, and the address that leads into it: #/NAME/PATH... */
import type { ComponentType } from "preact";
import type { Visit } from "./visit";
import type { Word } from "./words";

export interface Area {
  name: string;
  title: Word;
  /** This only tidies the pages up: the nodes decide who sees what. */
  for: "party" | "staff" | "both" | "anybody";
  /** Whether the menu offers it to this visitor; the first that does is the start. */
  concerns?(visit: Visit): Promise<boolean>;
  /** Offered at the foot of the page, not in the menu. */
  aside?: boolean;
  /** The foot of the page offers it only if the gateway has this job. */
  job?: string;
  View: ComponentType<{ path: string[] }>;
}

export function admits(area: Area, visit: Visit | undefined): boolean {
  if (area.for === "anybody") return true;
  if (visit === undefined) return false;
  return area.for === "both" || area.for === (visit.signer ? "party" : "staff");
}

export function href(...path: (string | number | bigint)[]): string {
  return `#/${path.map((part) => encodeURIComponent(`${part}`)).join("/")}`;
}

export function go(...path: (string | number | bigint)[]): void {
  location.hash = href(...path);
}

export function currentPath(): string[] {
  const parts = location.hash.replace(/^#\/?/, "").split("/").filter(Boolean);
  try {
    return parts.map(decodeURIComponent);
  } catch {
    return parts;
  }
}
