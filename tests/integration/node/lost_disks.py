#!/usr/bin/env python3
"""Most of the founders come back with empty disks: they must not found the ledger a second time."""
import shutil
import time

import harness
from harness import check
from membership import wait_stopped


def old_copies(bench, keeper, victims):
    """Both others go back to an old copy: together they are a majority, and must not go on."""
    data = [bench.lab.path(name, "data") for name in victims]
    for name, path in zip(victims, data):
        bench.kill(name)
        shutil.copytree(path, path + ".old")
        bench.start(name)
    bench.wait_level()
    bench.run("contract", "deploy", harness.contract_for(bench.folder))
    bench.wait_level()
    before = bench.status(keeper)[1]["height"]
    for name, path in zip(victims, data):
        bench.kill(name)
        shutil.rmtree(path)
        shutil.move(path + ".old", path)
    for name in victims:
        bench.start(name)
    bench.wait_alarm(keeper, "disk-copied")
    time.sleep(2)  # longer than an election takes
    check(bench.status(keeper)[1]["height"] == before, f"{keeper} keeps what the copies forgot")


def main(bench, _args):
    """Two of three go back in time, then lose their data, while the third has the ledger."""
    bench.up(3, election_ms=1000)
    keeper, *victims = bench.nodes
    old_copies(bench, keeper, victims)
    before = bench.status(keeper)[1]["height"]
    for name in victims:
        bench.kill(name)
        shutil.rmtree(bench.lab.path(name, "data"))
    for name in victims:
        bench.start(name)
    for name in victims:
        wait_stopped(bench, name, "with another disk")
        check("leader of term" not in bench.log(name).rsplit("serves clients", 1)[1],
              f"{name} has not led a ledger of its own")
    time.sleep(2)  # longer than an election takes
    check(bench.status(keeper)[1]["height"] == before > 0, f"{keeper} has the ledger as it was")
    bench.kill(keeper)
    bench.start(keeper)
    check(bench.facts()["height"] == before,
          f"{keeper}, killed and started alone, has all that was signed")


if __name__ == "__main__":
    harness.main(main)
