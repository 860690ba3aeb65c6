"""Reads and changes who signs a node's snapshots."""
import pathlib
import shutil
import signal

INSTALLED = "the state is that of height"
COMPACTED = "the log begins at entry"


def pay(bench, *options):
    bench.run("submit", "transfer.roquefort", "pay", "--as=pmo.roquefort", "--arg=debtor=lea",
              "--arg=creditor=mill", "--arg=amount=1.00 EUR", "--deadline=45", *options)


def note_of(bench, name):
    """The signatures file of the node's newest snapshot."""
    return max(pathlib.Path(bench.lab.path(name, "data/checkpoints")).glob("0*")) / "signatures"


def signers(bench, name):
    path = note_of(bench, name)
    lines = path.read_text().splitlines() if path.exists() else []
    return {line.split()[1].split("/")[-2] for line in lines if line.startswith("— ")}


def stop(bench, *names, how=signal.SIGKILL):
    for name in names:
        bench.kill(name, how)


def start(bench, *names):
    for name in names:
        bench.start(name)


def rotate_head_key(bench, name):
    keys = bench.lab.path(name, "next")
    bench.run("node", "keygen", name, "--institution-dir", bench.lab.path(name, "keys"),
              "--dir", keys, "--host", "127.0.0.1")
    bench.wait_well()
    pay(bench, "--receipt", f"{keys}/receipt")  # so the last change of keys is cosigned
    bench.run("node", "update", name, "--head-key", f"{keys}/head.key.pub")
    pay(bench, "--receipt", f"{keys}/receipt", "--node", name)
    stop(bench, name, how=signal.SIGTERM)
    shutil.copy(f"{keys}/head.key", bench.lab.path(name, "node"))
    start(bench, name)
