/** The jobs on the letters to post. The archive is at this page's gateway. */
import { noteChange } from "../shell/cache";
import { desk, type Work } from "../shell/desk";
import { loadMessages, translate } from "../shell/messages";
import { atThisGateway } from "../shell/names";
import { t, UserError } from "../shell/words";

export interface Letter {
  /** Its key in the archive. */
  document: string;
  kind: string;
  number: string;
  revision: number;
  who: string;
  archived: string;
  /** Why the mail service has not sent it. */
  mail?: "queued" | "refused" | "failed";
  /** Its payments have changed. Only if that was asked for. */
  outdated?: boolean;
}

/** A warning of changed details that the mail service has given up. */
export interface Warning {
  /** The key with which it is marked as posted. */
  document: string;
  kind: "account" | "address";
  who: string;
  /** In Unix seconds. */
  queued: number;
}

/** What `concordat letter list-waiting --json` prints. */
export interface Waiting {
  /** Earlier documents count as sent. */
  since: string;
  letters: Letter[];
  more: boolean;
  last_posted: { time: string; documents: string[] } | null;
  unwritten: string[];
  /** The cases whose last document announces a debit, while she must now transfer. */
  to_correct: { document: string; case: string; write: "notice" | "statement" }[];
  mail: { stuck: boolean; waiting: number | null; oldest_age_s: number | null };
  warnings: Warning[];
}

const DOCUMENTS_PER_JOB = 2000;

async function run(job: string, options: Record<string, string>): Promise<Work> {
  const work = await desk(job, { options }, atThisGateway());
  if (work.exit === 0) return work;
  await loadMessages();
  throw new UserError(`${t("letters.failed")} ${work.findings.map(translate).join(" · ")}`);
}

export async function listWaiting(contract: string, due: string[] = []): Promise<Waiting> {
  const options = { contract, ...(due.length > 0 && { due: due.join("\n") }) };
  return JSON.parse((await run("directory-unsent", options)).output);
}

/** The keys of those whose payments have changed. This reads each recipient's dues. */
export async function listOutdated(contract: string): Promise<string[]> {
  const { output } = await run("directory-unsent", { contract, "mark-outdated": "true" });
  const { letters }: Waiting = JSON.parse(output);
  return letters.filter(({ outdated }) => outdated).map(({ document }) => document);
}

export async function printLetters(contract: string, documents: string[]): Promise<Uint8Array> {
  const { files } = await run("directory-print", { contract, document: documents.join("\n") });
  const [pdf] = files;
  if (pdf === undefined) throw new UserError(t("letters.failed"));
  return pdf.content;
}

export async function markPosted(contract: string, documents: string[], undo = false) {
  for (let at = 0; at < documents.length; at += DOCUMENTS_PER_JOB) {
    const document = documents.slice(at, at + DOCUMENTS_PER_JOB).join("\n");
    await run("directory-posted", { contract, document, undo: `${undo}` });
  }
  noteChange(); // no record on the ledger tells the screens
}
