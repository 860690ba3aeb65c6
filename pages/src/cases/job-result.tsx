/** The preview of a job that a presentation file names: its events as rows, and its files. */
import type { SchemaField } from "concordat/proto/contracts";
import { useState } from "preact/hooks";
import { type Community, signerOf } from "../community/contract";
import { type Job, runJob } from "../jobs/job";
import type { Layout, Mapping } from "../jobs/mapping";
import { meterFileQuestions, type Options, type Question, suggested } from "../jobs/questions";
import { type Found, JobScreen, SaveFiles, type Shown } from "../jobs/screen";
import { Recording } from "../outbox/recording";
import type { Event } from "../outbox/requests";
import type { Order } from "../shell/desk";
import { suggestedValues } from "../shell/findings";
import * as format from "../shell/format";
import { Notice } from "../shell/layout";
import { FIRST_ROWS } from "../shell/list";
import { visit } from "../shell/visit";
import { t } from "../shell/words";
import { labelOf } from "../values/labels";
import type { Line } from "../view/content";
import { show } from "../view/display";
import { actionName, LIST_IMPORT } from "../view/format";
import { type Source, typed } from "../view/source";
import type { Fields } from "../view/values";
import type { ActionProps } from "./event-action";
import { admitsPeople, ImportedNames } from "./imported-names";
import { Reissue } from "./reissue";
import { Lines } from "./section-card";
import { type SkippedRow, SkippedRows } from "./skipped-rows";

const TAKEN_SHOWN_MAX = 200;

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

type Props = ActionProps & { order: Order };
type Previewed = Result & Awaited<ReturnType<typeof previewOf>>;

function listLayout({ scope, action }: ActionProps): Layout {
  const { contract } = scope.source;
  const where = { contract, event: action.signs?.[0] ?? "" };
  const fields = ({ columns }: Mapping) =>
    Object.fromEntries(Object.keys(columns).map((name) => [name, labelOf(where, name)]));
  const kind = `list ${where.event} ${actionName(action)}`;
  const missing = t("cases.columns.missing");
  return { kind, contract, fields, missing, isByHeading: true, lasting: ["ignore-column"] };
}

/** The command knows a field's name, but not its label. Returns the option that adds those. */
function columnsByLabel(layout: Layout, mapping: Mapping): string {
  const { compare } = new Intl.Collator(undefined, { sensitivity: "base" });
  const lines = Object.entries(layout.fields(mapping)).flatMap(([name, label]) => {
    const alike = mapping.headings.find(
      (one) => compare(one.replace(/\s*[([].*/, ""), label) === 0,
    );
    return alike && !mapping.columns[name] ? `${name}=${alike}` : [];
  });
  return lines.join("\n");
}

async function run(props: Props, options: Options): Promise<Previewed> {
  const { scope, action, order } = props;
  const of = officeOf(scope.source);
  const job: Result = await runJob(
    { name: action.job ?? "", actions: action.signs ?? [], of, as: visit() },
    { ...order, options: { ...order.options, ...options } },
  );
  const mayAdd = action.job === LIST_IMPORT && !("column" in options);
  const column = mayAdd && job.mapping && columnsByLabel(listLayout(props), job.mapping);
  if (column) return run(props, { ...options, column });
  return { ...job, ...(await previewOf(props, job.events)) };
}

function takenQuestions({ report }: Found<Result>): Question[] {
  const names = report?.taken ?? [];
  if (names.length === 0) return [];
  const count = format.number(names.length);
  const why = `${t("cases.taken", { count })} ${names.slice(0, TAKEN_SHOWN_MAX).join(", ")}`;
  return [{ option: "same-person", ticked: "*", label: t("cases.same_people"), why }];
}

function unreadColumns({ findings }: Found<Result>): Question[] {
  return suggestedValues(findings, "ignore-column").map((name) => ({
    option: "ignore-column",
    ticked: name,
    label: t("cases.job.leave_out", { name }),
  }));
}

function questionsOf({ action }: Props, job: Found<Result>): Question[] {
  const { exit, findings, report } = job;
  const isMeterFile = exit !== 0 && action.job !== LIST_IMPORT;
  return [
    ...(isMeterFile
      ? meterFileQuestions(findings, report?.missing)
      : [...suggested(findings, ["dates", "decimal"]), ...unreadColumns(job)]),
    ...takenQuestions(job),
  ];
}

function Output(props: Props & Shown<Previewed>) {
  const { files, requests, report, lines, count } = props.job;
  const { contract } = props.scope.source;
  const people = admitsPeople(contract, props.action) ? props.order.files?.[0]?.file : undefined;
  return (
    <>
      <Notice tone="info" live="status">
        {count > 0
          ? t("cases.job.rows", { count: format.number(count) })
          : t(files.length > 0 ? "cases.job.files" : "cases.job.nothing")}{" "}
        {!!report?.skipped && t("cases.job.skipped")}
      </Notice>
      <SkippedRows rows={report?.skipped_rows ?? []} />
      <Lines title={t("cases.preview")} lines={lines} />
      {count > lines.length && <p class="hint">{t("cases.job.first", { count: lines.length })}</p>}
      <Recording {...props.signing} label={t("forms.sign")} />
      {people && (
        <ImportedNames
          {...{ contract }}
          file={people}
          areAdmitted={props.isDone || requests.length === 0}
        />
      )}
      <SaveFiles files={files} />
    </>
  );
}

export function CaseJob(props: Props) {
  const [reissued, setReissued] = useState<Options>({});
  const reissuing = ({ report }: Result) =>
    !!report?.outdated && <Reissue contract={props.scope.source.contract} onAnswer={setReissued} />;
  return (
    <JobScreen
      files={props.order.files?.map(({ file }) => file) ?? []}
      layout={props.action.job === LIST_IMPORT ? listLayout(props) : undefined}
      run={(options) => run(props, { ...options, ...reissued })}
      inputs={[reissued]}
      questionsOf={(job) => questionsOf(props, job)}
      isFaulty={({ exit, report }) => exit !== 0 || !!report?.taken?.length}
      whenFaulty={reissuing}
    >
      {(shown) => (
        <>
          <Output {...props} {...shown} />
          {reissuing(shown.job)}
        </>
      )}
    </JobScreen>
  );
}
