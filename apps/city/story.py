"""One resident has solar power, a child's care budget, a tax notice and a wallet.

The energy, care, tax and currency stories run on one ledger and one gateway, in the invented town
of Roquefort. Samira signs in once for all four. Her invoice and her tax are unpaid, and her child's
hours await her approval.

With --separate, care and energy each have a ledger that only two institutions host. Samira has
another name on each, and adds all three to one passkey at the city's site. The demo ends by
searching each institution's files for her data.

examples:
  deploy/demo city
  deploy/demo city --separate
"""
import argparse
import csv
import re
from collections.abc import Collection
from dataclasses import dataclass
from datetime import datetime
from decimal import Decimal
from pathlib import Path
from zoneinfo import ZoneInfo

from apps.care import story as care
from apps.city import holdings
from apps.common.demo import ROOT, Story, main
from apps.currency import story as currency
from apps.energy import story as energy
from apps.energy.demo import readings
from apps.tax import story as tax

RESIDENT = f"{energy.CONTRACT}.m101"  # the name that the import gives the first household
TOWN_PSEUDONYM = "r-3f8a62"  # with --separate, her name for tax and currency
PERSON = {"name": "Samira de Vries", "email": "samira.devries@roquefort.example",
          "street": "13 rue du Moulin", "postcode": "12250", "city": "Roquefort", "country": "FR"}
CUSTOMER, SHOPS = "galet.m12", ("galet.m1", "galet.m2")
CARE_MANAGERS = (care.OFFICE, care.CITY, care.PAYER)
TOWN_INVITATIONS = (currency.INVITATIONS, tax.INVITATIONS)
HOSTS = {"care": ("ville", "social"), "energy": ("ville", "energie")}  # with --separate
# What moves the other stories' settings and lists to one town. Longer texts come first.
RENAMED = {
    "Persoonsgebonden budget Rijnstad": "Budget d’aide personnel de Roquefort",
    "Machtigingen Rijnstad": "Mandats de Roquefort",
    "Zorgovereenkomsten Rijnstad": "Contrats d’aide de Roquefort",
    "Zorgregisters Rijnstad": "Registres de l’aide de Roquefort",
    "Terugvorderingen Rijnstad": "Recouvrements de Roquefort",
    "Zorgkantoor Rijnstad": "Service de l’aide de Roquefort",
    "Betaalkantoor Rijnstad": "Caisse de l’aide de Roquefort",
    "Gemeente Rijnstad": "Ville de Roquefort",
    "Zorggroep De Linde": "Accueil Les Tilleuls",
    "1234 AB,Rijnstad,NL,nl": "12250,Roquefort,FR,",
    "74000,Annecy": "12250,Roquefort",
    "d’Annecy": "de Roquefort",
    "Saint-Aubin": "Roquefort",
}


@dataclass(frozen=True)
class Ledger:
    """A lab, and the resident's party name on it."""

    story: Story
    resident: str


def write_list(path: Path, text: str, resident: str, only: Collection[str]) -> None:
    """Writes a people list with the resident's details. `only`, if not empty, selects parties."""
    delimiter = text[len("party")]
    rows = [row | PERSON if row["party"] == resident else row
            for row in csv.DictReader(text.splitlines(), delimiter=delimiter)
            if not only or row["party"] in only]
    rows = [row | {"language": "fr"} if row["party"] == tax.OFFICE else row for row in rows]
    columns = dict.fromkeys(column for row in (*rows, PERSON) for column in row)
    with path.open("w", encoding="utf-8", newline="") as file:
        writer = csv.DictWriter(file, list(columns), delimiter=delimiter)
        writer.writeheader()
        writer.writerows(rows)


def use_files(ledger: Ledger, application: str, replaced: str, only: Collection[str] = ()) -> None:
    """Continues with a copy of another story's files, in which the resident replaces a party."""
    story, resident = ledger.story, ledger.resident
    story.files = story.folder / "settings" / application
    story.files.mkdir(parents=True)
    for source in (ROOT / "apps" / application / "demo").glob("*.*"):
        text = re.sub(rf"{re.escape(replaced)}\b", resident, source.read_text(encoding="utf-8"))
        for old, new in RENAMED.items():
            text = text.replace(old, new)
        if source.suffix == ".csv" and text.startswith("party"):
            write_list(story.files / source.name, text, resident, only)
        else:
            (story.files / source.name).write_text(text, encoding="utf-8")


