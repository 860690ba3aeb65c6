/** The contract that a proposal deploys. */

import { Contracts } from "concordat/proto/contracts";
import type { ComponentChildren } from "preact";
import { save } from "../shell/controls";
import * as format from "../shell/format";
import { Badge, Notice } from "../shell/layout";
import { Incomplete, Loaded, useLoad } from "../shell/load";
import { visit } from "../shell/visit";
import { isWord, t } from "../shell/words";
import { type Part, useDifference } from "./difference";
import { headingOf, type Motion } from "./motion";
import { Provenance } from "./provenance";
import { Readers } from "./readers";
import { ReadingChanges, ReadingScope, ReadingVersion, useReading } from "./reading";
import { VersionReview } from "./review";

const TONES = { new: "good", changed: "warn", gone: "bad" } as const;

function titleOf({ part }: Part): string {
  const [, kind, name = "", title = ""] = /^(\w+)\s+([^\s([{:"]*)\s*(?:"(.*)")?/.exec(part) ?? [];
  const key = `council.part.${kind}`;
  return isWord(key) ? t(key, { name, title }) : part;
}

/** The line, with what it has not in common with the other one at its ends marked. */
function Marked({ line, other }: { line: string; other: string | undefined }) {
  if (other === undefined) return <>{line}</>;
  const [own = [], others = []] = [line, other].map((text) => text.split(/(\s+)/));
  const common = (a: string[], b: string[]) => {
    const at = a.findIndex((word, index) => word.trim() !== b[index]?.trim());
    return at < 0 ? a.length : at;
  };
  const from = common(own, others);
  const to = own.length - common(own.slice(from).reverse(), others.slice(from).reverse());
  return (
    <>
      {own.slice(0, from).join("")}
      <mark>{own.slice(from, to).join("")}</mark>
      {own.slice(to).join("")}
    </>
  );
}

function Changed({ part }: { part: Part }) {
  const { change, lines } = part;
  const paired = lines.length === 2 && lines[0]?.[0] !== lines[1]?.[0];
  return (
    <>
      <h3>
        <Badge tone={TONES[change]}>{t(`council.change.${change}`)}</Badge> {titleOf(part)}
      </h3>
      {lines.map((line, at) => {
        const old = line.startsWith("-");
        return (
          <p key={at} class={`line ${old ? "bad" : "good"}`}>
            <b class={line[0] === lines[at - 1]?.[0] ? "repeated" : undefined}>
              {t(old ? "council.before" : "council.after")}
            </b>
            <code>
              <Marked line={line.slice(2)} other={paired ? lines[1 - at]?.slice(2) : undefined} />
            </code>
          </p>
        );
      })}
    </>
  );
}

function Folded(props: { when: boolean; title: string; children: ComponentChildren }) {
  if (!props.when) return <>{props.children}</>;
  return (
    <details>
      <summary>{props.title}</summary>
      {props.children}
    </details>
  );
}

function SourceChanges({ parts }: { parts: Part[] }) {
  const shown = parts.filter((part) => !isHeading(part) && !isGeneratedComment(part));
  return (
    <>
      {shown.map((part, at) => (
        <Changed key={at} part={part} />
      ))}
    </>
  );
}

/** Without comments, layout and the version that it is for. */
const statementsOf = (policy: string) =>
  policy
    .replace(/^\s*\/\/.*$/gm, "")
    .replace(/for version \d+/, "")
    .replace(/\s+/g, " ")
    .trim();

async function keepsPolicy(motion: Motion, version: number | string | undefined) {
  const name = headingOf(motion)?.contract ?? "";
  if (!version) return false;
  const { policy } = await visit().ledger.call(Contracts.method.get, {
    name,
    version: BigInt(version),
  });
  return statementsOf(new TextDecoder().decode(policy)) === statementsOf(motion.args.policy ?? "");
}

export function Contract({ motion }: { motion: Motion }) {
  const load = useDifference(motion);
  const reading = useReading(motion);
  const { contract, version, effective, replaces } = headingOf(motion) ?? {};
  const text = motion.args.text ?? "";
  const origin = load.value?.provenance;
  const isVerified = origin?.status === "verified";
  const earlier = load.value?.compared_with ?? replaces;
  const kept = useLoad(() => keepsPolicy(motion, earlier), [earlier]);
  return (
    <>
      <VersionReview review={load.value} motion={motion} />
      {reading.value?.warnings.map((text) => (
        <Notice key={text} tone="warn">
          {text}
        </Notice>
      ))}
      {!replaces && <Incomplete load={load} />}
      {!replaces && <Provenance origin={origin} />}
      <p>
        {effective && t("council.effective", { day: format.day(effective) })}{" "}
        {replaces && t("council.against", { version: earlier ?? "" })}
      </p>
      <Loaded load={reading}>
        {({ changes }) => changes && <ReadingChanges changes={changes} />}
      </Loaded>
      {reading.value && <ReadingScope scope={reading.value.scope} />}
      {replaces && reading.state !== "loading" && (
        <Loaded load={load}>
          {({ parts = [] }) => (
            <Folded when={!!reading.value?.changes} title={t("reading.source")}>
              <SourceChanges parts={parts} />
            </Folded>
          )}
        </Loaded>
      )}
      {replaces && <Provenance origin={origin} />}
      {reading.value && <ReadingVersion reading={reading.value} />}
      {kept.value && !load.value?.policy?.error && <p>{t("council.policy.same")}</p>}
      {kept.state !== "loading" && (!kept.value || load.value?.policy?.error) && (
        <Folded
          when={isVerified && origin.policy === "template"}
          title={t("council.origin.readers")}
        >
          <Readers policy={load.value?.policy} />
        </Folded>
      )}
      <details>
        <summary>{t("council.text")}</summary>
        <button type="button" onClick={() => save(`${contract}-${version}.rules`, text)}>
          {t("council.text.save")}
        </button>
        <pre>{text}</pre>
      </details>
    </>
  );
}

/** The provenance says what it records. */
function isGeneratedComment({ part, lines }: Part): boolean {
  return part.startsWith("// Generated by") && lines.every((line) => /^. \/\/.*$/.test(line));
}

function isHeading({ lines }: Part): boolean {
  return lines.every((line) =>
    /^. contract \S+ version \d+ effective \S+( replaces \d+)?$/.test(line),
  );
}
