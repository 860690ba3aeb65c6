"""The manager's spreadsheet of members, which she keeps as the guide "Correct a mistake" says."""
import collections
import csv
import io
from datetime import date

import play_bank
from energy import facts, model, payers, sharing
from energy.facts import ROOFS, days
from energy.names import SUPPLIER, meter_id

COLUMNS = ["Member number", "Name", "Street", "Postcode", "City", "Country", "VAT number", "Note",
           "IBAN", "Mandate", "Mandate date", "Creditor ID", "Meter", "Price", "Since"]
TIME_PRICE_COLUMNS = ["Schedule", "Markup", "Lowest price", "Highest price"]
DATED_COLUMNS = ["Last day", "Price since", "Consumer price", "Opening balance", "Opening day",
                 *TIME_PRICE_COLUMNS, "VAT rate", "VAT exemption", "Excise", "Tax since", "Share",
                 "Rank", "Rounds", "Key since", "Invoice prefix", "First number"]

# What `Price since` and `Tax since` date.
Values = collections.namedtuple("Values", "price rate exemption excise", defaults=[None] * 3)


def euros(cents):
    return f"{cents / 100:.2f}"


def per_kwh(price):
    return f"{price / 10**5:.5f}"


def time_price_cells(price):
    if not model.is_by_time(price):
        return [""] * len(TIME_PRICE_COLUMNS)
    return [price.schedule, *("" if amount is None else per_kwh(amount)
                              for amount in (price.markup, price.lowest, price.highest))]


def value_on(history, month):
    return history[max(since for since in history if since <= month)]


def in_effect(values, world, site, month):
    """Consumer prices count only while the community sells, and excise only while it does not."""
    if world.producers_sell(month):
        return values if site in ROOFS else Values(None)
    return values._replace(excise=None)


def wanted_values(world, site, month):
    taxes = (world.roof_tax(site, name, month) for name in Values._fields[1:])
    values = Values(world.tariff(site, month), *(taxes if site in ROOFS else ()))
    if values.rate:  # the import refuses a reason for an exemption beside VAT
        values = values._replace(exemption=None)
    return in_effect(values, world, site, month)


def fixed_price(price):
    """A producer with a schedule keeps one."""
    return model.FIRST_TARIFF if model.is_by_time(price) else price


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
        self.values = {}       # by (member, number): the listed values by their first day
        self.doubted = {}      # likewise: the month from which she lists them again
        self.keys = {date.min: sharing.DEFAULT_KEY}
        self.key_days = set()  # on which a recorded key may begin
        self.last_listed = {}  # by member: one of her rows

    def holdings(self, world):
        """Whoever turns out to have never taken part keeps a row without days."""
        rows = list(world.holdings())
        self.last_listed |= {row.member: row for row in rows}
        for member in self.last_listed.keys() - {row.member for row in rows}:
            first = self.last_listed[member].since or world.setting.start
            rows.append(self.last_listed[member]._replace(since=first, until=first))
        return sorted(rows, key=lambda row: (row.member, row.since or date.min, row.number))

    def doubt_values(self, month):
        """After a change of the seller or of the producers' VAT, on which the cells depend."""
        self.doubted = {key: min(self.doubted.get(key, month), month) for key in self.values}

    def enter_next_values(self, world, rows, months):
        """A row holds one day's values, so each import corrects a meter's earliest wrong month.
        Returns whether there was one."""
        changed = False
        for key in {row[:3] for row in rows}:
            site, history = key[2], self.values[key[:2]]
            first = min(row.since or world.setting.start for row in rows if row[:3] == key)
            doubted = self.doubted.pop(key[:2], date.max)
            wrong = [m for m in months if m >= world.setting.period_of(first) and (
                m >= doubted or in_effect(value_on(history, m), world, site, m)
                != wanted_values(world, site, m))]
            if wrong:
                kept = {since: values for since, values in history.items() if since < wrong[0]}
                self.values[key[:2]] = kept | {wrong[0]: wanted_values(world, site, wrong[0])}
                changed = True
        return changed

    def enter_next_key(self, world, first):
        """Likewise from the day `first` on; a new tenant or meter needs a new key too. Returns the
        options of the import, or None if no key is wrong."""
        changes = {first, *self.keys, *(fact.since for fact in world.all(facts.Key)),
                   *(day for row in world.holdings() for day in row[3:] if day)}
        day = min((day for day in changes
                   if day >= first and value_on(self.keys, day) != world.key(day)), default=None)
        if day is None:
            return None
        self.keys = {since: key for since, key in self.keys.items() if since < day}
        if world.key(day) != value_on(self.keys, day):
            self.keys[day] = world.key(day)
            self.key_days.add(day)
            return []
        withdrawn = sorted(since for since in self.key_days if since >= day)
        self.key_days.difference_update(withdrawn)
        return [f"--withdraw-key={since}" for since in withdrawn]

    def admissions(self, world, today):
        """The file with today's people and meters, and the values that it had."""
        rows = self.holdings(world)
        members = {member for member, _ in self.values}
        # A meter that takes over days of another must date its price.
        price_days = {row[:2]: (row.since or world.setting.start).replace(day=1) for row in rows
                      if row[:2] not in self.values and row.member in members}
        for row in rows:
            first = wanted_values(world, row.site, row.since or date.min)
            self.values.setdefault(row[:2], {date.min: Values(
                fixed_price(first.price) if row.site in ROOFS else None, first.rate)})
        return self.text(world, rows, today, price_days)

    def corrections(self, world, today, months):
        """The files to import next, with their options. `months` are those that can be changed."""
        rows = self.holdings(world)
        while months:
            changed = self.enter_next_values(world, rows, months)
            options = self.enter_next_key(world, months[0])
            if not changed and options is None:
                break
            yield self.text(world, rows, today, {}), options or []

    def meter_cells(self, row):
        since, values = max(self.values[row[:2]].items())
        cells = {"Meter": meter_id(row.number), "Since": row.since,
                 "Last day": row.until and row.until - days(1),
                 "Price since": None if since == date.min else since,
                 **dict(zip(TIME_PRICE_COLUMNS, time_price_cells(values.price)))}
        if row.site in ROOFS:
            return cells | {"Price": per_kwh(fixed_price(values.price)), "VAT rate": values.rate,
                            "VAT exemption": values.exemption, "Tax since": cells["Price since"],
                            "Excise": values.excise and per_kwh(values.excise)}
        if values.price and not model.is_by_time(values.price):
            cells["Consumer price"] = per_kwh(values.price)
        since, key = max(self.keys.items())
        share, rank = next((part[1:] for part in key.parts if part[0][:2] == row[:2]), (None, None))
        return cells | {"Share": share and f"{share / 10**4:.4f} %", "Rank": rank,
                        "Rounds": key.rounds, "Key since": None if since == date.min else since}

    def text(self, world, rows, today, price_days):
        out = io.StringIO()
        table = csv.DictWriter(out, COLUMNS + DATED_COLUMNS, delimiter=";",
                               extrasaction="ignore")
        table.writeheader()
        for role in payers.ORGANISER, SUPPLIER, payers.TAX_OFFICE:
            table.writerow(person(world, role, today, self.listed))
        for row in rows:
            cells = person(world, row.member, today, self.listed) | self.meter_cells(row) | {
                "Opening balance": euros(world.opening(row.member)),
                "Opening day": world.setting.start}
            cells["Price since"] = cells["Price since"] or price_days.get(row[:2])
            if row.site == facts.BARN and world.setting.seller == "producers":
                cells["Invoice prefix"], cells["First number"] = facts.OWN_SERIES[1:]
            table.writerow(cells)
        return out.getvalue()
