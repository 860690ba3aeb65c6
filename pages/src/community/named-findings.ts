/** A command names members and meters by their parties, which the manager does not know. */
import { withName } from "../jobs/parts";
import type { Finding } from "../shell/findings";
import type { Community } from "./contract";

export function withNames(of: Community, findings: Finding[]): Finding[] {
  const isMember = (word: string) => word.startsWith(`${of.name}.m`);
  const named = (text: string) =>
    text.replace(/[\w.-]*\w/g, (word) => (isMember(word) ? withName(word) : word));
  return findings.map((one) => ({
    ...one,
    text: named(one.text),
    arguments: one.arguments?.map(named),
  }));
}
