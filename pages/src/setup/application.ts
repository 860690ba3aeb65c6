/** What a manager asks her institution to set up. It travels in a link and holds no secret. */
import { href } from "../shell/area";
import { Told, t } from "../shell/words";

const OPTIONS = ["name", "title", "effective", "zone", "vat", "fee", "surplus-price"] as const;

/** The options of `concordat community new`. */
export type Options = Record<(typeof OPTIONS)[number], string>;

export interface Application {
  options: Options;
  /** The manager's public key, "ed25519:...". */
  key: string;
}

export const managerOf = ({ name }: Options) => `${name}.office`;

/** Both sides show it, to be compared by phone or in person. */
export function checkCodeOf({ key }: Application): string {
  const bytes = [...atob(key.replace("ed25519:", "")).slice(0, 12)];
  const digits = bytes.map((byte) => byte.charCodeAt(0).toString(16).padStart(2, "0"));
  return digits.join("").replace(/.{4}(?=.)/g, "$& ");
}

export function linkTo({ options, key }: Application): string {
  return new URL(href("setup", ...OPTIONS.map((name) => options[name]), key), location.href).href;
}

export function applicationOf(path: string[]): Application {
  const key = path[OPTIONS.length] ?? "";
  if (!/^ed25519:[A-Za-z0-9+/]{43}=$/.test(key)) throw new Told(t("setup.link.bad"));
  const options = Object.fromEntries(OPTIONS.map((name, index) => [name, path[index]]));
  return { options: options as Options, key };
}
