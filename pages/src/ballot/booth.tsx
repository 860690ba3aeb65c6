/** From a valid code to a confirmed ballot: choose, review, cast. */
import { useEffect, useLayoutEffect, useRef, useState } from "preact/hooks";
import { Action, Form, save } from "../shell/controls";
import { Notice } from "../shell/layout";
import { t, UserError } from "../shell/words";
import {
  cast,
  dropPending,
  type Election,
  fetchReceipt,
  hasResult,
  money,
  nameOf,
  type Option,
  pendingBallot,
  seal,
  type Voter,
} from "./election";

interface Selection {
  election: Election;
  chosen: number[];
}

/** Takes the focus, so that a screen reader announces the step. */
function Step({ title }: { title: string }) {
  const heading = useRef<HTMLHeadingElement>(null);
  useLayoutEffect(() => heading.current?.focus(), []);
  return (
    <h2 ref={heading} tabIndex={-1}>
      {title}
    </h2>
  );
}

function OptionText({ election, option }: { election: Election; option: Option }) {
  return (
    <span class="ballot-text">
      <strong>{nameOf(option)}</strong>{" "}
      {election.currency && <span>{money(election, option.cost)}</span>}{" "}
      {option.about && <small>{option.about}</small>}
    </span>
  );
}

export function TotalCost({ election, chosen }: Selection) {
  const options = election.options.filter(({ no }) => chosen.includes(no));
  if (!election.currency || options.length === 0) return null;
  const amount = money(
    election,
    options.reduce((sum, { cost }) => sum + cost, 0),
  );
  return <> {t("ballot.total", { amount, budget: money(election, election.budget) })}</>;
}

export function Choose(props: Selection & { onChosen(chosen: number[]): void; onDone(): void }) {
  const { election, chosen } = props;
  const { least, most } = election;
  const range = least === 0 ? "ballot.choose.most" : "ballot.choose.range";
  const rule = t(least === most ? "ballot.choose.exact" : range, { least, most });
  function toggle(no: number): void {
    const others = most === 1 ? [] : chosen.filter((one) => one !== no);
    props.onChosen(chosen.includes(no) ? others : [...others, no]);
  }
  async function finish(): Promise<void> {
    if (chosen.length < least || chosen.length > most) throw new UserError(rule);
    props.onDone();
  }
  return (
    <Form label={t("ballot.review")} run={finish}>
      <Step title={t("ballot.choose")} />
      {election.currency && (
        <p>{t("ballot.budget", { amount: money(election, election.budget) })}</p>
      )}
      <fieldset class="ballot-options">
        <legend>{rule}</legend>
        {election.options.map((option) => (
          <label key={option.no}>
            <input
              type="checkbox"
              checked={chosen.includes(option.no)}
              onChange={() => toggle(option.no)}
            />
            <OptionText election={election} option={option} />
          </label>
        ))}
      </fieldset>
      <p role="status" class={chosen.length > most ? "error" : undefined}>
        {t("ballot.chosen", { count: chosen.length, most })}.
        <TotalCost election={election} chosen={chosen} />
      </p>
    </Form>
  );
}

function Review({ election, chosen }: Selection) {
  return (
    <>
      <Step title={t("ballot.review.title")} />
      {chosen.length === 0 && <Notice tone="warn">{t("ballot.blank")}</Notice>}
      <ul class="ballot-list">
        {election.options
          .filter(({ no }) => chosen.includes(no))
          .map((option) => (
            <li key={option.no}>
              <OptionText election={election} option={option} />
            </li>
          ))}
      </ul>
      <p>
        <TotalCost election={election} chosen={chosen} />
      </p>
      <p class="hint">{t("ballot.review.help")}</p>
    </>
  );
}

function Tracked({ election, voter }: { election: Election; voter: Voter }) {
  const { tracker, ballot } = voter;
  if (tracker === null)
    return (
      <Notice tone="info" live="status" focus>
        {t("ballot.none")}
      </Notice>
    );
  return (
    <>
      <Notice tone="good" live="status" focus>
        <h2>{t(hasResult(election) ? "ballot.counted" : "ballot.recorded")}</h2>
        <p>
          {t("ballot.tracker")}{" "}
          <code class="ballot-hash" translate={false}>
            {tracker}
          </code>
        </p>
        <p>{t(ballot === undefined ? "ballot.tracker.compare" : "ballot.tracker.keep")}</p>
      </Notice>
      {ballot !== undefined && (
        <div class="buttons">
          <button
            type="button"
            onClick={() => save(`${election.id}.txt`, `${election.title}\n${tracker}\n`)}
          >
            {t("ballot.tracker.save")}
          </button>
          <Action
            label={t("ballot.receipt")}
            run={async () => save(`${election.id}.receipt`, await fetchReceipt(election, ballot))}
          />
        </div>
      )}
    </>
  );
}

function firstStep(election: Election, voter: Voter): "choose" | "review" | "pending" | "tracked" {
  if (election.phase !== "open") return "tracked";
  if (pendingBallot(voter) !== null) return "pending";
  return voter.tracker === null ? "choose" : "tracked";
}

export function Booth({ election, identified }: { election: Election; identified: Voter }) {
  const [voter, setVoter] = useState(identified);
  const [step, setStep] = useState(firstStep(election, voter));
  const [chosen, setChosen] = useState<number[]>([]);
  const sending = useRef(false);
  async function send(): Promise<void> {
    sending.current = true;
    try {
      if (step === "review" && pendingBallot(voter) === null) await seal(election, voter, chosen);
      setVoter(await cast(election, voter));
      setChosen([]);
      setStep("tracked");
    } finally {
      sending.current = false;
    }
  }
  function change(): void {
    if (sending.current) return;
    dropPending(voter);
    setStep("choose");
  }
  // The review is an entry of the history, so that Back returns to the choices.
  function review(): void {
    if (!history.state?.review) history.pushState({ review: true }, "");
    setStep("review");
  }
  useEffect(() => {
    if (step !== "review") return;
    addEventListener("popstate", change);
    return () => removeEventListener("popstate", change);
  }, [step]);
  if (step === "choose") {
    return <Choose election={election} chosen={chosen} onChosen={setChosen} onDone={review} />;
  }
  return (
    <>
      {step === "review" && <Review election={election} chosen={chosen} />}
      {step === "pending" && (
        <Notice tone="warn" focus>
          {t("ballot.unconfirmed")}
        </Notice>
      )}
      {step === "tracked" && <Tracked election={election} voter={voter} />}
      {election.phase === "open" && (
        <div class="buttons">
          {step !== "tracked" && <Action kind="primary" label={t("ballot.cast")} run={send} />}
          <button type="button" onClick={change}>
            {t(step === "tracked" ? "ballot.again" : "ballot.change")}
          </button>
        </div>
      )}
    </>
  );
}
