#!/usr/bin/env python3
"""A node with 250,000 readings stops and starts: what it replays, what it takes, what it loses.

Restart by SIGTERM and by -9, of one node and of all; memory under 256 MB at all times; SIGTERM of
the leader under load loses no acknowledged request, and clients that retry see no error.
`bench/run restart` measures how soon a node serves.
"""
import json
import os
import re
import time

import community_data as community
import harness
from harness import check, note
from transfer_load import (CONTRACT, check_acknowledged, cpu_seconds, height_of, level, memory_mb,
                           start_load, wait_listening)

PATIENCE_S = 120
DAYS, DAYS_SLOW = 77, 10  # 251,232 readings; a build that watches itself is spared most of them
MEMORY_MB = 256
BLOCKS_BEFORE = 100  # of the load, before its leader is stopped


def check_memory(bench, when, slow):
    for name in bench.nodes:
        now, peak = memory_mb(bench, name)
        if slow:
            print(f"{name} {when}: {now} MB now, {peak} MB at most (not judged in this build)")
        else:
            check(peak < MEMORY_MB, f"{name} {when}: {now} MB now, {peak} MB at most, "
                                    f"under {MEMORY_MB}")


def wait_served(bench, name):
    """Until the node answers status, reads through a quorum, and has caught up."""
    wait_listening(bench, name, time.time() + PATIENCE_S)
    harness.wait_for(lambda: bench.status(name)[1], f"{name} answers status")
    bench.run("account", "show", f"{CONTRACT}/wallet[nobody]", "--node", name)
    level(bench, PATIENCE_S)


def check_nothing_replayed(bench, name, height):
    applied = int(re.findall(r"log: entries .*; applied (\d+)", bench.log(name))[-1])
    check(applied >= height, f"{name} starts at entry {applied}, and replays none of {height} blocks")


def restart(bench, name, number):
    bench.kill(name, number)
    bench.leader()  # the others go on
    began = time.time()
    bench.start(name)
    wait_served(bench, name)
    note(f"{name} serves {time.time() - began:.2f} s after its start, for "
         f"{cpu_seconds(bench, name):.2f} s of CPU (it had got signal {number})")


def restart_all(bench, height):
    for name in bench.nodes:
        bench.kill(name, 15)
    for name in bench.nodes:
        bench.start(name)
    for name in bench.nodes:
        wait_served(bench, name)
        check_nothing_replayed(bench, name, height)
    bench.wait_well()


# ---- SIGTERM under load ----

def drain(bench):
    acks = os.path.join(bench.folder, "acks.txt")
    leader = bench.leader()
    height, logged = height_of(bench.facts()), len(bench.log(leader))
    process = start_load(bench, leader, acks)
    harness.wait_for(lambda: height_of(bench.facts()) > height + BLOCKS_BEFORE, "the load has begun")
    check(process.poll() is None, "the load runs")
    bench.kill(leader, 15)
    # It hands over only when all its requests are answered, and not once its time to drain is up.
    check("handing leadership over to node" in bench.log(leader)[logged:],
          f"the leader {leader} has drained under load")
    time.sleep(1)
    bench.start(leader)
    out, errors = process.communicate(timeout=300)
    check(process.returncode == 0, f"clients that retry see no error {errors.strip()}".strip())
    result = json.loads(out.splitlines()[-1])
    check(result["refused"] == 0 and result["rejected"] == 0 and result["unanswered"] == 0,
          "nothing refused, rejected or unanswered")
    check(result["resent"] > 0, f"{result['resent']} requests had to be sent again")
    check(bench.leader() in bench.nodes, "there is a leader")
    print(f"{result['all_requests']} requests, the longest took {result['max_ns'] / 1e6:.0f} ms")
    level(bench, 60)
    check_acknowledged(bench, acks, result["all_requests"])
    for account, cents in result["cents"].items():
        got = int(bench.json("account", "show", f"{CONTRACT}/wallet[{account}]")["quanta"])
        check(got == cents, f"account {account} holds {cents} cents")


def main(bench, args):
    """Restart, memory and SIGTERM of nodes with 250,000 readings."""
    slow = harness.sanitized(args.build)
    days = args.days or (DAYS_SLOW if slow else DAYS)
    path = os.path.join(bench.folder, "readings.csv")
    community.generate(path, days)
    readings = sum(len(values) for _, values in community.read_wide(path))
    bench.up(3, election_ms=3000)  # a busy machine alone must not end the leader's term
    bench.run("contract", "deploy", harness.contract_for(bench.folder))
    bench.run("contract", "deploy", os.path.join(harness.ROOT, "contracts", "transfer.rules"))
    community.admit_all(bench, bench.folder)
    report, seconds = community.run_import(bench, path, False)
    check(report["accepted"] == days * 96 and report["rejected"] == 0,
          f"{readings} readings are in the ledger, after {seconds:.1f} s")
    height, digest = level(bench, 120)
    check_memory(bench, "after the import", slow)
    leader = bench.leader()
    follower = [n for n in bench.nodes if n != leader][0]
    restart(bench, follower, 15)
    check_nothing_replayed(bench, follower, height)
    restart(bench, follower, 9)
    check_nothing_replayed(bench, follower, height)
    restart(bench, leader, 15)
    check_nothing_replayed(bench, leader, height)
    restart(bench, bench.leader(), 9)
    restart_all(bench, height)
    check(level(bench, 60) == (height, digest), "height and digest are what they were")
    check_memory(bench, "after the restarts", slow)
    drain(bench)
    check_memory(bench, "at the end", slow)
    trial = bench.trial_balance()["lines"]
    check(trial and all(int(line["sum"]) == 0 for line in trial), "every family sums to zero")


if __name__ == "__main__":
    harness.main(main, strict_reads=False, days=0)
