/** An action that runs a job at the gateway. */
import { useState } from "preact/hooks";
import { type Draft, draftOf, type Faults, read, type Shape, type Values } from "../forms/draft";
import { Members } from "../forms/fields";
import { Field, Files, Form } from "../shell/controls";
import type { Order } from "../shell/desk";
import { Card } from "../shell/layout";
import { Loaded, useLoad } from "../shell/load";
import { loadMessages } from "../shell/messages";
import { t, UserError } from "../shell/words";
import { hintOf, labelOf } from "../values/labels";
import { actionName, type Input, LIST_IMPORT } from "../view/format";
import { textOf } from "../view/values";
import type { ActionProps } from "./event-action";
import { inputsOf } from "./inputs";
import { CaseJob, importedArguments } from "./job-result";
import { bankAddressOfJob, Moved } from "./moved";

/** Stored presentation files may set these, which no job takes. */
const IGNORED_OPTIONS = ["list-of"];

const isFile = ({ type }: Input) => type === "file" || type === "files";

/** The values of a list import are arguments of each event; a list repeats an option. */
function optionsOf({ action }: ActionProps, values: Values): Record<string, string> {
  const texts = Object.entries(values)
    .filter(([name, value]) => value !== undefined && !IGNORED_OPTIONS.includes(name))
    .map(([name, value]) => [name, [value].flat().map(textOf).join("\n")]);
  if (action.job !== LIST_IMPORT) return Object.fromEntries(texts);
  return { event: action.signs?.[0] ?? "", arg: texts.map((pair) => pair.join("=")).join("\n") };
}

function JobForm(props: ActionProps & { typed: Shape[]; given: Values }) {
  const { scope, action, typed: fields } = props;
  const shape = { is: "record", name: "", label: "", optional: false, fields } as const;
  const [draft, setDraft] = useState(() => draftOf(shape, props.given));
  const [faults, setFaults] = useState<Faults>(new Map());
  const [chosen, setChosen] = useState<Record<string, File[]>>({});
  const [batch, setBatch] = useState("");
  const [order, setOrder] = useState<Order>();
  const implied: Record<string, Input> =
    action.job === LIST_IMPORT ? { list: { type: "file" } } : {};
  const roles = Object.entries({ ...implied, ...action.ask }).filter(([, input]) => isFile(input));
  const where = { contract: scope.source.contract, event: actionName(action) };
  async function run(): Promise<void> {
    const found: Faults = new Map();
    const form = read(shape, draft, "", found) as Values;
    setFaults(found);
    if (found.size > 0) return;
    const [missing] = roles.find(([role, { optional }]) => !optional && !chosen[role]) ?? [];
    if (missing) throw new UserError(t("cases.file.missing", { label: labelOf(where, missing) }));
    const values = { ...form, ...(await scope.with({ form }).record(action.set)) };
    const files = Object.entries(chosen).flatMap(([role, all]) =>
      all.map((file) => ({ role, file })),
    );
    setOrder({ files, options: { batch: batch.trim(), ...optionsOf(props, values) } });
  }
  function onDraft(next: Draft): void {
    setDraft(next);
    setOrder(undefined);
  }
  function onBatch(label: string): void {
    setBatch(label);
    setOrder(undefined);
  }
  function onFiles(role: string, files: File[]): void {
    setChosen({ ...chosen, [role]: files });
    setOrder(undefined);
  }
  return (
    <Card>
      <Form label={t("forms.check")} run={run}>
        {roles.map(([role, { type }]) => (
          <Files
            key={role}
            label={labelOf(where, role)}
            hint={hintOf(where, role)}
            multiple={type === "files"}
            onFiles={(files) => onFiles(role, files)}
          />
        ))}
        <div class="form">
          <Members {...{ shape, draft, faults, onDraft }} at="" carry={[]} />
        </div>
        {action.job === LIST_IMPORT && (
          <Field
            label={t("cases.job.batch")}
            hint={t("cases.job.batch.hint")}
            value={batch}
            onValue={onBatch}
          />
        )}
      </Form>
      {order && <CaseJob key={order} {...props} order={order} />}
    </Card>
  );
}

export function JobAction(props: ActionProps) {
  const { scope, action } = props;
  const moved = bankAddressOfJob(scope.source.contract, action.job);
  const load = useLoad(async () => {
    await loadMessages();
    const names = Object.entries(action.ask ?? {}).flatMap(([name, one]) =>
      isFile(one) ? [] : name,
    );
    return inputsOf(scope, action, moved ? [] : names, importedArguments(props));
  }, [scope]);
  return (
    <Loaded load={load}>
      {(inputs) => (moved ? <Moved to={moved} /> : <JobForm {...props} {...inputs} />)}
    </Loaded>
  );
}
