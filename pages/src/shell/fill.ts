/** Puts values into a text of pages/words. */
const HOLE = /(\bde )?\{(\w+)\}/g;
const PEOPLE = ["name", "who"];

/** French has a space before some marks and inside its quotes, where no line may break. */
export function withFixedSpaces(text: string, language: string): string {
  return language === "fr" ? text.replace(/ (?=[:;?!»])|(?<=«) /g, "\u00a0") : text;
}

/** French elides “de” before a name that begins with a vowel. H and Y depend on the name. */
export function fill(text: string, values: Record<string, unknown>, language: string): string {
  return withFixedSpaces(text, language).replace(
    HOLE,
    (hole, de: string | undefined, name: string) => {
      if (values[name] === undefined || values[name] === null) return hole;
      const value = `${values[name]}`;
      const elides =
        language === "fr" && PEOPLE.includes(name) && /^[AEIOU]/.test(value.normalize("NFD"));
      return (de && elides ? "d’" : (de ?? "")) + value;
    },
  );
}
