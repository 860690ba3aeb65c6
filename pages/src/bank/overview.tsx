/** A contract's totals and next action, the entries that wait to be booked, and its files. */
import { money, NOTHING, Said, shortDay } from "../jobs/parts";
import * as format from "../shell/format";
import { Figure, Page, Totals } from "../shell/layout";
import { Loaded, useLive } from "../shell/load";
import { language, t } from "../shell/words";
import { type Bank, bankHref, type Way } from "./contract";
import type { Proposal } from "./due";
import { EntryFigures, WaitingEntries } from "./entries";
import { FileList } from "./file-list";
import { openSumOf } from "./files";
import { usePeople } from "./list";
import { type BankSteps, bankSteps } from "./tasks";

function DueFigure({ way, proposal }: { way: Way; proposal: Proposal | undefined }) {
  const { sum, orders: count, left = 0, due = "" } = proposal ?? {};
  const notes = [
    count ? t(`bank.count.${way}`, { count, number: format.number(count) }) : [],
    count || (count === undefined && proposal?.announced) ? shortDay(due) : [],
    left > 0 ? t("bank.left", { number: format.number(left) }) : [],
  ];
  return (
    <Figure
      label={t(`bank.due.${way}`)}
      value={sum ? money(sum) : NOTHING}
      note={notes.flat().join(" · ")}
    />
  );
}

function AtBank({ atBank }: BankSteps) {
  const sum = openSumOf(atBank);
  const count = atBank.length;
  return (
    <Figure
      label={t("bank.at_bank")}
      value={sum ? format.amount(sum) : NOTHING}
      note={count > 0 ? t("bank.count.files", { count }) : undefined}
    />
  );
}

/** A statement comes first, so that nobody who has paid is debited. */
function Actions({ of, steps }: { of: Bank; steps: BankSteps | undefined }) {
  const next = steps && [...steps.book, ...steps.collect, ...steps.pay][0];
  const link = (screen: string, label: string) => {
    const href = bankHref(of, screen);
    return (
      <a key={screen} class={next?.href === href ? "button primary" : "button"} href={href}>
        {label}
      </a>
    );
  };
  const labelOf = (way: Way) => {
    const { orders, sum } = steps?.due?.[way] ?? {};
    return orders && sum ? t(`bank.do.${way}.sum`, { sum: money(sum) }) : t(`bank.do.${way}`);
  };
  return (
    <>
      {of.mayOrder && of.ways.map((way) => link(way, labelOf(way)))}
      {of.mayBook && link("statement", t("bank.import"))}
      {of.mayBook && link("bookings", t("bank.bookings"))}
    </>
  );
}

export function Overview({ of }: { of: Bank }) {
  const { people, field } = usePeople(of);
  const load = useLive(() => bankSteps(of), [people, language()]);
  const due = load.value?.due;
  return (
    <Page
      title={t("bank.title")}
      lead={of.title()}
      actions={<Actions of={of} steps={load.value} />}
    >
      <Loaded load={load}>
        {(steps) => (
          <Totals>
            {of.mayOrder &&
              of.ways.map((way) => <DueFigure key={way} way={way} proposal={due?.[way]} />)}
            <AtBank {...steps} />
            <EntryFigures of={of} />
          </Totals>
        )}
      </Loaded>
      {due && due.exit !== 0 && (
        <Said tone="bad" title={t("bank.task.stuck")} lines={due.findings} />
      )}
      {field}
      {people && <WaitingEntries of={of} people={people} />}
      <FileList of={of} />
    </Page>
  );
}
