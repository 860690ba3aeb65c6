/** The bank's statements: their totals, what needs a decision, and what would be booked. */

import { Amount } from "concordat";
import type { ComponentChildren } from "preact";
import { useLayoutEffect, useMemo, useRef, useState } from "preact/hooks";
import { layoutFor } from "../jobs/mapping";
import { Fold, money } from "../jobs/parts";
import { type Options, suggested } from "../jobs/questions";
import { JobScreen, type Shown } from "../jobs/screen";
import { Action as Button, Files } from "../shell/controls";
import * as format from "../shell/format";
import { Card, Figure, Notice, Totals } from "../shell/layout";
import { Loaded, useLoad } from "../shell/load";
import { t } from "../shell/words";
import {
  type Account,
  accountOf,
  type Booking,
  type Report,
  runImport,
  type Unmatched,
} from "./booking";
import { type Bank, bankHref } from "./contract";
import { Decide, type Decision, isBooked, optionsOf } from "./decisions";
import { About, Bookings, Signing, Unbooked } from "./entry-tables";
import { NamedSaid, useNaming } from "./payees";
import { Rejections } from "./rejections";
import { Sharing, useSharing } from "./sharing";

function Sums({ report }: { report: Report }) {
  const { bank, ledger, skipped, equal, there } = report;
  const { cancelled, balance_difference: difference } = report;
  const isZero = (amount: string) => new Amount(amount).equals("0 EUR");
  const sums = { bank: money(bank.net), ledger: money(ledger.net), skipped: money(skipped) };
  return (
    <>
      <Totals>
        <Figure label={t("bank.statement.in")} value={money(bank.in)} />
        <Figure label={t("bank.statement.out")} value={money(bank.out)} />
        <Figure
          label={t("bank.statement.bookings")}
          value={format.number(report.booked.length)}
          note={there > 0 ? t("community.booked.there", { count: there }) : undefined}
        />
        <Figure label={t("bank.statement.undecided")} value={format.number(report.left.length)} />
      </Totals>
      <Notice tone={equal ? "good" : "warn"} live="status">
        <p>
          {t(equal ? "community.equal" : "community.unequal")} {t("community.sums", sums)}
        </p>
        {equal && !report.movements_agree && <p>{t("bank.statement.others")}</p>}
        {!isZero(cancelled) && <p>{t("community.cancelled", { amount: money(cancelled) })}</p>}
        {equal && !isZero(difference) && (
          <p>{t("community.balances_differ", { amount: money(difference) })}</p>
        )}
      </Notice>
    </>
  );
}

function Remarks({ of, report: { notes } }: { of: Bank; report: Report }) {
  const lines = notes.map(({ who, why }) => ({ text: who ? `${who}: ${why}` : why }));
  const tone = notes.every(({ kind }) => kind === "progress") ? "info" : "warn";
  if (lines.length === 0) return null;
  return <NamedSaid of={of} tone={tone} title={t("community.status_reports")} lines={lines} />;
}

type Action = (entry: Unmatched) => ComponentChildren;

/** What is no news: earlier bookings of these entries, and those that were left out. */
function Earlier({
  account,
  report,
  action,
}: {
  account: Account;
  report: Report;
  action: Action;
}) {
  const { correctable, left_out: leftOut } = report;
  const [booked, out] = [t("bank.statement.correctable"), t("bank.statement.left_out")];
  if (correctable.length + leftOut.length === 0) return null;
  return (
    <Card>
      {correctable.length > 0 && (
        <Fold title={booked}>
          <Bookings {...{ account, action }} name="earlier" title={booked} rows={correctable} />
        </Fold>
      )}
      {leftOut.length > 0 && (
        <Fold title={out}>
          <Unbooked {...{ account, action }} name="out" title={out} rows={leftOut} withoutWhy />
        </Fold>
      )}
    </Card>
  );
}

/** For a statement that has nothing to sign. */
function Keeping({ job, isDone, signing }: Shown<Booking>) {
  if (isDone) {
    return (
      <Notice tone="good" focus>
        {t("bank.statement.kept")}
      </Notice>
    );
  }
  return (
    <Card>
      <p>{t("bank.statement.keep.hint")}</p>
      <div class="buttons">
        <Button
          kind="primary"
          label={t("bank.statement.keep")}
          run={() => job.keep().then(signing.onDone)}
        />
      </div>
    </Card>
  );
}

interface PreviewProps extends Shown<Booking> {
  account: Account;
  decisions: Decision[];
  action: Action;
}

