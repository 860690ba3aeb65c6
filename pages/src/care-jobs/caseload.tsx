/** A funder's spreadsheet of clients, budgets, agreements and representatives. */

import { Amount } from "concordat";
import { useState } from "preact/hooks";
import { scheme } from "../care/contracts";
import { useNameOf } from "../care/names";
import { careName, type Screen } from "../care/parts";
import { sum } from "../care/rows";
import { type Essence, filesOf, type Job } from "../jobs/job";
import { layoutFor } from "../jobs/mapping";
import { money } from "../jobs/parts";
import { type Options, type Question, suggested } from "../jobs/questions";
import { type Found, JobScreen, SaveFiles, type Shown, Upload } from "../jobs/screen";
import { Recording } from "../outbox/recording";
import { type Event, insist } from "../outbox/requests";
import { Action, save } from "../shell/controls";
import { desk } from "../shell/desk";
import { suggestedValues, suggests } from "../shell/findings";
import * as format from "../shell/format";
import { Card, Facts, Notice } from "../shell/layout";
import { LoadedList } from "../shell/list";
import { translateText } from "../shell/messages";
import { isWord, t, UserError } from "../shell/words";
import { titleOf } from "../values/labels";
import { JobPage, runCareJob } from "./job";
import { funderQuestion, reasonQuestion } from "./questions";

const EVENTS = [
  ...["grant", "amend", "set_opening", "refer", "attest", "prolong", "revoke", "note_death"],
  ...["enter_agreement", "amend_agreement", "close_agreement", "share_agreement"],
];
const COUNTED = ["budgets", "agreements", "representatives"] as const;
const ENDED = "ended:";

type Counts = Record<(typeof COUNTED)[number], number>;

interface Change {
  line: number;
  what: string;
  id: string;
  client?: string;
  fields: { field: string; old: string | null; new: string | null }[];
  past?: string;
}

interface Move {
  funder: string;
  client: string;
  last_day: string;
  agreements: { id: string; caregiver: string }[];
}

interface Report extends Counts, Record<"granted" | "spent" | "left", string> {
  clients: number;
  new: Counts;
  changes: Change[];
  moves: Move[];
  needs_reason: boolean;
  recalculate: boolean;
  events: number;
}

type Args = { amount?: string };
type Import = Job<Report, Args>;

/** The budgets that she grants must be those that the totals count. */
export function checkEvents(events: Event<Args>[], report: Report): void {
  const grants = events.filter(({ action }) => action === "grant");
  const granted = sum(grants.map(({ args }) => new Amount(`${args.amount}`)));
  insist(events.length === report.events, "another number of events");
  insist(grants.length === report.new.budgets, "another number of budgets");
  insist(granted.compare(new Amount(report.granted)) <= 0, "more than the total");
}

/** Each run salts its hashes afresh, and gives a new mandate a random id. */
export const withoutRandomValues: Essence<Report, Args> = ({ report, events }) => [
  report,
  events.map((event) => {
    const random = { seal: "", evidence: "", ...(event.action === "attest" && { id: "" }) };
    return { ...event, args: { ...event.args, ...random } };
  }),
];

/** Each last day has a question of its own, and the job takes them all in one option. */
function joinEnds(answers: Options): Options {
  const options: Options = {};
  const ends: string[] = [];
  for (const [option, value] of Object.entries(answers)) {
    if (option.startsWith(ENDED)) ends.push(`${option.slice(ENDED.length)}=${value}`);
    else options[option] = value;
  }
  return ends.length > 0 ? { ...options, ended: ends.join("\n") } : options;
}

async function importFile(file: File, answers: Options) {
  const order = { files: filesOf("list", [file]), options: joinEnds(answers) };
  const job = await runCareJob<Report, Args>("import-caseload", EVENTS, order, withoutRandomValues);
  if (job.report && job.events.length > 0) checkEvents(job.events, job.report);
  return job;
}

/** The command names things in English; a later release may name more. */
function named(name: string): string {
  const word = `care.caseload.name.${name.toLowerCase().replace(/\W/g, "_")}`;
  return isWord(word) ? t(word) : name;
}

function valueText(field: string, value: string | null): string {
  if (value === null) return "–";
  if (field === "care") return format.list(value.split(", ").map(careName));
  if (/^\d{4}-\d\d-\d\d$/.test(value)) return format.day(value, { dateStyle: "medium" });
  if (/^[\d.]+ EUR(\/h)?$/.test(value)) return money(value);
  return ["yes", "formal", "informal"].includes(value) ? named(value) : value;
}

function changeText({ fields, past }: Change): string {
  const parts = fields.map(
    (it) => `${named(it.field)}: ${valueText(it.field, it.old)} → ${valueText(it.field, it.new)}`,
  );
  return parts.join("; ") + (past ? ` (${t("care.caseload.past")}: ${translateText(past)})` : "");
}

