"""Invented names, addresses and bank accounts for the meters of both energy demos."""
import csv
from collections.abc import Sequence
from datetime import date
from pathlib import Path

Row = dict[str, str]

# The lengths are coprime, so 17 * 19 households get different names.
FIRST_NAMES = """Léa Noor Hugo Camille Yanis Inès Louis Fatou Jules Manon Karim Chloé Paul Sofia
    Émile Zoé Mathis""".split()
LAST_NAMES = """Martin Haddad Fabre Roux Benali Vidal Garcia Diallo Bonnet Costes Mercier Nguyen
    Maurel Pereira Blanc Vernhet Girard Laurent Arnal""".split()
STREETS = ["rue Haute", "chemin des Vignes", "place du Marché", "rue du Moulin", "allée des Buis",
           "route de Millau", "rue des Caves"]
ROOFS = ["Ferme", "Atelier", "Fromagerie", "Garage", "Scierie", "Auberge"]
CREDITOR_ID = "FR72ZZZ123456"
SIGNED = f"{date.today().year - 1}-01-15"  # a mandate lapses after 36 months without a debit


def iban(number: int) -> str:
    """An account at a bank that does not exist, with valid RIB and ISO 13616 check digits."""
    account = f"{number:021d}{97 - number * 100 % 97:02d}"
    return f"FR{98 - int(account + '152700') % 97:02d}{account}"  # 1527 is FR


def person(number: int, name: str) -> Row:
    return {"name": name, "street": f"{number % 89 + 1} {STREETS[number % len(STREETS)]}",
            "postcode": "12250", "city": "Roquefort", "country": "FR",
            "email": f"contact{number}@roquefort.example", "iban": iban(number),
            "mandate": f"ROQ-{number:04d}", "signed": SIGNED}


def business(number: int, name: str) -> Row:
    vat_key = (12 + 3 * number) % 97
    return {**person(number, name), "register": f"{number:09d}",
            "vat": f"FR{vat_key:02d}{number:09d}"}


def roles() -> dict[str, Row]:
    """The parties of the contract's header."""
    return {"organiser": {**business(1, "Soleil de Roquefort"), "creditor": CREDITOR_ID},
            "supplier": business(2, "Énergie du Causse"),
            "tax_office": person(3, "Service des impôts")}


def members(points: Sequence[str]) -> dict[str, tuple[int, Row]]:
    """The member number and details for each point: c... consumes, and p... produces.

    The numbers have equal lengths, so that parties sort as their points do. That order decides
    who gets the last mWh of a quarter-hour."""
    found = {}
    for index, point in enumerate(points):
        number, family = 101 + index, LAST_NAMES[index % len(LAST_NAMES)]
        if point.startswith("p"):
            row = business(number, f"{ROOFS[index % len(ROOFS)]} {family}")
            row["note"] = "TVA non applicable, art. 293 B du CGI"
        else:
            row = person(number, f"{FIRST_NAMES[index % len(FIRST_NAMES)]} {family}")
        found[point] = number, row
    return found


def write(path: str | Path, rows: Sequence[Row]) -> None:
    headings = list(dict.fromkeys(heading for row in rows for heading in row))
    with open(path, "w", encoding="utf-8", newline="") as file:
        writer = csv.DictWriter(file, headings)
        writer.writeheader()
        writer.writerows(rows)
