#!/usr/bin/env python3
"""A node that lies, as a follower and as the leader: it alters a posting, leaves out an event (the
last one, too), exchanges two, or shows other heads to one node than to the rest. The others notice, keep evidence,
say who and where, go on as far as they may, and nobody gets a receipt for the lie.

By hand: --only posting,leader for some of it.
"""
import base64
import os
import shutil
import struct
import sys
import threading
import time

import dishonest_leader
import faulty
import harness
import membership as members
import tree_heads as heads
from harness import check, note

try:
    import lab_client
    from cryptography.exceptions import InvalidSignature
    from cryptography.hazmat.primitives.asymmetric.ed25519 import Ed25519PublicKey
except ImportError as skip:
    print(f"SKIP: {skip}")
    sys.exit(77)

COSIGNED = 1
NO_RECORD = 2**64 - 2  # as a position: only the head is false


def wait_for(what, text, seconds=60):
    """Waits until what() is true, and gives it."""
    deadline = time.time() + seconds
    while time.time() < deadline:
        got = what()
        if got:
            return got
        time.sleep(0.1)
    raise AssertionError(f"not in {seconds} s: {text}")


# ---- one lab, set back to its first block for each lie ----

class World:
    def __init__(self, bench):
        bench.up(3, log_segment_bytes=1 << 20)  # it is copied for each lie
        bench.run("contract", "deploy", os.path.join(harness.ROOT, "contracts", "transfer.rules"))
        bench.wait_level()
        self.bench, self.number = bench, 0
        self.names = list(bench.nodes)
        self.ids = {name: i + 1 for i, name in enumerate(self.names)}
        self.liar, self.honest = self.names[1], [self.names[0], self.names[2]]
        officer = os.path.join(bench.folder, "officer")
        bench.run("certificate", "new", "officer", "--officer", "--institution-dir",
                  bench.lab.path(self.names[0], "keys"), "--dir", officer)
        members.save_profile(bench, lambda p: p.update(
            cert=os.path.join(officer, "officer.crt"), key=os.path.join(officer, "officer.key")))
        self.client = heads.Client(bench)
        self.stop()
        for name in self.names:
            shutil.copytree(bench.lab.path(name, "data"), bench.lab.path(name, "data.first"))

    def stop(self):
        for name in self.names:
            self.bench.kill(name)

    def begin(self, leads):
        """The liar runs, honest so far, and leads or follows."""
        bench = self.bench
        self.stop()
        self.number += 1
        for name in self.names:
            shutil.rmtree(bench.lab.path(name, "data"))
            shutil.copytree(bench.lab.path(name, "data.first"), bench.lab.path(name, "data"))
            os.rename(bench.lab.path(name, "log.txt"),
                      bench.lab.path(name, f"log.{self.number}.txt"))
            shutil.rmtree(faulty.directory(bench, name))
        for name in self.names:
            if name == self.liar:
                faulty.start(bench, name)
            else:
                bench.start(name)
        bench.wait_well()
        wanted = self.liar if leads else self.honest[0]
        if bench.leader() != wanted:
            bench.run("node", "transfer", wanted, "--node", wanted)
        for name in self.names:
            self.client.renew(name)
        self.client.paid.clear()
        self.client.pay(self.honest[0], COSIGNED)


def receipts_of(world, name, ids):
    """All receipts that a node gives for these requests now: {(id, index): reply}."""
    found = {}
    for request_id, count in ids:
        for index in range(count):
            try:
                found[request_id, index] = world.client.receipt(
                    name, party=lab_client.PARTY, request_id=request_id, index=index)
            except lab_client.Refused:
                pass
    return found


class Asker:
    """Asks the liar for receipts all the time, as its clients would, and keeps what it gets."""

    def __init__(self, world):
        self.world, self.ids, self.found, self.ended = world, [], [], False
        self.thread = threading.Thread(target=self.work, daemon=True)
        self.thread.start()

    def work(self):
        while not self.ended:
            for key, got in receipts_of(self.world, self.world.liar, list(self.ids)).items():
                self.found.append((key, got.position, got.receipt))
            time.sleep(0.05)

    def end(self):
        self.ended = True
        self.thread.join()
        return self.found