def bill_energy(story: Story, zone: ZoneInfo) -> None:
    story.files = ROOT / "apps/energy/demo"
    path = story.folder / "readings.csv"
    readings.generate(path, zone, consumers=2, producers=1)
    source: list[str | Path] = [path, f"--zone={zone}"]
    survey = readings.survey(story.cli, source)
    month = datetime.fromtimestamp(survey.starts[0], zone).date()
    story.register(energy.MANAGER)
    story.deploy("community", effective=month)
    community = energy.Community(story, survey, story.folder / "documents")
    community.members["c01"][1].update(PERSON)
    community.admit()
    story.step(f"Import generated readings of {month:%Y-%m}")
    story.run("community", "import", "readings", energy.CONTRACT, *source, "--as",
              energy.MANAGER,
              "--points", community.people, party=energy.MANAGER)
    [[invoice]] = [bill["bought"] for bill in community.bill(month) if bill["party"] == RESIDENT]
    story.facts["invoice"] = {"month": month, "due": invoice["due"],
                              "amount": f"{Decimal(invoice['gross_cents']) / 100:.2f} EUR"}


def send_hours(ledger: Ledger) -> None:
    story, resident = ledger.story, ledger.resident
    use_files(ledger, "care", care.MOTHER)
    story.register(care.OFFICE, care.CITY, care.COURT, care.PAYER, care.OFFICER, care.ELS,
                   care.LINDE)
    care.set_up_office(story)
    care.attest_parents(story, mother=resident)
    story.step("Approve two agreements; the day care sends last month's hours")
    care.agree(story, resident, care.NOOR, care.ELS, "Après l’école")
    day_care = care.agree(story, resident, care.NOOR, care.LINDE, "Samedis")
    sheet = care.hand_over(story, care.LINDE, day_care, -1, {6})
    hours = sum(line["minutes"] for line in sheet["lines"]) // 60
    rate = Decimal(care.TERMS[care.LINDE][1].split()[0])
    story.facts["timesheet"] = {"child": care.NOOR, "agreement": day_care, "month": sheet["since"],
                                "hours": hours, "amount": f"{hours * rate} EUR"}


def assess_tax(ledger: Ledger) -> None:
    use_files(ledger, "tax", tax.TAXPAYER)
    tax.assess(ledger.story, f"--same-person={ledger.resident}")
    ledger.story.facts["tax"] = {"id": "TF-1001", "amount": "620.00 EUR"}


def fill_wallet(ledger: Ledger) -> None:
    story, resident = ledger.story, ledger.resident
    use_files(ledger, "currency", CUSTOMER,
              only=(currency.BOARD, currency.AUDITOR, resident, *SHOPS))
    currency.trade(story, *currency.admit_members(story, registered=[resident]))
    story.facts["wallet"] = {"amount": "84.00 GAL"}


def invite(town: Ledger, at_care: Ledger, at_energy: Ledger) -> None:
    town.story.invite(
        "resident", town.resident,
        hint=f"{PERSON['name']} approves her child's hours, and sees what she has to pay")
    for service, ledger in (("care", at_care), ("energy", at_energy)):
        if ledger is not town:
            ledger.story.invite(f"resident's {service}", ledger.resident,
                                hint=f"open it in Samira's browser: she adds {service} to her "
                                     "passkey")
    for ledger, role, party, hint in (
            (at_care, "caregiver", care.ELS, "Els sends a month's hours for Samira to approve"),
            (at_care, "care officer", care.OFFICER, "enters a paper claim on Noor's page"),
            (at_care, "second officer", care.CITY_OFFICER, "confirms that claim"),
            (at_care, "payer", care.PAYER, "pays the approved claims, and books the statement"),
            (town, "tax office", tax.OFFICE, "assesses a tax, and answers Samira's objection"),
            (town, "controller", tax.CONTROLLER, "co-signs relief that the tax office grants"),
            (at_energy, "treasurer", energy.MANAGER, "collects the energy invoices"),
            (town, "shop", SHOPS[0], "shows a payment code at the till, and refunds a purchase"),
            (town, "board", currency.BOARD, "admits a newcomer to the currency, and invites her")):
        ledger.story.invite(role, party, hint=hint)


