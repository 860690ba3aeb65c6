/** Shows what a file changes in the stored list, and stores it once the manager agrees. */
import { useState } from "preact/hooks";
import { ChangedFields } from "../directory/fields";
import { SharedAccounts } from "../directory/iban";
import {
  type Change,
  type Checked,
  changeCount,
  type Preview,
  previewList,
  storeList,
} from "../directory/store";
import { Choice, Field, Form } from "../shell/controls";
import type { Finding } from "../shell/findings";
import { Badge, Notice, Table } from "../shell/layout";
import { Loaded, useLoad } from "../shell/load";
import { t } from "../shell/words";
import { Said } from "./parts";
import { type Answers, optionsOf, Questions, samePersonQuestions } from "./questions";

function ChangeTable({ caption, changes }: { caption: string; changes: Change[] }) {
  const difference = (change: Change) => (
    <>
      <Badge tone={change.account ? "warn" : "info"}>{t(`directory.${change.kind}`)}</Badge>
      {change.lost && <div>{t("details.lost.discarded")}</div>}
      <ChangedFields fields={change.fields} />
    </>
  );
  return (
    <Table
      caption={caption}
      rows={changes}
      columns={[
        { head: t("arg.name"), cell: ({ name, party }) => `${name} (${party})` },
        { head: caption, cell: difference },
      ]}
    />
  );
}

function Changes({ report }: Pick<Preview, "report">) {
  const { count, added, changed, removed, changes } = report;
  return (
    <>
      <Notice tone="info" live="status">
        {t("directory.preview", { count, added, changed, removed })}
      </Notice>
      {removed > 0 && <Notice tone="warn">{t("directory.removes", { count: removed })}</Notice>}
      <SharedAccounts shared={report.shared} />
      {changes.length > 0 && <ChangeTable caption={t("directory.changes")} changes={changes} />}
      {changes.length > 0 && changes.length < changeCount(report) && (
        <p class="hint">{t("cases.job.first", { count: changes.length })}</p>
      )}
    </>
  );
}

function Review(props: { preview: Preview; onStored(): void; onOverwrites(is: boolean): void }) {
  const { preview, onStored } = props;
  const { report, isSigned, registration } = preview;
  const [checker, setChecker] = useState("");
  const [progress, setProgress] = useState<number>();
  const [reverts, setReverts] = useState(false);
  const run = () => storeList(preview, checker.trim(), setProgress, reverts).then(onStored);
  return (
    <Form label={t(isSigned ? "directory.sign" : "directory.store")} run={run}>
      <Changes report={report} />
      {report.kept && (
        <>
          <Notice tone="warn">{t("details.kept.help")}</Notice>
          <ChangeTable caption={t("details.kept")} changes={report.kept} />
        </>
      )}
      {(preview.overwrites || preview.keepsEdits) && (
        <Choice
          label={t("details.kept")}
          options={[
            ["false", t("details.kept.keep")],
            ["true", t("details.kept.overwrite")],
          ]}
          value={`${preview.overwrites}`}
          onValue={(text) => props.onOverwrites(text === "true")}
        />
      )}
      {report.reverted && (
        <>
          <Notice tone="bad">{t("details.revert.help")}</Notice>
          <Choice
            label={t("details.revert")}
            options={[
              ["false", t("details.revert.no")],
              ["true", t("details.revert.yes")],
            ]}
            value={`${reverts}`}
            onValue={(text) => setReverts(text === "true")}
          />
        </>
      )}
      {report.changes.some(({ account }) => account) && (registration || !isSigned) && (
        <Notice tone="warn">{t(isSigned ? "directory.waits" : "directory.at_once")}</Notice>
      )}
      {isSigned && !registration && (
        <>
          <p>{t("directory.registers")}</p>
          <Field
            label={t("directory.checker")}
            hint={t("directory.checker.hint")}
            value={checker}
            onValue={setChecker}
          />
        </>
      )}
      {progress !== undefined && <progress aria-label={t("community.progress")} value={progress} />}
    </Form>
  );
}

function Refused(props: { findings: Finding[]; onSamePeople(parties: string): void }) {
  const { findings } = props;
  const [answers, setAnswers] = useState<Answers>({});
  const questions = samePersonQuestions(findings);
  if (questions.length === 0) {
    return <Said tone="bad" title={t("community.faults")} lines={findings} />;
  }
  return (
    <>
      <Said tone="warn" title={t("community.asks")} lines={findings} />
      <Questions
        {...{ questions, answers }}
        isNext
        onAnswer={(answer) => setAnswers({ ...answers, ...answer })}
        onCheck={() => props.onSamePeople(optionsOf(questions, answers)["same-person"] ?? "")}
      />
    </>
  );
}

function needsNoReview({ isSigned, report, keepsEdits, overwrites }: Preview): boolean {
  return !isSigned && report.changes.length === 0 && !keepsEdits && !overwrites;
}

/** Give it the file as its key. With nothing to review or sign, the file is stored at once. */
export function Storing(props: {
  contract: string;
  file: File;
  merges?: boolean;
  /** What she has confirmed in an earlier step. */
  samePeople?: string | undefined;
  /** It follows another signature, after which she may believe that she is done. */
  isSecondStep?: boolean;
  onStored(): void;
}) {
  const [isStored, setStored] = useState(false);
  const [overwrites, setOverwrites] = useState(false);
  const [samePeople, setSamePeople] = useState(props.samePeople ?? "");
  const addSamePeople = (more: string) => setSamePeople(`${samePeople}\n${more}`.trim());
  function onStored(): void {
    setStored(true);
    props.onStored();
  }
  const load = useLoad(async () => {
    const { contract, file, merges = false } = props;
    const checked = await previewList({ contract, file, merges, overwrites, samePeople });
    if (checked.preview && needsNoReview(checked.preview)) {
      await storeList(checked.preview);
      onStored();
    }
    return checked;
  }, [overwrites, samePeople]);
  function show({ preview, findings }: Checked) {
    if (!preview) return <Refused findings={findings} onSamePeople={addSamePeople} />;
    const notes = findings.length > 0 && (
      <Said tone="warn" title={t("community.notes")} lines={findings} />
    );
    if (isStored) {
      return (
        <>
          <Notice tone="good" live="status" focus>
            {t("directory.stored", { count: preview.report.count })}
          </Notice>
          {notes}
          <SharedAccounts shared={preview.report.shared} />
        </>
      );
    }
    return (
      <>
        {props.isSecondStep && (
          <Notice tone="warn" focus>
            {t("directory.step_left")}
          </Notice>
        )}
        {notes}
        <Review preview={preview} onStored={onStored} onOverwrites={setOverwrites} />
      </>
    );
  }
  return (
    <Loaded load={load} waiting={t("community.reading")}>
      {show}
    </Loaded>
  );
}
