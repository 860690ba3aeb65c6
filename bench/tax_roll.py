"""A tax roll from workbook to booked statement, with the office's key alone.

All totals, every debit, and the notices of the first and last print file are compared with integer
arithmetic that shares nothing with the contract.
"""
import argparse
import contextlib
import csv
import datetime
import json
import random
import re
import resource
import statistics
import subprocess
import time
import zoneinfo
from collections.abc import Iterator
from pathlib import Path
from typing import Any, NamedTuple

import case_reads
import harness  # type: ignore[import]
import play_bank  # type: ignore[import]
from facts import Trouble

CONTRACT, OFFICE, ZONE = "tax.town", "pmo.roquefort", "Europe/Paris"
RATE_PPM, ALLOWANCE_CENTS = 1375, 2500000
LETTERS_PER_FILE = 1000
GROWTH_MAX = 1.2  # of the CPU per row, from one roll to the next
PRINTING = "print the notices"
ACCOUNT = play_bank.iban("FR", 0)


def rocksdb_cpu_ns(pid: int) -> int:
    total = 0
    for thread in Path(f"/proc/{pid}/task").iterdir():
        with contextlib.suppress(FileNotFoundError, ProcessLookupError):  # other threads may end
            if (thread / "comm").read_text().startswith("rocksdb"):
                total += int((thread / "schedstat").read_text().split()[0])
    return total


class Bill(NamedTuple):
    number: int
    base_cents: int

    @property
    def id(self) -> str:
        return f"T-{self.number:07}"

    @property
    def cents(self) -> int:
        return ((self.base_cents - ALLOWANCE_CENTS) * RATE_PPM + 500000) // 1000000

    @property
    def debited(self) -> bool:
        return self.number % 10 != 0

    @property
    def reference(self) -> str:
        body = self.id.replace("-", "")
        return f"RF{98 - int(''.join(str(int(c, 36)) for c in body + 'RF00')) % 97:02}{body}"


