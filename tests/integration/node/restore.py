"""Damaged disks and stale backups: a log is repaired, a backup is combined with a later log, and
the access log comes back."""
import glob
import json
import os
import pathlib
import shutil
import signal
import subprocess

import epochs
import harness
from disks import flip
from harness import check, equal, wait_for
from recovery_load import CONTRACT, PARTY, pay, plan

PERSON = "enedis"
DAY_NS = 86400 * 10**9


class Case:
    def __init__(self, bench):
        self.bench, self.node = bench, bench.nodes[0]
        self.data = bench.lab.path(self.node, "data")
        self.client = bench.role(PARTY)
        self.backups = self.path("backups")
        made = bench.json("party", "write-profile", PERSON, "--dir", self.path("person"))
        profile = json.loads(pathlib.Path(bench.lab.profile).read_text())
        shutil.copy(bench.lab.path(profile["parties"][PERSON]), made["key"])

    def path(self, *names):
        return os.path.join(self.bench.folder, *names)

    def config(self, node=None):
        return "--config", self.bench.lab.path(node or self.node, "node.yaml")

    def backup(self, *words, code=0):
        return self.bench.run("backup", *words, profile=self.client, code=code)

    def concordatd(self, *options, node=None):
        return subprocess.run([self.bench.lab.facts["concordatd"], *self.config(node), *options],
                              capture_output=True, text=True, timeout=120)

    def access_log(self, node):
        said = self.bench.json("access-log", "show", "--node", node,
                               profile=self.path("person", "profile.json"))
        return said["nodes"][0]["looks"]


def flip_entry(data, word):
    for path in glob.glob(os.path.join(data, "log", "segment-*")):
        at = pathlib.Path(path).read_bytes().find(word.encode())
        if at >= 0:
            return flip(path, at)
    raise AssertionError(f"the log in {data} lacks '{word}'")


def take_snapshot(case):
    events = [{"args": {"debtor": "a" + os.urandom(28).hex(), "creditor": "mill",
                        "amount": "0.01 EUR"}} for _ in range(600)]
    pathlib.Path(case.path("events")).write_text("\n".join(map(json.dumps, events)))
    case.bench.run("submit", CONTRACT, "pay", "--as", PARTY, "--events", case.path("events"),
                   profile=case.client)
    wait_for(lambda: os.path.exists(os.path.join(case.data, "log", "snapshot")), "a snapshot")


def stale_backup(case):
    folder = case.path("stale")
    taken = case.backup("new", folder, *case.config(case.bench.nodes[1]), "--json")
    current = json.loads(taken.stdout)
    done = case.backup("new", folder, *case.config(), "--keep", "1", "--json", code=1)
    stale = json.loads(done.stdout)
    check("is stale: its last block is 0 h" in done.stderr,
          f"a stopped node is backed up, with its age: {done.stderr.strip()}")
    check(stale["stale"] and not current["stale"], "--json marks it as stale")
    case.backup("new", folder, *case.config(), "--keep", "1", code=1)
    listed = json.loads(case.backup("list", folder, "--json").stdout)["backups"]
    check([b["height"] for b in listed] == [current["height"], stale["height"]],
          "it displaces a stale backup, but not one that reaches further")
    check(listed[1]["current_at"] == listed[1]["time"], "it is dated by its last block")
    case.backup("verify", folder)
    said = case.backup("new", folder, "--data", case.data, "--node", "removed", code=1).stderr
    check("is stale" in said, "so is one of a node that the profile no longer lists")
    alone = subprocess.run([case.bench.cli, "backup", "new", folder, "--data", case.data],
                           env={}, capture_output=True, text=True, check=False)
    check(alone.returncode == 1 and "cannot check" in alone.stderr and "height" in alone.stdout,
          "one that nobody confirms is kept, and is no success")


def damaged_log(case):
    flip_entry(case.data, "after-snapshot")
    done = case.concordatd()
    check(done.returncode == 1 and "damaged at" in done.stderr and "node replace" in done.stderr,
          "damage after the snapshot stops the node, which names the remedy")
    flip_entry(case.data, "qfter-snapshot")  # undoes it
    flip_entry(case.data, "before-snapshot")
    source = plan(case.bench, sources=[case.data], code=1)[1][case.data]
    check(source["index"] and "snapshot covers" in source["why"],
          "a recovery uses a log whose damage the snapshot covers")
    case.bench.start(case.node)
    case.bench.wait_log(case.node, "repaired the log")
    case.bench.wait_well()


def age_by_data(case):
    """An old backup in the format of release 0.2, verified today."""
    folder = case.path("old")
    shutil.copytree(case.backups, folder, ignore=shutil.ignore_patterns("looks"))
    path, = pathlib.Path(folder).glob("*/backup.json")
    manifest = json.loads(path.read_text())
    del manifest["current_ns"]
    manifest["files"] = [f for f in manifest["files"] if not f["name"].startswith("looks/")]
    manifest["made_ns"] -= 5 * DAY_NS
    path.write_text(json.dumps(manifest))
    case.backup("verify", folder)
    case.backup("list", folder, "--proved-within", "6")
    case.backup("list", folder, "--proved-within", "3", code=1)
    check(str(manifest["made_ns"]) in pathlib.Path(folder, "proved").read_text(),
          "verifying an old backup does not make it fresh, for the list or for the node's alarm")


