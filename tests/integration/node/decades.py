"""Twelve years of a ledger in a minute: each authority, key, certificate and machine is exchanged,
two institutions join and one leaves, and nobody who asks again sees an error.

The clocks of all processes go ahead together, a year at a time (tests/faulty/clock.c).
"""
import json
import os
import shutil
import signal
import subprocess
import time

import harness
import membership
from harness import check, note, wait_for
from wall_clock import DAY, YEARS, Clock


class Town:
    """What changes in twelve years: keys by institution, in folders of the lab."""

    def __init__(self, bench):
        self.bench = bench
        self.authority = {name: "keys" for name in bench.nodes}  # the folder of the present one
        self.homes = {name: name for name in bench.nodes}  # node to institution
        self.exchanged = set()

    def renew(self):
        """Certificates of all nodes and of the client that asks."""
        for node, home in self.homes.items():
            self.bench.run("node", "keygen", node, "--institution-dir",
                           self.bench.lab.path(home, self.authority[home]), "--dir",
                           self.bench.lab.path(node, "node"), "--renew")
            reloads = self.bench.log(node).count("certificate reloaded")
            os.kill(self.bench.lab.pid(node), signal.SIGHUP)
            wait_for(lambda: self.bench.log(node), f"{node} reloads its certificate",
                     lambda log: log.count("certificate reloaded") > reloads)
        self.bench.run("certificate", "new", "lab", "--institution-dir",
                       self.bench.lab.path("ville", self.authority["ville"]), "--dir",
                       self.bench.lab.path("ville", "client"), "--renew")

    def rotate_keys(self, name, year):
        """The governance key and the officer's, by the institution alone."""
        for party, table in ((f"ledger.{name}", "governance"),
                             (f"ledger.{name}.officer", "officers")):
            new = self.bench.lab.path(name, f"{table}.{year}.key")
            listed = name if table == "governance" else f"{name}.officer"
            self.bench.run("key", "new", party, "--out", new)
            self.bench.run("key", "add", party, "--key", new + ".pub", "--as", name)
            old = {}

            def change(profile, table=table, listed=listed, new=new, old=old):
                old["key"] = profile[table][listed]
                profile[table][listed] = new
            membership.save_profile(self.bench, change)
            path = os.path.join(self.bench.lab.folder, old["key"])
            self.bench.run("key", "revoke", party, "--key", path + ".pub", "--as", name)
        self.exchanged.add(("keys", name))

    def next_authority(self, name):
        """The next one counts before the old one ends."""
        old = self.authority[name]
        self.bench.run("ca", "keygen", "--institution-dir", self.bench.lab.path(name, old),
                       "--dir", self.bench.lab.path(name, "next"))
        self.bench.run("ca", "add", self.bench.lab.path(name, "next", "ca.crt"), "--as",
                       name)
        self.authority[name] = "next"
        self.renew()
        self.bench.run("ca", "revoke", self.bench.lab.path(name, old, "ca.crt"), "--as", name)
        self.exchanged.add(("authority", name))

    def replace(self, old):
        machine = membership.replace_live(self.bench, old)
        self.homes[machine.name] = self.homes.pop(old)
        self.exchanged.add(("machine", self.homes[machine.name]))

    def join(self, name):
        keys = self.bench.lab.path(name, "keys")
        os.makedirs(self.bench.lab.path(name), mode=0o700)
        self.bench.run("institution", "keygen", name, "--origin", harness.lab_module.ORIGIN,
                       "--dir", keys, "--officer", "officer")
        self.bench.run("institution", "add", name, "--ca", os.path.join(keys, "ca.crt"),
                       "--governance-key", os.path.join(keys, "governance.key.pub"))

        def change(profile):
            profile["governance"][name] = os.path.join(keys, "governance.key")
            profile["officers"][name + ".officer"] = os.path.join(keys, "officer-officer.key")
        membership.save_profile(self.bench, change)
        self.bench.run("party", "add", f"ledger.{name}.officer", "--key",
                       os.path.join(keys, "officer-officer.key.pub"), "--as", name)
        self.authority[name] = "keys"
        node = name + ".1"
        membership.add(self.bench, name, node)
        self.homes[node] = name

    def leave(self, name):
        node = name + ".1"
        membership.remove(self.bench, node)
        del self.homes[node]
        self.bench.run("institution", "remove", name)


