"""A ledger comes back from a backup, then from a better disk that turns up, then from an export.

Each is an epoch with new nodes. What a backup had not yet is told before anybody signs, and is
there again with the disk; a node that joins later gets everything from the new ones.
"""
import os
import time
from pathlib import Path

import harness
import membership
import recovery_load
from epochs import Epoch, burn, watch_on
from harness import check, equal, note


def kept(bench, request):
    """Whether the ledger has an answer to it."""
    return bench.run("request", "show", recovery_load.PARTY, request, code=(0, 1)).returncode == 0


def from_backup(bench, backup, receipt, late, seen):
    """What came after the backup is named, and is lost."""
    epoch = Epoch(bench, 2, backup)
    told = epoch.propose("--receipt", receipt, code=1)
    check([r["kept"] for r in told["receipts"]] == [False] and told["proposed"]["signatures"] == 1,
          "a receipt whose record the backup lacks is named, and the document is written")
    epoch.run()
    check(not kept(bench, late), "what came after the backup is lost")
    check("recovered without" in watch_on(bench, {**seen, "position": 999}, code=1).stderr,
          "a watcher who is ahead of the recovered ledger is told at once")
    recovery_load.pay(bench, "second")
    said = watch_on(bench, seen, code=1).stderr
    check("epoch 2 began with 2 records" in said, f"a watcher who saw it is told: {said.strip()}")


def from_disk(bench, disk, late):
    """A better disk turns up: the next document goes on from there, without the epoch before."""
    seen = bench.lines("ledger", "watch")[-1]
    burn(bench, "second")
    epoch = Epoch(bench, 3, disk)
    said = bench.run("recovery", "plan", disk, os.path.join(bench.folder, "second", bench.nodes[0]),
                     code=1).stdout
    check("of epoch 2: they share 2 records" in said, "the plan tells how two epochs differ")
    epoch.propose("--epoch", "3")
    first, second, third = bench.nodes
    epoch.sign(second)
    epoch.begin(third)
    epoch.sign(third)  # too late: now the file is another one
    epoch.begin(first)
    epoch.begin(second)
    epoch.start()
    bench.wait_alarm(third, "digest-differs")
    note("a node that began with another copy of the document is told")
    check(kept(bench, late), "what the backup lacked is there again")
    said = watch_on(bench, seen, code=1).stderr
    check("earlier ones may differ" in said and "began with" not in said,
          f"a watcher of the abandoned epoch is given no position that is too late: {said.strip()}")


def from_export(bench):
    """The poorest source: files that an auditor took home."""
    recovery_load.pay(bench, "third", "--receipt", os.path.join(bench.folder, "third.receipt"))
    size = bench.size()
    export = os.path.join(bench.folder, "export")
    bench.run("ledger", "export", export, profile=bench.officer())
    burn(bench, "third")
    epoch = Epoch(bench, 4, export)
    epoch.propose()
    epoch.run()
    equal(bench.facts()["epoch_size"], size, f"all {size} records of the export are there")
    options = max(Path(epoch.data(bench.nodes[0]), "state").glob("OPTIONS-*"))
    equal("layout_3" in options.read_text(), bench.level >= 2,
          "the state that was computed from it has the layout of the ledger's level")
    check(not any("makes the state again" in bench.log(name) for name in bench.nodes),
          "so no node migrates")


def from_nothing(bench):
    """Where there is no block yet, a document would begin a log that nobody could join."""
    first = bench.nodes[0]
    bench.kill(first)
    said = bench.run("recovery", "propose", bench.lab.path(first, "data"), "--nodes", "nodes.json",
                     "--institution", first, "--out", bench.lab.path("nothing.request"), code=2)
    check("has no block yet" in said.stderr, f"nothing to recover: {said.stderr.strip()}")
    began = time.monotonic()
    bench.run("proposal", "vote", "1", "yes", "--node", first, "--deadline=3", code=3,
              profile=bench.lab.path(first, "profile.json"))
    check(time.monotonic() - began < 9, "a vote at a dead node does not wait for three deadlines")
    bench.start(first)
    bench.wait_well()


def main(bench, _args):
    bench.up(3)
    from_nothing(bench)
    bench.run("contract", "deploy", os.path.join(harness.ROOT, "contracts", "transfer.rules"))
    recovery_load.pay(bench, "early")
    backup = os.path.join(bench.folder, "backups")
    bench.run("backup", "new", backup, "--config", bench.lab.path(bench.nodes[0], "node.yaml"))
    receipt = os.path.join(bench.folder, "late.receipt")
    late = recovery_load.pay(bench, "late", "--receipt", receipt)
    seen = bench.lines("ledger", "watch")[-1]
    burn(bench, "first")
    from_backup(bench, backup, receipt, late, seen)
    from_disk(bench, os.path.join(bench.folder, "first", bench.nodes[0]), late)
    from_export(bench)
    membership.add(bench, bench.nodes[0], "newcomer")
    bench.wait_level()
    said = bench.json("ledger", "audit", "newcomer", profile=bench.officer())
    equal(said["size"], bench.size(), "a node that joins later has the whole ledger")


if __name__ == "__main__":
    harness.main(main, strict_reads=False)
