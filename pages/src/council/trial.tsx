/** A proposed contract, tried on a month that is over: who would have how much more or less. */

import { Amount, Refused, Unavailable } from "concordat";
import {
  type Proposal,
  Proposals,
  type TrialGroup,
  type TrialReply,
} from "concordat/proto/proposals";
import { useState } from "preact/hooks";
import { Choice, Field, Form } from "../shell/controls";
import { useDraft } from "../shell/drafts";
import * as format from "../shell/format";
import { institutionName } from "../shell/institution-names";
import { Card, Figure } from "../shell/layout";
import { Loaded, useLoad } from "../shell/load";
import { askOnce } from "../shell/once";
import { Plot, type Series } from "../shell/plot";
import { unitSymbol } from "../shell/units";
import { visit } from "../shell/visit";
import { t, UserError } from "../shell/words";
import { placeName } from "./names";

interface Question {
  month: string;
  /** "5.00 EUR"; empty: who loses anything? */
  loss: string;
}

const MONTHS_OFFERED = 120;
const TRIAL_S = 600;
const PATIENCE_MS = 30_000;

/** Not at the desk: a trial may take minutes, in which it would keep other jobs waiting. */
async function ask(number: bigint, question: Question): Promise<TrialReply> {
  const { ledger, nodes } = visit();
  const until = performance.now() + PATIENCE_MS;
  for (let attempt = 1; ; attempt++) {
    const node = nodes[(attempt - 1) % nodes.length]?.name ?? "";
    try {
      return await askOnce({ ledger, node, seconds: TRIAL_S }, Proposals.method.trial, {
        number,
        ...question,
      });
    } catch (error) {
      if (error instanceof Refused && error.reason === "BAD_REQUEST") {
        throw new UserError(t("council.trial.cannot"), { cause: error.what });
      }
      const late = attempt >= nodes.length && performance.now() > until;
      if (late || !(error instanceof Unavailable)) throw error;
    }
    await new Promise((resolve) => setTimeout(resolve, 300));
  }
}

const signed = (text: string): string => format.amount(new Amount(text), { signed: true });
const isMoved = ({ quanta, parts }: TrialGroup): boolean =>
  quanta !== 0n || parts.some((part) => part.quanta !== 0n);

function Spread({ group: { parts, total } }: { group: TrialGroup }) {
  let last = 0n;
  const labels = parts.map(({ accounts }) => {
    last += accounts;
    return `${format.number(last - accounts + 1n)}–${format.number(last)}`;
  });
  const values = parts.map(({ average }) => Number.parseFloat(average));
  const side = (sign: number): Series => ({
    label: t(sign < 0 ? "council.trial.less" : "council.trial.more"),
    colour: sign < 0 ? "red" : "leaf",
    values: values.map((value) => (value * sign > 0 ? value : 0)),
    text: (at) => ((values[at] ?? 0) * sign > 0 ? signed(`${parts[at]?.average}`) : "–"),
  });
  return (
    <Plot
      title={t("council.trial.plot")}
      head={t("council.trial.accounts")}
      labels={labels}
      unit={unitSymbol(new Amount(total).unit)}
      series={[side(-1), side(1)]}
    />
  );
}

function nameOf(contract: string, { family, institution, accounts }: TrialGroup): string {
  const group = t("council.trial.group", {
    family: placeName(contract, family),
    count: format.number(accounts),
  });
  return institution ? `${group} (${institutionName(institution)})` : group;
}

function Group({ name, group, loss }: { name: string; group: TrialGroup; loss: string }) {
  const { total, losingOpt } = group;
  const sum = loss === "" ? undefined : new Amount(loss);
  const losing = losingOpt.value;
  return (
    <>
      <h3>{name}</h3>
      <div class="grid">
        <Figure label={t("council.trial.total")} value={signed(total)} />
        {(sum === undefined || sum.unit === new Amount(total).unit) && (
          <Figure
            label={
              sum
                ? t("council.trial.lose_more", { sum: format.amount(sum) })
                : t("council.trial.lose")
            }
            value={losing === undefined ? "–" : format.number(losing)}
            note={losing === undefined ? t("council.trial.untold") : undefined}
          />
        )}
      </div>
      <Spread group={group} />
    </>
  );
}

function Result({ contract, reply, loss }: { contract: string; reply: TrialReply; loss: string }) {
  const { month, groups, hidden } = reply;
  const name = (group: TrialGroup) => nameOf(contract, group);
  const still = groups.filter((group) => !isMoved(group) && !group.losingOpt.value);
  const unchanged = still.reduce((sum, { accounts }) => sum + accounts, 0n);
  return (
    <>
      <p role="status">{t("council.trial.result", { month: format.month(month) })}</p>
      {groups.map(
        (group) =>
          still.includes(group) || (
            <Group key={name(group)} name={name(group)} group={group} loss={loss} />
          ),
      )}
      {unchanged > 0n && <p>{t("council.trial.same", { count: format.number(unchanged) })}</p>}
      {hidden > 0n && <p class="hint">{t("council.trial.hidden", { count: hidden })}</p>}
      {groups.length === 0 && hidden === 0n && <p>{t("council.trial.none")}</p>}
    </>
  );
}

/** The latest first, and the one that the proposal names. Not every browser has a month field. */
function pastMonths(named: string): string[] {
  const now = new Date();
  const months = Array.from({ length: MONTHS_OFFERED }, (_, back) =>
    new Date(Date.UTC(now.getFullYear(), now.getMonth() - 1 - back)).toISOString().slice(0, 7),
  );
  return named === "" || months.includes(named) ? months : [...months, named];
}

function Asking(props: { first: string; like?: Amount; onAsk(question: Question): void }) {
  const { first, like, onAsk } = props;
  const { edits, edit } = useDraft<{ month: string; sum: string }>(["backtest", location.hash]);
  const { month = first, sum = "" } = edits;
  async function run(): Promise<void> {
    if (month === "") throw new UserError(t("council.trial.month.bad"));
    const digits = like && sum.trim() && format.typedNumber(sum, like.decimals).replace("-", "");
    onAsk({ month, loss: digits ? `${digits} ${like.unit}` : "" });
  }
  return (
    <Form label={t("council.trial.run")} run={run} isSecondary>
      <div class="grid">
        <Choice
          label={t("council.trial.month")}
          options={[
            ["", "–"],
            ...pastMonths(first).map((one) => [one, format.month(one)] as const),
          ]}
          value={month}
          onValue={(chosen) => edit({ month: chosen })}
        />
        {like && (
          <Field
            label={t("council.trial.loss", { unit: unitSymbol(like.unit) })}
            inputMode="decimal"
            value={sum}
            onValue={(text) => edit({ sum: text })}
          />
        )}
      </div>
    </Form>
  );
}

export function Trial({ proposal, contract }: { proposal: Proposal; contract: string }) {
  const { number, trial } = proposal;
  const [question, setQuestion] = useState<Question>({ month: trial, loss: "" });
  const [like, setLike] = useState<Amount>();
  const load = useLoad(async () => {
    const reply = question.month === "" ? undefined : await ask(number, question);
    const moved = reply?.groups.find(isMoved);
    if (moved) setLike(new Amount(moved.total));
    return reply;
  }, [question]);
  return (
    <Card title={t("council.trial")}>
      <p>{t("council.trial.help")}</p>
      <Asking first={trial} like={like} onAsk={setQuestion} />
      {question.month && (
        <Loaded load={load} waiting={t("council.trial.waiting")}>
          {(reply) => reply && <Result contract={contract} reply={reply} loss={question.loss} />}
        </Loaded>
      )}
    </Card>
  );
}
