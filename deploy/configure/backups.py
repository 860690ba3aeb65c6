"""On the server: prepares the backup locations, and fills a new machine from them."""
import os
import pwd
import shlex
import time
from pathlib import Path
from typing import Any

from .errors import Failure, attempt, run
from .layout import Layout

HEAD_S = 3
CACHE = "/var/cache/concordat-gateway"


def own_folder(path: str, user: str) -> None:
    """A new machine may give the user another id than the one that wrote the files."""
    umask = os.umask(0o022)
    Path(path).mkdir(0o700, parents=True, exist_ok=True)
    os.umask(umask)
    if Path(path).stat().st_uid != pwd.getpwnam(user).pw_uid:
        run("chown", "--recursive", "--no-dereference", f"{user}:{user}", f"{path}/")


def as_user(user: str, **variables: str) -> dict[str, Any]:
    return {"user": user, "group": user, "extra_groups": [], "cwd": "/",
            "env": {"PATH": os.environ["PATH"], "HOME": pwd.getpwnam(user).pw_dir, **variables}}


def restic_access(layout: Layout) -> tuple[str, dict[str, Any]]:
    """The repository of the directory's backups, and the options of a process that uses it."""
    lines = Path(layout.path("gateway/backup.env")).read_text(encoding="utf-8")
    variables = dict(word.partition("=")[::2] for word in shlex.split(lines))
    return variables["RESTIC_REPOSITORY"], as_user(
        layout.group("gateway"), RESTIC_CACHE_DIR=layout.named(CACHE), **variables)


def prepare_directory(layout: Layout, directory: str, expected: bool) -> list[str]:
    """Restores an empty directory, or creates its repository. `expected`: there has been one."""
    user, cache = layout.group("gateway"), layout.named(CACHE)
    repository, options = restic_access(layout)
    for folder in (layout.gateway_state, cache, directory):
        own_folder(folder, user)
    if repository.startswith("/") and os.path.exists(repository):
        own_folder(repository, user)
    # A failed restore leaves the first, and the gateway creates the others.
    is_empty = set(os.listdir(directory)) <= {".restoring", "@mailed", ".letterhead"}
    opened = attempt("restic", "cat", "config", **options)
    if opened.returncode == 0 and is_empty:
        run("concordat-directory-backup", "restore", directory, **options)
        return [f"restore people lists and issued documents from {repository}"]
    if opened.returncode == 0:
        return []
    if is_empty and expected:
        raise Failure(f"this machine has no people lists, and their backup in {repository} does "
                      f"not open: {opened.stderr.strip()}\nMount or reach it, or start without "
                      "lists and issued documents with --force.")
    if repository.startswith("/"):
        own_folder(repository, user)
    created = attempt("concordat-directory-backup", "init", directory, **options)
    if created.returncode != 0:
        raise Failure(f"directory: {repository} cannot be used: {opened.stderr.strip()}",
                      section="backups")
    return [f"create the backup repository {repository}"]


def first_backup(layout: Layout, folder: str, is_new_node: bool) -> list[str]:
    """A node's successor takes over its access log, before a backup would lack it."""
    steps = []
    key = layout.path("node/backup.key")
    has_backups = any(Path(folder).glob("*/backup.json"))
    if has_backups and is_new_node:
        done = attempt("concordat", "backup", "restore-access-log", folder, "--config",
                       layout.path("node/node.yaml"),
                       *(["--key", key] if os.path.exists(key) else []),
                       **as_user(layout.group("node")))
        steps.append("restore the access log" if done.returncode == 0 else
                     f"the access log was not restored: {done.stderr.strip()}")
    if is_new_node or not has_backups:
        # The ledger's very first record may lack its tree head. The doctor reports other failures.
        if attempt("systemctl", "start", layout.named("concordat-backup")).returncode != 0:
            time.sleep(HEAD_S)
            attempt("systemctl", "start", layout.named("concordat-backup"))
        steps.append("take and verify a backup of the ledger")
    return steps
