"""Messages that the broker has handed over and the ledger has not yet answered, on disk."""
import contextlib
import os
import secrets
import sqlite3
import threading
import time
from typing import NamedTuple

from .bridge_mapping import PAYLOAD_BYTES_MAX
from .errors import ConcordatError

QUEUE_BYTES_MAX = 1 << 30  # beyond it, messages are not acknowledged and stay with the broker
PAGE_BYTES = 4096
BATCH_MAX = 1000  # messages that are sorted together
IDLE_S = 60  # without messages, after which the submitted ones leave the files


def purge(db: sqlite3.Connection) -> None:
    """secure_delete leaves deleted messages in the write-ahead log, and in pages that were split.
    A full disk must not stop the bridge, which tries again the next time."""
    with contextlib.suppress(sqlite3.OperationalError):
        db.executescript("vacuum; pragma wal_checkpoint(truncate)")


class Queued(NamedTuple):
    id: int
    received: float
    topic: str
    payload: bytes


class Queue:
    """Thread-safe. Its database lock keeps a second bridge out of the state directory."""

    def __init__(self, folder: str, bytes_max: int = QUEUE_BYTES_MAX) -> None:
        self._changed = threading.Condition()
        try:
            os.makedirs(folder, mode=0o700, exist_ok=True)
            self._db = sqlite3.connect(os.path.join(folder, "queue.db"), timeout=1,
                                       isolation_level=None, check_same_thread=False)
            self._db.executescript(f"""
                pragma locking_mode = exclusive; pragma page_size = {PAGE_BYTES};
                pragma journal_mode = wal; pragma synchronous = full; pragma secure_delete = on;
                pragma max_page_count = {bytes_max // PAGE_BYTES};
                create table if not exists message
                    (id integer primary key, received real, topic text, payload blob);
                create table if not exists client (id text)""")
            # Brokers need only accept 23 letters and digits (MQTT 3.1.1, 3.1.3.1).
            self.is_new: bool = self._db.execute(
                "insert into client select ? where not exists (select * from client)",
                [f"concordat{secrets.token_hex(7)}"]).rowcount > 0
            self.client_id: str = self._db.execute("select id from client").fetchone()[0]
        except (OSError, sqlite3.Error) as error:
            raise ConcordatError(f"{folder}: {error}",
                                 "give each bridge its own writable state directory") from None

    def put(self, topic: str, payload: bytes) -> None:
        """Durable on return. Of an oversized payload it keeps enough to report it."""
        with self._changed:
            self._db.execute("insert into message values (null, ?, ?, ?)",
                             [time.time(), topic, payload[:PAYLOAD_BYTES_MAX + 1]])
            self._changed.notify()

    def oldest(self, count: int = BATCH_MAX) -> list[Queued]:
        """Waits until there is at least one."""
        def select() -> list[tuple[int, float, str, bytes]]:
            return self._db.execute("select * from message order by id limit ?", [count]).fetchall()

        with self._changed:
            if not (rows := self._changed.wait_for(select, IDLE_S)):
                purge(self._db)
                rows = self._changed.wait_for(select)
        return [Queued(*row) for row in rows]

    def remove(self, message: Queued) -> None:
        with self._changed:
            self._db.execute("delete from message where id = ?", [message.id])
