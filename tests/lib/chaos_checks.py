"""Starts concurrent clients, and judges what they heard against the nodes' ledgers."""
import json
import os
import random
import subprocess
import sys
import threading
import time

import harness
from harness import check
from lab_client import CONTRACT, ENDS, Line, Refused

sys.path.insert(0, os.path.join(harness.ROOT, "tests", "history"))
import history  # noqa: E402


class Watcher(threading.Thread):
    """Follows the ledger from its beginning, at one node after the other, as they come and go."""

    def __init__(self, access, seed):
        super().__init__(daemon=True)
        self.access, self.draw = access, random.Random(f"watch/{seed}")
        self.records, self.faults, self.done = [], [], threading.Event()
        self.changes = 0

    def run(self):
        while not self.done.is_set():
            line = Line(self.access, self.draw.choice(list(self.access.nodes)))
            self.changes += 1
            try:
                for reply in line.watch(len(self.records), False, self.draw.uniform(1, 8)):
                    self.take(reply)
            except Refused:
                time.sleep(0.05)
            line.close()

    def take(self, reply):
        for entry in reply.entries:
            if entry.position != len(self.records):
                self.faults.append(f"Watch brought {entry.position}, not {len(self.records)}")
            self.records.append(entry.record)


def read_ledger(access, node):
    """All records of a node, as Watch brings them."""
    entries, line = [], Line(access, node)
    for reply in line.watch(0, True, 600):
        entries += reply.entries
    line.close()
    return entries


def read_history(path):
    with open(path, encoding="utf-8") as f:
        return [history.Op(**json.loads(line)) for line in f]


def judge_ledgers(bench, access, watcher):
    """One ledger on all nodes; returns its entries."""
    height, digest = bench.wait_level(180)
    ledgers = {node: read_ledger(access, node) for node in bench.nodes}
    first = ledgers[bench.nodes[0]]
    check(all([e.record for e in entries] == [e.record for e in first]
              for entries in ledgers.values()),
          f"all {len(ledgers)} nodes hold the same {len(first)} records, height {height}, "
          f"digest {digest[:16]}")
    watcher.done.set()
    watcher.join(30)
    seen = watcher.records
    check(not watcher.faults and seen == [e.record for e in first[:len(seen)]] and seen,
          f"Watch brought {len(seen)} records in order over {watcher.changes} connections "
          f"{watcher.faults[:3] or ''}".strip())
    return first


def show(faults, text):
    print(f"FAILED, {len(faults)} times: {text}")
    for fault in faults[:10]:
        print(f"FOUND: {fault}")


def none(faults, text):
    if faults:
        show(faults, text)
    check(not faults, text)


def judge(bench, access, watcher, path, strangers=0):
    """strangers: transfers in the ledger that the test itself has sent, beside its clients."""
    entries = judge_ledgers(bench, access, watcher)
    ops = read_history(path)
    everything = [history.Record(e.position, e.request_hash.hex(), ENDS.get(e.end, "?"))
                  for e in entries]
    records = [r for r, e in zip(everything, entries) if e.contract == CONTRACT]
    found = [(history.check_positions(everything), "positions have no hole")]
    sent = {op.ident for op in ops if op.kind == "pay"}
    check(sum(r.ident not in sent for r in records) == strangers, "nothing that nobody sent")
    records = [r for r in records if r.ident in sent]
    found += [(history.check_records(ops, records),
               "every acknowledged transfer is recorded exactly once, none twice, none refused"),
              (history.check_order(ops, records),
               "the ledger's order explains every outcome and balance, and agrees with real time")]
    began = time.monotonic()
    found += [(history.check_groups(ops), f"the history of {len(ops)} operations is linearizable")]
    print(f"    checked in {time.monotonic() - began:.1f} s")
    for faults, text in found:
        if faults:
            show(faults, text)
    for faults, text in found:
        check(not faults, text)
    trial = bench.trial_balance()["lines"]
    check(trial and all(int(line["sum"]) == 0 for line in trial), "every family sums to zero")
    recorded = {r.ident for r in records}
    unknown = [o for o in ops if o.kind == "pay" and o.end is None]
    return {"operations": len(ops), "records": len(records), "unanswered": len(unknown),
            "unanswered_and_recorded": sum(o.ident in recorded for o in unknown)}


def start_clients(bench, args, path):
    process = subprocess.Popen(
        [sys.executable, os.path.join(harness.HERE, "chaos_clients.py"), "--lab",
         bench.lab.folder, "--out", path, "--clients", str(args.clients), "--rate",
         str(args.rate), "--seed", str(args.seed)],
        stdin=subprocess.PIPE, stdout=subprocess.PIPE, text=True)
    check(process.stdout.readline() == "started\n", f"{args.clients} clients")
    return process
