/** The entries that wait to be booked, and the bookings that can be corrected. They need no file. */
import { useState } from "preact/hooks";
import { NOTHING } from "../jobs/parts";
import { BackLink } from "../shell/back";
import { Card, Figure, Notice } from "../shell/layout";
import { Incomplete, Loaded, useLive, useLoad } from "../shell/load";
import { translateText } from "../shell/messages";
import { PersonLink } from "../shell/names";
import { t, UserError } from "../shell/words";
import {
  type Account,
  accountOf,
  type Booking,
  type Entry,
  failureOf,
  isOf,
  type Report,
  runImport,
  type Unmatched,
} from "./booking";
import { decidedMeanwhile } from "./claims";
import { type Bank, bankHref } from "./contract";
import { Decide, type Decision, isBooked, optionsOf } from "./decisions";
import { About, Bookings, Signing, Unbooked } from "./entry-tables";
import { NamedSaid } from "./payees";
import { Rejections, Unsettled } from "./rejections";
import { savedSharing } from "./sharing";
import { entryFigures, waitingOf } from "./waiting";
import { billsOf, partsOf } from "./who";

type Props = { of: Bank };
type Result = { job: Booking; report: Report };

/** An entry is matched again only with all the contracts of the import that kept it. */
async function sharedAccountOf({ of }: Props): Promise<Account> {
  const [saved, { entries }] = await Promise.all([savedSharing(of.name), waitingOf(of)]);
  const all = new Set([...saved, ...entries.flatMap(({ contracts }) => contracts)]);
  all.delete(of.name);
  return accountOf(of, [...all]);
}

async function resultOf(account: Account, options?: Record<string, string>): Promise<Result> {
  const job = await runImport(account, options);
  if (job.report) return { job, report: job.report };
  throw failureOf(job.findings);
}

/** Matching again drops the entries that are booked now, which changes no record of the ledger. */
function tidy(account: Account): void {
  void runImport(account)
    .then((job) => job.keep())
    .catch(() => undefined);
}

function EntryLink({ of, entry }: { of: Bank; entry: Entry }) {
  return (
    <a class="button" href={bankHref(of, "entry", entry.ref)}>
      {t(isBooked(entry) ? "bank.entry.correct" : "bank.entry.decide")}
      <About entry={entry} />
    </a>
  );
}

interface PreviewProps extends Result {
  account: Account;
  decisions: Decision[];
  onChanged(): Promise<void> | void;
  onDone?(): void;
}

function Preview(props: PreviewProps) {
  const { account, job, report } = props;
  function done(): void {
    tidy(account);
    props.onDone?.();
  }
  return (
    <>
      {job.findings.length > 0 && (
        <NamedSaid
          of={props.account.of}
          tone="warn"
          title={t("community.warnings")}
          lines={job.findings}
        />
      )}
      <Bookings
        account={account}
        name="booked"
        title={t("community.to_book")}
        rows={report.booked}
      />
      <Rejections
        account={account}
        rows={report.rejections.filter(({ state }) => state === "withdrawn")}
      />
      <Signing key={job} {...props} onDone={done} />
    </>
  );
}

/** For the totals of the page of bank files. */
export function EntryFigures({ of }: { of: Bank }) {
  const load = useLive(() => entryFigures(of), [of.name]);
  const figures = load.value;
  const kinds = of.mayBook ? (["unbooked", "failed"] as const) : (["failed"] as const);
  return (
    <>
      {kinds.map((kind) => (
        <Figure
          key={kind}
          label={t(kind === "failed" ? "bank.failed.to_follow_up" : "bank.unbooked")}
          value={figures?.[kind].sum ?? (load.state === "loading" ? "…" : NOTHING)}
          note={
            figures?.[kind].count
              ? t("bank.entry.count", { count: figures[kind].count })
              : undefined
          }
        />
      ))}
      <Incomplete load={load} />
    </>
  );
}

/** On the page of bank files. Matching runs only if something waits for it. */
export function WaitingEntries(props: Props) {
  const { of } = props;
  const load = useLoad(async () => {
    const [account, waiting] = await Promise.all([sharedAccountOf(props), waitingOf(of)]);
    const withdraws = of.mayOrder && waiting.rejections.some(({ state }) => state === "open");
    const result = waiting.entries.length > 0 || withdraws ? await resultOf(account) : undefined;
    // A tab may have closed between a booking and `tidy`, or a command may have made the booking.
    if (result && result.report.kept.length < waiting.entries.length) await result.job.keep();
    return { account, result };
  }, [of.name]);
  return (
    <Loaded load={load}>
      {({ account, result }) => (
        <>
          {result && result.job.requests.length > 0 && (
            <Card title={t("bank.entry.ready")}>
              <Preview {...result} account={account} decisions={[]} onChanged={load.again} />
            </Card>
          )}
          {result && result.report.kept.length > 0 && (
            <Card title={t("bank.unbooked")}>
              <Unbooked
                account={account}
                name="unbooked"
                title={t("bank.unbooked")}
                rows={result.report.kept}
                action={(entry) => <EntryLink of={of} entry={entry} />}
              />
            </Card>
          )}
          <Unsettled account={account} />
        </>
      )}
    </Loaded>
  );
}

