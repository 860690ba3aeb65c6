/** A contract's totals and next action, its rejected orders, and its files. */
import { money, NOTHING, shortDay } from "../jobs/parts";
import { ActionMenu } from "../shell/action-menu";
import * as format from "../shell/format";
import { Figure, Page, Totals } from "../shell/layout";
import { Incomplete, Loaded, useLive } from "../shell/load";
import { language, t } from "../shell/words";
import { accountOf } from "./booking";
import { type Bank, bankHref, type Way } from "./contract";
import type { Proposal } from "./due";
import { ExcessOrders } from "./excess";
import { FileList } from "./file-list";
import { openSumOf } from "./files";
import { usePeople } from "./list";
import { NamedSaid } from "./payees";
import { Unsettled } from "./rejections";
import { type BankSteps, bankSteps } from "./tasks";
import { entryFigures } from "./waiting";

function DueFigure({ way, proposal }: { way: Way; proposal: Proposal | undefined }) {
  const { sum, orders: count, left = 0, left_sum, due = "" } = proposal ?? {};
  const notes = [
    count ? t(`bank.count.${way}`, { count, number: format.number(count) }) : [],
    count || (count === undefined && proposal?.announced) ? shortDay(due) : [],
    left > 0 && left_sum
      ? t("bank.left", { number: format.number(left), sum: money(left_sum) })
      : [],
  ];
  return (
    <Figure
      label={t(`bank.due.${way}`)}
      value={sum ? money(sum) : NOTHING}
      note={notes.flat().join(" · ")}
    />
  );
}

function Ordered({ way, open }: BankSteps & { way: Way }) {
  const files = open.filter((file) => file.way === way);
  const sum = openSumOf(files);
  const count = files.length;
  if (count === 0) return null;
  return (
    <Figure
      label={t(`bank.ordered.${way}`)}
      value={sum ? format.amount(sum) : NOTHING}
      note={t("bank.count.files", { count })}
    />
  );
}

export function EntryFigures({ of }: { of: Bank }) {
  const load = useLive(() => entryFigures(of), [of.name]);
  const figures = load.value;
  const kinds = of.mayBook ? (["unbooked", "failed"] as const) : (["failed"] as const);
  return (
    <>
      {kinds.map((kind) => (
        <Figure
          key={kind}
          label={t(kind === "failed" ? "bank.failed.to_follow_up" : "bank.unbooked")}
          value={figures?.[kind].sum ?? (load.state === "loading" ? "…" : NOTHING)}
          note={
            figures?.[kind].count
              ? t("bank.entry.count", { count: figures[kind].count })
              : undefined
          }
        />
      ))}
      <Incomplete load={load} />
    </>
  );
}

/** A statement comes first, so that nobody who has paid is debited. */
function Actions({ of, steps }: { of: Bank; steps: BankSteps | undefined }) {
  const labelOf = (way: Way) => {
    const { orders, sum } = steps?.due?.[way] ?? {};
    return orders && sum ? t(`bank.do.${way}.sum`, { sum: money(sum) }) : t(`bank.do.${way}`);
  };
  const link = (screen: string, label: string) => ({ href: bankHref(of, screen), label });
  const links = [
    ...(of.mayBook ? [link("statement", t("bank.reconcile"))] : []),
    ...(of.mayOrder ? of.ways.map((way) => link(way, labelOf(way))) : []),
  ];
  const task = steps && [...steps.book, ...steps.collect, ...steps.pay][0];
  const next = links.filter(({ href }) => href === task?.href);
  return (
    <ActionMenu>
      {[...new Set([...next, ...links])].map((one) => (
        <a key={one.href} class={next.includes(one) ? "button primary" : "button"} href={one.href}>
          {one.label}
        </a>
      ))}
    </ActionMenu>
  );
}

export function Overview({ of }: { of: Bank }) {
  const { hasList, field } = usePeople(of);
  const load = useLive(() => bankSteps(of), [hasList, language()]);
  const due = load.value?.due;
  return (
    <Page
      title={t("bank.title")}
      lead={of.title()}
      actions={load.state !== "loading" && <Actions of={of} steps={load.value} />}
    >
      <Loaded load={load}>
        {(steps) => (
          <Totals>
            {of.mayOrder &&
              of.ways.map((way) => <DueFigure key={way} way={way} proposal={due?.[way]} />)}
            {of.ways.map((way) => (
              <Ordered key={way} way={way} {...steps} />
            ))}
            <EntryFigures of={of} />
          </Totals>
        )}
      </Loaded>
      {due && due.exit !== 0 && (
        <NamedSaid of={of} tone="bad" title={t("bank.task.stuck")} lines={due.findings} />
      )}
      <ExcessOrders of={of} />
      {field}
      {hasList && <Unsettled account={accountOf(of, [])} />}
      <FileList of={of} />
    </Page>
  );
}