def pay_several(world, name, payments, wait=0, timeout=30):
    """One request of several payments: (reply or None, its id)."""
    access, ledger = world.client.access, world.client.access.ledger
    envelope, request_id, _ = access.pay_all("ada", payments, world.client.draw)
    try:
        reply = world.client.lines[name].call(
            "/concordat.v1.Ledger/Submit", ledger.SubmitRequest(envelope=envelope, wait=wait),
            ledger.SubmitReply, timeout)
    except lab_client.Refused as no:
        reply = no
    return reply, request_id


# ---- evidence ----

def read_evidence(world, name):
    """data/evidence of a node, as its format says: {node: (two_faced, position, notes)}."""
    try:
        with open(world.bench.lab.path(name, "data", "evidence"), "rb") as f:
            wire = f.read()
    except FileNotFoundError:
        return {}
    found, at = {}, 2
    for _ in range(wire[1]):
        node, two_faced, _, position = struct.unpack_from(">QBQQ", wire, at)
        at += 25
        notes = []
        for _ in range(2):
            size = struct.unpack_from(">I", wire, at)[0]
            notes.append(wire[at + 4:at + 4 + size].decode())
            at += 4 + size
        found[node] = (two_faced == 1, position, notes)
    return found


def signed_by(world, note, name):
    """Whether the node's key has cosigned the note; written from c2sp.org/tlog-cosignature."""
    with open(world.bench.lab.path(name, "node", "head.key.pub"), encoding="utf-8") as f:
        key = Ed25519PublicKey.from_public_bytes(base64.b64decode(f.read().partition(":")[2]))
    text, _, lines = note.partition("\n\n")
    for line in lines.splitlines():
        _, signer, encoded = line.split(" ")
        if not signer.endswith(f"/{name}/{world.ids[name]}"):
            continue
        stamp, signature = base64.b64decode(encoded)[4:12], base64.b64decode(encoded)[12:]
        seconds = struct.unpack(">Q", stamp)[0]
        try:
            key.verify(signature, f"cosignature/v1\ntime {seconds}\n{text}\n".encode())
            return True
        except InvalidSignature:
            return False
    return False


def check_evidence(world, two_faced, position, dropped=False):
    for name in world.honest:
        kept = wait_for(lambda n=name: read_evidence(world, n).get(world.ids[world.liar]),
                        f"evidence at {name}")
        kept = wait_for(lambda n=name: (lambda e: e if e[1] == position else None)(
            read_evidence(world, n)[world.ids[world.liar]]), f"position {position} at {name}")
        heads_said = [note.split("\n")[1:3] for note in kept[2]]
        sizes = [int(size) for size, _ in heads_said]
        check(kept[0] == two_faced and sizes[0] <= sizes[1] and
              (sizes[0] < sizes[1]) <= dropped and heads_said[0][1] != heads_said[1][1],
              f"{name} keeps two heads with two roots, of {sizes[0]} and {sizes[1]} records")
        signers = [world.liar] if two_faced else world.honest
        check(signed_by(world, kept[2][0], world.liar) and
              any(signed_by(world, kept[2][1], n) for n in signers),
              f"the first one bears the key of {world.liar}, the other one that of "
              f"{world.liar if two_faced else 'another node'}")


def wait_named(world, name, code, words):
    """The alarm about the liar that has these words."""
    def look():
        _, facts = world.bench.status(name)
        return [a for a in (facts or {}).get("alarms", []) if a["code"] == code and
                a["node"] == world.liar and all(w in a["text"] for w in words)]
    found = wait_for(look, f"{code} about {world.liar} with {words} at {name}")
    note(f"{name} says: {found[0]['text']}")


# ---- what goes on ----

def balance(world, name):
    return int(world.client.lines[name].balance("ada", False, 10).quanta)


