/** The money that a request moves, from the transfers of its events. */
import { Amount, type Json } from "concordat";
import * as format from "../shell/format";
import { Facts } from "../shell/layout";
import { contractLabel } from "../shell/presentation";
import { isCurrency } from "../shell/units";
import { visit } from "../shell/visit";
import { isWord, t } from "../shell/words";
import type { Told } from "./told";

type Change = { contract: string; family: string; isOwn: boolean; amount: Amount };

/** Net, by account: money that passes through one counts once. */
export function changesOf(all: Told[]): Change[] {
  const changes = new Map<string, Change>();
  function add(contract: string, family: string, keys: Json[], amount: Amount): void {
    const key = JSON.stringify([contract, family, keys.map(String)]);
    const sum = changes.get(key)?.amount.add(amount) ?? amount;
    changes.set(key, { contract, family, isOwn: keys[0] === visit().party, amount: sum });
  }
  for (const { contract, effects } of all) {
    for (const [kind, , , from, fromKeys, to, toKeys, text] of effects) {
      if (kind !== "transfer" || !isCurrency(`${text}`.split(" ")[1] ?? "")) continue;
      add(contract, `${from}`, fromKeys as Json[], new Amount(`${text}`).negate());
      add(contract, `${to}`, toKeys as Json[], new Amount(`${text}`));
    }
  }
  return [...changes.values()].filter(({ amount }) => amount.count !== 0n);
}

function accountLabel({ contract, family, amount }: Change): string {
  const word = `my.family.${family}`;
  const common = isWord(word) ? t(word, { unit: amount.unit }) : t("forms.money.own");
  return contractLabel(contract, `account.${family}`) ?? common;
}

/** Others' accounts, where the presentation file says what money in or out of them means. */
function explained(changes: Change[]): [string, string][] {
  const sums = new Map<string, Amount>();
  for (const { contract, family, amount } of changes) {
    const isIn = amount.count > 0n;
    const label = contractLabel(contract, `account.${family}.${isIn ? "in" : "out"}`);
    const size = isIn ? amount : amount.negate();
    if (label !== undefined) sums.set(label, sums.get(label)?.add(size) ?? size);
  }
  return [...sums].map(([label, sum]) => [label, format.amount(sum)]);
}

/** `onlyNamed`: a screen states its own amounts, which a bare total of transfers may contradict. */
export function Money({ all, onlyNamed }: { all: Told[]; onlyNamed: boolean }) {
  const changes = changesOf(all);
  const totals = new Map<string, Amount>();
  for (const { amount } of changes.filter((one) => one.amount.count > 0n)) {
    totals.set(amount.unit, totals.get(amount.unit)?.add(amount) ?? amount);
  }
  const own = changes
    .filter(({ isOwn }) => isOwn)
    .map((one): [string, string] => [
      accountLabel(one),
      format.amount(one.amount, { signed: true }),
    ]);
  const moved = [...totals.values()].map((amount) => format.amount(amount));
  if (moved.length === 0) return null;
  const named = [...own, ...explained(changes.filter(({ isOwn }) => !isOwn))];
  if (onlyNamed && named.length === 0) return null;
  return <Facts items={named.length > 0 ? named : [[t("forms.money"), format.list(moved)]]} />;
}
