"""The `city` suite: measures each phase of city_load.py, then maintenance at that size."""
import argparse
import contextlib
import dataclasses
import datetime
import io
import itertools
import os
import resource
import time
import traceback
from collections.abc import Callable, Iterator
from functools import partial
from typing import Any
from unittest import mock

import district  # type: ignore[import]
import harness  # type: ignore[import]
import measure
import membership  # type: ignore[import]
import suites
import wall_clock  # type: ignore[import]
from city_load import City
from city_traffic import expect, percentiles

Figure = dict[str, Any]
Step = tuple[str, Callable[[], Figure]]
MAINTENANCE_S = 4 * 3600
QUIET, NEW_NODE, PRUNING = "payments, quiet", "lists, new node", "payments, pruning"


def term(city: City) -> int:
    return int(max(city.town.metric("raft_term", node) for node in city.bench.nodes))


def phase(city: City, work: Callable[[], None]) -> Figure:
    size, first_term, before = city.head().size, term(city), measure.Cost(city.bench)
    began, own_cpu = time.monotonic(), time.process_time()
    work()
    seconds = time.monotonic() - began
    city.wait_applied()  # what followers still have to do belongs to this phase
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
        return {"scale": city.args.scale,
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
    yield QUIET, partial(payments, city, city.quiet)
    yield "payments, timers firing", partial(payments, city, city.timers)
    yield "total", total
    yield "check", check


def add_node(city: City, machine: Any) -> None:
    city.bench.run("node", "add", machine.name, "--institution", "ville", *machine.said())


def catch_up(city: City, machine: Any) -> Figure:
    """Starts a node, and returns its CPU time when it has all blocks."""
    bench, name = city.bench, machine.name

    def height() -> int:
        time.sleep(0.5)  # each status starts a process
        expect("the new node runs", bool(bench.lab.pid(name)), True)
        return int((bench.status(name)[1] or {}).get("height") or 0)

    machine.start()
    city.wait("blocks of the new node", height, city.head().height, MAINTENANCE_S)
    fields = measure.read(f"/proc/{bench.lab.pid(name)}/stat").rpartition(")")[2].split()
    this_run = bench.log(name).rpartition(" starts with ")[2]
    return {"cpu_s": (int(fields[11]) + int(fields[12])) / os.sysconf("SC_CLK_TCK"),
            "from_snapshot": "the state is that of height" in this_run}


def absent_node(city: City) -> Any:
    """An empty node always gets a snapshot. One that stops before the load replays the log."""
    machine = membership.Machine(city.bench, "ville", "ville.replay")
    add_node(city, machine)
    catch_up(city, machine)
    city.bench.kill(machine.name, 15)
    membership.forget(city.bench, machine.name)
    return machine


def maintenance(city: City, absent: Any, joiner: Any) -> Iterator[Step]:
    replay_cpu_s: dict[str, float] = {}
    bench, backups = city.bench, os.path.join(city.bench.folder, "backups")

    def restart() -> Figure:
        follower = min(set(bench.nodes) - {bench.leader()})
        return {**suites.restarts(bench, follower, 9), "rss_peak_mb": measure.Cost(bench).peak}

    def backup() -> Figure:
        bench.run("backup", "new", backups, "--config", bench.lab.path("ville", "node.yaml"),
                  timeout=MAINTENANCE_S)
        return {}

    def verify(*options: str) -> Figure:
        before = resource.getrusage(resource.RUSAGE_CHILDREN)
        result = bench.json("backup", "verify", backups, "--scratch", bench.folder, "--ledger-id",
                            city.town.ledger_id, *options, timeout=MAINTENANCE_S)
        after = resource.getrusage(resource.RUSAGE_CHILDREN)
        expect("verified from a snapshot", result["snapshot_height"] > 0, bool(options))
        cpu_s = after.ru_utime + after.ru_stime - before.ru_utime - before.ru_stime
        return {"cpu_s": round(cpu_s, 2), "from_snapshot": bool(options)}

    def join_by_replay() -> Figure:
        figure = catch_up(city, absent)
        with contextlib.redirect_stdout(io.StringIO()):
            membership.remove(bench, absent.name)
        return figure

    def join() -> Figure:
        add_node(city, joiner)
        city.town.addresses[joiner.name] = f"127.0.0.1:{joiner.client}"
        figure = catch_up(city, joiner)
        expect("the new node installed a snapshot", figure["from_snapshot"], True)
        return figure

    def new_node() -> Figure:
        """All lists go to it, for at least as long as it rebuilds the snapshot's row index."""
        def rebuild() -> None:
            city.wait("row indexes built", lambda: int("has built its row" in bench.log("ville.2")),
                      1, MAINTENANCE_S)

        traffic, began = city.traffic, time.monotonic()
        with mock.patch.object(traffic, "readers", [district.Reader(city.town, "ville.2")]):
            traffic.during(rebuild, may_slow=False)
        seconds = round(time.monotonic() - began, 2)
        bench.run("node", "promote", "ville.2", "--wait")
        measure.level(bench)
        return {"seconds": seconds, "reads": len(traffic.reads), "summary": f"{seconds} s",
                **percentiles(traffic.payments), **percentiles(traffic.reads, "read_")}

    def timed(work: Callable[[], Figure]) -> Figure:
        began = time.monotonic()
        figure = work()
        seconds = round(time.monotonic() - began, 2)
        return {**figure, "seconds": seconds, "summary": f"{seconds} s",
                "rss_peak_mb": measure.Cost(bench).peak}

    def compared(task: str, work: Callable[[], Figure]) -> Figure:
        figure = timed(work)
        figure["summary"] += f", {figure['cpu_s']} s of CPU"
        if not figure["from_snapshot"]:
            replay_cpu_s[task] = figure["cpu_s"]
        elif task in replay_cpu_s:
            figure["share_of_replay"] = round(figure["cpu_s"] / replay_cpu_s[task], 3)
            figure["summary"] += f", {figure['share_of_replay']:.0%} of replay"
        else:  # the log has outgrown log_tail_bytes
            figure["summary"] += ", from a snapshot; replay was not measured"
        return figure

    yield "node joins by replay", partial(compared, "join", join_by_replay)
    yield "restart after SIGKILL", restart
    yield "node joins", partial(compared, "join", join)
    yield NEW_NODE, new_node
    yield "backup", partial(timed, backup)
    yield "backup verification", partial(compared, "verify", verify)
    yield "verification, snapshot", partial(compared, "verify", partial(verify, "--from-snapshot"))


def pruning(city: City) -> Iterator[Step]:
    """Everything so far is pruned, 431 days later. The lab's profile votes for all institutions."""
    bench = city.bench
    today = datetime.datetime.fromtimestamp(city.head().time_ns / 1e9, datetime.timezone.utc).date()

    def complete() -> int:
        shown = [district.patiently(town.clerk, "Archive/History") for town in city.via.values()]
        return sum(one.cut.position > 0 and one.purged for one in shown)

    def work() -> None:
        city.advance(today + datetime.timedelta(days=431))
        city.wait("nodes that have pruned", complete, len(bench.nodes), MAINTENANCE_S)

    def prune() -> Figure:
        with contextlib.redirect_stdout(io.StringIO()):
            membership.remove(bench, "ville.2")
        bench.run("proposal", "new", "action", "setting_change", "--arg=name=history_days",
                  "--arg=value=400")
        city.advance(today + datetime.timedelta(days=415))
        size = -1
        while size != (size := city.head().size):  # the timers of that year
            time.sleep(2)
        bench.run("history", "prune", "--before", str(today + datetime.timedelta(days=2)))
        before = max(measure.disk_bytes(bench)) >> 20
        figure = payments(city, work)
        after = max(measure.disk_bytes(bench)) >> 20
        pruned = bench.json("history", "show")["oldest_position"]
        return figure | {"pruned": pruned, "disk_mb_before": before, "disk_mb_after": after,
                         "summary": f"{pruned:,} of {size:,} records, {before} to {after} MB, "
                                    f"{figure['elections']} elections"}

    yield PRUNING, prune


def compare_lists(figure: Figure, quiet: Figure, most: float) -> None:
    slowdown = round(figure["read_p99_ms"] / quiet["read_p99_ms"], 2)
    figure["read_p99_to_quiet"] = slowdown
    if slowdown > most:
        raise AssertionError(f"lists' p99 is {figure['read_p99_ms']} ms, over {most:g} "
                             f"times the {quiet['read_p99_ms']} ms of the quiet ledger")


def attempt(city: City, name: str, step: Callable[[], Figure], done: dict[str, Figure]) -> Figure:
    """A failure becomes part of the figure, so that a long run still measures the other steps."""
    city.args.progress(name)
    figure = done[name] = {"figure": "city", "what": name}
    try:
        figure |= step()
        city.traffic.check()
        if name in (NEW_NODE, PRUNING):
            compare_lists(figure, done[QUIET], city.args.list_slowdown)
    except Exception as failure:
        traceback.print_exc()
        figure["failed"] = repr(failure)
    return figure


def run(outer: Any, args: argparse.Namespace) -> Iterator[Figure]:
    bench = harness.Bench(args.build, os.path.join(outer.folder, "city"))
    os.mkdir(bench.folder)
    # Later suites must not inherit the clock. In one session, the threads' priorities take effect.
    with mock.patch.dict(os.environ, CONCORDAT_LAB_ONE_SESSION="1"):
        try:
            with contextlib.redirect_stdout(io.StringIO()):  # the test helpers print their checks
                city = City(bench, wall_clock.Clock(args.build, bench.folder), args)
                absent = absent_node(city)
                # Now: this process would find a certificate of the advanced clock not yet valid.
                joiner = membership.Machine(bench, "ville", "ville.2")
            done: dict[str, Figure] = {}
            for name, step in itertools.chain(workload(city), maintenance(city, absent, joiner),
                                              pruning(city)):
                yield attempt(city, name, step, done)
        finally:
            bench.down()
