/** Paying: fill in, look at it once more, and send the one request that was shown. */
import { Amount, type Done, type Posting, type Signer } from "concordat";
import { useEffect, useLayoutEffect, useRef, useState } from "preact/hooks";
import { type Act, prepare, prepareUnsigned } from "../forms/trial";
import { Confirm, useConfirmation } from "../outbox/confirm";
import { DUPLICATE_WINDOW_MS, type Duplicate } from "../outbox/journal";
import { subjectOf } from "../outbox/subject";
import { href } from "../shell/address";
import { leaveReview, useBackToForm } from "../shell/back";
import { Choice, Field, Form } from "../shell/controls";
import { type DraftVersion, Restored, useDraft } from "../shell/drafts";
import * as format from "../shell/format";
import { Facts, Figure, Notice, Tabs } from "../shell/layout";
import { gather, Loaded, useLive, Waiting } from "../shell/load";
import { partyName, useNames } from "../shell/names";
import { visit } from "../shell/visit";
import { t, UserError } from "../shell/words";
import { type Account, accountName, allAccounts, type Holdings, withBalances } from "./holdings";
import { counterOf, postingsOf } from "./lines";
import {
  idOf,
  isAmongMembers,
  type Preset,
  refusalOf,
  typedAmount,
  typedParty,
  type Way,
} from "./payment";
import { nameOf } from "./shapes";
import { noteOf } from "./transfers";

type Typed = Record<"payer" | "payee" | "amount" | "memo" | "earmark", string>;

interface Checked {
  act: Act;
  payer: string;
  payee: string;
  amount: Amount;
  memo: string;
  source: Account;
  /** What a redemption leaves after its fee. */
  paidOut: string | undefined;
  /** What she owes in euros, and the payout therefore loses. */
  debt: string | undefined;
  duplicates: Duplicate[];
  findDuplicates(): Promise<Duplicate[]>;
}

const BLANK: Typed = { payer: "", payee: "", amount: "", memo: "", earmark: "" };

