"""Backups taken from a node that writes, cuts its log and makes checkpoints: each is proved; the
second costs what changed; one that is damaged, incomplete or of another ledger is refused."""
import glob
import json
import os
import shutil
import signal
import subprocess
import time

import harness
import snapshot_load
from backups import files_of, take, verify
from harness import check, equal, wait_for

KIB = 1 << 10


def blocks_of(folder, but=()):
    """Bytes on disk of a folder's files without those in `but`, and which they are."""
    found = {(s.st_dev, s.st_ino): s.st_blocks * 512 for s in map(os.stat, files_of(folder))}
    return sum(size for key, size in found.items() if key not in but), set(found)


def content_of(folder):
    found = {}
    for path in files_of(folder):
        with open(path, "rb") as f:
            found[os.path.relpath(path, folder)] = (f.read(), os.stat(path).st_mtime_ns)
    return found


def first_backup(bench, node, folder):
    """Before any checkpoint: the log from its first entry."""
    made = take(bench, node, folder)
    check(made["checkpoint_height"] == 0 and made["height"] > 0,
          f"without a checkpoint the backup holds the log to height {made['height']}")
    before = content_of(made["backup"])
    proved = verify(bench, folder)
    check(proved["proved"] and proved["size"] > 0,
          f"it is proved up to record {proved['size'] - 1}")
    equal(content_of(made["backup"]), before, "the proof has not touched it")
    return shutil.copytree(f"{made['backup']}/log", f"{bench.folder}/old-log")


def node_tells(bench, node, folder):
    """A node looks once a minute, and first when it starts: all of them are started again."""
    bench.wait_alarm(node, "backup-old")
    proved = verify(bench, folder)
    for name in bench.nodes:
        bench.kill(name, 15)
        bench.start(name)
    told = wait_for(lambda: (bench.status(node)[1] or {}).get("backup"), "status shows a backup")
    check(told and told["records"] == proved["size"],
          f"status tells when a backup with {proved['size']} records was proved")
    bench.wait_well()


def under_load(bench, node, folder):
    """While the node cuts its log every second or so."""
    snapshot_load.load_until_cut(bench, bench.nodes, 2, "first", [node])
    load = snapshot_load.start_load(bench, bench.nodes, 4, "load")
    # The first one takes seconds, in which what it copies is removed by the node.
    made = [take(bench, node, folder, rate=1)]
    while load.poll() is None and len(made) < 5:
        made.append(take(bench, node, folder, rate=4096))
    snapshot_load.end_load(load)
    check(all(m["checkpoint_height"] > 0 for m in made),
          f"{len(made)} backups under load, the last at height {made[-1]['height']}")
    for one in (made[0], made[-1]):
        proved = verify(bench, one["backup"])
        check(proved["height"] >= one["checkpoint_height"],
              f"proved to height {proved['height']}, with its checkpoint at "
              f"{one['checkpoint_height']}")


def interrupted_one(bench, node, folder):
    """Killed in the middle: it does not count, and the next one removes it."""
    other = folder + "-killed"
    process = subprocess.Popen(
        [bench.cli, "backup", "new", other, "--config", bench.lab.path(node, "node.yaml"),
         "--rate", "1", "--profile", bench.lab.profile], stdout=subprocess.DEVNULL,
        stderr=subprocess.DEVNULL)
    deadline = time.time() + 30
    while not glob.glob(os.path.join(other, "new", "state", "*.sst")) and time.time() < deadline:
        time.sleep(0.01)
    process.kill()
    equal(process.wait(), -signal.SIGKILL, "a backup was killed while it copied")
    equal(bench.json("backup", "list", other)["backups"], [], "it does not count")
    made = take(bench, node, other)["backup"]
    equal(sorted(os.listdir(other)), sorted([os.path.basename(made), "lock"]),
          "the next one has removed it")


def lost_write(bench, node, folder):
    """The disk reports that it could not write a piece, and only once."""
    disk = os.path.abspath(os.path.join(bench.build, "tests", "faulty", "hung_disk.so"))
    faulty = {"LD_PRELOAD": disk, "LOST_WRITE": "1",
              "ASAN_OPTIONS": os.environ.get("ASAN_OPTIONS", "") + ":verify_asan_link_order=0"}
    done = subprocess.run(
        [bench.cli, "backup", "new", folder, "--config", bench.lab.path(node, "node.yaml"),
         "--profile", bench.lab.profile], env=os.environ | faulty, capture_output=True, text=True,
        check=False)
    check(done.returncode != 0 and "Input/output error" in done.stderr, done.stderr.strip())
    equal(os.listdir(folder), ["lock"], "no backup is left that a later one could share")