def history(town, year):
    """What the institutions do in that year."""
    founders = ("ville", "energie", "social")
    if year == 2:
        town.join("sigra")
    if year == 4:
        town.join("regio")
    if year in (3, 5, 6, 8):
        town.replace({3: "ville", 5: "energie", 6: "social", 8: "regio.1"}[year])
    if year == 7:
        town.leave("sigra")
    if year == 9:
        for name in (*founders, "regio"):
            town.next_authority(name)
    if year in (1, 10, 11, 12):
        town.rotate_keys({1: "ville", 10: "energie", 11: "social", 12: "regio"}[year], year)


def receipt(bench, name, position):
    path = os.path.join(bench.folder, name)
    bench.run("receipt", "get", "--position", str(position), "--out", path, "--deadline", "30")
    return path


class Visitor:
    """Comes once a year with the profile of the first day, which nobody edits."""

    def __init__(self, bench):
        self.bench, self.profile = bench, os.path.join(bench.lab.folder, "visitor.json")
        shutil.copy(bench.lab.profile, self.profile)

    def come(self):
        done = subprocess.run([self.bench.cli, "contract", "list", "--profile", self.profile],
                              capture_output=True, text=True, timeout=60)
        check(done.returncode == 0, f"the visitor gets in: {done.stderr.strip()}")

    def addresses(self):
        with open(self.profile, encoding="utf-8") as f:
            return {node["address"] for node in json.load(f)["nodes"]}


def found(bench):
    """At level 1, as by the first release; then the ledger's level is raised."""
    bench.level = 1
    bench.up(3)
    bench.level = 2
    bench.raise_level()


def tell(town, load):
    """Logs do not say whether the ledger stands still, or one command does not get in. It is short,
    since a run of all tests repeats only the last lines of one that failed."""
    before, lines = load.done, []
    for node in town.homes:
        facts = town.bench.status(node)[1] or {"nodes": [], "alarms": []}
        seen = [f"{n['role']} {n['term']}/{n['height']}" for n in facts["nodes"]]
        lines.append(f"{node} sees {seen}, alarms {[a['code'] for a in facts['alarms']]}")
    time.sleep(2)
    return "\n".join([*lines, f"other clients: {load.done - before} requests meanwhile, "
                              f"the longest {load.longest:.1f} s; {load.errors[-2:]}"])


def main(bench, args):
    """Twelve years of a ledger that the first release has founded."""
    del args
    clock = Clock(bench.build, bench.folder)
    found(bench)
    town = Town(bench)
    bench.run("contract", "deploy", harness.contract_for(bench.folder))
    first = receipt(bench, "first", 0)
    load = membership.Load(bench, clients=2, pause=0.3)
    visitor = Visitor(bench)
    for year in range(1, YEARS + 1):
        clock.next_year()
        try:
            town.renew()
            history(town, year)
            visitor.come()
        except AssertionError as failure:
            raise AssertionError(f"year {year}: {failure}{tell(town, load)}") from None
        print(f"year {year}: {len(town.homes)} nodes, {load.done} requests", flush=True)
    done = load.end()
    check(not load.errors, f"no error in {done} requests of clients that retry, the longest "
          f"{load.longest:.1f} s{''.join(load.errors[:2])}")
    check(len(town.exchanged) == 3 * len(town.homes),
          "every authority, key and machine was exchanged")
    present = {node["client_address"] for node in membership.table(bench)["nodes"]}
    check(not present & visitor.addresses(), "every node is at another address than the visitor's "
          "profile says")
    now = time.gmtime(time.time() + YEARS * 365 * DAY).tm_year
    check(all(f"\n{now}-" in bench.log(node) for node in town.homes), f"for the nodes it is {now}")
    bench.wait_level()
    policy = os.path.join(bench.folder, "policy")
    bench.run("ledger", "get-policy", "--out", policy)
    bench.run("receipt", "verify", first, "--policy", policy)
    note("the receipt of the first day holds on the last")
    bench.run("ledger", "audit", bench.nodes[0])
    note("the audit from genesis finds nothing wrong")


if __name__ == "__main__":
    harness.main(main, strict_reads=False)
