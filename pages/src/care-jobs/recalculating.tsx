/** An officer lists the decided claims that changed facts affect, and proposes the list. */
import { useState } from "preact/hooks";
import { scheme } from "../care/contracts";
import { Grounds } from "../care/corrected";
import { spelled } from "../care/durations";
import { About } from "../care/names";
import { Go, type Screen } from "../care/parts";
import { Recording } from "../outbox/recording";
import { insist } from "../outbox/requests";
import * as format from "../shell/format";
import { Card, Notice } from "../shell/layout";
import { Loaded, useLoad } from "../shell/load";
import { visit } from "../shell/visit";
import { language, t } from "../shell/words";
import { titleOf } from "../values/labels";
import { Amounts, type Args, checkEvents, type Entry, Remarks } from "./entries";
import { Findings, JobPage, runCareJob, SaveFiles } from "./job";
import { ReasonForm } from "./questions";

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

function Lists(props: {
  job: Awaited<ReturnType<typeof recalculate>>;
  report: Report;
  reason: string;
  onReason(reason: string): void;
  onChanged(): void;
}) {
  const { job, reason, onReason } = props;
  const { changes, waiting, dropped, more_minutes, not_judged, judged } = props.report;
  const [isProposed, setProposed] = useState(false);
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
              <Recording
                as={visit()}
                job={job}
                onChanged={props.onChanged}
                label={t("care.recalculate.sign")}
                onDone={() => setProposed(true)}
              />
              {isProposed ? (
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
  const load = useLoad(() => recalculate(reason, client), [reason]);
  return (
    <Loaded load={load} waiting={t("shell.working")}>
      {(job) => (
        <>
          <Findings job={job} />
          {job.report && (
            <Lists
              key={job}
              {...{ job, reason }}
              report={job.report}
              onReason={setReason}
              onChanged={load.again}
            />
          )}
        </>
      )}
    </Loaded>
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
