"""Each institution exchanges its authority: renewed clients get in and old ones do not, and the
nodes are connected all along. ca_rotation_clients.py has the steps about imports and profiles."""
import os
import signal
import subprocess

import ca_rotation_clients
import faulty
import grpc
import harness
import lab_client
from ca_renewal import next_authority, renew_node
from harness import check, note, wait_for


def read(*path):
    with open(os.path.join(*path), "rb") as f:
        return f.read()


def clients(bench, access, certificate):
    """A connection to each node with that certificate of ville's client."""
    cas = [read(bench.lab.path(n, d), "ca.crt") for n in bench.nodes for d in ("keys", "next")]
    access.credentials = grpc.ssl_channel_credentials(
        b"".join(cas), read(bench.lab.path("ville", "client", "client.key")), certificate)
    return [lab_client.Line(access, node) for node in access.nodes]


def refuses(line):
    try:
        line.status(5)
    except lab_client.Refused:
        return True
    return False


def links_lost(bench):
    return sum(bench.log(name).count(" is down: ") for name in bench.nodes)


def exchange(bench, access):
    """All three of them, one after another."""
    old = read(bench.lab.path("ville", "client", "client.crt"))
    term, lost = bench.facts()["term"], links_lost(bench)
    for name in bench.nodes:
        next_authority(bench, name, "keys", "next")
    told = bench.lab.profile + ".authorities"
    os.remove(told)
    bench.run("node", "list")
    check(os.path.exists(told), "a command learns the next authorities from an answer")
    for name in bench.nodes:
        renew_node(bench, name, "next")
    opened = clients(bench, access, old)
    for line in opened:
        line.status(20)
    note("until an authority ends, its clients go on")
    for name in bench.nodes:
        bench.run("ca", "revoke", bench.lab.path(name, "keys", "ca.crt"), "--as", name)
    wait_for(lambda: [refuses(line) for line in opened],
             "then no node answers them, on open connections", all, 10)
    check(all(refuses(line) for line in clients(bench, access, old)), "nor on new ones")
    for line in clients(bench, access, read(bench.lab.path("ville", "client", "client.crt"))):
        line.status(20)
    note("renewed clients get in at every node")
    facts = bench.facts()
    check(facts["term"] == term and links_lost(bench) == lost,
          "no link between nodes was lost, and nobody was elected")
    check(not facts["alarms"], f"nothing is left to mend {facts['alarms']}")


def away(bench):
    """A node that was off meanwhile knows the others by their keys."""
    bench.kill("social", signal.SIGTERM)
    for name in ("ville", "energie"):
        next_authority(bench, name, "next", "later")
        renew_node(bench, name, "later")
        bench.run("ca", "revoke", bench.lab.path(name, "next", "ca.crt"), "--as", name)
    bench.start("social")
    bench.wait_level(30)
    note("a node that was off while two authorities were exchanged is level again")
    last = bench.run("ca", "revoke", bench.lab.path("ville", "later", "ca.crt"), "--as",
                     "ville", code=1)
    check("add the next one first" in last.stdout, "the last authority stays")


class Watch:
    """A command that runs all along, with the certificate and authorities of its start."""

    def __init__(self, bench):
        self.path = os.path.join(bench.folder, "watched")
        with open(self.path, "wb") as out:
            self.process = subprocess.Popen(
                [bench.cli, "ledger", "watch", "--follow", "--json",
                 "--profile", bench.lab.profile],
                stdout=out, stderr=subprocess.STDOUT)

    def last_line(self):
        with open(self.path, "rb") as f:
            return b"".join(f.read().splitlines()[-1:])


def audit(bench, authority):
    """Under strict reads, an officer would need a grant."""
    bench.run("proposal", "new", "action", "setting_change", "--arg=name=strict_reads",
              "--arg=value=false")
    bench.run("ledger", "audit", "ville", profile=bench.officer(authority))
    note("the audit finds nothing wrong")


def main(bench, args):
    """All authorities are exchanged while clients work."""
    del args
    faulty.needs(bench)
    bench.up(3, election_ms=3000)  # the import must not cause an election on a busy machine
    access = lab_client.Access(bench.lab.folder, bench.folder)
    watch = Watch(bench)
    try:
        running = ca_rotation_clients.start_import(bench)
        exchange(bench, access)
        ca_rotation_clients.import_goes_on(bench, running)
        ca_rotation_clients.first_day(bench)
        away(bench)
        last = f'"position":{bench.facts()["size"] - 1},'.encode()
        what = "who has watched since then sees the last record"
        wait_for(watch.last_line, what, lambda line: last in line, 20)
        note(what)
    finally:
        watch.process.kill()
        watch.process.wait()
    newest = {"ville": "later", "energie": "later", "social": "next"}
    audit(bench, newest["ville"])
    ca_rotation_clients.liar(bench)
    ca_rotation_clients.too_late(bench, newest)


if __name__ == "__main__":
    harness.main(main)
