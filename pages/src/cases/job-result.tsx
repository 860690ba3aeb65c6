/** Runs a job, asks what it could not decide, and offers its files and requests. */
import type { SchemaField } from "concordat/proto/contracts";
import { useState } from "preact/hooks";
import { type Community, signerOf } from "../community/contract";
import { type Job, runJob } from "../jobs/job";
import type { Mapping } from "../jobs/mapping";
import { Said } from "../jobs/parts";
import { Ambiguities, type Answers, Ask, idOf, optionsOf, questionsOf } from "../jobs/questions";
import { Recording } from "../outbox/recording";
import type { Event } from "../outbox/requests";
import { Choice, Form, save } from "../shell/controls";
import type { Order } from "../shell/desk";
import { suggests } from "../shell/findings";
import * as format from "../shell/format";
import { Notice } from "../shell/layout";
import { FIRST_ROWS } from "../shell/list";
import { Loaded, useLoad } from "../shell/load";
import { visit } from "../shell/visit";
import { t } from "../shell/words";
import { labelOf } from "../values/labels";
import type { Line } from "../view/content";
import { show } from "../view/display";
import { LIST_IMPORT } from "../view/format";
import { type Source, typed } from "../view/source";
import type { Fields } from "../view/values";
import type { ActionProps } from "./event-action";
import { admitsPeople, ImportedNames } from "./imported-names";
import { Reissue } from "./reissue";
import { Lines } from "./section-card";
import { type SkippedRow, SkippedRows } from "./skipped-rows";

type Options = Record<string, string>;
type Result = Job<
  {
    skipped?: number;
    skipped_rows?: SkippedRow[];
    taken?: string[];
    missing?: string[];
    outdated?: number;
  },
  Fields
>;

/** Any contract, in the form that the community's job screens take. */
export function officeOf({ contract: name, schema }: Source): Community {
  const zone = schema.events.map(({ legalDate }) => legalDate?.zone).find(Boolean) ?? "UTC";
  return { name, title: name, organiser: signerOf(schema, "bank_order"), grid: "", zone };
}

export function argumentsOf({ schema }: Source, event?: string): SchemaField[] {
  return schema.events.find(({ name }) => name === event)?.arguments ?? [];
}

export function importedArguments({ scope, action }: ActionProps): SchemaField[] {
  return action.job === LIST_IMPORT ? argumentsOf(scope.source, action.signs?.[0]) : [];
}

/** The first events, with a line for each item of a list of records. */
function previewOf({ scope: { source }, action }: ActionProps, events: Event<Fields>[]) {
  const { contract, schema } = source;
  const event = events[0]?.action ?? "";
  const declared = argumentsOf(source, event).filter(({ name }) => !action.set?.[name]);
  const list = declared.find(({ type }) => type?.item?.record);
  const { fields = [] } =
    schema.records.find(({ name }) => name === list?.type?.item?.record) ?? {};
  const columns = [...declared.filter((one) => one !== list), ...fields];
  const rows = events.flatMap(({ args }) => {
    const items = (args[list?.name ?? ""] ?? [{}]) as Fields[];
    return items.map((item) => ({ ...args, ...item }));
  });
  const lines = rows.slice(0, FIRST_ROWS).map(async (row): Promise<Line> => {
    const cells = columns.map(async ({ name, type }) => {
      const value = typed(type, row[name]);
      const label = labelOf({ contract, event }, name);
      return { name, value, label, text: await show(source, name, value, type) };
    });
    return { cells: await Promise.all(cells), href: undefined, buttons: [] };
  });
  return Promise.all(lines).then((lines) => ({ lines, count: rows.length }));
}

