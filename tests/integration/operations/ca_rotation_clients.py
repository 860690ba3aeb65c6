"""Part of ca_rotation.py: what clients notice of it. An import runs through it, a profile of the
first day gets in afterwards, and a node that lies about who certifies is named and not believed.
Who comes too late for any proof is told why, and what to do.
"""
import json
import os
import pathlib
import subprocess
import time

import community_data
import faulty
import harness
import membership
from harness import check, equal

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


def start_import(bench):
    bench.run("contract", "deploy", harness.contract_for(bench.folder))
    community_data.admit_all(bench, bench.folder)
    return Import(bench)


def import_goes_on(bench, running):
    """The nodes have closed the connections that use a certificate of the old CAs."""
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


def too_late(bench, authorities):
    """The only running node has lost the tree heads that two founders' keys signed."""
    for name in bench.nodes:
        last = membership.replace_live(bench, name, authorities[name]).name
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
