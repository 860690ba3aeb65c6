"""The `city` suite: measures each phase of city_load.py, then maintenance at that size."""
import argparse
import contextlib
import dataclasses
import io
import itertools
import os
import time
import traceback
from collections.abc import Callable, Iterator
from concurrent.futures import ThreadPoolExecutor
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
Step = tuple[str, Callable[[], Figure]]
MAINTENANCE_S = 4 * 3600


def term(city: City) -> int:
    return int(max(city.town.metric("raft_term", node) for node in city.bench.nodes))


def phase(city: City, work: Callable[[], None]) -> Figure:
    size, first_term, before = city.head().size, term(city), measure.Cost(city.bench)
    began, own_cpu = time.monotonic(), time.process_time()
    work()
    seconds = time.monotonic() - began
    city.wait_indexed()  # what followers and the index still have to do belongs to this phase
    records, after = city.head().size - size, measure.Cost(city.bench)
    return {"records": records, "seconds": round(seconds, 2),
            "rate_per_s": round(records / seconds), "unit": "records/s",
            "payments": len(city.traffic.payments), "reads": len(city.traffic.reads),
            "generator_cpu_s": round(time.process_time() - own_cpu, 2),
            "elections": term(city) - first_term, **measure.cost_figures(before, after, records)}


def payments(city: City, work: Callable[[], None]) -> Figure:
    """Only these phases report latency: while loading, the generator would delay the calls."""
    figure = phase(city, partial(city.traffic.during, work, may_slow=False))
    return figure | percentiles(city.traffic.payments) | percentiles(city.traffic.reads, "read_")


def workload(city: City) -> Iterator[Step]:
    size, first_term, before = city.head().size, term(city), measure.Cost(city.bench)

    def total() -> Figure:
        city.traffic.pay_rest()
        records = city.head().size - size
        cost = measure.cost_figures(before, measure.Cost(city.bench), records)
        elections, disk = term(city) - first_term, [n >> 20 for n in measure.disk_bytes(city.bench)]
        return {"scale": city.args.scale, "level": city.bench.level,
                **dataclasses.asdict(city.size), "records": records, **cost, "elections": elections,
                "disk_mb": disk, "summary": f"{elections} elections, {max(disk)} MB on disk"}

    def check() -> Figure:
        checked = city.check()
        measure.level(city.bench)
        return {"summary": f"{checked} balances, equal digests",
                "elections": term(city) - first_term, "rss_peak_mb": measure.Cost(city.bench).peak}

    yield "residents", partial(phase, city, city.residents)
    for name, work in (("care budgets", city.care), ("energy communities", city.energy),
                       ("tax bills", city.bills)):
        yield name, partial(phase, city, partial(city.traffic.during, work, may_slow=True))
    yield "payments, quiet", partial(payments, city, city.quiet)
    yield "payments, timers firing", partial(payments, city, city.timers)
    yield "total", total
    yield "check", check


def maintenance(city: City) -> Iterator[Step]:
    bench, backups = city.bench, os.path.join(city.bench.folder, "backups")

    def restart() -> Figure:
        follower = min(set(bench.nodes) - {bench.leader()})
        return {**suites.restarts(bench, follower, 9), "rss_peak_mb": measure.Cost(bench).peak}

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
            time.sleep(0.5)  # each status starts a process
            expect("the new node runs", bool(bench.lab.pid(machine.name)), True)
            return int((bench.status(machine.name)[1] or {}).get("height") or 0)

        city.wait("blocks of the new node", height, city.head().height, MAINTENANCE_S)
        bench.run("node", "promote", machine.name, "--wait")
        measure.level(bench)

    def timed(work: Callable[[], None]) -> Figure:
        began = time.monotonic()
        work()
        seconds = round(time.monotonic() - began, 2)
        return {"seconds": seconds, "summary": f"{seconds} s",
                "rss_peak_mb": measure.Cost(bench).peak}

    yield "restart after SIGKILL", restart
    yield "backup", partial(timed, backup)
    with ThreadPoolExecutor(1) as pool:  # each of the two replays the ledger on one core
        verification = pool.submit(timed, verify)
        yield "node joins", partial(timed, join)
        yield "backup verification", verification.result


def attempt(city: City, name: str, step: Callable[[], Figure]) -> Figure:
    """A failure becomes part of the figure, so that a long run still measures the other steps."""
    city.args.progress(name)
    figure = {"figure": "city", "what": name}
    try:
        figure |= step()
        city.traffic.check()
    except Exception as failure:
        traceback.print_exc()
        figure["failed"] = repr(failure)
    return figure


def run(outer: Any, args: argparse.Namespace) -> Iterator[Figure]:
    bench = harness.Bench(args.build, os.path.join(outer.folder, "city"))
    bench.level = max(args.level, 3)
    os.mkdir(bench.folder)
    with mock.patch.dict(os.environ):  # later suites must not inherit the clock
        try:
            with contextlib.redirect_stdout(io.StringIO()):  # the test helpers print their checks
                city = City(bench, decades.Clock(args.build, bench.folder), args)
            for name, step in itertools.chain(workload(city), maintenance(city)):
                yield attempt(city, name, step)
        finally:
            bench.down()
