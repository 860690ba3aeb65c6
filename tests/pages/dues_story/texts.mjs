// Reads payments out of English text, as a resident would. A payment is { method, cents, day }:
// cents are negative if she receives them, and the day is null if the text names none.
import assert from "node:assert/strict";
import { isoDay } from "./calendar.mjs";

const AMOUNT = String.raw`€(?<amount>[\d,]+\.\d\d)`;
const DAY = String.raw`(?<day>\d{1,2} [A-Z][a-z]+ \d{4})`;

const patternOf = (source) => new RegExp(source.replace("AMOUNT", AMOUNT).replace("DAY", DAY), "g");
const plain = (text) => text.replace(/\s+/g, " ");
const centsOf = (amount) => Number(amount.replace(/\D/g, ""));
const dayOf = (words) => (words ? isoDay(Date.parse(`${words} UTC`)) : null);
const matchesOf = (text, source) => [...plain(text).matchAll(patternOf(source))];

/** Sentences, each with its method and sign. */
const ON_PAGES = [
  ["(?:We will debit|ordered a direct debit of) AMOUNT(?: (?:on|for) DAY)?", "debit", 1],
  ["Please transfer AMOUNT (?:by DAY|now)", "transfer", 1],
  ["(?:We will pay you|ordered a payout of) AMOUNT(?: (?:on|to you for) DAY)?", "payout", -1],
  ["AMOUNT is carried forward", "carried", 1],
  ["(?:You are|you will be) AMOUNT in credit", "carried", -1],
];
const IN_LETTERS = [
  ["We will collect AMOUNT by SEPA direct debit(?: on DAY)?", "debit", 1],
  ["Please transfer AMOUNT(?: by DAY)?", "transfer", 1],
  ["We will transfer AMOUNT to you(?: by DAY)?", "payout", -1],
  ["(?:The amount of|We are not collecting) AMOUNT (?:is too small|for now)", "carried", 1],
  [
    "(?:That is|A credit of|Your credit of|You have a credit of) AMOUNT(?: more than| is carried|\\. Please)",
    "carried",
    -1,
  ],
];
/** Of a figure, or of a row of later payments. */
const LABELS = [
  [/^Next direct debit|(^|· )Direct debit/, "debit", 1],
  [/^To pay by bank transfer|(^|· )Bank transfer/, "transfer", 1],
  [/^To be paid to you|(^|· )Payout/, "payout", -1],
  [/(^|· )Carried forward/, "carried", 1],
  [/^In credit|^Credit/, "carried", -1],
];

function sentencesIn(text, sentences) {
  const found = sentences.flatMap(([source, method, sign]) =>
    matchesOf(text, source).map(({ index, groups }) => [
      index,
      { method, cents: sign * centsOf(groups.amount), day: dayOf(groups.day) },
    ]),
  );
  return found.sort(([a], [b]) => a - b).map(([, payment]) => payment);
}

/** The amount after these words, or undefined. */
export function amountIn(text, source) {
  const amount = matchesOf(text, source).at(-1)?.groups.amount;
  return amount && centsOf(amount);
}

const firstDayIn = (text, source = "DAY") => dayOf(matchesOf(text, source)[0]?.groups.day);

/** A figure with its sentence, a sentence, or a row. Undefined if it says that nothing is open. */
export function paymentOnPage(text) {
  const [said] = sentencesIn(text, ON_PAGES);
  const [, method, sign] = LABELS.find(([label]) => label.test(plain(text))) ?? [];
  const cents = centsOf(matchesOf(text, "AMOUNT")[0]?.groups.amount ?? "");
  if (cents === 0 && text.includes("You have nothing to pay")) return undefined;
  assert.ok(said || method, `no payment in: ${text}`);
  if (said && method)
    assert.deepEqual([method, sign * cents], [said.method, said.cents], `figure and sentence: ${text}`);
  return said ?? { method, cents: sign * cents, day: firstDayIn(text) };
}

export function paymentInTask(text) {
  assert.match(text, /Please pay by bank transfer/);
  return { method: "transfer", cents: amountIn(text, "AMOUNT"), day: firstDayIn(text, "By DAY") };
}

/** Of a PDF or an e-mail. */
export const paymentsInLetter = (text) => sentencesIn(text, IN_LETTERS);

/** The table of a tax notice, which has no methods, and a past due date for what is due at once. */
export function instalmentsInLetter(text) {
  const part = /(?:Instalment due|Direct debit) on To pay((?: (?:\d{1,2} \w+ \d{4} )?€[\d,.]+)+)/g;
  const table = [...plain(text).matchAll(part)].map(([, rows]) => rows).join(""); // each page has the heading
  return matchesOf(table, "(?:DAY )?AMOUNT").map(({ groups }) => ({
    cents: centsOf(groups.amount),
    day: dayOf(groups.day),
  }));
}
