"""deploy/concordat-directory-backup with a real restic repository. systemd_instances.py runs its
unit."""
import datetime
import os
import shutil
import subprocess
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


def main(bench, args):
    """Backup, expiry of an erased person, loss and restore."""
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
    then = datetime.datetime.now() - datetime.timedelta(days=14)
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


if __name__ == "__main__":
    harness.main(main)
