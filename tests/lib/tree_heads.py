"""Waits for cosigned tree heads, and fetches and verifies receipts."""
import os
import random
import subprocess
import time

import lab_client


class Client:
    """One client that pays and asks for receipts."""

    def __init__(self, bench, connect=lab_client.Line):
        self.connect = connect
        scratch = os.path.join(bench.folder, "stubs")
        os.makedirs(scratch)
        self.access = lab_client.Access(bench.lab.folder, scratch)
        self.draw = random.Random(5)
        self.paid = []
        self.lines = {name: connect(self.access, name) for name in bench.nodes}

    def renew(self, name):
        self.lines[name].close()
        self.lines[name] = self.connect(self.access, name)

    def pay(self, name, wait, timeout=30):
        envelope, request_id, _ = self.access.pay("ada", "ben", 1, self.draw)
        ledger = self.access.ledger
        began = time.monotonic()
        reply = self.lines[name].call(
            "/concordat.v1.Ledger/Submit", ledger.SubmitRequest(envelope=envelope, wait=wait),
            ledger.SubmitReply, timeout)
        self.paid.append(request_id)
        return reply, request_id, time.monotonic() - began

    def receipt(self, name, **wanted):
        ledger = self.access.ledger
        return self.lines[name].call("/concordat.v1.Ledger/GetReceipt",
                                     ledger.GetReceiptRequest(**wanted), ledger.GetReceiptReply, 10)

    def policy(self, name):
        ledger = self.access.ledger
        return self.lines[name].call("/concordat.v1.Ledger/GetPolicy", ledger.GetPolicyRequest(),
                                     ledger.GetPolicyReply, 10).policy

    def consistency(self, name, old):
        ledger = self.access.ledger
        return self.lines[name].call("/concordat.v1.Ledger/GetConsistency",
                                     ledger.GetConsistencyRequest(old_size=old),
                                     ledger.GetConsistencyReply, 10)


def proved(bench, kind, text, policy, *more):
    """Whether concordat-verify, which knows no node, accepts it."""
    program = os.path.join(bench.build, "verify", "concordat-verify")
    paths = [os.path.join(bench.folder, name) for name in ("proof", "policy")]
    for path, content in zip(paths, (text, policy)):
        with open(path, "w", encoding="utf-8") as f:
            f.write(content)
    done = subprocess.run([program, kind, paths[0], "--policy", paths[1], *more],
                          capture_output=True, text=True)
    if done.returncode != 0:
        print(done.stdout + done.stderr)
    return done.returncode == 0


def cosigners(text):
    """Names of those who cosigned, from the signature lines."""
    names = [line.split(" ")[1] for line in text.splitlines() if line.startswith("\u2014 ")]
    return {name for name in names if name.count("/") > 2}


def wait_cosigned(bench, size, seconds=30):
    """Every node has a complete checkpoint of that many records."""
    deadline = time.time() + seconds
    seen = []
    while time.time() < deadline:
        _, facts = bench.status()
        seen = [n.get("cosigned_size", 0) for n in (facts or {}).get("nodes", [])]
        if len(seen) == len(bench.nodes) and min(seen) >= size:
            return
        time.sleep(0.2)
    raise AssertionError(f"checkpoints after {seconds} s: {seen}, wanted {size}")
