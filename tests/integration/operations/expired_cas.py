"""The authorities of all institutions expire before anybody has entered a next one: expired
certificates let it be entered and do nothing else, and then everybody comes back.

The clock of all processes goes ahead (tests/faulty/clock.c).
"""
import os

import ca_renewal
import harness
import lab_client
import wall_clock
from harness import check, equal, note

YEARS = 11  # an authority lasts ten
REFUSED = (1, 2, 3)


def renew_client(bench, authority, days=825):
    bench.run("certificate", "new", "lab", "--institution-dir", bench.lab.path("ville", authority),
              "--dir", bench.lab.path("ville", "client"), "--renew", "--days", str(days))


def add_authority(bench, name, made="next", code=0):
    made = bench.lab.path(name, made)
    bench.run("ca", "keygen", "--institution-dir", bench.lab.path(name, "keys"), "--dir",
              made)
    return bench.run("ca", "add", os.path.join(made, "ca.crt"), "--as", name, "--deadline",
                     "5", code=code)


def check_closed(bench, remedy):
    """Reads, a party's request and an officer's are refused with what to do."""
    key = bench.lab.path("ville", "keys", "officer-officer.key.pub")
    for command in (["contract", "list"],
                    ["submit", lab_client.CONTRACT, "pay", "--as", lab_client.PARTY],
                    ["party", "add", "eva", "--key", key, "--as", "ville.officer"]):
        done = bench.run(*command, "--deadline", "5", code=REFUSED)
        check("`concordat ca add`" in done.stderr and remedy in done.stderr,
              f"{' '.join(command[:2])}: {done.stderr.strip()}")


def one_client(bench, clock):
    """The certificate of one client expires, first at level 1."""
    renew_client(bench, "keys", days=1)
    clock.go(2)
    done = add_authority(bench, "ville", "early", REFUSED)
    check("certificate expired" in done.stderr, f"level 1 lets nobody in: {done.stderr.strip()}")
    renew_client(bench, "keys")
    bench.raise_level()
    size = bench.facts()["size"]
    renew_client(bench, "keys", days=1)
    clock.go(4)
    check_closed(bench, "`concordat certificate new --renew`")
    return size


def main(bench, args):
    """Founded, left alone for eleven years, and opened again."""
    del args
    clock = wall_clock.Clock(bench.build, bench.folder)
    bench.up(3)
    size = one_client(bench, clock)
    clock.go(YEARS * 365)
    check_closed(bench, "`concordat node keygen --renew`")
    for name in bench.nodes:
        done = add_authority(bench, name)
        check("warning: a node was trusted" in done.stderr, f"{name}: {done.stderr.strip()}")
    for name in bench.nodes:
        ca_renewal.renew_node(bench, name, "next")
    os.remove(bench.lab.profile + ".authorities")
    done = add_authority(bench, "ville", "later")
    check("warning" not in done.stderr, "who comes last learns first which nodes to trust")
    renew_client(bench, "next")
    bench.wait_level(30)
    equal(bench.facts()["size"], size + 4, "the authorities are all that was recorded")
    bench.run("contract", "deploy", harness.contract_for(bench.folder))
    bench.run("ledger", "audit", bench.nodes[0])
    note("the ledger goes on, and the audit finds nothing wrong")


if __name__ == "__main__":
    # Level 1: raised during the test.
    harness.main(main, level=1)
