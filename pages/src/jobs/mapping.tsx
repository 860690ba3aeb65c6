/** The columns of a table in an unknown layout: confirmed once, then kept in this browser. */
import { useMemo, useState } from "preact/hooks";
import { Action, Choice, Form } from "../shell/controls";
import { type Finding, suggests } from "../shell/findings";
import { Facts } from "../shell/layout";
import { forget, keep, recall } from "../shell/store";
import { isWord, t } from "../shell/words";
import { Said } from "./parts";
import { describeAnswer, type Options } from "./questions";

const FIELDS = {
  readings: [
    "date",
    "time",
    "end",
    "meter",
    "direction",
    "unit",
    "value",
    "consumption",
    "production",
    "allocation",
    "rest",
    "production-allocation",
    "production-rest",
  ],
  statements: [
    "date",
    "amount",
    "credit",
    "debit",
    "direction",
    "name",
    "iban",
    "text",
    "end_to_end",
    "mandate",
    "batch",
    "type",
    "status",
    "currency",
    "account",
    "balance",
    "charges",
    "original",
    "reason",
  ],
  hours: [
    ...["client", "agreement", "caregiver", "day", "duration", "start", "end", "break"],
    ...["care", "rate", "amount"],
  ],
  caseload: [
    ...["client", "client_name", "died", "representative", "representative_name", "relation"],
    ...["representative_first_day", "representative_last_day", "budget", "law", "amount"],
    ...["budget_first_day", "budget_last_day", "spent", "paid_through", "agreement", "caregiver"],
    ...["caregiver_name", "caregiver_iban", "kind", "rate", "care", "hours_per_month"],
    ...["minutes_per_month", "agreement_first_day", "agreement_last_day"],
  ],
} as const;

type Kind = keyof typeof FIELDS;

function labelOf(kind: Kind, field: string): string {
  const own = `community.column.${kind}.${field}`;
  const word = isWord(own) ? own : `community.column.${field}`;
  return isWord(word) ? t(word) : field;
}

export interface Mapping {
  headings: string[];
  /** Headings by field. */
  columns: Options;
  /** False if the job only proposes the columns. */
  confirmed?: boolean;
  /** Of earlier files in this layout. */
  answers?: Options;
}

/** A kind of table whose columns she can choose. */
export interface Layout {
  kind: string;
  contract: string;
  /** Their labels, by name. */
  fields(mapping: Mapping): Options;
  /** Says that columns are missing, if the findings would name the fields by their identifiers. */
  missing?: string;
  /** The job takes only headings: neither a column's number, nor that a field has no column. */
  isByHeading?: boolean;
  /** Answers that are saved with the layout. Those about one file or meter must not carry over. */
  lasting?: string[];
  /** With them, answers are also saved for layouts that need no mapping. */
  files?: File[];
}

export function layoutFor(kind: Kind, contract: string): Layout {
  const fields = () => Object.fromEntries(FIELDS[kind].map((one) => [one, labelOf(kind, one)]));
  return { kind, contract, fields };
}

const FIRST_LINE_BYTES_MAX = 65_536;

/**
 * Stands for the headings of a layout that needs no mapping: the words of each file's first line,
 * or of a compressed file's name. Digits are left out, as they change from month to month.
 */
async function wordsOf(files: File[]): Promise<Mapping> {
  const words = files.map(async (file) => {
    const start = (await file.slice(0, FIRST_LINE_BYTES_MAX).text()).trimStart();
    const isCompressed = start.startsWith("PK") || start.startsWith("\x1f");
    return (isCompressed ? file.name : start.split(/[\r\n]/, 1).join()).match(/\p{L}+/gu) ?? [];
  });
  const headings = ["", ...new Set((await Promise.all(words)).flat())].sort();
  return { headings, columns: {}, confirmed: true };
}

const hasColumns = (mapping: Mapping | undefined) => Object.keys(mapping?.columns ?? {}).length > 0;

const keyOf = ({ kind, contract }: Layout, { headings }: Mapping) =>
  `mapping/${JSON.stringify([kind, contract, headings])}`;

interface Run {
  exit: number;
  findings: Finding[];
  mapping?: Mapping | undefined;
}

/** What the runs of one screen have shown about its files. */
interface Known {
  found?: Mapping | undefined;
  saved?: Mapping | undefined;
  /** The saved answers that these files need. The others would override what a file says. */
  reused: Options;
}

function optionsFor(layout: Layout, { saved, reused }: Known): Options {
  if (!saved || !hasColumns(saved)) return reused;
  const lines = Object.keys(layout.fields(saved))
    .filter((field) => saved.columns[field] || !layout.isByHeading)
    .map((field) => `${field}=${saved.columns[field] ?? ""}`);
  return { ...reused, column: lines.join("\n") };
}

async function learn(layout: Layout, known: Known, run: Run, given: Options): Promise<void> {
  if (!hasColumns(known.saved)) {
    known.found = run.mapping ?? (layout.files && (await wordsOf(layout.files)));
    known.saved = known.found && (await recall<Mapping>(keyOf(layout, known.found)));
  }
  const needed = Object.entries(known.saved?.answers ?? {}).filter(
    ([option]) => run.exit !== 0 && !(option in given) && suggests(run.findings, option),
  );
  known.reused = { ...known.reused, ...Object.fromEntries(needed) };
}

