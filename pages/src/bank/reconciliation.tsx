/**
 * The one screen for statements: balances, waiting lines and assigned lines. Each decision becomes
 * an option of the job `bank-import`, whose preview is shown again; one signature records them all.
 */
import { useMemo, useState } from "preact/hooks";
import { layoutFor } from "../jobs/mapping";
import { type Options, suggested } from "../jobs/questions";
import { JobScreen, type Shown } from "../jobs/screen";
import { Files } from "../shell/controls";
import { Card, Notice } from "../shell/layout";
import { Receipt } from "../shell/receipt";
import { UpToDate } from "../shell/up-to-date";
import { t } from "../shell/words";
import { type Account, accountOf, type Booking, runImport } from "./booking";
import { Confirmation } from "./confirmation";
import type { Bank } from "./contract";
import { Decide, type Decision, optionsOf } from "./decisions";
import { Balances, ConflictCard, NotRecorded } from "./differences";
import { AssignedLines, DecidedLines, LedgerOnly, WaitingLines } from "./line-cards";
import { NamedSaid, useNaming } from "./payees";
import { type Line, type Report, waitingIn } from "./report";
import { Sharing, useSharing } from "./sharing";

/** `isCorrecting`: she has come for the assigned lines; with `party`, for those of that person. */
type Focus = { isCorrecting: boolean; party: string | undefined };

const UNDECIDED = { decisions: [] as Decision[], skipsGap: false, replaceFrom: "" };

function Remarks({ of, report }: { of: Bank; report: Report }) {
  const { notes, accounts, equal, kept } = report;
  const lines = notes.map(({ who, why }) => ({ text: who ? `${who}: ${why}` : why }));
  const tone = notes.every(({ kind }) => kind === "progress") ? "info" : "warn";
  return (
    <>
      {accounts.length > 0 && equal && kept.length === 0 && (
        <Notice tone="good" live="status">
          {t("community.equal")}
        </Notice>
      )}
      {lines.length > 0 && (
        <NamedSaid of={of} tone={tone} title={t("community.status_reports")} lines={lines} />
      )}
    </>
  );
}

interface WorkProps extends Focus {
  account: Account;
  files: File[];
  /** She has made a decision, so the notice about her last signature is out of date. */
  onChosen(): void;
  onSaved(position?: bigint): void;
}

/** Her decisions belong to the files and contracts, so it is mounted again for others. */
function Work(props: WorkProps) {
  const { account, files, isCorrecting, party, onSaved } = props;
  const [chosen, setChosen] = useState(UNDECIDED);
  const [declined, onDeclined] = useState(new Set<string>());
  const [opened, onOpen] = useState<Line>();
  const { decisions, skipsGap, replaceFrom } = chosen;
  const hasFiles = files.length > 0;
  const named = useNaming(account.of);
  function choose(change: Partial<typeof chosen>): void {
    setChosen({ ...chosen, ...change });
    onOpen(undefined);
    props.onChosen();
  }
  function without(lines: Line[]): Decision[] {
    const refs = new Set(lines.map(({ ref }) => ref));
    return decisions.filter(({ line }) => !refs.has(line.ref));
  }
  const onDecisions = (more: Decision[]) =>
    choose({ decisions: [...without(more.map(({ line }) => line)), ...more] });
  const onReplace = (day: string) => choose({ replaceFrom: day });
  const run = (reading: Options) =>
    runImport(account, files, reading, {
      ...optionsOf(decisions, skipsGap),
      "replace-from": replaceFrom,
    });
  /** The screen explains a report's own errors, with their remedies. */
  const linesOf = (job: Booking) =>
    named(job).filter(({ severity, place }) => !job.report || severity !== "error" || place);
  const decided = (
    <DecidedLines decisions={decisions} onDrop={(line) => choose({ decisions: without([line]) })} />
  );
  function preview(shown: Shown<Booking>) {
    const { report } = shown.job;
    if (report === undefined) return null;
    if (report.conflict) return <ConflictCard conflict={report.conflict} onReplace={onReplace} />;
    const cards = { account, onOpen, onDecisions };
    const assigned = (
      <AssignedLines {...cards} rows={report.correctable} isOpen={isCorrecting} party={party} />
    );
    return (
      <>
        <Balances
          report={report}
          isPreview={shown.job.requests.length > 0}
          onSkipGap={() => choose({ skipsGap: true })}
        />
        <Remarks of={account.of} report={report} />
        <Confirmation
          {...shown}
          {...chosen}
          {...{ account, report, hasFiles, onSaved }}
          onKeepGap={() => choose({ skipsGap: false })}
        />
        {!shown.isDone && (
          <>
            {isCorrecting && assigned}
            <WaitingLines {...cards} rows={waitingIn(report)} {...{ declined, onDeclined }} />
            <NotRecorded rows={report.not_recorded} onReplace={onReplace} />
            <LedgerOnly {...cards} rows={report.ledger_only} />
            {decided}
            {!isCorrecting && assigned}
          </>
        )}
      </>
    );
  }
  const form = opened && (
    <Decide
      account={account}
      line={opened}
      onDecision={(decision) => onDecisions([decision])}
      onCancel={() => onOpen(undefined)}
    />
  );
  return (
    <JobScreen
      {...{ files, run, linesOf }}
      layout={{ ...layoutFor("statements", account.of.name), lasting: ["dates"] }}
      inputs={[chosen]}
      questionsOf={({ findings }) => suggested(findings, ["dates"])}
      // Other columns or dates give the lines other references.
      onReread={() => choose(UNDECIDED)}
      whenFaulty={() => decided}
    >
      {(shown) => form ?? preview(shown)}
    </JobScreen>
  );
}

/** A party that only orders finds here the rejected orders that are hers to withdraw. */
export function Reconciliation({ of, ...focus }: Focus & { of: Bank }) {
  type State = { files: File[]; saved?: { position: bigint | undefined } };
  const [{ files, saved }, setState] = useState<State>({ files: [] });
  const [round, setRound] = useState(0);
  const [others, setOthers] = useSharing(of.name);
  const account = useMemo(() => others && accountOf(of, others), [others, files]);
  function onSaved(position?: bigint): void {
    setState({ files: [], saved: { position } });
    setRound(round + 1);
  }
  const onChosen = () => setState({ files });
  const contracts = of.mayBook ? [of.name, ...(others ?? [])] : [];
  return (
    <>
      {saved && (
        <Notice key={saved} tone="good" focus>
          <p>{t("bank.statement.saved")}</p>
          {saved.position !== undefined && <Receipt position={saved.position} />}
        </Notice>
      )}
      {of.mayBook && (
        <Card>
          <Files
            key={round}
            multiple
            label={t("community.statement")}
            hint={t("community.statement.hint")}
            onFiles={(chosen) => setState({ files: chosen })}
          />
          <Sharing of={of} value={others ?? []} onValue={setOthers} />
        </Card>
      )}
      <UpToDate works={contracts.map((contract) => ({ contract, event: "bank_record" }))}>
        {account && <Work key={account} {...focus} {...{ account, files, onChosen, onSaved }} />}
      </UpToDate>
    </>
  );
}
