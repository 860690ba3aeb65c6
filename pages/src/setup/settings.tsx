/** The form for a new community's settings. */
import { useState } from "preact/hooks";
import { Choice, Field, Form } from "../shell/controls";
import * as format from "../shell/format";
import { problemText } from "../shell/problem";
import { t, UserError } from "../shell/words";
import { DayField } from "../values/day-field";
import { type Options, optionNames } from "./application";

type Name = keyof Options;

const EXEMPTION_BYTES_MAX = 120;

export function readNumber(typed: string, decimals: number, most: number): string {
  const value = Number(format.typedNumber(typed.replace(/[%€]\s*$/, ""), decimals));
  if (value < 0 || value >= most) throw new UserError(t("setup.range", { most }));
  return `${value}`;
}

function matching(text: string, pattern: RegExp, name: "name" | "title" | "effective"): string {
  if (!pattern.test(text)) throw new UserError(t(`setup.${name}.bad`));
  return text;
}

function readExemption(typed: string): string {
  const fits = new TextEncoder().encode(typed).length <= EXEMPTION_BYTES_MAX;
  if (!fits || /["\\\p{Cc}]/u.test(typed)) throw new UserError(t("setup.exemption.bad"));
  return typed;
}

const READERS: Record<Name, (typed: string) => string> = {
  name: (typed) => matching(typed.toLowerCase(), /^[a-z][a-z0-9_]{0,31}$/, "name"),
  title: (typed) => matching(typed, /^[^"\\\p{Cc}]{1,80}$/u, "title"),
  effective: (typed) => matching(typed, /^20\d\d-\d\d-01$/, "effective"),
  zone: (typed) => typed,
  seller: (typed) => typed,
  shares: (typed) => typed,
  price: (typed) => readNumber(typed, 5, 1),
  "monthly-fee": (typed) => readNumber(typed, 2, 1000),
  vat: (typed) => readNumber(typed, 2, 100),
  exemption: readExemption,
  fee: (typed) => readNumber(typed, 5, 1),
  "surplus-price": (typed) => readNumber(typed, 5, 1),
};

const DEFAULTS = {
  seller: "community",
  shares: "ledger",
  "monthly-fee": "0",
  "surplus-price": "0",
};

export function SettingsForm(props: { first?: Options; onDone(options: Options): Promise<void> }) {
  const { timeZone } = Intl.DateTimeFormat().resolvedOptions();
  const [typed, setTyped] = useState<Partial<Options>>({
    ...DEFAULTS,
    zone: timeZone,
    ...props.first,
  });
  const [errors, setErrors] = useState<Partial<Options>>({});
  async function submit(): Promise<void> {
    const [options, found] = [{} as Options, {} as Partial<Options>];
    for (const name of optionNames(typed.seller)) {
      try {
        options[name] = READERS[name](typed[name]?.trim() ?? "");
      } catch (error) {
        found[name] = problemText(error);
      }
    }
    setErrors(found);
    if (Object.keys(found).length === 0) await props.onDone(options);
  }
  const field = (name: Name) => ({
    label: t(`setup.${name}`),
    error: errors[name],
    value: typed[name] ?? "",
    onValue: (value: string) => setTyped({ ...typed, [name]: value }),
  });
  const zones = [...new Set([...Intl.supportedValuesOf("timeZone"), timeZone])];
  return (
    <Form label={t("setup.create")} run={submit}>
      <Field {...field("title")} />
      <Field {...field("name")} hint={t("setup.name.hint")} autocapitalize="none" />
      <DayField {...field("effective")} hint={t("setup.effective.hint")} />
      <Choice {...field("zone")} options={zones.map((zone) => [zone, zone])} />
      <Choice
        {...field("seller")}
        hint={t("setup.seller.hint")}
        options={(["community", "producers"] as const).map((one) => [
          one,
          t(`setup.seller.${one}`),
        ])}
      />
      <Choice
        {...field("shares")}
        hint={t("setup.shares.hint")}
        options={(["ledger", "operator"] as const).map((one) => [one, t(`setup.shares.${one}`)])}
      />
      {typed.seller === "community" && (
        <Field {...field("price")} hint={t("setup.price.hint")} inputMode="decimal" />
      )}
      <Field {...field("monthly-fee")} inputMode="decimal" />
      <Field {...field("vat")} inputMode="decimal" />
      <Field {...field("exemption")} hint={t("setup.exemption.hint")} />
      <Field {...field("fee")} hint={t("setup.fee.hint")} inputMode="decimal" />
      <Field {...field("surplus-price")} hint={t("setup.surplus-price.hint")} inputMode="decimal" />
    </Form>
  );
}
