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

export const TEMPLATE = "community";

/** The options of `concordat community new`. */
export type Options = Record<(typeof COMMON)[number], string> &
  Partial<Record<(typeof OF_SELLER)[number] | "exemption", string>>;

/** The options before and after the key in a link. Only the last may be empty. */
function layoutOf(seller: string | undefined): Record<"before" | "after", (keyof Options)[]> {
  return seller === "producers"
    ? { before: [...COMMON], after: ["monthly-fee", "shares", "exemption"] }
    : { before: [...COMMON, ...OF_SELLER], after: ["exemption"] };
}

export function optionNames(seller: string | undefined): (keyof Options)[] {
  return Object.values(layoutOf(seller)).flat();
}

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
  const { before, after } = layoutOf(options.seller);
  const valuesOf = (names: (keyof Options)[]) => names.flatMap((name) => options[name] || []);
  return new URL(href("setup", ...valuesOf(before), key, ...valuesOf(after)), location.href).href;
}

export function applicationOf(path: string[]): Application {
  const names = optionNames(path[0]);
  const values = [...path];
  const [key = ""] = values.splice(layoutOf(path[0]).before.length, 1);
  if (!/^ed25519:[A-Za-z0-9+/]{43}=$/.test(key)) throw new UserError(t("setup.link.bad"));
  const options = Object.fromEntries(
    names.slice(0, values.length).map((name, index) => [name, values[index]]),
  );
  return { options: options as Options, key };
}
