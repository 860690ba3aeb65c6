"""The manager's spreadsheet of members, which she keeps as the guide "Correct a mistake" says."""
import csv
import io
from datetime import date

import play_bank
from energy import facts, payers
from energy.facts import ROOFS, days
from energy.model import SUPPLIER

COLUMNS = ["Member number", "Name", "Street", "Postcode", "City", "Country", "VAT number", "Note",
           "IBAN", "Mandate", "Mandate date", "Creditor ID", "Meter", "Price", "Since"]
DATED_COLUMNS = ["Last day", "Price since", "Consumer price", "Opening balance", "Opening day"]


def meter_id(number):
    return f"AT00999900000{number:020}"


def euros(cents):
    return f"{cents / 100:.2f}"


def per_kwh(price):
    return f"{price / 10**5:.5f}"


def value_on(history, month):
    return history[max(since for since in history if since <= month)]


def person(world, party, today, listed):
    """`listed` replaces an account or mandate that the bank has barred."""
    dead = payers.has_died(world, party, today)
    row = {"Member number": party, "Name": f"Name {party}", "Postcode": 4999, "City": "Au",
           "Street": f"Feldweg {1 + len(world.all(facts.NewAccount, member=party))}",
           "Country": "AT", "VAT number": "ATU12345675", "Note": "Steuerfrei",
           "IBAN": listed(payers.iban(party, payers.HEIRS) if dead else
                          payers.account_on(world, party, today))}
    if party == payers.ORGANISER:
        row["Creditor ID"] = play_bank.CREDITOR
    elif party not in (*payers.ROLES, *facts.PAY_BY_TRANSFER) and not dead:
        row |= {"Mandate": listed(f"M-{party}"), "Mandate date": "2026-12-01"}
    return row


class MemberList:
    def __init__(self, listed):
        self.listed = listed
        self.prices = {}       # by (member, number): the listed prices by their first day
        self.last_listed = {}  # by member: one of her rows

    def holdings(self, world):
        """Whoever turns out to have never taken part keeps a row without days."""
        rows = world.holdings()
        self.last_listed |= {row.member: row for row in rows}
        for member in self.last_listed.keys() - {row.member for row in rows}:
            first = self.last_listed[member].since or world.setting.start
            rows.append(self.last_listed[member]._replace(since=first, until=first))
        return sorted(rows, key=lambda row: (row.member, row.since or date.min, row.number))

    def enter_next_prices(self, world, rows, months):
        """A row holds one price, so each import corrects a meter's earliest wrong month.
        Returns whether there was one."""
        changed = False
        for key in {row[:3] for row in rows}:
            site, history = key[2], self.prices[key[:2]]
            first = min(row.since or date.min for row in rows if row[:3] == key).replace(day=1)
            wrong = [m for m in months
                     if m >= first and value_on(history, m) != world.tariff(site, m)]
            if wrong:
                kept = {since: price for since, price in history.items() if since < wrong[0]}
                self.prices[key[:2]] = kept | {wrong[0]: world.tariff(site, wrong[0])}
                changed = True
        return changed

    def versions(self, world, today, months, dated):
        """The files to import in turn. `months` are those whose prices can be changed."""
        rows = self.holdings(world)
        for row in rows:
            first = world.tariff(row.site, row.since or date.min) if row.site in ROOFS else None
            self.prices.setdefault(row[:2], {date.min: first})
        yield self.text(world, rows, today, dated)
        while dated and self.enter_next_prices(world, rows, months):
            yield self.text(world, rows, today, dated)

    def text(self, world, rows, today, dated):
        out = io.StringIO()
        table = csv.DictWriter(out, COLUMNS + DATED_COLUMNS * dated, delimiter=";",
                               extrasaction="ignore")
        table.writeheader()
        for role in payers.ORGANISER, SUPPLIER, payers.TAX_OFFICE:
            table.writerow(person(world, role, today, self.listed))
        for row in rows:
            since, price = max(self.prices[row[:2]].items())
            table.writerow(person(world, row.member, today, self.listed) | {
                "Meter": meter_id(row.number), "Since": row.since,
                "Last day": row.until and row.until - days(1),
                "Price" if row.site in ROOFS else "Consumer price": price and per_kwh(price),
                "Price since": None if since == date.min else since,
                "Opening balance": euros(world.opening(row.member)),
                "Opening day": world.setting.start})
        return out.getvalue()
