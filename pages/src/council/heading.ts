/** The heading of a proposed contract, which has no schema until it is deployed. */

const TOKEN = /\/\/.*|\w+|\S/g;
const HEADING =
  /^rules \d+ contract (\w+(?: \. \w+)*) version (\d+) effective (\d+ - \d+ - \d+)(?: replaces (\d+))?/;

/** Reads tokens, so comments and layout do not matter. */
export function readHeading(text: string) {
  const tokens = (text.match(TOKEN) ?? []).filter((token) => !token.startsWith("//"));
  const [, contract, version = "", effective = "", replaces = ""] =
    HEADING.exec(tokens.join(" ")) ?? [];
  if (contract === undefined) return undefined;
  const joined = (spaced: string) => spaced.replaceAll(" ", "");
  return { contract: joined(contract), version, effective: joined(effective), replaces };
}

/** The title is the first string of a contract. */
export function readTitle(text: string): string | undefined {
  const found = text.match(/\/\/.*|"(?:[^"\\\n]|\\.)*"/g) ?? [];
  return found
    .find((one) => one.startsWith('"'))
    ?.slice(1, -1)
    .replace(/\\(["\\])/g, "$1");
}
