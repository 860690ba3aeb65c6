/** What runs around the nodes: gateways, mail and backups. */
import * as format from "../shell/format";
import { Card, Facts, Table, type Tone } from "../shell/layout";
import { t, type Word } from "../shell/words";
import { ago, days, orDash } from "./figures";
import { State } from "./nodes";
import type { Directory, Gateway, Status } from "./status";

const STATES: Record<Gateway["state"], [Word, Tone]> = {
  serving: ["operator.gateway.serving", "good"],
  isolated: ["operator.gateway.no_node", "warn"],
  unreachable: ["operator.role.away", "bad"],
};

const secondsAgo = (seconds: number): string => ago(seconds * 1000);

export function Gateways({ gateways, old }: { gateways: Gateway[]; old: boolean }) {
  const state = (gateway: Gateway) => (
    <span data-gateway={gateway.node}>
      <State state={STATES[gateway.state]} old={old} />
    </span>
  );
  return (
    <Card title={t("operator.gateways")}>
      <Table<Gateway>
        caption={t("operator.gateways")}
        rows={gateways}
        columns={[
          { head: t("operator.node"), cell: ({ node }) => <strong>{node}</strong> },
          { head: t("operator.state"), cell: state },
          { head: t("operator.address"), cell: ({ url }) => <span class="long">{url}</span> },
          {
            head: t("operator.certificate"),
            cell: ({ certificate_days_left }) => orDash(certificate_days_left, days),
            figures: true,
          },
          { head: t("operator.version"), cell: ({ version }) => orDash(version), figures: true },
        ]}
      />
    </Card>
  );
}

export function MailServices({ gateways }: { gateways: Gateway[] }) {
  const services = gateways.flatMap(({ node, mail }) => (mail ? [{ node, ...mail }] : []));
  const silent = gateways.filter(({ withheld }) => withheld).map(({ node }) => node);
  return (
    <Card title={t("operator.mail")}>
      {silent.length > 0 && (
        <p class="hint">{t("operator.mail.unknown", { nodes: format.list(silent) })}</p>
      )}
      {services.length + silent.length === 0 && <p class="hint">{t("operator.mail.none")}</p>}
      {services.map(({ node, round_age_s, waiting, oldest_age_s, by_post }) => (
        <div key={node}>
          {services.length > 1 && <h3>{node}</h3>}
          <Facts
            items={[
              [t("operator.mail.round"), orDash(round_age_s, secondsAgo)],
              [t("operator.mail.waiting"), orDash(waiting, format.number)],
              [t("operator.mail.oldest"), orDash(oldest_age_s, secondsAgo)],
              [t("operator.mail.post"), orDash(by_post, format.number)],
            ]}
          />
        </div>
      ))}
    </Card>
  );
}

function directoryBackupOf({ empty, backup_age_s }: Directory): string {
  if (backup_age_s !== null) return secondsAgo(backup_age_s);
  return t(empty ? "operator.backup.empty" : "operator.backup.none");
}

export function Backups({ status: { nodes, installation } }: { status: Status }) {
  const ofNodes = nodes.map(({ name }): [string, string] => {
    const backup = installation.backups.find(({ node }) => node === name);
    if (backup === undefined) return [name, t("operator.backup.none")];
    const records = format.number(backup.records);
    return [name, t("operator.backup", { ago: secondsAgo(backup.age_s), records })];
  });
  const ofDirectories = installation.gateways.flatMap(({ node, directory }): [string, string][] =>
    directory ? [[t("operator.backup.directory", { node }), directoryBackupOf(directory)]] : [],
  );
  return (
    <Card title={t("operator.backups")}>
      <Facts items={[...ofNodes, ...ofDirectories]} />
    </Card>
  );
}
