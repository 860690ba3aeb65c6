/** The columns of a table in an unknown layout: confirmed once, then kept in this browser. */
import { useState } from "preact/hooks";
import { Action, Choice, Form } from "../shell/controls";
import { Facts } from "../shell/layout";
import { forget, keep, recall } from "../shell/store";
import { t } from "../shell/words";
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
  ],
} as const;

/** Answers about the layout. Those about one file or meter must not carry over to the next. */
const LASTING = ["unit", "stamped", "dates", "decimal", "zone", "step", "steps"];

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

export function useMapping(kind: keyof typeof FIELDS, contract: string) {
  const [mapping, setMapping] = useState<Mapping>();
  const [doubts, setDoubts] = useState<string[]>([]);
  const fields = FIELDS[kind];
  const nameOf = ({ headings }: Mapping) => `mapping/${JSON.stringify([kind, contract, headings])}`;
  const confirmed = mapping?.confirmed ? mapping : undefined;
  const column = fields.map((field) => `${field}=${confirmed?.columns[field] ?? ""}`).join("\n");
  const options: Options = confirmed ? { ...confirmed.reused, column } : {};
  /** Answers a job from what is saved for the same headings, or else shows its proposal. */
  async function offer(job: {
    exit: number;
    messages: string[];
    mapping?: Mapping;
  }): Promise<void> {
    const { exit, messages, mapping: proposal } = job;
    const needed = Object.entries(confirmed?.answers ?? {}).filter(
      ([name]) => !(name in options) && messages.some((line) => line.includes(`--${name} `)),
    );
    if (confirmed && exit !== 0 && needed.length > 0) {
      setMapping({ ...confirmed, reused: { ...confirmed.reused, ...Object.fromEntries(needed) } });
    }
    if (mapping || !proposal || proposal.confirmed) return;
    setDoubts(messages.filter((line) => line.includes("--column ")));
    setMapping((await recall<Mapping>(nameOf(proposal))) ?? proposal);
  }
  async function change(next: Mapping): Promise<void> {
    await (next.confirmed ? keep(nameOf(next), next) : forget(nameOf(next)));
    setMapping(next);
  }
  async function saveAnswers(used: Options): Promise<void> {
    const answers = Object.fromEntries(
      Object.entries(used).filter(([name]) => LASTING.includes(name)),
    );
    if (confirmed)
      await keep(nameOf(confirmed), {
        ...confirmed,
        answers: { ...confirmed.answers, ...answers },
        reused: {},
      });
  }
  const isOpen = mapping?.confirmed === false;
  return { mapping, doubts, fields, confirmed, isOpen, options, offer, change, saveAnswers };
}

type State = ReturnType<typeof useMapping>;

function Proposal({ mapping, doubts, fields, change }: State & { mapping: Mapping }) {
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
            label={t(`community.column.${field}`)}
            options={[["", t("community.mapping.none")], ...choices]}
            value={columns[field] ?? ""}
            onValue={(heading) => setColumns({ ...columns, [field]: heading })}
          />
        ))}
      </div>
    </Form>
  );
}

export function Columns({ state }: { state: State }) {
  const { mapping, fields, change } = state;
  if (mapping === undefined) return null;
  if (!mapping.confirmed) return <Proposal {...state} mapping={mapping} />;
  const { headings, columns, reused = {} } = mapping;
  const used = fields
    .filter((field) => columns[field])
    .map((field): [string, string] => [t(`community.column.${field}`), `${columns[field]}`]);
  return (
    <>
      <h3>{t("community.mapping.saved")}</h3>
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
