/** The documents of the template `community`, also the producers': to print, to e-mail and for the accountant. */
import { zipSync } from "fflate";
import { useState } from "preact/hooks";
import { runAndSeal } from "../jobs/job";
import { Person, Said, shortDay, withName } from "../jobs/parts";
import type { Bill } from "../my/bills";
import { euros } from "../my/euros";
import { noteChange } from "../shell/cache";
import { Action, Choice, save } from "../shell/controls";
import type { Order, Work } from "../shell/desk";
import type { Finding } from "../shell/findings";
import { Badge, Notice, Table } from "../shell/layout";
import { translate } from "../shell/messages";
import { t, UserError, type Word } from "../shell/words";

/** Keeps a job's response within the gateway's limit. */
const MEMBERS_PER_JOB = 50;

const LABELS: Record<string, Word> = {
  "invoices.xlsx": "community.bills.xlsx",
  "lines.csv": "community.bills.csv",
  "journal.csv": "community.bills.journal",
};

async function filesFor(job: string, { options, files }: Order, parties: string[]) {
  const work = await runAndSeal(job, {
    options: { ...options, member: parties.join("\n") },
    files,
  });
  noteChange(); // the archive may have new letters to post
  if (work.exit !== 0) {
    const why = work.findings.map(translate).join(" · ");
    throw new UserError(`${t("community.bills.not")} ${why}`);
  }
  return work;
}

/** Returns the warnings, such as for members without an e-mail address. */
async function saveArchive(order: Order, parties: string[]): Promise<Finding[]> {
  const entries: Record<string, Uint8Array> = {};
  const warnings = new Map<string, Finding>();
  for (let at = 0; at < parties.length; at += MEMBERS_PER_JOB) {
    const work = await filesFor("invoice-mail", order, parties.slice(at, at + MEMBERS_PER_JOB));
    for (const { name, content } of work.files)
      if (!name.endsWith(".html")) entries[name] = content;
    for (const finding of work.findings) warnings.set(finding.text, finding);
  }
  save(`${order.options?.month}.zip`, zipSync(entries, { level: 0 }));
  return [...warnings.values()];
}

/** After a correction, only the newest documents are mailed by default. */
function Mailing(props: { order: Order; documents: { party: string; issued: string | null }[] }) {
  const { order, documents } = props;
  const days = [...new Set(documents.flatMap(({ issued }) => issued ?? []))].sort();
  const [since, setSince] = useState(days.at(-1) ?? "");
  const [warnings, setWarnings] = useState<Finding[]>([]);
  async function run(): Promise<void> {
    const parties = documents.flatMap(({ party, issued }) =>
      issued && issued >= since ? party : [],
    );
    const options = { ...order.options, "issued-since": since };
    setWarnings(await saveArchive({ ...order, options }, [...new Set(parties)]));
  }
  return (
    <>
      {days.length > 1 && (
        <Choice
          label={t("community.bills.since")}
          options={days.map((day) => [day, shortDay(day)])}
          value={since}
          onValue={setSince}
        />
      )}
      <div class="buttons">
        <Action label={t("community.bills.mail")} run={run} />
      </div>
      {warnings.length > 0 && (
        <Said tone="warn" title={t("community.bills.remarks")} lines={warnings} />
      )}
    </>
  );
}

async function saveOne(order: Order, party: string, stem: string | undefined): Promise<void> {
  const { files } = await filesFor("bills", order, [party]);
  const file = files.find(({ name }) => name === `${stem}.pdf`);
  if (file === undefined) throw new UserError(t("community.period.stale"));
  save(file.name, file.content);
}

/** Each selling producer's overview, with copies of her invoices. */
function ProducerFiles({ bills, order }: { bills: Bill[]; order: Order }) {
  const rows = bills.flatMap(({ party, name, sales }) => (sales ? { party, name, ...sales } : []));
  if (rows.length === 0) return null;
  return (
    <>
      <h3>{t("community.sales")}</h3>
      <Table
        caption={t("community.sales")}
        rows={rows}
        columns={[
          { head: t("community.producer"), cell: (row) => <Person {...row} /> },
          {
            head: t("community.sales.gross"),
            cell: (row) => euros(row.gross_cents),
            figures: true,
          },
          {
            head: t("community.sales.payout"),
            cell: (row) => euros(row.payout_cents),
            figures: true,
          },
          {
            head: t("community.sales.file"),
            cell: ({ party, file }) => (
              <Action label={t("community.sales.pdf")} run={() => saveOne(order, party, file)} />
            ),
          },
        ]}
      />
    </>
  );
}

