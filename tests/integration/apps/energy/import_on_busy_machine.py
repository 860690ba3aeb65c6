"""An import on a machine that is busy with other things: slow is not hung, and hung is not slow.

Two processes keep the cores busy while readings are imported. The import is killed half-way and run
again: no request is sent again because the ledger is slow. Then the node that it speaks to is
stopped (SIGSTOP): the import leaves it. Every slot is settled exactly once.
"""
import json
import os
import pty
import re
import signal
import subprocess
import sys
import time

import community_data
import harness
from harness import check

HOGS = 2
MORE_DAYS = 6   # for the import that loses its node
HELD_S = 4      # an import that is to be interrupted takes so long at least


def hog():
    """Keeps one core busy until it is killed."""
    return subprocess.Popen([sys.executable, "-c", "while True: pass"])


class Terminal:
    """The import as a person sees it: standard error is a terminal. It is held to a rate, or
    fast nodes would be done before the test can step in."""

    def __init__(self, bench, path, days):
        command = community_data.import_command(bench, path,
                                                days * 96 * len(community_data.POINTS) // HELD_S)
        command.remove("--json")
        ours, theirs = pty.openpty()
        self.lines, self.screen = [], ours
        self.process = subprocess.Popen(command, stdout=subprocess.DEVNULL, stderr=theirs)
        os.close(theirs)

    def percent(self):
        """The next figure that the progress shows; None at the end."""
        while True:
            try:
                text = os.read(self.screen, 4096).decode(errors="replace")
            except OSError:  # the other side is closed
                return None
            self.lines += [line.strip() for line in re.split(r"[\r\n]+", text) if "%" in line]
            if self.lines:
                return int(self.lines[-1].split("%")[0])

    def reach(self, least):
        """Reads until so many percent are done; None at the end."""
        at = self.percent()
        while at is not None and at < least:
            at = self.percent()
        return at

    def wait(self):
        """Reads to the end; gives the exit code."""
        while self.percent() is not None:
            pass
        os.close(self.screen)
        return self.process.wait()


def killed_half_way(bench, path, days):
    """Nodes finish the requests that are under way, up to eight of a day each: the days after
    the kill must be more."""
    terminal = Terminal(bench, path, days)
    at = terminal.reach(40)
    terminal.process.kill()
    terminal.wait()
    check(at is not None and at < 100, f"killed at {at} %: {terminal.lines[-1]}")
    check("sent again" not in terminal.lines[-1], "until then nothing was sent again")
    check(terminal.lines[0].startswith("0 %"),
          f"progress shows before the first answer: {terminal.lines[0]}")


def left_when_hung(bench, path):
    """The node that the import speaks to, the first of the profile, stops without a word."""
    terminal = Terminal(bench, path, MORE_DAYS)
    terminal.reach(20)
    os.kill(bench.lab.pid(bench.nodes[0]), signal.SIGSTOP)
    began = time.monotonic()
    try:
        code = terminal.wait()
    finally:
        os.kill(bench.lab.pid(bench.nodes[0]), signal.SIGCONT)
    seconds = time.monotonic() - began
    check(code == 0, f"the import goes on without a hung node: {terminal.lines[-1]}")
    check("sent again" in terminal.lines[-1], "what lay there was sent to another one")
    harness.note(f"that took {seconds:.0f} s, during which the node stayed stopped")
    check(terminal.lines[-1].startswith("100 %"), "progress reaches its end")


def write_files(folder, days):
    """The readings of the first days, and those of MORE_DAYS after them."""
    first, second = os.path.join(folder, "first.csv"), os.path.join(folder, "second.csv")
    community_data.generate(first, days + MORE_DAYS)
    with open(first, encoding="utf-8") as f:
        heading, *rows = f.readlines()
    for path, part in ((first, rows[:days * 96]), (second, rows[days * 96:])):
        with open(path, "w", encoding="utf-8") as f:
            f.writelines([heading, *part])
    return first, second


def main(bench, args):
    """Import, kill, import again, lose a node, with both cores busy."""
    path, more = write_files(bench.folder, args.days)
    slots = args.days * 96
    bench.up(3)
    bench.run("contract", "deploy", harness.contract_for(bench.folder))
    community_data.admit_all(bench, bench.folder)
    hogs = [hog() for _ in range(HOGS)]
    try:
        killed_half_way(bench, path, args.days)
        began = time.monotonic()
        done = subprocess.run(community_data.import_command(bench, path), capture_output=True,
                              text=True)
        seconds = time.monotonic() - began
        check(done.returncode == 0,
              f"the second run ends well {done.stderr[-500:] if done.returncode else ''}".strip())
        check("%" not in done.stderr, "with --json it shows no progress")
        report = json.loads(done.stdout)
        left_when_hung(bench, more)
    finally:
        for process in hogs:
            process.kill()
            process.wait()
    figures = {key: value for key, value in report.items() if isinstance(value, int)}
    print(f"second run: {seconds:.1f} s, {figures}")
    check(report["sent_again"] == 0, "no request was sent again")
    check(report["skipped"] > 0 and report["accepted"] > 0,
          f"it went on where the first stopped: {report['skipped']} of {slots} slots were there")
    check(report["accepted"] + report["skipped"] == slots, f"all {slots} slots have their answer")
    slots += MORE_DAYS * 96
    rows = community_data.rows(bench, "interval")
    check(len(rows) == slots and len({row["key"][0] for row in rows}) == slots,
          f"each of {slots} slots is settled exactly once")
    totals = bench.trial_balance()["totals"]
    check(totals and all(t["sum"] == 0 for t in totals), "the trial balance holds")


if __name__ == "__main__":
    harness.main(main, strict_reads=False, days=28)
