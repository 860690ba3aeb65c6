/** Statements of account and reminder letters, for all members or for one. */
import type { ComponentChildren } from "preact";
import { useState } from "preact/hooks";
import { Form as EventForm } from "../forms/form";
import { type Job, runJob } from "../jobs/job";
import { MissingList, Said } from "../jobs/parts";
import { euros } from "../my/euros";
import { periodText } from "../my/periods";
import { Choice, Form, save } from "../shell/controls";
import * as format from "../shell/format";
import { Card, Notice } from "../shell/layout";
import { Loaded, useLoad } from "../shell/load";
import { visit } from "../shell/visit";
import { language, t } from "../shell/words";
import { Actions } from "./actions";
import { type Community, rowsOf } from "./contract";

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
      {findings.length > 0 && (
        <Said tone="warn" title={t("community.coefficients.remarks")} lines={findings} />
      )}
      <div class="buttons">
        {files.map((file) => (
          <button
            key={file.name}
            type="button"
            onClick={() => save(file.name.replace("letters", name), file.content)}
          >
            {t("community.letters.save", { count: report.letters })} {/\d+/.exec(file.name)?.[0]}
          </button>
        ))}
      </div>
    </>
  );
}

export type LetterKind = "statements" | "reminders";

/** Without a period, statements cover this year and go back to the oldest debt. */
export function LetterForm(props: {
  of: Community;
  kind: LetterKind;
  period?: string | undefined;
  /** Default: all members. */
  to?: string;
  children?: ComponentChildren;
}) {
  const { of, kind, period = "", to = "" } = props;
  const [made, setMade] = useState<{ job: Job<Report, object>; request: string }>();
  const isReminder = kind === "reminders";
  const options = {
    kind: "statement",
    selection: isReminder ? "" : period,
    overdue: `${isReminder}`,
    to,
    lang: language(),
  };
  const request = JSON.stringify(options);
  async function make(): Promise<void> {
    const job = await runJob<Report, object>(
      { name: "letters", actions: [], of, as: visit() },
      { options },
    );
    setMade({ job, request });
  }
  return (
    <>
      <Form label={t(to ? "member.letter.make" : "community.letters.make")} run={make}>
        {props.children}
        <MissingList contract={of.name} />
      </Form>
      {made?.request === request && <Made key={made} job={made.job} name={kind} />}
    </>
  );
}

function Deadline({ of }: { of: Community }) {
  const load = useLoad(() => rowsOf<{ period: string }>(of, "closed"), [of.name]);
  const optionOf = ({ period }: { period: string }) => ({
    value: period,
    label: format.month(period),
  });
  return (
    <>
      <p>{t("community.letters.deadline.help")}</p>
      <Loaded load={load}>
        {(closed) => (
          <EventForm
            contract={of.name}
            event="remind"
            without={["who"]}
            given={{ period: closed.at(-1)?.period }}
            options={{ period: closed.toReversed().map(optionOf) }}
          />
        )}
      </Loaded>
    </>
  );
}

/** For all members. */
export function Letters({ of, period }: { of: Community; period: string | undefined }) {
  const [kind, setKind] = useState<LetterKind>("statements");
  const statements = period
    ? t("community.letters.statements", { period: periodText(period) })
    : t("community.letters.current");
  const title = t("community.letters.deadline");
  return (
    <Card title={t("community.letters")}>
      <LetterForm {...{ of, kind, period }}>
        <Choice
          label={t("community.letters.kind")}
          options={[
            ["statements", statements],
            ["reminders", t("community.letters.reminders")],
          ]}
          value={kind}
          onValue={(value) => setKind(value as LetterKind)}
        />
        {kind === "reminders" && <p>{t("community.letters.reminders.help")}</p>}
      </LetterForm>
      <Actions all={[{ label: title, title, form: () => <Deadline of={of} /> }]} />
    </Card>
  );
}
