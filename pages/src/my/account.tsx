/** Accounts, their lines, and one line with its reason and its receipt. */

import type { Amount } from "concordat";
import { href } from "../shell/address";
import * as format from "../shell/format";
import { Badge, Card, Facts, Figure, Table, Tabs } from "../shell/layout";
import { Loaded, useLive, useLoad } from "../shell/load";
import { useNames } from "../shell/names";
import { contractTitle } from "../shell/presentation";
import { Proved, Receipt } from "../shell/receipt";
import { site } from "../shell/site";
import { visit } from "../shell/visit";
import { t } from "../shell/words";
import { Archive } from "./archive";
import { DuesCard } from "./dues-card";
import {
  type Account,
  accountId,
  accountLink,
  accountName,
  allAccounts,
  type Holdings,
  withBalances,
} from "./holdings";
import { clauseOf, type Line, linesOf, partOf, reasonOf } from "./lines";
import { periodText } from "./periods";
import { Screen } from "./screen";
import { isCommunity, nameOf } from "./shapes";
import { Statement } from "./statement";
import { noteOf } from "./transfers";

const PAGE = 15;

/** What she pays or gets from it is in the contract's dues. */
export const isBilled = ({ schema, family }: Account) => isCommunity(schema) && family === "wallet";

export function Balance({ account, balance }: { account: Account; balance: Amount }) {
  const isDebt = balance.count < 0n;
  if (isDebt && account.family === "payable") {
    // The account's name promises a payout.
    return <Figure label={t("my.debt")} value={format.amount(balance.negate())} />;
  }
  const credit = isBilled(account) && balance.count > 0n ? t("my.credit") : undefined;
  const [shown, note] = isDebt ? [balance.negate(), t("my.owed")] : [balance, credit];
  return <Figure label={accountName(account)} value={format.amount(shown)} note={note} />;
}

/** Accounts of one name are told apart by their service, or else numbered. */
function tabLabels(accounts: Account[]): string[] {
  const names = accounts.map(accountName);
  const isShared = (name: string, all: string[]) => all.indexOf(name) !== all.lastIndexOf(name);
  const titled = accounts.map((one) => {
    const name = accountName(one);
    return isShared(name, names) ? `${name} (${contractTitle(one.schema)})` : name;
  });
  return titled.map((name, at) => {
    const number = titled.slice(0, at + 1).filter((one) => one === name).length;
    return isShared(name, titled) ? `${name} ${number}` : name;
  });
}

function Sum({ line }: { line: Line }) {
  return (
    <b class={line.amount.count > 0n ? "my-in" : undefined}>
      {format.amount(line.amount, { signed: true })}
    </b>
  );
}

function Reason({ line }: { line: Line }) {
  useNames(nameOf(line.account.schema));
  return <a href={href("my", "entry", line.position)}>{reasonOf(line)}</a>;
}

/** A debt is called one, as in the figure above the lines and in her letters. */
function balanceText({ account, balance }: Line): string {
  return isBilled(account) && balance.count < 0n
    ? t("my.then.owed", { balance: format.amount(balance.negate()) })
    : t("my.then", { balance: format.amount(balance) });
}

export function Lines({ lines, named }: { lines: Line[]; named?: boolean }) {
  if (lines.length === 0) return <p>{t("my.no_lines")}</p>;
  return (
    <ul class="my-lines">
      {lines.map((line) => (
        <li key={`${line.position} ${accountId(line.account)}`}>
          <div>
            <Reason line={line} />
            <p class="hint">
              {format.time(line.time, { dateStyle: "medium" })}
              {named && ` · ${accountName(line.account)}`}{" "}
              {!line.proof && <Badge tone="warn">{t("my.unproved")}</Badge>}
            </p>
          </div>
          <div class="figures">
            <Sum line={line} />
            {!named && <p class="hint">{balanceText(line)}</p>}
          </div>
        </li>
      ))}
    </ul>
  );
}

/** `before`: a position. `at`: the address without it. */
function Listing(props: {
  accounts: Account[];
  before: bigint | undefined;
  at: string[];
  named?: boolean;
}) {
  const { accounts, before, at, named } = props;
  const load = useLive(
    () => linesOf(accounts, PAGE, { toPosition: before }),
    [accounts.map(accountId).join(), before],
  );
  return (
    <Loaded load={load}>
      {({ lines, next }) => (
        <>
          <Lines lines={lines} named={named} />
          <p class="links">
            {before !== undefined && <a href={href("my", ...at)}>{t("my.newest")}</a>}
            {next !== undefined && <a href={href("my", ...at, next)}>{t("my.older")}</a>}
          </p>
        </>
      )}
    </Loaded>
  );
}

