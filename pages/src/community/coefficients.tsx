/** A month's allocation coefficients, as files for the grid operator (docs/reference/key-files.md). */

import { zipSync } from "fflate";
import { useState } from "preact/hooks";
import { filesOf, type Job, runJob } from "../jobs/job";
import { Fold, PointsField, usePoints, useStoredList } from "../jobs/parts";
import { Ask, questionOf } from "../jobs/questions";
import { hasFailed, JobScreen } from "../jobs/screen";
import { Choice, Field, Files, Form, save } from "../shell/controls";
import { Card, Notice } from "../shell/layout";
import { visit } from "../shell/visit";
import { t, UserError } from "../shell/words";
import type { Community } from "./contract";

const LAYOUTS = [
  "fr-producer",
  "fr-operation",
  "fr-static",
  "es-fixed",
  "es-hourly",
  "own",
] as const;

function Written({ month, job }: { month: string; job: Job<object, object> }) {
  const { files } = job;
  const byName = Object.fromEntries(files.map(({ name, content }) => [name, content]));
  return (
    <>
      <Notice tone="good" focus>
        {t("community.coefficients.made", { count: files.length })}
      </Notice>
      <div class="buttons">
        {files.length > 1 && (
          <button type="button" onClick={() => save(`${month}-keys.zip`, zipSync(byName))}>
            {t("community.coefficients.all")}
          </button>
        )}
        {files.map(({ name, content }) => (
          <button key={name} type="button" onClick={() => save(name, content)}>
            {name}
          </button>
        ))}
      </div>
    </>
  );
}

function Writing({ of, month }: { of: Community; month: string }) {
  const points = usePoints(of.name);
  const hasList = useStoredList(of.name).value;
  const [options, setOptions] = useState({
    layout: "fr-producer",
    operation: "",
    "allow-gaps": "",
  });
  const [own, setOwn] = useState<File>();
  const [asked, setAsked] = useState<{ options: object }>();
  const isOwn = options.layout === "own";
  async function run(): Promise<void> {
    if (!(points || hasList) || (isOwn && !own)) throw new UserError(t("community.prices.no_file"));
    setAsked({ options });
  }
  const write = () =>
    runJob<object, object>(
      { name: "community-keys", actions: [], of, as: visit() },
      {
        options: {
          ...options,
          month,
          operation: options.operation.trim(),
          ...(isOwn && { layout: "" }),
        },
        files: [...filesOf("points", [points]), ...filesOf("layout", isOwn ? [own] : [])],
      },
    );
  const field = (name: keyof typeof options) => ({
    value: options[name],
    onValue: (value: string) => setOptions({ ...options, [name]: value }),
  });
  return (
    <>
      <Form label={t("community.coefficients.make")} run={run}>
        <Choice
          {...field("layout")}
          label={t("community.coefficients.layout")}
          hint={t("community.coefficients.layout.hint")}
          options={LAYOUTS.map((one) => [one, t(`community.layout.${one}`)])}
        />
        {isOwn && <Files label={t("community.layout.file")} onFiles={([one]) => setOwn(one)} />}
        <Field
          {...field("operation")}
          label={t("community.coefficients.operation")}
          hint={t("community.coefficients.operation.hint")}
        />
        {hasList === false && <PointsField contract={of.name} />}
        <Ask question={questionOf("allow-gaps")} {...field("allow-gaps")} />
      </Form>
      {asked?.options === options && (
        <JobScreen
          run={write}
          inputs={[asked]}
          isFaulty={hasFailed}
          notes={t("community.coefficients.remarks")}
        >
          {({ job }) => <Written month={month} job={job} />}
        </JobScreen>
      )}
    </>
  );
}

export function Coefficients(props: { of: Community; month: string }) {
  return (
    <Card title={t("community.coefficients")}>
      <p>{t("community.coefficients.help")}</p>
      <Fold title={t("community.coefficients.open")}>
        <Writing key={props.month} {...props} />
      </Fold>
    </Card>
  );
}
