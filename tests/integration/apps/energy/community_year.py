"""A year of a solar community, by the command alone: meter files, bills, bank files, reminders.

Members come, one leaves, a meter is exchanged, a price changes, a billed month is corrected, and a
debtor's direct debits come back. Readings are generated; with --data real, those from 4 October to
17 December 2022 are a real community's. The clocks of nodes and command go through that
year. What the ledger must say is computed here, in integers, from the readings alone.

Without --year: three months, of which only the days on which something happens.
"""
import argparse
import csv
import datetime
import os
import random
import time
import zoneinfo
from collections import Counter, defaultdict
from typing import Any

import community_data
import harness
import play_bank
import wall_clock
from harness import check, equal, wait_for

Day = datetime.date
Readings = dict[int, dict[str, int]]  # by the start of a quarter-hour and by point: mWh

ZONE = zoneinfo.ZoneInfo("Europe/Vienna")
ONE_DAY = datetime.timedelta(days=1)
CONTRACT, GRID = "solar.roquefort", "enedis"
ORGANISER, SUPPLIER, TAX_OFFICE = "pmo.roquefort", "supplier.surplus", "tax.office"
FIRST = Day(2022, 10, 4)
FEE, SURPLUS, BANK_FEE = 500, 6000, 300  # prices in 0.00001 EUR/kWh; cents

JOINERS = {"c11": Day(2022, 10, 8), "p03": Day(2022, 10, 21), "c20": Day(2022, 11, 24)}
LEAVER, LAST_DAY = "c03", Day(2022, 11, 15)
EXCHANGED, EXCHANGE = "c02", datetime.datetime(2022, 11, 10, 11, tzinfo=ZONE)
REPRICED, ANNOUNCED, NEW_PRICE = "p02", Day(2022, 11, 10), 19000
FORGOTTEN, MISREAD, WRONG_DAY, CORRECTED = "c04", "c01", Day(2022, 10, 30), Day(2022, 11, 25)
DEBTOR, DEBT_PAID = "c16", Day(2023, 1, 2)  # owes more than smallest_debt, with either readings
FEW_DAYS = [Day(2022, 10, 7), Day(2022, 10, 8), WRONG_DAY, EXCHANGE.date(), LAST_DAY,
            LAST_DAY + ONE_DAY, Day(2022, 11, 24), Day(2022, 12, 17), Day(2022, 12, 18)]


def midnight(day: Day) -> int:
    return int(datetime.datetime.combine(day, datetime.time(), ZONE).timestamp())


def month_before(day: Day) -> Day:
    return (day.replace(day=1) - ONE_DAY).replace(day=1)


def euros(cents: int) -> str:
    return f"{'-' if cents < 0 else ''}{abs(cents) // 100}.{abs(cents) % 100:02d} EUR"


def cents_of(amount: str) -> int:
    return int(amount.removesuffix(" EUR").replace(".", ""))


def same(got: Any, want: Any, what: str) -> None:
    """As check, but silent while it holds: a year asks thousands of times."""
    if got != want:
        raise AssertionError(f"{what}: {got} instead of {want}")


