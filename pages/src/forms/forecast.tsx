/** What a dry run says, and the same words for the outcome. */
import type { SchemaEvent } from "concordat/proto/contracts";
import type { ComponentChildren } from "preact";
import { Notice } from "../shell/layout";
import { Problem } from "../shell/problem";
import { t } from "../shell/words";
import { BalancesAfter } from "./balances";
import { Money } from "./money";
import { Replaced } from "./replaced";
import { Account, type Told, Why } from "./told";
import type { Tried } from "./trial";

export interface Wording {
  declared: SchemaEvent | undefined;
  /** Own words for a dry run and for the outcome, in place of the contract's. */
  tell?: ((told: Told) => ComponentChildren) | undefined;
}

/** `all`: every event of the request, where it has several. */
export function Words({
  told,
  all = [told],
  declared,
  tell,
}: Wording & { told: Told; all?: Told[] }) {
  const ownWords = tell?.(told);
  return (
    <>
      {ownWords || <Why told={told} declared={declared} />}
      {told.end === "accepted" && <Money all={all} onlyNamed={Boolean(ownWords)} />}
      <Account told={told} />
    </>
  );
}

export function Forecast({ told, each, balances, paused, ...wording }: Wording & Tried) {
  if (paused) return <Problem error={paused} />;
  if (told === undefined) return <p>{t("forms.untried")}</p>;
  const passes = told.end === "accepted";
  return (
    <Notice tone={passes ? "info" : "warn"} live="status">
      <p>
        <strong>{t(passes ? "forms.would_pass" : "forms.would_fail")}</strong>
      </p>
      {passes && <Replaced all={each} />}
      <BalancesAfter rows={balances} />
      <Words {...wording} told={told} all={each} />
    </Notice>
  );
}