/** Without a layout, it only passes runs through. `known` is replaced when she changes it. */
export function useColumns(layout: Layout | undefined, onChange?: () => void) {
  const [chosen, setChosen] = useState<{ saved?: Mapping }>({});
  const [edited, setEdited] = useState<Mapping>();
  const known = useMemo<Known>(() => ({ ...chosen, reused: {} }), [chosen]);
  /** Runs the job again while this browser knows more about the layout than the job was told. */
  async function runInLayout<J extends Run>(run: (all: Options) => Promise<J>, given: Options) {
    if (layout === undefined) return run(given);
    for (;;) {
      const told = optionsFor(layout, known);
      const job = await run({ ...told, ...given });
      await learn(layout, known, job, given);
      if (JSON.stringify(told) === JSON.stringify(optionsFor(layout, known))) return job;
    }
  }
  /** The mapping that waits for her confirmation. */
  function proposalIn(run: Run | undefined): Mapping | undefined {
    if (edited || !layout || !run || hasColumns(known.saved)) return edited;
    const isUnclear = run.mapping?.confirmed === false || suggests(run.findings, "column");
    return isUnclear ? run.mapping : undefined;
  }
  function restart(next: typeof chosen): void {
    setEdited(undefined);
    setChosen(next);
    onChange?.();
  }
  async function confirm({ headings, columns }: Mapping): Promise<void> {
    const saved = { headings, columns, confirmed: true };
    if (layout) await keep(keyOf(layout, saved), saved);
    restart({ saved });
  }
  async function reopen(mapping: Mapping): Promise<void> {
    if (layout) await forget(keyOf(layout, mapping));
    if (mapping === known.saved && !hasColumns(mapping)) restart({});
    else setEdited(mapping);
  }
  async function saveAnswers(given: Options): Promise<void> {
    const mapping = known.saved ?? known.found;
    if (!layout?.lasting || !mapping) return;
    const lasting = Object.entries(given).filter(([option]) => layout.lasting?.includes(option));
    const answers = { ...mapping.answers, ...Object.fromEntries(lasting) };
    await keep(keyOf(layout, mapping), { ...mapping, answers });
  }
  return { known, runInLayout, proposalIn, confirm, reopen, saveAnswers };
}

/** An empty or repeated heading is addressed by its number. */
function choicesOf({ isByHeading }: Layout, { headings, columns }: Mapping): [string, string][] {
  if (isByHeading) return [...new Set(headings.filter(Boolean))].map((one) => [one, one]);
  return headings.map((heading, index) => {
    const number = `${index + 1}`;
    const isUsable =
      /^\P{Cc}+$/u.test(heading) && headings.indexOf(heading) === headings.lastIndexOf(heading);
    const byNumber = !isUsable || Object.values(columns).includes(number);
    return byNumber ? [number, `${heading} (${number})`] : [heading, heading];
  });
}

export function ColumnsForm(props: {
  layout: Layout;
  mapping: Mapping;
  findings: Finding[];
  onConfirm(mapping: Mapping): Promise<void>;
}) {
  const { layout, mapping } = props;
  const [columns, setColumns] = useState(mapping.columns);
  const doubts = props.findings.filter((finding) => suggests([finding], "column"));
  return (
    <Form
      label={t("community.mapping.confirm")}
      run={() => props.onConfirm({ ...mapping, columns })}
    >
      {layout.missing && doubts.length > 0 ? (
        <Said tone="warn" title={layout.missing} lines={[]} />
      ) : (
        <Said tone="warn" title={t("community.mapping.new")} lines={doubts} />
      )}
      <div class="community-pairs">
        {Object.entries(layout.fields(mapping)).map(([field, label]) => (
          <Choice
            key={field}
            label={label}
            options={[["", t("community.mapping.none")], ...choicesOf(layout, mapping)]}
            value={columns[field] ?? ""}
            onValue={(heading) => setColumns({ ...columns, [field]: heading })}
          />
        ))}
      </div>
    </Form>
  );
}

/** How the files were read, and the way to change that. */
export function ChosenColumns(props: {
  layout: Layout;
  known: Known;
  run: Run;
  onReopen(mapping: Mapping): Promise<void>;
}) {
  const { layout, known, run } = props;
  const { saved } = known;
  const reused = Object.entries(known.reused).map(describeAnswer);
  if (!saved || !(hasColumns(saved) || reused.length > 0)) {
    const { mapping } = run;
    if (!mapping) return null;
    return (
      <div class="buttons">
        <Action label={t("community.mapping.choose")} run={() => props.onReopen(mapping)} />
      </div>
    );
  }
  const used = Object.entries(layout.fields(saved))
    .filter(([field]) => saved.columns[field])
    .map(([field, label]): [string, string] => [label, `${saved.columns[field]}`]);
  // An answer about an earlier file may be wrong for this one, and so may a column if the job fails.
  return (
    <details class="job-columns" open={reused.length > 0 || run.exit !== 0}>
      <summary>{t("community.mapping.saved")}</summary>
      <Facts items={[...used, ...reused]} />
      <div class="buttons">
        <Action label={t("community.mapping.change")} run={() => props.onReopen(saved)} />
      </div>
    </details>
  );
}
