/** The one screen of a job: upload, columns, questions, faults, preview and signature. */
import "./jobs.css";
import { type ComponentChildren, Fragment } from "preact";
import { useRef, useState } from "preact/hooks";
import type { Actor, Previewed } from "../outbox/requests";
import { currentPath } from "../shell/address";
import { Files, save } from "../shell/controls";
import type { Work } from "../shell/desk";
import { namesOf, useDraft } from "../shell/drafts";
import type { Finding } from "../shell/findings";
import { type Load, Loaded, useLoad } from "../shell/load";
import { visit } from "../shell/visit";
import { t, UserError } from "../shell/words";
import { ChosenColumns, ColumnsForm, type Layout, type Mapping, useColumns } from "./mapping";
import { Said } from "./parts";
import { type Answers, idOf, type Options, optionsOf, type Question, Questions } from "./questions";

/** What the screen needs of a `Job`. */
interface Run extends Previewed {
  exit: number;
  report: unknown;
  findings: Finding[];
  mapping?: Mapping | undefined;
}

/** What questions are taken from. */
export type Found<J extends Run> = Pick<J, "exit" | "report" | "findings">;

/** What a job's own preview gets. It is mounted again for each run. */
export interface Shown<J> {
  job: J;
  /** For `<Recording>`, which signs only if another run gives the same result. */
  signing: { as: Actor; job: J; check(): Promise<void>; onChanged(): void; onDone(): void };
  /** Also if some events were rejected. */
  isDone: boolean;
}

interface ResultProps<J extends Run> {
  /** Default: it has no report. */
  isFaulty?(job: NoInfer<Found<J>>): boolean;
  /** The findings as she reads them, such as with names for parties. */
  linesOf?(job: NoInfer<J>): Finding[];
  /** The sentence above the findings of a job without faults. False leaves them out. */
  notes?: string | false;
  onDone?(): void;
  /** Stands below the faults, in place of the preview. */
  whenFaulty?(job: NoInfer<J>): ComponentChildren;
  children(shown: Shown<J>): ComponentChildren;
}

const lacksReport = ({ report }: Found<Run>) => report === undefined;
export const hasFailed = ({ exit }: Found<Run>) => exit !== 0;

/** `open`: the questions whose answers may resolve its faults. */
function Findings<J extends Run>(props: ResultProps<J> & { job: J; open?: Question[] }) {
  const { job, open = [], isFaulty = lacksReport } = props;
  const lines = props.linesOf?.(job) ?? job.findings;
  if (!isFaulty(job)) {
    const { notes = t(job.requests.length > 0 ? "community.warnings" : "community.notes") } = props;
    return notes && lines.length > 0 ? <Said tone="warn" title={notes} lines={lines} /> : null;
  }
  if (open.length === 0) return <Said tone="bad" title={t("community.faults")} lines={lines} />;
  const why = open.find((question) => question.why)?.why;
  // A fault that she can answer is a question, not a failure.
  const asked = lines.map(
    (line): Finding => (line.severity === "error" ? { ...line, severity: "warning" } : line),
  );
  return <Said tone="warn" title={why ?? t("community.asks")} lines={why ? [] : asked} />;
}

/** `isChecked`: the job has run with the answers that are on the screen. */
function Preview<J extends Run>(
  props: ResultProps<J> & { job: J; isChecked: boolean; onChanged(): void },
) {
  const { job, onChanged, isFaulty = lacksReport } = props;
  const [isDone, setDone] = useState(false);
  if (isFaulty(job)) return <>{props.whenFaulty?.(job)}</>;
  async function check(): Promise<void> {
    if (!props.isChecked) throw new UserError(t("community.unchecked"));
  }
  function onDone(): void {
    setDone(true);
    props.onDone?.();
  }
  const signing = { as: visit(), job, check, onChanged, onDone };
  return <>{props.children({ job, signing, isDone })}</>;
}

/** For a job without questions, whose result the screen also needs elsewhere. */
export function JobResult<J extends Run>(props: ResultProps<J> & { load: Load<J | undefined> }) {
  return (
    <Loaded load={props.load}>
      {(job) =>
        job && (
          <Fragment key={job}>
            <Findings {...props} job={job} />
            <Preview {...props} job={job} isChecked onChanged={props.load.again} />
          </Fragment>
        )
      }
    </Loaded>
  );
}

interface Props<J extends Run> extends ResultProps<J> {
  /** `options` has her answers and columns. */
  run(options: Options): Promise<J>;
  /** It runs again when these change. */
  inputs?: unknown[];
  /** Answers belong to them, so the screen must be mounted again for others. */
  files?: File[];
  layout?: Layout | undefined;
  /** `given`: her answers so far. */
  questionsOf?(job: NoInfer<Found<J>>, given: Options): Question[];
  /** The files are now read in another way. */
  onReread?(): void;
}

