"""Which documents this service or the office has sent, so that the other does not send them too.

The service writes only below MAILED, and reads the office's marks. apps/common/archive/sent.c reads
both (docs/reference/archive.md).
"""
import contextlib
import json
import os
from collections.abc import Iterator
from datetime import datetime, timezone
from pathlib import Path
from typing import Any

from .mail_directory import Contract
from .mail_outbox import NO_ADDRESS, WARNINGS, Item, Outbox
from .mail_status import failing_since, is_about_recipient

FORMAT = 1
MAILED, FILE, QUEUE_FILE = "@mailed", "sent.json", "queue.json"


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


def read_marks(path: Path, channel: str) -> dict[str, Any]:
    if not path.exists():
        return {"format": FORMAT, channel: {}}
    marks = json.loads(path.read_bytes())
    if not (isinstance(marks, dict) and marks.get("format") == FORMAT
            and isinstance(marks.get(channel), dict)):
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


def make_folder(path: Path) -> None:
    for level in path.parent.parent, path.parent:
        level.mkdir(0o700, exist_ok=True)


def store_marks(outbox: Outbox, contract: Contract, ledger_id: bytes) -> None:
    """The next round does it if the folder is busy, or the archive is lost: a restore needs an
    empty directory. Raises OSError or ValueError."""
    if not (sent := outbox.unmarked(contract.name)) or not (contract.folder / "issued").is_dir():
        return
    path = contract.folder.parent / MAILED / contract.name / FILE
    make_folder(path)
    with contextlib.suppress(BlockingIOError), locked(path.parent) as folder, outbox.db:
        marks = read_marks(path, "mail")
        if marks.get("ledger") != ledger_id.hex():  # a rehearsal had the same invoice numbers
            marks |= {"ledger": ledger_id.hex(), "mail": {}}
        for name, at in sent:
            if not contract.lacks_document(name):
                time = datetime.fromtimestamp(at, timezone.utc).isoformat(timespec="milliseconds")
                marks["mail"].setdefault(name, time.replace("+00:00", "Z"))
            outbox.forget_unmarked(contract.name, name)
        write_marks(path, marks)
        os.fsync(folder)


def warning_key(item: Item) -> str:
    return f"warning-{item.id}"


def fates(outbox: Outbox, contract: str, is_failing: bool) -> dict[str, str]:
    """By document, why it is not sent. It is normal to have no address, or to wait for a round."""
    found = {item.detail["name"]: "refused" if is_about_recipient(item) else "failed"
             for item in outbox.items("post")
             if (item.kind, item.contract) == ("document", contract) and item.reason != NO_ADDRESS}
    return found | {item.detail["name"]: "queued" for item in (outbox.queue() if is_failing else ())
                    if (item.kind, item.contract) == ("document", contract)}


def store_queue(outbox: Outbox, contract: Contract, ledger_id: bytes,
                problems_since: int | None) -> None:
    """For the manager's tasks. The file exists only while there is something to tell, and is
    written only when that changes. Raises OSError."""
    path = contract.folder.parent / MAILED / contract.name / QUEUE_FILE
    counts = outbox.summary(contract.name)
    since = failing_since(counts, problems_since) if counts["waiting"] else None
    warnings = [{"document": warning_key(item), "kind": item.kind, "who": item.party,
                 "queued": int(item.queued), "to": item.detail["name"]}
                for item in outbox.items("post")
                if item.kind in WARNINGS and item.contract == contract.name]
    documents = fates(outbox, contract.name, bool(since))
    queue = counts | {"format": FORMAT, "ledger": ledger_id.hex(), "failing_since": since,
                      "warnings": warnings, "documents": documents}
    if not since and not warnings and not documents:
        if path.exists():
            path.unlink()
        return
    with contextlib.suppress(OSError, ValueError):
        if json.loads(path.read_bytes()) == queue:
            return
    if contract.folder.is_dir():
        make_folder(path)
        with contextlib.suppress(BlockingIOError), locked(path.parent):
            write_marks(path, queue)


def still_to_post(outbox: Outbox, directory: str) -> tuple[list[Item], list[Exception]]:
    """Without the items that the office has marked as posted. They stay in the outbox, since
    the office can undo a mark. Also returns why any marks could not be read."""
    items = outbox.items("post")
    posted: set[tuple[str, str]] = set()
    errors: list[Exception] = []
    for contract in {item.contract for item in items if item.kind != "task"}:
        try:
            marks = read_marks(Path(directory, contract, FILE), "post")
            posted.update((contract, name) for name in (*marks["post"], *marks.get("warned", ())))
        except (OSError, ValueError) as error:
            errors.append(error)
    return [item for item in items if item.kind == "task" or (
        item.contract, warning_key(item) if item.kind in WARNINGS else item.detail["name"])
        not in posted], errors
