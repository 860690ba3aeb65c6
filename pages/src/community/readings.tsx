/** The grid operator's files: read by the desk, looked at, and recorded with its key. */

import { useMemo, useState } from "preact/hooks";
import { hasStoredList } from "../directory/list";
import { filesOf, runJob } from "../jobs/job";
import { layoutFor } from "../jobs/mapping";
import { Fold, hasMeterNumbers, Lines, PointsField, usePoints } from "../jobs/parts";
import {
  Ask,
  meterFileQuestions,
  type Options,
  questionAbout,
  questionOf,
  suggested,
} from "../jobs/questions";
import { type Found, JobScreen, type Shown } from "../jobs/screen";
import { Recording } from "../outbox/recording";
import { href } from "../shell/address";
import { Command, Files } from "../shell/controls";
import { suggests } from "../shell/findings";
import * as format from "../shell/format";
import { Card, Facts, Notice } from "../shell/layout";
import { visit } from "../shell/visit";
import { t } from "../shell/words";
import { completeMeters } from "./complete-meters";
import type { Community } from "./contract";
import { withNames } from "./named-findings";
import {
  Allocated,
  checkReadings,
  isAllocation,
  Preview,
  quarterHoursOf,
  READING_ACTIONS,
  type ReadingsJob,
  Summary,
} from "./preview";
import { Unsettled } from "./unsettled";

const EXIT_FAULTS = 2;

/** The options that mark the files with the grid operator's shares, or with what sharing left. */
const SHARE_FILES = ["allocation-files", "rest-files"] as const;
type ShareFiles = Partial<Record<(typeof SHARE_FILES)[number], File[]>>;

