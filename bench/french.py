"""A month of a community that follows the French guide: a key, selling producers, off-peak prices.

Each build runs its own nodes, commands and template, so an earlier one can be measured alike.
"""
import argparse
import json
import os
import random
import subprocess
import time
from collections.abc import Callable, Iterator
from datetime import date, datetime, timedelta
from pathlib import Path
from typing import Any
from zoneinfo import ZoneInfo

import harness  # type: ignore[import]
import measure
from facts import Trouble

CONTRACT, MANAGER = "solar.lyon", "lyon.office"
ZONE = ZoneInfo("Europe/Paris")
SETTLED_TABLES = ("day_curve", "day_total", "day_supply", "daily", "monthly", "supply", "unshared")
CALENDAR = """Grille;Plage;Prix (EUR/kWh);De;À
midi;Heures creuses;0,09;12:00;14:00
midi;Heures pleines;0,15;;
"""
Figure = dict[str, Any]
# What a run has computed, on which two builds must agree.
Results = object


def prm(number: int) -> str:
    return f"099{number:011}"


def company(number: int) -> dict[str, str]:
    """An invented SIREN and its VAT number, with valid check digits."""
    stem = f"999{number:05}"
    luhn = sum(sum(divmod(int(digit) * (1 + place % 2), 10)) for place, digit in enumerate(stem))
    siren = f"{stem}{-luhn % 10}"
    return {"SIREN": siren, "TVA": f"FR{(12 + 3 * int(siren)) % 97:02}{siren}"}


def contact(number: int) -> dict[str, str]:
    account = f"{number:021}{97 - number * 100 % 97:02}"
    return {"Numéro d'adhérent": str(number), "Nom": f"Adhérent {number}",
            "Rue": f"{number} rue des Navettes", "Code postal": "69004", "Ville": "Lyon",
            "Pays": "FR", "Courriel": f"m{number}@lyon.example", "IBAN": f"FR76{account}"}


def write_members(path: Path, consumers: range, producers: range) -> None:
    """As in the guide, every other producer has off-peak prices and charges the excise."""
    rows = [contact(9999) | company(9999) | {"Numéro d'adhérent": "PMO", "ICS": "FR72ZZZ123456"}]
    share = f"{10000 // len(consumers) / 100:.2f} %".replace(".", ",")
    for number in consumers:
        rows.append(contact(number) | {
            "PRM": prm(number), "RUM": f"LYON-{number}", "Date du mandat": "15/01/2026",
            "Part (%)": share, "Rang": str(1 + number % 2)})
    for number in producers:
        off_peak = {"Grille tarifaire": "midi", "Accise (EUR/MWh)": "29,98"} if number % 2 else {}
        rows.append(contact(number) | company(number) | off_peak | {
            "PRM": prm(number), "Prix (EUR/kWh)": "0,13", "Taux de TVA (%)": "20"})
    columns = list(dict.fromkeys(column for row in rows for column in row))
    lines = [columns] + [[row.get(column, "") for column in columns] for row in rows]
    path.write_text("".join(";".join(line) + "\n" for line in lines), "utf-8")


