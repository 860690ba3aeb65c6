/** A stored presentation file may have bank jobs among its actions. They lead to the bank's page. */
import { useEffect } from "preact/hooks";
import { href } from "../shell/address";

/** By job: the screen under #/bank/CONTRACT. */
const BANK_SCREENS = new Map([
  ["bank-export", []],
  ["bank-import", ["statement"]],
]);

export function bankAddressOfJob(contract: string, job = ""): string | undefined {
  const screen = BANK_SCREENS.get(job);
  return screen && href("bank", contract, ...screen);
}

export function Moved({ to }: { to: string }) {
  useEffect(() => location.replace(to), [to]);
  return null;
}