/** The command takes patterns; each of these matches one file. */
function patternsOf(files: File[]): string {
  return files.map(({ name }) => name.replace(/[*?[\\]/g, "\\$&")).join("\n");
}

/** Where a job finds them, and so how its findings name them. */
const STORED_LISTS = ".lists/";

/** The answers about a layout, which the next file of the same grid operator needs too. */
const LASTING = ["unit", "stamped", "dates", "decimal", "zone", "step", "steps"];

function isFaulty({ exit, report }: Found<ReadingsJob>): boolean {
  return !report || exit === EXIT_FAULTS || (exit !== 0 && report.stopped === true);
}

async function readFiles(
  of: Community,
  options: Options,
  files: File[],
  points?: File,
): Promise<ReadingsJob> {
  const read = (stored: boolean): Promise<ReadingsJob> =>
    runJob(
      { name: "import-readings", actions: READING_ACTIONS, of, as: visit() },
      {
        options: { ...options, stored: stored ? "true" : "" },
        files: [...filesOf("meter", files), ...filesOf("points", [points])],
      },
    );
  const job = await read(!points && (await hasStoredList(of.name)));
  if (job.report || !job.findings.some(({ file }) => file?.startsWith(STORED_LISTS))) return job;
  // A stored list need not have meters, if the files name the members themselves.
  const without = await read(false);
  return suggests(without.findings, "points")
    ? { ...without, findings: [...job.findings, ...without.findings] }
    : without;
}

/** Nobody is asked about a meter that has its readings already. */
async function readLacking(of: Community, options: Options, files: File[], points?: File) {
  const job = await readFiles(of, options, files, points);
  const complete = await completeMeters(of, job.report);
  if (complete.length === 0) return job;
  const without = [options.without ?? [], complete].flat().join("\n");
  return readFiles(of, { ...options, without }, files, points);
}

function ToRecord({ of, job, signing, isDone }: Shown<ReadingsJob> & { of: Community }) {
  const { fresh, corrections } = quarterHoursOf(job);
  const onlyCorrects = fresh === 0 && corrections > 0;
  const month = job.report?.members.at(-1)?.month ?? "";
  if (job.events.length === 0) {
    return (
      <Notice tone={job.exit === 0 ? "good" : "warn"} live="status">
        <p>{t(job.exit === 0 ? "community.all_there" : "community.nothing")}</p>
      </Notice>
    );
  }
  return (
    <>
      {!isDone && <h3>{t("community.to_record")}</h3>}
      {isAllocation(job) ? (
        <Allocated {...job} />
      ) : (
        <Facts
          items={[
            [t("community.fresh"), format.number(fresh)],
            [t("community.corrections"), format.number(corrections)],
            [t("community.there"), format.number(job.report?.skipped ?? 0)],
          ]}
        />
      )}
      <Recording
        {...signing}
        label={t(onlyCorrects ? "community.record.corrections" : "community.record")}
      />
      {isDone && <Unsettled of={of} />}
      {isDone && (
        <p>
          <a class="button" href={href("community", of.name, "month", month)}>
            {t("community.to_month", { month: format.month(month) })}
          </a>
        </p>
      )}
    </>
  );
}

/** Answers belong to their files: give it those as its key. */
function Check(props: {
  of: Community;
  files: File[];
  points: File | undefined;
  /** Where the files have the grid operator's shares. */
  sharing: Options;
}) {
  const { of, files, points, sharing } = props;
  async function run(options: Options): Promise<ReadingsJob> {
    const job = await readLacking(of, { ...sharing, ...options }, files, points);
    checkReadings(job);
    return job;
  }
  function questionsOf(job: Found<ReadingsJob>) {
    const hasOwnShares =
      SHARE_FILES.some((option) => sharing[option]) || job.report?.allocation?.agrees === false;
    const shares = { ...questionAbout("shares", "operator"), isOffer: true };
    return [
      ...(isFaulty(job) ? meterFileQuestions(job.findings, job.report?.missing) : []),
      ...(hasOwnShares ? [shares] : []),
      ...suggested(job.findings, [questionAbout("ignore-allocation", "true"), "reason"]),
    ];
  }
  const linesOf = ({ findings }: ReadingsJob) => withNames(of, findings);
  const whenFaulty = ({ findings, report }: ReadingsJob) => (
    <>
      {!points && !hasMeterNumbers(of.name) && suggests(findings, "points") && (
        <Notice tone="info">{t("community.points.wanted")}</Notice>
      )}
      {report && <Preview of={of} report={report} />}
    </>
  );
  return (
    <JobScreen
      {...{ files, run, questionsOf, isFaulty, linesOf, whenFaulty }}
      layout={{ ...layoutFor("readings", of.name), files, lasting: LASTING }}
      inputs={[points]}
      notes={false}
    >
      {({ job, ...shown }) =>
        job.report && (
          <>
            <Summary report={job.report} isDone={shown.isDone || job.events.length === 0} />
            <ToRecord {...{ of, job }} {...shown} />
            <Preview of={of} report={job.report} isDone={shown.isDone} />
            {job.findings.length > 0 && (
              <>
                <h3>{t("community.taken_for")}</h3>
                <Lines lines={linesOf(job)} />
              </>
            )}
          </>
        )
      }
    </JobScreen>
  );
}

export function Readings({ of }: { of: Community }) {
  const [metered, setMetered] = useState<File[]>([]);
  const [separate, setSeparate] = useState<ShareFiles>({});
  const [consumption, setConsumption] = useState("");
  const upload = useMemo(() => {
    const marked = Object.entries(separate);
    // A file that is chosen twice counts where it is marked.
    const all = [...metered, ...marked.flatMap(([, some]) => some)];
    const patterns = marked.map(([option, some]) => [option, patternsOf(some)]);
    const sharing: Options = { ...Object.fromEntries(patterns), consumption };
    return { files: [...new Map(all.map((file) => [file.name, file])).values()], sharing };
  }, [metered, separate, consumption]);
  const [drops, setDrops] = useState(0); // empties the fields
  function dropShareFiles(): void {
    setSeparate({});
    setDrops(drops + 1);
  }
  const shareNames = Object.values(separate).flatMap((some) => some.map(({ name }) => name));
  const points = usePoints(of.name);
  // A stored list of people need not have meters.
  const [asksForPoints] = useState(!!points || !hasMeterNumbers(of.name));
  if (visit().party !== of.grid) {
    return (
      <Card title={t("community.import.title")}>
        <p>{t("community.key.readings", { party: of.grid })}</p>
        <Command text={location.href} />
      </Card>
    );
  }
  return (
    <div class="community-import">
      <Card title={t("community.import.title")}>
        <Files
          multiple
          label={t("community.files")}
          hint={t("community.files.hint")}
          onFiles={setMetered}
        />
        {asksForPoints && (
          <Fold
            title={points ? `${t("community.points")}: ${points.name}` : t("community.points.if")}
          >
            <PointsField contract={of.name} />
          </Fold>
        )}
        <Fold
          title={t(
            shareNames.length > 0 ? "community.share_files.chosen" : "community.share_files",
            { count: shareNames.length },
          )}
        >
          {SHARE_FILES.map((option) => (
            <Files
              key={`${option} ${drops}`}
              multiple
              label={t(`community.share_files.${option}`)}
              hint={t(`community.share_files.${option}.hint`)}
              onFiles={(some) => setSeparate({ ...separate, [option]: some })}
            />
          ))}
          {shareNames.length > 0 && (
            <p class="community-key hint">
              {t("community.list.taken", { name: shareNames.join(", ") })}
              <button type="button" onClick={dropShareFiles}>
                {t("community.share_files.drop")}
              </button>
            </p>
          )}
          <Ask question={questionOf("consumption")} value={consumption} onValue={setConsumption} />
        </Fold>
      </Card>
      {metered.length > 0 && (
        <Card title={t("community.preview")}>
          <Check key={upload} of={of} {...upload} points={points} />
        </Card>
      )}
    </div>
  );
}