def found_together(story: Story, zone: str) -> tuple[Ledger, Ledger, Ledger]:
    """Returns the ledgers of the town, of care and of energy: here they are the same."""
    story.found(zone, managers=[energy.MANAGER, *CARE_MANAGERS],
                invitations=[energy.CONTRACT, *TOWN_INVITATIONS])
    ledger = Ledger(story, RESIDENT)
    return ledger, ledger, ledger


def found_separately(story: Story, zone: str) -> tuple[Ledger, Ledger, Ledger]:
    story.found(zone, invitations=TOWN_INVITATIONS)
    further = {name: story.further_ledger(name) for name in HOSTS}
    further["care"].found(zone, managers=CARE_MANAGERS, hosts=HOSTS["care"])
    further["energy"].found(zone, managers=[energy.MANAGER], invitations=[energy.CONTRACT],
                            hosts=HOSTS["energy"])
    story.step("Give each institution one site, with the ledgers that it hosts")
    story.facts["sites"] = {
        institution: story.lab("site", "--institution", institution,
                               *(f"--path=/{name}/={further[name].folder}"
                                 for name in HOSTS if institution in HOSTS[name])).strip()
        for institution in holdings.INSTITUTIONS}
    ledgers = {"/": Ledger(story, TOWN_PSEUDONYM), "/care/": Ledger(further["care"], care.MOTHER),
               "/energy/": Ledger(further["energy"], RESIDENT)}
    story.facts["ledgers"] = {path: {"dir": ledger.story.folder, "resident": ledger.resident}
                              for path, ledger in ledgers.items()}
    return ledgers["/"], ledgers["/care/"], ledgers["/energy/"]


def show_separation(story: Story, at_energy: Ledger) -> None:
    for institution, role in (("energie", "supplier's site"), ("social", "social services' site")):
        services = "".join(f" and {name}" for name in HOSTS if institution in HOSTS[name])
        story.link(role, "", institution, hint=f"serves tax, currency{services}, and nothing else")
    story.step("Search each institution's files")
    _, meter = at_energy.story.query("row", "list", energy.CONTRACT, "holding",
                                     party=RESIDENT)["key"]
    story.facts["holdings"] = found = holdings.search(
        story.cli, [ledger["dir"] for ledger in story.facts["ledgers"].values()],
        {"her child's pseudonym": care.NOOR,
         "her care agreement": story.facts["timesheet"]["agreement"],
         "her meter": meter,
         "her tax bill": story.facts["tax"]["id"],
         "her real name": PERSON["name"]})
    story.ending += holdings.table(found)


def set_up(story: Story) -> None:
    story.zone_override = zone = story.zone_override or energy.ZONE  # also for the Dutch settings
    ledgers = (found_separately if story.args.separate else found_together)(story, zone)
    town, at_care, at_energy = ledgers
    for ledger in dict.fromkeys(ledgers):
        ledger.story.brand("city", "Ville de Roquefort", "#0055a4",
                           "1 place de la Mairie, 12250 Roquefort", institution_iban=tax.IBAN)
    story.facts["resident"] = {"party": town.resident, "name": PERSON["name"],
                               "email": PERSON["email"]}
    story.facts["contracts"] = {"energy": energy.CONTRACT, "care": care.CARE,
                                "mandates": care.MANDATES, "tax": tax.CONTRACT,
                                "currency": currency.CONTRACT}
    bill_energy(at_energy.story, ZoneInfo(zone))
    for ledger in dict.fromkeys(ledgers):
        ledger.story.register(ledger.resident)
    fill_wallet(town)
    send_hours(at_care)
    assess_tax(town)
    invite(town, at_care, at_energy)
    if story.args.separate:
        show_separation(story, at_energy)


def add_options(parser: argparse.ArgumentParser) -> None:
    parser.add_argument("--separate", action="store_true",
                        help="keep care from the supplier, and energy from the social services")


if __name__ == "__main__":
    main(set_up, __doc__, add_options)
