"""One resident has solar power, a child's care budget, a tax notice and a wallet.

The energy, care, tax and currency stories run on one ledger and one gateway, in the invented town
of Roquefort. Samira signs in once for all four. Her invoice and her tax are unpaid, and her child's
hours await her approval.
"""
import csv
import re
from collections.abc import Collection
from datetime import datetime
from decimal import Decimal
from pathlib import Path
from zoneinfo import ZoneInfo

from apps.care import story as care
from apps.common.demo import ROOT, Story, main
from apps.currency import story as currency
from apps.energy import story as energy
from apps.energy.demo import readings
from apps.tax import story as tax

RESIDENT = f"{energy.CONTRACT}.m101"  # the name that the import gives the first household
PERSON = {"name": "Samira de Vries", "email": "samira.devries@roquefort.example",
          "street": "13 rue du Moulin", "postcode": "12250", "city": "Roquefort", "country": "FR"}
CUSTOMER, SHOPS = "galet.m12", ("galet.m1", "galet.m2")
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


def write_list(path: Path, text: str, only: Collection[str]) -> None:
    """Writes a people list with the resident's details. `only`, if not empty, selects parties."""
    delimiter = text[len("party")]
    rows = [row | PERSON if row["party"] == RESIDENT else row
            for row in csv.DictReader(text.splitlines(), delimiter=delimiter)
            if not only or row["party"] in only]
    rows = [row | {"language": "fr"} if row["party"] == tax.OFFICE else row for row in rows]
    columns = dict.fromkeys(column for row in (*rows, PERSON) for column in row)
    with path.open("w", encoding="utf-8", newline="") as file:
        writer = csv.DictWriter(file, list(columns), delimiter=delimiter)
        writer.writeheader()
        writer.writerows(rows)


def use_files(story: Story, application: str, replaced: str, only: Collection[str] = ()) -> None:
    """Continues with a copy of another story's files, in which the resident replaces a party."""
    story.files = story.folder / "settings" / application
    story.files.mkdir(parents=True)
    for source in (ROOT / "apps" / application / "demo").glob("*.*"):
        text = re.sub(rf"{re.escape(replaced)}\b", RESIDENT, source.read_text(encoding="utf-8"))
        for old, new in RENAMED.items():
            text = text.replace(old, new)
        if source.suffix == ".csv" and text.startswith("party"):
            write_list(story.files / source.name, text, only)
        else:
            (story.files / source.name).write_text(text, encoding="utf-8")


def bill_energy(story: Story, zone: ZoneInfo) -> None:
    story.files = ROOT / "apps/energy/demo"
    path = story.folder / "readings.csv"
    readings.generate(path, zone, consumers=2, producers=1)
    source: list[str | Path] = [path, f"--zone={zone}"]
    survey = readings.survey(story.cli, source, quiet=True)
    month = datetime.fromtimestamp(survey.starts[0], zone).date()
    story.register(energy.MANAGER)
    story.deploy("community", effective=month)
    community = energy.Community(story, survey, story.folder / "documents")
    community.members["c01"][1].update(PERSON)
    community.admit()
    story.step(f"Import generated readings of {month:%Y-%m}")
    story.run("community", "import", "readings", *source, "--contract", energy.CONTRACT, "--as",
              energy.MANAGER,
              "--points", community.people, party=energy.MANAGER)
    [[invoice]] = [bill["bought"] for bill in community.bill(month) if bill["party"] == RESIDENT]
    story.facts["invoice"] = {"month": month, "due": invoice["due"],
                              "amount": f"{Decimal(invoice['gross_cents']) / 100:.2f} EUR"}


def send_hours(story: Story) -> None:
    use_files(story, "care", care.MOTHER)
    story.register(care.OFFICE, care.CITY, care.COURT, care.PAYER, care.OFFICER, care.ELS,
                   care.LINDE)
    care.set_up_office(story)
    care.attest_parents(story, mother=RESIDENT)
    story.step("Approve two agreements; the day care sends last month's hours")
    care.agree(story, RESIDENT, care.NOOR, care.ELS, "Après l’école")
    day_care = care.agree(story, RESIDENT, care.NOOR, care.LINDE, "Samedis")
    sheet = care.hand_over(story, care.LINDE, day_care, -1, {6})
    hours = sum(line["minutes"] for line in sheet["lines"]) // 60
    rate = Decimal(care.TERMS[care.LINDE][1].split()[0])
    story.facts["timesheet"] = {"child": care.NOOR, "agreement": day_care, "month": sheet["since"],
                                "hours": hours, "amount": f"{hours * rate} EUR"}


def assess_tax(story: Story) -> None:
    use_files(story, "tax", tax.TAXPAYER)
    tax.assess(story, f"--same-person={RESIDENT}")
    story.facts["tax"] = {"id": "TF-1001", "amount": "620.00 EUR"}


def fill_wallet(story: Story) -> None:
    use_files(story, "currency", CUSTOMER,
              only=(currency.BOARD, currency.AUDITOR, RESIDENT, *SHOPS))
    currency.trade(story, *currency.admit_members(story, registered=[RESIDENT]))
    story.facts["wallet"] = {"amount": "84.00 GAL"}


def invite(story: Story) -> None:
    story.invite("resident", RESIDENT,
                 hint=f"{PERSON['name']} approves her child's hours, and sees what she has to pay")
    story.invite("caregiver", care.ELS, hint="Els sends a month's hours for Samira to approve")
    story.invite("care officer", care.OFFICER, hint="enters a paper claim on Noor's page")
    story.invite("second officer", care.CITY_OFFICER, hint="confirms that claim")
    story.invite("payer", care.PAYER, hint="pays the approved claims, and books the statement")
    story.invite("tax office", tax.OFFICE,
                 hint="assesses a tax, and answers Samira's objection")
    story.invite("controller", tax.CONTROLLER, hint="co-signs relief that the tax office grants")
    story.invite("treasurer", energy.MANAGER, hint="collects the energy invoices")
    story.invite("shop", SHOPS[0], hint="shows a payment code at the till, and refunds a purchase")
    story.invite("board", currency.BOARD, hint="admits a newcomer to the currency, and invites her")


def set_up(story: Story) -> None:
    story.zone_override = story.zone_override or energy.ZONE  # also for the Dutch care settings
    story.found(story.zone_override, managers=[energy.MANAGER, care.OFFICE, care.CITY, care.PAYER],
                invitations=[energy.CONTRACT, currency.INVITATIONS, tax.INVITATIONS])
    story.brand("city", "Ville de Roquefort", "#0055a4", "1 place de la Mairie, 12250 Roquefort",
                institution_iban=tax.IBAN)
    story.facts["resident"] = {"party": RESIDENT, "name": PERSON["name"], "email": PERSON["email"]}
    story.facts["contracts"] = {"energy": energy.CONTRACT, "care": care.CARE,
                                "mandates": care.MANDATES, "tax": tax.CONTRACT,
                                "currency": currency.CONTRACT}
    bill_energy(story, ZoneInfo(story.zone_override))
    story.register(RESIDENT)
    fill_wallet(story)
    send_hours(story)
    assess_tax(story)
    invite(story)


if __name__ == "__main__":
    main(set_up, __doc__)
