#!/usr/bin/python3
"""Real nodes and sixteen clients while nodes are killed, paused, cut off and run out of disk.

At the end everything is healed, and then: all nodes hold one ledger; every acknowledged transfer is
in it exactly once and with its answer, and none is in it twice; nothing that was refused is in it;
the clients' history is linearizable; every family sums to zero. --seed repeats a schedule.
"""
import json
import os
import sys
import tempfile
import time

import harness
import isolate
from harness import check
from lab_client import Access
from nemesis import DISK_MB, Nemesis, schedule

sys.path.insert(0, os.path.join(harness.ROOT, "tests", "history"))
from chaos_checks import Watcher, judge, none, start_clients  # noqa: E402


def set_up(bench, args, why):
    """A lab with what the machine allows: (network, disks)."""
    net, disks, options = None, {}, []
    names = harness.lab_module.INSTITUTIONS[:args.nodes]
    if not why:
        program = os.path.join(args.build, "tests", "integration", "wire")
        try:
            net = isolate.Net(program, names, args.seed)
        except OSError as error:
            print(f"SKIP: faults of links: {error}")
    if net:
        options = [f"--host={net.addresses[n]}" for n in names]
    bench.up(args.nodes, options=["--no-start", *options])
    for name in names:
        if net:
            bench.lab.facts["nodes"][name]["within"] = net.within(name)
        if not why:
            bench.expected = "No space left on device"  # the last words of a node with a full disk
            disks[name] = bench.lab.path(name, "data")
            isolate.small_disk(disks[name], DISK_MB)
    bench.lab.save()
    for name in names:
        bench.start(name)
    bench.wait_well(120)
    return net, disks


def run(bench, args, why):
    args.seed = args.seed or int(time.time())
    print(f"seed {args.seed}: --nodes {args.nodes} --seconds {args.seconds} --seed {args.seed}")
    if why:
        print(f"SKIP: links and disks, only kill, stop and pause: {why}")
    net, disks = set_up(bench, args, why)
    bench.run("contract", "deploy", os.path.join(harness.ROOT, "contracts", "transfer.rules"))
    features = {"net"} if net else set()
    features |= {"disk"} if disks else set()
    faults = schedule(args.seed, args.seconds, bench.nodes, features)
    path = os.path.join(bench.folder, "history.jsonl")
    with tempfile.TemporaryDirectory() as scratch:
        access = Access(bench.lab.folder, scratch)
        watcher = Watcher(access, args.seed)
        watcher.start()
        clients = start_clients(bench, args, path)
        nemesis = Nemesis(bench, access, net, disks)
        nemesis.run(faults)
        bench.wait_well(120)
        time.sleep(2)  # everybody gets an answer once more
        said = json.loads(clients.communicate(timeout=120)[0])
        none(said["faults"], "no answer that contradicts another")
        none(nemesis.deaths, "no node died that was not killed")
        facts = judge(bench, access, watcher, path)
    wanted = args.seconds / (10 if harness.sanitized(args.build) else 1)
    check(said["counts"].get("acknowledged", 0) > wanted,
          f"the ledger went on: more than {wanted:.0f} transfers were acknowledged")
    print(json.dumps(facts | {"faults": dict(nemesis.counts), "clients": said["counts"],
                              "longest_gap_s": said["longest_gap_s"], "seed": args.seed}, indent=1))


if __name__ == "__main__":
    REASON = isolate.enter()

    def main(bench, args):
        """Real nodes and clients under a seeded schedule of faults; see the head of the file."""
        run(bench, args, REASON)

    harness.main(main, strict_reads=False, nodes=3, seconds=60, seed=0, clients=16, rate=200.0)
