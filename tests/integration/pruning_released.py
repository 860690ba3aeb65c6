#!/usr/bin/env python3
"""The ledgers that earlier builds have written (tests/compat) are raised to level 4 and pruned.
Balances and rows stay, nothing pays twice, and old proofs, backups and audits still verify.
Ledgers that those builds have pruned themselves (tests/compat/pruned) go on in the same way."""
import glob
import os
import shutil
import subprocess
import time

import backup
import compat
import harness
from harness import check, equal, wait_for

DAY = 86400
LASTING = ("balance", "rows")


class Fixture:
    def __init__(self, bench, path):
        self.bench = bench
        self.said, self.clock = compat.unpack(bench, path)
        for name in bench.nodes:
            bench.start(name)
        bench.wait_level()

    def wait_days(self, days):
        self.clock.ahead += days * DAY
        self.clock.set(self.clock.ahead)
        time.sleep(2.5)  # block times follow the clocks that the nodes have last heard of

    def date(self, days):
        return time.strftime("%F", time.gmtime(time.time() + self.clock.ahead + days * DAY))

    def pay(self):
        return self.bench.json("submit", "transfer.roquefort", "pay", "--as", "pmo.roquefort",
                               "--arg=debtor=late", "--arg=creditor=comer",
                               "--arg=amount=1.00 EUR")["outcomes"][0]["position"]

    def lasting_answers(self):
        commands = [one["command"] for one in self.said["asked"] if one["command"][0] in LASTING]
        return {" ".join(command): [{key: value for key, value in line.items() if key != "at"}
                                    for line in self.bench.lines(*command)]
                for command in commands}

    def raise_level(self):
        self.pay()  # waits for a leader
        for level in range(self.bench.json("status", code=(0, 1))["level"] + 1, 5):
            wait_for(lambda: self.bench.run("upgrade", "raise", str(level),
                                            code=(0, 1)), f"level {level}",
                     lambda done: done.returncode == 0)


def prune(fixture):
    bench = fixture.bench
    fixture.raise_level()
    bench.run("proposal", "new", "action", "setting_change", "--arg=name=history_days",
              "--arg=value=400")
    fixture.wait_days(420)
    fixture.pay()
    bench.run("history", "prune", "--before", fixture.date(-401))
    bench.wait_level()
    before = fixture.lasting_answers()
    fixture.wait_days(15)
    for name in bench.nodes:
        wait_for(lambda: bench.json("history", "show", "--node", name), f"{name} has pruned",
                 lambda shown: shown["oldest_position"] >= fixture.said["head"]["size"]
                 and shown["purged"])
    return before


def save_proofs(bench):
    """For tests/compat/make: what an operator and a member keep of a pruned ledger."""
    taken = backup.take(bench, bench.nodes[0], bench.lab.path("pruned-backups"))["backup"]
    bench.run("ledger", "export", bench.lab.path("export"), taken)
    bench.run("ledger", "get-policy", "--out", bench.lab.path("proofs", "pruned.policy"))
    bench.run("statement", "transfer.roquefort/wallet[lea]", "--prove",
              bench.lab.path("proofs", "pruned.statement"))


def verify_saved_proofs(bench):
    check(bench.json("backup", "verify", bench.lab.path("pruned-backups"))["snapshot_height"] > 0,
          "that build's backup is verified")
    check(bench.json("ledger", "audit", bench.lab.path("export"))["ok"], "and so is its export")
    subprocess.run([os.path.join(bench.build, "verify", "concordat-verify"), "statement",
                    "pruned.statement", "--policy", "pruned.policy"], cwd=bench.lab.path("proofs"),
                   check=True)


def verify(fixture, before):
    bench = fixture.bench
    check("recorded before" in bench.run("submit", bench.lab.path("proofs", "pay.request"),
                                         code=1).stderr, "an old request is refused")
    check("was pruned" in bench.run("request", "explain", "300", code=1).stderr, "history is gone")
    bench.kill(bench.nodes[1])
    bench.start(bench.nodes[1])
    bench.wait_level()
    for question, answer in fixture.lasting_answers().items():
        equal(answer, before[question], f"the same: {question}")
    proof, policy = (os.path.join(bench.folder, name) for name in ("grown", "policy"))
    receipt = bench.lab.path("proofs", "pay.receipt")
    size = compat.read(receipt).split("\n\n")[1].splitlines()[1]  # of its tree head
    bench.run("ledger", "get-policy", "--out", policy)
    bench.run("ledger", "prove", str(size), "--out", proof)
    bench.run("ledger", "verify", proof, "--old", receipt, "--policy", policy)
    fixture.pay()
    bench.wait_level()
    taken = backup.take(bench, bench.nodes[0], bench.lab.path("backups"))["backup"]
    check(backup.verify(bench, taken)["snapshot_height"] > 0, "a backup is verified")
    bench.run("ledger", "export", bench.lab.path("exported"), taken)
    check(bench.json("ledger", "audit", bench.lab.path("exported"))["ok"], "and so is its export")


def main(bench, args):
    paths = sorted(glob.glob(f"{harness.ROOT}/tests/compat/**/{args.fixture}.tar.xz",
                             recursive=True))
    check(paths, "there are fixtures")
    if harness.sanitized(bench.build):
        raise harness.Skip("a sanitizer and a clock both want to be loaded first")
    with compat.alone():
        for path in paths:
            print(f"--- {os.path.relpath(path, harness.ROOT)}", flush=True)
            fixture = Fixture(bench, path)
            if "lasting" in fixture.said:
                verify_saved_proofs(bench)
            verify(fixture, fixture.said.get("lasting") or prune(fixture))
            bench.down()
            check(not bench.findings(), "no log tells of an internal error")
            if path != paths[-1]:
                shutil.rmtree(bench.lab.folder)


if __name__ == "__main__":
    harness.main(main, fixture="*")
