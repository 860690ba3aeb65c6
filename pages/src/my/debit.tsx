/** A direct debit that is ordered but not booked yet, and what it leaves to pay or to be credited. */
import { Notice } from "../shell/layout";
import { t } from "../shell/words";
import { euros } from "./euros";

/** In cents. A credit is a negative `debt`. */
export function Debit({ collected, debt }: { collected: number; debt: number }) {
  if (collected <= 0) return null;
  const rest = debt - collected;
  const outcome = rest > 0 ? "rest" : rest < 0 ? "excess" : "covers";
  return (
    <Notice tone="info">
      {t("my.bill.collected", { amount: euros(collected) })}{" "}
      {t(`my.debit.${outcome}`, { amount: euros(Math.abs(rest)) })}
    </Notice>
  );
}
