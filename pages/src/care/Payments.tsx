/** Where the money of a claim is: approved, ordered from the bank, or paid. */
import type { Amount } from "concordat";
import * as format from "../shell/format";
import { t } from "../shell/words";
import { isFiltered, rows, rowsIfDeclared } from "./books";
import { CARE } from "./contracts";

interface Payout {
  state: "ordered" | "paid" | "failed";
  day: string;
  next?: bigint;
}

/** What one decision on the claim `id` owes the caregiver. */
export interface Payment {
  id: string;
  amount: Amount;
  /** Absent until it is ordered. */
  progress?: Payout;
}

async function progressOf(no: bigint): Promise<Payout | undefined> {
  const [payout] = await rows<Payout>(CARE, "payout", [no]);
  return (payout?.next === undefined ? undefined : await progressOf(payout.next)) ?? payout;
}

export async function paymentsOf(claims: { id: string }[]): Promise<Payment[]> {
  const ids = new Set(claims.map(({ id }) => id));
  const all = await rowsIfDeclared<Payment & { payout: bigint }>(CARE, "credit");
  const credits = all.filter(({ id }) => ids.has(id));
  // Without the read policy, a payout that is hidden would look like one that is not ordered.
  if (credits.length === 0 || (await isFiltered("payout", "0"))) return [];
  const numbers = [...new Set(credits.map(({ payout }) => payout))];
  const states = await Promise.all(numbers.map(progressOf));
  return credits.map((it) => ({ ...it, progress: states[numbers.indexOf(it.payout)] }));
}

export function Progress({ id, payments }: { id: string; payments: Payment[] }) {
  return (
    <>
      {payments
        .filter((payment) => payment.id === id)
        .map(({ amount, progress }, index) => (
          <p key={index}>
            {t(`care.payout.${progress?.state ?? "due"}`, {
              amount: format.amount(amount),
              day: progress ? format.day(progress.day) : "",
            })}
          </p>
        ))}
    </>
  );
}
