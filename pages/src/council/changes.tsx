/** What a proposal changes. The difference is the command's (cli/governance/proposal_diff.h). */

import { Contracts } from "concordat/proto/contracts";
import { Operator } from "concordat/proto/operator";
import type { ComponentChildren } from "preact";
import { save } from "../shell/controls";
import { desk } from "../shell/desk";
import * as format from "../shell/format";
import { hex } from "../shell/hex";
import { Badge, Card, Facts, Notice } from "../shell/layout";
import { Loaded, useLoad } from "../shell/load";
import { phraseOf } from "../shell/presentation";
import { visit } from "../shell/visit";
import { isWord, t, UserError } from "../shell/words";
import { durationText, headingOf, type Motion, named } from "./motion";
import { type Origin, Provenance } from "./provenance";
import { type Review, VersionReview } from "./review";
import { termSentences } from "./terms";

interface Part {
  part: string;
  change: "new" | "changed" | "gone";
  /** "- old", "+ new" */
  lines: string[];
}

type Two = Record<"before" | "after", number>;

interface Statement {
  kind: "allow" | "representatives" | "sensitive" | "only" | "secret" | "define";
  description: string;
  data: string[];
  readers: string[];
}

/** What a party of the contract's header no longer reads in full. */
interface Loss {
  role: string;
  party: string;
  data: string[];
}

interface Difference extends Review {
  /** Null: the contract is left without a policy. */
  policy?: { statements?: Statement[]; removes?: Loss[]; error?: string } | null;
  parts?: Part[];
  /** The version that would otherwise apply, if it is not the replaced one. */
  compared_with?: number;
  provenance?: Origin;
  voters?: Two;
  failures_survived?: Two;
  receipt_failures_survived?: Two;
}

const TONES = { new: "good", changed: "warn", gone: "bad" } as const;

function useDifference({ proposal: { number } }: Motion) {
  return useLoad(async (): Promise<Difference> => {
    // Every institution knows the proposal, so any gateway may describe it.
    const nodes = visit().nodes.map(({ name }) => name);
    const work = await desk("proposal", { options: { number: `${number}` } }, { nodes });
    if (work.exit !== 0) throw new UserError(t("council.no_difference"), { cause: work.messages });
    return JSON.parse(work.output).difference ?? {};
  }, [number]);
}

