/** What a job could not decide about a file of care. Its findings name the options that settle it. */
import { Ambiguities } from "../community/questions";
import { Choice } from "../shell/controls";
import { type Finding, suggests } from "../shell/findings";
import { t } from "../shell/words";

export type Answers = Record<string, string>;

const UNITS = ["minutes", "decimal-hours", "h.mm"] as const;
const FLAGS = ["allow-overlaps", "allow-after-death", "replace"] as const;

export function Questions(props: {
  findings: Finding[] | undefined;
  value: Answers;
  onValue(value: Answers): void;
}) {
  const { findings = [], value } = props;
  const isAsked = (option: string) => option in value || suggests(findings, option);
  const answer = (option: string, text: string) => props.onValue({ ...value, [option]: text });
  return (
    <>
      <Ambiguities {...props} options={["dates", "decimal"]} />
      {isAsked("unit") && (
        <Choice
          label={t("care.ask.unit")}
          options={[
            ["", t("community.choose")],
            ...UNITS.map((unit) => [unit, t(`care.ask.unit.${unit}`)] as const),
          ]}
          value={value.unit ?? ""}
          onValue={(unit) => answer("unit", unit)}
        />
      )}
      {FLAGS.filter(isAsked).map((flag) => (
        <label key={flag} class="community-check">
          <input
            type="checkbox"
            checked={value[flag] === "true"}
            onChange={({ currentTarget }) => answer(flag, currentTarget.checked ? "true" : "")}
          />
          {t(`care.ask.${flag}`)}
        </label>
      ))}
    </>
  );
}