class Meters:
    """The grid operator: what its meters read, and its files."""

    def __init__(self, folder: str, real: bool) -> None:
        self.folder = folder
        self.real: dict[Day, Readings] = defaultdict(dict)
        self.since = {} if real else dict.fromkeys(community_data.POINTS, FIRST) | JOINERS
        for start, values in community_data.read_wide(harness.real_readings()) if real else ():
            day = datetime.datetime.fromtimestamp(start, ZONE).date()
            self.real[day][start] = values
            self.since = dict.fromkeys(values, day) | self.since
        self.points = os.path.join(folder, "points.csv")
        with open(self.points, "w", encoding="utf-8") as f:
            f.writelines(f"{self.id(point, 0)},{point}\n" for point in self.since)
            f.write(f"{self.id(EXCHANGED, int(EXCHANGE.timestamp()))},{EXCHANGED}\n")

    @staticmethod
    def id(point: str, start: int) -> str:
        new = point == EXCHANGED and start >= EXCHANGE.timestamp()
        return f"AT0099990123400000000000000{new:d}{point[0] == 'p':d}{int(point[1:]):04d}"

    def read(self, day: Day) -> Readings:
        if day in self.real:
            return self.real[day]
        rng = random.Random(day.toordinal())
        light = 16 + 16 * min(abs((day - Day(2022, 12, 21)).days), 182) // 182  # quarter-hours
        return {start: {p: rng.randrange(20_000, 300_000) if p[0] == "c" else
                        max(0, light - abs(i - 48)) * rng.randrange(60_000)
                        for p, since in self.since.items() if since <= day}
                for i, start in enumerate(range(midnight(day), midnight(day + ONE_DAY), 900))}

    def write(self, readings: Readings) -> str:
        path = os.path.join(self.folder, "readings.csv")
        with open(path, "w", encoding="utf-8") as f:
            f.write("Start;Meter;Energy (kWh)\n")
            for start, values in readings.items():
                when = datetime.datetime.fromtimestamp(start, ZONE).isoformat()
                f.writelines(f"{when};{self.id(p, start)};{mwh // 10**6},{mwh % 10**6:06d}\n"
                             for p, mwh in values.items())
        return path


class Books:
    """The same community, kept without a ledger."""

    def __init__(self) -> None:
        self.days: dict[Day, Counter[tuple[str, str]]] = {}  # mWh by seller and buyer
        self.used: dict[Day, Counter[str]] = {}
        self.billed: dict[Day, Counter[str]] = defaultdict(Counter)  # by month: cents by account
        self.bought: dict[Day, Counter[str]] = {}
        self.wallet: Counter[str] = Counter()
        self.vat = self.at_bank = self.under_way = 0

    @staticmethod
    def price(producer: str, month: Day) -> int:
        later = producer == REPRICED and month > ANNOUNCED
        return NEW_PRICE if later else 10000 + 1000 * int(producer[1:])

    def share(self, day: Day, readings: Readings) -> None:
        sales: Counter[tuple[str, str]] = Counter()
        self.days[day], self.used[day] = sales, Counter()
        for values in readings.values():
            used = sorted(p for p in values if p[0] == "c" and (p != LEAVER or day <= LAST_DAY))
            made = sorted(p for p in values if p[0] == "p")
            wanted, offered = [values[p] for p in used], [values[p] for p in made]
            local = min(sum(wanted), sum(offered))
            lacks = community_data.largest_remainder(local, wanted)
            self.used[day].update(dict(zip(used, wanted)))
            for seller, sold in zip(made, community_data.largest_remainder(local, offered)):
                sales[seller, SUPPLIER] += values[seller] - sold
                for i, part in enumerate(community_data.largest_remainder(sold, lacks) if sold
                                         else []):
                    lacks[i] -= part
                    sales[seller, used[i]] += part

    def of_month(self, by_day: dict[Day, Counter[Any]], month: Day) -> Counter[Any]:
        return sum((v for day, v in by_day.items() if day.replace(day=1) == month), Counter())

    def close(self, month: Day) -> None:
        def cost(mwh: int, price: int) -> int:
            return (mwh * price + 5 * 10**8) // 10**9

        moves: Counter[str] = Counter()
        self.bought[month] = Counter()
        for (seller, buyer), mwh in self.of_month(self.days, month).items():
            if buyer == SUPPLIER:
                net, fee, tax = cost(mwh, SURPLUS), 0, 0
            else:
                net, fee = cost(mwh, self.price(seller, month)), cost(mwh, FEE)
                tax = ((net + fee) * 20 + 50) // 100
            moves.update({seller: net, ORGANISER: fee, "vat": tax, buyer: -net - fee - tax})
            self.bought[month][buyer] += net + fee + tax
        before, self.billed[month] = self.billed[month], moves.copy()
        moves.subtract(before)
        self.vat += moves.pop("vat")
        self.wallet.update(moves)

    def families(self) -> dict[str, int]:
        local = sum(mwh for sales in self.days.values() for (_, buyer), mwh in sales.items()
                    if buyer != SUPPLIER)
        return {"wallet": sum(self.wallet.values()), "vat_due": self.vat, "origin": local,
                "at_bank": self.at_bank, "under_way": self.under_way}


