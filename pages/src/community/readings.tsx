/** The grid operator's files: read by the desk, looked at, and recorded with its key. */
import { useMemo, useState } from "preact/hooks";
import { stored } from "../directory/list";
import { filesOf, runJob } from "../jobs/job";
import { Columns, useMapping } from "../jobs/mapping";
import { Fold, hasMeterNumbers, Lines, ListField, Said, useList } from "../jobs/parts";
import { type Answers, Ask, idOf, optionsOf, type Question, questionsOf } from "../jobs/questions";
import { Recording } from "../outbox/recording";
import type { Actor } from "../outbox/requests";
import { href } from "../shell/address";
import { Command, Files, Form } from "../shell/controls";
import { namesOf, useDraft } from "../shell/drafts";
import { suggests } from "../shell/findings";
import * as format from "../shell/format";
import { Card, Facts, Notice } from "../shell/layout";
import { Loaded, useLoad } from "../shell/load";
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

function isFaulty({ exit, report }: ReadingsJob): boolean {
  return exit === EXIT_FAULTS || (exit !== 0 && (!report || report.stopped === true));
}

async function readFiles(
  of: Community,
  options: Answers,
  files: File[],
  points?: File,
): Promise<ReadingsJob> {
  const job: ReadingsJob = await runJob(
    { name: "import-readings", actions: READING_ACTIONS, of, as: visit() },
    {
      options: { ...options, stored: points && stored.has(points) ? "true" : "" },
      files: [...filesOf("meter", files), ...filesOf("points", [points])],
    },
  );
  if (
    !points ||
    !stored.has(points) ||
    job.report ||
    !job.findings.some(({ file }) => file?.startsWith(STORED_LISTS))
  )
    return job;
  // A stored list need not have meters, if the files name the members themselves.
  const without = await readFiles(of, options, files);
  return suggests(without.findings, "points")
    ? { ...without, findings: [...job.findings, ...without.findings] }
    : without;
}

/** Nobody is asked about a meter that has its readings already. */
async function readLacking(of: Community, options: Answers, files: File[], points?: File) {
  const job = await readFiles(of, options, files, points);
  const complete = await completeMeters(of, job.report);
  if (complete.length === 0) return job;
  const without = [options.without ?? [], complete].flat().join("\n");
  return readFiles(of, { ...options, without }, files, points);
}

function askedIn(job: ReadingsJob): Question[] {
  return isFaulty(job) && job.mapping?.confirmed !== false
    ? questionsOf(job.findings, job.report?.missing ?? [])
    : [];
}