/** What she has entered. With files, it outlasts a reload, as a draft does. */
function useAnswers(files: File[]): [Answers, (more: Answers) => void] {
  const draft = useDraft<Answers>(["answers", ...currentPath(), namesOf(files)]);
  const [answers, setAnswers] = useState(draft.edits as Answers);
  function add(more: Answers): void {
    if (files.length > 0) draft.edit(more);
    setAnswers({ ...answers, ...more });
  }
  return [answers, add];
}

/** A later run no longer asks what she has answered, but she must be able to change it. */
function questionsAfter(rounds: Question[][], entered: Answers, given: Answers): Question[] {
  const latest = new Set(rounds.at(-1)?.map(idOf));
  const all = new Map(rounds.flat().map((question) => [idOf(question), question]));
  return [...all]
    .filter(([id]) => latest.has(id) || given[id] || entered[id])
    .map(([, question]) => question)
    .filter(({ follows }) => !follows || entered[idOf(follows)]);
}

export function JobScreen<J extends Run>(props: Props<J>) {
  const { layout, inputs = [], files = [], isFaulty = lacksReport } = props;
  const [entered, enter] = useAnswers(files);
  const [given, setGiven] = useState({ answers: {} as Answers, options: {} as Options });
  const columns = useColumns(layout, props.onReread);
  const load = useLoad(
    () => columns.runInLayout(props.run, given.options),
    [given, columns.known, ...inputs],
  );
  const job = load.value;
  const proposal = columns.proposalIn(job);
  const runs = useRef<Found<J>[]>([]).current;
  if (layout && proposal) {
    const findings = job?.findings ?? [];
    return (
      <section class="card job-step">
        <ColumnsForm {...{ layout, findings }} mapping={proposal} onConfirm={columns.confirm} />
      </section>
    );
  }
  if (job && job.findings !== runs.at(-1)?.findings) {
    runs.push({ exit: job.exit, report: job.report, findings: job.findings });
  }
  const rounds = runs.map((run) => props.questionsOf?.(run, given.options) ?? []);
  const questions = questionsAfter(rounds, entered, given.answers);
  const options = optionsOf(questions, entered);
  const isChecked = JSON.stringify(options) === JSON.stringify(given.options);
  const open = questions.filter((one) => !one.isOffer && !given.answers[idOf(one)]);
  function check(): void {
    const answers = Object.fromEntries(questions.map(idOf).map((id) => [id, entered[id] ?? ""]));
    setGiven({ answers, options });
    props.onReread?.();
  }
  function onDone(): void {
    void columns.saveAnswers(given.options);
    props.onDone?.();
  }
  return (
    <>
      {job && <Findings {...props} {...{ job, open }} />}
      {questions.length > 0 && (
        <section class="card job-step">
          <Questions
            questions={questions}
            answers={entered}
            isNext={!isChecked || (job !== undefined && (isFaulty(job) || open.length > 0))}
            onAnswer={enter}
            onCheck={check}
          />
        </section>
      )}
      {job && layout && (
        <ChosenColumns layout={layout} known={columns.known} run={job} onReopen={columns.reopen} />
      )}
      <Loaded load={load} waiting={t(files.length > 0 ? "community.reading" : "shell.working")}>
        {(job) => (
          <Preview key={job} {...props} {...{ job, isChecked, onDone }} onChanged={load.again} />
        )}
      </Loaded>
    </>
  );
}

/** Asks for one file. What follows is mounted again for each. */
export function Upload(props: {
  label: string;
  hint: string;
  /** Stands below the field until there is a file. */
  otherwise?: ComponentChildren;
  children(file: File): ComponentChildren;
}) {
  const [file, setFile] = useState<File>();
  return (
    <>
      <Files label={props.label} hint={props.hint} onFiles={([one]) => setFile(one)} />
      {file ? <Fragment key={file}>{props.children(file)}</Fragment> : props.otherwise}
    </>
  );
}

export function SaveFiles(props: Pick<Work, "files"> & { onSaved?(name: string): void }) {
  function saveOne({ name, content }: Work["files"][number]): void {
    save(name, content);
    props.onSaved?.(name);
  }
  if (props.files.length === 0) return null;
  return (
    <div class="buttons">
      {props.files.map((file) => (
        <button key={file.name} type="button" onClick={() => saveOne(file)}>
          {t("community.save.file", { name: file.name })}
        </button>
      ))}
    </div>
  );
}
