/** Fallbacks for nodes and gateways of older releases, whose wording can no longer change. */

/** A comment, a raw string, a string, a word, or any other character. */
const TOKEN = /\/\/[^\n]*|b?rb?("""|'{3}|"|').*?\1|("""|'{3}|"|')(?:\\.|[^\\])*?\2|\w+|\S/gis;

/** The `party` declarations of a contract. Up to release 0.3, schemas do not list them. */
export function rolesInSource(source: string): Record<string, string> {
  const tokens = (source.match(TOKEN) ?? []).filter((token) => !token.startsWith("//"));
  const roles = tokens.flatMap((keyword, at) => {
    const [name, equals, literal = ""] = tokens.slice(at + 1, at + 4);
    const party = /^r?["']+([^"']+)/i.exec(literal)?.[1];
    return keyword === "party" && equals === "=" && party ? [[name, party]] : [];
  });
  return Object.fromEntries(roles);
}

/** The optional request field that an older gateway refuses, although a node would ignore it. */
export function fieldRefusedByGateway(message: string): string | undefined {
  return /has no field `(chunks|requests|where|omitEffects)`/.exec(message)?.[1];
}

/** Whether a gateway up to release 0.3 refused a submission for its field `matchEvents`. */
export function refusesMatchEvents(message: string): boolean {
  return message.includes("has no field `matchEvents`");
}
