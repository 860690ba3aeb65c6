/** Where a proposed contract comes from, as `concordat proposal show` has verified it. */
import * as format from "../shell/format";
import { Facts, Notice } from "../shell/layout";
import { templateLabel } from "../shell/presentation";
import { countText } from "../shell/time-units";
import { isWord, t } from "../shell/words";
import { limitsOf } from "./limits";

export interface Setting {
  key: string;
  value: string;
}

/** A value that violates a condition of its template. */
interface Violation extends Setting {
  condition: string;
}

/** How its read policy compares with the one that is delivered with it. */
interface PolicyOrigin {
  policy: "template" | "custom" | "none";
  lacks_policy?: boolean;
}

export type Origin =
  | { status: "modified" | "unknown" | "none"; has_tests: boolean; delivered?: PolicyOrigin }
  | (PolicyOrigin & {
      status: "verified";
      template: string;
      template_version: number;
      settings: Setting[];
      violations?: Violation[];
    });

function shown({ key, value }: Setting): string {
  if (key === "effective") return format.day(value);
  if (!key.startsWith("terms.") || value.includes('"')) return value;
  return value
    .replace(/^-?\d+(?=$| from )/, (digits) => countText(key, digits))
    .replace(/(?<=\d)\.(?=\d)/g, format.number(0.5).charAt(1))
    .replace(/ pct\b/g, "\u00a0%")
    .replace(/ from (\d{4}-\d\d-\d\d)/g, (_, day) =>
      t("community.from", { what: "", day: format.day(day) }),
    );
}

function label(template: string, key: string): string {
  const word = `council.origin.${key}`;
  return isWord(word) ? t(word) : (templateLabel(template, key) ?? key);
}

function Limits({ setting: key, condition }: { setting: string; condition: string }) {
  const limits = limitsOf(key.replace("terms.", ""), condition);
  if (limits === undefined) return <code>{condition}</code>;
  const [least = "", most = ""] = [limits.least, limits.most].map(
    (value) => value && shown({ key, value }),
  );
  const which = least && most ? "between" : least ? "least" : "most";
  return <p>{t(`council.origin.${which}`, { least, most })}</p>;
}

function Violations(props: { template: string; violations: Violation[] }) {
  return (
    <>
      {props.violations.map((one) => {
        const term = label(props.template, one.key);
        return (
          <Notice tone="warn" key={one.condition}>
            <p>{t("council.origin.violation", { term, value: shown(one) })}</p>
            <Limits setting={one.key} condition={one.condition} />
          </Notice>
        );
      })}
    </>
  );
}

export function Settings({ template, settings }: { template: string; settings: Setting[] }) {
  return (
    <Facts
      items={settings.map((one) => [
        label(template, one.key),
        templateLabel(template, `choice.${one.value.replaceAll('"', "")}`) ?? shown(one),
      ])}
    />
  );
}

function PolicyWarning({ policy, lacks_policy }: PolicyOrigin) {
  if (policy !== "custom" && !lacks_policy) return null;
  return (
    <Notice tone="warn">{t(`council.origin.policy.${lacks_policy ? "none" : "custom"}`)}</Notice>
  );
}

export function Provenance({ origin }: { origin: Origin | undefined }) {
  if (origin === undefined) return null;
  // A delivered contract's tests are in a folder beside it.
  if (origin.status === "none" && origin.delivered) return <PolicyWarning {...origin.delivered} />;
  if (origin.status === "none" && origin.has_tests) return null;
  if (origin.status !== "verified") {
    return <Notice tone="warn">{t(`council.origin.${origin.status}`)}</Notice>;
  }
  const { template, template_version: version, settings, policy } = origin;
  const technical = settings.filter(({ key }) => /^(exact_reads$|uses\.)/.test(key));
  return (
    <>
      <Notice tone="good">{t("council.origin.verified", { template, version })}</Notice>
      <Violations template={template} violations={origin.violations ?? []} />
      {/* Roles and terms are in the reading version. */}
      <Settings
        template={template}
        settings={settings.filter(
          (one) => !/^(terms|parties)\./.test(one.key) && !technical.includes(one),
        )}
      />
      {technical.length > 0 && (
        <details>
          <summary>{t("council.why.technical")}</summary>
          <Settings template={template} settings={technical} />
        </details>
      )}
      {policy === "template" && <p>{t("council.origin.policy")}</p>}
      <PolicyWarning {...origin} />
    </>
  );
}
