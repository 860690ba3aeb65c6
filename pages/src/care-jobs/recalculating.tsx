/** An officer lists the decided claims that changed facts affect, and proposes the list. */

import { useState } from "preact/hooks";
import { scheme } from "../care/contracts";
import { Grounds } from "../care/corrected";
import { spelled } from "../care/durations";
import { About } from "../care/names";
import { Go, type Screen } from "../care/parts";
import type { Job } from "../jobs/job";
import { Ask } from "../jobs/questions";
import { JobScreen, SaveFiles, type Shown } from "../jobs/screen";
import { Recording } from "../outbox/recording";
import { insist } from "../outbox/requests";
import { Form } from "../shell/controls";
import * as format from "../shell/format";
import { Card, Notice } from "../shell/layout";
import { language, t } from "../shell/words";
import { titleOf } from "../values/labels";
import { Amounts, type Args, checkEvents, type Entry, Remarks } from "./entries";
import { JobPage, runCareJob } from "./job";
import { reasonQuestion } from "./questions";

type Report = Record<"changes" | "waiting" | "dropped" | "more_minutes" | "not_judged", Entry[]> & {
  judged: number;
};

/** Without a reason, it only lists. Without a client, it checks the claims of all. */
async function recalculate(reason: string, client: string) {
  const job = await runCareJob<Report, Args>(
    "care-recalculate",
    ["recalculate", "drop_correction"],
    {
      options: { reason, client, lang: language() },
    },
  );
  const { changes = [], dropped = [] } = job.report ?? {};
  checkEvents(job.events, [...changes, ...dropped]);
  insist(
    job.events.every(({ args }) => (args.grounds ?? reason) === reason),
    "another reason",
  );
  return job;
}

function ReasonForm({ onReason }: { onReason(reason: string): void }) {
  const [text, setText] = useState("");
  const question = reasonQuestion(true);
  async function run(): Promise<void> {
    question.check?.(text.trim());
    onReason(text.trim());
  }
  return (
    <Form label={t("forms.check")} run={run}>
      <Ask question={question} value={text} onValue={setText} />
    </Form>
  );
}

function Lists(
  props: Shown<Job<Report, Args>> & { reason: string; onReason(reason: string): void },
) {
  const { job, signing, isDone, reason, onReason } = props;
  if (job.report === undefined) return null;
  const { changes, waiting, dropped, more_minutes, not_judged, judged } = job.report;
  const counts = { all: format.number(judged), count: format.number(changes.length) };
  const title = t("care.recalculate.changes");
  return (
    <>
      <Notice tone="info" live="status" focus={reason !== ""}>
        {t(changes.length > 0 ? "care.recalculate.found" : "care.recalculate.none", counts)}
      </Notice>
      {changes.length + dropped.length > 0 && (
        <Card title={title}>
          {changes.length > 0 && <Amounts name="changes" title={title} entries={changes} />}
          {dropped.length > 0 && <p>{t("care.recalculate.dropped", { count: dropped.length })}</p>}
          {reason === "" ? (
            <ReasonForm onReason={onReason} />
          ) : (
            <>
              <Grounds label={t("care.grounds.officer")} text={reason} />
              <Recording {...signing} label={t("care.recalculate.sign")} />
              {isDone ? (
                <p>{t("care.recalculate.next")}</p>
              ) : (
                <button type="button" onClick={() => onReason("")}>
                  {t("forms.change")}
                </button>
              )}
            </>
          )}
        </Card>
      )}
      {waiting.length > 0 && (
        <Card title={t("care.recalculate.waiting")}>
          <Amounts name="waiting" title={t("care.recalculate.waiting")} entries={waiting} />
          <Go to={["list"]} text={titleOf({ contract: scheme().care, event: "confirm_list" })} />
        </Card>
      )}
      <Remarks name="skipped" title={t("care.recalculate.not_judged")} entries={not_judged} />
      <Remarks
        name="more"
        title={t("care.recalculate.more")}
        entries={more_minutes}
        remarkOf={(it) =>
          t(it.alternative_to ? "care.recalculate.more.either" : "care.recalculate.more.why", {
            hours: spelled(BigInt(it.more_minutes)),
          })
        }
      />
      <SaveFiles files={job.files} />
    </>
  );
}

function Check({ client }: { client: string }) {
  const [reason, setReason] = useState("");
  return (
    <JobScreen run={() => recalculate(reason, client)} inputs={[reason]}>
      {(shown) => <Lists {...shown} reason={reason} onReason={setReason} />}
    </JobScreen>
  );
}

export function Recalculation({ standing, path: [client = ""] }: Screen) {
  const title = titleOf({ contract: scheme().care, event: "check_paid" });
  return (
    <JobPage {...{ standing, title }} lead={t("care.recalculate.lead")} needs="officer">
      <About holder={client || undefined} />
      <Check client={client} />
    </JobPage>
  );
}
