"""A cluster of the previous release is upgraded node by node under load, and no request fails.

Snapshots travel in both directions between the releases, and one node is downgraded on the way.
Searches stay right.
"""
import json
import os
import re
import subprocess
import threading
import time
from concurrent.futures import ThreadPoolExecutor

import harness
import releases
import transfer_load
from harness import check, equal, wait_for

PREVIOUS_COMMIT, PREVIOUS_LEVEL = "3bda9511", 5
CONTRACT = os.path.join(harness.ROOT, "contracts", "released", "0.2", "transfer.rules")
COMPACTED, INSTALLED = "the log begins at entry", "the state is that of height"
NOTES = os.path.join(os.path.dirname(os.path.abspath(__file__)), "rolling_upgrade.rules")
BUILDS, BUILT = "builds its row index in the background", "has built its row index"
ENTRIES_BEYOND_HEIGHT_MAX = 100  # one for each election, and blocks not yet applied


def run_load(bench, old, stop):
    """Clients of the old release pay until `stop` is set. Returns the acknowledgement files."""
    with open(bench.lab.profile, encoding="utf-8") as f:
        key = bench.lab.path(json.load(f)["parties"][transfer_load.PARTY])
    acknowledged = {}
    while not stop.is_set():
        name = f"round{len(acknowledged)}"
        acks = os.path.join(bench.folder, name)
        command = transfer_load.load_command(bench, bench.nodes, "--contract", CONTRACT,
                                             "--party-key", key, "--clients", "2", "--warmup", "0",
                                             "--seconds", "5", "--acks", acks, "--prefix", name)
        command[0] = os.path.join(old, "bench", "concordat-load")
        result = json.loads(subprocess.check_output(command, timeout=300).splitlines()[-1])
        check(result["refused"] == result["rejected"] == result["unanswered"] == 0,
              f"{name}: none of {result['all_requests']} requests failed")
        acknowledged[acks] = result["all_requests"]
    return acknowledged


def first_entry(bench, name):
    return max(map(int, re.findall(COMPACTED + r" (\d+)", bench.log(name))), default=1)


def wait_compacted(bench, stopped, leader):
    """Until the other logs begin after all that the stopped node can have."""
    facts = wait_for(lambda: bench.status(leader)[1], f"{leader} answers")
    beyond = facts["height"] + ENTRIES_BEYOND_HEIGHT_MAX
    for name in set(bench.nodes) - {stopped}:
        wait_for(lambda: first_entry(bench, name), f"{name} compacts its log beyond {beyond}",
                 lambda first: first > beyond, 400)


def assign_notes(bench):
    owner = f"o{time.monotonic_ns()}"
    bench.run("submit", "test.notes", "assign", "--as", transfer_load.PARTY, f"--arg=owner={owner}",
              "--deadline", "60")
    return owner


def check_search(bench, name, owner, after):
    wait_for(lambda: BUILDS not in bench.log(name).rpartition(BUILT)[2], f"{name} has its index")
    rows = bench.lines("row", "list", "test.notes", "note", f"--where=owner={owner}",
                       "--node", name)
    equal(len(rows), 20, f"{name} finds the rows after {after}")


def roll_back_and_forth(bench, name, old, new):
    """The old release changes rows meanwhile."""
    releases.run_as(bench, name, old)
    owner = assign_notes(bench)
    bench.run("contract", "list", "--node", name)  # it has applied that
    releases.run_as(bench, name, new)
    check_search(bench, name, owner, "a rollback")


def return_late(bench, name, build, leader):
    """Stops a node until the others have compacted their logs, then starts it as `build`."""
    installed = bench.log(name).count(INSTALLED)
    if bench.leader() != leader:
        bench.run("node", "transfer", leader, profile=bench.officer())
    bench.kill(name, 15)
    owner = assign_notes(bench)
    wait_compacted(bench, name, leader)
    bench.lab.facts["concordatd"] = harness.lab_module.binary(build, "concordatd")
    bench.lab.save()
    bench.start(name)
    bench.wait_well(180)
    check(bench.log(name).count(INSTALLED) > installed,
          f"{name}, as {releases.version_of(build)}, installs a snapshot of {leader}")
    if build == bench.build:
        check_search(bench, name, owner, f"a snapshot of {leader}")


def replace_all(bench, old, new, newest):
    first, second, last = bench.nodes
    before, now = releases.version_of(old), releases.version_of(new)
    return_late(bench, first, new, leader=second)
    releases.check_versions(bench, {first: now, second: before, last: before}, 1)
    # These two snapshots are confirmed by one node of each release.
    return_late(bench, second, old, leader=first)
    return_late(bench, second, new, leader=first)
    roll_back_and_forth(bench, second, old, new)
    releases.run_as(bench, last, new, 9)
    return_late(bench, last, old, leader=first)
    if bench.level < newest:
        releases.check_refused(bench, f"does not know level {bench.level + 1}")
    return_late(bench, last, new, leader=first)
    releases.check_versions(bench, dict.fromkeys(bench.nodes, now), 0)


def main(bench, _args):
    """A rolling upgrade, and the raise to each later level."""
    newest = bench.level
    bench.level = PREVIOUS_LEVEL
    new, old = bench.build, releases.released(PREVIOUS_COMMIT)
    bench.build = old
    bench.up(3, checkpoint_bytes=1 << 18, log_tail_bytes=1 << 16, log_segment_bytes=1 << 20)
    bench.build = new
    bench.run("contract", "deploy", CONTRACT)
    bench.run("contract", "deploy", NOTES)
    stop = threading.Event()
    with ThreadPoolExecutor(1) as pool:
        load = pool.submit(run_load, bench, old, stop)
        try:
            replace_all(bench, old, new, newest)
            for _ in range(bench.level, newest):
                bench.raise_level()
        finally:
            stop.set()
            acknowledged = load.result()
    transfer_load.level(bench, 60)
    equal(bench.json("status", code=(0, 1))["level"], newest,
          "all nodes have the same digest and level")
    for acks, count in acknowledged.items():
        transfer_load.check_acknowledged(bench, acks, count)
    bench.run("ledger", "audit", bench.nodes[0], profile=bench.officer(node=bench.nodes[0]))
    harness.note(f"{sum(acknowledged.values())} requests, none failed; the audit passes")


if __name__ == "__main__":
    harness.main(main, strict_reads=False)
