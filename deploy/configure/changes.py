"""Previews and writes sets of files, and takes them back if the result is refused."""
import contextlib
import hashlib
import os
from collections.abc import Callable, Iterator
from dataclasses import dataclass
from pathlib import Path

from . import document
from .errors import Failure


@dataclass(frozen=True)
class Access:
    mode: int
    user: int = -1
    group: int = -1


@dataclass(frozen=True)
class Change:
    name: str  # in the institution's folder
    path: Path
    old: bytes | None
    new: bytes | None

    def describe(self) -> dict[str, str]:
        """Only the services' YAML files are shown, because other files may hold secrets."""
        action = "create" if self.old is None else "delete" if self.new is None else "update"
        diff = []
        if action == "update" and self.name.endswith(".yaml"):
            old, new = settings_of(self.old), settings_of(self.new)
            diff = sorted([f"- {line}" for line in old - new] + [f"+ {line}" for line in new - old],
                          key=lambda line: (line[2:].partition(":")[0], line[0] == "+"))
        return {"action": action, "file": str(self.path), "diff": "\n".join(diff)}


def settings_of(data: bytes | None) -> set[str]:
    """Without comments, order and quoting, unless the file is too broken for that."""
    try:
        return set(document.lines(document.parse("", data or b"").values()).splitlines())
    except Failure:
        return set((data or b"").decode(errors="replace").splitlines())


def digest(data: bytes) -> str:
    return hashlib.sha256(data).hexdigest()


def plan(wanted: dict[str, bytes], written: dict[str, str],
         locate: Callable[[str], Path]) -> list[Change]:
    """`written` has the digests of the last run. Those of its files that are not wanted go."""
    changes = []
    for name in sorted(wanted.keys() | written.keys()):
        path = locate(name)
        old = path.read_bytes() if path.exists() else None
        if old != wanted.get(name):
            changes.append(Change(name, path, old, wanted.get(name)))
    return changes


def refuse_edits(changes: list[Change], written: dict[str, str]) -> None:
    edited = [change for change in changes
              if change.old is not None and digest(change.old) != written.get(change.name)]
    if edited:
        listing = "\n".join(f"  {one['file']}\n{one['diff']}".rstrip().replace("\n", "\n    ")
                            for one in (change.describe() for change in edited))
        raise Failure(f"these files were changed by hand, or from another copy of the folder:\n"
                      f"{listing}\nCopy what you want to keep (-) into settings.yaml or the "
                      "folder, or discard it with --force. If your copy is the older one, get the "
                      "newer instead. Nothing was changed.")


def write(path: Path, data: bytes | None, access: Access) -> None:
    if data is None:
        path.unlink(missing_ok=True)
        with contextlib.suppress(OSError):
            if path.parent.parent.name in ("staff", "tokens"):
                path.parent.rmdir()  # the gateway takes each folder for a token
        return
    for folder in reversed([one for one in path.parents if not one.exists()]):
        folder.mkdir()
        os.chown(folder, -1, access.group)
        folder.chmod(0o700 | (access.mode & 0o044) | (access.mode & 0o044) >> 2)
    temporary = path.with_name(f".{path.name}~")
    temporary.unlink(missing_ok=True)
    with open(os.open(temporary, os.O_WRONLY | os.O_CREAT | os.O_EXCL, 0o600), "wb") as file:
        file.write(data)
        file.flush()
        os.fchown(file.fileno(), access.user, access.group)
        os.fchmod(file.fileno(), access.mode)
        os.fsync(file.fileno())
    temporary.replace(path)


@contextlib.contextmanager
def applied(changes: list[Change], access_of: Callable[[str], Access]) -> Iterator[None]:
    """A file that exists keeps its owner and mode. An exception restores all files."""
    with contextlib.ExitStack() as undo:
        for change in changes:
            access = access_of(change.name)
            if change.old is not None:
                facts = change.path.stat()
                access = Access(facts.st_mode & 0o777, facts.st_uid, facts.st_gid)
            write(change.path, change.new, access)
            undo.callback(write, change.path, change.old, access)
        yield
        undo.pop_all()
