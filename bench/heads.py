"""What signed heads of the tree cost: the same load on two ledgers, in turn. One signs as shipped,
the other has the longest interval that a genesis may say, so nothing is signed after its first
head."""
import os
import statistics
import time

import harness
from facts import Trouble
from suites import Transfers

SHIPPED_MS, NEVER_MS = 1000, 3600000
LOADS = (("64 clients", {"clients": 64}),
         ("batches", {"clients": 4, "events": 1000, "in_flight": 1}))


class Ledger:
    """A lab of its own, with one interval between heads."""

    def __init__(self, args, folder, interval_ms):
        self.signs = interval_ms == SHIPPED_MS
        self.bench = harness.Bench(args.build, os.path.join(folder, f"heads-{interval_ms}"))
        self.bench.up(args.nodes, args.election_ms, ["--head-interval-ms", str(interval_ms)])
        self.transfers = Transfers(self.bench, args)
        self.rates = {name: [] for name, _ in LOADS}
        self.cpu = {name: [] for name, _ in LOADS}

    def run(self, name, options):
        figure = self.transfers.run(f"heads {'on' if self.signs else 'off'}, {name}", **options)
        self.check_covered()
        self.rates[name].append(figure["rate_per_s"])
        self.cpu[name].append(figure["server_cpu_s_per_1000_records"])
        return figure

    def check_covered(self):
        """Whether receipts reach the last record, which only a ledger that signs may do."""
        deadline = time.time() + 5 * SHIPPED_MS / 1000
        while True:
            facts = self.bench.status()[1] or {"nodes": []}
            covered = [n.get("cosigned_size", 0) for n in facts["nodes"]]
            size = facts.get("at", facts).get("size", 0)
            if not self.signs:
                if max(covered, default=0) > size / 2:
                    raise Trouble(f"heads are off, and receipts reach {covered} of {size} records")
                return
            if covered and min(covered) == size:
                return
            if time.time() > deadline:
                raise Trouble(f"receipts reach {covered} of {size} records")
            time.sleep(0.1)


def idle(ledger):
    """One client alone: recorded, then cosigned. The next request goes out when the last receipt has
    come, that is, when a head has just been signed: the longest wait there is."""
    recorded = ledger.transfers.run("heads, idle, recorded")
    cosigned = ledger.transfers.run("heads, idle, cosigned", cosigned=True)
    bound = SHIPPED_MS + recorded["p99_ms"]
    cosigned["bound_ms"] = round(bound, 1)
    cosigned["checked"] += ", each answer with its receipt"
    yield recorded
    yield cosigned
    if cosigned["p50_ms"] > bound:
        raise Trouble(f"a receipt takes {cosigned['p50_ms']} ms at idle, over one interval and one "
                      f"commit: {bound:.1f} ms")


def suite_heads(bench, args):
    """The same loads with heads and without, in turn, `--rounds` times; and receipts at idle."""
    ledgers = []
    try:
        for interval in (SHIPPED_MS, NEVER_MS):
            ledgers.append(Ledger(args, bench.folder, interval))
        for _ in range(args.rounds):
            for name, options in LOADS:
                for ledger in ledgers:
                    yield ledger.run(name, options)
        for name, _ in LOADS:
            on, off = (statistics.median(ledger.rates[name]) for ledger in ledgers)
            cpu = [statistics.median(ledger.cpu[name]) for ledger in ledgers]
            yield {"figure": f"heads, {name}", "on_per_s": on, "off_per_s": off,
                   "what": f"on / off = {on / off:.3f}, CPU {cpu[0] / cpu[1]:.3f}",
                   "ratio": round(on / off, 4), "cpu_ratio": round(cpu[0] / cpu[1], 4),
                   "rounds": args.rounds, "checked": "medians of the rounds above"}
        yield from idle(ledgers[0])
    finally:
        for ledger in ledgers:
            ledger.bench.down()
