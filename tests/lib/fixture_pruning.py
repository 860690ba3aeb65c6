"""Raises a ledger of tests/compat to the current level, and prunes it."""
import time

import backups
import fixtures
from harness import wait_for

DAY = 86400
LASTING = (["account", "show"], ["row", "list"])


class Fixture:
    def __init__(self, bench, path):
        self.bench = bench
        self.said, self.clock = fixtures.unpack(bench, path)
        for name in bench.nodes:
            bench.start(name)
        bench.wait_level()

    def wait_days(self, days):
        self.clock.ahead += days * DAY
        self.clock.set(self.clock.ahead)
        self.bench.wait_for_clocks()

    def date(self, days):
        return time.strftime("%F", time.gmtime(time.time() + self.clock.ahead + days * DAY))

    def pay(self):
        return self.bench.json("submit", "transfer.roquefort", "pay", "--as", "pmo.roquefort",
                               "--arg=debtor=late", "--arg=creditor=comer",
                               "--arg=amount=1.00 EUR")["outcomes"][0]["position"]

    def lasting_answers(self):
        commands = [one["command"] for one in self.said["asked"] if one["command"][:2] in LASTING]
        return {" ".join(command): [{key: value for key, value in line.items() if key != "at"}
                                    for line in self.bench.lines(*command)]
                for command in commands}

    def raise_level(self):
        self.pay()  # waits for a leader
        self.bench.raise_to_current()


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
    taken = backups.take(bench, bench.nodes[0], bench.lab.path("pruned-backups"))["backup"]
    bench.run("ledger", "export", bench.lab.path("export"), taken)
    bench.run("ledger", "get-policy", "--out", bench.lab.path("proofs", "pruned.policy"))
    bench.run("statement", "show", "transfer.roquefort/wallet[lea]", "--prove",
              bench.lab.path("proofs", "pruned.statement"))
