/** The invoices, notices and letters that the visitor has issued to a person. */
import { useState } from "preact/hooks";
import type { Invoice } from "../community/member-invoices";
import {
  type Archived,
  DocumentList,
  type ListedDocument,
  listedOf,
} from "../letters/document-list";
import { save } from "../shell/controls";
import { desk, NotManager } from "../shell/desk";
import { Badge, Card, Notice } from "../shell/layout";
import { FIRST_ROWS, MORE_ROWS } from "../shell/list";
import { Incomplete, Loaded, useLive, useLoad, Waiting } from "../shell/load";
import { atThisGateway } from "../shell/names";
import { headerParties } from "../shell/roles";
import { site } from "../shell/site";
import { visit } from "../shell/visit";
import { language, t, UserError } from "../shell/words";
import type { Office } from "../view/offices";
import type { OfficeRecord } from "./person-record";

interface Issued extends Archived {
  contract: string;
  key: string;
}

type Billed = Invoice & { contract: string };

interface Found {
  documents: Issued[];
  complete: boolean;
  unreadable: number;
}

async function run(job: string, options: Record<string, string>) {
  const work = await desk(job, { options }, atThisGateway());
  if (work.exit !== 0) throw new UserError(t("person.documents.failed"), { cause: work.messages });
  return work;
}

/** The gateway of another institution has no archive of hers. */
function unlessAbroad(error: unknown): undefined {
  if (!(error instanceof NotManager)) throw error;
}

/** One job at a time, since a party may run only three and the page has others. */
async function documentsOf(offices: Office[], who: string, all: boolean): Promise<Found> {
  const found: Found = { documents: [], complete: true, unreadable: 0 };
  if (!site().desk.includes("directory-documents")) return found;
  for (const { contract, schema } of offices) {
    if (!Object.values(await headerParties(schema)).includes(visit().party)) continue;
    const options = { contract, who, all: `${all}` };
    const work = await run("directory-documents", options).catch(unlessAbroad);
    if (work === undefined) break;
    const { documents, complete, unreadable } = JSON.parse(work.output) as Found;
    found.documents.push(...documents.map((one) => ({ ...one, contract })));
    found.complete &&= complete;
    found.unreadable += unreadable;
  }
  found.documents.sort((a, b) => b.archived.localeCompare(a.archived) || b.revision - a.revision);
  return found;
}

async function download({ contract, key }: Issued, who: string): Promise<void> {
  const { files } = await run("directory-document", { contract, who, document: key });
  for (const { name, content } of files) save(name, content);
}

async function invoicesIn(records: OfficeRecord[], party: string, most: number): Promise<Billed[]> {
  const each = records.flatMap(({ office, parts }) =>
    parts.map(async ({ invoices }) => {
      const found = (await invoices?.({ office, party }, most)) ?? [];
      return found.map((one) => ({ ...one, contract: office.contract, office }));
    }),
  );
  const all = (await Promise.all(each)).flat();
  // Each service numbers its own invoices.
  const isOfSeveral = new Set(all.map(({ contract }) => contract)).size > 1;
  return all.map(({ office, ...one }) =>
    isOfSeveral ? { ...one, about: `${one.about} · ${office.title()}` } : one,
  );
}

/** The newest first. An invoice stands once: with the ledger's amount, and the archive's file. */
export function merged(invoices: Billed[], archive: Issued[], party: string): ListedDocument[] {
  const isSame = (a: Issued, b: Issued) =>
    a.contract === b.contract && a.kind === b.kind && a.number === b.number;
  const isReplaced = (one: Issued) =>
    archive.some((other) => isSame(one, other) && other.revision > one.revision);
  const copies = invoices.map(({ contract, archivedAs }) =>
    archive.find(
      (one) =>
        one.contract === contract &&
        one.kind === "invoice" &&
        one.number === archivedAs &&
        !isReplaced(one),
    ),
  );
  const billed = invoices.map((invoice, at): ListedDocument => {
    const copy = copies[at];
    return copy ? { ...invoice, download: () => download(copy, party) } : invoice;
  });
  const others = archive
    .filter((one) => !copies.includes(one))
    .map((one) => ({
      ...listedOf(one),
      notes: isReplaced(one) && <Badge tone="info">{t("person.document.replaced")}</Badge>,
      download: () => download(one, party),
    }));
  return [...others, ...billed].sort((a, b) => `${b.issued}`.localeCompare(`${a.issued}`));
}

export function Documents({ records, party }: { records: OfficeRecord[]; party: string }) {
  const [all, setAll] = useState(false);
  const [most, setMost] = useState(FIRST_ROWS);
  const offices = records.map(({ office }) => office);
  const archive = useLoad(() => documentsOf(offices, party, all), [party, all]);
  const billing = records.filter(({ parts }) => parts.some(({ invoices }) => invoices)).length;
  const billed = useLive(
    () => invoicesIn(records, party, most + 1),
    [party, most, billing, language()],
  );
  if (billed.state === "loading") return <Waiting />;
  const { documents: archived = [], complete = true, unreadable = 0 } = archive.value ?? {};
  const documents = merged(billed.value ?? [], archived, party);
  const isKnown = archive.state === "ready" && billed.state === "ready";
  if (isKnown && documents.length + unreadable === 0 && complete && !all) return null;
  if (documents.length === 0 && archive.state === "loading") return <Waiting />;
  return (
    <Card title={t("person.documents")}>
      <Incomplete load={billed} />
      {unreadable > 0 && <Notice tone="warn">{t("person.documents.unreadable")}</Notice>}
      {documents.length > 0 && (
        <DocumentList title={t("person.documents")} documents={documents.slice(0, most)} />
      )}
      {documents.length > most && (
        <button type="button" onClick={() => setMost(most + MORE_ROWS)}>
          {t("list.more")}
        </button>
      )}
      <Loaded load={archive}>
        {() => documents.length === 0 && all && <p role="status">{t("list.none")}</p>}
      </Loaded>
      {!complete && (
        <>
          <p class="hint">{t("person.documents.partial")}</p>
          <button type="button" onClick={() => setAll(true)}>
            {t("person.documents.all")}
          </button>
        </>
      )}
    </Card>
  );
}
