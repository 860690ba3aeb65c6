/** The scheme's settings file: what differs from the ledger, and the steps that she signs herself. */

import { useState } from "preact/hooks";
import { scheme } from "../care/contracts";
import { useNameOf } from "../care/names";
import type { Screen } from "../care/parts";
import { filesOf } from "../jobs/job";
import { money } from "../jobs/parts";
import type { Options } from "../jobs/questions";
import { JobScreen, type Shown } from "../jobs/screen";
import { Recording } from "../outbox/recording";
import { type Event, insist, requestsOf } from "../outbox/requests";
import { Files } from "../shell/controls";
import { desk } from "../shell/desk";
import type { Finding } from "../shell/findings";
import * as format from "../shell/format";
import { Card, Notice } from "../shell/layout";
import { loadMessages, translateText } from "../shell/messages";
import { t, UserError } from "../shell/words";
import { choiceOf, labelOf, titleOf } from "../values/labels";
import { JobPage } from "./job";
import { flag } from "./questions";

const EVENTS = [
  ...["set_cap", "correct_cap", "set_holiday", "drop_holiday", "admit_funder", "appoint"],
  ...["entitle", "end_entitlement"],
];

interface Step {
  state: "written" | "waiting" | "failed" | "kept" | "unchecked";
  what: string;
  /** Further lines list a contract's changed settings. */
  detail?: string;
}

interface Report {
  contract: string;
  differences: number;
  steps: Step[];
}

type Args = Record<string, string>;

async function readPlan(file: File, options: Options) {
  const order = { options, files: filesOf("settings", [file]) };
  const [work] = await Promise.all([desk("care-apply", order), loadMessages()]);
  const report: Report | undefined = work.output.trim() ? JSON.parse(work.output) : undefined;
  const { care, office, mandates, documents } = scheme();
  if (report && report.contract !== care) {
    throw new UserError(t("care.settings.other", { named: report.contract, care }));
  }
  const requests = requestsOf<Args>(work);
  for (const { contract, action } of requests.flatMap(({ events }) => events)) {
    const isKnown = [office, mandates, documents].includes(contract) && EVENTS.includes(action);
    insist(isKnown, `${contract} ${action}`);
  }
  return { exit: work.exit, report, requests, findings: work.findings };
}

/** She is shown the events themselves, so only these are compared. */
async function planOf(file: File, options: Options) {
  const plan = await readPlan(file, options);
  const textOf = ({ requests }: typeof plan) =>
    JSON.stringify(requests.map(({ events }) => events));
  return { ...plan, isCurrent: async () => textOf(await readPlan(file, options)) === textOf(plan) };
}

/** From the event itself, and not from the job's description of it. */
function OwnStep({ event: { contract, action, args } }: { event: Event<Args> }) {
  const nameOf = useNameOf();
  const where = { contract, event: action };
  function textOf(name: string, value: string): string {
    if (name === "who") return nameOf(value) === value ? value : `${nameOf(value)} (${value})`;
    if (name === "rate") return money(value);
    if (["since", "until", "free_day"].includes(name)) return format.day(value);
    return ["kind", "type", "task"].includes(name) ? choiceOf(contract, name, value) : value;
  }
  const facts = Object.entries(args).map(
    ([name, it]) => `${labelOf(where, name)}: ${textOf(name, it)}`,
  );
  return (
    <div class="care-item">
      <strong>{titleOf(where)}</strong>
      <p class="care-grounds">{facts.join(" · ")}</p>
    </div>
  );
}

/** A party such as `regio.office`, where it stands as a word of its own. */
const PARTY = /(?<=^| )[a-z][\w-]*(?:\.[\w-]+)+/g;

type NameOf = (party: string) => string;

/** Commands take parties, not names. */
const quotesCommand = (text: string) => text.includes("`");

function withNames(text: string, nameOf: NameOf): string {
  return quotesCommand(text) ? text : text.replace(PARTY, nameOf);
}

function findingWithNames(finding: Finding, nameOf: NameOf): Finding {
  if (quotesCommand(finding.text)) return finding;
  const values = finding.arguments?.map((value) => withNames(value, nameOf));
  return { ...finding, text: withNames(finding.text, nameOf), arguments: values };
}

function OtherSteps({ title, steps }: { title: string; steps: Step[] }) {
  const nameOf = useNameOf();
  const sentenceOf = (english: string) => withNames(translateText(english), nameOf);
  if (steps.length === 0) return null;
  return (
    <Card title={title}>
      {steps.map(({ what, detail = "" }) => {
        const [cause = "", ...settings] = detail.split("\n");
        return (
          <div class="care-item" key={what}>
            <p class="care-grounds">{sentenceOf(what)}</p>
            <p class="hint care-grounds">{sentenceOf(cause)}</p>
            {settings.length > 0 && (
              <details>
                <summary>{t("care.settings.differences")}</summary>
                <p class="care-lines" lang="en">
                  {settings.join("\n")}
                </p>
              </details>
            )}
          </div>
        );
      })}
    </Card>
  );
}

function Steps({ job, signing }: Shown<Awaited<ReturnType<typeof planOf>>>) {
  const { report, requests } = job;
  if (report === undefined) return null;
  const inState = (...states: string[]) =>
    report.steps.filter(({ state }) => states.includes(state));
  const events = requests.flatMap((request) => request.events);
  return (
    <>
      <OtherSteps title={t("care.settings.failed")} steps={inState("failed")} />
      <Card title={t("care.settings.own")}>
        {events.map((event) => (
          <OwnStep key={JSON.stringify(event)} event={event} />
        ))}
        {requests.length === 0 ? (
          <Notice tone="info" live="status">
            {t(report.differences === 0 ? "care.settings.same" : "care.settings.none")}
          </Notice>
        ) : (
          <Recording {...signing} label={t("care.settings.sign")} isNeeded={() => true} />
        )}
      </Card>
      <OtherSteps title={t("care.settings.waiting")} steps={inState("waiting")} />
      <OtherSteps title={t("care.settings.kept")} steps={inState("kept", "unchecked")} />
    </>
  );
}

const offers = () =>
  [flag("remove-missing"), flag("correct-rates")].map((one) => ({ ...one, isOffer: true }));

export function SchemeSettings({ standing }: Screen) {
  const [file, setFile] = useState<File>();
  const nameOf = useNameOf();
  const named = (finding: Finding) => findingWithNames(finding, nameOf);
  const title = titleOf({ contract: scheme().care, event: "scheme_settings" });
  return (
    <JobPage {...{ standing, title }} lead={t("care.settings.lead")}>
      <Card>
        <Files
          label={t("care.settings.file")}
          hint={t("care.settings.file.hint")}
          onFiles={([one]) => setFile(one)}
        />
      </Card>
      {file && (
        <JobScreen
          key={file}
          files={[file]}
          run={(options) => planOf(file, options)}
          questionsOf={offers}
          // A fault in the file names the party as it is written there.
          linesOf={({ report, findings }) => (report ? findings.map(named) : findings)}
        >
          {(shown) => <Steps {...shown} />}
        </JobScreen>
      )}
    </JobPage>
  );
}