function Moves({ moves }: { moves: Move[] }) {
  const nameOf = useNameOf();
  return (
    <>
      {moves.map(({ funder, client, last_day, agreements }) => {
        const ids = [client, ...agreements.flatMap(({ id, caregiver }) => [id, caregiver])];
        const numbers = ids.map((id) => `id:${id}`).join(", ");
        const values = { funder: nameOf(funder), day: format.day(last_day), numbers };
        return (
          <p class="care-grounds" key={client}>
            {t("care.caseload.move", values)}
          </p>
        );
      })}
    </>
  );
}

function Preview({ report }: { report: Report }) {
  const nameOf = useNameOf();
  function subjectText({ what, id, client }: Change): string {
    const name = client && nameOf(client);
    return `${named(what)} ${id}${name === client ? "" : ` (${name})`}`;
  }
  const counts = COUNTED.map((name): [string, string] => [
    t(`care.caseload.${name}`),
    t("care.caseload.new", {
      all: format.number(report[name]),
      count: format.number(report.new[name]),
    }),
  ]);
  return (
    <>
      <div class="amounts" role="status">
        <Facts
          items={[
            [t("care.caseload.clients"), format.number(report.clients)],
            ...counts,
            [t("care.caseload.granted"), money(report.granted)],
            [t("care.budget.spent"), money(report.spent)],
            [t("care.budget.left"), money(report.left)],
          ]}
        />
      </div>
      <LoadedList
        name="changes"
        title={t("directory.changes")}
        rows={report.changes}
        columns={[
          { head: t("care.caseload.what"), text: subjectText },
          { head: t("directory.changes"), text: changeText },
          { head: t("care.caseload.row"), text: ({ line }) => `${line}`, figures: true },
        ]}
      />
      <Moves moves={report.moves} />
    </>
  );
}

/** The salts are new in each run, so she must have those of the requests that she signs. */
function Sign({ job, signing }: Shown<Import>) {
  const [saved, setSaved] = useState<string[]>([]);
  const isSaved = job.files.every(({ name }) => saved.includes(name));
  async function checkSaved(): Promise<void> {
    await signing.check();
    if (!isSaved) throw new UserError(t("care.caseload.save_first"));
  }
  return (
    <>
      <p>{t("care.caseload.files")}</p>
      {job.files.some(({ name }) => name.endsWith("salts.csv")) && (
        <p>{t("care.caseload.salts")}</p>
      )}
      <SaveFiles files={job.files} onSaved={(name) => setSaved([...saved, name])} />
      {job.requests.length === 0 ? (
        <Notice tone="info">{t("care.caseload.nothing")}</Notice>
      ) : (
        <Recording
          key={isSaved} // saving the last file clears the error that asked for it
          {...signing}
          label={t("care.caseload.sign")}
          check={checkSaved}
          isNeeded={() => true}
        />
      )}
      {job.report?.recalculate && <Notice tone="info">{t("care.caseload.recalculate")}</Notice>}
    </>
  );
}

function dayQuestion(option: string, label: string): Question {
  const hint = t("care.ask.day");
  function check(day: string): void {
    if (!/^(\d{4}-\d\d-\d\d)?$/.test(day)) throw new UserError(hint);
  }
  return { option, label, hint, check };
}

function questionsOf({ exit, report, findings }: Found<Import>): Question[] {
  const hourly = { option: "unit", ticked: "EUR/h", label: t("care.ask.hourly") };
  const samePeople = { option: "same-person", ticked: "*", label: t("cases.same_people") };
  // Without another cause, the command has stopped at names that are in use elsewhere.
  const isTaken = report !== undefined && exit !== 0 && !report.needs_reason;
  const from = dayQuestion("from", t("care.ask.terms_from"));
  return [
    ...(report?.needs_reason ? [reasonQuestion(false)] : []),
    ...suggested(findings, ["dates", "decimal", hourly, funderQuestion(), from]),
    ...suggestedValues(findings, "ended").map((name) =>
      dayQuestion(ENDED + name, t("care.ask.ended", { name })),
    ),
    ...(isTaken || suggests(findings, "same-person") ? [samePeople] : []),
  ];
}

async function saveBlank(): Promise<void> {
  const { files, messages } = await desk("blank-caseload", {});
  if (files[0] === undefined) throw new UserError(t("community.faults"), { cause: messages });
  save(files[0].name, files[0].content);
}

export function Caseload({ standing }: Screen) {
  const title = titleOf({ contract: scheme().care, event: "caseload" });
  return (
    <JobPage {...{ standing, title }} lead={t("care.caseload.lead")}>
      <Card>
        <Upload
          label={t("care.caseload.file")}
          hint={t("care.caseload.file.hint")}
          otherwise={<Action label={t("care.caseload.blank")} run={saveBlank} />}
        >
          {(file) => (
            <JobScreen
              files={[file]}
              layout={layoutFor("caseload", scheme().care)}
              run={(options) => importFile(file, options)}
              questionsOf={questionsOf}
            >
              {(shown) => (
                <>
                  {shown.job.report && <Preview report={shown.job.report} />}
                  {shown.job.exit === 0 && <Sign {...shown} />}
                </>
              )}
            </JobScreen>
          )}
        </Upload>
      </Card>
    </JobPage>
  );
}
