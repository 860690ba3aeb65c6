/** The columns of a table in an unknown layout: confirmed once, then kept in this browser. */
import { useState } from "preact/hooks";
import { Action, Choice, Form } from "../shell/controls";
import { type Finding, suggests } from "../shell/findings";
import { Facts } from "../shell/layout";
import { forget, keep, recall } from "../shell/store";
import { isWord, t } from "../shell/words";
import { Said } from "./parts";
import { describeAnswer } from "./questions";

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

/** Answers about the layout. Those about one file or meter must not carry over to the next. */
const LASTING = ["unit", "stamped", "dates", "decimal", "zone", "step", "steps"];

const FIRST_LINE_BYTES_MAX = 65_536;

type Options = Record<string, string>;

export interface Mapping {
  headings: string[];
  /** Headings by field. */
  columns: Options;
  confirmed: boolean;
  answers?: Options;
  /** The answers that these files need. The others would override what a file says. */
  reused?: Options;
}

/**
 * Stands for the headings of a layout that needs no mapping: the words of each file's first line,
 * or of a compressed file's name. Digits are left out, as they change from month to month.
 */
async function layoutOf(files: File[]): Promise<Mapping> {
  const words = files.map(async (file) => {
    const start = (await file.slice(0, FIRST_LINE_BYTES_MAX).text()).trimStart();
    const isCompressed = start.startsWith("PK") || start.startsWith("\x1f");
    return (isCompressed ? file.name : start.split(/[\r\n]/, 1).join()).match(/\p{L}+/gu) ?? [];
  });
  const headings = ["", ...new Set((await Promise.all(words)).flat())].sort();
  return { headings, columns: {}, confirmed: true };
}

const hasColumns = ({ columns }: Mapping) => Object.keys(columns).length > 0;

/** With `files`, answers are also saved for layouts that need no mapping. */
export function useMapping(kind: Kind, contract: string, files?: File[]) {
  const [mapping, setMapping] = useState<Mapping>();
  const [doubts, setDoubts] = useState<Finding[]>([]);
  const fields: readonly string[] = FIELDS[kind];
  const nameOf = ({ headings }: Mapping) => `mapping/${JSON.stringify([kind, contract, headings])}`;
  const confirmed = mapping?.confirmed ? mapping : undefined;
  const column = fields.map((field) => `${field}=${confirmed?.columns[field] ?? ""}`).join("\n");
  const options: Options = {
    ...confirmed?.reused,
    ...(confirmed && hasColumns(confirmed) && { column }),
  };
  async function saved(): Promise<Mapping | undefined> {
    if (mapping || !files) return confirmed;
    const layout = await layoutOf(files);
    return (await recall<Mapping>(nameOf(layout))) ?? layout;
  }
  /** Applies what is saved for a job's layout, or shows its proposal. True: it must run again. */
  async function offer(job: {
    exit: number;
    findings: Finding[];
    mapping?: Mapping;
  }): Promise<boolean> {
    const { exit, findings, mapping: proposal } = job;
    if (proposal && !proposal.confirmed && !(mapping && hasColumns(mapping))) {
      setDoubts(findings.filter((finding) => suggests([finding], "column")));
      setMapping((await recall<Mapping>(nameOf(proposal))) ?? proposal);
      return true;
    }
    const known = await saved();
    const needed = Object.entries(known?.answers ?? {}).filter(
      ([name]) => !(name in options) && suggests(findings, name),
    );
    if (!known || exit === 0 || needed.length === 0) return false;
    setMapping({ ...known, reused: { ...known.reused, ...Object.fromEntries(needed) } });
    return true;
  }
  async function change(next: Mapping): Promise<void> {
    await (next.confirmed ? keep(nameOf(next), next) : forget(nameOf(next)));
    setMapping(next.confirmed || hasColumns(next) ? next : undefined);
  }
  async function saveAnswers(used: Options): Promise<void> {
    const lasting = Object.entries(used).filter(([name]) => LASTING.includes(name));
    const known = await saved();
    const answers = { ...known?.answers, ...Object.fromEntries(lasting) };
    if (known) await keep(nameOf(known), { ...known, answers, reused: {} });
  }
  const isSaved = async (layout: Mapping) => (await recall(nameOf(layout))) !== undefined;
  const propose = (found: Mapping) => setMapping({ ...found, confirmed: false });
  const isOpen = mapping?.confirmed === false;
  return {
    kind,
    mapping,
    doubts,
    fields,
    confirmed,
    isOpen,
    options,
    offer,
    change,
    saveAnswers,
    isSaved,
    propose,
  };
}

type State = ReturnType<typeof useMapping>;

function Proposal({ kind, mapping, doubts, fields, change }: State & { mapping: Mapping }) {
  const [columns, setColumns] = useState(mapping.columns);
  // An empty or repeated heading is addressed by its number.
  const choices = mapping.headings.map((heading, index, all) => {
    const number = `${index + 1}`;
    const isUsable =
      /^\P{Cc}+$/u.test(heading) && all.indexOf(heading) === all.lastIndexOf(heading);
    const byNumber = !isUsable || Object.values(mapping.columns).includes(number);
    return byNumber ? ([number, `${heading} (${number})`] as const) : ([heading, heading] as const);
  });
  return (
    <Form
      label={t("community.mapping.confirm")}
      run={() => change({ ...mapping, columns, confirmed: true })}
    >
      <Said tone="warn" title={t("community.mapping.new")} lines={doubts} />
      <div class="community-pairs">
        {fields.map((field) => (
          <Choice
            key={field}
            label={labelOf(kind, field)}
            options={[["", t("community.mapping.none")], ...choices]}
            value={columns[field] ?? ""}
            onValue={(heading) => setColumns({ ...columns, [field]: heading })}
          />
        ))}
      </div>
    </Form>
  );
}

/** `Heading`: h2 in a card that has no title. */
export function Columns({ state, Heading = "h3" }: { state: State; Heading?: "h2" | "h3" }) {
  const { kind, mapping, fields, change } = state;
  if (mapping === undefined) return null;
  if (!mapping.confirmed) return <Proposal {...state} mapping={mapping} />;
  const { headings, columns, reused = {} } = mapping;
  const used = fields
    .filter((field) => columns[field])
    .map((field): [string, string] => [labelOf(kind, field), `${columns[field]}`]);
  return (
    <>
      <Heading>{t("community.mapping.saved")}</Heading>
      <Facts items={[...used, ...Object.entries(reused).map(describeAnswer)]} />
      <div class="buttons">
        <Action
          label={t("community.mapping.change")}
          run={() => change({ headings, columns, confirmed: false })}
        />
      </div>
    </>
  );
}
