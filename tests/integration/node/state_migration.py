"""The state of a ledger of level 1 gets the newest layout while the nodes serve.

The ledger's level is raised; from then on each node makes its state again. Killed on the way, it
goes on, and ends with the digests that the others have.
With --records 5000000 --kills 20 it takes half an hour.
"""
import json
import os
import random
import subprocess
import time

import harness
import transfer_load
from harness import check, note, wait_for

MAKES, DONE = "makes the state again", "the state has its new layout"
EVENTS, FILL_SECONDS, TEBIBYTE = 1000, 2, 1 << 20


def fill(bench, records):
    """Transfers in large requests, until there are so many records."""
    bench.run("contract", "deploy", os.path.join(harness.ROOT, "contracts", "transfer.rules"))
    bench.run("submit", transfer_load.CONTRACT, "pay", "--as", transfer_load.PARTY,
              "--arg", "debtor=a", "--arg", "creditor=b",
              "--arg", "amount=1.00 EUR")  # record 1, to be erased
    with open(bench.lab.profile, encoding="utf-8") as f:
        key = bench.lab.path(json.load(f)["parties"][transfer_load.PARTY])
    began, size = time.time(), 0
    while size < records:
        done = subprocess.run(
            transfer_load.load_command(bench, bench.nodes, "--contract", os.path.join(
                harness.ROOT, "contracts", "transfer.rules"), "--party-key", key, "--clients", "4",
                                       "--events", str(EVENTS), "--warmup", "0",
                                       "--accounts", "100000",
                                       "--seconds", str(FILL_SECONDS if records < 1e6 else 30)),
            capture_output=True, text=True)
        check(done.returncode == 0, f"transfers are recorded {done.stderr.strip()}".strip())
        size = bench.facts()["size"]
    print(f"{size} records in {time.time() - began:.0f} s", flush=True)


def process_of(bench, name):
    """The process that makes the state of a node again, or None."""
    pid = bench.lab.pid(name)
    try:
        with open(f"/proc/{pid}/task/{pid}/children", encoding="ascii") as f:
            return next(iter(f.read().split()), None)
    except OSError:
        return None


def is_done(bench, name):
    return DONE in bench.log(name)


def wait_until(bench, what, seconds=3600):
    def reached():
        assert all(bench.lab.pid(name) for name in bench.nodes), "a node has stopped by itself"
        return what()
    wait_for(reached, "the migration advances", seconds=seconds)


def kill_one(bench, chance, within):
    """A node dies, and its process with it, at a random moment of what that does."""
    name = chance.choice([n for n in bench.nodes if not is_done(bench, n)] or bench.nodes)
    wait_until(bench, lambda: process_of(bench, name) or is_done(bench, name))
    moment = chance.random() * within
    time.sleep(moment)
    bench.kill(name)
    print(f"{name} was killed after {moment:.1f} s of it", flush=True)
    bench.start(name)
    bench.wait_well()


def set_room(bench, name, low_mib):
    """Starts a node with that threshold of its disk; 0: its own."""
    path, key = bench.lab.path(name, "node.yaml"), "disk_low_mib: "
    with open(path, encoding="utf-8") as f:
        lines = [line for line in f if not line.startswith(key)]
    with open(path, "w", encoding="utf-8") as f:
        f.writelines([*lines, f"{key}{low_mib}\n"] if low_mib else lines)
    bench.start(name)


def main(bench, args):
    """From the released layout to the newest one."""
    seed = args.seed or random.randrange(1, 1 << 31)
    chance = random.Random(seed)
    print(f"seed {seed}")
    bench.up(3)
    fill(bench, args.records)
    for name in bench.nodes:
        bench.kill(name, 15)
    full = bench.nodes[-1]
    for name in bench.nodes:
        set_room(bench, name, TEBIBYTE if name == full else 0)
    bench.leader()
    bench.run("account", "show", f"{transfer_load.CONTRACT}/wallet[nobody]", code=(0, 2))
    check(not any(MAKES in bench.log(name) for name in bench.nodes),
          "until the level is raised the state keeps its layout")
    bench.raise_level()
    bench.wait_log(full, "the storage format migration waits for disk space")
    check(process_of(bench, full) is None, "a node without room goes on as it is")
    bench.run("proposal", "new", "action", "erase", "--arg=position=1")
    bench.kill(full, 15)
    set_room(bench, full, 0)
    bench.wait_well()
    began = time.time()
    for _ in range(args.kills):
        kill_one(bench, chance, max(2, args.records / 50000))
    wait_until(bench, lambda: all(is_done(bench, name) for name in bench.nodes))
    note(f"all nodes have the new layout after {time.time() - began:.0f} s")
    bench.run("erasure", "status", "1", "--wait", "3600", timeout=3700)
    note("a request of level 1 was erased meanwhile")
    height, _ = bench.wait_level()
    check(height > 0, f"all nodes have the same digest at height {height}")
    bench.run("ledger", "audit", bench.nodes[0], timeout=3600)
    note("the audit finds nothing wrong")


if __name__ == "__main__":
    # Level 1: founded by the first release.
    harness.main(main, level=1, records=20000, kills=2, seed=0)
