"""A month with a clock change is imported over itself in steps of 5 to 60 minutes, in random order.

The totals never change. If the power is constant within each hour, neither do invoices and keys.
"""
import argparse
import datetime
import json
import random
from pathlib import Path
from zoneinfo import ZoneInfo

import harness
from harness import check, equal
from seller_community import Seller

PARIS = ZoneInfo("Europe/Paris")
STEPS = (5, 10, 15, 30, 60)
MONTHS = {"2022-10": "2022-11", "2023-03": "2023-04"}  # each with the next one
CONSUMERS, PRODUCERS = (1, 2, 3), (8, 9)
MEMBERS = CONSUMERS + PRODUCERS
# With multiples of this, the mean power and the energy of every step are whole numbers.
WATTS_UNIT = 144
# The price changes within an hour, and within a step of ten minutes.
CALENDAR = """Schedule;Band;Price (EUR/kWh);From;To
noon;off-peak;0,09;12:30;14:15
noon;peak;0,15;;
"""

Curve = dict[int, int]  # the watts of each five minutes, by their start


def prm(member: int) -> str:
    return f"0990000000000{member}"


def local(second: int) -> datetime.datetime:
    return datetime.datetime.fromtimestamp(second, PARIS)


def invent_curve(draw: random.Random, month: str, member: int, steady_minutes: int) -> Curve:
    begin, end = (int(datetime.datetime.fromisoformat(f"{name}-01").replace(tzinfo=PARIS)
                      .timestamp()) for name in (month, MONTHS[month]))
    curve = {}
    for start in range(begin, end, 60 * steady_minutes):
        is_on = member in CONSUMERS or 8 <= local(start).hour < 18
        watts = WATTS_UNIT * draw.randrange(40) * is_on
        curve |= dict.fromkeys(range(start, start + 60 * steady_minutes, 300), watts)
    return curve


def mean_watts(curve: Curve, step: int) -> Curve:
    return {start: sum(curve[start + 60 * minute] for minute in range(0, step, 5)) * 5 // step
            for start in curve if start % (60 * step) == 0}


def enedis_file(member: int, curve: Curve, step: int) -> str:
    """It states its step, and has the power by the end of each."""
    side = "Consommation" if member in CONSUMERS else "Production"
    return ("Identifiant PRM;Type de donnees;Grandeur metier;Unite;Pas en minutes\n"
            f"{prm(member)};Courbe de charge;{side};W;{step}\nHorodate;Valeur\n"
            + "".join(f"{local(start + 60 * step).isoformat()};{watts}\n"
                      for start, watts in mean_watts(curve, step).items()))


def plain_file(member: int, curve: Curve, step: int) -> str:
    """Only its rows show the step, and its times have no offset."""
    return f"Start;{prm(member)} (Wh)\n" + "".join(
        f"{local(start):%Y-%m-%d %H:%M};{watts * step // 60}\n"
        for start, watts in mean_watts(curve, step).items())


