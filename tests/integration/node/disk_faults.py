#!/usr/bin/env python3
"""A disk that fails: never an acknowledgement, never a second try; the node says why and stops.

A leader hands over first, so that its clients wait for moments, not for an election.
"""
import json
import os
import time

import faulty
import harness
import long_elections
import transfer_load as restart
from harness import check

LOAD_S, BLOCKS_BEFORE = 6, 10  # the disk fails after these, and the node is back before the end


def fails(bench, fault, leads):
    """One node's disk fails under load; what was acknowledged is there, the node comes back.
    Returns whether it has handed leadership over."""
    leader = bench.leader()
    others = [n for n in bench.nodes if n != leader]
    victim = leader if leads else others[0]
    acks = os.path.join(bench.folder, f"acks-{fault}-{leads}")
    height = bench.facts()["height"]
    load = restart.start_load(bench, leader, acks, LOAD_S)
    harness.wait_for(lambda: bench.facts()["height"] > height + BLOCKS_BEFORE, "the load has begun")
    check(load.poll() is None, "the load runs")
    before, logged = time.time(), len(bench.log(victim))
    faulty.set_fault(bench, victim, fault, "1")
    code = faulty.exit_code(bench, victim)
    stopped = time.time() - before
    said = bench.log(victim).strip().splitlines()[-1]
    check(code == 1, f"{fault} of {'the leader' if leads else 'a follower'}: exit {code} after "
                     f"{stopped * 1000:.0f} ms")
    check("the log cannot be written" in said, f"it says why: {said[25:]}")
    handed = "handing leadership over to node" in bench.log(victim)[logged:]
    if leads:
        long_elections.wait_replaced(bench, victim)
    faulty.set_fault(bench, victim, fault)
    time.sleep(2)
    faulty.start(bench, victim)
    out, errors = load.communicate(timeout=120)
    check(load.returncode == 0, f"clients that retry see no error {errors.strip()}".strip())
    result = json.loads(out.splitlines()[-1])
    check(result["rejected"] == 0 and result["unanswered"] == 0, "nothing rejected or unanswered")
    restart.level(bench, 60)
    restart.check_acknowledged(bench, acks, result["all_requests"])
    bench.wait_well()
    return handed


def main(bench, _args):
    """EIO on write and on sync, of a leader and of a follower, under load."""
    faulty.needs(bench)
    bench.up(3)
    bench.run("contract", "deploy", os.path.join(harness.ROOT, "contracts", "transfer.rules"))
    long_elections.configure(bench, lambda name: faulty.start(bench, name))
    # A leader gives a follower 200 ms to catch up. On a busy machine it may then exit without one.
    for fault in ("sync", "write"):
        harness.wait_for(lambda: fails(bench, fault, True), "the leader hands leadership over")
    fails(bench, "full", False)


if __name__ == "__main__":
    harness.main(main)
