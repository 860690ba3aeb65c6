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

/** What one transfer pays the caregiver for the claim `id`, or what transfers have paid too much. */
export interface Payment {
  id: string;
  amount: Amount;
  /** Absent until it is ordered. */
  progress?: Payout;
  isExcess?: boolean;
}

/** Follows failed payouts to the one that has taken them over. */
async function progressOf(no: bigint): Promise<{ last: bigint; progress?: Payout }> {
  const [payout] = await rows<Payout>(scheme().care, "payout", [no]);
  if (payout?.next === undefined) return { last: no, progress: payout };
  const { last, progress = payout } = await progressOf(payout.next);
  return { last, progress };
}

export async function paymentsOf(claims: { id: string }[]): Promise<Payment[]> {
  const ids = new Set(claims.map(({ id }) => id));
  const [all, overpaid] = await Promise.all([
    rowsIfDeclared<Payment & { payout: bigint }>(scheme().care, "credit"),
    rowsIfDeclared<Payment>(scheme().care, "overpaid"),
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
    });
  }
  const excess = overpaid.filter(({ id }) => ids.has(id)).map((it) => ({ ...it, isExcess: true }));
  return [...transfers.values(), ...excess].filter(({ amount }) => amount.count > 0n);
}

export function Progress({ id, payments }: { id: string; payments: Payment[] }) {
  return (
    <>
      {payments
        .filter((payment) => payment.id === id)
        .map(({ amount, progress, isExcess }, index) => (
          <p key={index}>
            {t(`care.payout.${isExcess ? "excess" : (progress?.state ?? "due")}`, {
              amount: format.amount(amount),
              day: progress ? format.day(progress.day) : "",
            })}
          </p>
        ))}
    </>
  );
}