export function rowsOf(bills: Bill[]) {
  return bills.flatMap(({ party, name, bought, sold }) => [
    ...bought.map((one) => ({ ...one, party, name, cents: one.gross_cents })),
    ...sold.map((one) => ({ ...one, party, name, cents: -one.gross_cents })),
  ]);
}

export function InvoiceFiles({ work, bills, order }: { work: Work; bills: Bill[]; order: Order }) {
  const { month, draft } = order.options ?? {};
  // A producer gets her overview with the copies, even if she has no document of her own.
  const copies = bills.flatMap(({ party, sales }) =>
    (sales?.documents ?? []).map(({ issued }) => ({ party, issued })),
  );
  const rows = rowsOf(bills);
  return (
    <>
      <Notice tone={draft ? "info" : "good"} focus>
        {t(draft ? "community.drafts.files" : "community.bills.documents", { count: rows.length })}
      </Notice>
      <div class="buttons">
        {work.files
          .toSorted((a, b) => a.name.localeCompare(b.name))
          .map(({ name, content }) => (
            <button key={name} type="button" onClick={() => save(`${month}-${name}`, content)}>
              {t(LABELS[name] ?? "community.bills.all")} {/\d+/.exec(name)?.[0]}
            </button>
          ))}
      </div>
      {!draft && <Mailing order={order} documents={[...rows, ...copies]} />}
    </>
  );
}

export function Invoices(props: { bills: Bill[]; order: Order; onReissued(): Promise<void> }) {
  const { bills, order } = props;
  const draft = order.options?.draft;
  const rows = rowsOf(bills);
  const sellerColumn = {
    head: t("community.bills.seller"),
    cell: ({ seller }: (typeof rows)[0]) =>
      seller ? withName(seller) : t("community.bills.community"),
  };
  const payableColumn = {
    head: t("community.bills.payable"),
    cell: ({ settled_with: number, payable_cents: cents = 0 }: (typeof rows)[0]) =>
      number ? (
        <small>{t("community.bills.with", { number })}</small>
      ) : (
        cents > 0 && <b>{euros(cents)}</b>
      ),
    figures: true,
  };
  const hasSellers = rows.some(({ seller }) => seller);
  async function reissue(party: string): Promise<void> {
    await filesFor("bills", { ...order, options: { ...order.options, reissue: "true" } }, [party]);
    await props.onReissued();
  }

  return (
    <>
      {rows.some(({ archive }) => archive?.outdated) && (
        <Notice tone="warn">{t("archive.outdated")}</Notice>
      )}
      <Table
        caption={t("community.bills")}
        rows={rows}
        columns={[
          { head: t("community.member"), cell: (row) => <Person {...row} /> },
          ...(hasSellers ? [sellerColumn] : []),
          {
            head: t("community.bill"),
            cell: ({ party, number, file, archive }) => (
              <>
                <Action
                  label={t("my.bill.pdf", { number: number ?? t("community.draft") })}
                  run={() => saveOne(order, party, file)}
                />
                {archive && archive.revision > 1 && (
                  <Badge tone="info">{t("archive.reissued")}</Badge>
                )}
                {archive?.outdated && (
                  <Action label={t("archive.reissue")} run={() => reissue(party)} />
                )}
              </>
            ),
          },
          {
            head: t("community.pay_by"),
            cell: ({ due, cents }) => due && cents > 0 && shortDay(due),
          },
          { head: t("community.amount"), cell: ({ cents }) => euros(cents), figures: true },
          ...(hasSellers && !draft ? [payableColumn] : []),
        ]}
      />
      {hasSellers && <p class="hint">{t("community.bills.as_one")}</p>}
      <ProducerFiles bills={bills} order={order} />
    </>
  );
}