function titleOf({ part }: Part): string {
  const [, kind, name = "", title = ""] = /^(\w+)\s+([^\s([{:"]*)\s*(?:"(.*)")?/.exec(part) ?? [];
  const key = `council.part.${kind}`;
  return isWord(key) ? t(key, { name, title: phraseOf(undefined, title) }) : part;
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

function Clauses({ parts }: { parts: Part[] }) {
  const clauses = parts.filter(({ part }) => part.startsWith("clause "));
  return (
    <ul>
      {clauses.map((part, at) => (
        <li key={at}>{titleOf(part)}</li>
      ))}
    </ul>
  );
}

function Losses({ losses }: { losses: Loss[] }) {
  if (losses.length === 0) return null;
  return (
    <>
      <h3>{t("council.policy.removes")}</h3>
      {losses.map(({ role, party, data }) => (
        <p key={role}>
          {t("council.policy.loses", { party })}
          <br />
          <code>{data.join(", ")}</code>
        </p>
      ))}
    </>
  );
}

function Secrets({ policy }: Difference) {
  const data = policy?.statements?.filter(({ kind }) => kind === "secret").flatMap((s) => s.data);
  return data?.length ? <p>{t("council.policy.secret", { data: data.join(", ") })}</p> : null;
}

function Readers({ policy }: Difference) {
  return (
    <>
      <AddedReaders policy={policy} />
      <Losses losses={policy?.removes ?? []} />
      <Secrets policy={policy} />
    </>
  );
}

function AddedReaders({ policy }: Difference) {
  if (policy === undefined) return null;
  if (policy?.error) {
    return <Notice tone="bad">{t("council.policy.invalid", { error: policy.error })}</Notice>;
  }
  const rules = policy?.statements?.filter(({ kind }) => kind === "allow") ?? [];
  if (rules.length === 0) return <Notice tone="warn">{t("council.policy.none")}</Notice>;
  return (
    <>
      <h3>{t("council.policy.adds")}</h3>
      {rules.map(({ description, data, readers }, at) => (
        <p key={at}>
          {description}
          <br />
          <code>{`${data.join(", ")} → ${readers.join("; ")}`}</code>
        </p>
      ))}
    </>
  );
}

function Policy({ motion }: { motion: Motion }) {
  return (
    <Loaded load={useDifference(motion)}>{({ policy }) => <Readers policy={policy} />}</Loaded>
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

/** Changed values come first, in words. Only source that they fully explain is folded. */
function Amendments({ motion, parts }: { motion: Motion; parts: Part[] }) {
  const { contract = "", effective = "" } = headingOf(motion) ?? {};
  return (
    <Loaded load={useLoad(() => visit().schemas(), [])}>
      {(schemas) => {
        const schema = schemas.find((one) => one.contract?.name === contract);
        const all = parts.filter((part) => !isHeading(part) && !isGeneratedComment(part));
        const inWords = ({ lines }: Part) =>
          schema ? termSentences(schema, lines, effective) : [];
        const source = (explained: boolean) =>
          all.map(
            (part, at) =>
              inWords(part).length > 0 === explained && <Changed key={at} part={part} />,
          );
        const sentences = all.flatMap(inWords);
        return (
          <>
            {sentences.map((text) => (
              <p key={text} class="amendment">
                {text}
              </p>
            ))}
            {source(false)}
            {sentences.length > 0 && (
              <Folded when title={t("council.source")}>
                {source(true)}
              </Folded>
            )}
          </>
        );
      }}
    </Loaded>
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

function Contract({ motion }: { motion: Motion }) {
  const load = useDifference(motion);
  const { contract, version, effective, replaces } = headingOf(motion) ?? {};
  const text = motion.args.text ?? "";
  const origin = load.value?.provenance;
  const isVerified = origin?.status === "verified";
  const earlier = load.value?.compared_with ?? replaces;
  const kept = useLoad(() => keepsPolicy(motion, earlier), [earlier]);
  return (
    <>
      <VersionReview review={load.value} />
      {!replaces && <Provenance origin={origin} />}
      <p>
        {effective && t("council.effective", { day: format.day(effective) })}{" "}
        {replaces
          ? t("council.against", { version: earlier ?? "" })
          : isVerified || t("council.clauses")}
      </p>
      <Loaded load={load}>
        {({ parts = [] }) =>
          replaces ? (
            <Amendments motion={motion} parts={parts} />
          ) : (
            <Folded when={isVerified} title={t("council.origin.clauses")}>
              <Clauses parts={parts} />
            </Folded>
          )
        }
      </Loaded>
      {replaces && <Provenance origin={origin} folded />}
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

function Voters({ when, count, spare }: { when: keyof Two; count: number; spare: number }) {
  return (
    <div class="voters">
      <b>{t(`council.${when}`)}</b>
      <span aria-hidden="true">
        {Array.from({ length: count }, (_, at) => (
          <i key={at} class={at < count - spare ? undefined : "spare"} />
        ))}
      </span>
      <span>{t("council.voters", { voters: count, count: spare })}</span>
    </div>
  );
}

function Failures({ motion }: { motion: Motion }) {
  return (
    <Loaded load={useDifference(motion)}>
      {({ voters, failures_survived: spare, receipt_failures_survived: receipts }) =>
        voters &&
        spare && (
          <>
            <h3>{t("council.failures")}</h3>
            <Voters when="before" count={voters.before} spare={spare.before} />
            <Voters when="after" count={voters.after} spare={spare.after} />
            {spare.after < spare.before && <Notice tone="warn">{t("council.weaker")}</Notice>}
            {receipts && receipts.after < receipts.before && (
              <Notice tone="warn">{t("council.weaker.receipts", { ...receipts })}</Notice>
            )}
          </>
        )
      }
    </Loaded>
  );
}

function Setting({ motion: { args } }: { motion: Motion }) {
  const load = useLoad(() => visit().ledger.call(Operator.method.institutions, {}), []);
  const today = load.value?.settings.find(({ name }) => name === args.name)?.value;
  return today && <p>{t("council.today", { value: named("council.value", today) })}</p>;
}

/** Certificates and long keys are compared by their hash. */
function Octets({ digits }: { digits: string }) {
  const load = useLoad(async () => {
    const bytes = Uint8Array.from(digits.match(/../g) ?? [], (pair) => Number.parseInt(pair, 16));
    return `SHA-256 ${hex(new Uint8Array(await crypto.subtle.digest("SHA-256", bytes)))}`;
  }, [digits]);
  return <code>{digits.length <= 64 ? digits : load.value}</code>;
}

/** All arguments, so that nothing is voted on unseen. */
function Arguments({ motion: { args, node, proposal } }: { motion: Motion }) {
  function shown(name: string, value: string) {
    if (name === "node" && node) return `${node.name} (${node.institution})`;
    if (name === "grace") return durationText(Number(value));
    if (name === "positions") return value.replaceAll(",", ", ");
    if (/(^|_)key$|^certificate$/.test(name)) return <Octets digits={value} />;
    return proposal.action === "setting_change" ? named("council.value", value) : value;
  }
  const items = Object.entries(args).filter(([name]) => name !== "policy");
  return <Facts items={items.map(([name, v]) => [named("council.arg", name), shown(name, v)])} />;
}

export function Changes({ motion }: { motion: Motion }) {
  const { action, endedHeight } = motion.proposal;
  const pending = endedHeight === 0n;
  return (
    <Card title={t("council.changes")}>
      {pending && /^(node|institution)_/.test(action) && <Failures motion={motion} />}
      {action === "contract_deploy" ? <Contract motion={motion} /> : <Arguments motion={motion} />}
      {action === "policy_set" && <Policy motion={motion} />}
      {motion.args.policy && (
        <details>
          <summary>{t("council.policy")}</summary>
          <pre>{motion.args.policy}</pre>
        </details>
      )}
      {pending && action === "setting_change" && <Setting motion={motion} />}
    </Card>
  );
}
