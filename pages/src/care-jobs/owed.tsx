/** What each funder owes the payer: all for the payer, and its own for a funder or its officers. */

import { Amount } from "concordat";
import { useState } from "preact/hooks";
import { scheme } from "../care/contracts";
import { useNameOf } from "../care/names";
import type { Screen } from "../care/parts";
import { money } from "../jobs/parts";
import { JobScreen, SaveFiles } from "../jobs/screen";
import { Recording } from "../outbox/recording";
import { Field, Form } from "../shell/controls";
import * as format from "../shell/format";
import { Card, Facts, Figure, Notice } from "../shell/layout";
import { LoadedList } from "../shell/list";
import { language, t } from "../shell/words";
import { titleOf } from "../values/labels";
import { JobPage, runCareJob } from "./job";

const EVENTS = ["charge_budget", "charge_overpayment", "charge_penalty", "charge_recovery"];
const BANK_PARTS = [
  ...(["funders", "office_money", "to_pay", "own_money"] as const),
  ...(["to_collect", "written_off", "set_off", "uncharged"] as const),
];

type Item = "cost" | "overpaid" | "penalty" | "recovered" | "written_off" | "advance";

interface Account {
  funder: string;
  opening: string;
  lines: { month: string; item: Item; law?: string; amount: string }[];
  owes: string;
}

type Bank = Record<"balance" | (typeof BANK_PARTS)[number], string> & { unassigned: unknown[] };

interface Report {
  funders: Account[];
  bank: Bank | null;
}

const isZero = (text: string) => new Amount(text).count === 0n;

export function Funder({ account: { funder, opening, lines, owes } }: { account: Account }) {
  const title = useNameOf()(funder);
  const debt = new Amount(owes);
  return (
    <Card title={title}>
      <Figure
        label={t(debt.count < 0n ? "care.owed.credit" : "care.owed.debt")}
        value={format.amount(debt.count < 0n ? debt.negate() : debt)}
        note={isZero(opening) ? undefined : t("care.owed.opening", { amount: money(opening) })}
      />
      <LoadedList
        name={funder}
        title={title}
        rows={lines}
        columns={[
          {
            head: t("community.month"),
            text: ({ month }) => format.month(month),
            rank: ({ month }) => Date.parse(month),
          },
          {
            head: t("care.owed.item"),
            text: ({ item, law }) => t(`care.owed.item.${item}`, { law: law ?? "" }),
          },
          {
            head: t("arg.amount"),
            text: ({ amount }) => money(amount),
            rank: ({ amount }) => Number(new Amount(amount).count),
            figures: true,
          },
        ]}
      />
    </Card>
  );
}

function BankBalance({ bank }: { bank: Bank }) {
  const parts = BANK_PARTS.filter((part) => !isZero(bank[part]));
  const count = bank.unassigned.length;
  return (
    <Card title={t("care.owed.bank")}>
      <div class="amounts">
        <Facts
          items={[...parts, "balance" as const].map((part) => [
            t(`care.owed.bank.${part}`),
            money(bank[part]),
          ])}
        />
      </div>
      {count > 0 && <Notice tone="warn">{t("care.owed.unassigned", { count })}</Notice>}
    </Card>
  );
}

function Months() {
  const [typed, setTyped] = useState({ from: "", through: "" });
  const [range, setRange] = useState(typed);
  const run = () =>
    runCareJob<Report, object>("care-report", EVENTS, { options: { ...range, lang: language() } });
  return (
    <>
      <JobScreen run={run} inputs={[range]}>
        {({ job, signing }) => (
          <>
            {job.requests.length > 0 && (
              <Card>
                <p>{t("care.owed.earlier")}</p>
                <Recording
                  {...signing}
                  label={t("care.owed.earlier.sign")}
                  onAccepted={() => setRange({ ...range })}
                />
              </Card>
            )}
            {job.report?.funders.length === 0 && <p>{t("care.owed.none")}</p>}
            {job.report?.funders.map((account) => (
              <Funder key={account.funder} account={account} />
            ))}
            {job.report?.bank && <BankBalance bank={job.report.bank} />}
            <SaveFiles files={job.files} />
          </>
        )}
      </JobScreen>
      <Card title={t("care.period")}>
        <Form label={t("care.owed.show")} run={async () => setRange({ ...typed })}>
          {(["from", "through"] as const).map((end) => (
            <Field
              key={end}
              type="month"
              placeholder="2027-03"
              label={t("forms.optional", { label: t(`care.owed.${end}`) })}
              value={typed[end]}
              onValue={(month) => setTyped({ ...typed, [end]: month })}
            />
          ))}
        </Form>
      </Card>
    </>
  );
}

export function Owed({ standing }: Screen) {
  const title = titleOf({ contract: scheme().care, event: "owed" });
  return (
    <JobPage {...{ standing, title }} lead={t("care.owed.lead")}>
      <Months />
    </JobPage>
  );
}
