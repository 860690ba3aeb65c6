/** What a dry run or the ledger said of an event, in words. */
import type { Explanation, Json, Outcome } from "concordat";
import type { SchemaEvent } from "concordat/proto/contracts";
import { phraseOf } from "../shell/presentation";
import { NO_FUNDS_CLAUSE, reasonOf, ruleOf } from "../shell/problem";
import { t } from "../shell/words";
import type { Values } from "./draft";

export interface Told extends Outcome {
  /** Nothing is recorded yet. */
  dry: boolean;
  args: Values;
  /** Those that the signer may see (docs/reference/language/cost-and-results.md, 13.3). */
  effects: Json[][];
  /** What the contract made known, by name. */
  emitted: Record<string, Json>;
  /** The node's account of the decision, for who may see all of it. */
  words: string;
}

export function toldOf(outcome: Outcome, args: Values, dry: boolean, more?: Explanation): Told {
  const effects = (more?.effects ?? []) as Json[][];
  const emits = effects.filter(([kind]) => kind === "emit");
  const emitted = Object.fromEntries(emits.map(([, , , name, fields]) => [name, fields]));
  return { ...outcome, dry, args, effects, emitted, words: more?.words ?? "" };
}

/** The rows that it writes into a table. */
export function written(told: Told, table: string): { keys: Json[]; row: Record<string, Json> }[] {
  return told.effects
    .filter(([kind, , name]) => kind === "put" && name === table)
    .map(([, , , keys, row]) => ({ keys: keys as Json[], row: row as Record<string, Json> }));
}

export function Why({ told, declared }: { told: Told; declared: SchemaEvent | undefined }) {
  const { contract, clause, end } = told;
  const text = reasonOf(contract, told.text);
  if (end === "accepted") return null;
  if (end === "fault") return <p>{t("forms.fault")}</p>;
  if (clause === NO_FUNDS_CLAUSE) return <p>{t("forms.no_funds")}</p>;
  const source = declared?.clauses.find(({ number }) => number === clause)?.title;
  const translated = phraseOf(contract, source);
  // An untranslated title does not follow a translated reason.
  const title =
    translated === source && phraseOf(contract, told.text) !== (told.text ?? "") ? "" : translated;
  return (
    <>
      {text && <p>{t("forms.why", { text })}</p>}
      {title && <p class="hint">{t("forms.rule", { title })}</p>}
    </>
  );
}

/** The account of an accepted request is folded with its receipt. */
export function Account({ told }: { told: Told }) {
  const isAccepted = told.end === "accepted";
  if (isAccepted && !(told.dry && told.words)) return null;
  return (
    <details>
      <summary>{t("forms.account")}</summary>
      <pre>{[!isAccepted && ruleOf(told), told.words].filter(Boolean).join("\n\n")}</pre>
    </details>
  );
}
