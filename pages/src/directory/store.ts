/** Previews a new version of the visitor's list, stores it, and signs it where it can be registered. */

import { confirmPresence } from "../entry/passkey";
import { insist, requestsOf, submitAll, type Unsigned } from "../outbox/requests";
import { desk, type Work } from "../shell/desk";
import type { Finding } from "../shell/findings";
import { hex } from "../shell/hex";
import { loadMessages, translate } from "../shell/messages";
import { atThisGateway, prepareNames, reloadNames } from "../shell/names";
import { visit } from "../shell/visit";
import { t, UserError } from "../shell/words";
import { hasRegistry, REGISTRY, type Registration, registryRows } from "./registry";

const STORING_EVENTS = ["open", "store", "finish", "forget"];

export interface Change {
  party: string;
  name: string;
  kind: "added" | "changed" | "removed";
  account: boolean;
  /** It discards a change that a restored backup lacks; `old` is the last known value. */
  lost?: boolean;
  fields: { field: string; old: string; new: string }[];
}

interface Report {
  count: number;
  added: number;
  changed: number;
  removed: number;
  /** Only the first ones of a long list. */
  changes: Change[];
  shared: { iban: string; parties: string[] }[];
  /** Later edits of single people that the file lacks, and that stay. */
  kept?: Change[];
  keeps_edits?: boolean;
  /** The numbers of the meters among them. */
  kept_meters?: string[];
  /** The people whose lost account the file replaces by an older one. */
  reverted?: string[];
}

interface Upload {
  contract: string;
  file: File;
  /** The people whom the file lacks stay. */
  merges: boolean;
  /** The file also undoes later edits of single people. */
  overwrites: boolean;
  /** The parties who have both a new name and a new account, one in each line. */
  samePeople?: string | undefined;
  /** It lacks most people or accounts, but nobody who is still needed. */
  removesMost?: boolean;
}

/** `preview` is undefined if the file has errors, which are then among the findings. */
export interface Checked {
  preview: Preview | undefined;
  findings: Finding[];
}

export interface Preview extends Upload {
  report: Report;
  isSigned: boolean;
  keepsEdits: boolean;
  registration: Registration | undefined;
}

type Entry<Hash> = { who: string; details: Hash; iban: Hash };
type Args = { list_of: string; checker?: string; entries?: Entry<string>[]; people?: string[] };

export async function translatedMessages({ findings }: Work): Promise<string[]> {
  await loadMessages();
  return findings.map(translate);
}

async function runStore(upload: Upload, more: Record<string, string>) {
  const { contract, file, merges, overwrites, samePeople, removesMost } = upload;
  const options = {
    contract,
    ...(merges && { merge: "true" }),
    ...(removesMost && { "remove-missing": "true" }),
    ...(overwrites && { overwrite: "true" }),
    ...(samePeople && { "same-person": samePeople }),
    ...more,
  };
  const order = { options, files: [{ role: "list", file }] };
  const [work] = await Promise.all([
    desk("directory-store", order, atThisGateway()),
    loadMessages(),
  ]);
  return work;
}

export async function previewList(upload: Upload): Promise<Checked> {
  const { contract } = upload;
  const { exit, output, findings } = await runStore(upload, {
    "dry-run": "true",
    "revert-account": "true",
  });
  // Such removals need no further consent, because the preview shows them.
  if (exit !== 0 && JSON.parse(output || "{}").needs_remove_missing) {
    return previewList({ ...upload, removesMost: true });
  }
  if (exit !== 0) return { findings, preview: undefined };
  const report: Report = JSON.parse(output);
  // The report has only the user names of those who share an account.
  if (report.shared.length > 0) void prepareNames(contract).catch(String);
  const [registration] = await registryRows<Registration>("register", [visit().party, contract]);
  const keepsEdits = report.keeps_edits === true;
  const isSigned = await hasRegistry();
  return { findings, preview: { ...upload, report, keepsEdits, isSigned, registration } };
}

export const changeCount = ({ added, changed, removed }: Report) => added + changed + removed;

async function checkRequests(preview: Preview, checker: string, requests: Unsigned<Args>[]) {
  const { report, registration } = preview;
  const shown = new Set(report.changes.map(({ party }) => party));
  const showsAll = registration?.loading === false && shown.size === changeCount(report);
  // The owner's entry is signed with every version, even if it is unchanged.
  const owner = visit().party;
  const [own] = await registryRows<Entry<Uint8Array>>("entry", [owner, preview.contract, owner]);
  const isChange = ({ who, details, iban }: Entry<string>) =>
    who !== owner || details !== hex(own?.details) || iban !== hex(own?.iban);
  for (const { contract, action, args } of requests.flatMap(({ events }) => events)) {
    insist(contract === REGISTRY && STORING_EVENTS.includes(action), `${contract} ${action}`);
    insist(args.list_of === preview.contract, `the list of ${args.list_of}`);
    insist(action !== "open" || (args.checker ?? "") === checker, `the checker ${args.checker}`);
    const people = args.people ?? args.entries?.filter(isChange).map(({ who }) => who) ?? [];
    insist(!showsAll || people.every((who) => shown.has(who)), "other changes than those shown");
  }
}

export async function storeList(
  preview: Preview,
  checker = "",
  onProgress?: (fraction: number) => void,
  revertsAccounts = false,
): Promise<void> {
  await confirmPresence(); // bank files take their account numbers from the list
  const work = await runStore(preview, {
    ...(checker && { checker }),
    ...(revertsAccounts && { "revert-account": "true" }),
  });
  if (work.exit !== 0) {
    throw new UserError(t("directory.refused", { why: work.findings.map(translate).join(" · ") }));
  }
  const requests = requestsOf<Args>(work);
  await checkRequests(preview, checker, requests);
  await submitAll(requests, onProgress);
  await reloadNames(preview.contract);
}
