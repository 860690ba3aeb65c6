/** For the payer: who is owed what, ordering it from the bank, and booking what the bank did. */
import type { Amount, Json } from "concordat";
import { titleOf } from "../forms/labels";
import { href } from "../shell/area";
import * as format from "../shell/format";
import { Card, Table } from "../shell/layout";
import { catchUp } from "../shell/mirror";
import { site } from "../shell/site";
import { keep } from "../shell/store";
import { visit } from "../shell/visit";
import { t } from "../shell/words";
import { one, rows, sum } from "./books";
import { CARE } from "./contracts";
import { Asked, Doing, Go, type Screen } from "./parts";

const ORDER_MAX = 200;
const BALANCES_MAX = 256;

interface Owed {
  who: string;
  amount: Amount;
}

type Item = Owed & { batch: string; state: string };

/** No call lists the accounts of a family, so the records tell; this browser keeps how far it read. */
async function owed(): Promise<Owed[]> {
  const { ledger, party } = visit();
  const name = `care/${site().profile.ledger_id}/${party}/owed`;
  const known = await catchUp<string>(name, { contract: CARE }, (parties, { effects }) => {
    for (const [kind, , , , , family, keys] of effects as Json[][]) {
      if (kind === "transfer" && family === "payable") parties.push(`${(keys as Json[])[0]}`);
    }
  });
  const [all, found] = [[...new Set(known.items)].sort(), [] as Owed[]];
  for (let at = 0; at < all.length; at += BALANCES_MAX) {
    const some = all.slice(at, at + BALANCES_MAX);
    const amounts = await ledger.balances(some.map((who) => [CARE, "payable", who]));
    found.push(...amounts.map((amount, index) => ({ who: some[index] ?? "", amount })));
  }
  const open = found.filter(({ amount }) => amount.count > 0n);
  await keep(name, { ...known, items: open.map(({ who }) => who) });
  return open;
}

function Due({ list }: { list: Owed[] }) {
  const total = { who: t("care.total"), amount: sum(list.map(({ amount }) => amount)) };
  return (
    <Table
      caption={t("care.pay.due")}
      rows={list.length > 1 ? [...list, total] : list}
      columns={[
        { head: t("arg.whom"), cell: ({ who }) => who },
        { head: t("arg.amount"), cell: ({ amount }) => format.amount(amount), figures: true },
      ]}
    />
  );
}

function Ordered({ items }: { items: Item[] }) {
  const link = (screen: "book" | "recall") => (item: Item) => (
    <a href={href("care", screen, item.batch, item.who)}>{t(`care.pay.${screen}`)}</a>
  );
  return (
    <Table
      caption={t("care.pay.ordered")}
      rows={items}
      columns={[
        { head: t("arg.whom"), cell: ({ who }) => who },
        { head: t("arg.batch"), cell: ({ batch }) => batch },
        { head: t("arg.amount"), cell: ({ amount }) => format.amount(amount), figures: true },
        { head: t("care.pay.if_paid"), cell: link("book") },
        { head: t("care.pay.if_not"), cell: link("recall") },
      ]}
    />
  );
}

export function Payments() {
  const ask = () => Promise.all([owed(), rows<Item>(CARE, "bank_item")]);
  return (
    <Asked ask={ask}>
      {([list, items]) => {
        const open = items.filter(({ state }) => state === "open");
        return (
          <>
            <Card title={t("care.pay.due")}>
              {list.length > 0 ? <Due list={list} /> : <p>{t("care.pay.due.none")}</p>}
              <div class="buttons">
                {list.length > 0 && (
                  <Go
                    to={["order"]}
                    text={titleOf({ contract: CARE, event: "bank_order" })}
                    primary
                  />
                )}
                <Go to={["received"]} text={titleOf({ contract: CARE, event: "bank_received" })} />
              </div>
            </Card>
            <Card title={t("care.pay.ordered")}>
              {open.length > 0 ? <Ordered items={open} /> : <p>{t("care.pay.ordered.none")}</p>}
            </Card>
          </>
        );
      }}
    </Asked>
  );
}

export function Order({ standing: { today } }: Screen) {
  async function ask() {
    const [all, batches] = await Promise.all([owed(), rows<{ batch: string }>(CARE, "bank_batch")]);
    const list = all.slice(0, ORDER_MAX);
    const todays = batches.filter(({ batch }) => batch.startsWith(today)).length;
    const whom = list.map(({ who, amount }) => ({
      value: who,
      label: `${who}: ${format.amount(amount)}`,
    }));
    return {
      given: { batch: `${today}-${todays + 1}`, due: today, whom: list.map(({ who }) => who) },
      options: { whom },
      fixed: { way: "pay" },
      hidden: ["way"],
    };
  }
  return (
    <Doing contract={CARE} event="bank_order" lead="care.order.lead" back={["pay"]} ask={ask} />
  );
}

export function Book({ standing, path: [batch = "", who = ""] }: Screen) {
  async function ask() {
    const item = await one<Item>(CARE, "bank_item", [batch, who]);
    const above = (
      <Card>
        <Due list={[item]} />
      </Card>
    );
    return { above, given: { booked: standing.today }, fixed: { batch, who, amount: item.amount } };
  }
  return <Doing contract={CARE} event="bank_paid" back={["pay"]} ask={ask} />;
}

export function Recall({ path: [batch, who] }: Screen) {
  const ask = async () => ({ fixed: { batch, who } });
  return <Doing contract={CARE} event="bank_withdraw" back={["pay"]} ask={ask} />;
}

export function Received({ standing }: Screen) {
  const ask = async () => ({ given: { booked: standing.today } });
  return <Doing contract={CARE} event="bank_received" back={["pay"]} ask={ask} />;
}
