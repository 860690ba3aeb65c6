/** What needs an operator, and what fixes it. Texts and remedies are the nodes' own. */
import { Refused } from "concordat";
import type { Alarm, StatusReply } from "concordat/proto/operator";
import { Command } from "../shell/controls";
import * as format from "../shell/format";
import { NoGateway } from "../shell/once";
import { site } from "../shell/site";
import { isWord, language, t } from "../shell/words";
import { ago, msOf } from "./ago";
import type { Survey } from "./survey";

/** Other words in backticks are keys of node.yaml. */
const COMMAND = /^(concordat|systemctl|journalctl|chronyc) /;

export function WithCode({ text }: { text: string }) {
  const pieces = text.split("`");
  return <>{pieces.map((piece, at) => (at % 2 === 1 ? <code key={at}>{piece}</code> : piece))}</>;
}

/** The node's own remedy is in English, so the gist of it comes first in the reader's language. */
const GISTS = {
  clock: /clock|ahead$/,
  renew: /expiring$/,
  space: /^disks?-(low|short)$|^work-needs-space$/,
  disk: /^disk-(slow|stalled)$|^node-stalled$/,
  network: /unreachable$|^link-|^no-quorum$|^heads-stale$/,
  wait: /^(catching-up|installing|repairing)$/,
  preserve: /differs$|^two-heads$|contradicted$|malformed$|^void-block$/,
  repair: /damaged$|incomplete$|^other-disk$|^disk-copied$/,
  backup: /^backup-old$/,
  upgrade: /^outdated$/,
} as const;

function gistOf(code: string): string {
  const kind = (Object.keys(GISTS) as (keyof typeof GISTS)[]).find((one) => GISTS[one].test(code));
  return t(`operator.gist.${kind ?? "other"}`);
}

function Remedy({ code, text }: { code: string; text: string }) {
  const commands = text.split("`").filter((piece, at) => at % 2 === 1 && COMMAND.test(piece));
  return (
    <>
      <p>
        <b>{t("operator.remedy")}</b> {language() !== "en" && gistOf(code)}{" "}
        <span lang="en">
          <WithCode text={text} />
        </span>
      </p>
      {commands.map((command) => (
        <Command key={command} text={command} />
      ))}
    </>
  );
}

function Raised({ alarm, clockNs }: { alarm: Alarm; clockNs: bigint }) {
  const { code, node, text, remedy, sinceNs } = alarm;
  const title = `operator.alarm.${code}`;
  // One that follows from figures is recreated for each answer, and has no beginning.
  const age = msOf(clockNs - sinceNs);
  return (
    <section class={`card alarm ${code === "no-quorum" ? "bad" : "warn"}`} data-alarm={code}>
      <h2>
        {isWord(title) ? t(title) : code}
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

export function Alarms({ status }: { status: StatusReply }) {
  return (
    <>
      {status.alarms.map((alarm) => (
        <Raised key={`${alarm.code} ${alarm.node}`} alarm={alarm} clockNs={status.clockNs} />
      ))}
    </>
  );
}

function Miss({ node, kind }: { node: string; kind: "gateway" | "node" }) {
  return (
    <section class="card alarm warn">
      <h2>{t(`operator.miss.${kind}`, { node })}</h2>
      <p>{t(`operator.miss.${kind}.help`)}</p>
      <Command text={`systemctl start concordat-${kind}`} />
      <Command text={`journalctl -u concordat-${kind}`} />
    </section>
  );
}

/** What no node can tell: of this page's gateway, and of all when none answers. */
export function Misses({ survey: { misses, silent } }: { survey: Survey }) {
  const own = site().profile.nodes[0]?.name;
  const refusing = misses.filter(([, error]) => error instanceof Refused).map(([node]) => node);
  return (
    <>
      {misses.map(([node, error]) => {
        const kind = error instanceof NoGateway ? "gateway" : "node";
        const told = silent ? !refusing.includes(node) : kind === "gateway" && node === own;
        return told && <Miss key={node} node={node} kind={kind} />;
      })}
      {refusing.length > 0 && <p>{t("operator.miss.refused", { nodes: format.list(refusing) })}</p>}
    </>
  );
}
