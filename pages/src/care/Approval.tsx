/** The holder or her representative checks a month's hours and files them, or sends them back. */
import type { ComponentProps } from "preact";
import { useState } from "preact/hooks";
import { titleOf } from "../forms/labels";
import { go, href } from "../shell/area";
import { BackLink } from "../shell/back";
import { Choice } from "../shell/controls";
import { Card, Notice, Page } from "../shell/layout";
import { t } from "../shell/words";
import { one, type Timesheet } from "./books";
import { Month } from "./Calendar";
import { CARE } from "./contracts";
import { period } from "./durations";
import { type Engagement, engagementOf, isPending, nextNumbers } from "./engagement";
import { overlap } from "./months";
import { About } from "./names";
import { Asked, budgetName, Doing, Go, type Screen } from "./parts";
import { Signing } from "./Signing";

type Props = Omit<ComponentProps<typeof Signing>, "event" | "args"> & {
  of: Engagement;
  sheet: Pick<Timesheet, "from" | "before" | "handed_over" | "lines">;
};

export function ClaimSigning({ of, sheet, ...signing }: Props) {
  const { from, before, handed_over, lines } = sheet;
  const current = of.budgets.filter((budget) => overlap(budget, sheet));
  const budgets = current.length > 0 ? current : of.budgets;
  const usual = budgets.find(({ id }) => id === of.claims.at(-1)?.budget) ?? budgets[0];
  const [budget, setBudget] = useState(usual?.id ?? "");
  const ids = { agreement_id: of.terms.id, budget_id: budget, ...nextNumbers(of.claims, from) };
  return (
    <>
      {budgets.length > 1 && (
        <Choice
          label={t("care.paid")}
          options={budgets.map((it) => [it.id, budgetName(it)])}
          value={budget}
          onValue={setBudget}
        />
      )}
      <Signing
        {...signing}
        event="submit"
        args={{ ...ids, since: from, before, handed_over, lines }}
      />
    </>
  );
}

function Check({ of, from }: { of: Engagement; from: string }) {
  const { id } = of.terms;
  const sheet = of.sheets.find((it) => it.from === from);
  if (sheet === undefined) return <p>{t("care.unknown")}</p>;
  return (
    <>
      <About {...sheet} />
      <Card title={period(from, sheet.before)}>
        <Month span={sheet} entries={sheet.lines} />
        {isPending(sheet, of.claims) ? (
          <ClaimSigning of={of} sheet={sheet} onChange={() => go("care", "hours", id, from)}>
            <Go to={["return", id, from]} text={titleOf({ contract: CARE, event: "send_back" })} />
          </ClaimSigning>
        ) : (
          <Notice tone="info">
            <p>{t("care.done.submit")}</p>
            {sheet.claim && <Go to={["claim", sheet.claim]} text={t("care.read")} />}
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
    above: <About {...(await one<Timesheet>(CARE, "timesheet", [id, since]))} />,
    fixed: { agreement_id: id, since },
    hidden: ["agreement_id"],
  });
  return <Doing contract={CARE} event="send_back" back={[]} ask={ask} />;
}
