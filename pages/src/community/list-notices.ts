/** The notices of a member list's import, without those that every correct list gets. */
import { isPersonColumn } from "../directory/fields";
import type { Finding } from "../shell/findings";

/**
 * The rows of roles, and the argument that a list without VAT rates lacks. Then the columns of the
 * stored list under their usual other headings, which include those of the blank lists.
 */
const EXPECTED = [
  "organiser, supplier, tax_office, gemeinschaft, abnehmer, pmo, acheteur, vat_rate",
  "first name, last name, e-mail, vat number",
  "nom, prénom, adresse, rue, code postal, ville, pays, courriel, langue",
  "tva, siren, siret, mention, titulaire, rum, date du mandat, ics",
  "naam, voornaam, achternaam, adres, straat, plaats, woonplaats, land, taal",
  "btw, kvk, rekeninghouder, machtiging, getekend, incassant-id",
  "vorname, nachname, straße, strasse, plz, ort, sprache",
  "uid, zvr, hinweis, kontoinhaber, mandatsreferenz, mandatsdatum, gläubiger-id",
].flatMap((line) => line.split(", "));

/** The command ends a long list of names with this. */
const MORE = "...";

function isExpected(name: string): boolean {
  const plain = name.normalize().toLowerCase();
  return EXPECTED.includes(plain) || isPersonColumn(plain);
}

/** A misspelt heading is still named, among the columns that are not used. */
export function plainNotices(findings: Finding[]): Finding[] {
  return findings.flatMap((finding) => {
    const { place, detail, count: _, ...rest } = finding;
    const names = place || !detail ? [] : detail.split(", ");
    const others = names.filter((name) => !isExpected(name));
    if (others.length === names.length) return [finding];
    if (others.every((name) => name === MORE)) return [];
    const text = finding.text
      .replace(`${detail}`, others.join(", "))
      .replace(/ \(\d+ times\)$/, "");
    return [{ ...rest, text, detail: others.join(", ") }];
  });
}
