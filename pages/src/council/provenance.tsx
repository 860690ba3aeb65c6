/** Where a proposed contract comes from, as `concordat proposal show` has verified it. */
import * as format from "../shell/format";
import { Facts, Notice } from "../shell/layout";
import { templateLabel } from "../shell/presentation";
import { isWord, t } from "../shell/words";

export interface Setting {
  key: string;
  value: string;
}

export type Origin =
  | { status: "modified" | "unknown" | "none"; has_tests: boolean }
  | {
      status: "verified";
      template: string;
      template_version: number;
      settings: Setting[];
      merged_signers?: string;
      policy: "template" | "custom" | "none";
    };

function shown({ key, value }: Setting): string {
  if (key === "effective") return format.day(value);
  if (!key.startsWith("terms.") || value.includes('"')) return value;
  return value
    .replace(/(?<=\d)\.(?=\d)/g, format.number(0.5).charAt(1))
    .replace(/ pct\b/g, "\u00a0%")
    .replace(/ from (\d{4}-\d\d-\d\d)/g, (_, day) =>
      t("community.from", { what: "", day: format.day(day) }),
    );
}

export function Settings({ template, settings }: { template: string; settings: Setting[] }) {
  function label(key: string): string {
    const word = `council.origin.${key}`;
    return templateLabel(template, key) ?? (isWord(word) ? t(word) : key);
  }
  return (
    <Facts
      items={settings.map((one) => [
        label(one.key),
        templateLabel(template, `choice.${one.value.replaceAll('"', "")}`) ?? shown(one),
      ])}
    />
  );
}

export function Provenance({ origin, folded }: { origin: Origin | undefined; folded?: boolean }) {
  if (origin === undefined || (origin.status === "none" && origin.has_tests)) return null;
  if (origin.status !== "verified") {
    return <Notice tone="warn">{t(`council.origin.${origin.status}`)}</Notice>;
  }
  const { template, template_version: version, settings, merged_signers: events, policy } = origin;
  return (
    <>
      <Notice tone="good">{t("council.origin.verified", { template, version })}</Notice>
      <details open={!folded}>
        <summary>{t("council.settings")}</summary>
        <Settings template={template} settings={settings} />
      </details>
      {events && <Notice tone="warn">{t("council.origin.merged", { events })}</Notice>}
      {policy === "template" && <p>{t("council.origin.policy")}</p>}
      {policy === "custom" && <Notice tone="warn">{t("council.origin.policy.custom")}</Notice>}
    </>
  );
}