def govern(world, name):
    key = os.path.join(world.bench.folder, f"{name}.{world.number}.key")
    world.bench.run("key", "new", name, "--out", key)
    said = world.bench.json("party", "add", name, "--key", key + ".pub",
                            "--as", f"{world.names[0]}.officer", "--node", world.honest[0])
    return said["outcomes"][0]["position"]


def pay_when_open(world, name):
    """A payment with its receipt; the ledger may be shut until a majority is known."""
    def one():
        try:
            return world.client.pay(name, COSIGNED)[0]
        except lab_client.Refused as no:
            if no.reason not in ("LEDGER_FORKED", "NO_LEADER", "UNKNOWN_OUTCOME", "DRAINING", ""):
                raise
            return None
    return wait_for(one, f"a payment at {name}")


def check_receipts(world, ids, given, first_wrong):
    """What the honest nodes give proves itself and is one thing; the liar gave nothing else."""
    policy = world.client.policy(world.honest[0])
    truth = {}
    for name in world.honest:
        found = wait_for(lambda n=name: (lambda f: f if len(f) == sum(c for _, c in ids) else None)(
            receipts_of(world, n, ids)), f"receipts at {name}")
        for key, got in found.items():
            record = got.receipt.split("\n")[1:2]
            if (not heads.proved(world.bench, "receipt", got.receipt, policy) or
                    truth.setdefault(key, (got.position, record)) != (got.position, record)):
                raise AssertionError(f"{name}: the receipt of record {got.position}")
    for key, position, text in set(given):
        check(position < first_wrong and heads.proved(world.bench, "receipt", text, policy) and
              truth[key] == (position, text.split("\n")[1:2]),
              f"the liar has given the true receipt of record {position}")
    note(f"the others prove {len(truth)} records, and prove the same")
    check(all(position >= first_wrong for position, _ in truth.values()) and not given,
          f"{world.liar} has given no receipt from record {first_wrong} on")


# ---- the lies ----

def alone(world, lie):
    """What the liar computes differs: it is found out, stops, and the others go on."""
    bench, liar = world.bench, world.liar
    before = balance(world, world.honest[0])
    asker = Asker(world)
    faulty.set_fault(bench, liar, "drop" if lie == "last" else lie, "1")
    payments = [("ben", 3)] if lie == "last" else [("ben", 1), ("cyd", 2)]
    said, request_id = pay_several(world, world.honest[1], payments)
    if isinstance(said, Exception):
        raise said
    position = said.outcomes[0].position
    ids = [(request_id, len(payments))]
    asker.ids = ids
    check(before - balance(world, world.honest[0]) == 3, f"records {position} and on: ada pays 3")
    got = []
    later = threading.Thread(target=lambda: got.append(pay_several(
        world, liar, [("dan", 4)], COSIGNED, 20)))
    later.start()
    for name in world.honest:
        if lie != "posting":
            wait_named(world, name, "digest-differs", [f"of {liar} has"])
        if lie != "last":
            wait_named(world, name, "head-differs",
                       [f"of {liar} signed", f"at position {position}"])
    if lie == "last":  # what it signed is true as far as it goes: there is no evidence
        check(not any(read_evidence(world, n) for n in world.honest), "no false head, no evidence")
    else:
        check_evidence(world, False, position, lie == "drop")
    bench.wait_log(liar, "no client is served any more")
    try:
        world.client.lines[liar].balance("ada", True, 5)
        raise AssertionError(f"{liar} still serves clients")
    except lab_client.Refused as no:
        note(f"{liar} serves no client: {no}")
    code = faulty.exit_code(bench, liar)
    check(code != 0, f"{liar} stops by itself, exit {code}")
    check(f"of institutions from position {position} on" in bench.log(liar),
          f"{liar} says from which position on it differs")
    later.join()
    check(isinstance(got[0][0], Exception) or got[0][0].receipt == "",
          f"who waits for a receipt at {liar} gets none")
    reply = pay_when_open(world, world.honest[1])
    check(not any(f"/{liar}/" in c for c in heads.cosigners(reply.receipt)),
          "business goes on, cosigned without it")
    check_receipts(world, ids, asker.end(), position)
    govern(world, "of.after")
    check(balance(world, world.honest[0]) == balance(world, world.honest[1]),
          "the others have one balance")