function ToRecord(props: {
  of: Community;
  as: Actor;
  job: ReadingsJob;
  onChanged(): void;
  onDone(): void;
}) {
  const { of, as, job } = props;
  const [done, setDone] = useState(false);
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
      <h3>{t("community.to_record")}</h3>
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
        as={as}
        job={job}
        onChanged={props.onChanged}
        label={t(onlyCorrects ? "community.record.corrections" : "community.record")}
        onDone={() => {
          setDone(true);
          props.onDone();
        }}
      />
      {done && <Unsettled of={of} />}
      {done && (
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
  as: Actor;
  files: File[];
  points: File | undefined;
  /** Where the files have the grid operator's shares. */
  sharing: Answers;
}) {
  const { of, as, files, points, sharing } = props;
  const [questions, setQuestions] = useState<Question[]>([]);
  const draft = useDraft<Answers>(["readings", of.name, namesOf(files)]);
  const answers = draft.edits as Answers;
  const [given, setGiven] = useState<Answers>({});
  const isChecked = questions.map(idOf).every((id) => answers[id] === given[id]);
  const columns = useMapping("readings", of.name, files);
  const [shares, setShares] = useState("");
  const options = { shares, ...sharing, ...columns.options, ...optionsOf(questions, given) };
  const load = useLoad(async () => {
    const job = await readLacking(of, options, files, points);
    checkReadings(job);
    const isRepeated = await columns.offer(job);
    const fresh = isRepeated ? [] : askedIn(job);
    setQuestions((before) => [
      ...new Map([...before, ...fresh].map((one) => [idOf(one), one])).values(),
    ]);
    return job;
  }, [given, shares, points, columns.confirmed]);
  const hasShareFiles = SHARE_FILES.some((option) => sharing[option]);
  const faulty = load.value !== undefined && isFaulty(load.value);
  const findings = load.value?.findings ?? [];
  const asks = load.value && askedIn(load.value).some((question) => !given[idOf(question)]);
  async function again(): Promise<void> {
    const asked = questions.map(idOf);
    setGiven(Object.fromEntries(Object.entries(answers).filter(([id]) => asked.includes(id))));
  }
  if (columns.isOpen) return <Columns state={columns} />;
  return (
    <>
      {!faulty && load.value?.report && <Summary report={load.value.report} />}
      {!faulty && load.value?.report && isChecked && (
        <ToRecord
          key={load.value}
          of={of}
          as={as}
          job={load.value}
          onChanged={load.again}
          onDone={() => columns.saveAnswers(options)}
        />
      )}
      <Columns state={columns} />
      {faulty && !asks && (
        <Said tone="bad" title={t("community.faults")} lines={withNames(of, findings)} />
      )}
      {asks && (
        <Notice tone="warn" live="status">
          <p>{t("community.asks")}</p>
          <details>
            <summary>{t("community.taken_for")}</summary>
            <Lines lines={withNames(of, findings)} />
          </details>
        </Notice>
      )}
      {faulty && !points && suggests(findings, "points") && (
        <Notice tone="info">
          <p>{t("community.points.wanted")}</p>
        </Notice>
      )}
      {questions.length > 0 && (
        <Form label={t("community.check_again")} run={again}>
          {questions.map((question) => (
            <Ask
              key={idOf(question)}
              question={question}
              value={answers[idOf(question)] ?? ""}
              onValue={(value) => draft.edit({ [idOf(question)]: value })}
            />
          ))}
        </Form>
      )}
      <Loaded load={load} waiting={t("community.reading")}>
        {(job) => (
          <>
            {job.report && <Preview of={of} report={job.report} />}
            {of.isSeller &&
              (shares || hasShareFiles || job.report?.allocation?.agrees === false) && (
                <Ask
                  question={{ option: "shares", about: "operator" }}
                  value={shares}
                  onValue={setShares}
                />
              )}
            {!faulty && job.report && job.findings.length > 0 && (
              <>
                <h3>{t("community.taken_for")}</h3>
                <Lines lines={withNames(of, job.findings)} />
              </>
            )}
            {!faulty && !job.report && (
              <Said tone="bad" title={t("community.faults")} lines={withNames(of, job.findings)} />
            )}
          </>
        )}
      </Loaded>
    </>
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
    const sharing: Answers = { ...Object.fromEntries(patterns), consumption };
    return { files: [...new Map(all.map((file) => [file.name, file])).values()], sharing };
  }, [metered, separate, consumption]);
  const [drops, setDrops] = useState(0); // empties the fields
  function dropShareFiles(): void {
    setSeparate({});
    setDrops(drops + 1);
  }
  const shareNames = Object.values(separate).flatMap((some) => some.map(({ name }) => name));
  const [points] = useList(`${of.name} points`);
  // A stored list of people need not have meters.
  const [asksForPoints] = useState(!(points && stored.has(points) && hasMeterNumbers(of.name)));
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
            title={
              points && !stored.has(points)
                ? `${t("community.points")}: ${points.name}`
                : t("community.points.if")
            }
          >
            <ListField
              name={`${of.name} points`}
              label={t("community.points")}
              hint={t("community.points.hint")}
            />
          </Fold>
        )}
        {of.isSeller && (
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
            <Ask
              question={{ option: "consumption" }}
              value={consumption}
              onValue={setConsumption}
            />
          </Fold>
        )}
      </Card>
      {metered.length > 0 && (
        <Card title={t("community.preview")}>
          <Check key={upload} of={of} as={visit()} {...upload} points={points} />
        </Card>
      )}
    </div>
  );
}
