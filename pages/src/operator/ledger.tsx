/** The ledger's own state, and what happened lately. */
import * as format from "../shell/format";
import { Card, Facts, Table } from "../shell/layout";
import { Plot } from "../shell/plot";
import { t } from "../shell/words";
import { milliseconds, moment } from "./figures";
import type { Latency, Status } from "./status";

const CLOCK = { hour: "2-digit", minute: "2-digit" } as const;

export function Records({ status: { hours } }: { status: Status }) {
  const starts = hours.map(({ from }) => new Date(from));
  const values = hours.map(({ records }) => records);
  return (
    <Card title={t("operator.day")}>
      {hours.length === 0 ? (
        <p class="hint">{t("operator.day.untold")}</p>
      ) : (
        <Plot
          title={t("operator.day.plot", { count: format.number(values.reduce((a, b) => a + b)) })}
          head={t("operator.hour")}
          labels={starts.map((start) => format.time(start, { weekday: "short", ...CLOCK }))}
          ticks={starts.map((start) => format.time(start, CLOCK))}
          steps={[2, 3, 4, 6, 12]}
          unit=""
          series={[{ label: t("operator.records"), colour: "sky", values }]}
        />
      )}
    </Card>
  );
}

/** The bars are stacked, so the upper one draws only what the 99th percentile adds. */
export function Latencies({ status: { commit_minutes: minutes } }: { status: Status }) {
  const drawn = (us: (minute: Latency) => number) =>
    minutes.map((minute) => (minute.requests > 0 ? us(minute) / 1000 : null));
  const exact = (key: "p50_us" | "p99_us") => (at: number) => milliseconds(minutes[at]?.[key] ?? 0);
  const median = drawn(({ p50_us }) => p50_us);
  const tail = drawn(({ p50_us, p99_us }) => p99_us - p50_us);
  return (
    <Card title={t("operator.last_hour")}>
      {minutes.length === 0 ? (
        <p class="hint">{t("operator.latency.idle")}</p>
      ) : (
        <Plot
          title={t("operator.latency.plot")}
          head={t("operator.minute")}
          labels={minutes.map(({ from }) => format.time(new Date(from), CLOCK))}
          steps={[5, 10, 15, 20, 30]}
          unit="ms"
          series={[
            { label: t("operator.p50"), colour: "sky", values: median, text: exact("p50_us") },
            { label: t("operator.p99"), colour: "sun", values: tail, text: exact("p99_us") },
          ]}
        />
      )}
    </Card>
  );
}

export function Elections({ status: { elections } }: { status: Status }) {
  return (
    <Card title={t("operator.elections")}>
      {elections.length === 0 ? (
        <p class="hint">{t("operator.elections.none")}</p>
      ) : (
        <Table<Status["elections"][number]>
          caption={t("operator.elections")}
          rows={elections}
          columns={[
            { head: t("operator.elections.seen"), cell: ({ time }) => moment(time) },
            { head: t("operator.elections.leader"), cell: ({ leader }) => leader },
            { head: t("operator.term"), cell: ({ term }) => format.number(term), figures: true },
          ]}
        />
      )}
    </Card>
  );
}

export function Paused({ status: { installation } }: { status: Status }) {
  const { paused } = installation;
  return (
    <Card title={t("operator.paused")}>
      {paused?.length ? (
        <Facts
          items={paused.map(({ contract, since }) => [
            contract,
            t("operator.paused.since", { time: moment(since) }),
          ])}
        />
      ) : (
        <p class="hint">{t(paused ? "operator.paused.none" : "operator.paused.unknown")}</p>
      )}
    </Card>
  );
}

function accessOf({ closed_books, strict_reads }: Status): string {
  if (!closed_books) return t("operator.access.open");
  return t(strict_reads ? "operator.access.strict" : "operator.access.controlled");
}

export function LedgerFacts({ status }: { status: Status }) {
  const { level, draft, epoch, epoch_size, void_blocks, scrub, pace } = status;
  const facts: [string, string | false][] = [
    [t("operator.origin"), status.origin],
    [t("operator.records.all"), format.number(status.size)],
    [t("operator.last_block"), `${format.number(status.height)} · ${moment(status.time)}`],
    [t("operator.digest"), status.digest],
    [t("operator.level"), draft ? t("operator.level.draft", { level }) : `${level}`],
    [t("operator.access"), accessOf(status)],
    [
      t("operator.epoch"),
      epoch > 1 && t("operator.epoch.is", { epoch, records: format.number(epoch_size) }),
    ],
    [t("operator.void"), void_blocks > 0 && format.number(void_blocks)],
    [
      t("operator.scrub"),
      scrub.last !== null &&
        t("operator.scrub.is", { time: moment(scrub.last), count: scrub.findings }),
    ],
    [
      t("operator.pace"),
      t("operator.pace.is", {
        heartbeat: milliseconds(pace.heartbeat_late_us),
        stall: milliseconds(pace.stall_us),
      }),
    ],
  ];
  return (
    <Card title={t("operator.ledger")}>
      <div class="long">
        <Facts items={facts.filter(([, value]) => value !== false)} />
      </div>
    </Card>
  );
}
