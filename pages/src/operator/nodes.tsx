/** The nodes as the answering one sees them, and who shall lead. */
import { Refused } from "concordat";
import { type Node, NodeRole, Operator, type StatusReply } from "concordat/proto/operator";
import { useState } from "preact/hooks";
import { Choice, Form } from "../shell/controls";
import * as format from "../shell/format";
import { Badge, Card, Notice, type Tone } from "../shell/layout";
import { visit } from "../shell/visit";
import { t, UserError, type Word } from "../shell/words";
import { ago } from "./ago";

const ROLES: Partial<Record<NodeRole, [Word, Tone]>> = {
  [NodeRole.LEADER]: ["operator.role.leader", "good"],
  [NodeRole.VOTER]: ["operator.role.voter", "info"],
  [NodeRole.STANDBY]: ["operator.role.standby", "info"],
  [NodeRole.CATCHING_UP]: ["operator.role.catching_up", "warn"],
};

function factsOf(node: Node): string[] {
  const { connected, lag, softwareVersion, levelKnown, diskFreeBytes } = node;
  const [contact, days] = [node.lastContactOpt.value, node.certificateOpt.value];
  const heard = contact !== undefined && t("operator.heard", { ago: ago(Number(contact)) });
  const size = format.number(Number(diskFreeBytes) / 2 ** 30, { maximumFractionDigits: 1 });
  return [
    connected ? t("operator.lag", { count: lag }) : heard,
    softwareVersion && t("operator.version", { version: softwareVersion }),
    levelKnown > 0 && t("operator.level_known", { level: levelKnown }),
    diskFreeBytes > 0n && t("operator.disk", { size }),
    days !== undefined && t("operator.certificate", { count: days }),
  ].filter((fact): fact is string => Boolean(fact));
}

function Row({ node, old }: { node: Node; old: boolean }) {
  const other: [Word, Tone] = node.connected
    ? ["operator.role.unknown", "warn"]
    : ["operator.role.away", "bad"];
  const [role, tone] = ROLES[node.role] ?? other;
  return (
    <li data-node={node.name}>
      <p>
        <strong>{node.name}</strong>{" "}
        {node.name !== node.institution && <span class="hint">{node.institution}</span>}{" "}
        {old ? <span class="hint">({t(role)})</span> : <Badge tone={tone}>{t(role)}</Badge>}
      </p>
      <p class="hint">{factsOf(node).join(" · ")}</p>
    </li>
  );
}

async function handOver({ id }: Node): Promise<void> {
  const { ledger } = visit();
  try {
    await ledger.call(Operator.method.transfer, { node: id });
  } catch (error) {
    if (!(error instanceof Refused)) throw error;
    if (error.reason === "DENIED") throw new UserError(t("operator.hand.denied"), { cause: error });
    // The library asks again when an answer is lost, and is then told that it leads already.
    if ((await ledger.status()).leaderId === id) return;
    throw new UserError(t("operator.hand.failed"), { cause: error });
  }
}

function Handover({ status }: { status: StatusReply }) {
  const [chosen, setChosen] = useState("");
  const [done, setDone] = useState<{ node: string; at: Date }>();
  // All stay in the list, so that a refresh does not change what is chosen.
  const options = status.nodes.map(({ id, name }) => [`${id}`, name] as const);
  async function run(): Promise<void> {
    const node = status.nodes.find(({ id }) => `${id}` === chosen);
    setDone(undefined);
    if (node === undefined) throw new UserError(t("operator.hand.choose"));
    await handOver(node);
    setDone({ node: node.name, at: new Date() });
  }
  return (
    <details>
      <summary>{t("operator.hand")}</summary>
      <Form label={t("operator.hand.run")} run={run}>
        <Choice
          label={t("operator.hand.to")}
          hint={t("operator.hand.help")}
          options={[["", "–"], ...options]}
          value={chosen}
          onValue={setChosen}
        />
      </Form>
      {done && (
        <Notice tone="good" live="status">
          {t("operator.hand.done", {
            node: done.node,
            time: format.time(done.at, { timeStyle: "medium" }),
          })}
        </Notice>
      )}
    </details>
  );
}

export function Nodes({ status, old }: { status: StatusReply; old: boolean }) {
  const { nodes, pending, level, draft } = status;
  return (
    <Card title={t("operator.nodes")}>
      <ul class="nodes">
        {nodes.map((node) => (
          <Row key={`${node.id}`} node={node} old={old} />
        ))}
      </ul>
      {pending.map(({ node, what, why }) => (
        <Notice key={`${node} ${what}`} tone="info">
          {t("operator.pending", { node: nodes.find(({ id }) => id === node)?.name ?? node })}{" "}
          <span lang="en">
            {what}: {why}
          </span>
        </Notice>
      ))}
      <p>{t(draft ? "operator.level.draft" : "operator.level", { level: level || 1 })}</p>
      {visit().signer === undefined && <Handover status={status} />}
    </Card>
  );
}
