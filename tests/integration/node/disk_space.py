#!/usr/bin/env python3
"""Disks that fill up: business waits, governance, status and reads go on, and it clears by itself.

Each node has its data on a small file system of its own (tmpfs; needs root), and two of them fill
up. The third is in memory too: beside them, a busy real disk would raise the alarm disk-slow.
"""
import itertools
import json
import os
import re
import subprocess
import time

import faulty
import harness
import transfer_load as restart
from disks import LOW_MIB, STOP_MIB, fill, mount
from harness import check, note

CONTRACT = "transfer.roquefort"


def patience(code):
    """The command retries a refusal until its deadline, so an expected one gets a short deadline."""
    return "--deadline", "100" if code == 0 else "2"


def business(bench, code=0):
    return bench.run("submit", CONTRACT, "pay", "--as", "pmo.roquefort", "--arg", "debtor=a1",
                     "--arg", "creditor=b1", "--arg", "amount=1.00 EUR", *patience(code), code=code)


def governance(bench, name, code=0):
    key = os.path.join(bench.folder, name + ".key")
    bench.run("key", "new", name, "--out", key)
    return bench.run("party", "add", name, "--key", key + ".pub", "--as", "energie.officer",
                     *patience(code), code=code)


def wait_refused(send):
    """Each node counts the others' disks once a second: a new leader may still take a request."""
    return harness.wait_for(lambda: send(code=(0, 1, 3)), "a request is refused with DISK_LOW",
                            lambda done: done.returncode != 0 and "DISK_LOW" in done.stderr)


def wait_leader_in(bench, names):
    return harness.wait_for(bench.leader, f"one of {names} leads", lambda leader: leader in names)


def wait_no_alarm(bench, name, code):
    harness.wait_for(lambda: bench.status(name)[1], f"the alarm {code} ends at {name}",
                     lambda facts: facts and all(a["code"] != code for a in facts["alarms"]))


