"""A month's work in the first year and in the last, of two ledgers that keep everything.

Every month is worked in full, with each role's own key: the grid operator's file, the close, the
bank files, the statement, care claims and currency payments. Amounts are checked each month.
The measured months of the two ledgers take turns, because a machine's speed drifts.

Every few months a node compacts its tables and hashes them for a snapshot, which takes longer than
all of a month's steps. A measured step therefore begins and ends with idle nodes, so that it pays
for what it causes and for nothing else. The mean of whole months includes all background work.
"""
import argparse
import calendar
import contextlib
import datetime
import importlib
import io
import os
import resource
import statistics
import sys
import time
import zoneinfo
from collections import defaultdict
from collections.abc import Iterator
from typing import Any
from unittest import mock

import case_reads
import harness  # type: ignore[import]
import play_bank  # type: ignore[import]
from facts import Trouble

FIRST_YEAR, RATIO_MAX = 2027, 1.5
MEASURED_MONTHS = range(7, 12)  # the figure is their median
IDLE_WINDOW_S, IDLE_CORES_MAX, IDLE_WAIT_S = 0.2, 0.05, 600
ENERGY, MANAGER, MONEY = "solar.aged", "aged.office", "money.cigalon"
CAREGIVER, CLIENTS, PAYMENTS = "caregiver", 3, 200
COLUMNS = ("time", "meter", "consumption", "production", "allocation")
ACCOUNT = play_bank.iban("AT", 0)


def expect(what: str, found: object, wanted: object) -> None:
    if found != wanted:
        raise Trouble(f"{what}: {found} instead of {wanted}")


