/** Releases up to 0.4 had the bank jobs among a view's actions. Their addresses lead to the bank's page. */
import { useEffect } from "preact/hooks";
import { href } from "../shell/address";
import type { Case } from "../view/cases";

/** By job, and by the names that `tax` gave them: the screen under #/bank/CONTRACT. */
const BANK_SCREENS: Record<string, string[]> = {
  "bank-export": [],
  export: [],
  "bank-import": ["statement"],
  statement: ["statement"],
};
const BANK_SECTIONS = ["bank", "orders", "ordered", "payouts", "statements"];

export function bankAddressOfJob(contract: string, job = ""): string | undefined {
  const screen = job.startsWith("bank-") ? BANK_SCREENS[job] : undefined;
  return screen && href("bank", contract, ...screen);
}

/** Only where the view has nothing of that name any more. */
export function bankAddressOf({ contract, view }: Case, path: string[]): string | undefined {
  const [first = ""] = path;
  const action = path.length === 3 ? `${path[2]}` : "";
  if (path.length === 1 && first !== "bank") return undefined;
  const section = view.find(({ name, tab }) => (path.length === 1 ? tab : name) === first);
  const screen = Object.hasOwn(BANK_SCREENS, action) ? BANK_SCREENS[action] : undefined;
  const isGone = screen
    ? !section?.actions?.some(({ name, job }) => (name ?? job) === action)
    : !section;
  return isGone && BANK_SECTIONS.includes(first)
    ? href("bank", contract, ...(screen ?? []))
    : undefined;
}

export function Moved({ to }: { to: string }) {
  useEffect(() => location.replace(to), [to]);
  return null;
}
