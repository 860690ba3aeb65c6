"""The `city` suite: measures each phase of city_load.py, then maintenance at that size."""
import argparse
import contextlib
import dataclasses
import io
import os
import time
from collections.abc import Callable, Iterator
from functools import partial
from typing import Any
from unittest import mock

import decades  # type: ignore[import]
import harness  # type: ignore[import]
import measure
import members  # type: ignore[import]
import suites
from city_load import City
from city_traffic import expect, percentiles

Figure = dict[str, Any]
MAINTENANCE_S = 4 * 3600


def term(city: City) -> int:
    return int(max(city.town.metric("raft_term", node) for node in city.bench.nodes))


def phase(city: City, name: str, work: Callable[[], None]) -> Figure:
    city.args.progress(name)
    size, first_term, before = city.head().size, term(city), measure.Cost(city.bench)
    began, own_cpu = time.monotonic(), time.process_time()
    work()
    seconds = time.monotonic() - began
    city.wait_indexed()  # what followers and the index still have to do belongs to this phase
    records, after = city.head().size - size, measure.Cost(city.bench)
    return {"figure": "city", "what": name, "records": records, "seconds": round(seconds, 2),
            "rate_per_s": round(records / seconds), "unit": "records/s",
            "payments": len(city.traffic.payments), "reads": len(city.traffic.reads),
            "generator_cpu_s": round(time.process_time() - own_cpu, 2),
            "elections": term(city) - first_term, **measure.cost_figures(before, after, records)}


def workload(city: City) -> Iterator[Figure]:
    size, first_term, before = city.head().size, term(city), measure.Cost(city.bench)
    yield phase(city, "residents", city.residents)
    for name, work in (("care budgets", city.care), ("energy communities", city.energy),
                       ("tax bills", city.bills)):
        yield phase(city, name, partial(city.traffic.during, work, may_slow=True))
    p99 = []
    # Only these report latency: while loading, the generator itself would delay the calls.
    for name, work in (("payments, quiet", city.quiet), ("payments, timers firing", city.timers)):
        figure = phase(city, name, partial(city.traffic.during, work, may_slow=False))
        figure |= percentiles(city.traffic.payments) | percentiles(city.traffic.reads, "read_")
        p99.append(figure["p99_ms"])
        yield figure
    records = city.head().size - size
    cost = measure.cost_figures(before, measure.Cost(city.bench), records)
    checked = city.check()
    measure.level(city.bench)
    elections, disk = term(city) - first_term, [n >> 20 for n in measure.disk_bytes(city.bench)]
    yield {"figure": "city", "what": "total", "scale": city.args.scale, "level": city.bench.level,
           **dataclasses.asdict(city.size), "records": records, **cost, "elections": elections,
           "disk_mb": disk, "p99_ratio": round(p99[1] / p99[0], 2),
           "summary": f"{elections} elections, {max(disk)} MB on disk",
           "checked": f"{checked} balances, every outcome and read, equal digests"}


def maintenance(city: City) -> Iterator[Figure]:
    bench, backups = city.bench, os.path.join(city.bench.folder, "backups")
    follower = min(set(bench.nodes) - {bench.leader()})
    city.args.progress("restart")
    yield {"figure": "city", "what": "restart after SIGKILL", **suites.restarts(bench, follower, 9),
           "rss_peak_mb": measure.Cost(bench).peak}

    def backup() -> None:
        bench.run("backup", backups, "--config", bench.lab.path("ville", "node.yaml"),
                  timeout=MAINTENANCE_S)

    def verify() -> None:
        bench.run("backup", "verify", backups, "--scratch", bench.folder, "--ledger-id",
                  city.town.ledger_id, timeout=MAINTENANCE_S)

    def join() -> None:
        machine = members.Machine(bench, "ville", "ville.2")
        bench.run("node", "add", machine.name, "--institution", "ville", *machine.said())
        machine.start()

        def height() -> int:
            expect("the new node runs", bool(bench.lab.pid(machine.name)), True)
            return int((bench.status(machine.name)[1] or {}).get("height") or 0)

        city.wait("blocks of the new node", height, city.head().height, MAINTENANCE_S)
        bench.run("node", "promote", machine.name, "--wait")
        measure.level(bench)

    for name, work in (("backup", backup), ("backup verification", verify), ("node joins", join)):
        city.args.progress(name)
        began = time.monotonic()
        work()
        seconds = round(time.monotonic() - began, 2)
        yield {"figure": "city", "what": name, "seconds": seconds, "summary": f"{seconds} s",
               "rss_peak_mb": measure.Cost(bench).peak}


def run(outer: Any, args: argparse.Namespace) -> Iterator[Figure]:
    bench = harness.Bench(args.build, os.path.join(outer.folder, "city"))
    bench.level = max(args.level, 3)
    os.mkdir(bench.folder)
    with mock.patch.dict(os.environ):  # later suites must not inherit the clock
        try:
            with contextlib.redirect_stdout(io.StringIO()):  # the test helpers print their checks
                city = City(bench, decades.Clock(args.build, bench.folder), args)
            yield from workload(city)
            yield from maintenance(city)
        finally:
            bench.down()
