/** Where the money of a claim is: approved, ordered from the bank, or paid. */
import type { Amount } from "concordat";
import * as format from "../shell/format";
import { t } from "../shell/words";
import { scheme } from "./contracts";
import { isFiltered, rows, rowsIfDeclared } from "./rows";

interface Payout {
  state: "ordered" | "paid" | "failed";
  day: string;
  next?: bigint;
}

/** What was set off from a payout. Only its caregiver and the payer read this. */
export interface Deduction {
  payout: bigint;
  caregiver: string;
  /** Below zero: an earlier set-off is given back. */
  amount: Amount;
  /** Nothing was left to transfer. */
  whole?: boolean;
}

export const deductions = () => rowsIfDeclared<Deduction>(scheme().care, "deduction");

/** What one transfer pays the caregiver for the claim `id`, or what transfers have paid too much. */
export interface Payment {
  id: string;
  amount: Amount;
  /** Absent until it is ordered. */
  progress?: Payout;
  deduction?: Deduction;
  isExcess?: boolean;
}

/** Follows failed payouts to the one that has taken them over. */
export async function progressOf(no: bigint): Promise<{ last: bigint; progress?: Payout }> {
  const [payout] = await rows<Payout>(scheme().care, "payout", [no]);
  if (payout?.next === undefined) return { last: no, progress: payout };
  const { last, progress = payout } = await progressOf(payout.next);
  return { last, progress };
}

export async function paymentsOf(claims: { id: string }[]): Promise<Payment[]> {
  const ids = new Set(claims.map(({ id }) => id));
  const [all, overpaid, deducted] = await Promise.all([
    rowsIfDeclared<Payment & { payout: bigint }>(scheme().care, "credit"),
    rowsIfDeclared<Payment>(scheme().care, "overpaid"),
    deductions(),
  ]);
  const credits = all.filter(({ id }) => ids.has(id));
  // Without the read policy, a payout that is hidden would look like one that is not ordered.
  if (credits.length === 0 || (await isFiltered("payout", "0"))) return [];
  const numbers = [...new Set(credits.map(({ payout }) => payout))];
  const states = await Promise.all(numbers.map(progressOf));
  // A correction can lower a failed payout by a negative credit in the next one.
  const transfers = new Map<string, Payment>();
  for (const { id, payout, amount } of credits) {
    const { last, progress } = states[numbers.indexOf(payout)] ?? {};
    const earlier = transfers.get(`${last} ${id}`);
    transfers.set(`${last} ${id}`, {
      id,
      amount: earlier ? earlier.amount.add(amount) : amount,
      progress: progress ?? earlier?.progress,
      deduction: deducted.find((it) => it.payout === last),
    });
  }
  const excess = overpaid.filter(({ id }) => ids.has(id)).map((it) => ({ ...it, isExcess: true }));
  return [...transfers.values(), ...excess].filter(({ amount }) => amount.count > 0n);
}

/** Why a transfer differs from the sum of its claims. */
export function deductionNote(deduction?: Deduction): string {
  if (deduction === undefined || deduction.whole) return "";
  const { amount } = deduction;
  return amount.count > 0n
    ? ` ${t("care.payout.less", { amount: format.amount(amount) })}`
    : ` ${t("care.payout.more", { amount: format.amount(amount.negate()) })}`;
}

function stateOf({ isExcess, deduction, progress }: Payment) {
  if (isExcess) return "excess";
  return deduction?.whole ? "set_off" : (progress?.state ?? "due");
}

export function Progress({ id, payments }: { id: string; payments: Payment[] }) {
  return (
    <>
      {payments
        .filter((payment) => payment.id === id)
        .map((payment, index) => (
          <p key={index}>
            {t(`care.payout.${stateOf(payment)}`, {
              amount: format.amount(payment.amount),
              day: payment.progress ? format.day(payment.progress.day) : "",
            })}
            {deductionNote(payment.deduction)}
          </p>
        ))}
    </>
  );
}
