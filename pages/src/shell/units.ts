/** Units as people read and type them. A unit is a word, or two around a slash: "EUR/m3". */

const SYMBOLS = new Map([
  ["EUR", "€"],
  ["pct", "%"],
  ["m2", "m²"],
  ["m3", "m³"],
]);

/** In front of the figure a unit has no digits: "m32" could be read in two ways. */
const TYPED_AMOUNT = /^([a-z€%]*)(.*?)([a-z€%/][a-z€%/\d²³]*)?$/i;

export function isCurrency(unit: string): boolean {
  return /^[A-Z]{3,8}$/.test(unit);
}

/** A currency, or a price such as EUR/m3. */
export function isMoney(unit: string): boolean {
  return isCurrency(unit.split("/")[0] ?? "");
}

/** "€/m³" for "EUR/m3". By whole words, because a local currency may be named EURO. */
export function unitSymbol(unit: string): string {
  return unit.replace(/[^/]+/g, (word) => SYMBOLS.get(word) ?? word);
}

/** "€ 4/m³" has the figure " 4" and the unit "€/m³". The digit of "2m3" belongs to the unit. */
export function splitTypedAmount(text: string): { figure: string; unit: string } {
  const [, front = "", figure = "", back = ""] = TYPED_AMOUNT.exec(text) ?? [];
  return { figure, unit: front + back };
}

/** Case tells mWh from MWh, so only a currency may be typed in any. */
function spellsWord(typed: string, word: string): boolean {
  if (typed === word || typed === SYMBOLS.get(word)) return true;
  if (word === "EUR" && /^euros?$/i.test(typed)) return true;
  return isCurrency(word) && typed.toUpperCase() === word;
}

export function spellsUnit(typed: string, unit: string): boolean {
  const [given, words] = [typed.split("/"), unit.split("/")];
  return (
    given.length === words.length && words.every((word, at) => spellsWord(given[at] ?? "", word))
  );
}

/** Whether it is the currency of a price: "€ 20" will do for 20 EUR/h. */
export function spellsCurrencyOf(typed: string, unit: string): boolean {
  return isMoney(unit) && spellsWord(typed, unit.split("/")[0] ?? "");
}
