"""What the row index must survive, in a lab of district.py whose node `ville` has one."""
import datetime
from collections.abc import Iterator
from typing import Any

import membership
from district import patiently
from harness import check, wait_for
from node_settings import restart

JOINER, BUILT, SCANS = "ville.2", "has built its row index", "lists scan their tables"
DAY_S = 86400


def new_machine(d: Any) -> Any:
    """Call it before the clock advances, or its certificate is not yet valid for this process."""
    return membership.Machine(d.bench, "ville", JOINER)


def join(d: Any, machine: Any) -> None:
    d.bench.run("node", "add", JOINER, "--institution", "ville", *machine.said())
    machine.start()
    d.addresses[JOINER] = f"127.0.0.1:{machine.client}"
    wait_for(lambda: "the state is that of height" in d.bench.log(JOINER), "a snapshot", bool, 120)


def prune(d: Any, clock: Any) -> None:
    """Everything so far."""
    def now_s() -> float:
        return float(patiently(d.clerk, "Contracts/List").at.time_ns / 1e9)

    def advance(days: int) -> None:
        wanted = now_s() + (days - 1) * DAY_S
        clock.advance(days)
        wait_for(lambda: now_s() > wanted, f"{days} days later")

    today = datetime.date(1970, 1, 1) + datetime.timedelta(seconds=now_s())
    d.bench.run("proposal", "new", "action", "setting_change", "--arg=name=history_days",
                "--arg=value=400")
    advance(415)
    d.bench.run("history", "prune", "--before", str(today + datetime.timedelta(2)))
    advance(16)
    for node in d.bench.nodes:
        reader = d.certified(node, "ville", "client")
        wait_for(lambda: patiently(reader, "Archive/History"), f"{node} has pruned",
                 lambda shown: shown.cut.position > 0 and shown.purged, 300)


def trials(d: Any, clock: Any, machine: Any, erasable: int) -> Iterator[tuple[str, str]]:
    """Yields what has happened, and the node whose lists must still equal a scan."""
    restart(d, "ville", 9, lambda: None)
    yield "a crash", "ville"
    d.agree("erase", position=str(erasable))
    yield "an erasure", "ville"
    join(d, machine)
    yield "a snapshot", JOINER
    wait_for(lambda: BUILT in d.bench.log(JOINER), "the new node builds its own index")
    prune(d, clock)
    yield "a pruning", "ville"
    yield "a snapshot and a pruning", JOINER
    check(SCANS not in d.bench.log("ville"), "the index was never missing")
