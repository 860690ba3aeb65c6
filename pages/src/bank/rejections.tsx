/** Orders that the bank has rejected or returned: in a preview, and as records until they are settled. */
import { runJob } from "../jobs/job";
import { money, shortDay } from "../jobs/parts";
import { isCommunity } from "../my/shapes";
import { ActionMenu } from "../shell/action-menu";
import { href } from "../shell/address";
import { save, useAction } from "../shell/controls";
import { Badge, Card, Table } from "../shell/layout";
import { type ListColumn, LoadedList } from "../shell/list";
import { Loaded, useLive } from "../shell/load";
import { translateText } from "../shell/messages";
import { knownName } from "../shell/names";
import { visit } from "../shell/visit";
import { language, t, UserError, type Word } from "../shell/words";
import { reasonOf } from "../values/return-reason";
import { maySign } from "../view/offices";
import type { Account } from "./booking";
import { type Bank, bankHref } from "./contract";
import { Reason } from "./payees";
import type { Rejection } from "./report";
import { type Failure, listWaiting, waitingOf } from "./waiting";
import { Who } from "./who";

/** What an import does about them. */
export function Rejections({ account, rows }: { account: Account; rows: Rejection[] }) {
  if (rows.length === 0) return null;
  return (
    <Table
      caption={t("community.rejected")}
      rows={rows}
      columns={[
        { head: t("arg.name"), cell: (one) => <Who account={account} who={one.who} /> },
        { head: t("community.rejected.reason"), cell: (one) => reasonOf(one.return_code) },
        { head: t("community.what"), cell: (one) => t(`community.rejected.${one.state}`) },
        { head: t("community.amount"), cell: (one) => money(one.amount), figures: true },
      ]}
    />
  );
}

/**
 * The options of the letter that tells her what she owes and how it is paid, if there is one.
 * Under a hold, it must replace an issued version that announces a direct debit.
 */
function letterOf(of: Bank, { who, holder, held }: Failure): Record<string, string> | undefined {
  const common = { to: holder, reissue: `${held === true}` };
  if (isCommunity(of.schema)) return { ...common, kind: "statement" };
  const assesses = !of.isByParty && maySign({ ...of, contract: of.name }, "assess");
  return assesses && held ? { ...common, kind: "tax-notice", selection: `bill:${who}` } : undefined;
}

async function saveLetter({ of }: Account, options: Record<string, string>) {
  const { files, findings } = await runJob(
    { name: "letters", actions: [], of, as: visit() },
    { options: { ...options, lang: language() } },
  );
  const [letter] = files;
  const why = findings.map(({ text }) => translateText(text));
  if (!letter) throw new UserError([t("community.letters.failed"), ...why].join(" "));
  save(letter.name, letter.content);
}

function adviceOf({ state, way, held, return_code: code = "" }: Failure): string {
  if (state !== "due") return t(`bank.failed.${state}`);
  if (held === undefined) return t("bank.failed.due");
  if (!held) return t(`bank.failed.due.${way}`);
  if (code === "MD07") return t("bank.failed.held.died");
  if (way === "pay") return t("bank.failed.held.pay");
  return t(code.startsWith("A") ? "bank.failed.held.account" : "bank.failed.held.mandate");
}

function Advice({ failure }: { failure: Failure }) {
  const { state, held, obstacle } = failure;
  if (state !== "due" || held || !obstacle) return <span>{adviceOf(failure)}</span>;
  return (
    <span>
      <Reason {...obstacle} /> {obstacle.cause === "waiting" && t("bank.failed.confirm")}
    </span>
  );
}

const link = (address: string, label: Word) => (
  <a class="button" href={address}>
    {t(label)}
  </a>
);

/** Her page has her account and mandate, and the write-off. `isHers`: this is that page. */
function NextStep(props: { account: Account; failure: Failure; isHers: boolean }) {
  const { account, failure, isHers } = props;
  const { of } = account;
  const { state, way, held, holder, obstacle } = failure;
  const letter = way === "collect" ? letterOf(of, failure) : undefined;
  const writing = useAction(() => letter && saveLetter(account, letter));
  const person = href("person", holder);
  const mayAct = state === "due" && of.mayOrder;
  const needsEdit = held || (obstacle && !obstacle.cause?.endsWith("waiting"));
  return (
    <div class="bank-lines">
      <Advice failure={failure} />
      {mayAct && needsEdit && isHers && (
        <span>{t("bank.failed.correct.here", { edit: t("details.edit") })}</span>
      )}
      {state === "open" && of.mayOrder && (
        <ActionMenu>{link(bankHref(of, "statement"), "bank.withdraw")}</ActionMenu>
      )}
      {mayAct && (
        <ActionMenu about={knownName(holder, of.name)}>
          {needsEdit && !isHers && link(person, "bank.failed.correct")}
          {!held && !obstacle && link(bankHref(of, way), `bank.failed.again.${way}`)}
          {letter && (
            <button type="button" aria-disabled={writing.busy} onClick={writing.start}>
              {t("bank.failed.letter")}
            </button>
          )}
          {held && link(bankHref(of, way), "bank.release")}
          {way === "collect" && !isHers && link(person, "bank.failed.write_off")}
        </ActionMenu>
      )}
      {writing.note}
    </div>
  );
}

function columnsOf(account: Account, isHers: boolean): ListColumn<Failure>[] {
  const alone = { ...account, others: [] };
  return [
    {
      head: t("arg.name"),
      text: ({ holder }) => knownName(holder, account.of.name),
      cell: ({ who, way, due }) => (
        <div class="bank-lines">
          <Who account={alone} who={who} />
          <small>{t(`bank.failed.order.${way}`, { day: shortDay(due) })}</small>
        </div>
      ),
    },
    {
      head: t("community.rejected.reason"),
      text: ({ return_code: code }) => reasonOf(code),
      cell: ({ return_code: code, held, fee }) => (
        <div class="bank-lines">
          <span>
            {reasonOf(code)} {held && <Badge tone="warn">{t("bank.failed.held")}</Badge>}
          </span>
          {fee && <small>{t("bank.failed.fee", { amount: money(fee) })}</small>}
        </div>
      ),
    },
    {
      head: t("bank.failed.still_open"),
      text: ({ open }) => money(open),
      rank: ({ open }) => Number.parseFloat(open),
      figures: true,
    },
    {
      head: t("bank.failed.next"),
      cell: (failure) => <NextStep {...{ account, failure, isHers }} />,
    },
  ];
}

/**
 * With `party`, only hers. Holds need the people list and the archive, which are those of the party
 * that orders.
 */
export function Unsettled({ account, party }: { account: Account; party?: string }) {
  const { of } = account;
  const load = useLive(async () => {
    const isShown = ({ holder }: Failure) => party === undefined || holder === party;
    const rejections = (await waitingOf(of)).rejections.filter(isShown);
    const needsHolds = of.mayOrder && rejections.some(({ state }) => state === "due");
    return needsHolds ? (await listWaiting(of, true)).rejections.filter(isShown) : rejections;
  }, [of.name, party]);
  const columns = columnsOf(account, party !== undefined);
  const title = t("bank.failed");
  return (
    <Loaded load={load}>
      {(rows) =>
        rows.length > 0 && (
          <Card title={title}>
            <LoadedList name="failed" {...{ title, rows, columns }} />
          </Card>
        )
      }
    </Loaded>
  );
}
