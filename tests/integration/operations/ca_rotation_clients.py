"""What clients notice when every institution exchanges its authority: nothing. An import runs
through it, a profile of the first day gets in afterwards, and a node that lies about who certifies
is named and not believed. Who comes too late for any proof is told why, and what to do.
"""
import json
import os
import pathlib
import subprocess
import time

import harness
from harness import check, equal

try:
    import ca_renewal
    import community_data
    import faulty
    import membership
except ImportError as skip:
    print(f"SKIP: {skip}")
    raise SystemExit(77) from skip

DAYS, SECONDS = 10, 25  # an import that takes so long at least; the exchange takes some ten


class Import:
    """An import that is held to a rate."""

    def __init__(self, bench):
        path = os.path.join(bench.folder, "readings.csv")
        community_data.generate(path, DAYS)
        rate = DAYS * 96 * len(community_data.POINTS) // SECONDS
        self.process = subprocess.Popen(community_data.import_command(bench, path, rate), text=True,
                                        stdout=subprocess.PIPE, stderr=subprocess.PIPE)
        self.first = self.size = bench.facts()["size"]
        while self.size < self.first + 20 and self.process.poll() is None:
            time.sleep(0.1)
            self.size = bench.facts()["size"]

    def end(self):
        out, said = self.process.communicate(timeout=120)
        check(self.process.returncode == 0, f"and ends well {said[-500:]}".strip())
        return json.loads(out.splitlines()[-1])


def exchange(bench):
    """All three authorities, one after another; the old ones end."""
    for name in bench.nodes:
        ca_renewal.next_authority(bench, name, "keys", "next")
    for name in bench.nodes:
        ca_renewal.renew_node(bench, name, "next")
    for name in bench.nodes:
        bench.run("ca", "revoke", bench.lab.path(name, "keys", "ca.crt"), "--as", name)


def import_through_exchange(bench):
    bench.run("contract", "deploy", harness.contract_for(bench.folder))
    community_data.admit_all(bench, bench.folder)
    running = Import(bench)
    exchange(bench)
    time.sleep(1.5)  # then nodes have let go of who came with a certificate of before
    before = bench.facts()["size"]
    check(running.process.poll() is None, "an import is under way when the old authorities end")
    report = running.end()
    check(bench.facts()["size"] > before, "it has gone on after that")
    check(report["accepted"] == DAYS * 96, f"each of {DAYS * 96} slots is settled {report}")


def told(bench):
    with open(bench.lab.profile + ".authorities", encoding="utf-8") as f:
        return json.load(f)


def forget(bench):
    """The profile is that of the first day again: it names authorities that have ended."""
    known = told(bench)
    os.remove(bench.lab.profile + ".authorities")
    return known


def first_day(bench):
    known = forget(bench)
    check("authority" in known["charter"], "what the command has learned was proved")
    done = bench.run("node", "list")
    check("not trusted" not in done.stderr,
          "a profile of the first day gets in after the exchange")
    equal(told(bench), known, "and knows what the others know")
    forget(bench)
    equal(bench.status()[0], 0, "its first command may be `status`, too")


def liar(bench):
    """The first node of the profile, whom every command asks first."""
    name = bench.nodes[0]
    known = told(bench)
    bench.kill(name, 15)
    faulty.start(bench, name)
    bench.wait_well()
    faulty.set_fault(bench, name, "charter", "on")
    forget(bench)
    done = bench.run("node", "list")
    check(f"node {name} (" in done.stderr and "was altered" in done.stderr,
          f"a node that lies is named, with what it altered: {done.stderr.strip()}")
    equal(told(bench), known, "and another one is asked")
    forget(bench)
    done = bench.run("node", "list", "--node", name, "--deadline", "2", code=3)
    check("was altered" in done.stderr, "alone it convinces nobody")
    faulty.set_fault(bench, name, "charter")


def too_late(bench):
    """The only running node has lost the tree heads that two founders' keys signed."""
    for name in bench.nodes:
        last = membership.replace_live(bench, name, "next").name
    bench.run("receipt", "get", "--position", str(bench.facts()["size"] - 1), "--node", last)
    bench.run("ledger", "get-policy", "--verified")
    known = forget(bench)
    bench.kill(last, 15)
    for name in bench.nodes:
        bench.kill(name)
    pathlib.Path(bench.lab.path(last, "data", "attestations")).unlink(missing_ok=True)
    starts = bench.log(last).count("serves clients")
    bench.start(last)
    while bench.log(last).count("serves clients") == starts and bench.lab.pid(last):
        time.sleep(0.1)
    said = bench.run("node", "list", "--node", last, "--deadline", "8", code=3).stderr
    check(said.count(f"{bench.lab.profile}.authorities") == 1 and "can prove" in said,
          f"a profile that no node can convince is told the remedy, once: {said.strip()}")
    with open(bench.lab.profile + ".authorities", "w", encoding="utf-8") as f:
        json.dump(known, f)
    check(not bench.run("ledger", "get-policy", "--local", "--node", last).stderr,
          "and gets in with it")


def main(bench, args):
    """A ledger at level 2 exchanges all authorities while clients work."""
    del args
    faulty.needs(bench)
    bench.up(3)
    import_through_exchange(bench)
    first_day(bench)
    liar(bench)
    too_late(bench)


if __name__ == "__main__":
    harness.main(main)
