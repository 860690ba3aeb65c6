/** The nodes as the answering one sees them, and who shall lead. */
import { Refused } from "concordat";
import { Operator } from "concordat/proto/operator";
import { useState } from "preact/hooks";
import { Choice, Form } from "../shell/controls";
import * as format from "../shell/format";
import { Badge, Card, type Column, Notice, Table, type Tone } from "../shell/layout";
import { visit } from "../shell/visit";
import { t, UserError, type Word } from "../shell/words";
import { ago, days, milliseconds, orDash } from "./figures";
import type { Node, Status } from "./status";

const ROLES: Record<Node["role"], [Word, Tone]> = {
  leader: ["operator.role.leader", "good"],
  voter: ["operator.role.voter", "info"],
  standby: ["operator.role.standby", "info"],
  "catching up": ["operator.role.catching_up", "warn"],
  unknown: ["operator.role.unknown", "warn"],
};

/** The last known state has no colours, which would pass for the present. */
export function State({ state: [word, tone], old }: { state: [Word, Tone]; old: boolean }) {
  return old ? <span class="hint">({t(word)})</span> : <Badge tone={tone}>{t(word)}</Badge>;
}

function contactOf({ self, last_contact_ms }: Node): string {
  if (self) return t("operator.contact.self");
  return orDash(last_contact_ms, (ms) => (ms < 10_000 ? milliseconds(ms * 1000) : ago(ms)));
}

const gibibytes = (bytes: number): string =>
  t("operator.gib", { size: format.number(bytes / 2 ** 30, { maximumFractionDigits: 1 }) });

function columnsOf(old: boolean): Column<Node>[] {
  const figure = (head: Word, cell: (node: Node) => string) => ({
    head: t(head),
    cell,
    figures: true,
  });
  const role = (node: Node) => (
    <span data-node={node.name}>
      <State state={node.connected ? ROLES[node.role] : ["operator.role.away", "bad"]} old={old} />
    </span>
  );
  const version = (node: Node) => <span class="long">{orDash(node.software_version || null)}</span>;
  return [
    { head: t("operator.node"), cell: ({ name }) => <strong>{name}</strong> },
    { head: t("operator.institution"), cell: ({ institution }) => institution },
    { head: t("operator.role"), cell: role },
    figure("operator.term", ({ term }) => format.number(term)),
    figure("operator.height", ({ height }) => format.number(height)),
    figure("operator.lag", ({ lag }) => format.number(lag)),
    figure("operator.cosigned", ({ cosigned_size }) => format.number(cosigned_size)),
    figure("operator.contact", contactOf),
    figure("operator.disk", ({ disk_free_bytes }) => orDash(disk_free_bytes || null, gibibytes)),
    figure("operator.sync", ({ sync_p99_us }) => orDash(sync_p99_us || null, milliseconds)),
    figure("operator.certificate", (node) => orDash(node.certificate_days_left, days)),
    { head: t("operator.version"), cell: version, figures: true },
    figure("operator.level_known", ({ level_known }) => orDash(level_known)),
  ];
}

async function handOver(node: Node): Promise<void> {
  const id = BigInt(node.id);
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

function Handover({ status }: { status: Status }) {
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

export function Nodes({ status, old }: { status: Status; old: boolean }) {
  const { nodes, pending } = status;
  return (
    <Card title={t("operator.nodes")}>
      {/* biome-ignore lint/a11y/noNoninteractiveTabindex: the keyboard must be able to scroll it */}
      <div class="nodes" tabIndex={0}>
        <Table caption={t("operator.nodes")} columns={columnsOf(old)} rows={nodes} />
      </div>
      {pending.map(({ node, what, why }) => (
        <Notice key={`${node} ${what}`} tone="info">
          {t("operator.pending", { node: nodes.find(({ id }) => id === node)?.name ?? node })}{" "}
          <span lang="en">
            {what}: {why}
          </span>
        </Notice>
      ))}
      <Handover status={status} />
    </Card>
  );
}
