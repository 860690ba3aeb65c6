/** Shows what a file changes in the stored list, and stores it once the manager agrees. */
import { useState } from "preact/hooks";
import { Field, Form } from "../shell/controls";
import { Badge, Notice, Table } from "../shell/layout";
import { Loaded, useLoad } from "../shell/load";
import { isWord, t } from "../shell/words";
import { Iban, SharedAccounts } from "./iban";
import { type Change, changeCount, type Preview, previewList, storeList } from "./store";

function Difference({ change }: { change: Change }) {
  const shown = (field: string, value: string) =>
    value && field === "iban" ? <Iban value={value} /> : <bdi>{value || "–"}</bdi>;
  return (
    <>
      <Badge tone={change.account ? "warn" : "info"}>{t(`directory.${change.kind}`)}</Badge>
      {change.fields.map(({ field, old, new: next }) => {
        const label = `directory.field.${field}`;
        return (
          <div key={field}>
            {isWord(label) ? t(label) : field.toUpperCase()}: {shown(field, old)} →{" "}
            <b>{shown(field, next)}</b>
          </div>
        );
      })}
    </>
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
      {changes.length > 0 && (
        <Table
          caption={t("directory.changes")}
          rows={changes}
          columns={[
            { head: t("arg.name"), cell: ({ name, party }) => `${name} (${party})` },
            { head: t("directory.changes"), cell: (change) => <Difference change={change} /> },
          ]}
        />
      )}
      {changes.length > 0 && changes.length < changeCount(report) && (
        <p class="hint">{t("cases.job.first", { count: changes.length })}</p>
      )}
    </>
  );
}

function Review({ preview, onStored }: { preview: Preview; onStored(): void }) {
  const { report, notices, isSigned, registration } = preview;
  const [checker, setChecker] = useState("");
  const [progress, setProgress] = useState<number>();
  const run = () => storeList(preview, checker.trim(), setProgress).then(onStored);
  return (
    <Form label={t(isSigned ? "directory.sign" : "directory.store")} run={run}>
      <Changes report={report} />
      {notices.map((line) => (
        <p key={line}>{line}</p>
      ))}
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

/** Give it the file as its key. With nothing to review or sign, the file is stored at once. */
export function Storing(props: {
  contract: string;
  file: File;
  merges?: boolean;
  /** It follows another signature, after which she may believe that she is done. */
  isSecondStep?: boolean;
  onStored(): void;
}) {
  const [isStored, setStored] = useState(false);
  function onStored(): void {
    setStored(true);
    props.onStored();
  }
  const load = useLoad(async () => {
    const { contract, file, merges = false } = props;
    const preview = await previewList({ contract, file, merges });
    if (!preview.isSigned && preview.report.changes.length === 0) {
      await storeList(preview);
      onStored();
    }
    return preview;
  }, []);
  return (
    <Loaded load={load} waiting={t("shell.working")}>
      {(preview) =>
        isStored ? (
          <>
            <Notice tone="good" live="status" focus>
              <p>{t("directory.stored", { count: preview.report.count })}</p>
              {preview.notices.map((line) => (
                <p key={line}>{line}</p>
              ))}
            </Notice>
            <SharedAccounts shared={preview.report.shared} />
          </>
        ) : (
          <>
            {props.isSecondStep && (
              <Notice tone="warn" focus>
                {t("directory.step_left")}
              </Notice>
            )}
            <Review preview={preview} onStored={onStored} />
          </>
        )
      }
    </Loaded>
  );
}