function read(way: Way, typed: Typed) {
  const errors: Partial<Typed> = {};
  function field<T>(name: keyof Typed, reader: (text: string) => T): T | undefined {
    try {
      return reader(typed[name]);
    } catch (error) {
      if (!(error instanceof UserError)) throw error;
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

function paidOutOf(way: Way, payer: string, effects: unknown): string | undefined {
  const credit = ((effects ?? []) as unknown[][]).find(
    (effect) => way.event === "redeem" && effect[0] === "transfer" && `${effect[6]}` === payer,
  );
  return credit && format.amount(new Amount(`${credit[7]}`));
}

async function debtOf({ schema }: Way, payer: string): Promise<string | undefined> {
  if (!schema.families.some(({ name }) => name === "payable")) return undefined;
  const euros = await visit().ledger.balance(nameOf(schema), "payable", payer);
  return euros.count < 0n ? format.amount(euros.negate()) : undefined;
}

/** The fee may have changed since the review. Undefined if the redemption would be rejected. */
async function paidOutNow(way: Way, { act, payer }: Checked): Promise<string | undefined> {
  const { events } = await (await prepareUnsigned(act)).simulate();
  return paidOutOf(way, payer, events.find(({ timer }) => !timer)?.effects);
}

/** A correction or a fee can move the same amount to the same party. */
function isOfOtherEvent({ schema, event }: Way, { clause }: Posting): boolean {
  const events = schema.events.filter(({ clauses }) =>
    clauses.some(({ number }) => number === clause),
  );
  return events.length > 0 && events.every(({ name }) => name !== event);
}

export async function samePayments(
  way: Way,
  source: Account,
  { payee, amount }: Values,
  time: Date,
): Promise<Duplicate[]> {
  const since = new Date(+time - DUPLICATE_WINDOW_MS);
  return (await gather(postingsOf(source, { since }), 1000))
    .filter((one) => one.amount.equals(amount.negate()) && (counterOf(one).who ?? "") === payee)
    .filter((one) => !isOfOtherEvent(way, one))
    .map((one) => ({ id: `${one.position}`, time: one.time }));
}

/** Tries it first, so that what would be refused is not recorded. */
async function check(way: Way, values: Values, earmark: string, source: Account): Promise<Checked> {
  const { payer, payee, amount, memo } = values;
  const named = [
    [way.payer, payer],
    [way.payee, payee],
    [way.amount, amount],
    [way.memo?.name, memo],
    [earmark && way.earmark, earmark],
  ];
  const args = Object.fromEntries(named.filter(([name]) => name));
  const signer = visit().signer as Signer;
  const act = { contract: nameOf(way.schema), event: way.event, args, signer };
  const { time, events } = await (await prepareUnsigned(act)).simulate();
  const tried = events.find(({ timer }) => !timer);
  if (tried && tried.outcome.end !== "accepted")
    throw new UserError(refusalOf(way, tried.outcome, await partyName(act.contract, payee)));
  const findDuplicates = () => samePayments(way, source, values, time);
  const paidOut = paidOutOf(way, payer, tried?.effects);
  const debt = paidOut && (await debtOf(way, payer));
  const duplicates = await findDuplicates();
  return { ...values, act, source, paidOut, debt, findDuplicates, duplicates };
}

function Review(props: {
  way: Way;
  checked: Checked;
  draft: DraftVersion;
  preset?: Preset;
  onBack(): void;
}) {
  const { way, checked, draft, preset, onBack } = props;
  const shown = useNames(nameOf(way.schema));
  const { act, payer, payee, amount, memo, source, duplicates, findDuplicates } = checked;
  const [paidOut, setPaidOut] = useState(checked.paidOut);
  const heading = useRef<HTMLHeadingElement>(null);
  useLayoutEffect(() => heading.current?.focus(), []);
  useBackToForm(onBack);
  async function onDone({ accepted, position }: Done): Promise<void> {
    if (!accepted) return;
    const to =
      preset?.after(position) ?? href("my", payer === visit().party ? "entry" : "paid", position);
    await leaveReview(to);
  }
  const confirmation = useConfirmation({
    ...{ draft, duplicates, findDuplicates, onDone },
    subject: subjectOf(act, act.args),
    identity: [act.contract, act.event, source.keys, payee, `${amount}`],
    async sign(notAfter) {
      await preset?.validate?.(amount);
      const now = paidOut && (await paidOutNow(way, checked));
      if (now && now !== paidOut) {
        setPaidOut(now);
        throw new UserError(t("outbox.changed"));
      }
      return prepare(act, [], notAfter);
    },
  });
  const { result, attempt } = confirmation;
  const outcome = result?.is === "recorded" ? result.done.outcomes[0] : undefined;
  const facts: [string, string | undefined][] = [
    [t("my.pay.payer"), way.payer ? payer : accountName(source)],
    [t("my.pay.payee"), payee && shown(payee)],
    [t(checked.debt ? "my.pay.before_debt" : "my.pay.paid_out"), paidOut],
    [t("my.pay.set_off"), checked.debt],
    [t("my.pay.memo"), noteOf(memo)],
  ];
  const back = (
    <button type="button" onClick={onBack}>
      {t("my.pay.change")}
    </button>
  );
  return (
    <div class="card">
      <h2 ref={heading} tabIndex={-1}>
        {t("my.pay.review")}
      </h2>
      <Figure label={t("my.amount")} value={format.amount(amount)} />
      <Facts items={facts.filter(([, value]) => value)} />
      {!attempt && confirmation.duplicates.length === 0 && <p class="hint">{t("my.pay.final")}</p>}
      {outcome === undefined && (
        <Confirm
          of={confirmation}
          label={t(preset?.button ?? `my.${way.event}.now`, { amount: format.amount(amount) })}
        >
          {back}
        </Confirm>
      )}
      {outcome?.end === "accepted" && <Waiting text={t("outbox.recorded")} />}
      {outcome && outcome.end !== "accepted" && (
        <Notice tone="bad" focus>
          <p>{refusalOf(way, outcome, shown(payee))}</p>
          {back}
        </Notice>
      )}
    </div>
  );
}

function presetFields({ payee, amount, memo }: Preset): Partial<Typed> {
  return { payee, ...(amount && { amount }), ...(memo && { memo }) };
}

function PresetFacts({ way, preset: { payee, amount, memo = "" } }: { way: Way; preset: Preset }) {
  const facts: [string, string | undefined][] = [
    [t("my.pay.payee"), useNames(nameOf(way.schema))(payee)],
    [t("my.amount"), amount && format.amount(typedAmount(amount, way))],
    [t("my.pay.memo"), noteOf(memo)],
  ];
  return <Facts items={facts.filter(([, value]) => value)} />;
}

export function Payment(props: { way: Way; sources: [Account, Amount][]; preset?: Preset }) {
  const { way, sources, preset } = props;
  const fixed = preset ? presetFields(preset) : {};
  const draft = useDraft<Typed>(["pay", idOf(way), ...Object.values(fixed)]);
  const amount = preset?.suggested ? format.amount(preset.suggested).replace(/\s\S+$/, "") : "";
  const voucher = sources.find(([{ keys }]) => keys[1] === (draft.edits.earmark ?? ""))?.[0];
  const typed = { ...BLANK, amount, ...draft.edits, ...fixed, earmark: voucher?.keys[1] ?? "" };
  const [errors, setErrors] = useState<Partial<Typed>>({});
  const [checked, setChecked] = useState<Checked | "changed">();
  const card = useRef<HTMLDivElement>(null);
  useEffect(() => {
    const first = (selector: string) => card.current?.querySelector<HTMLElement>(selector);
    (first('[aria-invalid="true"]') ?? (checked === "changed" ? first("input") : null))?.focus();
  }, [errors, checked]);
  const bound = (name: keyof Typed) => ({
    value: typed[name],
    error: errors[name],
    onValue: (value: string) => draft.edit({ [name]: value }),
  });
  async function review(): Promise<void> {
    const { errors, values } = read(way, typed);
    setErrors(errors);
    const [, unfixable] = Object.entries(errors).find(([name]) => name in fixed) ?? [];
    if (unfixable) throw new UserError(unfixable);
    if (values === undefined) return;
    await preset?.validate?.(values.amount);
    const source = voucher ?? { schema: way.schema, family: way.family, keys: [values.payer] };
    setChecked(await check(way, values, typed.earmark, source));
  }
  useEffect(() => {
    // A scanned code leaves nothing to fill in, unless she has vouchers.
    if (fixed.amount && sources.length === 1) card.current?.querySelector("form")?.requestSubmit();
  }, []);
  if (typeof checked === "object") {
    return (
      <Review {...{ way, checked, preset }} draft={draft.id} onBack={() => setChecked("changed")} />
    );
  }
  const name = { autoCapitalize: "none", autoComplete: "off", spellcheck: false } as const;
  const choices = sources.map(
    ([one, left]) => [one.keys[1] ?? "", `${accountName(one)} (${format.amount(left)})`] as const,
  );
  return (
    <div class="card" ref={card}>
      {preset && <PresetFacts way={way} preset={preset} />}
      {!way.payer && !preset && sources[0] && (
        <Figure label={accountName(sources[0][0])} value={format.amount(sources[0][1])} />
      )}
      {way.event === "redeem" && <p>{t("my.redeem.help")}</p>}
      <Form label={t("my.pay.next")} run={review}>
        <Restored draft={draft} />
        {way.payer && <Field label={t("my.pay.payer")} {...name} {...bound("payer")} />}
        {isAmongMembers(way) && !preset && (
          <div class="buttons">
            <a class="button" href={href("my", "scan")}>
              {t("my.scan.pay")}
            </a>
            <a class="button" href={href("my", "shops")}>
              {t("my.shops.choose")}
            </a>
          </div>
        )}
        {way.payee && !preset && (
          <Field
            label={t("my.pay.payee")}
            hint={t("my.pay.payee.hint", { party: visit().party })}
            {...name}
            {...bound("payee")}
          />
        )}
        {!fixed.amount && (
          <Field
            label={t("my.pay.amount", { unit: way.unit })}
            inputMode="decimal"
            autoComplete="off"
            {...bound("amount")}
          />
        )}
        {choices.length > 1 && (
          <Choice label={t("my.pay.source")} options={choices} {...bound("earmark")} />
        )}
        {way.memo && !fixed.memo && (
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

export function Pay({ held, path }: { held: Holdings; path: string[] }) {
  const [id, payee, amount, memo] = path;
  const way = held.ways.find((one) => idOf(one) === id) ?? (held.ways[0] as Way);
  const load = useLive(() => sourcesOf(held, way), [idOf(way)]);
  if (payee !== undefined) {
    if (idOf(way) !== id || !isAmongMembers(way)) {
      return <Notice tone="bad">{t("till.scan.foreign")}</Notice>;
    }
    const preset = { payee, amount, memo, after: (at: bigint) => href("my", "paid", at, id) };
    return (
      <Loaded load={load}>
        {(sources) => <Payment key={path.join("/")} {...{ way, sources, preset }} />}
      </Loaded>
    );
  }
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
