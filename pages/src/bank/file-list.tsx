/** The table of a contract's files, newest first. */
import { useState } from "preact/hooks";
import { NOTHING, shortDay } from "../jobs/parts";
import "../shell/action-menu.css";
import * as format from "../shell/format";
import { Badge, Card, Table, type Tone } from "../shell/layout";
import { FIRST_ROWS } from "../shell/list";
import { Loaded, useLive } from "../shell/load";
import { t } from "../shell/words";
import { type Bank, bankHref } from "./contract";
import { isDownloadable, useDownload } from "./download";
import { type BankFile, batchesOf, type FileState, filesOf, hasAny, type Tally } from "./files";

const TONES: Record<FileState, Tone> = {
  to_download: "warn",
  downloaded: "info",
  ordered: "info",
  partly_booked: "warn",
  booked: "good",
  rejected: "bad",
  withdrawn: "info",
};

export function FileBadge({ state }: Pick<BankFile, "state">) {
  return <Badge tone={TONES[state]}>{t(`bank.state.${state}`)}</Badge>;
}

/** Undefined unless other orders remain. */
function withdrawnPartOf(file: BankFile): Tally | undefined {
  const isPartly = hasAny(file.open) || hasAny(file.booked);
  return isPartly && hasAny(file.withdrawn) ? file.withdrawn : undefined;
}

export function remainderOf(file: BankFile): Tally | undefined {
  const [all, less] = [file.all, withdrawnPartOf(file)];
  return all && less ? { count: all.count - less.count, sum: all.sum.add(less.sum.negate()) } : all;
}

function State({ file }: { file: BankFile }) {
  const withdrawn = withdrawnPartOf(file);
  return (
    <span>
      <FileBadge state={file.state} />{" "}
      {withdrawn && <small>{t("bank.less", { sum: format.amount(withdrawn.sum) })}</small>}
    </span>
  );
}

/** A wrong file must be withdrawn before it reaches the bank, so that is not under "More". */
export function FileActions(props: {
  of: Bank;
  file: BankFile;
  download: ReturnType<typeof useDownload>;
}) {
  const { of, file, download } = props;
  return (
    <div class="action-menu">
      {isDownloadable(of, file) &&
        download.button(file.name, { isNext: file.state === "to_download" })}
      {of.mayOrder && hasAny(file.open) && (
        <a class="button" href={bankHref(of, "file", file.name, "withdraw")}>
          {t("bank.withdraw")}
        </a>
      )}
    </div>
  );
}

export function FileList({ of }: { of: Bank }) {
  const [first, setFirst] = useState(0);
  const download = useDownload(of);
  const load = useLive(async () => {
    const all = await batchesOf(of);
    const files = await filesOf(of, all.slice(first, first + FIRST_ROWS));
    return { count: all.length, files: files.map((file) => ({ ...file, all: remainderOf(file) })) };
  }, [first]);
  const columns = [
    {
      head: t("community.day"),
      cell: (file: BankFile) => <a href={bankHref(of, "file", file.name)}>{shortDay(file.due)}</a>,
    },
    { head: t("community.what"), cell: ({ way }: BankFile) => t(`community.way.${way}`) },
    {
      head: t("bank.orders"),
      cell: ({ all }: BankFile) => (all ? format.number(all.count) : NOTHING),
      figures: true,
    },
    {
      head: t("bank.total"),
      cell: ({ all }: BankFile) => (all ? format.amount(all.sum) : NOTHING),
      figures: true,
    },
    { head: t("bank.state"), cell: (file: BankFile) => <State file={file} /> },
    { head: t("bank.file"), cell: ({ name }: BankFile) => <small translate={false}>{name}</small> },
    {
      head: t("bank.actions"),
      cell: (file: BankFile) =>
        of.mayOrder && hasAny(file.open) && <FileActions {...{ of, file, download }} />,
    },
  ];
  const count = load.value?.count ?? 0;
  const turn = (label: string, to: number) => (
    <button type="button" onClick={() => setFirst(to)}>
      {label}
    </button>
  );
  return (
    <Card title={t("bank.files")}>
      {download.outcome}
      <Loaded load={load}>
        {({ files }) =>
          files.length === 0 ? (
            <p>{t("bank.files.none")}</p>
          ) : (
            <Table caption={t("bank.files")} rows={files} columns={columns} />
          )
        }
      </Loaded>
      {(first > 0 || count > FIRST_ROWS) && (
        <div class="buttons">
          {first > 0 && turn(t("bank.files.newer"), first - FIRST_ROWS)}
          {first + FIRST_ROWS < count && turn(t("bank.files.older"), first + FIRST_ROWS)}
        </div>
      )}
    </Card>
  );
}
