"""A returning node installs a snapshot by its stored signatures while a signer is down."""
import pathlib
import shutil
import signal
import time

import harness
import membership
from harness import check, wait_for
from snapshot_signers import COMPACTED, INSTALLED, note_of, pay, signers, start, stop

INTERVAL = 1 << 16


def compact(bench, running):
    """Deploys a contract that is longer than the snapshot interval."""
    before = {name: bench.log(name).count(COMPACTED) for name in running}
    text = pathlib.Path(harness.ROOT, "contracts/transfer.rules").read_text()
    path = pathlib.Path(bench.folder, "long.rules")
    path.write_text(text.replace("transfer.roquefort", f"long{sum(before.values())}.roquefort")
                    + ("// " + "x" * 60 + "\n") * (INTERVAL // 64))
    pay(bench)
    bench.run("contract", "deploy", str(path))
    wait_for(lambda: all(bench.log(n).count(COMPACTED) > before[n] for n in running),
             "compaction")


def erase(bench, running):
    """An erasure makes the running nodes take a snapshot and drop all log before it."""
    purged = "nothing that was erased up to"
    before = {name: bench.log(name).count(purged) for name in running}
    pay(bench)
    bench.run("erasure", "new", "request", str(bench.status(bench.leader())[1]["size"] - 1))
    wait_for(lambda: all(bench.log(n).count(purged) > before[n] for n in running),
             "compaction")


def returns(bench, name, text):
    """The node completes the majority, so the payment needs it."""
    installs = bench.log(name).count(INSTALLED)
    bench.start(name)
    pay(bench)
    check(bench.log(name).count(INSTALLED) > installs, text)


def signer_down(bench):
    a, b, c = bench.nodes
    stop(bench, c)
    compact(bench, [a, b])
    stop(bench, a, b)
    stored = [signers(bench, a), signers(bench, b)]
    start(bench, a)
    returns(bench, c, "a node installs a restarted peer's snapshot while the other signer is down")
    check(stored == [{a, b}] * 2, "both had stored the signatures when they compacted their logs")

    stop(bench, a, c)
    note_of(bench, a).unlink()  # as release 0.3 leaves a snapshot
    start(bench, a, c)
    wait_for(lambda: signers(bench, a) == {a, b, c},
             "the installed signatures reach an unsigned copy")


def too_few_signatures(bench):
    a, b, c = bench.nodes
    compact(bench, [a, c])
    stop(bench, a, c)
    lines = note_of(bench, a).read_text().splitlines(keepends=True)
    note_of(bench, a).write_text("".join(
        line[:-40] + line[-40:-10][::-1] + line[-10:] if f"/{c}/" in line else line
        for line in lines))
    note_of(bench, c).unlink()
    start(bench, a, b)
    bench.wait_log(b, "waiting until a majority of the voters", 60)
    time.sleep(2)
    check(INSTALLED not in bench.log(b), "one signature and an altered one do not suffice")
    start(bench, c)
    bench.wait_log(b, INSTALLED, 60)
    wait_for(lambda: all(signers(bench, name) == {a, b, c} for name in bench.nodes),
             "new signatures")


def missed_changes(bench):
    a, b, c = bench.nodes
    stop(bench, c)
    standby = membership.Machine(bench, b, f"{b}.2")
    bench.run("node", "add", standby.name, "--institution", b, *standby.said())
    pay(bench, "--receipt", f"{bench.folder}/receipt")
    standby.start()
    bench.wait_log(standby.name, INSTALLED, 60)
    unknown = f"{bench.folder}/unknown.key"
    bench.run("key", "new", "head", "--out", unknown)
    said = bench.run("node", "update", b, "--head-key", f"{unknown}.pub", "--deadline=3",
                     code=(1, 3)).stderr
    check("QUORUM_AT_RISK" in said, "no key is rotated while another voter is down")
    stop(bench, b, how=signal.SIGTERM)
    shutil.copy(unknown, bench.lab.path(b, "node", "head.key"))  # only the standby signs for b
    start(bench, b)
    erase(bench, [a, standby.name])
    wait_for(lambda: len(signers(bench, a)) == 2, "the standby's signature")
    stop(bench, b)
    returns(bench, c, "a node installs a snapshot that is signed with a key it has never seen")
    check(bench.log(c).count("verified the change of keys") == 1,
          "it has followed the chain of trust through the added node")


def main(bench, _args):
    """Three voters, of which two run at a time."""
    bench.up(3, checkpoint_bytes=INTERVAL, log_tail_bytes=0)
    bench.run("contract", "deploy", f"{harness.ROOT}/contracts/transfer.rules")
    bench.wait_level()
    signer_down(bench)
    too_few_signatures(bench)
    missed_changes(bench)


if __name__ == "__main__":
    harness.main(main)
