"""deploy/concordat-directory-backup with a real restic repository. systemd_instances.py runs its
unit."""
import datetime
import json
import os
import shutil
import subprocess
import time
from pathlib import Path

import harness
from harness import check, equal

SCRIPT = Path(harness.ROOT, "deploy/concordat-directory-backup")


def run(*command, code=0):
    done = subprocess.run(command, capture_output=True, text=True)
    assert done.returncode == code, done.stdout + done.stderr
    return done.stdout + done.stderr


def contents(folder):
    return {str(path.relative_to(folder)): path.read_bytes()
            for path in folder.glob("*/**/*") if path.is_file()}


def snapshots():
    return {path.name for path in Path("repository/snapshots").iterdir()}


def packs():
    return set(Path("repository").glob("data/*/*"))


def repository_created():
    """By restic's own clock. It bypasses the C library, and so the date on which this test runs."""
    [key] = json.loads(run("restic", "key", "list", "--json"))
    return datetime.datetime.fromisoformat(key["created"])


def damage(directory):
    """One bit flips in the pack of the newest document."""
    [earlier, *_], before = sorted(snapshots()), packs()
    (directory / "sun/issued/2.pdf").write_bytes(os.urandom(300_000))
    run(SCRIPT, "run", directory)
    taken = snapshots()
    run(SCRIPT, "run", directory)
    equal(snapshots(), taken, "a run without a change takes no snapshot")
    pack = max(packs() - before, key=lambda path: path.stat().st_size)
    data = bytearray(pack.read_bytes())
    data[1000] ^= 1
    pack.chmod(0o600)
    pack.write_bytes(data)

    os.utime(directory / ".checked", (time.time() - 7 * 86400,) * 2)
    check("repository is damaged" in run(SCRIPT, "run", directory, code=1),
          "the weekly check finds a flipped bit")
    os.utime(directory / ".backup", (1, 1))
    (directory / "sun/issued/1.pdf").unlink()
    check("is backed up" not in run(SCRIPT, "run", directory, code=1), "later runs fail too")
    equal((directory / ".backup").stat().st_mtime, 1, "and count as no backup")
    equal(len(snapshots() - taken), 1, "but still take a snapshot, here of a deletion")

    check("is not restored" in run(SCRIPT, "restore", "copy", code=1), "its restore fails")
    equal(os.listdir("copy"), [".restoring"], "and puts no file into the directory")
    run(SCRIPT, "restore", "copy", earlier)
    check(Path("copy/sun/office.csv").exists(), "it can be repeated with an earlier snapshot")


def replacement(directory):
    os.rename("repository", "damaged")
    run(SCRIPT, "init", directory)
    check("is backed up" in run(SCRIPT, "run", directory), "the message's remedy works")
    Path("sound/sun/.tmp").mkdir(parents=True)
    run(SCRIPT, "restore", "sound")
    equal(contents(Path("sound")), contents(directory), "and the new repository has every file")


def main(bench, args):
    """Backup, expiry of an erased person, loss, restore and damage."""
    os.chdir(bench.folder)
    Path("password").write_text("correct horse")
    os.environ.update(RESTIC_REPOSITORY="repository", RESTIC_PASSWORD_FILE="password",
                      RESTIC_CACHE_DIR=os.path.abspath("cache"))
    directory = Path(".office/our directory")
    people = directory / "sun/office.csv"
    run(SCRIPT, "init", directory)
    check("nothing to back up yet" in run(SCRIPT, "run", directory), "a new directory is skipped")

    (directory / "sun/issued").mkdir(parents=True)
    (directory / "sun/issued/1.pdf").write_bytes(os.urandom(300_000))
    people.write_text("party,name\nm1,Erased Person\nm2,Noor Haddad\n")
    erased = run("sha256sum", people).split()[0]
    then = repository_created() - datetime.timedelta(days=14)
    run("restic", "backup", "--tag", "concordat", "--time", f"{then:%F %T}", directory)
    check(erased in run("restic", "list", "blobs"), "a backup of 14 days ago has the old list")
    people.write_text("party,name\nm2,Noor Haddad\n")
    folders = directory / "sun", directory / "@0123456789abcdef/sun"  # of two ledgers
    for folder in folders:
        folder.mkdir(parents=True, exist_ok=True)
        (folder / ".ledger").write_text(f"{os.urandom(32).hex()}\n")
    stored = contents(directory)
    for folder in folders:
        (folder / ".tmp").mkdir()
        (folder / ".tmp/0").write_text("half written")
    run(SCRIPT, "run", directory)
    check(erased not in run("restic", "list", "blobs"), "the next run deletes its bytes")
    check(not any(b"Haddad" in data for data in contents(Path("repository")).values()),
          "the repository is encrypted")

    check("not empty" in run(SCRIPT, "restore", directory, code=1), "nothing is overwritten")
    shutil.rmtree(directory / "sun")
    check("has lost its files" in run(SCRIPT, "run", directory, code=1),
          "an emptied directory is not backed up")
    shutil.rmtree(directory)
    people.parent.mkdir(parents=True)
    people.write_text("party,name\n")
    run(SCRIPT, "init", directory, code=1)
    check("was lost" in run(SCRIPT, "run", directory, code=1), "nor is one that was created again")

    run(SCRIPT, "restore", "elsewhere")
    equal(contents(Path("elsewhere")), stored, "the restored directory has every finished file")
    check("is backed up" in run(SCRIPT, "run", "elsewhere"), "and its backups continue")
    damage(Path("elsewhere"))
    replacement(Path("elsewhere"))


if __name__ == "__main__":
    harness.main(main)
