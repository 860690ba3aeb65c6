/** What a job cannot decide by itself. Usually a finding suggests the option that settles it. */
import { Choice, Field, useAction } from "../shell/controls";
import { type Finding, suggestedValues, suggests } from "../shell/findings";
import * as format from "../shell/format";
import { isWord, t } from "../shell/words";
import { withName } from "./parts";

export type Options = Record<string, string>;

/** With `choices` it is a list, with `ticked` a checkbox, and otherwise a text field. */
export interface Question {
  option: string;
  label: string;
  hint?: string | undefined;
  choices?: (readonly [value: string, text: string])[];
  /** The option's value. Several checkboxes may each add a value to one option. */
  ticked?: string;
  /** Says why the job has stopped, in place of its findings. */
  why?: string;
  /** The job also succeeds without an answer. */
  isOffer?: boolean;
  /** It is asked only while this checkbox is ticked. */
  follows?: Question;
  /** Throws if the answer cannot be used. */
  check?(answer: string): void;
}

/** By the id of their question. */
export type Answers = Record<string, string>;

export const idOf = ({ option, ticked = "" }: Question) => `${option} ${ticked}`;

/** The values of the options that the imports share. A single value makes a checkbox. */
const VALUES: Record<string, string[]> = {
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

function word(key: string, otherwise: string, values = {}): string {
  return isWord(key) ? t(key, values) : otherwise;
}

/** The question and its answer, in words. */
export function describeAnswer([option, value]: [string, string]): [string, string] {
  return [word(`community.ask.${option}`, option), word(`community.ask.${option}.${value}`, value)];
}

export function questionOf(option: string): Question {
  const [label] = describeAnswer([option, ""]);
  const values = VALUES[option] ?? [];
  if (values.length <= 1) return { option, label, ticked: values[0] };
  return { option, label, choices: values.map((one) => [one, describeAnswer([option, one])[1]]) };
}

/** A checkbox that gives the option this meter or member. */
export function questionAbout(option: string, ticked: string, name = ticked): Question {
  return { option, ticked, label: word(`community.ask.${option}`, option, { name }) };
}

/** Those that a finding suggests. An option's name stands for its `questionOf`. */
export function suggested(findings: Finding[], questions: (Question | string)[]): Question[] {
  return questions
    .map((one) => (typeof one === "string" ? questionOf(one) : one))
    .filter(({ option }) => suggests(findings, option));
}

/** For each row of a people list whose name and account both change. */
export function samePersonQuestions(findings: Finding[]): Question[] {
  return suggestedValues(findings, "same-person").map((one) => questionAbout("same-person", one));
}

/** `missing`: the meters that the files lack. */
export function meterFileQuestions(findings: Finding[], missing: string[] = []): Question[] {
  const without = questionAbout("without", missing.join("\n"), format.list(missing.map(withName)));
  return [
    ...suggested(findings, Object.keys(VALUES)),
    ...suggestedValues(findings, "leave-out").map((meter) => questionAbout("leave-out", meter)),
    ...(missing.length > 0 ? [without] : []),
  ];
}

/** The gateway repeats an option for each line of its value. */
export function optionsOf(questions: Question[], answers: Answers): Options {
  const options: Options = {};
  for (const question of questions) {
    const answer = answers[idOf(question)]?.trim();
    if (answer)
      options[question.option] = [options[question.option] ?? [], answer].flat().join("\n");
  }
  return options;
}

export function Ask(props: { question: Question; value: string; onValue(value: string): void }) {
  const { question, ...answer } = props;
  const { label, hint, choices, ticked } = question;
  if (choices) {
    return <Choice label={label} options={[["", t("community.choose")], ...choices]} {...answer} />;
  }
  if (ticked === undefined) return <Field {...{ label, hint }} autocomplete="off" {...answer} />;
  return (
    <label class="community-check">
      <input
        type="checkbox"
        checked={answer.value === ticked}
        onChange={(event) => answer.onValue(event.currentTarget.checked ? ticked : "")}
      />
      {label}
    </label>
  );
}

/** The answers wait for the button, because each run uploads the files again. */
export function Questions(props: {
  questions: Question[];
  answers: Answers;
  /** Its button is the screen's main action. */
  isNext: boolean;
  onAnswer(answer: Answers): void;
  onCheck(): void;
}) {
  const { questions, answers } = props;
  const { start, note } = useAction(async () => {
    for (const question of questions) question.check?.(answers[idOf(question)]?.trim() ?? "");
    props.onCheck();
  });
  function submit(event: Event): void {
    event.preventDefault();
    void start();
  }
  return (
    <form onSubmit={submit}>
      {questions.map((question) => (
        <Ask
          key={idOf(question)}
          question={question}
          value={answers[idOf(question)] ?? ""}
          onValue={(value) => props.onAnswer({ [idOf(question)]: value })}
        />
      ))}
      <div class="buttons">
        <button type="submit" class={props.isNext ? "primary" : undefined}>
          {t("community.check_again")}
        </button>
      </div>
      {note}
    </form>
  );
}
