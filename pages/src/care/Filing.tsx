/** Filing a claim, filing it again, objecting, withdrawing. */
import type { Done } from "concordat";
import { addDays } from "../forms/days";
import type { Values } from "../forms/draft";
import type { FormProps } from "../forms/Form";
import type { Told } from "../forms/told";
import { href } from "../shell/area";
import { Card } from "../shell/layout";
import { sent } from "../shell/receipt";
import { Told as Complaint, t } from "../shell/words";
import type { Agreement, Budget, Claim } from "./books";
import { numbersOf, one, rows } from "./books";
import { CARE, DOCUMENTS } from "./contracts";
import { keepFiling, recallFiling } from "./filings";
import { hoursCodec, lastDayCodec, period } from "./hours";
import { caseOf } from "./Letter";
import { Amounts, Doing, type Screen, tell } from "./parts";

const isReplay = (text = "") => text.startsWith("REPLAY");

function tellFiling(told: Told) {
  const { agreement_id, no, attempt } = told.args;
  const letter = href("care", "claim", `${agreement_id}/${no}/${attempt}`);
  if (told.dry || told.end !== "rejected" || isReplay(told.text)) return tell(told);
  return (
    <>
      {tell(told) ?? <p>{t("forms.why", { text: told.text })}</p>}
      <p>
        <a href={letter}>{t("care.read")}</a>
      </p>
    </>
  );
}

/** Without a read policy, a representative types what the holder chooses. */
async function filing(holder: string, agreementId: string | undefined) {
  const [agreements, budgets] = await Promise.all([
    agreementId ? rows<Agreement>(DOCUMENTS, "agreement", [agreementId]) : [],
    rows<Budget>(CARE, "budget"),
  ]);
  const agreement = agreements.find((it) => it.holder === holder);
  const choices = budgets
    .filter((it) => it.holder === holder)
    .map((it) => ({ value: it.id, label: `${it.id} (${it.law}, ${period(it.from, it.before)})` }));
  function onDone({ accepted, outcomes: [outcome], position }: Done, args: Values): void {
    if (isReplay(outcome?.text)) return;
    const refusal = { text: outcome?.text ?? "", position, request: sent.get(position) };
    void keepFiling(holder, args, accepted ? undefined : refusal);
  }
  const form: Partial<FormProps> = {
    options: {
      budget_id: choices.length > 0 ? choices : undefined,
      "lines.care": agreement?.functions,
    },
    codecs: { before: lastDayCodec(), "lines.minutes": hoursCodec() },
    carry: ["rate", "care"],
    hidden: ["attempt"],
    without: ["adds_to"],
    tone: "info",
    tell: tellFiling,
    onDone,
  };
  return { agreement, form };
}

export function NewClaim({ standing, path: [holder = "", chosen] }: Screen) {
  async function ask() {
    const claims = (await rows<Claim>(CARE, "claim")).filter((claim) => claim.holder === holder);
    const id = chosen ?? claims.toSorted((a, b) => a.from.localeCompare(b.from)).at(-1)?.agreement;
    const its = claims.filter(({ agreement }) => agreement === id);
    const last = its.toSorted((a, b) => Number(numbersOf(a.id).no - numbersOf(b.id).no)).at(-1);
    const { agreement, form } = await filing(holder, id);
    const before = `${standing.today.slice(0, 7)}-01`;
    const given = {
      agreement_id: id,
      budget_id: last?.budget,
      no: last ? numbersOf(last.id).no + 1n : 1n,
      since: `${addDays(before, -1).slice(0, 7)}-01`,
      before,
      lines: [{ rate: agreement?.rate }],
    };
    return { ...form, given, fixed: { attempt: 1n, agreement_id: agreement?.id } };
  }
  return <Doing contract={CARE} event="submit" lead="care.file.lead" back={[]} ask={ask} />;
}

export function Again({ path: [id = ""] }: Screen) {
  async function ask() {
    const [kept, found] = await Promise.all([recallFiling(id), caseOf(id)]);
    const holder = kept?.holder ?? found?.claim.holder;
    const agreement_id = kept?.args.agreement_id ?? found?.claim.agreement;
    if (holder === undefined) throw new Complaint(t("care.unknown"));
    const { form } = await filing(holder, agreement_id);
    const lines = found?.lines.map(({ day, filed, asked }) => ({
      day,
      minutes: filed,
      rate: asked,
    }));
    const { budget, from, before } = found?.claim ?? {};
    const told = {
      budget_id: budget,
      since: from,
      before,
      lines: lines?.length ? lines : undefined,
    };
    const { no, attempt } = numbersOf(id);
    const given = { agreement_id, ...(kept?.args ?? told) };
    return { ...form, given, fixed: { no, attempt: attempt + 1n } };
  }
  return (
    <Doing contract={CARE} event="submit" lead="care.again.lead" back={["claim", id]} ask={ask} />
  );
}

function OnClaim({ event, id }: { event: "object" | "withdraw"; id: string }) {
  async function ask() {
    const claim = await one<Claim>(CARE, "claim", [id]);
    const above = (
      <Card title={period(claim.from, claim.before)}>
        <Amounts decision={claim} />
      </Card>
    );
    return { above, fixed: { id }, legalDate: claim.from };
  }
  return (
    <Doing
      contract={CARE}
      event={event}
      lead={`care.${event}.lead`}
      back={["claim", id]}
      ask={ask}
    />
  );
}

export const Objection = ({ path: [id = ""] }: Screen) => <OnClaim event="object" id={id} />;
export const Withdrawal = ({ path: [id = ""] }: Screen) => <OnClaim event="withdraw" id={id} />;
