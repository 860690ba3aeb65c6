"""A pruning on nearly full disks. The nodes wait for space and keep serving. With space for only
the largest column family, they finish one at a time, also while one of them is down.

Each node has its data on a small file system of its own (tmpfs; needs root).
"""
import json
import os
import pathlib
import re
import subprocess
import time

import harness
import wall_clock
from disks import LOW_MIB, fill, mount
from harness import check, equal, wait_for

OFFICE, FILES, MIB = "pmo.roquefort", "files.town", 1 << 20
RESERVE_MIB = LOW_MIB + LOW_MIB // 8
ROWS, ROW_BYTES = 1500, 4000
CONTRACT = f"""rules 1
contract {FILES} version 1 effective 2020-01-01
party office = "{OFFICE}"
table file [no: int] {{ content: bytes({ROW_BYTES}) }}
on keep(no: int, content: bytes({ROW_BYTES})) signed by office dated day(now, "UTC") {{
  set file[no] = {{ content: content }}
}}
"""


class Town:
    def __init__(self, bench):
        self.bench, self.folder = bench, pathlib.Path(bench.folder)
        self.clock, self.day = wall_clock.Clock(bench.build, bench.folder), 0

    def wait_days(self, days):
        self.day += days
        self.clock.go(self.day)
        self.bench.wait_for_clocks()

    def date(self, days):
        return time.strftime("%F", time.gmtime(time.time() + (self.day + days) * 86400))

    def store(self, count):
        """Not by `request import`, whose search starts the party index, which needs space too."""
        events = [{"action": "keep", "args": {"no": i, "content": os.urandom(ROW_BYTES).hex()}}
                  for i in range(count)]
        path = self.folder / "files.jsonl"
        path.write_text("".join(json.dumps(event) + "\n" for event in events))
        self.bench.run("submit", FILES, f"--events={path}", "--as", OFFICE)

    def history(self, name):
        return self.bench.json("history", "show", "--node", name)


def prepare(town):
    """Almost all of the state is retained, and a snapshot links to its tables."""
    bench = town.bench
    (town.folder / "files.rules").write_text(CONTRACT)
    bench.run("contract", "deploy", str(town.folder / "files.rules"))
    bench.run("proposal", "new", "action", "setting_change", "--arg=name=history_days",
              "--arg=value=400")
    town.wait_days(420)
    town.store(ROWS)
    before = {name: bench.log(name).count("is agreed upon") for name in bench.nodes}
    town.wait_days(1)
    town.store(1)  # the day's first block takes a snapshot
    for name in bench.nodes:
        wait_for(lambda: bench.log(name).count("is agreed upon") > before[name],
                 f"{name} has a snapshot")


def preview(town):
    command = "history", "prune", "--before", town.date(-402), "--dry-run"
    wait_for(lambda: town.bench.run(*command).stdout, "the preview says that every node will wait",
             lambda shown: shown.count("it will wait for more space") == 3)
    nodes = town.bench.json(*command)["nodes"]
    equal([node["node"] for node in nodes], town.bench.nodes, "it names each node")
    family = ROWS * ROW_BYTES
    check(all(family < node["space_needed_bytes"] - RESERVE_MIB * MIB < 2 * family
              for node in nodes), "each needs the reserve and its largest column family")


def waits(town):
    bench = town.bench
    for name in bench.nodes:
        alarms = bench.wait_alarm(name, "work-needs-space")["alarms"]
        wait_for(lambda: town.history(name)["waits_for"] == "space", f"{name} waits for space")
    check(any(re.search(r"needs 1\d\d MiB free", alarm["text"]) for alarm in alarms),
          "the alarm states the need")
    check("MiB free and has" in bench.run("history", "show").stdout, "so does history show")
    town.store(2)
    check(not any("disk space is low" in bench.log(name) for name in bench.nodes),
          "business requests are still accepted")


def turn_of(bench, name):
    """When it began and ended. The nodes share a clock."""
    return [re.search(rf"(\S+) .*{words} turn for background work", bench.log(name))[1]
            for words in ("has the", "has ended its")]


def finishes(town):
    bench = town.bench
    leader = bench.leader()
    absent = next(name for name in bench.nodes if name != leader)
    running = [name for name in bench.nodes if name != absent]
    enough = max(town.history(name)["space_needed_bytes"] for name in bench.nodes) // MIB + 4
    bench.kill(absent, 15)
    for name in bench.nodes:
        fill(bench, name, enough)
    for name in running:
        wait_for(lambda: town.history(name)["purged"], f"{name} finishes while {absent} is down")
        check("to make room for a rewrite" in bench.log(name), "it gave up its snapshot for that")
    first, second = sorted(turn_of(bench, name) for name in running)
    check(first[1] <= second[0], f"they took turns: {first}, {second}")
    bench.start(absent)
    fill(bench, absent, None)
    wait_for(lambda: town.history(absent)["purged"], f"{absent} finishes too")
    check(not any("disk space is low" in bench.log(name) for name in running),
          "no rewrite has used the space of requests")
    wait_for(lambda: bench.facts()["alarms"], "the alarm clears",
             lambda alarms: all(alarm["code"] != "work-needs-space" for alarm in alarms))


def main(bench, _args):
    town = Town(bench)
    bench.up(3, log_segment_bytes=MIB, log_tail_bytes=MIB)
    try:
        for name in bench.nodes:
            mount(bench, name)
        prepare(town)
        for name in bench.nodes:
            fill(bench, name, RESERVE_MIB + 2)
        preview(town)
        bench.run("history", "prune", "--before", town.date(-402))
        town.wait_days(15)
        waits(town)
        finishes(town)
    finally:
        for name in bench.nodes:
            if bench.lab.pid(name):
                bench.kill(name, 9)
            subprocess.run(["umount", "-l", bench.lab.path(name, "data")], capture_output=True,
                           check=False)


if __name__ == "__main__":
    harness.main(main)
