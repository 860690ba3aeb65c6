/** The next version of a contract for a change from some day on, rendered by `concordat contract new`. */
import { create, toBinary } from "@bufbuild/protobuf";
import { Contracts, type SchemaReply } from "concordat/proto/contracts";
import { ArgsSchema } from "concordat/proto/rules";
import { desk } from "../shell/desk";
import * as format from "../shell/format";
import { visit } from "../shell/visit";
import { t, UserError } from "../shell/words";
import { addDays, dateOf } from "../values/days";
import { termSentences } from "./terms";

/** Leaves the other institutions at least a full day to vote. */
const NOTICE_DAYS = 2;
const VOTING_MS = 14 * 86_400_000;

const decode = (bytes?: Uint8Array) => new TextDecoder().decode(bytes);
const templateHash = (text: string) => /^\/\/ Template SHA-256: (\w+)$/m.exec(text)?.[1];

/** A term's lines, marked as in a difference. */
function declarationOf(text: string, term: string, sign: string): string[] {
  const [lines = ""] = new RegExp(`^term ${term}:.*(\\n +\\S.*)*`, "m").exec(text) ?? [];
  return lines.split("\n").map((line) => `${sign} ${line}`);
}

/** Without a term, the version of that day gets the changes voted since, or is withdrawn. */
export interface Change {
  effective: string;
  terms?: Record<string, string>;
  withdraw?: boolean;
}

interface Rendered {
  effective: string;
  based_on: number;
  later: { effective: string }[];
}

export async function amend(schema: SchemaReply, { effective, terms, withdraw }: Change) {
  const name = schema.contract?.name ?? "";
  const get = (version: bigint) => visit().ledger.call(Contracts.method.get, { name, version });
  const latest = await get(0n);
  const version = latest.contract?.version ?? 0n;
  const earliest = addDays(dateOf(schema.today), NOTICE_DAYS);
  if (terms && effective < earliest)
    throw new UserError(t("council.propose.early", { day: format.day(earliest) }));
  const replaced = decode(latest.text);
  const template = /^\/\/ Template: (?:delivered )?([\w-]+) version \d+$/m.exec(replaced)?.[1];
  if (template === undefined) throw new UserError(t("council.propose.custom"));
  const work = await desk("contract-upgrade", {
    options: { template, effective, ...(withdraw && { "drop-pending": "true" }) },
    files: [
      { role: "replaces", file: new File([replaced], "current.rules") },
      { role: "settings", file: new File([JSON.stringify({ name, terms })], "settings.yaml") },
    ],
  });
  if (work.exit !== 0) throw new UserError(t("council.propose.refused"), { cause: work.messages });
  const text = decode(work.files.find((file) => file.name === "next.rules")?.content);
  const rendered: Rendered = JSON.parse(work.output);
  const base = await get(BigInt(rendered.based_on));
  const before = decode(base.text);
  // A newer template would change more than this value.
  if (templateHash(text) !== templateHash(before)) throw new UserError(t("council.propose.custom"));
  // The read policy of that period is carried over, since it may not be the template's.
  const policy = decode(base.policy).replace(
    /^(access\s+\d+\s+for\s+version)\s+\d+/m,
    `$1 ${version + 1n}`,
  );
  const args = Object.entries(policy ? { policy, text } : { text }).map(([name, value]) => ({
    name,
    value: { kind: { case: "text" as const, value } },
  }));
  const lines = Object.keys(terms ?? {}).flatMap((term) => [
    ...declarationOf(before, term, "-"),
    ...declarationOf(text, term, "+"),
  ]);
  const deploy = toBinary(ArgsSchema, create(ArgsSchema, { args }));
  const day = format.day(rendered.effective);
  // An unfinished change before the chosen day comes first.
  const catchesUp = rendered.effective < effective || !(terms || withdraw);
  const purpose = t(catchesUp ? "council.pending.updates" : "council.pending.withdraws", { day });
  const sentences =
    terms && !catchesUp ? termSentences(schema, lines, rendered.effective) : [purpose];
  const closes = new Date(
    Math.min(Date.now() + VOTING_MS, Date.parse(`${rendered.effective}T00:00`)),
  );
  const later = rendered.later.map((one) => one.effective);
  return { contract: name, text, deploy, lines, sentences, closes, later };
}