def handed_over(bench, small):
    """A leader whose own disk is low hands over, and nothing has to be refused."""
    roomy = [n for n in bench.nodes if n not in small]
    while bench.leader() not in small:
        bench.kill(roomy[0], 15)
        time.sleep(2)
        bench.start(roomy[0])
        bench.wait_well()
    leader = bench.leader()
    fill(bench, leader, (LOW_MIB + STOP_MIB) // 2)
    others = [n for n in bench.nodes if n != leader]
    now = wait_leader_in(bench, others)
    note(f"{leader} is low and hands over to {now}")
    business(bench)
    facts = bench.wait_alarm(now, "disk-low")
    alarm = [a for a in facts["alarms"] if a["code"] == "disk-low"]
    check([a["node"] for a in alarm] == [leader], f"the others say so: {alarm[0]['text']}")
    own = [a["text"] for a in bench.wait_alarm(leader, "disk-low")["alarms"]]
    check(any(f"`disk_low_mib` of {LOW_MIB}" in text for text in own), "it names its threshold")
    note("and business goes on")
    return leader


def one_finding(bench, small):
    """The alarms of one cause are shown together, with one remedy; programs get each."""
    def grouped(text):
        found = re.search(r"disks-short: .*\n((?: +with .*\n)+) +remedy: ", text)
        return found and sorted(re.findall(r"with disk-low: (\w+) has", found[1])) == sorted(small)
    for command in "status", "doctor":
        shown = harness.wait_for(lambda: bench.run(command, code=(1, 2)).stdout,
                                 f"{command} shows the low disks under disks-short", grouped)
        check(shown.count("disk-low: ") == len(small), f"{command} shows them nowhere else")
    codes = [alarm["code"] for alarm in bench.wait_alarm(small[0], "disk-low")["alarms"]]
    check("disks-short" in codes, "--json has both alarms")


def erasure_fits(bench, small):
    """An erasure stores each request's block again. It is refused unless that fits above the
    reserve at a majority of the voters, so it never makes the ledger refuse a payment."""
    positions = []
    for _ in range(6):
        business(bench)
        positions.append(str(bench.size() - 1))
    free_mib = LOW_MIB + LOW_MIB // 8 + 8  # the reserve, and three blocks of the greatest size
    key = f"--key=ville={bench.lab.path('ville', 'keys', 'governance.key')}"
    proposal = bench.lines("erasure", "new", "request", *positions[1:], key)[-1]["proposal"]
    vote = "proposal", "vote", str(proposal["number"])
    voter = f"--key=social={bench.lab.path('social', 'keys', 'governance.key')}"
    for name in small:
        fill(bench, name, free_mib)
    for name in bench.nodes:
        harness.wait_for(lambda: bench.status(name)[1], f"{name} knows the free space",
                         lambda facts: facts and all(n["disk_free_bytes"] >> 20 <= free_mib
                                                     for n in facts["nodes"] if n["name"] in small))
    for command in (*vote, "yes", voter), ("erasure", "new", "request", *positions[1:]):
        said = bench.run(*command, *patience(3), code=3).stderr
        check("DISK_LOW" in said and "erase fewer requests at a time" in said, said.strip())
    bench.run("erasure", "new", "request", positions[0], *patience(0))
    business(bench)
    note("a smaller erasure fits, and business goes on")
    fill(bench, small[0], None)
    bench.run(*vote, "yes", voter, *patience(0))
    fill(bench, small[1], None)
    bench.run("erasure", "status", *positions, "--wait", "110")
    note("with space at a majority, the same vote is accepted")


def short(bench, small):
    """Two of three are low: business is refused with a hint, all else goes on; it clears by itself."""
    for name in small:
        fill(bench, name, (LOW_MIB + STOP_MIB) // 2)
    for name in bench.nodes:
        bench.wait_alarm(name, "disks-short")
    one_finding(bench, small)
    done = wait_refused(lambda code: business(bench, code))
    check("later" in done.stderr, f"business is refused with a hint: {done.stderr.strip()[-140:]}")
    harness.wait_for(lambda: "no node accepted the request" in business(bench, code=3).stderr,
                     "its outcome is not called unknown, once the leader has stopped changing")
    governance(bench, "while.low")
    note("governance goes on")
    bench.run("account", "show", CONTRACT + "/wallet[a1]")
    check(bench.status()[0] == 1, "reads and status go on")
    for name in small:
        fill(bench, name, STOP_MIB // 2)
    numbers = itertools.count()
    wait_refused(lambda code: governance(bench, f"while.stopped{next(numbers)}", code))
    note("below the lower threshold governance is refused, too")
    bench.run("account", "show", CONTRACT + "/wallet[a1]")
    note("reads go on")
    for name in small:
        fill(bench, name, LOW_MIB + LOW_MIB // 16)
    time.sleep(3)
    governance(bench, "after.stop")
    check("DISK_LOW" in business(bench, code=(1, 3)).stderr,
          "a little over the upper threshold: governance, not yet business")
    for name in small:
        fill(bench, name, None)
    for name in bench.nodes:
        wait_no_alarm(bench, name, "disks-short")
    business(bench)
    note("with room again business goes on, nobody had to do anything")


def gone(bench, small):
    """No room at all: the node says so and stops; with room it comes back and has lost nothing."""
    victim = small[0]
    fill(bench, victim, 0)
    acks = []
    for i in range(6):  # what is preallocated must be used up first
        acks.append(os.path.join(bench.folder, f"acks-{i}"))
        load = restart.start_load(bench, bench.leader(), acks[-1])
        out, _ = load.communicate(timeout=120)
        result = json.loads(out.splitlines()[-1])
        check(result["rejected"] == 0 and result["unanswered"] == 0, "the load meets no error")
        if not bench.lab.pid(victim):
            break
    lost = faulty.exit_code(bench, victim)
    said = bench.log(victim).strip().splitlines()[-1]
    check(lost == 1 and ("cannot be written" in said), f"{victim} stops, exit {lost}: {said[25:]}")
    business(bench)
    note("the others go on")
    shown = harness.wait_for(lambda: bench.run("status", code=(0, 1, 2)).stdout,
                             f"status names {victim}", lambda text: "node-unreachable" in text)
    check(f"`deploy/lab start {victim} --dir {bench.lab.folder}`" in shown and
          "systemctl" not in shown, "a lab is told its own command")
    fill(bench, victim, None)
    bench.start(victim)
    bench.wait_well()
    check(restart.level(bench, 60)[0] > 0, "with room it comes back, equal to the others")
    restart.check_acknowledged(bench, acks[-1], result["all_requests"])


def main(bench, _args):
    """Low, too few with room, nearly full, full, and back."""
    bench.up(3)
    bench.run("contract", "deploy", os.path.join(harness.ROOT, "contracts", "transfer.rules"))
    small = bench.nodes[:2]
    try:
        for name in bench.nodes:
            mount(bench, name)
        business(bench)
        harness.wait_for(lambda: bench.run("status", "--strict", code=(0, 1, 2)).stdout,
                         "a lab is not degraded by its lack of backups",
                         lambda shown: "installation: good" in shown)
        low = handed_over(bench, small)
        fill(bench, low, None)
        wait_no_alarm(bench, low, "disk-low")
        if bench.level == harness.CURRENT_LEVEL:  # which the commands for erasures need
            erasure_fits(bench, small)
        short(bench, small)
        gone(bench, small)
    finally:
        for name in bench.nodes:
            if bench.lab.pid(name):
                bench.kill(name, 9)
            subprocess.run(["umount", "-l", bench.lab.path(name, "data")], capture_output=True)


if __name__ == "__main__":
    harness.main(main)