class Operation(Seller):
    def __init__(self, bench: harness.Bench, seed: int) -> None:
        super().__init__(bench, f"steps{seed}", {})
        self.draw = random.Random(seed)
        self.month = sorted(MONTHS)[seed % len(MONTHS)]
        seller = self.draw.choice(["community", "producers"])
        by_time = (1, 9) if seller == "community" else (9,)
        self.curves: dict[int, Curve] = {}
        bench.run("party", "write-profile", self.manager, "--dir", str(self.home))
        self.write(f"{self.name}.yaml", f"name: {self.contract}\n"
                   "terms: {window_months: 120, keep_readings_years: 10}\n")
        self.run("community", "new", self.name, "--dir", self.home, "--country=FR", "--fee=0",
                 f"--effective={self.month}-01", "--shares=ledger",
                 "--seller", seller)
        self.approve("ville")
        self.run("community", "import", "prices", self.contract, self.write("noon.csv", CALENDAR),
                 f"--from={self.month}", f"--through={self.month}")
        self.write("members.csv", "Member number;Meter;Price;Schedule;Since\n" + "".join(
            f"{n};{prm(n)};{'0.10' * (n in PRODUCERS)};{'noon' * (n in by_time)};{self.month}-01\n"
            for n in MEMBERS))
        [admitted] = self.lines("community", "import", "members", self.contract, self.list)
        self.members = {one["party"]: int(one["meter"][-1]) for one in admitted["meters"]}

    def write(self, name: str, text: str) -> Path:
        path = self.home / name
        path.write_text(text, "utf-8")
        return path

    def invent(self, steady_minutes: int) -> None:
        self.curves = {member: invent_curve(self.draw, self.month, member, steady_minutes)
                       for member in MEMBERS}

    def import_steps(self, steps: dict[int, int]) -> None:
        """Imports a file for each of these members, and checks the totals of all."""
        layouts = enedis_file, plain_file
        files = [self.write(f"{member}.csv",
                            self.draw.choice(layouts)(member, self.curves[member], step))
                 for member, step in steps.items()]
        self.run("community", "import", "readings", self.contract, *files, "--points", self.list,
                 "--as", self.manager)
        recorded = {self.members[line["key"][1]]: line["row"]["energy"]
                    for line in self.lines("row", "list", self.contract, "monthly")}
        equal(recorded, {member: f"{sum(curve.values()) // 12}.000 Wh"
                         for member, curve in self.curves.items()},
              f"the totals are the true ones after steps of {steps}")

    def some_steps(self) -> dict[int, int]:
        members = self.draw.sample(MEMBERS, self.draw.randint(1, len(MEMBERS)))
        return {member: self.draw.choice(STEPS) for member in members}

    def invoices_and_keys(self) -> tuple[list[object], list[bytes]]:
        drafts = self.lines("invoice", "write", self.contract, self.month, "--draft")
        invoices = [draft[side] for draft in drafts for side in ("bought", "sold") if draft[side]]
        done = self.run("community", "write-keys", self.contract, self.month, "--points", self.list,
                        "--out", self.home / "keys", "--json")
        keys = [Path(file["path"]).read_bytes() for file in json.loads(done.stdout)["files"]]
        return invoices, keys

    def rounds(self, mixed: int) -> list[dict[int, int]]:
        """All meters in each step, and some in steps of their own. The first round has all."""
        order = self.draw.sample(STEPS, len(STEPS))
        first, *rest = (dict.fromkeys(MEMBERS, step) for step in order)
        rest += [self.some_steps() for _ in range(mixed)]
        self.draw.shuffle(rest)
        return [first, *rest]


def steady_hours(c: Operation, mixed: int) -> None:
    c.invent(steady_minutes=60)
    first, *rest = c.rounds(mixed)
    c.import_steps(first)
    invoices, keys = c.invoices_and_keys()
    check(len(invoices) >= len(CONSUMERS) and "off-peak" in str(invoices) and len(keys) > 0,
          "there are invoices with prices by time, and keys")
    for steps in rest:
        c.import_steps(steps)
        check(c.invoices_and_keys() == (invoices, keys), "invoices and keys stay the same")


def changing_power(c: Operation, mixed: int) -> None:
    c.invent(steady_minutes=5)
    for steps in c.rounds(mixed):
        c.import_steps(steps)
    [closed] = c.lines("community", "close", c.contract, c.month, "--dry-run")
    equal(closed["readings"], [], "no reading is missing")


def main(bench: harness.Bench, args: argparse.Namespace) -> None:
    bench.up(3, election_ms=3000)
    for seed in range(args.seed, args.seed + args.count):
        c = Operation(bench, seed)
        print(f"-- seed {seed}, {c.month}")
        steady_hours(c, args.mixed)
        changing_power(c, args.mixed)
    print(f"{args.count} seeds pass")


if __name__ == "__main__":
    harness.main(main, seed=1, count=1, mixed=2)
