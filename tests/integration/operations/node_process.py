"""Nodes and commands as their machine treats them: signals at any moment, a log that nobody reads,
--check before a start, a node that hangs under a watch."""
import fcntl
import glob
import json
import os
import shutil
import select
import signal
import subprocess
import time

import harness
from harness import check, equal, wait_for

TRIES = 3
LETTERS = ["rules 1", "contract lab.letters version 1 effective 2020-01-01", '"Letters"',
           'party office = "pmo.roquefort"',
           "table letter [no: int, copy: int] { text: string(4000) }",
           "on send(no: int, copies: list<int, max 400>, text: string(4000)) signed by office",
           '    dated day(now, "Europe/Paris") {', '  clause 1 "Each copy is kept"',
           "  for copy in copies { set letter[no, copy] = { text: text } }", "}", ""]


class Node:
    """One node of the lab, started by this test."""

    def __init__(self, bench, name):
        self.bench = bench
        config = bench.lab.path(name, "node.yaml")
        self.command = [bench.lab.facts["concordatd"], "--config", config]
        self.data = bench.lab.path(name, "data")

    def start(self, log):
        return subprocess.Popen(self.command, stderr=log)

    def opens_data(self, process):
        """Whether it has come to its own directory."""
        folder = f"/proc/{process.pid}/fd"
        for fd in os.listdir(folder):
            try:
                if os.readlink(os.path.join(folder, fd)).startswith(self.data):
                    return True
            except OSError:
                pass
        return False

    def check(self):
        return subprocess.run([*self.command, "--check"], capture_output=True, text=True)


def end(process, seconds=30):
    process.terminate()
    return process.wait(seconds)


def hangup_at_start(bench, name, node):
    codes = []
    for _ in range(TRIES):
        with open(bench.lab.path(name, "log.txt"), "ab") as log:
            process = node.start(log)
        while process.poll() is None and not node.opens_data(process):
            pass
        process.send_signal(signal.SIGHUP)
        time.sleep(0.5)
        codes.append(end(process))
    check(codes == [0] * TRIES, f"SIGHUP does not end a node that starts: {codes}")


def unread_log(bench, name, node):
    """The pipe holds 4 KiB, and nobody reads it."""
    reader, writer = os.pipe()
    fcntl.fcntl(writer, fcntl.F_SETPIPE_SZ, 4096)
    process = node.start(writer)
    deadline = time.time() + 30
    while not bench.status(name)[1] and time.time() < deadline:
        time.sleep(0.1)
    for _ in range(250):  # most of them write a line
        process.send_signal(signal.SIGHUP)
        time.sleep(0.01)
    check(bench.status(name)[1], "a node whose log nobody reads answers")
    os.set_blocking(reader, False)
    chunks = [os.read(reader, 1 << 16)]
    process.send_signal(signal.SIGHUP)

    def logged():
        if select.select([reader], [], [], 0)[0]:
            chunks.append(os.read(reader, 1 << 16))
        return b"".join(chunks)
    wait_for(logged, "it says that lines are missing", lambda log: b"lines are missing here" in log)
    equal(end(process), 0, "SIGTERM ends it")
    os.close(reader)
    os.close(writer)


def says_what_a_start_would(bench, name, node):
    """--check refuses what a start refuses, beside a node that runs, too."""
    folder = bench.lab.path(name, "node")
    key, head = os.path.join(folder, "node.key"), os.path.join(folder, "head.key")
    other = bench.lab.path(next(n for n in bench.nodes if n != name), "node", "node.key")
    done = node.check()
    check(done.returncode == 0, f"--check passes what starts: {done.stderr}")
    kept = key + ".kept"
    shutil.copy2(key, kept)
    shutil.copy2(other, key)
    check("does not fit the certificate" in node.check().stderr, "it refuses another node's key")
    shutil.copy2(kept, key)
    os.chmod(key, 0o644)
    check("others can read" in node.check().stderr, "and a key that everybody can read")
    os.chmod(key, 0o600)
    os.rename(head, head + ".kept")
    check("head.key" in node.check().stderr, "and a missing key for heads")
    os.rename(head + ".kept", head)


def pay(bench, *options):
    bench.run("submit", "transfer.roquefort", "pay", "--as", "pmo.roquefort", "--arg", "debtor=lea",
              "--arg", "creditor=mill", "--arg", "amount=1.00 EUR", *options)


def watch_outlasts_its_node(bench):
    first, second = bench.nodes[:2]
    path = os.path.join(bench.folder, "seen")
    with open(path, "wb") as seen:
        watch = subprocess.Popen([bench.cli, "ledger", "watch", "--follow", "--json", "--profile",
                                  bench.lab.profile], stdout=seen)

    def paid(wanted, seconds):
        deadline = time.time() + seconds
        count = -1
        while count != wanted and time.time() < deadline:
            time.sleep(0.1)
            with open(path, encoding="utf-8") as f:
                whole = [json.loads(line) for line in f if line.endswith("\n")]
                count = sum(line["action"] == "pay" for line in whole)
        return count == wanted

    pay(bench)
    check(paid(1, 20), "a watch shows a payment")
    os.kill(bench.lab.pid(first), signal.SIGSTOP)
    try:
        pay(bench, "--node", second)
        check(paid(2, 40), "its node hangs: it goes on at another one")
    finally:
        os.kill(bench.lab.pid(first), signal.SIGCONT)
    equal(end(watch), -signal.SIGTERM, "and lasts until it is ended")


def audit_leaves_nothing(bench):
    contract = os.path.join(bench.folder, "letters.rules")
    with open(contract, "w", encoding="utf-8") as f:
        f.write("\n".join(LETTERS))
    bench.run("contract", "deploy", contract)
    events = os.path.join(bench.folder, "letters")
    with open(events, "w", encoding="utf-8") as f:
        for no in range(10):
            args = {"no": no, "copies": list(range(400)), "text": "x" * 4000}
            f.write(json.dumps({"args": args}) + "\n")
    bench.run("submit", "lab.letters", "send", "--events", events, "--as", "pmo.roquefort")
    folder = os.path.join(bench.folder, "tmp")
    for number in (signal.SIGHUP, signal.SIGTERM):
        os.mkdir(folder)
        audit = subprocess.Popen([bench.cli, "ledger", "audit", "--profile", bench.officer()],
                                 env=dict(os.environ, TMPDIR=folder), stdout=subprocess.DEVNULL,
                                 stderr=subprocess.DEVNULL)
        while not glob.glob(f"{folder}/*/**/CURRENT", recursive=True) and audit.poll() is None:
            time.sleep(0.002)
        running = audit.poll() is None
        audit.send_signal(number)
        audit.wait(30)
        check(running and not os.listdir(folder), f"{number.name} leaves nothing of an audit")
        shutil.rmtree(folder)


def main(bench, _args):
    """Signals at the start, an unread log, --check, watch --follow, an interrupted audit."""
    bench.up(3)
    bench.run("contract", "deploy", os.path.join(harness.ROOT, "contracts", "transfer.rules"))
    watch_outlasts_its_node(bench)
    audit_leaves_nothing(bench)
    name = bench.nodes[-1]
    node = Node(bench, name)
    says_what_a_start_would(bench, name, node)
    bench.kill(name, signal.SIGTERM)
    hangup_at_start(bench, name, node)
    unread_log(bench, name, node)
    bench.start(name)


if __name__ == "__main__":
    harness.main(main, strict_reads=False)
