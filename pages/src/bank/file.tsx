/** One file, with each of its orders. */
import { useState } from "preact/hooks";
import { Form as EventForm } from "../forms/form";
import { Fold, NOTHING } from "../jobs/parts";
import { ActionMenu } from "../shell/action-menu";
import { BackLink } from "../shell/back";
import { Field, Form } from "../shell/controls";
import * as format from "../shell/format";
import { Badge, Card, Figure, Notice, Nowhere, Page, Totals } from "../shell/layout";
import { LoadedList } from "../shell/list";
import { Loaded, useLive, useLoad } from "../shell/load";
import { knownName, knownPeople, searchPeople, useNames } from "../shell/names";
import { Receipt } from "../shell/receipt";
import { t } from "../shell/words";
import { addDays } from "../values/days";
import { type Bank, bankHref, bankToday } from "./contract";
import { isDownloadable, orderedHere, useDownload } from "./download";
import { FileActions, FileBadge } from "./file-list";
import {
  type BankFile,
  fileNamed,
  hasAny,
  ORDERS_READ_MAX,
  type Order,
  rowsOf,
  rowsOfFile,
} from "./files";
import { usePeople } from "./list";
import { Holder } from "./payees";

const TONES = {
  open: "info",
  booked: "good",
  withdrawn: "info",
  rejected: "bad",
  returned: "bad",
} as const;
const LABELS = {
  open: "bank.order.open",
  booked: "bank.state.booked",
  withdrawn: "bank.state.withdrawn",
  rejected: "bank.state.rejected",
  returned: "bank.order.returned",
} as const;
type Line = Order & { shown: keyof typeof TONES; code?: string | undefined };

/** A statement may book an order somewhat before its day. */
const EARLY_DAYS = 60;
const RETURNS_MAX = 10_000;
const PARTIES_MAX = 100;

/** `search` is a bill's number, or words of a name. */
async function findOrders(of: Bank, file: BankFile, search: string): Promise<Order[]> {
  const read = (where?: Record<string, string | string[]>) =>
    rowsOfFile<Order>(of, "bank_item", file, file.isLarge ? ORDERS_READ_MAX : Infinity, where);
  if (search === "") return read();
  const parties = (await searchPeople(of.name, search)).parties.slice(0, PARTIES_MAX);
  if (parties.length > 0) return read({ [of.isByParty ? "who" : "holder"]: parties });
  return of.isByParty ? [] : read({ who: search });
}

async function linesOf(of: Bank, file: BankFile, search: string): Promise<Line[]> {
  type Coded = { return_code?: string };
  const where = { undone: true, booked: { ">=": addDays(file.due, -EARLY_DAYS) } };
  const [orders, rejections, returns] = await Promise.all([
    findOrders(of, file, search),
    rowsOfFile<Coded & Order>(of, "bank_rejection", file, RETURNS_MAX),
    hasAny(file.booked)
      ? rowsOf<Coded & { ref: string }>(of, "bank_entry", { where }, RETURNS_MAX)
      : [],
  ]);
  const rejected = new Map(rejections.map((row) => [row.who, row]));
  const returned = new Map(returns.map((row) => [row.ref, row]));
  return orders.map((order) => {
    const isBooked = order.state === "booked";
    const failure = isBooked ? returned.get(order.ref ?? "") : rejected.get(order.who);
    const shown = failure ? (isBooked ? "returned" : "rejected") : order.state;
    return { ...order, shown, code: failure?.return_code };
  });
}

function OrderActions({ of, file, order }: { of: Bank; file: BankFile; order: Order }) {
  const link = (action: "withdraw" | "book") => (
    <a class="button" href={bankHref(of, "file", file.name, action, order.who)}>
      {t(`bank.${action}`)}
    </a>
  );
  return (
    <ActionMenu about={knownName(order.who, of.name)}>
      {of.mayBook && file.way === "pay" && link("book")}
      {of.mayOrder && link("withdraw")}
    </ActionMenu>
  );
}

