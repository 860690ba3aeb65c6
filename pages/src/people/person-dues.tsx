/** What a person is going to pay or get, as her own pages and documents state it. */
import { ownsList } from "../directory/person";
import { casesOf, hasFailed } from "../dues/answer";
import { Schedule } from "../dues/panel";
import { Card } from "../shell/layout";
import { Incomplete, useLive } from "../shell/load";
import { t, UserError } from "../shell/words";
import type { Office } from "../view/offices";

type Props = { office: Office; party: string };

/** Staff of another institution get no answer here, which is no failure. They have no list here. */
async function readCases({ office, party }: Props) {
  const cases = await casesOf(office.schema, party);
  if (hasFailed(cases, office.schema, party) && (await ownsList(office.contract))) {
    throw new UserError(t("dues.reason.unavailable"));
  }
  return cases;
}

function OpenCases({ office, party }: Props) {
  const load = useLive(() => readCases({ office, party }), [office.contract, party]);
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
