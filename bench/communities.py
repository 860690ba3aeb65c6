"""A node's memory with many communities in use, at the default `memory_mib`."""
import argparse
import contextlib
import io
import os
import time
from collections.abc import Callable, Iterator
from pathlib import Path
from typing import Any

import harness  # type: ignore[import]
import measure
from facts import Trouble

MEMORY_MIB_MAX = 1.25 * 512
PLACEHOLDER = "zzname"


class Communities:
    def __init__(self, bench: Any, args: argparse.Namespace) -> None:
        import district  # type: ignore[import]  # only this suite needs grpcio
        self.bench, self.args, self.ask = bench, args, district.patiently
        self.names = [f"c{n}" for n in range(args.communities)]
        self.town = district.District(bench, "--strict-reads", election_ms=args.election_ms)
        self.town.cosigned = False  # else each request waits for the next signed tree head
        self.town.register("ville", "resident")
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

    def restart(self) -> None:
        self.bench.kill("ville")
        self.bench.start("ville")
        harness.wait_for(lambda: self.bench.status("ville")[1], "the node answers", seconds=600)

    def measure(self, what: str, work: Callable[[], None]) -> dict[str, Any]:
        began = time.monotonic()
        with contextlib.redirect_stdout(io.StringIO()):  # the test helpers print their checks
            work()
        seconds = round(time.monotonic() - began, 1)
        return {"figure": f"{len(self.names)} communities", "what": what, "seconds": seconds,
                "elections": int(self.town.metric("raft_term") - self.first_term),
                "summary": f"{seconds} s", "rss_peak_mb": measure.Cost(self.bench).peak}


def suite_communities(outer: Any, args: argparse.Namespace) -> Iterator[dict[str, object]]:
    bench = harness.Bench(args.build, os.path.join(outer.folder, "communities"))
    bench.level, peak = max(args.level, 4), 0
    os.mkdir(bench.folder)
    try:
        with contextlib.redirect_stdout(io.StringIO()):
            all_ = Communities(bench, args)
        for what, work in (("deploy", all_.deploy), ("admit a member", all_.admit),
                           ("read", all_.read), ("read again", all_.read),
                           ("restart a node", all_.restart), ("read after it", all_.read)):
            figure = all_.measure(what, work)
            peak = max(peak, *figure["rss_peak_mb"])
            yield figure
    finally:
        bench.down()
    if peak > MEMORY_MIB_MAX:
        raise Trouble(f"a node has used {peak} MiB")
