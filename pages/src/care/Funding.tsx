/** For office and city: agreements that wait for approval, and budgets. */

import { labelOf, titleOf } from "../forms/labels";
import { href } from "../shell/area";
import * as format from "../shell/format";
import { Card, Table } from "../shell/layout";
import { visit } from "../shell/visit";
import { t } from "../shell/words";
import { type Agreement, type Award, fundsOf, one, type Paper, rows } from "./books";
import { CARE, DOCUMENTS } from "./contracts";
import { hoursCodec, lastDayCodec } from "./hours";
import { Asked, Doing, Go, type Screen } from "./parts";

async function unapproved(): Promise<Paper[]> {
  const [papers, agreements] = await Promise.all([
    rows<Paper>(DOCUMENTS, "document"),
    rows<Agreement>(DOCUMENTS, "agreement"),
  ]);
  const approved = new Map(agreements.map(({ id, no }) => [id, no]));
  return papers.filter(({ id, no, type }) => type === "agreement" && no > (approved.get(id) ?? 0n));
}

function Unapproved({ papers }: { papers: Paper[] }) {
  if (papers.length === 0) return <p>{t("care.decide.none")}</p>;
  const link = ({ id, no }: Paper) => <a href={href("care", "agree", id, no)}>{t("care.agree")}</a>;
  return (
    <Table
      caption={t("care.agreements.waiting")}
      rows={papers}
      columns={[
        { head: labelOf({ contract: DOCUMENTS, event: "" }, "id"), cell: ({ id }) => id },
        { head: t("arg.holder"), cell: ({ issuer }) => issuer },
        { head: t("arg.since"), cell: ({ from }) => format.day(from) },
        { head: t("care.next"), cell: link },
      ]}
    />
  );
}

async function ownBudgets() {
  const own = (await rows<Award>(CARE, "awarded")).filter(({ funder }) => funder === visit().party);
  return { own, funds: await fundsOf(own.map(({ id }) => id)) };
}

function Budgets({ own, funds }: Awaited<ReturnType<typeof ownBudgets>>) {
  const column = (name: "granted" | "left") => ({
    head: t(`care.budget.${name}`),
    cell({ id }: Award) {
      const amount = funds.get(id)?.[name];
      return amount ? format.amount(amount) : t("care.budget.hidden");
    },
    figures: true,
  });
  if (own.length === 0) return <p>{t("care.budgets.none")}</p>;
  const link = ({ id }: Award) => (
    <a href={href("care", "amend", id)}>{titleOf({ contract: CARE, event: "amend" })}</a>
  );
  return (
    <Table
      caption={t("care.budgets")}
      rows={own}
      columns={[
        { head: labelOf({ contract: CARE, event: "" }, "budget_id"), cell: ({ id }) => id },
        { head: t("arg.holder"), cell: ({ holder }) => holder },
        column("granted"),
        column("left"),
        { head: t("care.next"), cell: link },
      ]}
    />
  );
}

export function Funding({ standing }: Screen) {
  return (
    <>
      {standing.isOffice && (
        <Card title={t("care.agreements.waiting")}>
          <Asked ask={unapproved}>{(papers) => <Unapproved papers={papers} />}</Asked>
        </Card>
      )}
      <Card title={t("care.budgets")}>
        <Asked ask={ownBudgets}>{(all) => <Budgets {...all} />}</Asked>
        <div class="buttons">
          <Go to={["grant"]} text={titleOf({ contract: CARE, event: "grant" })} primary />
        </div>
      </Card>
    </>
  );
}

export function Agree({ path: [id = "", no = ""] }: Screen) {
  async function ask() {
    const paper = await one<Paper>(DOCUMENTS, "document", [id, Number(no)]);
    const fixed = { id, no: paper.no, holder: paper.issuer };
    return {
      above: <p>{t("care.agree.about", { id, no, holder: paper.issuer })}</p>,
      fixed,
      given: { since: paper.from },
      codecs: { minutes: hoursCodec(t("care.field.monthly")) },
    };
  }
  return <Doing contract={DOCUMENTS} event="agree" back={["fund"]} ask={ask} />;
}

export function Grant() {
  const ask = async () => ({ codecs: { before: lastDayCodec() } });
  return <Doing contract={CARE} event="grant" back={["fund"]} ask={ask} />;
}

export function Amend({ path: [id = ""] }: Screen) {
  async function ask() {
    const { ledger } = visit();
    const granted = await ledger.balance(CARE, "granted", id);
    const left = format.amount(await ledger.balance(CARE, "avail", id));
    const above = <p>{t("care.amend.left", { amount: left })}</p>;
    const codecs = { before: lastDayCodec() };
    return { above, codecs, fixed: { id }, given: { amount: granted.negate() } };
  }
  return <Doing contract={CARE} event="amend" back={["fund"]} ask={ask} />;
}
