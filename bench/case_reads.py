"""CPU that a node spends on one person's care case as the number of other cases grows."""
import argparse
import ctypes
import os
import time
from collections.abc import Iterator
from typing import Any

import harness  # type: ignore[import]

LOADS = 300


def cpu_ns(pid: int) -> int:
    """Of all the process's threads, also those that have ended."""
    clock = ctypes.c_int()
    if error := ctypes.CDLL(None).clock_getcpuclockid(pid, ctypes.byref(clock)):
        raise OSError(error, os.strerror(error))
    return time.clock_gettime_ns(clock.value)


def measure(bench: Any, cases: int) -> Iterator[dict[str, object]]:
    import district  # type: ignore[import]  # only this suite needs grpcio
    town = district.District(bench, strict=True)
    town.open_care()
    town.cases("mother", "kid.visser")
    pid = bench.lab.pid("ville")
    for first, last in ((0, cases), (cases, 10 * cases)):
        town.cases("guardian", *(f"ward{i}" for i in range(first, last)))
        for role, party in (("holder", "kid.visser"), ("representative", "mother")):
            reader = town.person(party)
            town.wait_indexed(reader)
            rows, records = district.read_case(reader)
            before = cpu_ns(pid)
            for _ in range(LOADS):
                district.read_case(reader)
            yield {"figure": "CPU for a case", "what": f"{role}, {last} other cases",
                   "rows": rows, "entries": records, "ns": (cpu_ns(pid) - before) // LOADS}


def suite_cases(outer: Any, args: argparse.Namespace) -> Iterator[dict[str, object]]:
    bench = harness.Bench(args.build, os.path.join(outer.folder, "cases"))
    try:
        yield from measure(bench, args.cases)
    finally:
        bench.down()
