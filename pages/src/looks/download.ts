/**
 * Saves the file of `concordat party export`. A gateway runs the command with a session that is
 * valid only at its own node, so the page adds the access logs, in the command's format.
 */

import type { LooksReply } from "concordat/proto/persons";
import { strToU8, zipSync } from "fflate";
import { save } from "../shell/controls";
import { desk } from "../shell/desk";
import { visit } from "../shell/visit";
import { type Answer, askOthers, wholeSite } from "../shell/whole-site";
import { t, UserError } from "../shell/words";

/** A node's name, and its log unless it is unavailable. */
export type NodeLog = [string, LooksReply | undefined];

const OMITTED = '{"type":"not_included","what":"access_log"';

const iso = (ns: bigint): string => new Date(Number(ns / 1_000_000n)).toISOString();

function lineOf([node, log]: NodeLog): object {
  if (log === undefined) {
    const text = `The access log of node ${node}. Retry later, or ask its institution.`;
    return { type: "not_included", what: "access_log", text };
  }
  const looks = log.looks.map(({ timeNs, reader, kind, contract, everybody }) => {
    return { time: iso(timeNs), reader, kind, contract, everybody };
  });
  const since = log.sinceNs > 0n ? iso(log.sinceNs) : null;
  return {
    type: "access_log",
    node,
    looks,
    kept_days: log.keptDays,
    since,
    open_books: log.openBooks,
  };
}

export interface DataFile {
  name: string;
  text: string;
}

export async function dataFile(pending: Promise<NodeLog>[]): Promise<DataFile> {
  const [work, logs] = await Promise.all([desk("party-export", {}), Promise.all(pending)]);
  const [file] = work.files;
  if (work.exit !== 0 || !file)
    throw new UserError(t("looks.export.failed"), { cause: work.messages });
  const added = logs.map((log) => JSON.stringify(lineOf(log)));
  // Other lines stay text: JSON.parse would round 64-bit integers.
  const lines = new TextDecoder().decode(file.content).split("\n");
  const merged = lines.flatMap((line) => (line.startsWith(OMITTED) ? added : line));
  return { name: `${visit().party}.jsonl`, text: merged.join("\n") };
}

/** In an archive that claims to come from DOS, unzip misreads names such as "Énergie". */
const AS_ON_UNIX = { os: 3, attrs: 0o100600 * 0x10000 };

/**
 * Each ledger of a site keeps a file of its own, because she hands it to that ledger's institution
 * when she asks for erasure. Gives the other ledgers' answers.
 */
export async function download(own: Promise<DataFile>): Promise<Answer<DataFile>[]> {
  const [file, answers] = await Promise.all([own, askOthers<DataFile>("export")]);
  const expected = answers.filter(({ state }) => state !== "out");
  if (expected.length === 0) {
    save(file.name, file.text);
    return expected;
  }
  const files = [{ name: wholeSite()?.ownName(), value: file }, ...expected].map(
    ({ name, value }) =>
      value
        ? [`${name}/${value.name}`, strToU8(value.text)]
        : [
            `${name}/${t("site.export.missing.file")}.txt`,
            strToU8(`${t("site.export.missing", { name: `${name}` })}\n`),
          ],
  );
  save(`${t("site.export.file")}.zip`, zipSync(Object.fromEntries(files), AS_ON_UNIX));
  return expected;
}
