/** The invoices, notices and letters that the visitor has issued to a person. */
import { useState } from "preact/hooks";
import { Action, save } from "../shell/controls";
import { desk, NotManager } from "../shell/desk";
import * as format from "../shell/format";
import { Badge, Card, type Column, Notice, Table } from "../shell/layout";
import { FIRST_ROWS } from "../shell/list";
import { Loaded, useLoad } from "../shell/load";
import { atThisGateway } from "../shell/names";
import { headerParties } from "../shell/roles";
import { site } from "../shell/site";
import { visit } from "../shell/visit";
import { isWord, t, UserError } from "../shell/words";
import type { Office } from "../view/offices";

interface Issued {
  contract: string;
  key: string;
  kind: string;
  number: string;
  revision: number;
  archived: string;
}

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

function titleOf({ kind, number }: Issued): string {
  const word = `person.document.${kind}`;
  return t(isWord(word) ? word : "person.document.letter", { number });
}

function Listed({ documents, party }: { documents: Issued[]; party: string }) {
  const [isWhole, setWhole] = useState(false);
  const isReplaced = ({ contract, kind, number, revision }: Issued) =>
    documents.some(
      (one) =>
        one.contract === contract &&
        one.kind === kind &&
        one.number === number &&
        one.revision > revision,
    );
  const columns: Column<Issued>[] = [
    {
      head: t("person.document"),
      cell: (one) => (
        <>
          {titleOf(one)}{" "}
          {isReplaced(one) && <Badge tone="info">{t("person.document.replaced")}</Badge>}
        </>
      ),
    },
    {
      head: t("person.document.issued"),
      cell: ({ archived }) => format.time(new Date(archived), { dateStyle: "medium" }),
    },
    {
      head: t("cases.actions"),
      cell: (one) => <Action label={t("person.download")} run={() => download(one, party)} />,
    },
  ];
  const rows = isWhole ? documents : documents.slice(0, FIRST_ROWS);
  return (
    <>
      <Table caption={t("person.documents")} columns={columns} rows={rows} isWide />
      {rows.length < documents.length && (
        <button type="button" onClick={() => setWhole(true)}>
          {t("list.more")}
        </button>
      )}
    </>
  );
}

export function Documents({ offices, party }: { offices: Office[]; party: string }) {
  const [all, setAll] = useState(false);
  return (
    <Loaded load={useLoad(() => documentsOf(offices, party, all), [party, all])}>
      {({ documents, complete, unreadable }) =>
        (documents.length + unreadable > 0 || !complete || all) && (
          <Card title={t("person.documents")}>
            {unreadable > 0 && <Notice tone="warn">{t("person.documents.unreadable")}</Notice>}
            {documents.length > 0 && <Listed {...{ documents, party }} />}
            {documents.length === 0 && all && <p role="status">{t("list.none")}</p>}
            {!complete && (
              <>
                <p class="hint">{t("person.documents.partial")}</p>
                <button type="button" onClick={() => setAll(true)}>
                  {t("person.documents.all")}
                </button>
              </>
            )}
          </Card>
        )
      }
    </Loaded>
  );
}
