#!/usr/bin/env python3
"""Writes an invented caseload with Dutch headings, as an office's system would export it.

    caseload.py caseload.csv --day 2027-03-15

Budgets run for a year from six months before that day's month. What they have spent is paid through
the end of the third month before it, so the two months before that day can still be claimed.
Client 1001 has budget B1001 and agreement Z1001-1 with caregiver 5001, and so on.
"""
import argparse
import csv
import datetime
import random
from pathlib import Path

Row = dict[str, str]

HEADINGS = (
    "Cliëntnummer", "Naam cliënt", "Adres cliënt", "Postcode cliënt", "Woonplaats cliënt",
    "Nummer vertegenwoordiger", "Naam vertegenwoordiger", "Adres vertegenwoordiger",
    "Postcode vertegenwoordiger", "Woonplaats vertegenwoordiger", "Relatie",
    "Vertegenwoordiger tot en met",
    "Budgetnummer", "Wet", "Ingangsdatum budget", "Einddatum budget", "Budgetbedrag (€)",
    "Al besteed (€)", "Betaald tot en met",
    "Overeenkomstnummer", "Zorgverlenernummer", "Naam zorgverlener", "Adres zorgverlener",
    "Postcode zorgverlener", "Woonplaats zorgverlener", "IBAN", "E-mail zorgverlener",
    "Soort zorgverlener", "Uurtarief (€)", "Zorgfuncties", "Uren per maand",
    "Ingangsdatum overeenkomst", "Einddatum overeenkomst", "Bijstorting")
FIRST_NAMES = ("Noor", "Daan", "Femke", "Joost", "Samira", "Jeroen", "Leila", "Bram", "Els", "Zoë",
               "Mehmet", "Anouk", "Ruben", "Inès", "Thijs", "Marit", "Yusuf")
LAST_NAMES = ("de Vries", "Visser", "Smit", "Mulder", "Amrani", "Bakker", "Jansen", "van Dijk",
              "Öztürk", "de Boer", "Kok", "van 't Hof", "Peters", "Hendriks", "Dekker", "Bos",
              "Vos", "Meijer", "Willems")
AGENCIES = ("Zorggroep De Linde", "Thuiszorg De Brug", "Buurtteam Oost", "Begeleiding Het Anker")
RELATIONS = ("ouder", "bewindvoerder", "curator", "mentor")
MONTHS_PAID = 4


def month(day: datetime.date, later: int) -> datetime.date:
    """The first day of the month so many months after that of the day."""
    year, index = divmod(day.year * 12 + day.month - 1 + later, 12)
    return datetime.date(year, index + 1, 1)


def first_day(day: datetime.date, later: int) -> str:
    return month(day, later).strftime("%d-%m-%Y")


def last_day(day: datetime.date, later: int) -> str:
    return (month(day, later + 1) - datetime.timedelta(days=1)).strftime("%d-%m-%Y")


def euros(cents: int) -> str:
    return f"{cents // 100:,}".replace(",", ".") + f",{cents % 100:02}"


def iban(number: int) -> str:
    """An account at a bank that does not exist."""
    account = f"TEST{number:010}"
    digits = "".join(str(int(sign, 36)) for sign in account + "NL00")
    return f"NL{98 - int(digits) % 97:02}{account}"


def person(role: str, number: int) -> Row:
    name = f"{FIRST_NAMES[number % len(FIRST_NAMES)]} {LAST_NAMES[number % len(LAST_NAMES)]}"
    return {f"Naam {role}": name, f"Adres {role}": f"Voorbeeldstraat {number}",
            f"Postcode {role}": "1234 AB", f"Woonplaats {role}": "Rijnstad"}


def representative(day: datetime.date, number: int, relation: str) -> Row:
    return {"Nummer vertegenwoordiger": str(number), **person("vertegenwoordiger", number),
            "Relatie": relation, "Vertegenwoordiger tot en met": last_day(day, 36)}


def agreement(day: datetime.date, index: int, formal: bool, cents: int, hours: int) -> Row:
    """An informal caregiver works for one client, and an agency for many."""
    number = 4001 + index % len(AGENCIES) if formal else 5001 + index
    caregiver = person("zorgverlener", number)
    if formal:
        caregiver["Naam zorgverlener"] = AGENCIES[index % len(AGENCIES)]
    return {"Overeenkomstnummer": f"Z{1001 + index}-{2 if formal else 1}",
            "Zorgverlenernummer": str(number), **caregiver, "IBAN": iban(number),
            "E-mail zorgverlener": f"z{number}@zorg.example",
            "Soort zorgverlener": "formeel" if formal else "informeel",
            "Uurtarief (€)": euros(cents),
            "Zorgfuncties": "begeleiding, verpleging" if formal else "begeleiding",
            "Uren per maand": str(hours), "Ingangsdatum overeenkomst": first_day(day, -6),
            "Bijstorting": "nee"}


def client_rows(day: datetime.date, index: int, law: str) -> list[Row]:
    """Every third client also has an agency, and every fifth a representative."""
    choose = random.Random(index)
    terms = [(False, choose.randrange(1800, 2050, 50), choose.randrange(20, 61, 5))]
    if index % 3 == 2:
        terms.append((True, choose.randrange(4200, 5600, 100), choose.randrange(8, 21, 4)))
    monthly = sum(cents * hours for _, cents, hours in terms)
    number = 1001 + index
    rows = [agreement(day, index, *one) for one in terms]
    rows[0] |= {"Cliëntnummer": str(number), **person("cliënt", number),
                "Budgetnummer": f"B{number}", "Wet": law,
                "Ingangsdatum budget": first_day(day, -6), "Einddatum budget": last_day(day, 5),
                "Budgetbedrag (€)": euros(12 * monthly),
                "Al besteed (€)": euros(MONTHS_PAID * monthly * choose.randrange(70, 101) // 100),
                "Betaald tot en met": last_day(day, MONTHS_PAID - 7)}
    if index % 5 == 4:
        relation = RELATIONS[index // 5 % len(RELATIONS)]
        rows[0] |= representative(day, 3001 + 2 * index, relation)
        if relation == "ouder":
            rows.append(representative(day, 3002 + 2 * index, relation))
    return [{"Cliëntnummer": str(number)} | row for row in rows]


def caseload(day: datetime.date, clients: int = 200, law: str = "Wlz") -> list[Row]:
    return [row for index in range(clients) for row in client_rows(day, index, law)]


def write(path: str | Path, rows: list[Row]) -> None:
    """Further headings in the rows become further columns."""
    headings = dict.fromkeys([*HEADINGS, *(heading for row in rows for heading in row)])
    with open(path, "w", encoding="utf-8-sig", newline="") as file:
        writer = csv.DictWriter(file, list(headings), delimiter=";")
        writer.writeheader()
        writer.writerows(rows)


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__,
                                     formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("file")
    parser.add_argument("--day", type=datetime.date.fromisoformat, default=datetime.date.today(),
                        help="the day of the import; default: today")
    parser.add_argument("--clients", type=int, default=200)
    parser.add_argument("--law", choices=("Wlz", "Wmo", "Jw", "Zvw"), default="Wlz")
    parser.add_argument("--died", metavar="NUMBER", help="a client who died on last month's 20th")
    args = parser.parse_args()
    rows = caseload(args.day, args.clients, args.law)
    for row in rows:
        if row["Cliëntnummer"] == args.died:
            row["Overlijdensdatum"] = month(args.day, -1).strftime("20-%m-%Y")
    write(args.file, rows)


if __name__ == "__main__":
    main()