/** Adds the columns whose heading is a field's label. */
function proposalOf({ scope, action }: ActionProps, { headings, columns }: Mapping) {
  const where = { contract: scope.source.contract, event: action.signs?.[0] ?? "" };
  const { compare } = new Intl.Collator(undefined, { sensitivity: "base" });
  return Object.entries(columns).map(([name, found]) => {
    const label = labelOf(where, name);
    const alike = headings.find((one) => compare(one.replace(/\s*[([].*/, ""), label) === 0);
    return { name, label, found, heading: found || (alike ?? "") };
  });
}

const columnOption = (columns: { name: string; found: string; heading: string }[]) =>
  columns.flatMap(({ name, heading }) => (heading ? `${name}=${heading}` : [])).join("\n");

function Columns(
  props: ActionProps & { job: Result; mapping: Mapping; onAnswer(o: Options): void },
) {
  const [columns, setColumns] = useState(proposalOf(props, props.mapping));
  const options = props.mapping.headings.filter(Boolean).map((one) => [one, one] as const);
  return (
    <details open={props.job.report === undefined}>
      <summary>{t("cases.columns")}</summary>
      <Form
        label={t("community.mapping.confirm")}
        run={async () => props.onAnswer({ column: columnOption(columns) })}
      >
        {columns.map((column, at) => (
          <Choice
            key={column.name}
            label={column.label}
            options={[["", t("community.mapping.none")], ...options]}
            value={column.heading}
            onValue={(heading) => setColumns(columns.with(at, { ...column, heading }))}
          />
        ))}
      </Form>
    </details>
  );
}

async function run(props: ActionProps & { order: Order }, answers: Options): Promise<Result> {
  const { scope, action, order } = props;
  const of = officeOf(scope.source);
  const job: Result = await runJob(
    { name: action.job ?? "", actions: action.signs ?? [], of, as: visit() },
    { ...order, options: { ...order.options, ...answers } },
  );
  if (action.job !== LIST_IMPORT) return { ...job, mapping: undefined };
  const columns = job.mapping && !("column" in answers) ? proposalOf(props, job.mapping) : [];
  const added = columns.filter(({ found, heading }) => found !== heading);
  return added.length > 0 ? run(props, { ...answers, column: columnOption(added) }) : job;
}

function Taken({ names, onAnswer }: { names: string[]; onAnswer(answer: Options): void }) {
  return (
    <Form label={t("cases.same_people")} run={async () => onAnswer({ "same-person": "*" })}>
      <Notice tone="warn" live="status">
        <p>{t("cases.taken", { count: format.number(names.length) })}</p>
        <p>{names.slice(0, 200).join(", ")}</p>
      </Notice>
    </Form>
  );
}

/** Meters that the files lack, or that the contract does not know. */
function Meters({
  job,
  given,
  onAnswer,
}: {
  job: Result;
  given: Options;
  onAnswer(answer: Options): void;
}) {
  const [ticked, setTicked] = useState<Answers>({});
  const questions = questionsOf(job.findings, job.report?.missing ?? []).filter(
    ({ about }) => about,
  );
  async function answer(): Promise<void> {
    const added = Object.entries(optionsOf(questions, ticked));
    onAnswer(
      Object.fromEntries(
        added.map(([name, lines]) => [name, `${given[name] ?? ""}\n${lines}`.trim()]),
      ),
    );
  }
  if (job.exit === 0 || questions.length === 0) return null;
  return (
    <Form label={t("community.check_again")} run={answer}>
      {questions.map((question) => (
        <Ask
          key={idOf(question)}
          question={question}
          value={ticked[idOf(question)] ?? ""}
          onValue={(value) => setTicked({ ...ticked, [idOf(question)]: value })}
        />
      ))}
    </Form>
  );
}

interface OutputProps extends ActionProps {
  order: Order;
  job: Result;
  lines: Line[];
  count: number;
  onChanged(): void;
}

function Output(props: OutputProps) {
  const { job, lines, count } = props;
  const [isRecorded, setRecorded] = useState(false);
  const { contract } = props.scope.source;
  const people = admitsPeople(contract, props.action) ? props.order.files?.[0]?.file : undefined;
  const { exit, findings, files, requests, report } = job;
  // Only an argument without a column can be resolved by --arg.
  if (job.mapping && suggests(findings, "arg")) {
    return (
      <Notice tone="warn" live="status">
        {t("cases.columns.missing")}
      </Notice>
    );
  }
  if (exit !== 0) return <Said tone="bad" title={t("community.faults")} lines={findings} />;
  return (
    <>
      {findings.length > 0 && <Said tone="warn" title={t("community.warnings")} lines={findings} />}
      <Notice tone="info" live="status">
        {count > 0
          ? t("cases.job.rows", { count: format.number(count) })
          : t(files.length > 0 ? "cases.job.files" : "cases.job.nothing")}{" "}
        {!!report?.skipped && t("cases.job.skipped")}
      </Notice>
      <SkippedRows rows={report?.skipped_rows ?? []} />
      <Lines title={t("cases.preview")} lines={lines} />
      {count > lines.length && <p class="hint">{t("cases.job.first", { count: lines.length })}</p>}
      <Recording
        as={visit()}
        job={job}
        onChanged={props.onChanged}
        label={t("forms.sign")}
        onDone={() => setRecorded(true)}
      />
      {people && (
        <ImportedNames
          {...{ contract }}
          file={people}
          areAdmitted={isRecorded || requests.length === 0}
        />
      )}
      <div class="buttons">
        {files.map(({ name, content }) => (
          <button key={name} type="button" onClick={() => save(name, content)}>
            {t("community.save.file", { name })}
          </button>
        ))}
      </div>
    </>
  );
}

export function JobResult(props: ActionProps & { order: Order }) {
  const [answers, setAnswers] = useState<Options>({});
  const onAnswer = (more: Options) => setAnswers({ ...answers, ...more });
  const load = useLoad(async () => {
    const job = await run(props, answers);
    return { job, ...(await previewOf(props, job.events)) };
  }, [answers]);
  return (
    <>
      <Ambiguities
        options={["dates", "decimal", "unit", "stamped", "zone", "step", "steps", "plausible"]}
        findings={load.value?.job.findings}
        value={answers}
        onValue={setAnswers}
      />
      <Loaded load={load} waiting={t("shell.working")}>
        {({ job, ...preview }) => (
          <>
            {job.mapping && <Columns {...{ ...props, job, onAnswer }} mapping={job.mapping} />}
            <Meters job={job} given={answers} onAnswer={onAnswer} />
            {job.report?.taken?.length ? (
              <Taken names={job.report.taken} onAnswer={onAnswer} />
            ) : (
              <Output key={job} {...props} job={job} {...preview} onChanged={load.again} />
            )}
            {!!job.report?.outdated && (
              <Reissue contract={props.scope.source.contract} onAnswer={onAnswer} />
            )}
          </>
        )}
      </Loaded>
    </>
  );
}