class Year:
    """What the manager does, day by day."""

    def __init__(self, bench: harness.Bench, days: list[Day], meters: Meters) -> None:
        self.bench, self.days, self.meters, self.books = bench, days, meters, Books()
        self.people = os.path.join(bench.folder, "people.csv")
        self.ibans = play_bank.write_people(self.people, ORGANISER,
                                            [*sorted(meters.since), SUPPLIER, TAX_OFFICE])
        self.add_addresses()
        self.bank = play_bank.Bank(self.ibans[ORGANISER], style="at")
        self.coming: list[tuple[str, int]] = []  # on the next statement: whose wallet, cents
        self.numbers: dict[str, set[int]] = defaultdict(set)
        self.seen: Counter[str] = Counter()

    def add_addresses(self) -> None:
        with open(self.people, encoding="utf-8", newline="") as f:
            head, *rows = csv.reader(f)
        with open(self.people, "w", encoding="utf-8", newline="") as f:
            csv.writer(f).writerows([[*head, "address", "country", "vat", "note"]] + [
                [*row, f"Dorfstrasse {n}, 1234 Beispiel", "AT", f"ATU{n:08d}", "Example"]
                for n, row in enumerate(rows, 1)])

    def submit(self, event: str, **arguments: object) -> None:
        self.bench.run("submit", CONTRACT, event, "--as", ORGANISER,
                       *(f"--arg={name}={value}" for name, value in arguments.items()))

    def reach(self, today: Day) -> None:
        """A leader stamps by the clocks that the others told it last, so the ledger's day follows
        theirs by a heartbeat. To close the running month is refused, and the answer has the day."""
        wait_for(lambda: self.bench.json("submit", CONTRACT, "close", "--as", ORGANISER,
                                         f"--arg=period={today.replace(day=1)}", code=1)["time"],
                 f"the ledger has reached {today}", lambda now: now.startswith(str(today)), 60)

    def admit(self, today: Day) -> None:
        """The list of members grows, and is read again."""
        path = os.path.join(self.bench.folder, "members.csv")
        with open(path, "w", encoding="utf-8") as f:
            f.write("meter;price;since\n")
            for point, since in self.meters.since.items():
                price = self.books.price(point, today + datetime.timedelta(days=31)
                                         if today >= ANNOUNCED else today)
                if since <= today:
                    f.write(f"{point};{f'0.{price}' if point[0] == 'p' else ''};{since}\n")
        done = self.bench.json("community", "import", "members", CONTRACT, path)
        same(done["admitted"], sum(since == today for since in self.meters.since.values())
             + (today == ANNOUNCED), "changes in the list of members")

    def load(self, day: Day, readings: Readings, *options: str) -> dict[str, Any]:
        report: dict[str, Any] = self.bench.lines(
            "community", "import", "readings", CONTRACT, self.meters.write(readings),
            "--points", self.meters.points, "--as", GRID, *options,
            profile=self.bench.role(GRID))[-1]
        self.books.share(day, readings)
        return report

    def read(self, day: Day) -> None:
        readings, options = self.meters.read(day), []
        if day == WRONG_DAY:
            readings = {start: {p: mwh * (3 if p == MISREAD else 1) for p, mwh in values.items()
                                if p != FORGOTTEN} for start, values in readings.items()}
            options = ["--without", FORGOTTEN]
        same(self.load(day, readings, *options)["accepted"], len(readings), f"slots of {day}")
        self.seen["quarter-hours"] += len(readings)

    def correct(self) -> None:
        report = self.load(WRONG_DAY, self.meters.read(WRONG_DAY))
        check(report["corrected"] == 100, "the day of 100 quarter-hours is corrected")

    def bill(self, month: Day) -> None:
        self.submit("close", period=month)
        self.books.close(month)
        out = os.path.join(self.bench.folder, "bills")
        bills = {b["party"]: b for b in self.bench.lines(
            "invoice", "write", CONTRACT, f"{month:%Y-%m}", "--people", self.people, "--lang", "de",
            "--out", out, "--strict")}
        sales = self.books.of_month(self.books.days, month)
        used = self.books.of_month(self.books.used, month)
        same({p for p in bills if p[0] == "c"}, set(used), f"households with a bill of {month}")
        for party in used:
            bill, wallet = bills[party], self.books.wallet[party]
            same((bill["bought_gross_cents"], bill["used"]["mwh"], bill["used"]["local_mwh"],
                  bill["credit_cents"] - bill["owed_cents"]),
                 (self.books.bought[month][party], used[party],
                  sum(mwh for (_, buyer), mwh in sales.items() if buyer == party), wallet),
                 f"the bill of {party} for {month}")
            same(os.path.exists(f"{out}/{month:%Y-%m}-{party}.html"), True, "its page")
        documents = {(d["seller"], int(d["number"]), d["payer"], d["kind"])
                     for bill in bills.values() for d in bill["bought"] + bill["sold"]}
        same(len({d[:2] for d in documents}), len(documents), "documents with a number each")
        for seller, number, _, kind in documents:
            self.seen[kind + "s"] += number not in self.numbers[seller]
            self.numbers[seller].add(number)

    def close(self, today: Day) -> None:
        month = month_before(today)
        if month == CORRECTED.replace(day=1):
            self.bill(WRONG_DAY.replace(day=1))
        self.bill(month)
        self.submit("pay_vat", period=month, amount=euros(self.books.vat))
        self.books.wallet[TAX_OFFICE] += self.books.vat
        self.books.vat = 0

    def order(self, today: Day, way: str, days_ahead: int) -> None:
        """One file for the bank, which carries it out, and gives the debtor's debit back."""
        sign = -1 if way == "collect" else 1
        due = {who: sign * cents for who, cents in self.books.wallet.items()
               if sign * cents > 0 and who != ORGANISER}
        batch, = self.bench.json(
            "bank", "export", CONTRACT, "--people", self.people, "--only", way, "--due",
            str(today + days_ahead * ONE_DAY), "--out", self.bench.folder)["batches"]
        payments = self.bank.take(batch["file"])
        same({p.iban: abs(p.cents) for p in payments},
             {self.ibans[who]: cents for who, cents in due.items()}, f"the file of {today}")
        self.seen["bank files"] += 1
        if way == "pay":
            self.books.wallet.subtract(due)
            self.books.under_way += sum(due.values())
            return
        self.coming += due.items()
        if today < DEBT_PAID:
            debit, = (p for p in payments if p.iban == self.ibans[DEBTOR])
            self.bank.give_back(debit, today.replace(day=12), fee=BANK_FEE)
            self.coming += [(DEBTOR, -debit.cents), (ORGANISER, -BANK_FEE)]

    def statement(self, today: Day) -> None:
        path = self.bank.write(os.path.join(self.bench.folder, "statement.xml"),
                               last=today - ONE_DAY)
        for again in (False, True):
            done = self.bench.json("bank", "import", CONTRACT, path, "--people", self.people,
                                   "--fees", ORGANISER)
            same((done["equal"], done["left"], bool(done["booked"])), (True, [], not again),
                 f"the statement of {today}")
        for who, cents in self.coming:
            self.books.wallet[who] += cents
            self.books.at_bank -= cents
        self.books.at_bank += self.books.under_way
        self.coming, self.books.under_way = [], 0
        same(self.bench.json("account", "show", f"{CONTRACT}/at_bank")["quanta"],
             -self.bank.balance(), "the bank's balance in the ledger")
        self.seen["statements"] += 1

    def remind(self, today: Day) -> None:
        for _ in range(2):
            self.submit("remind", period=month_before(today))
        sent = {r["key"][0]: cents_of(r["row"]["overdue"])
                for r in self.bench.lines("row", "list", CONTRACT, "reminder")
                if r["key"][1] == str(today)}
        same(sent, {DEBTOR: -self.books.wallet[DEBTOR]} if today < DEBT_PAID else {},
             f"reminders of {today}")
        self.seen["reminders"] += len(sent)

    def debtor_pays(self, today: Day) -> None:
        debt = -self.books.wallet[DEBTOR]
        self.bank.receive(today - 3 * ONE_DAY, debt, self.ibans[DEBTOR], DEBTOR)
        self.coming.append((DEBTOR, debt))
        self.statement(today)

    def work(self, today: Day) -> list[tuple[Any, ...]]:
        """What is to be done on a day: methods with their arguments."""
        billing = today > FIRST.replace(day=31)
        plan: list[tuple[Any, ...]] = [
            (today in self.meters.since.values() or today == ANNOUNCED, self.admit, today),
            (today == LAST_DAY - 5 * ONE_DAY,
             lambda: self.submit("leave", meter=LEAVER, last_day=LAST_DAY)),
            (today - ONE_DAY in self.days, self.read, today - ONE_DAY),
            (today == CORRECTED, self.correct),
            (today == DEBT_PAID, self.debtor_pays, today),
            (billing and today.day == 2, self.close, today),
            (billing and today.day == 3, self.order, today, "collect", 5),
            (billing and today.day in (13, 20), self.statement, today),
            (billing and today.day == 13, self.order, today, "pay", 1),
            (billing and today.day == 20, self.remind, today)]
        return [step[1:] for step in plan if step[0]]

    def trial_balance(self, today: Day) -> None:
        trial = self.bench.trial_balance()
        same([t["sum"] for t in trial["totals"] if t["sum"]], [], f"the trial balance of {today}")
        # Certificates are issued, so their family sums to zero by itself.
        sums = Counter({line["family"]: line["credit_quanta" if line["measure"] == "Wh" else "sum"]
                        for line in trial["lines"]})
        same(sums, Counter(self.books.families()), f"the sums of {today}")
        self.seen["days"] += 1


