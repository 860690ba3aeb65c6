/** What a person is going to pay or get, as her own pages and documents state it. */
import { casesOf, hasFailed } from "../dues/answer";
import { Schedule } from "../dues/panel";
import { Card, Notice } from "../shell/layout";
import { Incomplete, useLive } from "../shell/load";
import { t } from "../shell/words";
import type { Office } from "../view/offices";

type Props = { office: Office; party: string };

function OpenCases({ office, party }: Props) {
  const load = useLive(() => casesOf(office.schema, party), [office.contract, party]);
  if (load.state === "ready" && hasFailed(load.value, office.schema, party)) {
    return <Notice tone="warn">{t("dues.reason.unavailable")}</Notice>;
  }
  // The ledger's own table on this page has those that are ordered, and her totals have the sum.
  const open = (load.value ?? [])
    .map((dues) => ({ ...dues, payments: dues.payments.filter(({ ordered }) => !ordered) }))
    .filter(({ payments }) => payments.length > 0);
  if (open.length === 0) return <Incomplete load={load} />;
  return (
    <Card title={t("dues.upcoming")}>
      {open.map((dues) => (
        <div key={dues.id}>
          <p class="dues-later">{dues.id === party ? office.title() : dues.id}</p>
          {dues.payments.map((payment, at) => (
            <Schedule key={at} dues={{ ...dues, payments: [payment] }} />
          ))}
        </div>
      ))}
    </Card>
  );
}

export const UPCOMING_PAYMENTS = {
  appliesTo: ({ office }: Props) => office.schema.events.some(({ name }) => name === "bank_order"),
  Main: OpenCases,
};
