#!/usr/bin/env python3
"""Runs a command, and prints the CPU time of every process that it started.

Nodes detach from the test that starts them, so the test's own resource usage leaves them out. As a
subreaper, this process becomes their parent. That also lets it end those that a failed or
interrupted test has left running.
"""
import contextlib
import ctypes
import os
import re
import signal
import sys

PR_SET_CHILD_SUBREAPER = 36
LINE = re.compile(r"\n?CPU time: ([\d.]+) s\n?")


def split(output: str) -> tuple[str, float]:
    """The output without this program's line, and the seconds in it."""
    found = LINE.findall(output)
    return LINE.sub("\n", output), float(found[-1]) if found else 0.0


def kill_orphans() -> None:
    """Killing one makes its children orphans too, so this repeats until none is left."""
    with contextlib.suppress(ChildProcessError):
        while True:
            with open(f"/proc/self/task/{os.getpid()}/children", encoding="ascii") as f:
                for child in f.read().split():
                    os.kill(int(child), signal.SIGKILL)
            os.wait()


def main() -> int:
    if ctypes.CDLL(None).prctl(PR_SET_CHILD_SUBREAPER, 1, 0, 0, 0) != 0:
        sys.exit("cpu_time.py: cannot become a subreaper")
    command = os.posix_spawnp(sys.argv[1], sys.argv[1:], os.environ,
                              setsigdef=[signal.SIGPIPE, signal.SIGXFSZ])  # Python ignores these
    for number in (signal.SIGINT, signal.SIGTERM):
        signal.signal(number, lambda received, _: os.kill(command, received))
    ended, status = os.wait()
    while ended != command:
        ended, status = os.wait()
    for number in (signal.SIGINT, signal.SIGTERM):
        signal.signal(number, signal.SIG_IGN)
    kill_orphans()
    times = os.times()
    print(f"\nCPU time: {times.children_user + times.children_system:.2f} s", file=sys.stderr)
    code = os.waitstatus_to_exitcode(status)
    return code if code >= 0 else 128 - code


if __name__ == "__main__":
    sys.exit(main())