def main(bench: harness.Bench, args: argparse.Namespace) -> None:
    """A solar community from meter files to bills, bank files, payments and reminders."""
    meters = Meters(bench.folder, args.data == "real")
    days = [FIRST + n * ONE_DAY for n in range(365)] if args.year else FEW_DAYS
    clock = wall_clock.Clock(bench.build, bench.folder)

    def go(day: Day) -> None:
        clock.go((midnight(day) + 10 * 3600 - time.time()) / wall_clock.DAY)

    go(FIRST - ONE_DAY)
    bench.up(3)
    bench.run("contract", "deploy", harness.contract_for(bench.folder, zone=ZONE.key))
    bench.auditor(CONTRACT, today=FIRST)
    year = Year(bench, days, meters)
    end = (days[-1].replace(day=28) + 4 * ONE_DAY).replace(day=20)
    for today in (FIRST + n * ONE_DAY for n in range((end - FIRST).days + 1)):
        if work := year.work(today):
            go(today)
            year.reach(today)
            for method, *arguments in work:
                method(*arguments)
            year.trial_balance(today)
            if today.day == 20:
                bench.auditor(CONTRACT, today=today)  # a grant lasts less than the test
                print(f"{today}: the bank holds {euros(year.bank.balance())}", flush=True)
    wallets = {who: bench.json("account", "show", f"{CONTRACT}/wallet[{who}]")["quanta"]
               for who in year.ibans}
    equal(sum(wallets.values()), year.bank.balance(), "the accounts add up to what the bank holds")
    equal({who: cents for who, cents in wallets.items() if who != ORGANISER and cents != 0}, {},
          "in the end nobody owes or is owed anything")
    check(all(numbers == set(range(1, len(numbers) + 1)) for numbers in year.numbers.values()),
          f"each of {len(year.numbers)} sellers has numbered its documents without a gap")
    bench.wait_level()
    check(year.seen["reminders"] == 2 and year.seen["credit_notes"] and year.seen["debit_notes"],
          "all is as computed here: " + ", ".join(f"{n} {what}" for what, n in year.seen.items()))


if __name__ == "__main__":
    harness.main(main, year=False, data="generated")
