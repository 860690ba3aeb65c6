/** What an import says besides its bookings: rejected orders, reports, and older open entries. */

import { Message, money, Said, shortDay } from "../jobs/parts";
import { type Event, insist } from "../outbox/requests";
import { Table } from "../shell/layout";
import { t } from "../shell/words";
import { labelOf, type Unmatched } from "./decisions";

interface Rejection {
  order: string;
  batch: string;
  who: string;
  amount: string;
  return_code: string;
  state: "withdrawn" | "withdrawn_before" | "open" | "booked" | "returned";
  /** What somebody must still do. */
  why?: string;
}

export interface Outstanding {
  rejections: Rejection[];
  notes: { kind: string; who?: string; why: string }[];
  kept: Unmatched[];
}

export type Withdrawal = Partial<Record<"batch" | "who" | "return_code", string>>;

/** A large batch is recorded in parts: NAME, NAME~0001 and so on. */
export function checkWithdrawals(shown: Rejection[], events: Event<Withdrawal>[], shared: boolean) {
  const withdrawn = shown.filter(({ state }) => state === "withdrawn");
  insist(events.length === withdrawn.length, "other withdrawals than those shown");
  for (const [index, { contract, args }] of events.entries()) {
    const { order, batch, who, return_code: code } = withdrawn[index] as Rejection;
    const same =
      who === (shared ? `${contract}/${args.who}` : args.who) &&
      batch === args.batch?.split("~")[0] &&
      code === (args.return_code ?? code);
    insist(same, `the withdrawal ${order}`);
  }
}

function Rejections({ rows, contracts }: { rows: Rejection[]; contracts: string[] }) {
  if (rows.length === 0) return null;
  const stateOf = ({ state, why }: Rejection) =>
    why ? <Message line={{ text: why }} /> : t(`community.rejected.${state}`);
  return (
    <>
      <h3>{t("community.rejected")}</h3>
      <Table
        caption={t("community.rejected")}
        rows={rows}
        columns={[
          { head: t("arg.name"), cell: (one) => labelOf(one.who, contracts) },
          { head: t("community.rejected.reason"), cell: (one) => one.return_code },
          { head: t("community.what"), cell: stateOf },
          { head: t("community.amount"), cell: (one) => money(one.amount), figures: true },
        ]}
      />
    </>
  );
}

function Kept({ rows }: { rows: Unmatched[] }) {
  if (rows.length === 0) return null;
  return (
    <>
      <h3>{t("community.kept")}</h3>
      <p>{t("community.kept.hint")}</p>
      <Table
        caption={t("community.kept")}
        rows={rows}
        columns={[
          { head: t("arg.name"), cell: (one) => one.name || one.text || one.ref },
          { head: t("community.day"), cell: (one) => shortDay(one.day) },
          {
            head: t("community.what"),
            cell: (one) => <Message line={{ text: one.cause ?? one.why }} />,
          },
          { head: t("community.amount"), cell: (one) => money(one.amount), figures: true },
        ]}
      />
    </>
  );
}

export function Outstandings({ report, contracts }: { report: Outstanding; contracts: string[] }) {
  const lines = report.notes.map(({ who, why }) => ({ text: who ? `${who}: ${why}` : why }));
  const tone = report.notes.every(({ kind }) => kind === "progress") ? "info" : "warn";
  return (
    <>
      {lines.length > 0 && <Said tone={tone} title={t("community.status_reports")} lines={lines} />}
      <Rejections rows={report.rejections} contracts={contracts} />
      <Kept rows={report.kept} />
    </>
  );
}
