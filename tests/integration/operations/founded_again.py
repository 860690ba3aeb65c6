"""Three institutions found a ledger to try it, then the real one, with the same keys and origin.
One of them kept what the others had signed in the trial, and shows it to them as evidence, and to
people as receipts. At level 2 signed heads name their ledger, so it is worth nothing.

--level 1: there they do not, and the same shuts the ledger, which shows that the attack is one.
--raised: unless its level was raised since.
"""
import json
import os
import re
import shutil
import struct
import time

import earlier_genesis
import faulty
import fixtures
import harness
import lab_client
import tree_heads
from harness import check, equal, note

COSIGNED = 1
HEAD, EVIDENCE = 20, 21  # frames
PAYMENTS = 3


def begin(bench):
    """A contract and some payments: {tree size: receipt} for each."""
    bench.run("contract", "deploy", os.path.join(harness.ROOT, "contracts", "transfer.rules"))
    client = tree_heads.Client(bench)
    shutil.rmtree(os.path.join(bench.folder, "stubs"))
    receipts = {}
    for _ in range(PAYMENTS):
        receipt = client.pay(bench.leader(), COSIGNED)[0].receipt
        receipts[int(note_of(receipt).split("\n")[1])] = receipt
    return client, receipts


def note_of(receipt):
    return receipt.partition("\n\n")[2]


def found_again(bench, level):
    """The same description and keys, another ledger."""
    for name in bench.nodes:
        bench.kill(name, 15)
        shutil.rmtree(bench.lab.path(name, "data"))
    genesis = bench.lab.path("genesis.bin")
    bench.run("genesis", "new", "--from", bench.lab.path("genesis.json"), "--out", genesis)
    earlier_genesis.main(level, "lax", bench.lab.folder)
    with open(bench.lab.profile, encoding="utf-8") as f:
        profile = json.load(f)
    profile["ledger_id"] = json.loads(bench.run("genesis", "show", genesis).stdout)["ledger_id"]
    with open(bench.lab.profile, "w", encoding="utf-8") as f:
        json.dump(profile, f)
    for name in bench.nodes:
        bench.start(name)
    bench.wait_well()


def evidence_of(trial, real):
    """Two notes of one size that one node has signed, with different roots."""
    size = min(trial.keys() & real.keys())
    notes = [note_of(receipts[size]) for receipts in (trial, real)]
    signers = [set(re.findall(r"/(\d+) ", note)) for note in notes]
    check(signers[0] & signers[1] and notes[0].split("\n")[2] != notes[1].split("\n")[2],
          f"the same node has signed two roots of {size} records, one in each ledger")
    return [note.encode() for note in notes], int(min(signers[0] & signers[1]))


def accuse(bench, client, accuser, frames):
    """The accuser sends these frames to the others, again and again."""
    with open(os.path.join(faulty.directory(bench, accuser), "replay.frames"), "wb") as f:
        for kind, frame in frames:
            f.write(struct.pack(">BI", kind, len(frame)) + frame)
    faulty.set_fault(bench, accuser, "replay", "1")
    faulty.replace(bench, [accuser])
    client.renew(accuser)


def exported(bench):
    """What the ledger gives out as a whole holds by its own policy, too."""
    folder = os.path.join(bench.folder, "export")
    bench.run("ledger", "export", folder, profile=bench.officer())
    check(bench.json("ledger", "audit", folder,
                     "--policy", os.path.join(folder, "policy"))["heads"] > 0,
          "an export and its heads hold by the policy that names the ledger")


def keeps(bench, name, accused, notes):
    """The node has them as evidence of its own (server/heads/evidence.h), and tells others."""
    bench.kill(name, 15)
    wire = struct.pack(">BBQBQQ", 1, 1, accused, 1, time.time_ns(), 2**64 - 1)
    wire += b"".join(struct.pack(">I", len(note)) + note for note in notes)
    with open(bench.lab.path(name, "data", "evidence"), "wb") as f:
        f.write(wire + fixtures.crc32c(wire))
    bench.start(name)
    bench.wait_log(name, f"evidence about node {accused} is dropped")


