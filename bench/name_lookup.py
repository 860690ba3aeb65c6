"""CPU for a resident's name lookup as a registered people list grows to a million."""
import argparse
import os
import resource
from collections.abc import Iterator
from typing import Any

import harness  # type: ignore[import]
from case_reads import cpu_ns
from facts import Trouble

SIZES = (10_000, 1_000_000)
LOOKUPS = 50


def spent_ns(bench: Any) -> int:
    """By the nodes and by all commands that have ended."""
    usage = resource.getrusage(resource.RUSAGE_CHILDREN)
    nodes = sum(cpu_ns(bench.lab.pid(node)) for node in bench.nodes)
    return int((usage.ru_utime + usage.ru_stime) * 1e9 + nodes)


def measure(bench: Any) -> Iterator[dict[str, object]]:
    from directory_office import Office  # type: ignore[import]
    bench.strict_reads = True
    bench.up(3, 3000, options=["--directory"])
    office = Office(bench)
    office.enrol("roof")
    costs = []
    for size in SIZES:
        file = office.with_residents(size - len(office.desk.ibans))
        before = spent_ns(bench)
        office.store(file=file)
        yield {"figure": "store and sign", "what": f"{size} people",
               "summary": f"{(spent_ns(bench) - before) / 1e9:.1f} CPU s, index "
                          f"{office.stored.with_suffix('.db').stat().st_size >> 20} MiB"}
        samples = []
        for _ in range(LOOKUPS):
            before = spent_ns(bench)
            own = office.names("roof")["own"]
            samples.append(spent_ns(bench) - before)
            if own["proof"]["values"][0] != office.desk.ibans["roof"]:
                raise Trouble(f"the lookup gave {own}")
        costs.append(sorted(samples)[LOOKUPS // 2])
        yield {"figure": "CPU for a name lookup", "what": f"{size} people", "ns": costs[-1]}
    if costs[-1] > 2 * costs[0]:
        raise Trouble(f"a lookup costs {costs[-1] / costs[0]:.1f} times as much in the large list")


def suite_directory(outer: Any, args: argparse.Namespace) -> Iterator[dict[str, object]]:
    bench = harness.Bench(args.build, os.path.join(outer.folder, "directory"))
    try:
        yield from measure(bench)
    finally:
        bench.down()