export function Accounts(props: {
  held: Holdings;
  id: string | undefined;
  before: bigint | undefined;
}) {
  const { held, id, before } = props;
  const load = useLive(async () => withBalances(await allAccounts(held)), [held]);
  function show(all: [Account, Amount][]) {
    const shown = all.find(([account]) => id === undefined || accountId(account) === id);
    if (shown === undefined) return <p>{t(id === undefined ? "my.no_lines" : "my.not_yours")}</p>;
    const [account, balance] = shown;
    const labels = tabLabels(all.map(([one]) => one));
    const tabs = all.map(([one], at) => ({
      href: accountLink(one),
      label: labels[at] ?? "",
      current: one === account,
    }));
    return (
      <>
        {tabs.length > 1 && <Tabs tabs={tabs} label={t("my.accounts")} />}
        {isBilled(account) && <DuesCard schema={account.schema} isBrief />}
        <Card>
          <Balance account={account} balance={balance} />
          <Listing accounts={[account]} before={before} at={["account", accountId(account)]} />
        </Card>
        {isCommunity(account.schema) && site().desk.includes("statement") && (
          <Statement key={nameOf(account.schema)} schema={account.schema} />
        )}
        {!isCommunity(account.schema) && (
          <Archive key={nameOf(account.schema)} schema={account.schema} />
        )}
      </>
    );
  }
  return <Loaded load={load}>{show}</Loaded>;
}

export function Receipts({ held, before }: { held: Holdings; before: bigint | undefined }) {
  const load = useLoad(() => allAccounts(held), [held]);
  return (
    <Card>
      <p>{t("my.receipts.help")}</p>
      <Loaded load={load}>
        {(accounts) => <Listing accounts={accounts} before={before} at={["receipts"]} named />}
      </Loaded>
    </Card>
  );
}

function BillParts({ line, month }: { line: Line; month: string }) {
  return (
    <>
      <Table
        caption={reasonOf(line)}
        rows={line.postings}
        columns={[
          { head: t("my.what"), cell: partOf },
          {
            head: t("my.amount"),
            cell: ({ amount }) => format.amount(amount, { signed: true }),
            figures: true,
          },
        ]}
      />
      <p>
        <a href={href("my", "bills", month, nameOf(line.account.schema))}>
          {t("my.bill.see", { month: periodText(month) })}
        </a>
      </p>
    </>
  );
}

/** A payment's memo, for its signer and for readers whom the policy adds. */
async function memoOf({ position, account }: Line): Promise<string> {
  const accounts = [[nameOf(account.schema), account.family, ...account.keys] as const];
  const range = { accounts, fromPosition: position, follow: false };
  for await (const entry of visit().ledger.watch(range)) {
    const memo = entry.position === position && entry.args?.memo;
    return typeof memo === "string" ? noteOf(memo) : "";
  }
  return "";
}

function Memo({ line }: { line: Line }) {
  return (
    <Loaded load={useLoad(() => memoOf(line), [line])}>
      {(memo) => memo && <Facts items={[[t("my.pay.memo"), memo]]} />}
    </Loaded>
  );
}

function LineCard({ line }: { line: Line }) {
  const month = line.period;
  const rules = [...new Set(line.postings.flatMap((one) => clauseOf(line, one) ?? []))];
  return (
    <Card>
      <Figure
        label={accountName(line.account)}
        value={format.amount(line.amount, { signed: true })}
      />
      <Facts
        items={[
          [t("my.when"), format.time(line.time)],
          [t("my.balance_after"), format.amount(line.balance)],
        ]}
      />
      {line.event?.arguments.some(({ name }) => name === "memo") && <Memo line={line} />}
      {month !== undefined && <BillParts line={line} month={month} />}
      <details>
        <summary>{t("my.clauses")}</summary>
        <p>{contractTitle(line.account.schema)}</p>
        {rules.map((title) => (
          <p key={title}>{title}</p>
        ))}
      </details>
    </Card>
  );
}

export function Entry({ held, position }: { held: Holdings; position: bigint }) {
  const range = { fromPosition: position, toPosition: position + 1n };
  const load = useLoad(
    async () => (await linesOf(await allAccounts(held), 1, range)).lines,
    [held, position],
  );
  const first = load.value?.[0];
  useNames(first && nameOf(first.account.schema));
  return (
    <Screen held={held} title={first ? reasonOf(first) : t("my.entry")}>
      <Loaded load={load}>
        {(lines) =>
          first === undefined ? (
            <p>{t("my.not_yours")}</p>
          ) : (
            <>
              {first.proof ? <Proved proof={first.proof} /> : <Receipt position={position} />}
              {lines.map((line) => (
                <LineCard key={accountId(line.account)} line={line} />
              ))}
            </>
          )
        }
      </Loaded>
    </Screen>
  );
}
