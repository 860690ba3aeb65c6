/** The documents of the template `community`, also the producers': to print, to e-mail and for the accountant. */
import { zipSync } from "fflate";
import { Fragment } from "preact";
import { useState } from "preact/hooks";
import { inEuros } from "../dues/answer";
import { runAndSeal } from "../jobs/job";
import { Person, Said, shortDay, withName } from "../jobs/parts";
import { DocumentList, type ListedDocument } from "../letters/document-list";
import { selfBilledKind } from "../my/bill-lines";
import type { Bill } from "../my/bills";
import { ActionMenu } from "../shell/action-menu";
import { noteChange } from "../shell/cache";
import { Action, Choice, save } from "../shell/controls";
import type { Order, Work } from "../shell/desk";
import type { Finding } from "../shell/findings";
import { Badge, Notice } from "../shell/layout";
import { translate } from "../shell/messages";
import { t, UserError, type Word } from "../shell/words";
import type { Community } from "./contract";
import { withNames } from "./named-findings";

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
function Mailing(props: {
  of: Community;
  order: Order;
  documents: { party: string; issued: string | null }[];
  /** The warnings that the page shows already. */
  known: Finding[];
}) {
  const { of, order, documents, known } = props;
  const days = [...new Set(documents.flatMap(({ issued }) => issued ?? []))].sort();
  const [since, setSince] = useState(days.at(-1) ?? "");
  const [warnings, setWarnings] = useState<Finding[]>([]);
  async function run(): Promise<void> {
    const parties = documents.flatMap(({ party, issued }) =>
      issued && issued >= since ? party : [],
    );
    const options = { ...order.options, "issued-since": since };
    const all = await saveArchive({ ...order, options }, [...new Set(parties)]);
    setWarnings(all.filter(({ text }) => !known.some((one) => one.text === text)));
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
        <Said tone="warn" title={t("community.bills.remarks")} lines={withNames(of, warnings)} />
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

export function rowsOf(bills: Bill[]) {
  return bills.flatMap(({ party, name, bought, sold }) => [
    ...bought.map((one) => ({ ...one, party, name, cents: one.gross_cents, isSale: false })),
    ...sold.map((one) => ({ ...one, party, name, cents: -one.gross_cents, isSale: true })),
  ]);
}

function recipientOf({ party, name }: Pick<Bill, "party" | "name">) {
  return { name: withName(party), link: <Person party={party} name={name} /> };
}

export function InvoiceFiles(props: { of: Community; work: Work; bills: Bill[]; order: Order }) {
  const { of, work, bills, order } = props;
  const { month, draft } = order.options ?? {};
  // A producer gets her overview with the copies, even if she has no document of her own.
  const copies = bills.flatMap(({ party, sales }) =>
    (sales?.documents ?? []).map(({ issued }) => ({ party, issued })),
  );
  // A document that the job has left out is not in the archive.
  const rows = rowsOf(bills).filter(({ archive }) => work.exit === 0 || draft || archive?.revision);
  const files = work.files.toSorted((a, b) => a.name.localeCompare(b.name));
  const toPrint = files.filter(({ name }) => !(name in LABELS));
  const button = ({ name, content }: Work["files"][number]) => (
    <button key={name} type="button" onClick={() => save(`${month}-${name}`, content)}>
      {t(LABELS[name] ?? "community.bills.all")} {/\d+/.exec(name)?.[0]}
    </button>
  );
  return (
    <>
      <Notice tone={draft ? "info" : "good"} focus>
        {t(draft ? "community.drafts.files" : "community.bills.documents", { count: rows.length })}
      </Notice>
      <ActionMenu>
        {/* A long run is printed in several files, which together are the main action. */}
        {toPrint.length > 0 && <Fragment key="print">{toPrint.map(button)}</Fragment>}
        {files.filter(({ name }) => name in LABELS).map(button)}
      </ActionMenu>
      {!draft && (
        <Mailing of={of} order={order} documents={[...rows, ...copies]} known={work.findings} />
      )}
    </>
  );
}

/** A selling producer's overview, with copies of her invoices. */
function overviewOf(bill: Bill, order: Order): ListedDocument[] {
  const { party, sales } = bill;
  if (!sales) return [];
  return [
    {
      title: t("member.invoices.sales"),
      recipient: recipientOf(bill),
      amount: inEuros(-sales.gross_cents),
      download: () => saveOne(order, party, sales.file),
    },
  ];
}

export function Invoices(props: { bills: Bill[]; order: Order; onReissued(): Promise<void> }) {
  const { bills, order } = props;
  const rows = rowsOf(bills);
  const hasSellers = rows.some(({ seller }) => seller);
  async function reissue(party: string): Promise<void> {
    await filesFor("bills", { ...order, options: { ...order.options, reissue: "true" } }, [party]);
    await props.onReissued();
  }
  function listedOf(row: (typeof rows)[number]): ListedDocument {
    const { party, number, seller, file, archive, cents } = row;
    const kind = row.isSale
      ? selfBilledKind(row.cites)
      : t(cents < 0 ? "my.bill.credit_note" : "my.bill.invoice");
    const sellerName = seller ? withName(seller) : t("community.bills.community");
    return {
      title: number === null ? `${kind} (${t("community.draft")})` : `${kind} ${number}`,
      about: hasSellers ? sellerName : undefined,
      notes: archive && archive.revision > 1 && <Badge tone="info">{t("archive.reissued")}</Badge>,
      recipient: recipientOf(row),
      due: row.due,
      amount: inEuros(cents),
      download: () => saveOne(order, party, file),
      reissue: archive?.outdated ? () => reissue(party) : undefined,
    };
  }
  const documents = bills.flatMap((bill) => [
    ...rowsOf([bill]).map(listedOf),
    ...overviewOf(bill, order),
  ]);
  return (
    <>
      {rows.some(({ archive }) => archive?.outdated) && (
        <Notice tone="warn">{t("archive.outdated")}</Notice>
      )}
      <DocumentList name="bills" title={t("community.bills")} documents={documents} />
      {hasSellers && <p class="hint">{t("community.bills.as_one")}</p>}
    </>
  );
}
