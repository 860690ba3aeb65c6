/** A profile: whom to ask, and who one is. It is the command's own (clients/core/profile.h). */
import { fromHex } from "./bytes.js";
import { messageOf, nearest, ProfileError } from "./errors.js";
import { isObject, parseJson } from "./json.js";

export interface ProfileNode {
  name: string;
  /** HOST:PORT; a browser does without. */
  address?: string;
  /** For a browser: whose node it is, and the URL of its gateway. */
  institution?: string;
  gateway?: string;
}

/** The content of a profile.json. */
export interface Profile {
  origin: string;
  ledger_id: string;
  nodes: ProfileNode[];
  ca?: string[];
  cert?: string;
  key?: string;
  person?: string;
  auditor?: string;
  parties?: Record<string, string>;
  governance?: Record<string, string>;
  officers?: Record<string, string>;
  /** Only the command uses it. */
  invitation_days?: number;
}

const REMEDY = "fix the profile, or have `concordat party write-profile` write one";

const isText = (value: unknown) => typeof value === "string" && value !== "";
const isKeys = (value: unknown) => isObject(value) && Object.values(value).every(isText);
const isList = (value: unknown, most: number, fits: (item: unknown) => boolean) =>
  Array.isArray(value) && value.length >= 1 && value.length <= most && value.every(fits);
const isNode = (node: unknown) =>
  isObject(node) &&
  isText(node.name) &&
  [node.address, node.institution, node.gateway].every((one) => one === undefined || isText(one));

const MEMBERS = new Map<string, [(value: unknown) => boolean, string]>([
  ["origin", [isText, "a text"]],
  ["ledger_id", [(id) => fromHex(id, 32) !== undefined, "a text of 64 hexadecimal digits"]],
  ["nodes", [(nodes) => isList(nodes, 16, isNode), "a list of 1 to 16 {name, address}"]],
  ["ca", [(files) => isList(files, 32, isText), "a list of 1 to 32 PEM files"]],
  ["cert", [isText, "a file's name"]],
  ["key", [isText, "a file's name"]],
  ["person", [isText, "a party"]],
  ["auditor", [isText, "a party"]],
  ["parties", [isKeys, "an object {name: key file}"]],
  ["governance", [isKeys, "an object {name: key file}"]],
  ["officers", [isKeys, "an object {name: key file}"]],
  ["invitation_days", [Number.isInteger, "a number of days"]],
]);

export function badProfile(where: string, what: string): never {
  throw new ProfileError(`${where}: ${what}`, REMEDY);
}

/** Whether a text is a profile itself, and not the name of one. */
export function isContent(source: string): boolean {
  return source.trimStart().startsWith("{");
}

/**
 * From its JSON, as text or parsed; `where` names it in errors. `isServed`: it may be a gateway's,
 * which has further members for the web UI.
 */
export function parseProfile(source: string | Profile, where: string, isServed = false): Profile {
  let root: unknown;
  try {
    root = parseJson(typeof source === "string" ? source : JSON.stringify(source));
  } catch (error) {
    badProfile(where, `no JSON in UTF-8 (${messageOf(error)})`);
  }
  if (!isObject(root)) badProfile(where, "a JSON object is expected");
  for (const [name, value] of Object.entries(root)) {
    if (isServed && !MEMBERS.has(name)) continue;
    const [fits, expected] =
      MEMBERS.get(name) ??
      badProfile(where, `${name}: unknown key${nearest(name, [...MEMBERS.keys()])}`);
    if (!fits(value)) badProfile(where, `${name}: ${expected} is expected`);
  }
  for (const name of ["origin", "ledger_id", "nodes"]) {
    if (!(name in root)) badProfile(where, `${name}: is missing`);
  }
  if ("person" in root && "auditor" in root) {
    badProfile(where, "one of person and auditor is expected");
  }
  return { ...root, ledger_id: `${root.ledger_id}`.toLowerCase() } as Profile;
}
