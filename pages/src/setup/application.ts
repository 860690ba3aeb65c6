/** What a manager asks her institution to set up. It travels in a link and holds no secret. */
import { href } from "../shell/address";
import { t, UserError } from "../shell/words";

const COMMON = [
  "seller",
  "name",
  "title",
  "effective",
  "zone",
  "vat",
  "fee",
  "surplus-price",
] as const;
const OF_SELLER = ["price", "monthly-fee", "shares"] as const;

/** The options of `concordat community new`. */
export type Options = Record<(typeof COMMON)[number], string> &
  Partial<Record<(typeof OF_SELLER)[number], string>>;

export function optionNames(seller: string | undefined): readonly (keyof Options)[] {
  return seller === "producers" ? COMMON : [...COMMON, ...OF_SELLER];
}

export const templateOf = ({ seller }: Options) => (seller === "producers" ? "solar" : "community");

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
  const values = optionNames(options.seller).map((name) => `${options[name]}`);
  return new URL(href("setup", ...values, key), location.href).href;
}

export function applicationOf(path: string[]): Application {
  const names = optionNames(path[0]);
  const key = path[names.length] ?? "";
  if (!/^ed25519:[A-Za-z0-9+/]{43}=$/.test(key)) throw new UserError(t("setup.link.bad"));
  const options = Object.fromEntries(names.map((name, index) => [name, path[index]]));
  return { options: options as Options, key };
}