function Orders({ of, file }: { of: Bank; file: BankFile }) {
  const [typed, setTyped] = useState("");
  const [search, setSearch] = useState("");
  const load = useLive(() => linesOf(of, file, search), [search, hasAny(file.booked)]);
  useLoad(async () => file.isLarge || knownPeople(of.name), []); // for the list's search
  useNames();
  const stateOf = ({ shown, code = "" }: Line) => `${t(LABELS[shown])} ${code}`.trim();
  const nameOf = ({ who, holder }: Line) =>
    holder ? `${knownName(holder, of.name)} ${who}` : knownName(who, of.name);
  return (
    <Card title={t("bank.orders")}>
      {file.isLarge && (
        <Form label={t("list.search")} run={async () => setSearch(typed.trim())}>
          <Field
            type="search"
            label={t("bank.orders.find")}
            hint={t("bank.orders.large", { number: format.number(ORDERS_READ_MAX) })}
            value={typed}
            onValue={setTyped}
          />
        </Form>
      )}
      <Loaded load={load}>
        {(lines) => (
          <LoadedList
            name="orders"
            title={t("bank.orders")}
            rows={lines}
            columns={[
              { head: t("arg.name"), text: nameOf, cell: (line) => <Holder of={of} {...line} /> },
              {
                head: t("community.amount"),
                text: ({ amount }) => format.amount(amount),
                rank: ({ amount }) => Number(amount.count),
                figures: true,
              },
              {
                head: t("bank.state"),
                text: stateOf,
                cell: (line) => <Badge tone={TONES[line.shown]}>{stateOf(line)}</Badge>,
              },
              {
                head: t("bank.actions"),
                cell: (order) =>
                  order.state === "open" && <OrderActions {...{ of, file, order }} />,
              },
            ]}
          />
        )}
      </Loaded>
    </Card>
  );
}

function Figures({ file }: { file: BankFile }) {
  const figure = (key: "all" | "open" | "booked" | "withdrawn", label: string) => {
    const tally = file[key];
    const count = tally?.count ?? 0;
    return (
      (key === "all" || hasAny(tally)) && (
        <Figure
          label={label}
          value={tally ? format.amount(tally.sum) : NOTHING}
          note={tally && t(`bank.count.${file.way}`, { count, number: format.number(count) })}
        />
      )
    );
  };
  return (
    <Totals>
      {figure("all", t("bank.total"))}
      {figure("open", t("bank.order.open"))}
      {figure("booked", t("bank.state.booked"))}
      {figure("withdrawn", t("bank.state.withdrawn"))}
      <p class="figure bank-file-state">
        <span>{t("bank.state")}</span>
        <span>
          <FileBadge state={file.state} />
        </span>
        <small>{file.name}.xml</small>
      </p>
    </Totals>
  );
}

function NextStep({ file, uploadFrom }: { file: BankFile; uploadFrom: string | undefined }) {
  if (file.state !== "to_download" && file.state !== "ordered") return null;
  return (
    <Notice tone="good" live="status">
      <p>{t("community.upload")}</p>
      {uploadFrom && <p>{t("bank.upload_from", { day: format.day(uploadFrom) })}</p>}
    </Notice>
  );
}

const titleOf = ({ way, due }: BankFile) => t(`bank.file.${way}`, { day: format.day(due) });

export function FilePage({ of, name }: { of: Bank; name: string }) {
  const load = useLive(() => fileNamed(of, name), [name]);
  const download = useDownload(of);
  const { field } = usePeople(of);
  const file = load.value;
  const ordered = orderedHere(of, name);
  if (load.state === "ready" && !file) return <Nowhere />;
  return (
    <Page
      title={file ? titleOf(file) : t("bank.title")}
      lead={of.title()}
      actions={file && <FileActions {...{ of, file, download }} />}
    >
      <Loaded load={load}>
        {(file) =>
          file && (
            <>
              {download.outcome ?? (ordered && <NextStep file={file} {...ordered} />)}
              {file.state === "to_download" && file.due < bankToday() && (
                <Notice tone="warn">{t("bank.file.late")}</Notice>
              )}
              <Figures file={file} />
              {isDownloadable(of, file) && field}
              <Orders of={of} file={file} />
              {isDownloadable(of, file) && (
                <Fold title={t("community.edition")}>
                  <div class="buttons">
                    {["2019", "2009"].map((edition) => (
                      <span key={edition}>{download.button(name, { edition })}</span>
                    ))}
                  </div>
                </Fold>
              )}
              {ordered && <Receipt position={ordered.position} />}
            </>
          )
        }
      </Loaded>
      <BackLink href={bankHref(of)} />
    </Page>
  );
}

/** Books a transfer, for an office whose bank gives no statement that can be imported. */
export function BookingPage({ of, name, who }: { of: Bank; name: string; who: string }) {
  const load = useLoad(async () => {
    const file = await fileNamed(of, name);
    const [order] = file ? await rowsOfFile<Order>(of, "bank_item", file, 1, { who }) : [];
    return file?.way === "pay" ? order : undefined;
  }, [name, who]);
  if (load.state === "ready" && !load.value) return <Nowhere />;
  return (
    <div class="narrow">
      <Page title={t("bank.book")} lead={of.title()}>
        <Loaded load={load}>
          {(order) =>
            order && (
              <Card>
                <p>
                  <Holder of={of} {...order} /> · {format.amount(order.amount)}
                </p>
                <EventForm
                  contract={of.name}
                  event="bank_paid"
                  name={`${name}/${who}`}
                  given={{ booked: bankToday() }}
                  fixed={{ batch: order.batch, who, amount: order.amount }}
                />
              </Card>
            )
          }
        </Loaded>
        <BackLink href={bankHref(of, "file", name)} />
      </Page>
    </div>
  );
}
