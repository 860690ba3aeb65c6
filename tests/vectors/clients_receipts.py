#!/usr/bin/python3
"""Makes clients/vectors/receipts.json again from real nodes; `clients_vectors --write` then adds
what the good ones prove. It waits a minute for a timer."""
import base64
import glob
import hashlib
import json
import os
import re
import sys
import time

from cryptography.hazmat.primitives.serialization import Encoding, PublicFormat
from cryptography.hazmat.primitives.serialization import load_pem_private_key

sys.path.insert(0, os.path.join(os.path.dirname(os.path.abspath(__file__)), "../lib"))
import harness  # noqa: E402

FOLDER = os.path.join(harness.ROOT, "clients", "vectors")


def encoded(data):
    return base64.b64encode(data).decode()


def flipped(text, at):
    """Base64 with one bit changed."""
    data = bytearray(base64.b64decode(text))
    data[at] ^= 1
    return encoded(data)


def sealed(policy):
    text = policy[:policy.rindex("# sha256 ")]
    return f"{text}# sha256 {hashlib.sha256(text.encode()).hexdigest()}\n"


class Receipt:
    """The parts of a receipt, each a list of lines."""

    def __init__(self, text):
        proof, head, signatures = (part.split("\n") for part in text[:-1].split("\n\n"))
        self.parts = {"form": proof[:1], "record": proof[1:2], "index": proof[2:3],
                      "path": proof[3:], "head": head, "signatures": signatures}

    def but(self, **parts):
        p = {**self.parts, **parts}
        lines = p["form"] + p["record"] + p["index"] + p["path"] + [""] + p["head"] + [""]
        return "\n".join(lines + p["signatures"]) + "\n"


def signatures(bench, policy, head):
    """What all nodes would sign of another head, with their real keys."""
    text = ("\n".join(head) + "\n").encode()
    keys = {}
    for path in glob.glob(bench.lab.path("*", "**", "head*.key"), recursive=True):
        with open(path, "rb") as f:
            key = load_pem_private_key(f.read(), None)
        keys[key.public_key().public_bytes(Encoding.Raw, PublicFormat.Raw)] = key
    lines = []
    for name, key_id, public in re.findall(r"^(?:log|witness \S+) ([^+]+)\+(\w+)\+(\S+)$", policy,
                                           re.M):
        kind, key = base64.b64decode(public)[0], keys[base64.b64decode(public)[1:]]
        blob = key.sign(text) if kind == 1 else \
            (1).to_bytes(8, "big") + key.sign(b"cosignature/v1\ntime 1\n" + text)
        lines.append(f"\u2014 {name} {encoded(bytes.fromhex(key_id) + blob)}")
    return lines


def forged_proofs(r):
    record, path = r.parts["record"][0].split()[1], r.parts["path"]
    position = int(r.parts["index"][0].split()[1])
    return {
        "a bit of the record's position": r.but(record=["extra " + flipped(record, 9)]),
        "a bit of the record's time": r.but(record=["extra " + flipped(record, 24)]),
        "the last bit of the record": r.but(record=["extra " + flipped(record, -1)]),
        "a byte behind the record": r.but(
            record=["extra " + encoded(base64.b64decode(record) + b"\0")]),
        "a record cut short": r.but(record=["extra " + encoded(base64.b64decode(record)[:-1])]),
        "no record": r.but(record=[]),
        "another index": r.but(index=[f"index {position ^ 1}"]),
        "an index with a leading zero": r.but(index=[f"index 0{position}"]),
        "a bit of the path": r.but(path=[flipped(path[0], 0)] + path[1:]),
        "a path cut short": r.but(path=path[:-1]),
        "a path too long": r.but(path=path + path[-1:]),
        **({"a path in reverse": r.but(path=path[::-1])} if len(path) > 1 else {}),
        "a later form": r.but(form=["c2sp.org/tlog-proof@v2"]),
        "no checkpoint": r.but().partition("\n\n")[0] + "\n",
        "no last line feed": r.but()[:-1],
        "an empty text": "",
    }


