/** A second officer confirms, or rejects, a whole list of what waits for her. */

import { useState } from "preact/hooks";
import { scheme } from "../care/contracts";
import { Go, type Screen } from "../care/parts";
import type { Job } from "../jobs/job";
import { JobScreen, SaveFiles, type Shown } from "../jobs/screen";
import { Recording } from "../outbox/recording";
import { Choice } from "../shell/controls";
import { Card, Notice } from "../shell/layout";
import { language, t } from "../shell/words";
import { titleOf } from "../values/labels";
import { Amounts, type Args, checkEvents, type Entry, Remarks } from "./entries";
import { JobPage, runCareJob } from "./job";

type Report = Record<"entries" | "blocked" | "unproposed", Entry[]> & {
  recalculation_due: boolean;
};

const KINDS = {
  all: [],
  paper: ["paper"],
  review: ["review"],
  corrections: ["recalculation", "correction", "move"],
};

const EVENTS = {
  confirm: ["confirm", "confirm_correction", "confirm_split"],
  drop: ["withdraw", "drop_correction"],
};

interface Wanted {
  kinds: keyof typeof KINDS;
  action: keyof typeof EVENTS;
}

async function listOf({ kinds, action }: Wanted) {
  const options = { kind: KINDS[kinds].join("\n"), drop: `${action === "drop"}`, lang: language() };
  const job = await runCareJob<Report, Args>("care-confirm", EVENTS[action], { options });
  checkEvents(job.events, job.report?.entries ?? []);
  return job;
}

function Lists(props: Shown<Job<Report, Args>> & Pick<Wanted, "action">) {
  const { job, signing, isDone, action } = props;
  const { report } = job;
  if (report === undefined) return null;
  const title = t(`care.list.${action}.title`);
  return (
    <>
      <Card title={title}>
        {report.entries.length === 0 ? (
          <p role="status">{t("care.list.none")}</p>
        ) : (
          <>
            <Amounts name="entries" title={title} entries={report.entries} />
            {action === "drop" && <Notice tone="warn">{t("care.list.drop.effect")}</Notice>}
            <Recording {...signing} label={t(`care.list.${action}`)} />
          </>
        )}
        {isDone && report.recalculation_due && (
          <>
            <p>{t("care.list.again")}</p>
            <Go
              to={["recalculate"]}
              text={titleOf({ contract: scheme().care, event: "check_paid" })}
            />
          </>
        )}
      </Card>
      <Remarks
        name="blocked"
        title={t("care.list.blocked")}
        entries={[...report.blocked, ...report.unproposed]}
      />
      <SaveFiles files={job.files} />
    </>
  );
}

function Chosen() {
  const [wanted, setWanted] = useState<Wanted>({ kinds: "all", action: "confirm" });
  return (
    <>
      <Card>
        <Choice
          label={t("care.list.kinds")}
          options={(["all", "paper", "review", "corrections"] as const).map((one) => [
            one,
            t(`care.list.kinds.${one}`),
          ])}
          value={wanted.kinds}
          onValue={(kinds) => setWanted({ ...wanted, kinds: kinds as Wanted["kinds"] })}
        />
        <Choice
          label={t("care.list.action")}
          options={(["confirm", "drop"] as const).map((one) => [one, t(`care.list.${one}`)])}
          value={wanted.action}
          onValue={(action) => setWanted({ ...wanted, action: action as Wanted["action"] })}
        />
        <button type="button" onClick={() => setWanted({ ...wanted })}>
          {t("care.list.reload")}
        </button>
      </Card>
      <JobScreen run={() => listOf(wanted)} inputs={[wanted]}>
        {(shown) => <Lists {...shown} action={wanted.action} />}
      </JobScreen>
    </>
  );
}

export function ConfirmList({ standing }: Screen) {
  const title = titleOf({ contract: scheme().care, event: "confirm_list" });
  return (
    <JobPage {...{ standing, title }} lead={t("care.list.lead")} needs="officer">
      <Chosen />
    </JobPage>
  );
}
