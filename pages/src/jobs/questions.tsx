/** Where files can be read in two ways, the command's finding suggests the option that settles it. */
import { Choice, Field } from "../shell/controls";
import { type Finding, suggestedValues, suggests } from "../shell/findings";
import * as format from "../shell/format";
import { isWord, t } from "../shell/words";
import { withName } from "./parts";

export interface Question {
  option: string;
  /** The meter or member that a repeated option is asked about; several are on a line each. */
  about?: string;
}

/** By the id of their question. */
export type Answers = Record<string, string>;

const CHOICES: Record<string, string[]> = {
  unit: ["kWh", "Wh", "MWh", "kW", "W", "MW"],
  stamped: ["start", "end"],
  dates: ["dmy", "mdy"],
  decimal: ["point", "comma"],
  zone: ["UTC", "+01:00", "+02:00"],
  step: ["15", "30", "60"],
  steps: ["split"],
  plausible: ["true"],
  "allow-gaps": ["true"],
  consumption: ["net", "gross"],
  "meter-id": [],
};

export const idOf = ({ option, about = "" }: Question) => `${option} ${about}`;

export function questionsOf(findings: Finding[], missing: string[]): Question[] {
  return [
    ...Object.keys(CHOICES)
      .filter((option) => suggests(findings, option))
      .map((option) => ({ option })),
    ...suggestedValues(findings, "leave-out").map((about) => ({ option: "leave-out", about })),
    ...(missing.length > 0 ? [{ option: "without", about: missing.join("\n") }] : []),
  ];
}

/** The desk repeats an option for each line of its value. */
export function optionsOf(questions: Question[], answers: Answers): Record<string, string> {
  const options: Record<string, string> = {};
  for (const question of questions) {
    const answer = answers[idOf(question)]?.trim();
    if (answer)
      options[question.option] = [options[question.option] ?? [], answer].flat().join("\n");
  }
  return options;
}

function word(key: string, otherwise: string, values = {}): string {
  return isWord(key) ? t(key, values) : otherwise;
}

/** The question and its answer, in words. */
export function describeAnswer([option, value]: [string, string]): [string, string] {
  return [word(`community.ask.${option}`, option), word(`community.ask.${option}.${value}`, value)];
}

/** Asks for those of a job's options that its findings suggest. */
export function Ambiguities(props: {
  options: string[];
  findings: Finding[] | undefined;
  value: Record<string, string>;
  onValue(value: Record<string, string>): void;
}) {
  const { findings = [], value } = props;
  const isAsked = (option: string) => option in value || suggests(findings, option);
  return (
    <>
      {props.options.filter(isAsked).map((option) => (
        <Ask
          key={option}
          question={{ option }}
          value={value[option] ?? ""}
          onValue={(answer) => props.onValue({ ...value, [option]: answer })}
        />
      ))}
    </>
  );
}

export function Ask(props: { question: Question; value: string; onValue(value: string): void }) {
  const { question, ...answer } = props;
  const { option, about } = question;
  const name = about && option === "without" ? format.list(about.split("\n").map(withName)) : about;
  const label = word(`community.ask.${option}`, option, { name });
  const choices = CHOICES[option] ?? [];
  if (about !== undefined || choices.length === 1) {
    const yes = about ?? choices[0] ?? "";
    return (
      <label class="community-check">
        <input
          type="checkbox"
          checked={answer.value === yes}
          onChange={(event) => answer.onValue(event.currentTarget.checked ? yes : "")}
        />
        {label}
      </label>
    );
  }
  if (choices.length === 0) return <Field label={label} {...answer} />;
  const texts = choices.map((one) => [one, word(`community.ask.${option}.${one}`, one)] as const);
  return <Choice label={label} options={[["", t("community.choose")], ...texts]} {...answer} />;
}
