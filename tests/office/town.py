"""Three real nodes whose calendar a story moves, and people who use them with their own keys."""
import argparse
import contextlib
import datetime
import json
import os
import random
import resource
import shutil
import signal
import subprocess
import sys
import tempfile
import time
from pathlib import Path
from typing import Callable

sys.path.append(str(Path(__file__).resolve().parents[1] / "lib"))

import harness  # noqa: E402
from story import Failure  # noqa: E402

BUILD = os.environ.get("CONCORDAT_BUILD", os.path.join(harness.ROOT, "build"))
RENEWAL = datetime.timedelta(450)  # leaves a year of a certificate's 825 days
RELOADED = "certificate reloaded"
COMMAND_SECONDS_MAX = 300
HISTORY_DAYS_MIN = 400
PRUNING = datetime.timedelta(180)  # how often, with --prune


def children_seconds():
    usage = resource.getrusage(resource.RUSAGE_CHILDREN)
    return usage.ru_utime + usage.ru_stime


class Role:
    """Somebody with a folder and a profile, who runs the command there."""

    def __init__(self, town, name, home):
        self.town, self.name, self.home = town, name, Path(home)

    def start(self, words):
        program = self.town.programs.get(tuple(words[:2]), self.town.bench.cli)
        return subprocess.Popen([program, *words, "--profile", "profile.json"],
                                cwd=self.home, text=True, stdin=subprocess.DEVNULL,
                                stdout=subprocess.PIPE, stderr=subprocess.PIPE)

    def run(self, *words, codes=(0,)):
        """Returns the finished process. Another exit code than `codes` is a Failure."""
        words = [str(word) for word in words]
        began, spent = time.monotonic(), children_seconds()
        process = self.start(words)
        out, err = process.communicate(timeout=COMMAND_SECONDS_MAX)
        self.town.commands += 1
        self.town.seconds[words[0], words[1]] = time.monotonic() - began
        report = f"{self.name}$ concordat {' '.join(words)}\n{out[-3000:]}{err[-3000:]}"
        if self.town.verbose:
            print(f"{report}[{process.returncode}, {children_seconds() - spent:.3f} s of CPU]",
                  flush=True)
        if process.returncode not in codes:
            raise Failure(f"`{' '.join(words[:2])}` exits with {process.returncode}", report,
                          self.town.today)
        return subprocess.CompletedProcess(words, process.returncode, out, err)

    def lines(self, *words, codes=(0,)):
        out = self.run(*words, "--json", codes=codes).stdout
        return [json.loads(line) for line in out.splitlines()]

    def send(self, contract, events):
        """Each is an action and its arguments."""
        (self.home / "events.jsonl").write_text("".join(
            json.dumps({"action": action, "args": args}, default=str) + "\n"
            for action, args in events))
        if events:
            self.run("submit", contract, "--events=events.jsonl", f"--as={self.name}")

    def wait_for_today(self, contract):
        """The ledger's time follows the clocks by a heartbeat, and due timers fire first. This
        role must sign the contract's `bank_withdraw`, which is sent to be rejected."""
        harness.wait_for(lambda: self.lines(
            "submit", contract, "bank_withdraw", "--as", self.name, "--arg=batch=none",
            "--arg=who=none", codes=(1,))[0]["time"] >= str(self.town.today), "the ledger's day")

    def do(self, *words, codes=(0,)):
        """Like lines(), for a command that must be safe to repeat. On a troubled day it is first
        killed at a random moment, which may be after its end."""
        if self.town.troubled:
            process = self.start([*map(str, words), "--json"])
            usual = self.town.seconds.get((words[0], words[1]), 0.1)
            with contextlib.suppress(subprocess.TimeoutExpired):
                process.communicate(timeout=usual * self.town.draw.uniform(0.3, 1.2))
            process.kill()
            process.communicate()
            self.town.killed += process.returncode == -signal.SIGKILL
        return self.lines(*words, codes=codes)


