/** The notices of a member list's import, without those that every correct list gets. */
import { isPersonColumn } from "../directory/fields";
import type { Finding } from "../shell/findings";

/** The rows of roles, and the argument that a list without VAT rates lacks. */
const EXPECTED = ["organiser", "supplier", "tax_office", "vat_rate"];

/** A misspelt heading is still named, among the columns that are not used. */
export function plainNotices(findings: Finding[]): Finding[] {
  return findings.flatMap((finding) => {
    const { place, detail, count: _, ...rest } = finding;
    const names = place || !detail ? [] : detail.split(", ");
    const others = names.filter((name) => !EXPECTED.includes(name) && !isPersonColumn(name));
    if (others.length === names.length) return [finding];
    const text = finding.text
      .replace(`${detail}`, others.join(", "))
      .replace(/ \(\d+ times\)$/, "");
    return others.length === 0 ? [] : [{ ...rest, text, detail: others.join(", ") }];
  });
}
