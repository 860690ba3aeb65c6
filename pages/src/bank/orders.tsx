/** The preview of direct debits or transfers, which are ordered in the ledger before their file. */

import { Amount, type Done } from "concordat";
import { useState } from "preact/hooks";
import { Unbilled } from "../community/unbilled";
import { Fold, money } from "../jobs/parts";
import { JobResult, type Shown } from "../jobs/screen";
import { Recording } from "../outbox/recording";
import { BackLink } from "../shell/back";
import { Action, Choice, Field } from "../shell/controls";
import { useDraft } from "../shell/drafts";
import * as format from "../shell/format";
import { Card, Columns, Figure, Notice, Page, Totals } from "../shell/layout";
import { LoadedList } from "../shell/list";
import { Loaded, useLoad } from "../shell/load";
import { knownName, useNames } from "../shell/names";
import { UpToDate } from "../shell/up-to-date";
import { t } from "../shell/words";
import { DayField } from "../values/day-field";
import { type Bank, bankHref, type Way } from "./contract";
import { noteOrdered } from "./download";
import { dueOf, type Proposal } from "./due";
import {
  type Export,
  exportOf,
  loweringsOf,
  type Planned,
  preparesOrders,
  type Report,
} from "./export";
import { sumOf } from "./files";
import { usePeople } from "./list";
import { Holder, NamedSaid, PayeeAccount, Reason, useNaming } from "./payees";

type Line = { who: string; name?: string; amount: string };
type Settings = Record<"due" | "text" | "edition", string>;

const nameColumn = (of: Bank) => ({
  head: t("arg.name"),
  text: ({ who, name = "" }: Line) => {
    const listed = knownName(who, of.name);
    return listed === who ? `${name} ${who}` : listed;
  },
  cell: (line: Line) => <Holder of={of} {...line} />,
});

const amountColumn = () => ({
  head: t("community.amount"),
  text: ({ amount }: Line) => money(amount),
  rank: ({ amount }: Line) => Number.parseFloat(amount),
  figures: true,
});

function Orders({ of, orders }: { of: Bank; orders: Planned["orders"] }) {
  return (
    <Card title={t("bank.orders")}>
      <LoadedList<Planned["orders"][number]>
        name="orders"
        title={t("bank.orders")}
        rows={orders}
        columns={[
          nameColumn(of),
          {
            head: "IBAN",
            text: ({ iban = "" }) => iban,
            cell: (order) => <PayeeAccount of={of} {...order} />,
          },
          amountColumn(),
        ]}
      />
    </Card>
  );
}

type Release = (who: string) => void;

function Left({ of, left, onRelease }: { of: Bank; left: Report["left"]; onRelease: Release }) {
  const reason = (one: Report["left"][number]) => (
    <div class="bank-reason">
      <Reason {...one} />{" "}
      {["held", "lapsed", "unbooked", "accepted", "lost"].includes(one.cause ?? "") && (
        <Action label={t("bank.release")} run={async () => onRelease(one.who)} />
      )}
    </div>
  );
  return (
    <Card title={t("community.not_ordered")}>
      <LoadedList
        name="left"
        title={t("community.not_ordered")}
        rows={left}
        columns={[nameColumn(of), { head: t("community.why"), cell: reason }, amountColumn()]}
      />
    </Card>
  );
}

export function DayWarning({ proposal, due }: { proposal: Proposal; due: string }) {
  const { announced } = proposal;
  if (announced === undefined || due === announced) return null;
  const days = { announced: format.day(announced), day: format.day(due) };
  if (due === proposal.due) return <p class="hint">{t("bank.day.moved", days)}</p>;
  return (
    <Notice tone="warn" live="status">
      {t("bank.day.other", days)}
    </Notice>
  );
}

/** These come first, or a long list would hide them. */
const needsCheck = ({ previous_iban, shared_with }: Planned["orders"][number]) =>
  previous_iban !== undefined || shared_with !== undefined;

interface SigningProps extends Shown<Export> {
  of: Bank;
  way: Way;
  proposal: Proposal;
  settings: Settings;
  report: Report;
}

export function Signing(props: SigningProps) {
  const { of, way, proposal, report } = props;
  const { batches } = report;
  const nameOf = useNames(of.name);
  const uploadFrom = batches[0]?.upload_from;
  const lowerings = loweringsOf(props.job);
  const withoutOrders = lowerings.length > 0 ? "bank.lowering.record" : "bank.set_off.record";
  /** The file's page shows what the ledger has recorded. */
  function openFile(answers: Done[]): void {
    const [name, last] = [batches[0]?.batch, answers.at(-1)];
    if (name === undefined || last === undefined) return;
    noteOrdered(of, name, { ...props.settings, position: last.position, uploadFrom });
    location.hash = bankHref(of, "file", name);
  }
  return (
    <Card>
      {batches.length === 0 && (
        <p role="status">
          {t("community.order.none")}{" "}
          {!of.isByParty &&
            way === "collect" &&
            report.due < proposal.due &&
            proposal.orders !== 0 &&
            t("bank.day.not_due", { day: format.day(proposal.due) })}
        </p>
      )}
      {batches.length > 0 && <DayWarning proposal={proposal} due={report.due} />}
      {report.set_off?.map(({ who, payer, amount, no }) => (
        <p key={`${who} ${no}`}>
          {t("bank.set_off", { name: nameOf(payer ?? who), amount: money(amount) })}
        </p>
      ))}
      {lowerings.map(({ contract, args: { ref } }) => (
        <p key={`${contract} ${ref}`}>{t("bank.lowering", { ref, contract })}</p>
      ))}
      {uploadFrom && <p>{t("bank.upload_from", { day: format.day(uploadFrom) })}</p>}
      <Recording
        {...props.signing}
        label={t(batches.length > 0 ? "community.order" : withoutOrders)}
        isNeeded={preparesOrders}
        onAccepted={openFile}
      />
    </Card>
  );
}