def second_is_small(bench, node, folder):
    """Nothing happens between the two: tables and segments are shared."""
    snapshot_load.wait_settled(bench, node)
    first = take(bench, node, folder)
    second = take(bench, node, folder)
    known = blocks_of(first["backup"])[1]
    cost = blocks_of(second["backup"], known)[0]
    check(cost < 512 * KIB < first["bytes"] and second["written"] < 512 * KIB,
          f"the second backup of {second['bytes'] >> 10} KiB took {cost >> 10} KiB of disk and "
          f"wrote {second['written'] >> 10} KiB")
    shutil.rmtree(first["backup"])
    check(verify(bench, second["backup"])["proved"], "and is proved without the first")
    return second["backup"]


def copy_of(backup, name):
    other = os.path.join(os.path.dirname(backup), "..", name)
    shutil.copytree(backup, other)
    return os.path.realpath(other)


def is_refused(bench, folder, words, *options):
    told = verify(bench, folder, *options, code=(1, 2))
    check(words in told["text"], f"refused: {told['text'].strip()}")


def damaged(bench, backup):
    table = max((f for f in files_of(backup) if f.endswith(".sst")), key=os.path.getsize)
    name = os.path.relpath(table, backup)
    flipped = copy_of(backup, "flipped")
    with open(os.path.join(flipped, name), "r+b") as f:
        f.seek(os.path.getsize(table) // 2)
        byte = f.read(1)
        f.seek(-1, os.SEEK_CUR)
        f.write(bytes([byte[0] ^ 1]))
    is_refused(bench, flipped, f"{name} is not the one that was saved")
    missing = copy_of(backup, "missing")
    os.unlink(os.path.join(missing, name))
    is_refused(bench, missing, f"{name} is missing")
    check(f"{missing} is not verified" in bench.run("backup", "verify", missing, code=1).stderr,
          "the backup that failed is named")
    interrupted = copy_of(backup, "interrupted")
    os.unlink(os.path.join(interrupted, "backup.json"))
    is_refused(bench, interrupted, "interrupted")
    is_refused(bench, backup, "another ledger", "--ledger-id", "ab" * 32)
    with open(bench.lab.profile, encoding="utf-8") as f:
        profile = {**json.load(f), "ledger_id": "ab" * 32}
    path = os.path.join(bench.folder, "other.json")
    with open(path, "w", encoding="utf-8") as f:
        json.dump(profile, f)
    done = subprocess.run([bench.cli, "backup", "verify", backup, "--profile", path],
                          capture_output=True, text=True, check=False)
    check(done.returncode == 1 and "than the profile names" in done.stderr,
          "refused: a profile of another ledger")


def encrypted(bench, node, folder):
    """Nothing can be read without the key; with it, it is a backup as any other."""
    keys = [os.path.join(bench.folder, name) for name in ("right.key", "other.key", "short.key")]
    for path, size in zip(keys, (32, 32, 8)):
        with open(path, "w", encoding="utf-8") as f:
            f.write(os.urandom(size).hex().upper() + "\n")
        os.chmod(path, 0o600)
    key = ("--key", keys[0])
    plain, first, second = (take(bench, node, folder, *options) for options in ((), key, key))
    readable = [[name for name, (data, _) in content_of(made["backup"]).items()
                 if b"roquefort" in data] for made in (plain, second)]
    check(len(readable[0]) > 3 and not readable[1], "with a key, no file shows a contract's name")
    check(first["shared"] == 0 and second["written"] < second["shared"] / 10,
          f"the second encrypted one wrote {second['written']} of {second['bytes']} bytes")
    check(verify(bench, folder, *key)["proved"], "it is proved with its key")
    is_refused(bench, folder, "is encrypted")
    is_refused(bench, folder, "another key", "--key", keys[1])
    check("64 hexadecimal" in verify(bench, folder, "--key", keys[2], code=2)["text"], "no key")
    for command in (["ledger", "audit"], ["recovery", "plan"]):
        done = bench.run(*command, folder, code=(1, 2))
        check("backup decrypt" in done.stdout + done.stderr, f"{command[0]} says what to do")
    for name, change in (("longer", lambda data: data + b"0"), ("cut", lambda data: data[:-1]),
                         ("changed", lambda data: data[:-1] + bytes([data[-1] ^ 1]))):
        copy = copy_of(second["backup"], name)
        with open(os.path.join(copy, "genesis"), "wb") as f:
            f.write(change(content_of(second["backup"])["genesis"][0]))
        is_refused(bench, copy, "genesis is not the one that was saved", *key)
    bench.run("backup", "decrypt", folder, folder + "-plain", *key)
    bench.run("recovery", "plan", folder + "-plain")


def used(bench, backup, folder):
    """As a source of the other commands, and in the list."""
    audited = bench.json("ledger", "audit", backup)
    check(audited["ok"] and audited["cosigned_size"] > 0, "audit takes it")
    out = os.path.join(bench.folder, "export")
    bench.run("ledger", "export", out, folder)
    check(bench.json("ledger", "audit", out)["ok"], "export takes it")
    listed = bench.json("backup", "list", folder, "--proved-within", "1")
    check(listed["last_proved"] and any(b["proved"] for b in listed["backups"]),
          f"{len(listed['backups'])} are listed, with the age of the last proof")
    keys = [f for f in files_of(folder) if b"PRIVATE KEY" in open(f, "rb").read()]
    check(not keys and not any(f.endswith("identity") for f in files_of(folder)),
          "no private key went with them")


def leaves_node(bench, node, folder):
    """A node that is stopped shows whether anything in its data is touched."""
    data = bench.lab.path(node, "data")
    bench.kill(node, signal.SIGTERM)
    before = {f: os.stat(f).st_ctime_ns for f in files_of(data)}
    bench.run("backup", "new", folder, "--data", data)
    equal({f: os.stat(f).st_ctime_ns for f in files_of(data)}, before,
          f"none of the {len(before)} files of the node was touched")
    check(verify(bench, folder)["proved"], "and that backup is proved by the heads on its disk")


def lost_log(bench, node, folder, old_log):
    """The stopped node's log is an earlier copy, then the empty one that a failed start leaves."""
    log = os.path.join(bench.lab.path(node, "data"), "log")

    def refuses(words):
        before = sorted(os.listdir(folder))
        done = bench.run("backup", "new", folder, "--data", os.path.dirname(log), code=(1, 2))
        check(words in done.stderr and sorted(os.listdir(folder)) == before, done.stderr.strip())

    shutil.rmtree(log)
    shutil.copytree(old_log, log)
    refuses("log has lost its end")
    shutil.rmtree(log)
    refuses("it has no log")
    bench.start(node)
    wait_for(lambda: "log is empty" in bench.log(node), "the node refuses to start")
    refuses("log is missing")


def keeps(bench, node, folder):
    take(bench, node, folder, "--keep", "1")
    left = bench.json("backup", "list", folder)["backups"]
    check(len(left) == 2 and left[0]["proved"] and not left[1]["checked"],
          "--keep 1 leaves the newest, and the newest that is proved")


def name_backups(bench, folder):
    """All nodes look there from now on. With an alarm from the start the lab would not be well."""
    for name in bench.nodes:
        with open(bench.lab.path(name, "node.yaml"), "a", encoding="utf-8") as f:
            f.write(f"backups: {folder}\n")
        bench.kill(name, signal.SIGTERM)
        bench.start(name)


def main(bench, args):
    """Takes, proves and damages backups of a lab's follower."""
    del args
    folder = os.path.join(bench.folder, "backups", "of-node")
    harness.wait_for(lambda: time.time() % 86400 < 86340, "midnight UTC, which takes a snapshot")
    bench.up(3, 500, checkpoint_bytes=snapshot_load.CHECKPOINT, log_tail_bytes=snapshot_load.TAIL,
             log_segment_bytes=snapshot_load.SEGMENT)
    name_backups(bench, folder)
    bench.run("contract", "deploy", os.path.join(harness.ROOT, "contracts", "transfer.rules"))
    node = [n for n in bench.nodes if n != bench.leader()][0]
    old_log = first_backup(bench, node, folder)
    node_tells(bench, node, folder)
    under_load(bench, node, folder)
    interrupted_one(bench, node, folder)
    lost_write(bench, node, folder + "-failing")
    backup = second_is_small(bench, node, folder)
    damaged(bench, backup)
    used(bench, backup, folder)
    encrypted(bench, node, folder + "-encrypted")
    keeps(bench, node, folder)
    leaves_node(bench, node, folder)
    told = [line for n in bench.nodes for line in bench.log(n).splitlines()
            if "alarm:" in line and ("damaged" in line or "copy" in line or "another" in line)]
    check(not told, f"no node takes it for damage or for a copy of its disk {told or ''}".strip())
    lost_log(bench, node, folder, old_log)


if __name__ == "__main__":
    harness.main(main)
