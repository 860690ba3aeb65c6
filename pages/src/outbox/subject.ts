/** What a request is about, stored without a language. */
import { fromBinary } from "@bufbuild/protobuf";
import { Amount } from "concordat";
import type { SchemaReply } from "concordat/proto/contracts";
import type { Body } from "concordat/proto/ledger";
import { ArgsSchema } from "concordat/proto/rules";
import * as format from "../shell/format";
import { institutionName } from "../shell/institution-names";
import { t } from "../shell/words";
import { showAmount } from "../values/codecs";
import { labelOf, titleOf, type Where } from "../values/labels";

const BALLOTS = ["council.yes", "council.no", "council.abstain"] as const;

export interface Subject extends Where {
  facts: { name: string; text: string; isAmount: boolean }[];
}

export const isPayment = ({ event }: Where): boolean => event === "pay";

/** Takes the amounts, texts and integers among the arguments. */
export function subjectOf({ contract, event }: Where, args: Record<string, unknown>): Subject {
  const facts = Object.entries(args)
    .filter(([name]) => name !== "memo" && name !== "earmark")
    .filter(([, value]) => value instanceof Amount || ["string", "bigint"].includes(typeof value))
    .map(([name, value]) => ({ name, text: `${value}`, isAmount: value instanceof Amount }));
  return { contract, event, facts };
}

export function subjectOfBody({ events: [first] }: Body): Subject {
  const { contract = "", action: event = "", args = new Uint8Array() } = first ?? {};
  const values = fromBinary(ArgsSchema, args).args.map(({ name, value }) => {
    if (value?.kind.case !== "amount") return [name, value?.kind.value];
    const { count, decimals, unit } = value.kind.value;
    return [name, new Amount(count, decimals, unit)];
  });
  return subjectOf({ contract, event }, Object.fromEntries(values));
}

/** A title, and the labelled values that it does not contain. */
export function describe(
  subject: Subject,
  nameOf: (party: string) => string,
  schemas: SchemaReply[] = [],
): { title: string; facts: [string, string][] } {
  const schema = schemas.find(({ contract }) => contract?.name === subject.contract);
  function show({ name, text, isAmount }: Subject["facts"][number]): string {
    const ballot = BALLOTS.find((word) => word.split(".")[1] === text);
    if (name === "vote" && ballot) return t(ballot);
    if (name === "institution" && subject.contract === "ledger") return institutionName(text);
    if (!isAmount) return nameOf(text);
    return schema ? showAmount(schema, new Amount(text)) : format.amount(new Amount(text));
  }
  const sum = subject.facts.find(({ isAmount }) => isAmount);
  const [payee, payer] = subject.facts.filter(({ isAmount }) => !isAmount).reverse();
  if (sum && payee && isPayment(subject)) {
    const title = t("outbox.payment", { amount: show(sum), payee: show(payee) });
    return { title, facts: payer ? [[t("my.pay.payer"), show(payer)]] : [] };
  }
  if (sum && subject.event === "redeem") {
    return { title: t("my.redeem.in", { unit: show(sum) }), facts: [] };
  }
  return {
    title: titleOf(subject),
    facts: subject.facts.map((fact) => [labelOf(subject, fact.name), show(fact)]),
  };
}