def write_readings(path: Path, starts: list[datetime], consumers: range, producers: range) -> None:
    """In Wh. The sun shines from 6 to 20 o'clock, and exceeds the consumption around noon."""
    draw = random.Random(1)
    with open(path, "w", encoding="utf-8") as file:
        print("time,meter,consumption,production", file=file)
        for start in starts:
            sun = max(0, 28 - abs(4 * start.hour + start.minute // 15 - 52))
            text = start.isoformat()
            for number in consumers:
                print(f"{text},{prm(number)},{draw.randrange(256)},", file=file)
            for number in producers:
                print(f"{text},{prm(number)},,{sun * draw.randrange(100)}", file=file)


def quarter_hours(first: date, days: int) -> list[datetime]:
    """Their starts, on that many days but not beyond the month."""
    midnight = datetime(first.year, first.month, 1, tzinfo=ZONE).timestamp()
    starts = (datetime.fromtimestamp(midnight + 900 * slot, ZONE) for slot in range(32 * 96))
    return [start for start in starts if start.month == first.month and start.day <= days]


class Operation:
    """The guide's steps for last month, whose key and prices can still be entered."""

    def __init__(self, bench: Any, args: argparse.Namespace) -> None:
        self.bench, self.home = bench, Path(bench.folder, "manager")
        first = (datetime.now(ZONE).date().replace(day=1) - timedelta(days=1)).replace(day=1)
        consumers = range(1, args.members + 1)
        producers = range(consumers.stop, consumers.stop + args.producers)
        starts = quarter_hours(first, args.days)
        self.month = f"{first:%Y-%m}"
        self.readings = len(starts) * (args.members + args.producers)
        bench.run("community", "new", "lyon", f"--dir={self.home}", "--country=FR",
                  "--seller=producers", f"--effective={first}",
                  "--fee=0.005", "--monthly-fee=0", "--surplus-price=0", "--json")
        bench.run("party", "add", MANAGER, f"--key={self.home}/{MANAGER}.key.pub",
                  "--as=ville.officer")
        bench.run("contract", "deploy", f"{self.home}/lyon.rules")
        (self.home / "calendar.csv").write_text(CALENDAR, "utf-8")
        write_members(self.home / "members.csv", consumers, producers)
        write_readings(self.home / "readings.csv", starts, consumers, producers)
        self.run("community", "import", "prices", CONTRACT, "calendar.csv")
        self.run("community", "import", "members", CONTRACT, "members.csv",
                 f"--arg=key_since={first}")

    def run(self, *words: str) -> list[Any]:
        """Runs a command as the manager, and returns its lines of JSON."""
        done = subprocess.run([os.path.abspath(self.bench.cli), *words, "--json",
                               "--profile=profile.json"],
                              cwd=self.home, capture_output=True, text=True, check=False)
        if done.returncode != 0:
            raise Trouble(f"{' '.join(words)}: {done.stderr[-2000:]}")
        return [json.loads(line) for line in done.stdout.splitlines()]

    def import_readings(self) -> None:
        self.run("community", "import", "readings", CONTRACT, "readings.csv", f"--as={MANAGER}",
                 "--points=members.csv", "--unit=Wh", "--stamped=start",
                 *(f"--column={name}={name}"
                   for name in ("time", "meter", "consumption", "production")))
        measure.level(self.bench)

    def settled_rows(self) -> dict[tuple[str, ...], object]:
        rows: dict[tuple[str, ...], object] = {}
        auditor = self.bench.auditor(CONTRACT)  # the manager may not read all of them
        for table in SETTLED_TABLES:
            lines = self.bench.lines("row", "list", CONTRACT, table, profile=auditor)
            if not lines:
                raise Trouble(f"the import has left the table {table} empty")
            rows |= {(table, *line["key"]): line["row"] for line in lines}
        return rows


def import_month(operation: Operation) -> tuple[Figure, Results]:
    bench = operation.bench
    before, began = measure.Cost(bench), time.monotonic()
    operation.import_readings()
    seconds, after = time.monotonic() - began, measure.Cost(bench)
    measure.check_state(bench)
    rows = operation.settled_rows()
    cpu = (after.cpu - before.cpu) / len(bench.nodes) * 1e6 / operation.readings
    state = measure.state_bytes_at_rest(bench) / operation.readings
    return {"figure": "import", "readings": operation.readings, "seconds": round(seconds, 2),
            "rows": len(rows), "node_cpu_us_per_reading": round(cpu, 3),
            "state_bytes_per_reading": round(state, 1),
            "summary": f"{state:.1f} B, {cpu:.2f} us a reading and node"}, rows


def invoice_month(operation: Operation) -> tuple[Figure, Results]:
    operation.import_readings()
    operation.run("community", "close", CONTRACT, operation.month)
    measure.level(operation.bench)
    before, began = measure.children_cpu(), time.monotonic()
    bills = operation.run("invoice", "write", CONTRACT, operation.month, "--lang=fr",
                          "--out=invoices", "--xml=platform")
    seconds, cpu = time.monotonic() - began, measure.children_cpu() - before
    # Only invoices have an XML file; the other PDF files are the producers' overviews.
    sizes = [Path(operation.home, "invoices", f"{file.stem}.pdf").stat().st_size
             for file in Path(operation.home, "platform").iterdir()]
    amounts = [(bill["party"], document["number"], document["gross_cents"])
               for bill in bills for document in bill["bought"]]
    if len(sizes) != len(amounts):
        raise Trouble(f"{len(amounts)} invoices were issued, but {len(sizes)} were written")
    size = sum(sizes) // len(sizes)
    return {"figure": "invoices", "invoices": len(sizes), "seconds": round(seconds, 2),
            "cpu_s": round(cpu, 2), "bytes_per_invoice": size,
            "summary": f"{len(sizes)} of {size} B in {seconds:.1f} s, {cpu:.1f} s of CPU"}, amounts


def side_by_side(folder: str, args: argparse.Namespace,
                 work: Callable[[Operation], tuple[Figure, Results]],
                 ratios: dict[str, str]) -> Iterator[Figure]:
    """Our figure; with --earlier also theirs, and the ratios of those keys."""
    builds = {"French": args.build} | ({"French, earlier": args.earlier} if args.earlier else {})
    runs: list[tuple[Figure, Results]] = []
    for what, build in builds.items():
        bench = harness.Bench(build, os.path.join(folder, f"{work.__name__}{len(runs)}"))
        try:
            bench.up(args.nodes, max(args.election_ms, 3000), options=["--directory"])
            runs.append(work(Operation(bench, args)))
        finally:
            bench.down()
        yield runs[-1][0] | {"what": what}
    if args.earlier:
        (ours, our_results), (theirs, their_results) = runs
        if our_results != their_results:
            raise Trouble(f"the two builds give different results in the French {ours['figure']}")
        found = {name: round(ours[key] / theirs[key], 3) for name, key in ratios.items()}
        yield {"figure": ours["figure"], "what": "French, ratio to the earlier build",
               **{f"{name}_ratio": ratio for name, ratio in found.items()},
               "summary": ", ".join(f"{name} {ratio}" for name, ratio in found.items())}


def import_figures(folder: str, args: argparse.Namespace) -> Iterator[Figure]:
    return side_by_side(folder, args, import_month, {
        "state": "state_bytes_per_reading", "node_cpu": "node_cpu_us_per_reading"})


def invoice_figures(folder: str, args: argparse.Namespace) -> Iterator[Figure]:
    return side_by_side(folder, args, invoice_month, {
        "bytes": "bytes_per_invoice", "time": "seconds", "cpu": "cpu_s"})
