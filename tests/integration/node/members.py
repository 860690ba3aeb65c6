#!/usr/bin/env python3
"""Nodes come, vote, are replaced and go, while clients that retry see no error.

By hand: --sizes 5,7,3 for the long way, --all to replace every node one after another.
"""
import os
import shutil
import time

import harness
from harness import check
from membership import (Load, Machine, add, forget, node_of, remove, replace_live, save_profile,
                        table, wait_settled, wait_stopped)


def grow_and_shrink(bench, sizes):
    """From size to size under load; new nodes come from the institutions in turn."""
    load = Load(bench, pause=0.2)
    added = 0
    for size in sizes:
        while len(bench.nodes) < size:
            institution = bench.institutions[added % len(bench.institutions)]
            added += 1
            add(bench, institution, f"{institution}.{added + 1}")
        while len(bench.nodes) > size:
            remove(bench, bench.nodes[0])
        check(bench.facts()["voters"] == size, f"{size} voters")
    done = load.end()
    check(not load.errors, f"no error in {done} requests of 16 clients that retry, the longest "
          f"{load.longest:.1f} s{''.join(load.errors[:2])}")


def refused(bench, reason, words, *arguments):
    done = bench.run(*arguments, code=1)
    text = done.stdout + done.stderr
    check(reason in text and words in text, f"{' '.join(arguments[:3])}: {text.strip()}")


def refusals(bench):
    first = bench.nodes[0]
    refused(bench, "CHANGE_REFUSED", "there is no node 99", "node", "remove", "99")
    refused(bench, "CHANGE_REFUSED", "2 voters would be left", "node", "remove", first)
    refused(bench, "CHANGE_REFUSED", "is a voter already", "node", "promote", first)
    extra = Machine(bench, bench.institutions[0], "extra")
    bench.run("node", "add", extra.name, "--institution", extra.institution, *extra.said())
    refused(bench, "CHANGE_REFUSED", "has a node extra", "node", "add", extra.name,
            "--institution", extra.institution, *extra.said())
    wait_settled(bench)
    bench.run("node", "promote", extra.name)
    refused(bench, "CHANGE_PENDING", "does not answer", "node", "demote", first)
    facts = table(bench)
    check(len(facts["pending"]) == 1 and "does not answer" in facts["pending"][0]["why"],
          f"status tells what is pending: {facts['pending'][0]['why']}")
    bench.run("node", "remove", extra.name, "--wait")
    check(node_of(bench, "extra") is None, "what never came can be taken back")


def wiped_and_replaced(bench):
    """A node that lost its data is recognised and never votes; then a dead node is replaced."""
    leader = bench.leader()
    victim = [n for n in bench.nodes if n != leader][0]
    bench.kill(victim)
    shutil.rmtree(bench.lab.path(victim, "data"))
    bench.start(victim)
    facts = bench.wait_alarm(leader, "other-disk")
    check(any(a["code"] == "other-disk" for a in facts["alarms"]), f"{victim} is recognised")
    wait_stopped(bench, victim, "with another disk")
    time.sleep(6)  # longer than a node is waited for
    other = Machine(bench, node_of(bench, victim)["institution"], "other")
    bench.run("node", "add", other.name, "--institution", other.institution, *other.said())
    other.start()
    bench.wait_log(other.name, "which is not used any more", 60)
    wait_settled(bench)
    refused(bench, "QUORUM_AT_RISK", f"{victim} (node", "node", "promote", other.name)
    bench.run("node", "remove", other.name, "--wait")
    wait_stopped(bench, other.name, "was removed from the ledger")
    forget(bench, other.name)
    machine = Machine(bench, node_of(bench, victim)["institution"], victim + ".new")
    bench.run("node", "replace", victim, machine.name, *machine.said())
    machine.start()
    wait_settled(bench)
    check(node_of(bench, machine.name)["member"] == "voter" and node_of(bench, victim) is None,
          f"{machine.name} votes instead of {victim}, which was dead")
    forget(bench, victim)


def transfer(bench):
    """An officer hands leadership over, asking any node; a client may not."""
    institution = bench.institutions[0]
    done = bench.run("node", "transfer", code=1)
    check("officer" in done.stderr, f"a client's certificate: {done.stderr.strip()}")
    officer = os.path.join(bench.folder, "officer")
    bench.run("certificate", "new", "officer", "--officer", "--institution-dir",
              bench.lab.path(institution, "keys"), "--dir", officer)
    save_profile(bench, lambda p: p.update(cert=os.path.join(officer, "officer.crt"),
                                           key=os.path.join(officer, "officer.key")))
    load = Load(bench, clients=4)
    for name in bench.nodes:
        if name != bench.leader():
            done = bench.run("node", "transfer", name, "--node", name)
            check(bench.leader() == name, f"{name} leads, as it was asked to: {done.stdout.strip()}")
    done = bench.run("node", "transfer", bench.leader(), code=1)
    check("leads already" in done.stderr, f"not to itself: {done.stderr.strip()}")
    count = load.end()
    check(not load.errors, f"no error in {count} requests meanwhile, the longest {load.longest:.1f} s"
          f"{''.join(load.errors[:2])}")


def returns_to_an_unknown_leader(bench):
    """A node admits a leader that joined while it was away, once the others have named it."""
    away = Machine(bench, bench.institutions[0], "away")
    bench.run("node", "add", away.name, "--institution", away.institution, *away.said())
    away.start()
    wait_settled(bench)
    bench.wait_level()
    bench.kill(away.name, 15)
    stranger = add(bench, bench.institutions[1], "stranger")
    bench.run("node", "transfer", stranger.name, "--node", stranger.name)
    bench.start(away.name)
    bench.wait_level()
    # Handing over is the remedy for a node that too few institutions can tell, and would hide a
    # node that does not listen to them.
    check("another node was away" not in bench.log(stranger.name),
          "a node catches up although it did not know the leader, which need not hand over")
    remove(bench, away.name)
    remove(bench, stranger.name)


def every_node_is_replaced(bench):
    for name in list(bench.nodes):
        replace_live(bench, name)


def main(bench, args):
    """Membership on real nodes."""
    bench.up(3, election_ms=1000)
    bench.institutions = list(bench.nodes)
    bench.run("contract", "deploy", harness.contract_for(bench.folder))
    wiped_and_replaced(bench)
    bench.wait_level()
    grow_and_shrink(bench, [int(s) for s in args.sizes.split(",")])
    bench.wait_level()
    refusals(bench)
    transfer(bench)
    returns_to_an_unknown_leader(bench)
    if args.all:
        every_node_is_replaced(bench)
    else:
        replace_live(bench, bench.leader())
    bench.wait_level()


if __name__ == "__main__":
    harness.main(main, strict_reads=False, sizes="5,3", all=False)
