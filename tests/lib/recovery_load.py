"""Payments before a disaster, and `recovery plan` on what is left."""
import contextlib
import hashlib
import json
import os
import subprocess
import tempfile

import harness
import transfer_load
from harness import check, wait_for

CONTRACT, PARTY = transfer_load.CONTRACT, transfer_load.PARTY


def sums(folder):
    """Every file below a folder by its content, size, mode and time of change."""
    found = {}
    for path, folders, files in os.walk(folder):
        found[path] = sorted(folders)
        for name in files:
            full = os.path.join(path, name)
            facts = os.stat(full)
            with open(full, "rb") as f:
                found[full] = (hashlib.sha256(f.read()).hexdigest(), facts.st_size, facts.st_mode,
                               facts.st_mtime_ns, facts.st_nlink)
    return found


def plan(bench, *arguments, sources, code=0):
    """The plan; the sources are afterwards what they were, and nothing is left behind."""
    before = [sums(source) for source in sources]
    with tempfile.TemporaryDirectory(dir=bench.folder) as scratch:
        done = subprocess.run([bench.cli, "recovery", "plan", *sources, *arguments, "--json"],
                              capture_output=True, text=True, timeout=120,
                              env={**os.environ, "TMPDIR": scratch})
        left = os.listdir(scratch)
    assert done.returncode == code, f"exit {done.returncode}: {done.stdout}{done.stderr}"
    assert [sums(source) for source in sources] == before, "a source was changed"
    assert not left, f"left in the scratch place: {left}"
    told = json.loads(done.stdout)
    return told, {s["source"]: s for s in told["sources"]}


def pay(bench, debtor, *arguments):
    """One transfer; its request id."""
    told = bench.json("submit", CONTRACT, "pay", "--as", PARTY, "--arg", f"debtor={debtor}",
                      "--arg", "creditor=mill", "--arg", "amount=1.00 EUR", *arguments)
    return told["request_id"]


def wait_signed(data, size, name="signed"):
    """Until the node (or a majority) has signed a head of all records, soon after the last one."""
    def signed():
        with contextlib.suppress(OSError), open(os.path.join(data, name), "rb") as f:
            return f.read()
        return b""
    wait_for(signed, f"{data}: a signed head of {size} records",
             lambda head: b"\n%d\n" % size in head, 60)


def readable(bench, data, size):
    """One disk is enough to audit all records, and to take them home with their proofs."""
    audited = bench.json("ledger", "audit", data)
    check(audited["size"] == audited["cosigned_size"] == size, f"an audit of it shows all {size}")
    export = os.path.join(bench.folder, "quiet-export")
    bench.run("ledger", "export", export, data)
    audited = bench.json("ledger", "audit", export)
    check(audited["size"] == audited["cosigned_size"] == size, "and so does an export")


def load(bench, acks):
    with open(bench.lab.profile, encoding="utf-8") as f:
        key = bench.lab.path(json.load(f)["parties"][PARTY])
    return subprocess.Popen(
        transfer_load.load_command(bench, bench.nodes[:2], "--contract",
                                   os.path.join(harness.ROOT, "contracts", "transfer.rules"),
                                   "--party-key", key, "--clients", "8", "--seconds", "60",
                                   "--acks", acks, "--prefix", "work"),
        stdout=subprocess.DEVNULL, stderr=subprocess.DEVNULL)


def whole_lines(path):
    """The load generator writes in pieces: the last line may be half of one."""
    if not os.path.exists(path):
        return []
    with open(path, encoding="utf-8") as f:
        return f.read().split("\n")[:-1]