class Office:
    def __init__(self, bench: Any, rows: int) -> None:
        chance = random.Random(rows)
        self.bench, self.folder = bench, Path(bench.folder)
        self.bills = [Bill(n, chance.randrange(4000000, 90000000)) for n in range(1, rows + 1)]
        self.total = sum(bill.cents for bill in self.bills)
        today = datetime.datetime.now(zoneinfo.ZoneInfo(ZONE)).date()
        self.new_year, self.due = today.replace(month=1, day=1), today + datetime.timedelta(50)
        self.bank = play_bank.Bank(ACCOUNT, "at")
        self.figures: list[dict[str, Any]] = []

    def run(self, *arguments: object) -> Any:
        return self.bench.json(*map(str, arguments), profile=self.bench.role(OFFICE), timeout=3600)

    def cpu_s(self) -> float:
        """Of the nodes and all finished commands."""
        commands = resource.getrusage(resource.RUSAGE_CHILDREN)
        return commands.ru_utime + commands.ru_stime + sum(
            case_reads.cpu_ns(self.bench.lab.pid(node)) for node in self.bench.nodes) / 1e9

    def storage_cpu_s(self) -> float:
        """The part of it that the nodes' flushes and compactions take."""
        return sum(rocksdb_cpu_ns(self.bench.lab.pid(node)) for node in self.bench.nodes) / 1e9

    def measure(self, what: str, *arguments: object) -> Any:
        began, cpu, storage = time.monotonic(), self.cpu_s(), self.storage_cpu_s()
        result = self.run(*arguments)
        seconds, storage = time.monotonic() - began, self.storage_cpu_s() - storage
        cpu = self.cpu_s() - cpu - storage
        self.figures.append({
            "figure": f"tax, {len(self.bills)} rows", "what": what, "seconds": round(seconds, 2),
            "cpu_s": round(cpu, 2), "storage_cpu_s": round(storage, 2),
            "summary": f"{seconds:.1f} s, {cpu:.1f} s of CPU and {storage:.1f} s for storage"})
        return result

    def costs(self) -> dict[str, float]:
        """A compaction rewrites what all earlier steps have stored, at some moment of a later one.
        So it counts for the steps that write, together."""
        steps = {figure["what"]: figure["cpu_s"] for figure in self.figures}
        writing = sum(cpu for what, cpu in steps.items() if what != PRINTING)
        return steps | {"writing, with storage": writing + self.storage_cpu_s()}

    def deploy(self) -> None:
        settings, source = self.folder / "tax.yaml", self.folder / "tax.rules"
        settings.write_text(json.dumps({
            "name": CONTRACT, "effective": str(self.new_year), "zone": ZONE,
            "parties": dict.fromkeys(("office", "council", "collector", "bank"), OFFICE)
            | {"controller": "audit.dam"},
            "terms": {"reminder_fee": "8 EUR", "penalty": "10 pct"}}))
        self.run("contract", "new", "tax", "--settings", settings, "--out", source)
        self.bench.run("contract", "deploy", str(source))
        self.run("submit", CONTRACT, "set_rate", "--as", OFFICE, "--arg=kind=land",
                 f"--arg=since={self.new_year}", f"--arg=part={RATE_PPM / 10000} pct",
                 f"--arg=free={ALLOWANCE_CENTS // 100} EUR")

    def write_lists(self) -> None:
        import openpyxl  # type: ignore[import]  # only this suite needs it
        workbook = openpyxl.Workbook(write_only=True)
        sheet = workbook.create_sheet()
        sheet.append(["ID", "Payer", "Taxable value"])
        with open(self.folder / "people.csv", "w", encoding="utf-8", newline="") as file:
            people = csv.writer(file)
            people.writerow("party name street city iban mandate signed creditor".split())
            people.writerow([OFFICE, "Town", "Hall", "Town", ACCOUNT, "", "", play_bank.CREDITOR])
            for bill in self.bills:
                n = bill.number
                sheet.append([bill.id, f"town.p{n}", bill.base_cents / 100])
                mandate = [f"M{n}", "2024-01-15"] if bill.debited else ["", ""]
                people.writerow([f"town.p{n}", f"Owner {n}", f"{n} Mill Street", "Town",
                                 play_bank.iban("FR", n), *mandate, ""])
        workbook.save(self.folder / "roll.xlsx")

    def balance(self, account: str) -> int:
        return int(self.run("account", "show", f"{CONTRACT}/{account}")["quanta"])

    def assess(self) -> None:
        self.run("directory", "store", CONTRACT, self.folder / "people.csv")
        self.measure("import the workbook", "request", "import", CONTRACT,
                     self.folder / "roll.xlsx", "--event=assess", "--column=base=Taxable value",
                     "--arg=kind=land", f"--arg=base_day={self.new_year}")
        assert self.balance(f"revenue[land,{self.new_year.year}]") == self.total, "wrong revenue"

    def notify(self) -> None:
        report = self.measure(PRINTING, "letter", "write", "tax-notice", CONTRACT,
                              "--lang=en", "--pdf", self.folder / "notices.pdf")
        files = report["files"]
        for index in {0, len(files) - 1}:
            text = subprocess.check_output(["pdftotext", "-raw", files[index], "-"], text=True)
            printed = [(id_, int(re.sub(r"\D", "", amount))) for id_, amount in re.findall(
                r"Notice no\.\s+(T-\d+).*?To pay\D+([\d,.]+)", text, re.S)]
            bills = self.bills[index * LETTERS_PER_FILE:][:LETTERS_PER_FILE]
            assert printed == [(bill.id, bill.cents) for bill in bills], "wrong notices"
        assert len(files) == -(-len(self.bills) // LETTERS_PER_FILE), "print files are missing"
        assert report["total_cents"] == self.total, "wrong total of the notices"

    def collect(self) -> None:
        batches = self.measure("export the debits", "bank", "export", CONTRACT,
                               "--due", self.due, "--out", self.folder / "bank")["batches"]
        assert len(batches) == 1, f"{len(batches)} debit files"
        debits = sorted((debit.iban, debit.cents) for debit in self.bank.take(batches[0]["file"]))
        assert debits == sorted((play_bank.iban("FR", bill.number), bill.cents)
                                for bill in self.bills if bill.debited), "wrong debits"

    def book(self) -> None:
        for bill in self.bills:
            if not bill.debited:
                self.bank.receive(self.due, bill.cents, play_bank.iban("FR", bill.number),
                                  bill.reference)
        statement = self.bank.write(str(self.folder / "statement.xml"))
        self.measure("book the statement", "bank", "import", CONTRACT, statement)
        assert -self.balance("bank_in") == self.total, "wrong total received"
        rows = self.bench.lines("row", "list", CONTRACT, "bill", profile=self.bench.role(OFFICE))
        assert [row["row"]["status"] for row in rows] == ["paid"] * len(self.bills), "unpaid bills"


def suite_tax(outer: Any, args: argparse.Namespace) -> Iterator[dict[str, object]]:
    """A machine's speed drifts within a minute, and a small roll's step takes seconds. So the rolls
    take each step in turn, and each smaller one runs twice: before the largest, and after it."""
    offices = []
    with contextlib.ExitStack() as labs:
        for index, rows in enumerate([*args.rolls, *reversed(args.rolls[:-1])]):
            bench = harness.Bench(args.build, f"{outer.folder}/tax-{index}")
            bench.strict_reads = True
            labs.callback(bench.down)
            bench.up(args.nodes, args.election_ms)
            offices.append(Office(bench, rows))
            offices[-1].deploy()
            offices[-1].write_lists()
        for step in Office.assess, Office.notify, Office.collect, Office.book:
            for office in offices:
                step(office)
                yield office.figures[-1]
        costs = {rows: mean_costs([office for office in offices if len(office.bills) == rows])
                 for rows in args.rolls}
    for small, large in zip(args.rolls, args.rolls[1:]):
        yield from compare(large / small, costs[small], costs[large])


def mean_costs(offices: list[Office]) -> dict[str, float]:
    runs = [office.costs() for office in offices]
    return {what: statistics.mean(run[what] for run in runs) for what in runs[0]}


def compare(rows: float, small: dict[str, float],
            large: dict[str, float]) -> Iterator[dict[str, object]]:
    ratios = {what: round(cpu / small[what], 1) for what, cpu in large.items()}
    for what, ratio in ratios.items():
        yield {"figure": f"tax, {rows:g} times the rows", "what": what, "ratio": ratio,
               "summary": f"{ratio} times the CPU"}
    if rows > 1 and max(ratios.values()) > GROWTH_MAX * rows:
        raise Trouble(f"{rows:g} times the rows take {max(ratios.values())} times the CPU")
