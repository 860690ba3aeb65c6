"""Most of a ledger's disks are lost: `recovery plan` says what each of the others still has.

A node killed in a quiet ledger, two survivors of which one is behind, an export, a damaged disk. No
source is changed by it.
"""
import glob
import os
import shutil
import subprocess
import tempfile
import time

import harness
from harness import check
from recovery_load import PARTY, load, pay, plan, readable, wait_signed, whole_lines


def quiet(bench, data, size):
    """Killed when nothing was going on: its state may never have been written, its log was."""
    wait_signed(data[0], size, "cosigned")

    bench.kill(bench.nodes[0])
    told, by = plan(bench, sources=[data[0]])
    s = by[data[0]]
    check(told["best"] == data[0] and s["records"] == size,
          f"a node killed in a quiet ledger has all {size} records")
    check(s["cosigned"] == size, "all of them are shown to be cosigned")
    readable(bench, data[0], size)
    bench.start(bench.nodes[0])
    bench.wait_well()


def running(bench, data):
    """A node that runs is not looked at."""
    done = bench.run("recovery", "plan", data, code=3)
    check("the node runs; stop it first" in done.stderr, "a node that runs is named")


def killed_at_work(bench, acks):
    """Kills the two nodes that are left while requests are answered; the ids of those."""
    checkpoint = bench.lab.path(bench.nodes[1], "data", "checkpoints", "0*", "state", "CURRENT")
    with load(bench, acks) as at_work:
        deadline = time.time() + 60
        while (len(whole_lines(acks)) < 100 or not glob.glob(checkpoint)) and \
                time.time() < deadline:
            time.sleep(0.05)
        for name in bench.nodes[:2]:
            bench.kill(name)
        at_work.kill()
    found = whole_lines(acks)
    check(len(found) >= 100, f"killed after {len(found)} acknowledged requests and more")
    return found


def survivors(bench, best, poor, export, facts):
    """One disk has everything, one is behind, and an export stands between them."""
    early, late, both, acknowledged, behind = facts
    receipts = ["--receipt", early, "--receipt", late]
    told, by = plan(bench, *receipts, sources=[poor, export, best])
    check(told["best"] == best and by[best]["lacks"] == 0, "who worked last reaches furthest")
    check(by[poor]["records"] == behind and
          by[poor]["lacks"] == by[best]["records"] - behind >= len(acknowledged),
          f"the other one has {behind} records and lacks {by[poor]['lacks']}")
    check(by[poor]["lacks"] > by[export]["lacks"] > 0 and by[export]["index"] is None,
          f"the export lacks {by[export]['lacks']}")
    check(by[best]["cosigned"] >= by[export]["records"] == by[export]["exportable"],
          "what the export shows to be cosigned is so in the log that has it")
    check(all(r["kept"] for r in told["receipts"]), "the records of both receipts are kept")
    told, _ = plan(bench, "--than", poor, *receipts, sources=[best, poor], code=1)
    lost = {r["request_id"] for r in told["lost"]}
    check(set(acknowledged) <= lost and not lost & set(both) and
          all(r["party"] == PARTY and r["time"] for r in told["lost"]),
          f"{len(lost)} requests would be lost, every acknowledged one among them")
    check([r["kept"] for r in told["receipts"]] == [True, False],
          "of the two receipts' records one would be lost")
    check(not any(r["fetch_again"] for r in told["receipts"]), "the kept one has a kept tree head")
    said = bench.run("recovery", "plan", poor, "--receipt", f"{early}.later").stdout
    check("is kept" in said and "Fetch the receipt again" in said,
          "a receipt of the same record with a lost tree head must be fetched again")