class Decade:
    def __init__(self, town: Any, cases: Any, households: int) -> None:
        self.town, self.cases, self.office = town, cases, cases.Office(town)
        self.office.open_register()
        self.office.deploy_without_scheme_file()
        self.households = range(1, households + 1)
        self.manager = self.office.role(MANAGER)
        self.office.role(CAREGIVER)
        self.bank = play_bank.Bank(ACCOUNT, "at")
        self.returned: dict[str, int] = {}  # cents by IBAN, which the next debit includes
        self.cpu: dict[str, list[float]] = defaultdict(list)  # by step, for each month
        self.month_cpu: list[float] = []
        self.is_measured = False
        self.month = datetime.date(FIRST_YEAR, 1, 1)  # the next to be worked
        self.found_community()
        self.found_currency()

    def cpu_s(self) -> float:
        """Of the nodes and all finished commands."""
        bench, commands = self.town.bench, resource.getrusage(resource.RUSAGE_CHILDREN)
        return commands.ru_utime + commands.ru_stime + sum(
            case_reads.cpu_ns(bench.lab.pid(node)) for node in bench.nodes) / 1e9

    def cpu_s_when_idle(self) -> float:
        deadline, before = time.monotonic() + IDLE_WAIT_S, self.cpu_s()
        while time.monotonic() < deadline:
            time.sleep(IDLE_WINDOW_S)
            if (now := self.cpu_s()) - before < IDLE_WINDOW_S * IDLE_CORES_MAX:
                return before
            before = now
        raise Trouble(f"the nodes are still busy after {IDLE_WAIT_S} s without requests")

    @contextlib.contextmanager
    def step(self, what: str) -> Iterator[None]:
        if not self.is_measured:
            yield
            return
        self.cpu_s_when_idle()
        before = self.cpu_s()
        yield
        self.cpu[what].append(self.cpu_s_when_idle() - before)

    def figure(self, what: str) -> float:
        return statistics.median(self.cpu[what])

    # ---- energy ----

    def found_community(self) -> None:
        """Every tenth household pays by transfer."""
        manager = self.manager
        manager.run("community", "new", "aged", "--dir=.", "--no-key", "--country=AT", "--fee=0",
                    "--shares=operator", "--price=0.12", f"--effective={FIRST_YEAR}-01-01")
        self.town.council.run("proposal", "new", "contract", manager.home / "aged.rules")
        details = "Feldweg 1;4020;Linz;AT;ATU12345675;Exempt"
        rows = ["member number;name;street;postcode;city;country;vat;note;iban;mandate;signed;"
                "creditor;meter;price", f"organiser;Community;{details};{ACCOUNT};;;"
                f"{play_bank.CREDITOR}", f"0;Roof;{details};{play_bank.iban('AT', 10**6)};;;;"
                f"AT9{0:030};0.10"]
        rows += [f"{n};Member {n};{details};{play_bank.iban('AT', n)};"
                 f"{f'M{n};2026-01-15' if n % 10 else ';'};;AT{n:031}" for n in self.households]
        (manager.home / "members.csv").write_text("\n".join(rows), "utf-8")
        manager.run("community", "import", "members", ENERGY, "members.csv")
        manager.run("directory", "store", ENERGY, "members.csv")

    def write_readings(self, month: datetime.date) -> dict[int, int]:
        """Returns each household's invoice in cents."""
        local = {n: 20 + (n * 7 + month.month) % 50 for n in self.households}
        slot = "".join(f"@,AT{n:031},{2 * wh},,{wh}\n" for n, wh in local.items())
        slot += f"@,AT9{0:030},,{2 * sum(local.values())},\n"
        zone = zoneinfo.ZoneInfo("Europe/Vienna")
        start, end = (int(datetime.datetime(day.year, day.month, 1, tzinfo=zone).timestamp())
                      for day in (month, next_month(month)))
        with open(self.manager.home / "month.csv", "w", encoding="utf-8") as file:
            print(*COLUMNS, sep=",", file=file)
            for at in range(start, end, 900):
                file.write(slot.replace("@", datetime.datetime.fromtimestamp(at, zone).isoformat()))
        slots = (end - start) // 900
        return {n: ((wh * slots * 12 + 500) // 1000 * 6 + 2) // 5 for n, wh in local.items()}

    def bill(self, month: datetime.date) -> dict[int, int]:
        invoices = self.write_readings(month)
        with self.step("import the readings"):
            self.manager.run("community", "import", "readings", ENERGY, "month.csv", "--unit=Wh",
                             "--points=members.csv", "--as", MANAGER, "--stamped=start", "--json",
                             *(f"--column={name}={name}" for name in COLUMNS))
        with self.step("close the month"):
            self.manager.run("community", "close", ENERGY, f"{month:%Y-%m}", "--json")
        return invoices

    def collect(self, month: datetime.date, invoices: dict[int, int]) -> None:
        """One debit comes back each month."""
        due = business_day(self.town.today + datetime.timedelta(15))
        with self.step("export the bank files"):
            [report] = self.manager.lines("bank", "export", ENERGY, "--due",
                                          due, "--out=bank", codes=(0, 1))
        orders = [order for batch in report["batches"]
                  for order in self.bank.take(self.manager.home / batch["file"])]
        debits = {order.iban: order for order in orders if order.cents > 0}
        wanted = {play_bank.iban("AT", n): cents for n, cents in invoices.items() if n % 10}
        expect("debits", {iban: order.cents for iban, order in debits.items()},
               {iban: cents + self.returned.get(iban, 0) for iban, cents in wanted.items()})
        back = debits[sorted(debits)[(12 * month.year + month.month) % len(debits)]]
        self.bank.give_back(back, due + datetime.timedelta(2))
        self.returned = {back.iban: back.cents}
        for row in self.office.rows(MANAGER, ENERGY, f"document[{month}]"):
            n = int(row["key"][1].rpartition(".m")[2])
            if n in invoices and n % 10 == 0:
                self.bank.receive(due, invoices[n], play_bank.iban("AT", n),
                                  f"Invoice {row['row']['number']}")

    def book(self) -> None:
        self.bank.write(str(self.manager.home / "statement.xml"))
        with self.step("book the statement"):
            [report] = self.manager.lines("bank", "import", ENERGY, "statement.xml")
        [account] = report["accounts"]
        expect("the ledger's balance", account["ledger"], account["bank"])

    # ---- care and currency ----

    def open_budgets(self, year: int) -> None:
        cases, since, until = self.cases, datetime.date(year, 1, 1), datetime.date(year, 12, 31)
        for who in (f"client{n}" for n in range(CLIENTS)):
            self.office.tell(who, cases.DOCUMENTS, "register", id=f"A{year}-{who}", no=1,
                             type="agreement", seal=cases.digest(f"{year}{who}"), since=since)
            self.office.tell(cases.OFFICE, cases.DOCUMENTS, "agree", id=f"A{year}-{who}", no=1,
                             holder=who, caregiver=CAREGIVER, kind="informal", since=since,
                             rate="20 EUR/h", functions=["care"], top_up=False, until=until)
            self.office.tell(cases.CITY, cases.CARE, "grant", id=f"B{year}-{who}", holder=who,
                             law="Wmo", since=since, before=until + datetime.timedelta(1),
                             amount="9000 EUR", any_period=False, short="full", late="hold",
                             hours="cut")

    def claim(self, month: datetime.date) -> None:
        days = calendar.monthrange(month.year, month.month)[1]
        lines = [{"day": month.replace(day=n + 1), "minutes": 60, "rate": "20 EUR/h",
                  "care": "care"}
                 for n in range(days)]
        with self.step(f"{CLIENTS} care claims"):
            for who in (f"client{n}" for n in range(CLIENTS)):
                self.office.tell(who, self.cases.CARE, "submit", budget_id=f"B{month.year}-{who}",
                                 agreement_id=f"A{month.year}-{who}", no=month.month, attempt=1,
                                 since=month, before=next_month(month), lines=lines,
                                 handed_over=self.town.today)

    def found_currency(self) -> None:
        self.office.role("association.audit")
        self.office.role("common_fund")
        self.town.council.run("contract", "deploy", f"{harness.ROOT}/contracts/local.rules")
        for who, kind in ("resident", "private"), ("bakery", "business"):
            self.office.tell("association.board", MONEY, "admit", who=who, kind=kind)
        self.office.tell("bank.cooperative", MONEY, "buy", ref="1", who="resident", paid="2000 EUR")

    def pay(self) -> None:
        payment = ("pay", {"to_who": "bakery", "coins": "0.01 CIG", "memo": "bread"})
        with self.step(f"{PAYMENTS} currency payments"):
            self.office.send("resident", MONEY, [payment] * PAYMENTS)

    def work_a_month(self) -> None:
        month, self.month = self.month, next_month(self.month)
        before = self.cpu_s()
        os.environ["CLOCK"] = str(self.town.folder / "clock")  # for its commands
        if month.month == 1:
            self.open_budgets(month.year)
        self.office.go(next_month(month).replace(day=3))
        self.collect(month, self.bill(month))
        self.claim(month)
        self.office.go(next_month(month).replace(day=27))
        self.book()
        self.pay()
        self.month_cpu.append(self.cpu_s() - before)


def next_month(month: datetime.date) -> datetime.date:
    return (month + datetime.timedelta(31)).replace(day=1)


def business_day(day: datetime.date) -> datetime.date:
    return day + datetime.timedelta(7 - day.weekday() if day.weekday() > 4 else 0)


def live(args: argparse.Namespace) -> tuple[Decade, Decade]:
    """Returns the young ledger and the old one."""
    sys.path.append(os.path.join(harness.ROOT, "tests", "office"))
    towns, cases = map(importlib.import_module, ("town", "retention.cases"))
    settings = argparse.Namespace(verbose=False, prune=False, keep=args.keep, level=None)
    with contextlib.ExitStack() as running:
        def grow(years: int) -> Decade:
            town = towns.founded(datetime.date(FIRST_YEAR, 1, 1), settings, args.build)
            ledger = Decade(running.enter_context(town), cases, args.households)
            while ledger.month < datetime.date(FIRST_YEAR + years - 1, MEASURED_MONTHS[0], 1):
                if ledger.month.month == 1:
                    args.progress(f"year {ledger.month.year - FIRST_YEAR + 1} of {years}")
                ledger.work_a_month()
            ledger.is_measured = True
            return ledger

        old, young = grow(args.years), grow(1)
        for _ in MEASURED_MONTHS:
            young.work_a_month()
            old.work_a_month()
    return young, old


def comparison(what: str, first: float, last: float) -> dict[str, Any]:
    ratio = round(last / first, 2)
    return {"figure": "aged", "what": what, "first_cpu_s": round(first, 3),
            "last_cpu_s": round(last, 3), "ratio": ratio,
            "summary": f"{first:.2f} s of CPU, then {last:.2f}: {ratio} times"}


def suite_aged(outer: Any, args: argparse.Namespace) -> Iterator[dict[str, object]]:
    """Later suites must not inherit the clock, and the test helpers print their checks."""
    with mock.patch.dict(os.environ, CONCORDAT_BUILD=args.build), \
            mock.patch("tempfile.tempdir", outer.folder), \
            contextlib.redirect_stdout(io.StringIO()):
        young, old = live(args)
    steps = [comparison(what, young.figure(what), old.figure(what)) for what in young.cpu]
    yield from steps
    yield comparison("a whole month, on average", statistics.mean(young.month_cpu),
                     statistics.mean(old.month_cpu[-len(young.month_cpu):]))
    worst = max(step["ratio"] for step in steps)
    if args.years > 1 and worst > RATIO_MAX:
        raise Trouble(f"a step takes {worst} times the CPU of its first year")