function Preview(props: PreviewProps) {
  const { account, job, isDone, decisions, action } = props;
  const { report } = job;
  if (report === undefined) return null;
  const titles = {
    left: t("bank.statement.undecided"),
    booked: t("bank.statement.bookings"),
    strays: t("community.ledger_only"),
  };
  const isLeft = ({ ref }: Unmatched) => report.left.some((one) => one.ref === ref);
  const decided = decisions.map(({ entry }) => entry).filter((entry) => !isLeft(entry));
  const waiting = report.left.length + report.kept.length;
  // An acceptance books nothing, but a later import must know it.
  const hasNews =
    report.left.length + report.rejections.length + report.reports + decisions.length > 0;
  return (
    <>
      {report.statements > 0 && <Sums report={report} />}
      <Remarks of={account.of} report={report} />
      {job.requests.length === 0 && hasNews && <Keeping {...props} />}
      {report.left.length > 0 && !isDone && (
        <Card title={titles.left}>
          <p class="hint">{t("bank.statement.undecided.hint")}</p>
          <Unbooked {...{ account, action }} name="left" title={titles.left} rows={report.left} />
        </Card>
      )}
      {report.booked.length + report.rejections.length > 0 && (
        <Card title={report.booked.length > 0 ? titles.booked : t("community.rejected")}>
          <Signing {...props.signing} {...{ account, report, decisions }} />
          <Rejections account={account} rows={report.rejections} />
          <Bookings account={account} name="booked" title={titles.booked} rows={report.booked} />
        </Card>
      )}
      {report.ledger_only.length > 0 && (
        <Card title={titles.strays}>
          <Bookings
            account={account}
            name="strays"
            title={titles.strays}
            rows={report.ledger_only}
          />
        </Card>
      )}
      {decided.length > 0 && !isDone && (
        <Decided account={account} rows={decided} action={action} />
      )}
      {!isDone && <Earlier {...{ account, report, action }} />}
      {(isDone ? waiting : report.kept.length) > 0 && (
        <p>
          <a href={bankHref(account.of)}>
            {t("bank.task.unbooked", { count: isDone ? waiting : report.kept.length })}
          </a>
        </p>
      )}
    </>
  );
}

/** So that a decision can be changed before it is signed. */
function Decided(props: { account: Account; rows: Unmatched[]; action: Action }) {
  const title = t("bank.statement.decided");
  return (
    <Card title={title}>
      <Unbooked {...props} name="decided" title={title} withoutWhy />
    </Card>
  );
}

/** It replaces the preview, and with it the button that was pressed. */
function Deciding(props: Omit<Parameters<typeof Decide>[0], "beside"> & { onCancel(): void }) {
  const box = useRef<HTMLDivElement>(null);
  useLayoutEffect(() => box.current?.querySelector("select")?.focus(), []);
  const cancel = (
    <button type="button" onClick={props.onCancel}>
      {t("bank.entry.later")}
    </button>
  );
  return (
    <Card title={t("bank.entry.title")}>
      <div ref={box}>
        <Decide {...props} beside={cancel} />
      </div>
    </Card>
  );
}

interface CheckProps {
  account: Account;
  files: File[];
  /** Gets the contracts that may use the account too. */
  onOffer(contracts: string[]): void;
}

function Check({ account, files, onOffer }: CheckProps) {
  const [decisions, setDecisions] = useState<Decision[]>([]);
  const [deciding, setDeciding] = useState<Unmatched>();
  const linesOf = useNaming(account.of);
  async function run(options: Options): Promise<Booking> {
    const job = await runImport(account, { ...options, ...optionsOf(decisions) }, files);
    if (job.report) onOffer([...job.report.other_contracts, ...account.others]);
    return job;
  }
  /** Other columns or dates give the entries other references. */
  function onReread(): void {
    setDecisions([]);
    setDeciding(undefined);
  }
  function decide(decision: Decision): undefined {
    const others = decisions.filter(({ entry }) => entry.ref !== decision.entry.ref);
    setDecisions([...others, decision]);
    setDeciding(undefined);
  }
  const action: Action = (entry) => (
    <button type="button" onClick={() => setDeciding(entry)}>
      {t(isBooked(entry) ? "bank.entry.correct" : "bank.entry.decide")}
      <About entry={entry} />
    </button>
  );
  const form = deciding && (
    <Deciding
      account={account}
      entry={deciding}
      run={decide}
      onCancel={() => setDeciding(undefined)}
    />
  );
  const decided = decisions.map(({ entry }) => entry);
  return (
    <JobScreen
      {...{ files, run, linesOf, onReread }}
      layout={{ ...layoutFor("statements", account.of.name), lasting: ["dates"] }}
      inputs={[decisions]}
      questionsOf={({ findings }) => suggested(findings, ["dates"])}
      whenFaulty={() =>
        form ?? (decided.length > 0 && <Decided {...{ account, action }} rows={decided} />)
      }
    >
      {(shown) => form ?? <Preview {...shown} {...{ account, decisions, action }} />}
    </JobScreen>
  );
}

export function Statements({ of }: { of: Bank }) {
  const [files, setFiles] = useState<File[]>([]);
  const [others, setOthers] = useSharing(of.name);
  const [offered, setOffered] = useState<string[]>([]);
  const load = useLoad(async () => others && accountOf(of, others), [others]);
  const key = useMemo(() => ({}), [files, load.value]);
  return (
    <>
      <Card>
        <Files
          multiple
          label={t("community.statement")}
          hint={t("community.statement.hint")}
          onFiles={setFiles}
        />
        <Sharing offered={offered} value={others ?? []} onValue={setOthers} />
      </Card>
      {files.length > 0 && (
        <Loaded load={load}>
          {(account) =>
            account && <Check key={key} account={account} files={files} onOffer={setOffered} />
          }
        </Loaded>
      )}
    </>
  );
}
