"""A node's memory and restart with many communities in use, at the default `memory_mib`.

Each build deploys the contract that its own `community new` writes.
"""
import argparse
import contextlib
import io
import os
import signal
import statistics
import time
from collections.abc import Callable, Generator, Iterator
from pathlib import Path
from typing import Any

import case_reads
import harness  # type: ignore[import]
import measure
from facts import Trouble

MEMORY_MIB_MAX = 1.25 * 512
PLACEHOLDER = "zzname"
RESTARTS = 3
RESTART_RATIO_MAX = 0.6  # to release 0.4.0
RATIO_COMMUNITIES_MIN = 1000  # with fewer, a start's fixed costs decide

Figure = dict[str, Any]


class Communities:
    def __init__(self, bench: Any, args: argparse.Namespace) -> None:
        import district  # type: ignore[import]  # only this suite needs grpcio
        self.bench, self.args, self.ask = bench, args, district.patiently
        self.names = [f"c{n}" for n in range(args.communities)]
        self.town = district.District(bench, strict=True, election_ms=args.election_ms)
        self.town.cosigned = False  # else each request waits for the next signed tree head
        self.town.register("ville", "resident")
        self.contract_bytes = 0
        self.first_term = self.town.metric("raft_term")

    def each(self, what: str) -> Iterator[str]:
        for index, name in enumerate(self.names):
            if index % 100 == 0:
                self.args.progress(f"{what}: {index} of {len(self.names)}")
            yield name

    def deploy(self) -> None:
        """Each with its read policy."""
        home = Path(self.bench.folder, "template")
        self.bench.run("community", "new", PLACEHOLDER, f"--dir={home}", "--no-key", "--country=AT",
                       "--shares=operator", "--effective=2026-01-01", "--price=0.12")
        self.contract_bytes = (home / PLACEHOLDER).with_suffix(".rules").stat().st_size
        for name in self.each("deploying"):
            self.town.register("ville", f"{name}.office")
            for suffix in ".rules", ".access":
                text = (home / PLACEHOLDER).with_suffix(suffix).read_text("utf-8")
                (home / "next").with_suffix(suffix).write_text(text.replace(PLACEHOLDER, name),
                                                               "utf-8")
            self.bench.run("contract", "deploy", str(home / "next.rules"))

    def admit(self) -> None:
        for name in self.each("admitting"):
            self.town.do(f"{name}.office", f"solar.{name}", "admit",
                         {"owner": "resident", "meter": f"{name}.meter"})

    def read(self) -> None:
        """What the resident's pages ask for, at one node."""
        reader = self.town.person("resident")
        for name in self.each("reading"):
            self.ask(reader, "Contracts/Schema", contract=f"solar.{name}")
            rows = self.ask(reader, "Query/Rows", contract=f"solar.{name}", place="member").rows
            if len(rows) != 1:
                raise Trouble(f"the resident reads {len(rows)} members of solar.{name}")

    def restart_once(self, stop_signal: int) -> tuple[float, float]:
        """The seconds from a node's start until it answers, and its CPU seconds."""
        self.bench.kill("ville", stop_signal)
        began = time.monotonic()
        self.bench.start("ville")
        with contextlib.redirect_stdout(io.StringIO()):
            harness.wait_for(lambda: self.bench.status("ville")[1], "the node answers", seconds=600)
        return time.monotonic() - began, case_reads.cpu_ns(self.bench.lab.pid("ville")) / 1e9

    def restart(self, what: str, stop_signal: int, times: int) -> Figure:
        runs = [self.restart_once(stop_signal) for _ in range(times)]
        seconds, cpu = (round(statistics.median(values), 2) for values in zip(*runs))
        return {"figure": f"{len(self.names)} communities", "what": what, "seconds": seconds,
                "cpu_s": cpu, "contract_bytes": self.contract_bytes,
                "summary": f"{seconds} s, {cpu} s of CPU; contracts of {self.contract_bytes} B",
                "rss_peak_mb": measure.Cost(self.bench).peak}

    def measure(self, what: str, work: Callable[[], None]) -> Figure:
        began = time.monotonic()
        with contextlib.redirect_stdout(io.StringIO()):  # the test helpers print their checks
            work()
        seconds = round(time.monotonic() - began, 1)
        return {"figure": f"{len(self.names)} communities", "what": what, "seconds": seconds,
                "elections": int(self.town.metric("raft_term") - self.first_term),
                "summary": f"{seconds} s", "rss_peak_mb": measure.Cost(self.bench).peak}

    def figures(self) -> Iterator[Figure]:
        for what, work in (("deploy", self.deploy), ("admit a member", self.admit),
                           ("read", self.read), ("read again", self.read)):
            yield self.measure(what, work)
        # A killed node also applies the blocks since its last flush again, and compiles for them.
        yield self.restart("restart a killed node", signal.SIGKILL, 1)
        yield self.restart("restart a node", signal.SIGTERM, RESTARTS)
        yield self.measure("read after it", self.read)


def measured(folder: str, build: str, args: argparse.Namespace,
             label: str = "") -> Generator[Figure, None, dict[str, Figure]]:
    bench = harness.Bench(build, folder)
    figures: dict[str, Figure] = {}
    os.mkdir(bench.folder)
    try:
        with contextlib.redirect_stdout(io.StringIO()):
            all_ = Communities(bench, args)
        for figure in all_.figures():
            figures[figure["what"]] = figure
            yield {**figure, "figure": figure["figure"] + label}
    finally:
        bench.down()
    return figures


def suite_communities(outer: Any, args: argparse.Namespace) -> Iterator[Figure]:
    ours = yield from measured(os.path.join(outer.folder, "communities"), args.build, args)
    peak = max(max(figure["rss_peak_mb"]) for figure in ours.values())
    if peak > MEMORY_MIB_MAX:
        raise Trouble(f"a node has used {peak} MiB")
    if not args.earlier:
        return
    theirs = yield from measured(os.path.join(outer.folder, "earlier"), args.earlier, args,
                                 ", earlier build")
    ratios = {}
    for what in "restart a killed node", "restart a node":
        ratios[what], cpu = (round(ours[what][key] / theirs[what][key], 2)
                             for key in ("seconds", "cpu_s"))
        yield {"figure": "ratio to the earlier build", "what": what, "ratio": ratios[what],
               "cpu_ratio": cpu, "summary": f"time {ratios[what]}, CPU {cpu}"}
    if args.communities >= RATIO_COMMUNITIES_MIN and max(ratios.values()) > RESTART_RATIO_MAX:
        raise Trouble(f"a restart takes {max(ratios.values())} of the earlier build's time")
