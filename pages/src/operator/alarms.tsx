/** What needs an operator, and what fixes it. Texts and remedies are the command's own. */
import { Refused } from "concordat";
import { Command } from "../shell/controls";
import * as format from "../shell/format";
import { NoGateway } from "../shell/once";
import { site } from "../shell/site";
import { isWord, language, t } from "../shell/words";
import { ago } from "./figures";
import type { Problem, Status } from "./status";
import type { Survey } from "./survey";

/** Other words in backticks are keys of node.yaml. */
const COMMAND = /^(concordat|deploy\/lab|systemctl|journalctl|chronyc) /;

function WithCode({ text }: { text: string }) {
  const pieces = text.split("`");
  return <>{pieces.map((piece, at) => (at % 2 === 1 ? <code key={at}>{piece}</code> : piece))}</>;
}

/** The remedy is in English, so the gist of it comes first in the reader's language. */
const GISTS = {
  clock: /clock|ahead$/,
  renew: /expiring$/,
  space: /^disks?-(low|short)$|^work-needs-space$/,
  disk: /^disk-(slow|stalled)$|^node-stalled$/,
  network: /^(?!gateway).*unreachable$|^link-|^no-quorum$|^heads-stale$/,
  wait: /^(catching-up|installing|repairing)$/,
  preserve: /differs$|^two-heads$|contradicted$|malformed$|^void-block$/,
  repair: /^(?!directory).*damaged$|incomplete$|^other-disk$|^disk-copied$/,
  backup: /backup-/,
  service: /^gateway-unreachable$|^mail-stopped$/,
  upgrade: /^outdated$/,
} as const;

function gistOf(code: string): string | undefined {
  const kind = (Object.keys(GISTS) as (keyof typeof GISTS)[]).find((one) => GISTS[one].test(code));
  return kind && t(`operator.gist.${kind}`);
}

function Remedy({ code, text }: { code: string; text: string }) {
  const commands = text.split("`").filter((piece, at) => at % 2 === 1 && COMMAND.test(piece));
  return (
    <>
      <p>
        <b>{t("operator.remedy")}</b> {language() !== "en" && gistOf(code)}{" "}
        <span lang="en" class={language() === "en" ? undefined : "untranslated"}>
          <WithCode text={text} />
        </span>
      </p>
      {commands.map((command) => (
        <Command key={command} text={command} />
      ))}
    </>
  );
}

function Raised({ problem, clock }: { problem: Problem; clock: string }) {
  const { code, node, text, remedy, since = clock } = problem;
  const title = [`operator.alarm.${code}`, `operator.finding.${code}`].find(isWord);
  // One that follows from figures is recreated for each answer, and has no beginning.
  const age = Date.parse(clock) - Date.parse(since);
  return (
    <section class={`card alarm ${code === "no-quorum" ? "bad" : "warn"}`} data-alarm={code}>
      <h2>
        {title ? t(title) : code}
        {node && ` (${node})`}
      </h2>
      <p>
        <span lang="en">{text}</span>{" "}
        <span class="hint">
          ({code}
          {age > 60_000 && `, ${ago(age)}`})
        </span>
      </p>
      <Remedy code={code} text={remedy} />
    </section>
  );
}

export function Problems({ status: { alarms, installation, clock } }: { status: Status }) {
  return (
    <div class="problems">
      {[...alarms, ...installation.findings].map((problem) => (
        <Raised key={`${problem.code} ${problem.node}`} problem={problem} clock={clock} />
      ))}
    </div>
  );
}

/** The origins that `deploy/lab up` gives by default, as in lib/base/lab.c. */
const LAB_ORIGIN = /^concordat\.example\/lab(-|$)/;

/** The commands that start a process, and show its log. */
function commandsFor(node: string, kind: "gateway" | "node"): string[] {
  if (LAB_ORIGIN.test(site().profile.origin)) {
    const target = kind === "gateway" ? `${node}/gateway` : node;
    return [`deploy/lab start ${target} --dir DIR`, `deploy/lab logs ${target} --dir DIR`];
  }
  // A further ledger's units are named after its path, unless the operator has chosen otherwise.
  const { path, scope } = site().place;
  const unit = `concordat-${kind}${scope && `@${path.split("/").at(-2)}`}`;
  return [`systemctl start ${unit}`, `journalctl -u ${unit}`];
}

function Miss({ node, kind }: { node: string; kind: "gateway" | "node" }) {
  return (
    <section class="card alarm warn">
      <h2>{t(`operator.miss.${kind}`, { node })}</h2>
      <p>{t(`operator.miss.${kind}.help`)}</p>
      {commandsFor(node, kind).map((command) => (
        <Command key={command} text={command} />
      ))}
    </section>
  );
}

/** What to start when no gateway gives a status. */
export function Misses({ misses }: { misses: Survey["misses"] }) {
  const refusing = misses.filter(([, error]) => error instanceof Refused).map(([node]) => node);
  return (
    <>
      <div class="problems">
        {misses
          .filter(([node]) => !refusing.includes(node))
          .map(([node, error]) => (
            <Miss key={node} node={node} kind={error instanceof NoGateway ? "gateway" : "node"} />
          ))}
      </div>
      {refusing.length > 0 && <p>{t("operator.miss.refused", { nodes: format.list(refusing) })}</p>}
    </>
  );
}
