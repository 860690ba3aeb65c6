"""On the server: keeps ledgers apart, and deletes the data of a test ledger."""
import json
import os
import shutil
from pathlib import Path

from . import backups
from .errors import Failure, attempt
from .layout import Layout

TRIAL_SUFFIX = "/trial"
RESTIC_ENTRIES = ("config", "data", "index", "keys", "locks", "snapshots")
REMEDY = "If that was a rehearsal, run `concordat-configure ITS_FOLDER --remove`."


def installed_ledger(layout: Layout) -> tuple[str, str] | None:
    """Its id and origin."""
    done = attempt("concordat", "genesis", "show", layout.path("node/genesis.bin"), "--json")
    if done.returncode != 0:
        return None
    shown = json.loads(done.stdout)
    return shown["ledger_id"], shown["origin"]


def ledger_backups(folder: str) -> dict[Path, tuple[str, str]]:
    """The ledger's id and origin, for each backup."""
    found = {}
    for path in Path(folder).glob("*/backup.json") if folder else ():
        try:
            manifest = json.loads(path.read_bytes())
            found[path.parent] = manifest["ledger_id"], manifest["origin"]
        except (ValueError, KeyError, TypeError):
            continue  # `backup verify` reports it
    return found


def refuse_other_ledger(layout: Layout, ledger_id: str, has_data: bool, backup_folder: str) -> None:
    installed = installed_ledger(layout) if has_data else None
    if installed and installed[0] != ledger_id:
        raise Failure(f"this server runs another ledger, {installed[1]}. {REMEDY} To run both, "
                      "give this one an `instance`. The server was not changed.")
    for other, origin in ledger_backups(backup_folder).values():
        if other != ledger_id:
            raise Failure(f"{backup_folder} holds backups of another ledger, {origin}. {REMEDY} "
                          "Otherwise name another folder. The server was not changed.")


def children(folder: str) -> list[Path]:
    """The folder itself may be a mount point."""
    return [path for path in sorted(Path(folder).glob("*")) if path.name != "lost+found"]


def directory_backup(layout: Layout) -> list[Path]:
    """The files of a local repository that this installation's password opens."""
    if not os.path.exists(layout.path("gateway/backup.env")):
        return []
    repository, options = backups.restic_access(layout)
    opens = repository.startswith("/") and attempt(
        "restic", "--no-cache", "cat", "config", **options).returncode == 0
    return [Path(repository, name) for name in RESTIC_ENTRIES] if opens else []


def stored_files(layout: Layout, ledger_id: str, folders: list[str],
                 backup_folder: str) -> list[Path]:
    """`folders` are the services' own. Those of backups may also hold other files."""
    caches = [layout.named(f"/var/cache/concordat-{name}") for name in ("backup", "gateway")]
    paths = [path for folder in (*folders, layout.gateway_state, *caches) if folder
             for path in children(folder)]
    found = ledger_backups(backup_folder)
    own = [path for path, (other, _) in found.items() if other == ledger_id]
    paths += [*own, *(Path(f"{path}.checked.json") for path in own)]
    if backup_folder:
        paths.append(Path(backup_folder, f"proved.{ledger_id[:16]}"))
    if own and len(own) == len(found):
        paths.append(Path(backup_folder, "proved"))
    return [path for path in dict.fromkeys(paths + directory_backup(layout)) if path.exists()]


def delete(paths: list[Path]) -> None:
    for path in paths:
        if path.is_dir() and not path.is_symlink():
            shutil.rmtree(path)
        else:
            path.unlink(missing_ok=True)
