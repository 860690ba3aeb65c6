/** What a correction in a local currency leaves to those whom it affects: it may be a debt. */
import { Amount, type Json, OthersData } from "concordat";
import * as format from "../shell/format";
import { Table } from "../shell/layout";
import { useNames } from "../shell/names";
import { isKindOf } from "../shell/presentation";
import { visit } from "../shell/visit";
import { t } from "../shell/words";
import type { Told } from "./told";

/** The events of local.rules that take money from somebody who does not sign them. */
const CORRECTIONS = [
  "bank_returned",
  "bank_undo",
  "correct_payment",
  "correct_gift",
  "correct_grant",
  "close_wallet",
  "reopen_wallet",
];
const FAMILIES = ["wallet", "payable"];

/** Amounts are as JSON has them, so that two dry runs can be compared. */
export interface Balances {
  contract: string;
  who: string;
  wallet: string;
  payout: string;
  debt: string;
}

type Posting = { contract: string; family: string; keys: Json[]; amount: Amount };

/** Each side of a transfer, and what is issued or retired. Money that leaves is negative. */
function postingsOf(all: Told[]): Posting[] {
  return all.flatMap(({ contract, effects }) =>
    effects.flatMap((effect) => {
      const [kind, , , family, keys, to, toKeys] = effect;
      if (kind !== "transfer" && kind !== "issue" && kind !== "retire") return [];
      const amount = new Amount(`${effect.at(-1)}`);
      const first = { contract, family: `${family}`, keys: keys as Json[], amount };
      if (kind === "issue") return [first];
      const out = { ...first, amount: amount.negate() };
      if (kind === "retire") return [out];
      return [out, { contract, family: `${to}`, keys: toKeys as Json[], amount }];
    }),
  );
}

async function balancesOf(contract: string, who: string, all: Told[]): Promise<Balances[]> {
  const postings = postingsOf(all).filter(
    (one) => one.contract === contract && one.keys[0] === who,
  );
  async function after(family: string): Promise<Amount> {
    const before = await visit().ledger.balance(contract, family, who);
    const hers = postings.filter((one) => one.family === family);
    return hers.reduce((sum, { amount }) => sum.add(amount), before);
  }
  const [wallet, euros] = await Promise.all([after("wallet"), after("payable")]);
  const none = euros.add(euros.negate());
  const [payout, debt] = euros.count < 0n ? [none, euros.negate()] : [euros, none];
  return [{ contract, who, wallet: `${wallet}`, payout: `${payout}`, debt: `${debt}` }];
}

/** The bank may sign a return without being allowed to read the member's accounts. */
const unlessHidden = (error: unknown): Balances[] | Promise<never> =>
  error instanceof OthersData ? [] : Promise.reject(error);

/** `all`: the events of one dry run. Empty unless they include a correction that is accepted. */
export async function balancesAfter(all: Told[]): Promise<Balances[]> {
  if (all.some(({ end }) => end !== "accepted")) return [];
  const corrections = all.filter(
    ({ contract, action }) => CORRECTIONS.includes(action) && isKindOf("local", contract),
  );
  const affected = new Map(
    postingsOf(corrections)
      .filter(({ family }) => FAMILIES.includes(family))
      .map(({ contract, keys }) => [`${contract}/${keys[0]}`, { contract, who: `${keys[0]}` }]),
  );
  const each = [...affected.values()].map(({ contract, who }) =>
    balancesOf(contract, who, all).catch(unlessHidden),
  );
  return (await Promise.all(each)).flat();
}

function Name({ contract, who }: Balances) {
  return <>{useNames(contract)(who)}</>;
}

export function BalancesAfter({ rows }: { rows: Balances[] }) {
  if (rows.length === 0) return null;
  const figures = (["wallet", "payout", "debt"] as const).map((name) => ({
    head: t(`forms.after.${name}`),
    cell: (row: Balances) => format.amount(new Amount(row[name])),
    figures: true,
  }));
  return (
    <>
      <p>{t("forms.after")}</p>
      <Table
        caption={t("forms.after")}
        rows={rows}
        columns={[{ head: t("arg.name"), cell: (row) => <Name {...row} /> }, ...figures]}
      />
    </>
  );
}
