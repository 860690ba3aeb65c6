"""The dead-letter queue: messages that could not be converted, or that the ledger rejected."""
import hashlib
import os
import sqlite3
from collections.abc import Iterator

from .bridge_queue import BATCH_MAX, Queued, purge
from .bridge_retry import log
from .errors import ConcordatError
from .values import shown

MESSAGES_MAX = 10_000  # all are retried at a start, before any new message
BYTES_MAX = 64 << 20


class DeadLetters:
    """For one thread at a time. It has its own file, so that a full queue can drain into it."""

    def __init__(self, folder: str, messages_max: int = MESSAGES_MAX,
                 bytes_max: int = BYTES_MAX) -> None:
        self._messages_max, self._bytes_max = messages_max, bytes_max
        self.path = os.path.join(folder, "dead-letters.db")
        try:
            self._db = sqlite3.connect(self.path, isolation_level=None, check_same_thread=False)
            self._db.executescript("""
                pragma journal_mode = wal; pragma synchronous = full; pragma secure_delete = on;
                create table if not exists message (id integer primary key autoincrement,
                    size integer, digest blob unique, received real, topic text, reason text,
                    fingerprint text, payload blob);
                create index if not exists message_fingerprint on message (fingerprint);
                create index if not exists message_size on message (size)""")
        except sqlite3.Error as error:
            raise ConcordatError(f"{self.path}: {error}", "repair or remove this file") from None

    def put(self, message: Queued, reason: str, fingerprint: str | None = None) -> None:
        """Durable on return. An equal message is replaced, and the new one gets a new id."""
        content = message.topic.encode() + b"\0" + message.payload
        self._db.execute("replace into message values (null, ?, ?, ?, ?, ?, ?, ?)", [
            len(content), hashlib.sha256(content).digest(), message.received, message.topic,
            reason.encode(errors="replace").decode(), fingerprint, message.payload])
        while self._db.execute("select count(*) > ? or total(size) > ? from message",
                               [self._messages_max, self._bytes_max]).fetchone()[0]:
            [oldest] = self._oldest(1)
            log.error("%s is full; dropped its oldest message, on %s", self.path,
                      shown(oldest.topic))
            self.remove(oldest)

    def remove(self, message: Queued) -> None:
        self._db.execute("delete from message where id = ?", [message.id])

    def remove_accepted(self, fingerprint: str) -> None:
        """Rejected copies of an accepted event would be recorded again under another mapping."""
        self._db.execute("delete from message where fingerprint = ?", [fingerprint])

    def _oldest(self, count: int) -> list[Queued]:
        return [Queued(*row) for row in self._db.execute(
            "select id, received, topic, payload from message order by id limit ?", [count])]

    def batches(self) -> Iterator[list[Queued]]:
        """The messages that it holds now. The caller removes a batch before it takes the next."""
        count, last = self._db.execute("select count(*), max(id) from message").fetchone()
        if count:
            log.info("%s: submitting %d messages again", self.path, count)
            while batch := [message for message in self._oldest(BATCH_MAX) if message.id <= last]:
                yield batch
        purge(self._db)
