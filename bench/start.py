"""The CPU time of starting the command, beside that of `openssl version`, which also loads TLS."""
import argparse
import os
import statistics
from collections.abc import Iterator
from typing import Any

from facts import Trouble

RUNS = 101
RATIO_MAX = 2


def cpu_ms(*command: str) -> float:
    child = os.posix_spawnp(command[0], command, os.environ,
                            file_actions=[(os.POSIX_SPAWN_OPEN, 1, os.devnull, os.O_WRONLY, 0)])
    _, status, usage = os.wait4(child, 0)
    if status != 0:
        raise Trouble(f"`{' '.join(command)}` failed")
    return float(usage.ru_utime + usage.ru_stime) * 1000


def suite_start(bench: Any, args: argparse.Namespace) -> Iterator[dict[str, object]]:
    program = os.path.join(args.build, "cli", "concordat")
    in_turn = [(cpu_ms(program, "--version"), cpu_ms("openssl", "version")) for _ in range(RUNS)]
    ours, theirs = (statistics.median(times) for times in zip(*in_turn))
    ratio = ours / theirs
    yield {"figure": "start", "what": "concordat --version", "cpu_ms": round(ours, 2),
           "openssl_cpu_ms": round(theirs, 2), "ratio": round(ratio, 2),
           "summary": f"{ours:.1f} ms of CPU, {ratio:.2f} times `openssl version`"}
    if ratio > RATIO_MAX:
        raise Trouble(f"the command's start takes {ratio:.2f} times the CPU of `openssl version`")