def damaged(bench, best, poor, backup):
    """What is damaged hides nothing else: another disk, a checkpoint, the state beside a log."""
    broken, unlogged, stateless = (os.path.join(bench.folder, name)
                                   for name in ("broken", "unlogged", "stateless"))
    for source, copy in ((poor, broken), (best, unlogged), (best, stateless)):
        shutil.copytree(source, copy)
    os.truncate(os.path.join(broken, "state", "CURRENT"), 0)
    shutil.rmtree(os.path.join(stateless, "state"))
    for path in glob.glob(os.path.join(unlogged, "log", "*")):
        with open(path, "r+b") as f:
            f.write(b"not a log")
    told, by = plan(bench, sources=[broken, backup, best, unlogged, stateless], code=1)
    check(all(s["readable"] for s in told["sources"][1:]),
          f"the others can be read {[s.get('why') for s in told['sources']]}")
    check(told["best"] == best and "damaged" in by[broken]["why"] and
          by[broken]["state_from"] == backup,
          f"a damaged one is told: {by[broken]['why']}")
    check(by[stateless]["lacks"] == 0 and by[stateless]["index"] == by[best]["index"],
          "a lost state is replaced by the newest checkpoint")
    check(by[unlogged]["index"] is None and by[unlogged]["records"] > 0 and
          "its log cannot be read" in by[unlogged]["why"],
          f"a state without its log has {by[unlogged]['records']} records of "
          f"{by[best]['records']}: {by[unlogged]['why']}")
    check(by[backup]["kind"] == "backup" and by[backup]["records"] > 0,
          f"a backup has {by[backup]['records']}")
    said = bench.run("recovery", "plan", best).stdout
    check(f"concordat ledger audit {best}" in said and "recovery propose" in said,
          "it says what to do now")


def founded_twice(bench, data):
    """All disks were emptied and the nodes started again: one ledger id, two histories."""
    old = os.path.join(bench.folder, "old")
    shutil.move(data[1], old)
    shutil.rmtree(data[2])
    for name in bench.nodes:
        bench.start(name)
    bench.wait_well()
    bench.run("contract", "deploy", os.path.join(harness.ROOT, "contracts", "transfer.rules"))
    wait_signed(data[0], 1)
    wait_signed(data[1], 1)
    bench.kill(bench.nodes[0])
    _, by = plan(bench, sources=[old, data[0]], code=1)
    check(all("contradicts" in s["why"] for s in by.values()), "two histories contradict")
    broken = os.path.join(bench.folder, "broken")
    bench.kill(bench.nodes[1], 15)  # its state then has the other first block
    _, by = plan(bench, sources=[broken, data[1]], code=1)
    check(not by[broken]["readable"] and "does not continue" in by[broken]["why"],
          "a log is not applied to the state of another history")


def interrupted(bench):
    """The copy holds names and amounts: it goes away with a command that is ended."""
    source = os.path.join(bench.folder, "large")
    os.mkdir(source)
    for name, size in (("CURRENT", 1), ("000001.sst", 2 << 30)):
        with open(os.path.join(source, name), "wb") as f:
            f.truncate(size)
    with tempfile.TemporaryDirectory(dir=bench.folder) as scratch:
        with subprocess.Popen([bench.cli, "recovery", "plan", source], stderr=subprocess.DEVNULL,
                              env={**os.environ, "TMPDIR": scratch}) as process:
            while process.poll() is None and \
                    not glob.glob(os.path.join(scratch, "*", "0", "000001.sst")):
                time.sleep(0.005)
            process.terminate()
        check(process.returncode == -15 and not os.listdir(scratch),
              "a plan that is ended while it copies leaves no copy")


def main(bench, _args):
    """Three nodes; the last is killed first, the others while they work."""
    bench.up(3, checkpoint_bytes=65536)
    data = [bench.lab.path(name, "data") for name in bench.nodes]
    bench.run("contract", "deploy", os.path.join(harness.ROOT, "contracts", "transfer.rules"))
    early, late = (os.path.join(bench.folder, f"{name}.receipt") for name in ("early", "late"))
    both = [pay(bench, "early", "--receipt", early)] + [pay(bench, f"m{i}") for i in range(4)]
    bench.wait_level()
    backup = os.path.join(bench.folder, "backups")
    bench.run("backup", "new", backup, "--config", bench.lab.path(bench.nodes[0], "node.yaml"))
    running(bench, data[0])
    quiet(bench, data, bench.facts()["size"])
    bench.wait_level()
    bench.kill(bench.nodes[2])
    behind = bench.facts()["size"]
    acknowledged = [pay(bench, "late", "--receipt", late)] + [pay(bench, f"n{i}") for i in range(4)]
    bench.run("receipt", "get", PARTY, both[0], "--out", f"{early}.later")
    export = os.path.join(bench.folder, "export")
    bench.run("ledger", "export", export, profile=bench.officer())
    acknowledged += killed_at_work(bench, os.path.join(bench.folder, "acks.txt"))
    shutil.rmtree(data[0])
    survivors(bench, data[1], data[2], export, (early, late, both, acknowledged, behind))
    damaged(bench, data[1], data[2], backup)
    interrupted(bench)
    founded_twice(bench, data)


if __name__ == "__main__":
    harness.main(main, strict_reads=False)