def damaged_state(case, size):
    """The state shares its largest table file with the snapshot, unless it has compacted it."""
    bench = case.bench
    tables = [max(glob.glob(os.path.join(case.data, folder, "*.sst")), key=os.path.getsize)
              for folder in ("state", "checkpoints/0*/state")]
    for table in {os.stat(path).st_ino: path for path in tables}.values():
        flip(table, 100)
    said = bench.run("recovery", "plan", case.data, code=(1, 2, 3)).stderr
    check("checksum" in said, f"the plan finds a flipped byte: {said.strip()}")
    source = plan(bench, sources=[case.data, case.path("early")], code=1)[1][case.data]
    check(not source["readable"] and "ends before that log begins" in source["why"],
          "a backup that leaves a gap is not combined with the log")
    told, by = plan(bench, sources=[case.backups, case.data], code=1)
    check(told["best"] == case.data and by[case.data]["state_from"] == case.backups and
          by[case.data]["records"] == size > by[case.backups]["records"],
          f"a later backup and the log have all {size} records")


def recovered(case):
    bench = case.bench
    first, second, third = bench.nodes
    shutil.rmtree(os.path.join(case.data, "looks"))
    epoch = epochs.Epoch(bench, 2, case.data)
    epoch.propose(case.backups, code=1)
    epoch.sign(second)
    made = [epoch.begin(first, case.backups),
            epoch.begin(second, case.data, "--trust", "--no-access-log", source=case.backups),
            epoch.begin(third, source=bench.lab.path(third, "data"))]
    equal(len({json.loads(m.stdout)["state_digest"] for m in made}), 1,
          "in either order they give the same state as an undamaged disk")
    epoch.configure()
    done = case.concordatd("--check")
    check(done.returncode == 0, f"--check accepts the new directory {done.stderr}")
    epoch.start()
    bench.wait_well()


def access_log_restored(case, logged):
    first, second, _ = case.bench.nodes
    equal(case.access_log(first), logged, "the recovered node has the backup's access log")
    equal(case.access_log(second), [], "--no-access-log leaves it out")
    restore = ("restore-access-log", case.path("encrypted"), *case.config(second))
    check("is encrypted" in case.backup(*restore, code=1).stderr, "it needs the backup's key")
    case.backup(*restore, "--key", case.path("key"))
    equal(case.access_log(second), logged, "a running node gets it from an encrypted backup")
    case.backup("restore-access-log", case.backups, *case.config(second))
    equal(case.access_log(second), logged, "restoring it again adds no duplicates")
    flip(glob.glob(os.path.join(case.backups, "*", "looks", "*"))[0], 30)
    check("looks/" in case.backup("verify", case.backups, "--json", code=1).stdout,
          "verification covers it")


def rekeyed_while_stopped(case):
    bench, node, keys = case.bench, case.bench.nodes[2], case.path("next")
    bench.kill(node, signal.SIGTERM)
    bench.run("node", "keygen", node, "--institution-dir", bench.lab.path(node, "keys"), "--dir",
              keys, "--host", "127.0.0.1")
    receipt = case.path("before-rotation.receipt")
    pay(bench, "before-rotation", "--receipt", receipt)
    before = {one["name"]: one for one in bench.json("node", "list")["nodes"]}[node]
    bench.run("node", "update", node, "--certificate", f"{keys}/node.crt", "--head-key",
              f"{keys}/head.key.pub")
    listed = bench.run("node", "list", "--json").stdout
    check(before["transport_key"] not in listed and before["head_key"] not in listed,
          "new keys end the previous ones")
    shutil.copytree(keys, bench.lab.path(node, "node2"), dirs_exist_ok=True)
    check("node list --bootstrap" in case.concordatd(node=node).stderr,
          "a node that missed the change of its keys names the remedy")
    pathlib.Path(case.path("nodes.txt")).write_text(bench.run("node", "list", "--bootstrap").stdout)
    with open(case.config(node)[1], "a", encoding="utf-8") as f:
        f.write(f"bootstrap: {case.path('nodes.txt')}\n")
    bench.start(node)
    bench.wait_level()
    bench.run("ledger", "get-policy", "--out", case.path("rotated.policy"))
    for earlier in receipt, case.path("first.receipt"):
        bench.run("receipt", "verify", earlier, "--policy", case.path("rotated.policy"))


def main(bench, _args):
    """One node's disk decays until the ledger has to be recovered from it."""
    bench.up(3, checkpoint_bytes=65536, log_segment_bytes=1 << 20)
    bench.run("contract", "deploy", os.path.join(harness.ROOT, "contracts", "transfer.rules"))
    case = Case(bench)
    case.backup("new", case.path("early"), *case.config())
    pay(bench, "before-snapshot", "--receipt", case.path("first.receipt"))
    pay(bench, PERSON)
    take_snapshot(case)
    pay(bench, "after-snapshot", "--node", case.node)
    bench.run("account", "show", f"{CONTRACT}/wallet[{PERSON}]", "--node", case.node,
              profile=bench.officer())
    bench.kill(case.node, signal.SIGTERM)
    pay(bench, "while-stopped")
    stale_backup(case)
    damaged_log(case)

    pay(bench, "cosigned", "--node", case.node, "--receipt", case.path("receipt"))
    logged = case.access_log(case.node)
    check(logged, "the officer's read is in the access log")
    pathlib.Path(case.path("key")).touch(0o600)
    pathlib.Path(case.path("key")).write_text(os.urandom(32).hex())
    case.backup("new", case.backups, *case.config())
    case.backup("new", case.path("encrypted"), *case.config(), "--key", case.path("key"))
    age_by_data(case)

    late = pay(bench, "after-backup")
    bench.wait_level()
    size = bench.size()
    for name in bench.nodes:
        bench.kill(name)
    damaged_state(case, size)
    recovered(case)
    access_log_restored(case, logged)
    bench.run("request", "show", PARTY, late, profile=case.client)
    rekeyed_while_stopped(case)


if __name__ == "__main__":
    harness.main(main, strict_reads=False)
