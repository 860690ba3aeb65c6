/** Entering a month: a caregiver hands it over; a holder, representative or officer files it. */
import { useEffect, useRef, useState } from "preact/hooks";
import { href } from "../shell/address";
import { BackLink } from "../shell/back";
import { Choice } from "../shell/controls";
import { useDraft } from "../shell/drafts";
import * as format from "../shell/format";
import { Card, Facts, Notice, Page } from "../shell/layout";
import { visit } from "../shell/visit";
import { t, UserError } from "../shell/words";
import { DayField } from "../values/day-field";
import { choiceOf, labelOf } from "../values/labels";
import { ClaimSigning } from "./approval";
import { Month } from "./calendar";
import { scheme } from "./contracts";
import { period } from "./durations";
import { daysAsArguments, type Engagement, engagementOf, entriesOf } from "./engagement";
import { aboveAgreed, HoursForm, type Typed, typedOf } from "./hours-form";
import type { Period } from "./months";
import { About } from "./names";
import { Asked, type Screen } from "./parts";
import { type Entry, worthOf } from "./rows";
import { Signing } from "./signing";

interface Props {
  of: Engagement;
  today: string;
  /** She hands the hours over instead of filing them. */
  isCaregiver: boolean;
  /** She is an officer, and enters a claim that came on paper. */
  isPaper: boolean;
}

interface StepsProps extends Props {
  span: Period;
  earlier: Entry[];
  /** Set during the review. */
  lines: Entry[] | undefined;
  setLines(lines?: Entry[]): void;
}

function Steps(props: StepsProps) {
  const { of, today, isCaregiver, isPaper, span, earlier, lines, setLines } = props;
  const draft = useDraft<Typed>(["hours", scheme().care, of.terms.id, span.from]);
  const typed = { ...typedOf(earlier), ...draft.edits };
  const sheet = of.sheets.find(({ from }) => from === span.from);
  const arrived = isPaper ? (typed.arrived ?? today) : undefined;
  const received = sheet?.handed_over ?? typed.received ?? arrived ?? today;
  const label = (name: string) => labelOf({ contract: scheme().care, event: "submit" }, name);
  if (lines === undefined) {
    return (
      <>
        {sheet?.returned && (
          <Notice tone="warn">
            {t("care.sheet.returned")}. {choiceOf(scheme().care, "why", sheet.returned)}
          </Notice>
        )}
        <HoursForm {...{ of, span, typed, draft }} onEntries={setLines}>
          {arrived !== undefined && (
            <DayField
              required
              max={today}
              label={label("received")}
              value={arrived}
              onValue={(day) => draft.edit({ arrived: day })}
            />
          )}
          {!isCaregiver && !sheet && (
            <DayField
              required
              max={arrived ?? today}
              label={label("handed_over")}
              value={received}
              onValue={(day) => draft.edit({ received: day })}
            />
          )}
        </HoursForm>
      </>
    );
  }
  const above = aboveAgreed(span, lines);
  const common = { draft: draft.id, hasForm: true, onChange: () => setLines(undefined) };
  return (
    <>
      <Month span={span} entries={lines} />
      {isCaregiver && <Facts items={[[t("care.claimed"), format.amount(worthOf(lines))]]} />}
      {isCaregiver && above && <Notice tone="warn">{above}</Notice>}
      {isCaregiver ? (
        <Signing
          {...common}
          event="hand_over"
          parts={[
            { args: { agreement_id: of.terms.id, since: span.from, ...daysAsArguments(lines) } },
          ]}
        />
      ) : (
        <ClaimSigning
          {...common}
          of={of}
          received={arrived}
          sheet={{ ...span, handed_over: received, lines, revision: sheet?.revision }}
        />
      )}
    </>
  );
}

function Months(props: Props & { from: string | undefined }) {
  const { open, terms } = props.of;
  const [from, setFrom] = useState(props.from);
  const [lines, setLines] = useState<Entry[]>();
  const box = useRef<HTMLDivElement>(null);
  const hasReviewed = useRef(false);
  useEffect(() => {
    hasReviewed.current ||= lines !== undefined;
    if (hasReviewed.current) box.current?.focus();
  }, [lines]);
  const span = open.find((it) => it.from === from) ?? open[0];
  if (span === undefined) {
    const mayBeWrong = props.isCaregiver && props.of.claims.length > 0;
    return (
      <p>
        {t("care.hours.none")} {mayBeWrong && t("care.can.tell")}
      </p>
    );
  }
  function choose(day: string): void {
    // The address keeps the month for a reload, without moving the focus as a navigation would.
    history.replaceState(null, "", href("care", props.isPaper ? "paper" : "hours", terms.id, day));
    setFrom(day);
  }
  const options = open.map((it) => [it.from, period(it.from, it.before)] as const);
  const chooses = options.length > 1 && lines === undefined;
  return (
    <div ref={box} tabIndex={-1}>
      <About {...span.terms} />
      <Card title={chooses ? undefined : period(span.from, span.before)}>
        {chooses && (
          <Choice label={t("care.period")} options={options} value={span.from} onValue={choose} />
        )}
        <Asked key={span.from} ask={() => entriesOf(props.of, span)}>
          {(earlier) => <Steps {...props} {...{ span, earlier, lines, setLines }} />}
        </Asked>
      </Card>
    </div>
  );
}

export function Hours({ standing, path: [id = "", from] }: Screen) {
  return (
    <Page title={t("care.hours")}>
      <Asked ask={() => engagementOf(id, standing)}>
        {(of) => (
          <>
            <Months
              of={of}
              from={from}
              today={standing.today}
              isCaregiver={of.terms.caregiver === visit().party}
              isPaper={false}
            />
            {of.budgets.length > 0 && (
              <p>
                <a href={href("care", "file", of.terms.holder, id)}>{t("care.file.other")}</a>
              </p>
            )}
          </>
        )}
      </Asked>
      <div class="buttons">
        <BackLink href={href("care")} />
      </div>
    </Page>
  );
}

export function PaperClaim({ standing, path: [id = "", from] }: Screen) {
  async function ask() {
    if (!standing.officerOf) throw new UserError(t("care.officers_only"));
    return engagementOf(id, standing);
  }
  return (
    <Page title={t("care.entry")} lead={t("care.entry.lead")}>
      <Asked ask={ask}>
        {(of) => (
          <>
            <Months of={of} from={from} today={standing.today} isCaregiver={false} isPaper />
            <div class="buttons">
              <BackLink href={href("person", of.terms.holder)} />
            </div>
          </>
        )}
      </Asked>
    </Page>
  );
}
