/** Paying: fill in, look at it once more, and send the one request that was shown. */
import { Amount, OutcomeUnknown, Rejected, type Request } from "concordat";
import { useEffect, useRef, useState } from "preact/hooks";
import { href } from "../shell/area";
import { Choice, Field, Form } from "../shell/controls";
import * as format from "../shell/format";
import { Facts, Figure, Notice, Tabs } from "../shell/layout";
import { gather, Loaded, useLoad } from "../shell/load";
import { send } from "../shell/outbox";
import { visit } from "../shell/visit";
import { Told, t } from "../shell/words";
import {
  type Account,
  accountName,
  allAccounts,
  type Holdings,
  holdings,
  withBalances,
} from "./holdings";
import { counterOf, postingsOf } from "./lines";
import { refusalOf, typedAmount, typedParty, type Way } from "./payment";
import { nameOf } from "./shapes";

type Typed = Record<"payer" | "payee" | "amount" | "memo" | "earmark", string>;

interface Draft {
  request: Request;
  payer: string;
  payee: string;
  amount: Amount;
  memo: string;
  source: Account;
  /** What a redemption leaves after its fee. */
  paidOut: string | undefined;
  /** When the same was paid within the last day. */
  twin: Date | undefined;
}

const DAY_MS = 86_400_000;

function read(way: Way, typed: Typed) {
  const errors: Partial<Typed> = {};
  function field<T>(name: keyof Typed, reader: (text: string) => T): T | undefined {
    try {
      return reader(typed[name]);
    } catch (error) {
      if (!(error instanceof Told)) throw error;
      errors[name] = error.message;
    }
  }
  const payer = way.payer ? field("payer", typedParty) : visit().party;
  const payee = way.payee ? field("payee", typedParty) : "";
  const amount = field("amount", (text) => typedAmount(text, way));
  const memo = typed.memo.trim();
  if (payee && payee === payer) errors.payee = t("my.pay.same");
  if (new TextEncoder().encode(memo).length > (way.memo?.type?.maxBytes ?? 0)) {
    errors.memo = t("my.pay.long_memo");
  }
  const whole =
    payer !== undefined && payee !== undefined && amount && !errors.payee && !errors.memo;
  return { errors, values: whole ? { payer, payee, amount, memo } : undefined };
}

type Values = NonNullable<ReturnType<typeof read>["values"]>;

/** Tries it first, so that what would be refused is not recorded. */
async function draftOf(way: Way, values: Values, earmark: string, source: Account): Promise<Draft> {
  const { payer, payee, amount, memo } = values;
  const named = [
    [way.payer, payer],
    [way.payee, payee],
    [way.amount, amount],
    [way.memo?.name, memo],
    [earmark && way.earmark, earmark],
  ];
  const args = Object.fromEntries(named.filter(([name]) => name));
  const request = await visit().ledger.prepare(nameOf(way.schema), way.event, args);
  const { time, events } = await request.simulate();
  const tried = events.find(({ timer }) => !timer);
  if (tried && tried.outcome.end !== "accepted") throw new Told(refusalOf(tried.outcome, payee));
  const recent = await gather(postingsOf(source, { since: new Date(+time - DAY_MS) }), 1000);
  const twin = recent.find(
    (one) => one.amount.equals(amount.negate()) && (counterOf(one).who ?? "") === payee,
  );
  const credit = ((tried?.effects ?? []) as unknown[][]).find(
    (effect) => way.event === "redeem" && effect[0] === "transfer" && `${effect[6]}` === payer,
  );
  const paidOut = credit && format.amount(new Amount(`${credit[7]}`));
  return { ...values, request, source, paidOut, twin: twin?.time };
}

/** The second half of a double click on "Continue" may land on the button that has replaced it. */
function singleClicksOnly(event: MouseEvent): void {
  if (event.detail > 1) event.preventDefault();
}

function Review({ way, draft, onBack }: { way: Way; draft: Draft; onBack(): void }) {
  const { request, payer, payee, amount, memo, source, paidOut, twin } = draft;
  const [sent, setSent] = useState(false);
  const heading = useRef<HTMLHeadingElement>(null);
  useEffect(() => heading.current?.focus(), []);
  async function pay(): Promise<void> {
    const here = location.hash;
    setSent(true);
    try {
      const { position } = await send(request);
      await holdings(visit(), true).catch(() => undefined); // it may have opened an account
      const to =
        payer === visit().party ? href("my", "entry", position) : href("my", "paid", position);
      if (location.hash === here) location.replace(to);
    } catch (error) {
      setSent(error instanceof OutcomeUnknown);
      const outcome = error instanceof Rejected ? error.done.outcomes[0] : undefined;
      throw outcome ? new Told(refusalOf(outcome, payee)) : error;
    }
  }
  const facts: [string, string | undefined][] = [
    [t("my.pay.payer"), way.payer ? payer : accountName(source)],
    [t("my.pay.payee"), payee],
    [t("my.pay.paid_out"), paidOut],
    [t("my.pay.memo"), memo],
  ];
  const back = (
    <button type="button" onClick={onBack}>
      {t("my.pay.change")}
    </button>
  );
  return (
    <div class="card" onClickCapture={singleClicksOnly}>
      <h2 ref={heading} tabIndex={-1}>
        {t("my.pay.review")}
      </h2>
      <Figure label={t("my.amount")} value={format.amount(amount)} />
      <Facts items={facts.filter(([, value]) => value)} />
      {twin && (
        <Notice tone="warn" live="alert">
          {t("my.pay.twin", { time: format.time(twin) })}
        </Notice>
      )}
      {!sent && <p class="hint">{t("my.pay.final")}</p>}
      <Form
        label={t(`my.${way.event}.now`, { amount: format.amount(amount) })}
        run={pay}
        beside={!sent && back}
      />
    </div>
  );
}

