/** What an import would record, and the one button that signs all of it. */
import type { Shown } from "../jobs/screen";
import { Recording } from "../outbox/recording";
import { Action } from "../shell/controls";
import * as format from "../shell/format";
import { Card, Notice } from "../shell/layout";
import { Loaded, useLoad } from "../shell/load";
import { t } from "../shell/words";
import { type Account, type Booking, recordsLines } from "./booking";
import { CurrencyEffects, currencyEffectsOf } from "./currency";
import type { Decision } from "./decisions";
import { Lines, Steps } from "./lines";
import { Rejections } from "./rejections";
import { isOf, type Report } from "./report";

interface Props extends Shown<Booking> {
  account: Account;
  report: Report;
  decisions: Decision[];
  hasFiles: boolean;
  skipsGap: boolean;
  replaceFrom: string;
  onKeepGap(): void;
  /** `position` is that of the last record, if there is one. */
  onSaved(position?: bigint): void;
}

function Signing({ account, job, signing, onSaved }: Props) {
  const tryBookings = () => currencyEffectsOf(account.of, job);
  const load = useLoad(async () => {
    const effects = await tryBookings();
    const isCurrent = async () =>
      (await job.isCurrent()) && JSON.stringify(await tryBookings()) === JSON.stringify(effects);
    return { ...job, effects, isCurrent };
  }, []);
  function onDone(): void {
    job.keepRecorded().catch(() => undefined); // `keep` has stored all that cannot be had again
    signing.onDone();
  }
  return (
    <Loaded load={load}>
      {(tried) => (
        <>
          <CurrencyEffects of={account.of} {...tried.effects} />
          <Recording
            {...signing}
            job={tried}
            label={t("community.book")}
            isNeeded={recordsLines}
            // Keeping comes first: if the tab closes in between, no line waits without its texts.
            onConfirmed={job.keep}
            onDone={onDone}
            onAccepted={(answers) => onSaved(answers.at(-1)?.position)}
          />
        </>
      )}
    </Loaded>
  );
}

/** Files may bring what no record has: a bank's acceptance, or the texts of lines that wait. */
function Keeping({ job, report, signing, onSaved }: Props) {
  async function save(): Promise<void> {
    await job.keep();
    signing.onDone();
    onSaved();
  }
  if (report.left.length + report.reports === 0) return <p>{t("bank.statement.unchanged")}</p>;
  return (
    <>
      <p>{t("bank.statement.keep.hint")}</p>
      <div class="buttons">
        <Action kind="primary" label={t("bank.statement.keep")} run={save} />
      </div>
    </>
  );
}

function Counts({ report }: { report: Report }) {
  const counts = (["recorded", "there", "pending", "before_floor"] as const)
    .filter((name) => report[name] > 0)
    .map((name) => t(`bank.statement.${name}`, { number: format.number(report[name]) }));
  return counts.length > 0 ? <p>{counts.join(" ")}</p> : null;
}

export function Confirmation(props: Props) {
  const { account, job, report, decisions, hasFiles, skipsGap } = props;
  const isDecided = decisions.length > 0 || skipsGap || props.replaceFrom !== "";
  const isSigned = job.requests.length > 0;
  if (!isSigned && !hasFiles && !isDecided) return null;
  const undone = report.booked.filter(({ what }) => what === "undone");
  const isOvertaken = decisions.some(
    ({ line }) => line.why && undone.some(({ ref }) => isOf(line.ref, ref)),
  );
  const [title, struck] = [t("community.to_book"), t("bank.statement.struck")];
  return (
    <Card title={title}>
      {isDecided && isSigned && (
        <Notice tone={isOvertaken ? "warn" : "info"} focus={!isOvertaken} live="status">
          <p>{t(isOvertaken ? "bank.entry.meanwhile" : "bank.entry.check")}</p>
        </Notice>
      )}
      <Counts report={report} />
      {skipsGap && (
        <p>
          {t("bank.gap.skipping")}{" "}
          <button type="button" onClick={props.onKeepGap}>
            {t("bank.entry.drop")}
          </button>
        </p>
      )}
      <Rejections account={account} rows={report.rejections} />
      <Steps {...{ account, title }} name="steps" rows={[...report.booked, ...report.set_aside]} />
      {report.struck.length > 0 && <h3>{struck}</h3>}
      <Lines name="struck" title={struck} rows={report.struck} />
      {isSigned ? <Signing {...props} /> : <Keeping {...props} />}
    </Card>
  );
}
