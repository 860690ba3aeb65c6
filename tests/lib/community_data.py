"""Readings of an energy community, their import, and the shares that must result."""
import csv
import datetime
import json
import os
import random
import subprocess
import threading
import time
import zoneinfo

from harness import check
from sample_settings import with_samples

CONTRACT = "solar.roquefort"
ZONE = zoneinfo.ZoneInfo("Europe/Berlin")
CONSUMERS, PRODUCERS = 28, 6
FIRST_DAY = "2022-10-01"


def points_of(consumers, producers):
    return [f"c{i:02d}" for i in range(1, consumers + 1)] + [f"p{i:02d}"
                                                             for i in range(1, producers + 1)]


POINTS = points_of(CONSUMERS, PRODUCERS)


def generate(path, days, seed=1, names=tuple(POINTS)):
    """Readings of an invented community: no third party's data. Deterministic, integers only."""
    rng = random.Random(seed)
    start = int(datetime.datetime(2022, 10, 4, tzinfo=ZONE).timestamp())
    with open(path, "w", encoding="utf-8") as f:
        f.write("ts," + ",".join(names) + "\n")
        for slot in range(days * 96):
            quarter = slot % 96
            row = [str(start + 900 * slot)]
            for name in names:
                sun = max(0, 32 - abs(quarter - 48))
                wh1000 = rng.randrange(0, 60000) if name[0] == "c" else sun * rng.randrange(0,
                                                                                            20000)
                blank = name == "c05" and slot < 96
                row.append("" if blank else f"{wh1000 // 1000}.{wh1000 % 1000:03d}")
            f.write(",".join(row) + "\n")


def read_wide(path):
    """Slots of a wide file as (ts, {point: mWh}); blank: no reading."""
    with open(path, encoding="utf-8", newline="") as f:
        for row in csv.DictReader(f):
            values = {}
            for name, text in row.items():
                if len(name) in (3, 4) and name[0] in "cp" and name[1:].isdigit() and text:
                    whole, _, part = text.partition(".")
                    values[name] = int(whole) * 1000 + int((part + "000")[:3])
            yield int(row["ts"]), values


def largest_remainder(total, weights):
    sum_w = sum(weights)
    if total == 0 or sum_w == 0:
        return [0] * len(weights)
    shares = [total * w // sum_w for w in weights]
    order = sorted(range(len(weights)), key=lambda i: (-(total * weights[i] % sum_w), i))
    for i in order[:total - sum(shares)]:
        shares[i] += 1
    return shares


def mwh(text):
    amount, _, unit = text.partition(" ")
    assert unit == "Wh", text
    whole, _, part = amount.partition(".")
    assert len(part) == 3, text
    return int(whole) * 1000 + int(part)


def rows(bench, place, contract=CONTRACT):
    return bench.lines("row", "list", contract, place, profile=bench.role("enedis"))


def admit_all(bench, folder, names=tuple(POINTS)):
    events = os.path.join(folder, "admit.jsonl")
    with open(events, "w", encoding="utf-8") as f:
        for name in names:
            price = {"price": f"0.{10 + int(name[1:])}000 EUR/kWh"} if name[0] == "p" else {}
            f.write(json.dumps({"contract": CONTRACT, "action": "admit",
                                "args": {"meter": name, **price}}) + "\n")
    bench.run("submit", "--events", events, "--as", "pmo.roquefort",
              profile=bench.role("pmo.roquefort"))


def deploy_community(bench, contract, names=tuple(POINTS), **terms):
    """The template `community` of the lab's command, with a member for each meter."""
    stem = os.path.join(bench.folder, contract)
    settings = {"name": contract, "effective": FIRST_DAY} | ({"terms": terms} if terms else {})
    with open(f"{stem}.yaml", "w", encoding="utf-8") as f:
        json.dump(with_samples("community", settings), f)
    bench.run("contract", "new", "community", f"--settings={stem}.yaml", f"--out={stem}.rules")
    bench.run("contract", "deploy", f"{stem}.rules")
    with open(f"{stem}.jsonl", "w", encoding="utf-8") as f:
        for name in names:
            price = {"price": "0.10 EUR/kWh"} if name[0] == "p" else {}
            print(json.dumps({"contract": contract, "action": "admit",
                              "args": {"owner": f"{name}.owner", "meter": name, **price}}), file=f)
    bench.run("submit", "--events", f"{stem}.jsonl", "--as", "pmo.roquefort",
              profile=bench.role("pmo.roquefort"))


def import_command(bench, path, rate=0, names=tuple(POINTS), contract=CONTRACT):
    there = {name for _, values in read_wide(path) for name in values}
    late = [name for name in names if name not in there]  # they join after the days of this file
    return [bench.importer(), "community", "import", "readings", contract, path, "--as", "enedis",
            "--json", "--profile", bench.role("enedis"), *(["--rate", str(rate)] if rate else []),
            *(f"--without={name}" for name in late)]


# The kinds of kills, in order; each node is started again after some seconds.
KILLS = ("leader", "follower", "leader", "all", "follower", "leader")
FAULTS_SECONDS = 60  # the import is held to a rate at which it takes about so long


class Faults(threading.Thread):
    """Kills nodes while the import runs; height tells how far it is."""

    def __init__(self, bench):
        super().__init__(daemon=True)
        self.bench, self.done, self.trouble, self.stop = bench, [], None, threading.Event()

    def kill_and_restart(self, names, what):
        for name in names:
            self.bench.kill(name)
        self.done.append(what)
        time.sleep(1.5)
        for name in names:
            self.bench.start(name)

    def run(self):
        try:
            for kind in KILLS:
                self.bench.wait_well(90)
                leader = self.bench.leader()
                others = [n for n in self.bench.nodes if n != leader]
                names = {"leader": [leader], "follower": others[:1], "all": self.bench.nodes}[kind]
                if self.stop.is_set():
                    return
                self.kill_and_restart(names, kind)
            self.bench.wait_well(90)
        except Exception as trouble:  # pylint: disable=broad-except
            self.trouble = trouble


def run_import(bench, path, faults):
    began = time.time()
    readings = sum(len(values) for _, values in read_wide(path))
    rate = readings // FAULTS_SECONDS if faults else 0
    process = subprocess.Popen(import_command(bench, path, rate), stdout=subprocess.PIPE,
                               stderr=subprocess.PIPE, text=True)
    killer = Faults(bench) if faults else None
    if killer:
        killer.start()
    out, errors = process.communicate(timeout=1500)
    if killer:
        in_time = list(killer.done)
        killer.join(400)
        check(killer.trouble is None, f"faults went as planned {killer.trouble or ''}")
        check(in_time == list(KILLS), f"killed while the import ran: {', '.join(in_time)}")
    check(process.returncode == 0,
          f"the import ends well {errors[-2000:] if process.returncode else ''}")
    report = json.loads(out.splitlines()[-1])
    return report, time.time() - began