def forged_heads(r, sign):
    head = r.parts["head"]
    origin, size, root = head[:3]
    lines = sign(head)
    logs = [line for line in lines if line.split()[1] == origin]
    witnesses = [line for line in lines if line not in logs]

    def changed(line, at):
        return line.rpartition(" ")[0] + " " + flipped(line.rpartition(" ")[2], at)

    def signed(other):
        return r.but(head=other, signatures=sign(other))

    leaf = hashlib.sha256(b"\0" + base64.b64decode(r.parts["record"][0].split()[1])).digest()
    stranger = "\u2014 witness.example " + encoded(bytes(76))
    good = {
        "one log and a bare majority": r.but(signatures=logs[:1] + witnesses[:2]),
        "signatures in another order": r.but(signatures=lines[::-1]),
        "a witness that the policy does not know": r.but(signatures=lines + [stranger]),
    }
    bad = {
        "a bit of the root": r.but(head=[origin, size, flipped(root, 0)] + head[3:]),
        "another size": r.but(head=[origin, str(int(size) + 1), root] + head[3:]),
        "another origin": r.but(head=[origin + "2", size, root] + head[3:]),
        "signatures of another head": r.but(signatures=sign([origin, size, encoded(leaf)])),
        "a signed head of another origin": signed([origin + "2", size, root] + head[3:]),
        "a signed head of another ledger": signed([origin, size, root, "ledger_id " + "0" * 64]),
        "a signed head with an unknown line": signed(head + ["note 1"]),
        "a signed head that the record is not in": signed([origin, size, encoded(leaf)] + head[3:]),
        "no signatures": r.but(signatures=[]),
        "no signature of a log": r.but(signatures=witnesses),
        "no witness": r.but(signatures=logs),
        "a minority": r.but(signatures=logs + witnesses[:1]),
        "a minority, twice": r.but(signatures=logs + witnesses[:1] * 2),
        "a minority and a stranger": r.but(signatures=logs + witnesses[:1] + [stranger]),
        "a bit of the log's signature": r.but(signatures=[changed(logs[0], -9)] + witnesses),
        "a bit of a cosignature": r.but(
            signatures=logs + [witnesses[0], changed(witnesses[1], -9)]),
        "a bit of a cosignature's time": r.but(
            signatures=logs + [witnesses[0], changed(witnesses[1], 10)]),
        "a forged cosignature beside a majority": r.but(
            signatures=logs + witnesses[:2] + [changed(witnesses[2], -9)]),
    }
    if head[3:]:
        bad["a signed head that names no ledger"] = signed(head[:3])
    return good, bad


def other_policies(policy, stranger):
    """Those by which no receipt of level 2 is proved, with the name of that case."""
    seal = policy.rindex("# sha256 ")
    return {
        "other": ("the policy of another ledger of the same origin", stranger),
        "unsealed": ("a policy without its seal", policy[:seal]),
        "altered": ("a policy that is not what was sealed",
                    policy.replace("group majority 2", "group majority 1")),
        "ended": ("keys that had ended before",
                  sealed(re.sub(r"^(# valid \S+) 0 -$", r"\1 0 1", policy, flags=re.M))),
        "renamed": ("a policy that names another ledger",
                    sealed(re.sub(r"# ledger_id \w+", "# ledger_id " + "0" * 64, policy))),
        "empty": ("an empty policy", ""),
    }


def found(bench):
    bench.up(3)
    with open(os.path.join(FOLDER, "kinds.rules"), encoding="utf-8") as f:
        text = f.read().replace('"anna"', '"pmo.roquefort"')
    with open(os.path.join(bench.folder, "kinds.rules"), "w", encoding="utf-8") as f:
        f.write(text)
    bench.run("contract", "deploy", f.name)


def submit(bench, event, *arguments):
    done = bench.json("submit", "kinds.test", event, "--as", "pmo.roquefort",
                      *(f"--arg={a}" for a in arguments), code=(0, 1))
    return done["outcomes"][0]["position"]


def pay(bench, amount):
    return submit(bench, "pay", "debtor=lea", "creditor=mill", f"amount={amount} EUR")


def receipt(bench, position):
    return bench.run("receipt", "get", "--position", str(position)).stdout


def make(bench, _args):
    found(bench)
    stranger = bench.run("ledger", "get-policy").stdout
    bench.down()
    os.rename(bench.lab.folder, bench.lab.folder + ".other")
    found(bench)
    first = receipt(bench, 0)
    submit(bench, "remind")
    old = [receipt(bench, pay(bench, amount)) for amount in ("12.34", "0", "1")]
    policies = {"level1": bench.run("ledger", "get-policy").stdout}
    bench.run("upgrade", "raise")
    new = [receipt(bench, pay(bench, amount)) for amount in ("12.34", "0", "1", "2")]
    while not (timers := [e for e in bench.lines("ledger", "watch") if e["kind"] == "timer"]):
        time.sleep(2)
    policies["level2"] = bench.run("ledger", "get-policy").stdout
    cases = [{"name": name, "policy": policy, "receipt": text} for name, policy, text in [
        ("the first record", "level1", first),
        ("level 1: accepted", "level1", old[0]),
        ("level 1: rejected", "level1", old[1]),
        ("level 1, by the policy of level 2", "level2", old[0]),
        ("a record of level 1 in a tree of level 2", "level2", receipt(bench, 1)),
        ("level 2: accepted", "level2", new[0]),
        ("level 2: rejected", "level2", new[1]),
        ("level 2, by the policy of level 1", "level1", new[0]),
        ("level 2: a timer", "level2", receipt(bench, timers[0]["position"]))]]
    for level, text in ((1, old[2]), (2, new[3])):
        r = Receipt(text)
        good, bad = forged_heads(r, lambda head: signatures(bench, policies["level2"], head))
        for texts, more in ((good, {}), ({**forged_proofs(r), **bad}, {"bad": True})):
            cases += [{"name": f"level {level}: {name}", "policy": "level2", "receipt": t, **more}
                      for name, t in texts.items()]
    for key, (name, policies[key]) in other_policies(policies["level2"], stranger).items():
        cases.append({"name": name, "policy": key, "receipt": new[0], "bad": True})
    with open(os.path.join(FOLDER, "receipts.json"), "w", encoding="utf-8") as f:
        json.dump({"policies": policies, "cases": cases}, f, indent=1, ensure_ascii=False)


if __name__ == "__main__":
    harness.main(make, level=1)  # raised half-way: the vectors cover both levels
