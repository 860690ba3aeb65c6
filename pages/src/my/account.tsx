/** Accounts, their lines, and one line with its reason and its receipt. */

import { type Amount, OthersData } from "concordat";
import { href } from "../shell/address";
import * as format from "../shell/format";
import { Badge, Card, Facts, Figure, Table, Tabs } from "../shell/layout";
import { Loaded, useLive, useLoad } from "../shell/load";
import { useNames } from "../shell/names";
import { contractTitle } from "../shell/presentation";
import { Proved, Receipt } from "../shell/receipt";
import { site } from "../shell/site";
import { visit } from "../shell/visit";
import { language, t } from "../shell/words";
import { Debit } from "./debit";
import {
  type Account,
  accountName,
  allAccounts,
  documentTables,
  type Holdings,
  withBalances,
} from "./holdings";
import { billedBy, clauseOf, type Line, linesOf, partOf, reasonOf, salesOf } from "./lines";
import { periodText } from "./periods";
import { Screen } from "./screen";
import { isSeller, nameOf, rowsIn } from "./shapes";
import { Statement } from "./statement";
import { noteOf } from "./transfers";

const PAGE = 15;

const idOf = ({ schema, family, keys }: Account) =>
  [nameOf(schema), family, ...keys.slice(1)].join("/");

export function accountLink(account: Account): string {
  return href("my", "account", idOf(account));
}

/** In cents: the direct debits of an energy account that no statement has shown yet. */
async function collectedFrom({ schema, family, keys }: Account): Promise<number> {
  if (family !== "wallet" || documentTables(schema).length === 0) return 0;
  const [asked] = await rowsIn<{ amount: Amount }>(schema, "bank_asked", keys);
  return Number(asked?.amount.count ?? 0);
}

export function Balance({ account, balance }: { account: Account; balance: Amount }) {
  const billed = documentTables(account.schema).length > 0 && !account.family.endsWith("_due");
  const credit = billed && balance.count > 0n ? t("my.credit") : undefined;
  const collected = useLive(() => collectedFrom(account), [idOf(account)]).value ?? 0;
  const debt = -Number(balance.count);
  const owed = t(collected >= debt ? "my.debit.covered" : "my.owed");
  const [shown, note] = debt > 0 ? [balance.negate(), owed] : [balance, credit];
  return (
    <>
      <Figure label={accountName(account)} value={format.amount(shown)} note={note} />
      <Debit collected={collected} debt={debt} />
    </>
  );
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

export function Lines({ lines, named }: { lines: Line[]; named?: boolean }) {
  if (lines.length === 0) return <p>{t("my.no_lines")}</p>;
  return (
    <ul class="my-lines">
      {lines.map((line) => (
        <li key={`${line.position} ${idOf(line.account)}`}>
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
            {!named && <p class="hint">{t("my.then", { balance: format.amount(line.balance) })}</p>}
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
    [accounts.map(idOf).join(), before],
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
    const shown = all.find(([account]) => id === undefined || idOf(account) === id);
    if (shown === undefined) return <p>{t(id === undefined ? "my.no_lines" : "my.not_yours")}</p>;
    const [account, balance] = shown;
    const tabs = all.map(([one]) => {
      const name = accountName(one);
      const twice = all.some(([other]) => other !== one && accountName(other) === name);
      const label = twice ? `${name} (${nameOf(one.schema)})` : name;
      return { href: accountLink(one), label, current: one === account };
    });
    return (
      <>
        {tabs.length > 1 && <Tabs tabs={tabs} label={t("my.accounts")} />}
        <Card>
          <Balance account={account} balance={balance} />
          <Listing accounts={[account]} before={before} at={["account", idOf(account)]} />
        </Card>
        {isSeller(account.schema) && site().desk.includes("statement") && (
          <Statement key={nameOf(account.schema)} schema={account.schema} />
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

/** The node's own words, if the reader may have the decision explained. */
async function wordsOf(position: bigint): Promise<string> {
  try {
    return (await visit().ledger.explain(position, { language: language() })).words;
  } catch (error) {
    if (error instanceof OthersData) return "";
    throw error;
  }
}

function BillParts({ line, month }: { line: Line; month: string }) {
  const load = useLoad(() => salesOf(line), [line]);
  return (
    <>
      <Loaded load={load}>
        {(sales) => (
          <Table
            caption={reasonOf(line)}
            rows={line.postings}
            columns={[
              { head: t("my.what"), cell: (posting) => partOf(posting, sales) },
              {
                head: t("my.amount"),
                cell: ({ amount }) => format.amount(amount, { signed: true }),
                figures: true,
              },
            ]}
          />
        )}
      </Loaded>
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
  const month = billedBy(line);
  const clauses = new Map(line.postings.map((one) => [one.clause, clauseOf(line, one)]));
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
        {[...clauses].map(([number, title]) => (
          <p key={number}>
            <b>{t("my.clause", { number })}</b> {title}
          </p>
        ))}
      </details>
    </Card>
  );
}

function Decision({ position }: { position: bigint }) {
  const { value } = useLoad(() => wordsOf(position), [position, language()]);
  if (!value) return null;
  return (
    <details>
      <summary>{t("my.decision")}</summary>
      <pre>{value}</pre>
    </details>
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
    <Screen held={held} title={first ? reasonOf(first) : t("my.entry", { position })}>
      <Loaded load={load}>
        {(lines) =>
          first === undefined ? (
            <p>{t("my.not_yours")}</p>
          ) : (
            <>
              {first.proof ? <Proved proof={first.proof} /> : <Receipt position={position} />}
              {lines.map((line) => (
                <LineCard key={idOf(line.account)} line={line} />
              ))}
              <Decision position={position} />
            </>
          )
        }
      </Loaded>
    </Screen>
  );
}
