/** The holder or her representative checks a month's hours and files them, or sends them back. */
import type { ComponentProps } from "preact";
import { useState } from "preact/hooks";
import { go, href } from "../shell/address";
import { BackLink } from "../shell/back";
import { Choice } from "../shell/controls";
import { Card, Notice, Page } from "../shell/layout";
import { t } from "../shell/words";
import { titleOf } from "../values/labels";
import { Month } from "./calendar";
import { scheme } from "./contracts";
import { period } from "./durations";
import {
  daysAsArguments,
  type Engagement,
  engagementOf,
  isPending,
  numbersFor,
} from "./engagement";
import { overlap, sharesOf } from "./months";
import { About } from "./names";
import { Asked, budgetName, Doing, Go, type Screen } from "./parts";
import { type Claim, isAlive, one, type Timesheet } from "./rows";
import { Approved, Signing } from "./signing";

type Props = Omit<ComponentProps<typeof Signing>, "event" | "parts"> & {
  of: Engagement;
  sheet: Pick<Timesheet, "from" | "before" | "handed_over" | "lines" | "revision">;
  /** The day on which the office received the paper that an officer enters. */
  received?: string | undefined;
};

export function ClaimSigning({ of, sheet, received, ...signing }: Props) {
  const { from, before, handed_over, revision } = sheet;
  const seen = revision ? { seen_revision: revision } : {};
  const current = of.budgets.filter((budget) => overlap(budget, sheet));
  const budgets = current.length > 0 ? current : of.budgets;
  const usual = budgets.find(({ id }) => id === of.claims.at(-1)?.budget) ?? budgets[0];
  const [budget, setBudget] = useState(usual?.id ?? "");
  const shares = sharesOf(budgets, sheet.lines);
  const filings =
    shares.length > 0
      ? shares.map((it) => ({ id: it.budget.id, name: budgetName(it.budget), lines: it.lines }))
      : [{ id: budget, name: "", lines: sheet.lines }];
  const numbers = numbersFor(of.claims, from, filings.length);
  const parts = filings.map(({ id, name, lines }, index) => {
    const ids = { agreement_id: of.terms.id, budget_id: id, ...numbers[index] };
    const days = daysAsArguments(lines);
    const dates = { since: from, before, handed_over, ...(received && { received }) };
    return { name, args: { ...ids, ...dates, ...days, ...seen } };
  });
  return (
    <>
      {shares.length > 1 && <p>{t("care.split")}</p>}
      {shares.length === 0 && budgets.length > 1 && (
        <Choice
          label={t("care.paid")}
          options={budgets.map((it) => [it.id, budgetName(it)])}
          value={budget}
          onValue={setBudget}
        />
      )}
      <Signing {...signing} event="submit" parts={parts} />
    </>
  );
}

function Check({ of, from }: { of: Engagement; from: string }) {
  const { id } = of.terms;
  const sheet = of.sheets.find((it) => it.from === from);
  if (sheet === undefined) return <p>{t("care.unknown")}</p>;
  const isCover = (claim: Claim) => isAlive(claim) && overlap(claim, sheet);
  return (
    <>
      <About {...sheet} />
      <Card title={period(from, sheet.before)}>
        <Month span={sheet} entries={sheet.lines} />
        {isPending(sheet, of.claims) ? (
          <ClaimSigning of={of} sheet={sheet} onChange={() => go("care", "hours", id, from)}>
            <Go
              to={["return", id, from]}
              text={titleOf({ contract: scheme().care, event: "send_back" })}
            />
          </ClaimSigning>
        ) : (
          <Notice tone="info">
            <Approved claims={of.claims.filter((it) => it.id === sheet.claim || isCover(it))} />
          </Notice>
        )}
      </Card>
    </>
  );
}

export function Approval({ standing, path: [id = "", from = ""] }: Screen) {
  return (
    <Page title={t("care.check")}>
      <Asked ask={() => engagementOf(id, standing)}>{(of) => <Check of={of} from={from} />}</Asked>
      <div class="buttons">
        <BackLink href={href("care")} />
      </div>
    </Page>
  );
}

export function SendBack({ path: [id = "", since = ""] }: Screen) {
  const ask = async () => ({
    above: <About {...(await one<Timesheet>(scheme().care, "timesheet", [id, since]))} />,
    fixed: { agreement_id: id, since },
    hidden: ["agreement_id"],
  });
  return <Doing contract={scheme().care} event="send_back" back={[]} ask={ask} />;
}
