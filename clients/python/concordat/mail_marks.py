"""Marks sent documents beside the archive, so that the office does not post them too.

apps/common/archive/sent.c reads and writes the same file (docs/reference/archive.md).
"""
import contextlib
import json
import os
from collections.abc import Iterator
from datetime import datetime, timezone
from pathlib import Path
from typing import Any

from .mail_directory import Contract
from .mail_outbox import Outbox

FORMAT = 1


@contextlib.contextmanager
def locked(folder: Path) -> Iterator[int]:
    """The lock of storage/folder.h. BlockingIOError while a command has it."""
    import fcntl  # the other commands also run on Windows
    descriptor = os.open(folder, os.O_RDONLY | os.O_DIRECTORY)
    try:
        fcntl.flock(descriptor, fcntl.LOCK_EX | fcntl.LOCK_NB)
        yield descriptor
    finally:
        os.close(descriptor)


def read_marks(path: Path) -> dict[str, Any]:
    if not path.exists():
        return {"format": FORMAT, "post": {}, "mail": {}}
    marks = json.loads(path.read_bytes())
    if not (isinstance(marks, dict) and marks.get("format") == FORMAT
            and all(isinstance(marks.get(channel), dict) for channel in ("post", "mail"))):
        raise ValueError(f"{path} is damaged or from a newer release")
    return marks


def write_marks(path: Path, marks: dict[str, Any]) -> None:
    """By way of the folder's scratch space, which backups skip."""
    scratch = path.with_name(".tmp")
    scratch.mkdir(0o700, exist_ok=True)
    temporary = scratch / path.name
    with open(temporary, "w", encoding="utf-8",
              opener=lambda name, flags: os.open(name, flags, 0o600)) as file:
        json.dump(marks, file, separators=(",", ":"))
        file.flush()
        os.fsync(file.fileno())
    temporary.replace(path)
    with contextlib.suppress(OSError):
        scratch.rmdir()


def store_marks(outbox: Outbox, contract: Contract) -> None:
    """If the folder is busy, the next round does it. Raises OSError or ValueError."""
    if not (sent := outbox.unmarked(contract.name)):
        return
    path = contract.folder / "sent.json"
    with contextlib.suppress(BlockingIOError), locked(contract.folder) as folder, outbox.db:
        marks = read_marks(path)
        for name, channel, at in sent:
            if not contract.lacks_document(name):
                time = datetime.fromtimestamp(at, timezone.utc).isoformat(timespec="milliseconds")
                marks[channel].setdefault(name, time.replace("+00:00", "Z"))
            outbox.forget_unmarked(contract.name, name)
        write_marks(path, marks)
        os.fsync(folder)
