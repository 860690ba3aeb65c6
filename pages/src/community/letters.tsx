/** Statements of account and reminder letters, for all members or for one. */
import { useState } from "preact/hooks";
import { Form as EventForm } from "../forms/form";
import { filesOf, type Job, runJob } from "../jobs/job";
import { Fold, PeopleField, Said, useList, withName } from "../jobs/parts";
import { euros } from "../my/euros";
import { periodText } from "../my/periods";
import { Choice, Form, save } from "../shell/controls";
import * as format from "../shell/format";
import { Card, Notice } from "../shell/layout";
import { useLoad } from "../shell/load";
import { visit } from "../shell/visit";
import { language, t } from "../shell/words";
import { accountHoldersOf, type Community, rowsOf } from "./contract";

type Report = { letters: number; total_cents: number };

function Made({ job, name }: { job: Job<Report, object>; name: string }) {
  const { exit, report, findings, files } = job;
  if (exit !== 0 || !report) {
    return <Said tone="bad" title={t("community.letters.failed")} lines={findings} />;
  }
  if (report.letters === 0) {
    return (
      <Notice tone="info" focus>
        {t("community.letters.none")}
      </Notice>
    );
  }
  return (
    <>
      <Notice tone="good" focus>
        {t("community.letters.made", { count: report.letters, sum: euros(report.total_cents) })}
      </Notice>
      {findings.length > 0 && <Said tone="warn" title={t("community.warnings")} lines={findings} />}
      <div class="buttons">
        {files.map((file) => (
          <button
            key={file.name}
            type="button"
            onClick={() => save(file.name.replace("letters", name), file.content)}
          >
            {t("community.letters.save")} {/\d+/.exec(file.name)?.[0]}
          </button>
        ))}
      </div>
    </>
  );
}

function Deadline({ of }: { of: Community }) {
  type Closed = { period: string; start: string };
  const closed = useLoad(() => rowsOf<Closed>(of, "closed"), [of.name]).value ?? [];
  const months = closed
    .toReversed()
    .map(({ period }) => ({ value: period, label: format.month(period) }));
  if (months.length === 0) return null;
  return (
    <Fold title={t("community.letters.deadline")}>
      <p>{t("community.letters.deadline.help")}</p>
      <EventForm contract={of.name} event="remind" options={{ period: months }} />
    </Fold>
  );
}

/** Without a period, statements cover this year and go back to the oldest debt. */
export function Letters({ of, period }: { of: Community; period: string | undefined }) {
  const list = `${of.name} people`;
  const [people] = useList(list);
  const parties = useLoad(() => accountHoldersOf(of), [of.name]).value ?? [];
  const [kind, setKind] = useState("statements");
  const [to, setTo] = useState("");
  const [made, setMade] = useState<{ job: Job<Report, object>; request: string }>();
  const isReminder = kind === "reminders";
  const options = {
    kind: "statement",
    selection: isReminder ? "" : (period ?? ""),
    overdue: `${isReminder}`,
    to,
    lang: language(),
  };
  const request = JSON.stringify(options);
  async function make(): Promise<void> {
    const job = await runJob<Report, object>(
      { name: "letters", actions: [], of, as: visit() },
      { options, files: filesOf("people", [people]) },
    );
    setMade({ job, request });
  }
  const statements = period
    ? t("community.letters.statements", { period: periodText(period) })
    : t("community.letters.current");
  return (
    <Card title={t("community.letters")}>
      <Form label={t("community.letters.make")} run={make}>
        <div class="community-pairs">
          <Choice
            label={t("community.letters.kind")}
            options={[
              ["statements", statements],
              ["reminders", t("community.letters.reminders")],
            ]}
            value={kind}
            onValue={setKind}
          />
          <Choice
            label={t("community.letters.to")}
            options={[
              ["", t("community.letters.all")],
              ...parties.map((party) => [party, withName(party)] as const),
            ]}
            value={to}
            onValue={setTo}
          />
        </div>
        {isReminder && <p>{t("community.letters.reminders.help")}</p>}
        <PeopleField name={list} />
      </Form>
      {made?.request === request && <Made key={made} job={made.job} name={kind} />}
      <Deadline of={of} />
    </Card>
  );
}
