/** The money that a request moves, from the transfers of its events. */
import { Amount, type Json } from "concordat";
import * as format from "../shell/format";
import { Facts } from "../shell/layout";
import { contractLabel } from "../shell/presentation";
import { isCurrency } from "../shell/units";
import { t } from "../shell/words";
import type { Told } from "./told";

type Change = { contract: string; family: string; amount: Amount };

/** Net, by account: money that passes through one counts once. */
export function changesOf(all: Told[]): Change[] {
  const changes = new Map<string, Change>();
  function add(contract: string, family: string, keys: Json[], amount: Amount): void {
    const key = JSON.stringify([contract, family, keys.map(String)]);
    const sum = changes.get(key)?.amount.add(amount) ?? amount;
    changes.set(key, { contract, family, amount: sum });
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

/** Where the presentation file says what money into or out of an account means. */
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
  const moved = [...totals.values()].map((amount) => format.amount(amount));
  if (moved.length === 0) return null;
  const named = explained(changes);
  if (onlyNamed && named.length === 0) return null;
  const label = t(all.some(({ dry }) => dry) ? "forms.money.to_book" : "forms.money");
  return <Facts items={named.length > 0 ? named : [[label, format.list(moved)]]} />;
}
