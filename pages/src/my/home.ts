/** A household's energy, accounts and wallet on the home page. */

import type { SchemaReply } from "concordat/proto/contracts";
import { firstFigureOf, taskOf } from "../dues/texts";
import { href } from "../shell/address";
import * as format from "../shell/format";
import { contractZone } from "../shell/live";
import { contractTitle } from "../shell/presentation";
import type { Figure, Service, Task } from "../shell/task";
import { visit } from "../shell/visit";
import { t } from "../shell/words";
import { taskRows } from "../view/tasks";
import { energyDues } from "./dues";
import { type Account, accountLink, type Holdings, holdings, type Side } from "./holdings";
import { monthsIn } from "./months";
import { isAmongMembers, payLink } from "./payment";
import { periodOf, periodText } from "./periods";
import { isCommunity, nameOf, rowsIn } from "./shapes";

/** Named after what she has. */
export function titleOf({ meters, billers, ways }: Holdings): string {
  const hasEnergy = meters.length + billers.length > 0;
  if (ways.some(isAmongMembers)) return t(hasEnergy ? "my.title.both" : "my.title.wallet");
  return t(hasEnergy ? "my.title.energy" : "my.title");
}

/** The communities that have a meter of hers, which a newcomer has before any reading. */
async function admittedTo(): Promise<string[]> {
  const { party } = visit();
  const found = (await visit().schemas()).filter(isCommunity).map(async (schema) => {
    const held = await rowsIn(schema, "holding", [party], {}, 1);
    return held.length > 0 ? [nameOf(schema)] : [];
  });
  return (await Promise.all(found)).flat();
}

async function balanceOf({ schema, family, keys }: Account): Promise<Figure> {
  const balance = await visit().ledger.balance(nameOf(schema), family, ...keys);
  return { label: t("my.available"), value: format.amount(balance) };
}

function energyCards({ meters, billers, accounts }: Holdings): Service[] {
  const title = () => t("my.title.energy");
  const icon = "energy";
  if (billers.length === 0) return meters.length > 0 ? [{ href: href("my"), title, icon }] : [];
  const linkOf = (schema: SchemaReply) => {
    const account = billers.length > 1 && accounts.find((one) => one.schema === schema);
    return account ? accountLink(account) : href("my");
  };
  return billers.map((schema) => ({
    href: linkOf(schema),
    title: billers.length > 1 ? () => contractTitle(schema) : title,
    icon,
    contracts: [nameOf(schema)],
    async figure() {
      const dues = await energyDues(schema);
      return dues && firstFigureOf([dues]);
    },
  }));
}

/** A member has her wallet before its first payment, but no page of its transactions. */
function walletCards({ ways, accounts }: Holdings): Service[] {
  const own = ways.filter(({ event, payer }) => event === "pay" && !payer);
  return own.map((way) => {
    const { schema, family, unit } = way;
    const used = accounts.find((one) => one.schema === schema && one.family === family);
    const scan = { href: href("my", "scan"), title: () => t("my.scan.pay") };
    return {
      href: used ? accountLink(used) : payLink(way),
      title: () => (own.length > 1 ? t("my.family.wallet", { unit }) : t("my.title.wallet")),
      contracts: [nameOf(schema)],
      icon: "wallet",
      shortcut: isAmongMembers(way) ? scan : undefined,
      figure: () => balanceOf({ schema, family, keys: [visit().party] }),
    };
  });
}

export async function myServices(): Promise<Service[]> {
  const held = await holdings();
  const all = [...held.meters, ...held.accounts, ...held.ways];
  if (all.length === 0) {
    const contracts = await admittedTo();
    const title = () => t("my.title.energy");
    return contracts.length > 0 ? [{ href: href("my"), title, contracts, icon: "energy" }] : [];
  }
  const contracts = all.map(({ schema }) => nameOf(schema));
  const cards = [...energyCards(held), ...walletCards(held)];
  const entry = { href: href("my"), title: () => titleOf(held), contracts };
  const shortcut = cards.find((card) => card.shortcut)?.shortcut;
  return [cards.length > 1 ? { ...entry, shortcut, cards } : { ...cards[0], ...entry }];
}

interface Issued {
  period: string;
  months: bigint;
  issued: string;
  side: Side;
  cites?: string;
}

/** One for each period and side: the latest document, and whether any of them corrects another. */
export function latestByPeriod(documents: Issued[]): Issued[] {
  const latest = new Map<string, Issued>();
  for (const one of documents.toSorted((a, b) => a.issued.localeCompare(b.issued))) {
    const key = `${one.period} ${one.side}`;
    latest.set(key, { ...one, cites: latest.get(key)?.cites ?? one.cites });
  }
  return [...latest.values()];
}

async function newBills(schema: SchemaReply): Promise<Task[]> {
  const [own, bought, sold] = await Promise.all([
    taskRows<Issued>(schema, "invoice"),
    taskRows<Issued>(schema, "purchase"),
    taskRows<Issued>(schema, "sale"),
  ]);
  const onSide = (rows: Issued[], side: Side) => rows.map((row) => ({ ...row, side }));
  const recent = [...own, ...onSide(bought, "used"), ...onSide(sold, "made")];
  // The amount is that of *Bills*, since a period's other documents may be too old to be news.
  const [since] = recent.map(({ period }) => period).sort();
  const wholes = since ? await monthsIn(schema, Infinity, since) : [];
  return latestByPeriod(recent).map(({ period, months, issued, side, cites }) => {
    const billed = periodOf(period, Number(months));
    const whole = wholes.find(({ month }) => month === billed);
    const amount = whole?.[side === "used" ? "bought" : "sold"];
    return {
      href: href("my", "bills", billed, nameOf(schema)),
      title: t(`my.news.${side}${cites ? ".corrected" : ""}`, { month: periodText(billed) }),
      amount: amount && format.amount(amount),
      decided: issued,
    };
  });
}

async function toPay(schema: SchemaReply): Promise<Task[]> {
  const payment = taskOf(await energyDues(schema), contractZone(schema));
  const task = { href: href("my", "bills"), title: t("my.task.pay"), row: nameOf(schema) };
  return payment ? [{ ...task, ...payment }] : [];
}

export async function myTasks(): Promise<Promise<Task[]>[]> {
  return (await holdings()).billers.flatMap((schema) => [newBills(schema), toPay(schema)]);
}