def wait_shut(world, name):
    def refused():
        try:
            world.client.pay(name, 0)
            return None
        except lab_client.Refused as no:
            return no if no.reason == "LEDGER_FORKED" else None
    no = wait_for(refused, f"{name} refuses business")
    note(f"{name} refuses business: {no}")


def two_faced(world, leads):
    """What the liar signs differs from node to node: its key counts no more, business waits."""
    bench, liar = world.bench, world.liar
    asker = Asker(world)
    faulty.set_fault(bench, liar, "faces", str(world.ids[world.honest[1]]))
    reply, request_id, _ = world.client.pay(world.honest[0], 0)
    asker.ids = [(request_id, 1)]
    for name in world.honest:
        wait_named(world, name, "two-heads", [f"of {liar} signed", "only that head is false"])
    check_evidence(world, True, NO_RECORD)
    if bench.level >= 2:  # earlier heads do not name their ledger, and so prove no guilt
        for name in world.honest:
            wait_named(world, name, "peer-refused", [f"{name} refuses", "two different tree heads"])
        wait_for(lambda: dishonest_leader.leader_at(bench, world.honest[0]) in world.honest,
                 "an honest leader")
    for name in world.names:
        wait_shut(world, name)
    later = govern(world, "of.meanwhile")
    note("governance goes on")
    receipt = wait_for(lambda: last_receipt(world, later), "a checkpoint of what came later")
    policy = world.client.policy(world.honest[0])
    check(not any(f"/{liar}/" in c for c in heads.cosigners(receipt)) and
          heads.proved(bench, "receipt", receipt, policy), "and is cosigned without its key")
    check(balance(world, world.honest[0]) == balance(world, world.honest[1]), "reads go on")
    given = asker.end()
    honest = world.client.receipt(world.honest[0], position=reply.outcomes[0].position).receipt
    wrong = [text for text in {text for _, _, text in given}
             if text.split("\n")[1] != honest.split("\n")[1] or
             not heads.proved(bench, "receipt", text, policy)]
    check(not wrong, f"of {len(given)} receipts that {liar} gave each one is of the true head")
    if leads:
        replace(world)


def last_receipt(world, position):
    try:
        return world.client.receipt(world.honest[1], position=position).receipt
    except lab_client.Refused:
        return None


def replace(world):
    """The institutions settle it."""
    bench, liar = world.bench, world.liar
    machine = members.Machine(bench, liar, liar + ".new")
    bench.run("node", "replace", liar, machine.name, *machine.said())
    machine.start()
    members.wait_stopped(bench, liar, "was removed from the ledger", 120)
    reply = pay_when_open(world, world.honest[1])
    check(reply.receipt != "", "replaced by its institution, and business goes on")
    for name in world.honest:
        _, facts = bench.status(name)
        check(all(a["code"] != "two-heads" for a in facts["alarms"]), f"{name}: no alarm is left")
        check(read_evidence(world, name), f"{name} keeps the evidence")


def main(bench, args):
    """Each lie, of a follower and of the leader."""
    faulty.needs(bench)
    world = World(bench)
    only = args.only.split(",") if args.only else []
    roles = [r for r in ("follower", "leader") if not set(only) & {"follower", "leader"} or r in only]
    kinds = [k for k in ("posting", "drop", "last", "swap", "faces")
             if not set(only) - {"follower", "leader"} or k in only]
    for lie in kinds:
        for role in roles if lie != "last" else ["follower"]:
            began = time.time()
            world.begin(role == "leader")
            print(f"--- {lie}, by a {role}", flush=True)
            if lie == "faces":
                two_faced(world, role == "leader")
            else:
                alone(world, lie)
            check(not bench.findings(), f"{lie}, {role}: {time.time() - began:.0f} s")
    world.stop()  # at once


if __name__ == "__main__":
    harness.main(main, strict_reads=False, only="")
