"""Measures a node's files each year, and checks that a pruned ledger stops growing."""
import collections
import json
import signal
from pathlib import Path

import harness
from retention import search

STEADY_YEAR = 7
PERMANENT = {"tree", "requests", "heads", "meta"}
# These vary by a few entries, with the calendar, elections and the rotation of the authorities.
VARYING = {"blocks", "records"}

Size = collections.namedtuple("Size", "entries data_bytes backup_bytes")


def measure(town):
    bench = town.bench
    bench.wait_level()
    harness.wait_for(lambda: not town.pruned_records() or all(
        town.council.lines("history", "show", "--node", name)[0]["purged"]
        for name in bench.nodes), "the nodes have rewritten their files")
    made = town.council.lines("backup", "new", town.folder / "backups", "--keep=1", "--rate=4096",
                              "--config", bench.lab.path("ville", "node.yaml"))[-1]["backup"]
    town.council.run("backup", "verify", made, "--from", town.folder / "audit")
    data = Path(bench.lab.path("ville", "data"))
    bench.kill("ville", signal.SIGTERM)  # a running node has entries that are in no file yet
    size = Size(search.entries(data), search.size_of(data), search.size_of(Path(made)))
    bench.start("ville")
    bench.wait_well()
    return size


def report(pruned, twin):
    for n, (ours, theirs) in enumerate(zip(pruned, twin), 1):
        print(json.dumps({"year": n, **ours.entries, "data_bytes": ours.data_bytes,
                          "backup_bytes": ours.backup_bytes, "twin": theirs[1:]}))


def check(pruned, twin, settled):
    """`settled`: the number of the last year in which a hold is placed or lifted. What the holds
    have kept is pruned three years later, so only the last two years are alike.

    The bytes also depend on the run's duration: a node keeps up to 1,024 recent tree heads, which
    take about a megabyte in the state, and as much again in a snapshot that does not share them."""
    for what, divisor in ("data_bytes", 5), ("backup_bytes", 10):
        ours, theirs = (getattr(years[-1], what) - getattr(years[STEADY_YEAR - 1], what)
                        for years in (pruned, twin))
        harness.check(ours < theirs / divisor,
                      f"{what} grow by {ours}, and the twin's by {theirs}")
    for family in sorted(pruned[-1].entries.keys() - PERMANENT):
        counts = [year.entries[family] for year in pruned[settled:]]
        half = len(counts) // 2
        gains = (min(counts[half:]) > max(counts[:half]) if family in VARYING
                 else counts[-1] > counts[-2])
        harness.check(not gains, f"{family} does not grow: {counts}; the twin has "
                                 f"{twin[-1].entries[family]}")