class Town:
    def __init__(self, folder, build, verbose):
        self.folder, self.verbose = Path(folder), verbose
        self.bench = harness.Bench(build, folder)
        self.bench.strict_reads = True
        self.began = time.process_time() + children_seconds()
        self.today = self.renewed = None
        self.history_days = self.next_pruning = None
        self.programs = {}  # by the first two words of a command, in place of `concordat`
        self.troubled = False
        self.draw = random.Random(0)
        self.seconds = {}  # how long each command took the last time
        self.commands = self.killed = 0
        self.council = Role(self, "council", self.bench.lab.folder)  # votes for all institutions

    def go(self, day):
        """It is that day's morning, for the nodes and every command. Go at most a year at once."""
        assert self.today is None or day >= self.today
        morning = datetime.datetime.combine(day, datetime.time(8), datetime.timezone.utc)
        if day != self.today:
            with open(self.folder / "clock", "r+", encoding="utf-8") as f:
                f.write(f"{int(morning.timestamp() - time.time()):<20}")
        self.today, self.renewed = day, self.renewed or day
        if day - self.renewed > RENEWAL:
            self.renew_certificates()
        if self.verbose:
            print(f"==== {day}", flush=True)
        if self.next_pruning and day >= self.next_pruning:
            self.propose_pruning()
            self.next_pruning = day + PRUNING

    def keep_history(self, days):
        self.history_days = days
        self.council.run("proposal", "new", "action", "setting_change", "--arg=name=history_days",
                         f"--arg=value={days}")

    def propose_pruning(self):
        """All agree, so it takes effect in 14 days. The ledger's time must first reach today."""
        before = self.today - datetime.timedelta(self.history_days + 1)
        harness.wait_for(
            lambda: self.council.run("history", "prune", f"--before={before}", codes=(0, 1)),
            f"history before {before} can be pruned", lambda run: run.returncode == 0)

    def pruned_records(self):
        return self.council.lines("history", "show")[0]["oldest_position"]

    def renew_certificates(self):
        lab = self.bench.lab
        for node in self.bench.nodes:
            self.council.run("node", "keygen", node, "--renew", "--dir", lab.path(node, "node"),
                             "--institution-dir", lab.path(node, "keys"))
            reloads = self.bench.log(node).count(RELOADED)
            os.kill(lab.pid(node), signal.SIGHUP)
            harness.wait_for(lambda: self.bench.log(node).count(RELOADED) > reloads, RELOADED)
        home = self.bench.nodes[0]
        self.council.run("certificate", "new", "lab", "--renew", "--dir", lab.path(home, "client"),
                         "--institution-dir", lab.path(home, "keys"))
        self.renewed = self.today

    def cost(self):
        """So far. A node counts since its last start."""
        ticks = sum(int(field) for node in self.bench.nodes for field in Path(
            f"/proc/{self.bench.lab.pid(node)}/stat").read_text().rpartition(")")[2].split()[11:13])
        nodes = ticks / os.sysconf("SC_CLK_TCK")
        seconds = time.process_time() + children_seconds() - self.began + nodes
        return (f"{self.commands} commands, {self.killed} killed, "
                f"{seconds:.0f} s of CPU ({nodes:.0f} in nodes)")

    def enrol(self, party, institution):
        """A person with a key of her own, which that institution registers."""
        role = Role(self, party, self.folder / party)
        self.council.run("party", "write-profile", party, "--dir", role.home)
        role.run("key", "new", party, "--out", f"{party}.key")
        self.council.run("party", "add", party, "--key", role.home / f"{party}.key.pub",
                         "--as", f"{institution}.officer")
        return role

    def plant(self, bug, *words):
        """The commands that begin with these two words get that bug of bugs.c."""
        os.environ["OFFICE_BUG"] = bug
        self.programs[words] = f"{BUILD}/tests/office/concordat_bugs"

    def stop(self):
        for node in self.bench.nodes:
            if pid := self.bench.lab.pid(node):
                self.bench.kill(node, signal.SIGTERM)
                with contextlib.suppress(ChildProcessError):
                    os.waitpid(pid, 0)  # or its CPU time would count for a later command

    def check_logs(self):
        if findings := self.bench.findings():
            raise Failure("the nodes log no internal error", "\n".join(findings))

    def save(self, copy):
        """Stops the nodes, and copies the ledger and everybody's files to that new folder."""
        self.stop()
        subprocess.run(["cp", "-a", self.folder, copy], check=True)

    def restore(self, copy, day):
        """Starts again from a copy, on a later day than the copy's. Its cost counts from now."""
        self.stop()
        self.began = time.process_time() + children_seconds()
        self.today, self.commands = None, 0
        shutil.rmtree(self.folder)
        subprocess.run(["cp", "-a", copy, self.folder], check=True)
        self.go(day)
        for node in self.bench.nodes:
            self.bench.start(node)
        self.bench.wait_well()

    def install(self, build):
        """Replaces the command, and the nodes one by one."""
        self.bench.cli = harness.lab_module.binary(build, "concordat")
        self.bench.lab.facts["concordatd"] = harness.lab_module.binary(build, "concordatd")
        self.bench.lab.save()
        for node in self.bench.nodes:
            self.bench.kill(node, signal.SIGTERM)
            self.bench.start(node)
            # A node that stops right after `go` has not yet sent its new time. The others may then
            # call its clock slow, and that alarm lasts a minute.
            self.bench.wait_well(120)


@contextlib.contextmanager
def founded(day, args, build=BUILD):
    """A town whose ledger begins on that day. Its certificate authorities last ten years."""
    folder = tempfile.mkdtemp(prefix="concordat-office-")
    Path(folder, "clock").touch()
    os.environ.update(CLOCK=f"{folder}/clock", LD_PRELOAD=f"{BUILD}/tests/faulty/wrong_clock.so")
    town = Town(folder, build, args.verbose)
    try:
        town.go(day)
        town.bench.level = args.level or town.bench.level
        town.bench.up(3, election_ms=3000)
        if args.prune:
            town.keep_history(HISTORY_DAYS_MIN)
            town.next_pruning = day + datetime.timedelta(HISTORY_DAYS_MIN) + PRUNING
        yield town
        if args.prune and not town.pruned_records():
            raise Failure("history is pruned", "the story is too short for that")
        town.check_logs()
    finally:
        town.bench.down()
        if args.keep:
            print(f"left in {folder}", flush=True)
        else:
            shutil.rmtree(folder, ignore_errors=True)


def option_parser(description: str | None, level: int | None = None) -> argparse.ArgumentParser:
    """With the options that `founded` needs."""
    options = argparse.ArgumentParser(description=description)
    options.add_argument("--verbose", action="store_true", help="print each command")
    options.add_argument("--keep", action="store_true", help="leave the ledger and the files")
    options.set_defaults(prune=False, level=level)
    return options


def run_or_skip(main: Callable[[], None]) -> None:
    try:
        main()
    except harness.Skip as skip:
        print(f"SKIP: {skip}")
        raise SystemExit(77) from None