export function Figures({ of, way, report }: { of: Bank; way: Way; report: Report }) {
  const total = (amounts: string[]) => format.amount(sumOf(amounts.map((one) => new Amount(one))));
  const count = report.batches.reduce((count, { orders }) => count + orders.length, 0);
  return (
    <Totals>
      <Figure
        label={t("bank.total")}
        value={total(report.batches.map(({ sum }) => sum))}
        note={t(`bank.count.${way}`, { count, number: format.number(count) })}
      />
      <Figure label={t("community.day")} value={format.day(report.due)} />
      {report.left.length > 0 && (
        <Figure
          label={t("community.not_ordered")}
          value={total(report.left.map(({ amount }) => amount))}
        />
      )}
      {report.account && (
        <div class="figure">
          <span>{t("bank.own")}</span>
          <PayeeAccount of={of} iban={report.account} previous_iban={report.previous_account} />
        </div>
      )}
    </Totals>
  );
}

function SettingsForm(props: { value: Settings; onValue(value: Settings): void; run(): void }) {
  const { value } = props;
  const field = (name: keyof Settings) => ({
    value: value[name],
    onValue: (typed: string) => props.onValue({ ...value, [name]: typed }),
  });
  return (
    <Card>
      <form
        onSubmit={(event) => {
          event.preventDefault();
          props.run();
        }}
      >
        <DayField
          required
          label={t("community.due")}
          hint={t("community.due.hint")}
          {...field("due")}
        />
        <Fold title={t("community.more")}>
          <Field label={t("community.text")} maxLength={70} {...field("text")} />
          <Choice
            label={t("community.edition")}
            options={[
              ["2019", "2019 (pain.008.001.08, pain.001.001.09)"],
              ["2009", "2009 (pain.008.001.02, pain.001.001.03)"],
            ]}
            {...field("edition")}
          />
        </Fold>
        <div class="buttons">
          <button type="submit">{t("community.orders.look")}</button>
        </div>
      </form>
    </Card>
  );
}

interface PreviewProps {
  of: Bank;
  way: Way;
  proposal: Proposal;
  related: string[] | undefined;
}

export function Preview({ of, way, proposal, related }: PreviewProps) {
  // The day is not kept: the next file is for other invoices.
  const draft = useDraft<Omit<Settings, "due">>(["orders", of.name, way]);
  const [typed, setTyped] = useState<Settings>({
    text: "",
    edition: "2019",
    ...draft.edits,
    due: proposal.due,
  });
  const [asked, setAsked] = useState({ settings: typed, released: [] as string[] });
  const { settings, released } = asked;
  const options = { ...settings, only: way };
  const load = useLoad(() => exportOf(of, { options, released, related }), [asked]);
  function ask(released: string[]): void {
    draft.edit({ text: typed.text, edition: typed.edition });
    setAsked({ settings: typed, released });
  }
  const report = typed === settings ? load.value?.report : undefined;
  const orders = report?.batches.flatMap((batch) => batch.orders) ?? [];
  const linesOf = useNaming(
    of,
    new Map(of.isByParty ? orders.map(({ who, name }) => [who, name]) : []),
  );
  return (
    <>
      {report && <Figures of={of} way={way} report={report} />}
      <Columns>
        <div>
          {typed === settings ? (
            <JobResult {...{ load, linesOf }}>
              {(shown) =>
                report && <Signing {...shown} {...{ of, way, proposal, settings, report }} />
              }
            </JobResult>
          ) : (
            <Notice tone="info">{t("bank.preview.outdated")}</Notice>
          )}
        </div>
        <div>
          <SettingsForm value={typed} onValue={setTyped} run={() => ask([])} />
        </div>
      </Columns>
      {report && report.left.length > 0 && (
        <Left of={of} left={report.left} onRelease={(who) => ask([...released, who])} />
      )}
      {orders.length > 0 && (
        <Orders of={of} orders={orders.toSorted((a, b) => +needsCheck(b) - +needsCheck(a))} />
      )}
    </>
  );
}

function Proposed({ of, way }: Pick<PreviewProps, "of" | "way">) {
  return (
    <Loaded load={useLoad(() => dueOf(of), [])} waiting={t("shell.working")}>
      {(due) => {
        const proposal = due?.[way];
        return proposal ? (
          <Preview {...{ of, way, proposal }} related={due.related} />
        ) : (
          <NamedSaid
            of={of}
            tone="bad"
            title={t("community.faults")}
            lines={due?.findings ?? [{ text: t("problem.no_desk") }]}
          />
        );
      }}
    </Loaded>
  );
}

export function OrderingPage({ of, way }: { of: Bank; way: Way }) {
  const { hasList, field } = usePeople(of);
  return (
    <Page title={t(`bank.do.${way}`)} lead={of.title()}>
      <Unbilled contract={of.name} isDebit={way === "collect"} />
      <UpToDate works={[{ contract: of.name, event: "bank_order" }]}>
        {field}
        {hasList && <Proposed {...{ of, way }} />}
      </UpToDate>
      <BackLink href={bankHref(of)} />
    </Page>
  );
}