def attack(bench, level, raised):
    """The accuser shows the judge what was signed in the trial: (client, accuser, judge, proof)."""
    _, trial = begin(bench)
    found_again(bench, level)
    client, real = begin(bench)
    policy = client.policy(bench.leader())
    check(tree_heads.proved(bench, "receipt", real[max(real)], policy),
          "a receipt of the real ledger")
    equal(tree_heads.proved(bench, "receipt", trial[max(trial)], policy), (level == 1),
          f"level {level}: one of the trial " + ("passes for one of it" if level == 1 else
                                                 "proves nothing in it"))
    if raised:
        bench.raise_level()
        for name in bench.nodes:  # a head that names the ledger
            signs(client, name, name)
    notes, accused = evidence_of(trial, real)
    names = list(bench.nodes)
    accuser, judge = [name for i, name in enumerate(names, 1) if i != accused]
    frames = [(EVIDENCE, b"\1" + b"".join(struct.pack(">I", len(n)) + n for n in notes))]
    if level > 1 or raised:  # and that the judge has signed more than it knows of: an old copy
        frames.append((HEAD, b"\1" + note_of(trial[max(trial)]).encode()))
    accuse(bench, client, accuser, frames)
    return client, accuser, judge, (accused, notes)


def refused(client, name, seconds=30):
    """Waits until a payment is refused; why."""
    deadline = time.time() + seconds
    while time.time() < deadline:
        try:
            client.pay(name, 0)
        except lab_client.Refused as no:
            if no.reason == "LEDGER_FORKED":
                return True
        time.sleep(0.1)
    return False


def signs(client, name, judge):
    """Pays until that node is among the cosigners. Each node pauses to take its new layout."""
    deadline, last = time.time() + 90, None
    while time.time() < deadline:
        try:
            last = tree_heads.cosigners(client.pay(judge, COSIGNED)[0].receipt)
            if any(f"/{name}/" in signer for signer in last):
                return
        except lab_client.Refused as no:
            last = no
            assert no.reason != "LEDGER_FORKED", no
            time.sleep(0.2)
    raise AssertionError(f"{name} does not cosign at {judge}: {last}")


def goes_back(bench, client, accuser, judge):
    """After a crash the judge's state is from before the raise until somebody leads: and nobody
    does while the accuser, whom it meets first, shows it the trial."""
    third = next(name for name in bench.nodes if name not in (accuser, judge))
    for name in (judge, third):
        bench.kill(name, 9)
    bench.wait_alarm(accuser, "no-quorum")  # an accuser that leads gives up
    for name in (judge, third):
        bench.start(name)
        client.renew(name)
    bench.wait_well()


def test(bench, args):
    faulty.needs(bench)
    bench.up(3)
    client, accuser, judge, proof = attack(bench, args.level, args.raised)
    if args.raised:
        goes_back(bench, client, accuser, judge)
        signs(client, accuser, judge)  # what the accuser shows arrives before its own next head
        check(not bench.facts()["alarms"], "raised: nobody is accused, and business goes on")
        return
    if args.level == 1:
        check(refused(client, judge), "level 1: the ledger is shut by what was signed in the trial")
        return
    client.pay(judge, COSIGNED)
    bench.wait_log(judge, "evidence that is none")
    bench.wait_log(judge, "a head that is no checkpoint of this ledger")
    check(client.pay(judge, COSIGNED)[0].receipt != "", "level 2: business goes on, with receipts")
    facts = bench.facts()
    check(not facts["alarms"], f"and nobody is accused: {facts['alarms']}")
    keeps(bench, accuser, *proof)
    bench.wait_well()
    note("a node that has such evidence on its own disk drops it")
    exported(bench)


if __name__ == "__main__":
    harness.main(test, strict_reads=False, raised=False)