/** Throws UserError unless the decision has the effect that the visitor expects. */
async function tryDecision(account: Account, decision: Decision): Promise<Result> {
  const { entry } = decision;
  const result = await resultOf(account, { ...optionsOf([decision]), own: entry.account ?? "" });
  const { left, kept, superfluous, not_skipped: notSkipped } = result.report;
  const still = [...left, ...kept].find(({ ref }) => ref === entry.ref);
  if (still) throw new UserError(translateText(still.cause ?? still.why ?? ""));
  if ([...superfluous, ...notSkipped].includes(entry.ref)) {
    throw isBooked(entry) ? new UserError(t("bank.entry.unchanged")) : decidedMeanwhile();
  }
  // A decision without a booking has nothing to sign, and its button says that it applies at once.
  if (!result.report.booked.some(({ ref }) => isOf(entry.ref, ref))) await result.job.keep();
  return result;
}

function EntryDecision({ account, entry }: { account: Account; entry: Unmatched }) {
  const [tried, setTried] = useState<Result & { decisions: [Decision] }>();
  const [isDone, setDone] = useState(false);
  const back = <BackLink href={bankHref(account.of, ...(isBooked(entry) ? ["bookings"] : []))} />;
  async function run(decision: Decision): Promise<void> {
    const result = await tryDecision(account, decision);
    setTried({ ...result, decisions: [decision] });
    setDone(!result.report.booked.some(({ ref }) => isOf(entry.ref, ref)));
  }
  const books = tried?.report.booked.some(({ ref }) => isOf(entry.ref, ref));
  return (
    <>
      <div hidden={tried !== undefined}>
        <Decide account={account} entry={entry} run={run} beside={back} />
      </div>
      {tried && !books && (
        <Notice tone="good" focus>
          <p>{t("bank.entry.left_out")}</p>
        </Notice>
      )}
      {books && !isDone && (
        <Notice tone="info" focus>
          <p>{t("bank.entry.check")}</p>
        </Notice>
      )}
      {tried && books && (
        <Preview
          {...tried}
          account={account}
          onChanged={() => run(...tried.decisions)}
          onDone={() => setDone(true)}
        />
      )}
      {tried && (
        <div class="buttons">
          {!isDone && (
            <button type="button" onClick={() => setTried(undefined)}>
              {t("bank.entry.change")}
            </button>
          )}
          {back}
        </div>
      )}
    </>
  );
}

function useEntries(props: Props) {
  return useLoad(async () => {
    const account = await sharedAccountOf(props);
    return { account, ...(await resultOf(account)) };
  }, [props.of.name]);
}

/** `reference` is that of a waiting entry, or of any booking of a payment. */
export function OneEntry({ reference, ...props }: Props & { reference: string }) {
  return (
    <Card>
      <Loaded load={useEntries(props)}>
        {({ account, report: { kept, correctable } }) => {
          const entry =
            [...kept, ...correctable].find(({ ref }) => ref === reference) ??
            correctable.find(({ shares }) => shares?.some(({ ref }) => ref === reference));
          if (entry) return <EntryDecision account={account} entry={entry} />;
          return (
            <>
              <p>{t("bank.entry.gone")}</p>
              <BackLink href={bankHref(props.of)} />
            </>
          );
        }}
      </Loaded>
    </Card>
  );
}

/** With `party`, only hers. */
export function RecentBookings({ party, ...props }: Props & { party?: string }) {
  const { of } = props;
  const bills = useLoad(() => billsOf(of, party ? [party] : []), [of.name, party]);
  const hers = [party, ...(bills.value ?? []).map(({ id }) => id)];
  return (
    <Card>
      <p class="hint">{t("bank.bookings.hint")}</p>
      {party && (
        <h2>
          <PersonLink contract={of.name} party={party} />
        </h2>
      )}
      <Incomplete load={bills} />
      <Loaded load={useEntries(props)}>
        {({ account, report }) => {
          const isHers = ({ who = "" }: Entry) => hers.includes(partsOf(account, who)[1]);
          const rows = report.correctable.filter(({ shares }) => !party || shares?.some(isHers));
          if (rows.length === 0) return <p>{t("bank.bookings.none")}</p>;
          return (
            <Bookings
              {...{ account, rows }}
              name="bookings"
              title={t("bank.bookings")}
              action={(entry) => <EntryLink of={of} entry={entry} />}
            />
          );
        }}
      </Loaded>
    </Card>
  );
}
