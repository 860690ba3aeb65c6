/** The next version of a contract with one new value, rendered by `concordat contract new`. */
import { create, toBinary } from "@bufbuild/protobuf";
import { Contracts, type SchemaReply } from "concordat/proto/contracts";
import { ArgsSchema } from "concordat/proto/rules";
import { addDays, dateOf } from "../forms/days";
import { desk } from "../shell/desk";
import * as format from "../shell/format";
import { visit } from "../shell/visit";
import { t, UserError } from "../shell/words";
import type { Violation } from "./provenance";
import { termSentences } from "./terms";

/** Leaves the other institutions at least a full day to vote. */
const NOTICE_DAYS = 2;

const decode = (bytes?: Uint8Array) => new TextDecoder().decode(bytes);
const templateHash = (text: string) => /^\/\/ Template SHA-256: (\w+)$/m.exec(text)?.[1];

/** A term's lines, marked as in a difference. */
function declarationOf(text: string, term: string, sign: string): string[] {
  const [lines = ""] = new RegExp(`^term ${term}:.*(\\n +\\S.*)*`, "m").exec(text) ?? [];
  return lines.split("\n").map((line) => `${sign} ${line}`);
}

export async function amend(schema: SchemaReply, term: string, value: string, effective: string) {
  const name = schema.contract?.name ?? "";
  const latest = await visit().ledger.call(Contracts.method.get, { name });
  const { effectiveDate = 0, version = 0n } = latest.contract ?? {};
  const [, earliest = ""] = [
    addDays(dateOf(schema.today), NOTICE_DAYS),
    dateOf(effectiveDate + 1),
  ].sort();
  if (effective < earliest)
    throw new UserError(t("council.propose.early", { day: format.day(earliest) }));
  const before = decode(latest.text);
  const template = /^\/\/ Template: (?:delivered )?([\w-]+) version \d+$/m.exec(before)?.[1];
  if (template === undefined) throw new UserError(t("council.propose.custom"));
  const settings = JSON.stringify({ name, terms: { [term]: value } });
  const work = await desk("contract-upgrade", {
    options: { template, effective },
    files: [
      { role: "replaces", file: new File([before], "current.rules") },
      { role: "settings", file: new File([settings], "settings.yaml") },
    ],
  });
  if (work.exit !== 0) throw new UserError(t("council.propose.refused"), { cause: work.messages });
  const text = decode(work.files.find((file) => file.name.endsWith(".rules"))?.content);
  // A newer template would change more than this value.
  if (templateHash(text) !== templateHash(before)) throw new UserError(t("council.propose.custom"));
  // The read policy in force is carried over, since it may not be the template's.
  const policy = decode(latest.policy).replace(
    /^(access\s+1\s+for\s+version)\s+\d+/m,
    `$1 ${version + 1n}`,
  );
  const args = Object.entries(policy ? { policy, text } : { text }).map(([name, value]) => ({
    name,
    value: { kind: { case: "text" as const, value } },
  }));
  const lines = [...declarationOf(before, term, "-"), ...declarationOf(text, term, "+")];
  const deploy = toBinary(ArgsSchema, create(ArgsSchema, { args }));
  const { violations }: { violations: Violation[] } = JSON.parse(work.output);
  const sentences = termSentences(schema, lines, effective);
  return { text, deploy, lines, sentences, template, violations };
}
