/** What a job could not decide about a file of care. Its findings name the options that settle it. */
import { useState } from "preact/hooks";
import { scheme } from "../care/contracts";
import { Ambiguities } from "../jobs/questions";
import { Choice, Field, Form } from "../shell/controls";
import { type Finding, suggests } from "../shell/findings";
import { t, UserError } from "../shell/words";
import { hintOf, labelOf } from "../values/labels";

export type Answers = Record<string, string>;

const REASON_BYTES_MAX = 200;
const UNITS = ["minutes", "decimal-hours", "h.mm"] as const;
const FLAGS = ["allow-overlaps", "allow-after-death", "replace"] as const;

interface Asking {
  findings?: Finding[] | undefined;
  value: Answers;
  onValue(value: Answers): void;
}

/** Shown once a finding suggests the option, or if `isAsked`. `yes`: its value when ticked. */
export function Flag(
  props: Asking & { option: string; label: string; yes?: string; isAsked?: boolean },
) {
  const { findings = [], value, option, yes = "true" } = props;
  if (!(props.isAsked || option in value || suggests(findings, option))) return null;
  return (
    <label class="community-check">
      <input
        type="checkbox"
        checked={value[option] === yes}
        onChange={({ currentTarget }) =>
          props.onValue({ ...value, [option]: currentTarget.checked ? yes : "" })
        }
      />
      {props.label}
    </label>
  );
}

export function ReasonForm({ onReason }: { onReason(reason: string): void }) {
  const [text, setText] = useState("");
  const where = { contract: scheme().care, event: "correct_claim" };
  async function run(): Promise<void> {
    const reason = text.trim();
    if (reason === "") throw new UserError(t("care.recalculate.reason"));
    if (new TextEncoder().encode(reason).length > REASON_BYTES_MAX) {
      throw new UserError(t("forms.text.long", { count: REASON_BYTES_MAX }));
    }
    onReason(reason);
  }
  return (
    <Form label={t("forms.check")} run={run}>
      <Field
        label={labelOf(where, "grounds")}
        hint={hintOf(where, "grounds")}
        autocomplete="off"
        value={text}
        onValue={setText}
      />
    </Form>
  );
}

/** After a merger. The finding names the funders. */
export function FunderForm({ findings = [], value, onValue }: Asking) {
  const [text, setText] = useState("");
  if (!("funder" in value || suggests(findings, "funder"))) return null;
  return (
    <Form label={t("forms.check")} run={async () => onValue({ ...value, funder: text.trim() })}>
      <Field label={t("care.ask.funder")} autocomplete="off" value={text} onValue={setText} />
    </Form>
  );
}

export function HoursQuestions(props: Asking) {
  const { findings = [], value } = props;
  return (
    <>
      <Ambiguities {...props} findings={findings} options={["dates", "decimal"]} />
      {("unit" in value || suggests(findings, "unit")) && (
        <Choice
          label={t("care.ask.unit")}
          options={[
            ["", t("community.choose")],
            ...UNITS.map((unit) => [unit, t(`care.ask.unit.${unit}`)] as const),
          ]}
          value={value.unit ?? ""}
          onValue={(unit) => props.onValue({ ...value, unit })}
        />
      )}
      <FunderForm {...props} />
      {FLAGS.map((flag) => (
        <Flag key={flag} {...props} option={flag} label={t(`care.ask.${flag}`)} />
      ))}
    </>
  );
}