function Payment({ way, sources }: { way: Way; sources: [Account, Amount][] }) {
  const [typed, setTyped] = useState<Typed>({
    payer: "",
    payee: "",
    amount: "",
    memo: "",
    earmark: "",
  });
  const [errors, setErrors] = useState<Partial<Typed>>({});
  const [draft, setDraft] = useState<Draft | "changed">();
  const card = useRef<HTMLDivElement>(null);
  useEffect(() => {
    const first = (selector: string) => card.current?.querySelector<HTMLElement>(selector);
    (first('[aria-invalid="true"]') ?? (draft === "changed" ? first("input") : null))?.focus();
  }, [errors, draft]);
  const bound = (name: keyof Typed) => ({
    value: typed[name],
    error: errors[name],
    onValue: (value: string) => setTyped((before) => ({ ...before, [name]: value })),
  });
  async function review(): Promise<void> {
    const { errors, values } = read(way, typed);
    setErrors(errors);
    if (values === undefined) return;
    const voucher = sources.find(([{ keys }]) => keys[1] === typed.earmark)?.[0];
    const source = voucher ?? { schema: way.schema, family: way.family, keys: [values.payer] };
    setDraft(await draftOf(way, values, typed.earmark, source));
  }
  if (typeof draft === "object")
    return <Review way={way} draft={draft} onBack={() => setDraft("changed")} />;
  const name = { autoCapitalize: "none", autoComplete: "off", spellcheck: false } as const;
  const choices = sources.map(
    ([one, left]) => [one.keys[1] ?? "", `${accountName(one)} (${format.amount(left)})`] as const,
  );
  return (
    <div class="card" ref={card}>
      {!way.payer && sources[0] && (
        <Figure label={accountName(sources[0][0])} value={format.amount(sources[0][1])} />
      )}
      {way.event === "redeem" && <p>{t("my.redeem.help")}</p>}
      <Form label={t("my.pay.next")} run={review}>
        {way.payer && <Field label={t("my.pay.payer")} {...name} {...bound("payer")} />}
        {way.payee && (
          <Field
            label={t("my.pay.payee")}
            hint={t("my.pay.payee.hint", { party: visit().party })}
            {...name}
            {...bound("payee")}
          />
        )}
        <Field
          label={t("my.pay.amount", { unit: way.unit })}
          inputMode="decimal"
          autoComplete="off"
          {...bound("amount")}
        />
        {choices.length > 1 && (
          <Choice label={t("my.pay.source")} options={choices} {...bound("earmark")} />
        )}
        {way.memo && (
          <Field label={t("my.pay.memo")} hint={t("my.pay.memo.hint")} {...bound("memo")} />
        )}
      </Form>
    </div>
  );
}

async function sourcesOf(held: Holdings, way: Way): Promise<[Account, Amount][]> {
  const wallet = { schema: way.schema, family: way.family, keys: [visit().party] };
  const all = way.earmark ? await allAccounts(held) : [];
  const vouchers = all.filter(({ schema, keys }) => schema === way.schema && keys.length === 2);
  const sources = await withBalances([wallet, ...vouchers]);
  return sources.filter(([account, left]) => account === wallet || left.count > 0n);
}

const idOf = (way: Way) => `${nameOf(way.schema)}/${way.event}`;

export function Pay({ held, id }: { held: Holdings; id: string | undefined }) {
  const way = held.ways.find((one) => idOf(one) === id) ?? (held.ways[0] as Way);
  const load = useLoad(() => sourcesOf(held, way), [idOf(way)]);
  const tabs = held.ways.map((one) => ({
    href: href("my", "pay", idOf(one)),
    label: t(`my.${one.event}.in`, { unit: one.unit }),
    current: one === way,
  }));
  return (
    <>
      {tabs.length > 1 && <Tabs tabs={tabs} label={t("my.pay.ways")} />}
      <Loaded load={load}>
        {(sources) => <Payment key={idOf(way)} way={way} sources={sources} />}
      </Loaded>
    </>
  );
}
