"""What a month of readings costs the nodes of a `community`: CPU and stored bytes per reading."""
import argparse
import json
import os
import subprocess
import time
from collections.abc import Iterator
from typing import Any, NamedTuple

import community_data  # type: ignore[import]
import french
import harness  # type: ignore[import]
import measure
from facts import Trouble

CONTRACT, ORGANISER = community_data.CONTRACT, "pmo.roquefort"
VARIANTS = ("french", "key", "sellers")
COMMAND_RUNS = 10
Figure = dict[str, Any]


class Readings(NamedTuple):
    path: str
    meters: list[str]
    total: int
    slots: int
    shareable_mwh: int


def generate(folder: str, args: argparse.Namespace) -> Readings:
    path = os.path.join(folder, "community.csv")
    meters = community_data.points_of(args.members, args.producers)
    community_data.generate(path, args.days, names=meters)
    total = shareable = 0
    for _, values in community_data.read_wide(path):
        made = sum(mwh for meter, mwh in values.items() if meter[0] == "p")
        shareable += min(made, sum(values.values()) - made)
        total += len(values)
    return Readings(path, meters, total, args.days * 96, shareable)


def set_up(bench: Any, meters: list[str], variant: str) -> None:
    """The key has shares, a second round and a rank, so it too shares all that can be shared."""
    terms = {"key": {"window_months": 1200}, "sellers": {"seller": "producers"}}
    community_data.deploy_community(bench, CONTRACT, meters, **terms.get(variant, {}))
    if variant == "key":
        consumers = sorted(meter for meter in meters if meter[0] == "c")
        share = f"{10000 // len(consumers) / 100:.2f} pct"
        parts = [{"meter": meter, "share": share, "rank": 1} for meter in consumers]
        bench.run("submit", CONTRACT, "set_key", "--as", ORGANISER, "--arg=reason=Statutes",
                  f"--arg=since={community_data.FIRST_DAY}", "--arg=rounds=2",
                  f"--arg=parts={json.dumps(parts)}", profile=bench.role(ORGANISER))


def command_ms(bench: Any) -> float:
    """The CPU of a command that does little but fetch and compile the contract."""
    profile, before = bench.role(ORGANISER), measure.children_cpu()
    for _ in range(COMMAND_RUNS):
        bench.run("submit", CONTRACT, "admit", "--arg=owner=new.owner", "--arg=meter=new",
                  "--as", ORGANISER, "--dry-run", profile=profile)
    spent: float = measure.children_cpu() - before
    return round(spent * 1000 / COMMAND_RUNS, 1)


def monthly_sums(bench: Any, readings: Readings) -> dict[tuple[str, ...], tuple[str, str]]:
    sums = {tuple(line["key"]): (line["row"]["energy"], line["row"]["local"])
            for line in community_data.rows(bench, "monthly")}
    for side in "cp":
        shared = sum(community_data.mwh(local)
                     for (_, meter), (_, local) in sums.items() if meter[0] == side)
        if shared != readings.shareable_mwh:
            raise Trouble(f"{shared} mWh were shared instead of {readings.shareable_mwh}")
    return sums


def timed_import(bench: Any, readings: Readings) -> Figure:
    command = community_data.import_command(bench, readings.path, names=readings.meters)
    measure.check_state(bench)
    before, own, began = measure.Cost(bench), measure.children_cpu(), time.monotonic()
    done = subprocess.run(command, capture_output=True, text=True, check=False)
    seconds, own = time.monotonic() - began, measure.children_cpu() - own
    if done.returncode != 0:
        raise Trouble(f"the import failed: {done.stderr[-2000:]}")
    measure.level(bench)
    after = measure.Cost(bench)
    report = json.loads(done.stdout.splitlines()[-1])
    if report["accepted"] != readings.slots or report["rejected"] != 0:
        raise Trouble(f"{readings.slots} slots were sent; the ledger says {report}")
    measure.check_state(bench)
    node_cpu = (after.cpu - before.cpu) / len(bench.nodes)
    return {"readings": readings.total, "unit": "readings/s", "seconds": round(seconds, 2),
            "rate_per_s": round(readings.total / seconds, 1), "events": readings.slots,
            "node_cpu_us_per_reading": round(node_cpu * 1e6 / readings.total, 3),
            "import_cpu_us_per_reading": round(own * 1e6 / readings.total, 2),
            **measure.cost_figures(before, after, readings.slots)}


def measured(folder: str, build: str, args: argparse.Namespace, readings: Readings,
             variant: str) -> tuple[Figure, object]:
    """In a lab of its own, whose state holds nothing else. Also returns the monthly sums."""
    bench = harness.Bench(build, os.path.join(folder, f"import-{variant}"))
    try:
        bench.up(args.nodes, max(args.election_ms, 3000))
        set_up(bench, readings.meters, variant)
        term = bench.facts()["term"]
        figure = {"figure": "import", "what": f"community, {variant}", "days": args.days,
                  **timed_import(bench, readings), "elections": bench.facts()["term"] - term,
                  "command_ms": command_ms(bench)}
        sums = monthly_sums(bench, readings)
        state = measure.state_bytes_at_rest(bench)
        figure["state_bytes_per_reading"] = round(state / readings.total, 1)
        figure["disk_mb"] = [round(size / 1e6, 1) for size in measure.disk_bytes(bench)]
    finally:
        bench.down()
    figure["summary"] = (f"{figure['state_bytes_per_reading']} B, "
                         f"{figure['node_cpu_us_per_reading']:.2f} us a reading and node")
    figure["checked"] = "counts, shared energy, equal digests, trial balance zero"
    return figure, sums


def compared(ours: Figure, theirs: Figure) -> Figure:
    state, cpu, command = (round(ours[key] / theirs[key], 3) for key in (
        "state_bytes_per_reading", "node_cpu_us_per_reading", "command_ms"))
    return {"figure": "import", "what": "ratio to the earlier build", "state_ratio": state,
            "node_cpu_ratio": cpu, "command_ratio": command,
            "summary": f"state {state}, node CPU {cpu}, a command's start {command}"}


def suite_import(outer: Any, args: argparse.Namespace) -> Iterator[Figure]:
    if "french" in args.variants:
        yield from french.import_figures(outer.folder, args)
    readings = generate(outer.folder, args)
    ours, our_sums = measured(outer.folder, args.build, args, readings, "default")
    yield ours
    if args.earlier:
        theirs, their_sums = measured(outer.folder, args.earlier, args, readings, "earlier")
        if our_sums != their_sums:
            raise Trouble("the two builds give different monthly sums")
        yield theirs
        yield compared(ours, theirs)
    for variant in args.variants:
        if variant != "french":
            yield measured(outer.folder, args.build, args, readings, variant)[0]
