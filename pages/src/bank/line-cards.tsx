/** The lines on which she can decide: those that wait, are assigned, or that the bank does not show. */
import { Fold } from "../jobs/parts";
import { Card } from "../shell/layout";
import { Incomplete, useLoad } from "../shell/load";
import { PersonLink } from "../shell/names";
import { t } from "../shell/words";
import type { Account } from "./booking";
import type { Decision } from "./decisions";
import { About, Lines, paymentsOf, RowButton, Steps, Suggestion, sharesColumn, Why } from "./lines";
import type { Line, Share, Step } from "./report";
import { billsOf, partsOf, Who } from "./who";

interface Props<T = Line> {
  account: Account;
  rows: T[];
  /** Opens the form. */
  onOpen(line: Line): void;
  onDecisions(decisions: Decision[]): void;
}

/** `declined` has the lines whose suggestion she has unticked. A tick alone signs nothing. */
export function WaitingLines(
  props: Props & { declined: Set<string>; onDeclined(refs: Set<string>): void },
) {
  const { account, rows, declined } = props;
  const accepted = rows.flatMap((line): Decision[] =>
    line.suggestion && !declined.has(line.ref)
      ? [{ line, option: "assign", to: line.suggestion }]
      : [],
  );
  function toggle({ ref }: Line): void {
    const refs = new Set(declined);
    if (!refs.delete(ref)) refs.add(ref);
    props.onDeclined(refs);
  }
  const cell = (line: Line) => (
    <div class="bank-lines">
      {line.suggestion ? (
        <label class="community-check">
          <input type="checkbox" checked={!declined.has(line.ref)} onChange={() => toggle(line)} />
          <span>
            <Suggestion {...{ account, line }} />
            <About line={line} />
          </span>
        </label>
      ) : (
        line.likely?.map((who) => (
          <span key={who}>
            {t("bank.entry.perhaps")} <Who account={account} who={who} />
          </span>
        ))
      )}
      <small>
        <Why {...{ account, line }} />
      </small>
    </div>
  );
  const title = t("bank.unbooked");
  if (rows.length === 0) return null;
  return (
    <Card title={title}>
      <p class="hint">{t("bank.waiting.hint")}</p>
      <Lines
        {...{ title, rows }}
        name="waiting"
        column={{ head: t("bank.entry.suggestion"), cell }}
        action={(line) => (
          <RowButton
            line={line}
            label={t("bank.entry.decide")}
            onClick={() => props.onOpen(line)}
          />
        )}
      />
      {accepted.length > 0 && (
        <div class="buttons">
          <button type="button" onClick={() => props.onDecisions(accepted)}>
            {t("bank.waiting.accept", { count: accepted.length })}
          </button>
        </div>
      )}
    </Card>
  );
}

function Undo({ line, onDecisions }: Pick<Props, "onDecisions"> & { line: Line }) {
  const undo = () => onDecisions([{ line, option: "undo" }]);
  return <RowButton line={line} label={t("bank.entry.undo")} onClick={undo} />;
}

/** A batch stays one row, as does a line of which the report has only some shares. */
function rowsOf(line: Line): Line[] {
  const { shares = [], share_count: count } = line;
  const isWhole = count !== shares.length || shares.some(({ batch }) => batch);
  return isWhole ? [line] : paymentsOf(line);
}

/** With `party`, only her payments. Names are looked up only once the list is open. */
export function AssignedLines(props: Props & { isOpen: boolean; party: string | undefined }) {
  const { account, party, onDecisions } = props;
  const { of } = account;
  const bills = useLoad(() => billsOf(of, party ? [party] : []), [of.name, party]);
  const hers = [party, ...(bills.value ?? []).map(({ id }) => id)];
  const isHers = ({ who = "" }: Share) => hers.includes(partsOf(account, who)[1]);
  const rows = party
    ? props.rows.flatMap(paymentsOf).filter(({ shares }) => shares?.some(isHers))
    : props.rows.flatMap(rowsOf);
  const title = t("bank.bookings");
  const action = (line: Line) => (
    <div class="bank-actions">
      <RowButton line={line} label={t("bank.entry.correct")} onClick={() => props.onOpen(line)} />
      <Undo {...{ line, onDecisions }} />
    </div>
  );
  const list = (
    <>
      {party && (
        <h3>
          <PersonLink contract={of.name} party={party} />
        </h3>
      )}
      <p class="hint">{t(rows.length > 0 ? "bank.bookings.hint" : "bank.bookings.none")}</p>
      <Incomplete load={bills} />
      <Lines {...{ title, rows, action }} name="assigned" column={sharesColumn(account)} />
    </>
  );
  if (props.isOpen) return <Card title={title}>{list}</Card>;
  return (
    rows.length > 0 && (
      <Card>
        <Fold title={title}>{list}</Fold>
      </Card>
    )
  );
}

export function LedgerOnly({ account, rows, onDecisions }: Props<Step>) {
  const title = t("community.ledger_only");
  if (rows.length === 0) return null;
  return (
    <Card title={title}>
      <p>{t("bank.ledger_only.hint")}</p>
      <Steps
        {...{ account, title, rows }}
        name="strays"
        action={(line) => <Undo {...{ line, onDecisions }} />}
      />
    </Card>
  );
}

/** So that she can take a decision back before it is signed. */
export function DecidedLines(props: { decisions: Decision[]; onDrop(line: Line): void }) {
  const title = t("bank.statement.decided");
  if (props.decisions.length === 0) return null;
  return (
    <Card title={title}>
      <Lines
        name="decided"
        title={title}
        rows={props.decisions.map(({ line }) => line)}
        column={{ head: t("bank.entry.reference"), text: ({ ref }) => ref }}
        action={(line) => (
          <RowButton line={line} label={t("bank.entry.drop")} onClick={() => props.onDrop(line)} />
        )}
      />
    </Card>
  );
}
