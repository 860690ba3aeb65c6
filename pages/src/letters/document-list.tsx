/** The one list of documents: of a person, of a billing period, or of the letters to post. */
import "./document-list.css";
import type { Amount } from "concordat";
import type { ComponentChildren } from "preact";
import { shortDay } from "../jobs/parts";
import { Action } from "../shell/controls";
import * as format from "../shell/format";
import { Table, withWholeReferences } from "../shell/layout";
import { type ListColumn, LoadedList } from "../shell/list";
import { t } from "../shell/words";

export interface ListedDocument {
  title: string;
  /** Below the title, such as its period and seller. */
  about?: string | undefined;
  /** Badges and remarks on its state. */
  notes?: ComponentChildren;
  recipient?: { name: string; link: ComponentChildren };
  issued?: string | undefined;
  due?: string | null | undefined;
  /** What it adds to the recipient's debt. What she has to pay is for the dues to say. */
  amount?: Amount | undefined;
  download?: (() => Promise<unknown>) | undefined;
  reissue?: (() => Promise<unknown>) | undefined;
}

/** What the archive records about a document. */
export interface Archived {
  kind: string;
  number: string;
  revision: number;
  archived: string;
}

const KINDS = ["invoice", "notice", "reminder", "statement", "remittance"] as const;

export function listedOf({ kind, number, archived }: Archived): ListedDocument {
  return {
    title: t(`letters.kind.${KINDS.find((one) => one === kind) ?? "letter"}`, { number }),
    issued: new Date(archived).toLocaleDateString("sv"),
  };
}

function Title({ title, about, notes, download }: ListedDocument) {
  return (
    <div class="document">
      {download ? <Action label={title} run={download} /> : withWholeReferences(title)} {notes}
      {about && <div class="hint">{about}</div>}
    </div>
  );
}

const dueOf = ({ due, amount }: ListedDocument) => (amount && amount.count > 0n ? due : undefined);

function dayColumn(head: string, dayOf: typeof dueOf): ListColumn<ListedDocument> {
  function text(one: ListedDocument): string {
    const day = dayOf(one);
    return day ? shortDay(day) : "";
  }
  return { head, text, rank: (one) => Date.parse(dayOf(one) ?? "") || 0, figures: true };
}

/** Without the columns that none of the documents fills. */
function columnsOf(documents: ListedDocument[]) {
  const all: ListColumn<ListedDocument>[] = [
    {
      head: t("archive.recipient"),
      text: ({ recipient }) => recipient?.name ?? "",
      cell: ({ recipient }) => recipient?.link,
    },
    {
      head: t("letters.kind"),
      text: ({ title, about }) => [title, about].filter(Boolean).join(" · "),
      cell: (one) => <Title key={one.title} {...one} />,
    },
    dayColumn(t("letters.written"), ({ issued }) => issued),
    dayColumn(t("community.pay_by"), dueOf),
    {
      head: t("community.amount"),
      text: ({ amount }) => (amount ? format.amount(amount) : ""),
      rank: ({ amount }) => Number(amount?.count ?? 0),
      figures: true,
    },
    {
      head: t("cases.actions"),
      cell: ({ reissue }) => reissue && <Action label={t("archive.reissue")} run={reissue} />,
    },
  ];
  return all
    .map((column) => ({ ...column, cell: column.cell ?? ((one) => column.text?.(one) || null) }))
    .filter(({ cell }) => documents.some(cell));
}

export function DocumentList(props: {
  title: string;
  documents: ListedDocument[];
  /** Its name in the address. With one, a long list can be searched, sorted and exported. */
  name?: string;
}) {
  const { title, documents: rows, name } = props;
  const columns = columnsOf(rows);
  if (name) return <LoadedList {...{ name, title, rows, columns }} isWide />;
  return <Table caption={title} {...{ rows, columns }} isWide />;
}
