"""What is sent, what waits and what must go by post. It has no names or addresses."""
import contextlib
import hashlib
import json
import os
import sqlite3
import time
from collections.abc import Iterable
from dataclasses import astuple, dataclass
from typing import Any

DAY_S = 86400
RETRY_MAX_S = 3600
SCHEMA = """
PRAGMA secure_delete = ON;
PRAGMA temp_store = MEMORY;
-- A source is a contract's documents, one of its people lists, or one of its tasks.
CREATE TABLE IF NOT EXISTS source (name TEXT PRIMARY KEY, started REAL);
-- state: waiting, post or done. An item that is done keeps only its ID and source.
CREATE TABLE IF NOT EXISTS item (id TEXT PRIMARY KEY, source TEXT, state TEXT, kind TEXT,
    contract TEXT, party TEXT, detail TEXT, queued REAL, next_try REAL, reason TEXT);
CREATE INDEX IF NOT EXISTS by_source ON item (source);
CREATE INDEX IF NOT EXISTS by_state ON item (state, party);
-- The commitments that were last seen on the ledger.
CREATE TABLE IF NOT EXISTS person (source TEXT, party TEXT, details BLOB, iban BLOB,
    PRIMARY KEY (source, party));
-- Documents that were sent, until the directory has their marks.
CREATE TABLE IF NOT EXISTS unmarked (contract TEXT, name TEXT, party TEXT, at REAL,
    PRIMARY KEY (contract, name));
CREATE TABLE IF NOT EXISTS notified (address_hash TEXT PRIMARY KEY, at REAL);
-- Of waiting items: failed attempts, copies that may have arrived, and the first own failure.
CREATE TABLE IF NOT EXISTS attempt (id TEXT PRIMARY KEY, tries INTEGER DEFAULT 0,
    copies INTEGER DEFAULT 0, failed REAL);
CREATE TRIGGER IF NOT EXISTS left_queue AFTER UPDATE OF state ON item
    BEGIN DELETE FROM attempt WHERE id = old.id; END;
CREATE TRIGGER IF NOT EXISTS removed AFTER DELETE ON item
    BEGIN DELETE FROM attempt WHERE id = old.id; END;
-- At most one row; see Throttle.
CREATE TABLE IF NOT EXISTS throttle (until REAL, pause_s REAL, reason TEXT, stalled_since REAL);
"""
FIRST_FILE = "outbox.db"
DONE = "state = 'done', kind = NULL, contract = NULL, party = NULL, detail = NULL, reason = NULL"
UNSENT = "state IN ('waiting', 'post')"
COLUMNS = "id, kind, contract, party, detail, queued, reason, ifnull(tries, 0), next_try"
NO_ADDRESS = "no e-mail address"  # a stored reason
WARNINGS = "account", "address"


def digest(*parts: object) -> str:
    return hashlib.sha256(json.dumps(parts, default=str).encode()).hexdigest()[:32]


def notice_key(address: str, confirmed: bool) -> str:
    return digest(address.lower()) if confirmed else digest(address.lower(), "unconfirmed")


@dataclass(frozen=True)
class Item:
    id: str
    kind: str  # document, task, account or address
    contract: str
    party: str
    detail: dict[str, Any]
    queued: float = 0
    reason: str = ""
    tries: int = 0
    next_try: float = 0

    @property
    def due_since(self) -> float:
        """A notice that waits for its day has no reason."""
        return self.queued if self.reason else max(self.queued, self.next_try)


@dataclass(frozen=True)
class Throttle:
    """What concerns the relay as a whole. It is stored, because `--once` must keep to it too."""

    until: float = 0  # the end of the pause after a limit
    pause_s: float = 0
    reason: str = ""
    stalled_since: float = 0  # since when the queue has not moved

    def is_pausing(self) -> bool:
        """Not for longer if the clock was set back."""
        return 0 < self.until - time.time() <= self.pause_s


def outbox_path(folder: str, ledger_id: bytes, claim: bool = False) -> str:
    """One ledger's tasks and commitments must not count as another's, such as a rehearsal's.
    The first file stays with the ledger that claimed it, and any other has a file of its own."""
    first = os.path.join(folder, FIRST_FILE)
    if not claim and not os.path.exists(first):
        return first
    with contextlib.closing(sqlite3.connect(first, timeout=60)) as db, db:
        db.execute("CREATE TABLE IF NOT EXISTS ledger (id BLOB)")
        owner = db.execute("SELECT id FROM ledger").fetchone()
        if owner is None and claim:
            db.execute("INSERT INTO ledger VALUES (?)", (ledger_id,))
    if owner is None or owner[0] == ledger_id:
        return first
    return os.path.join(folder, f"outbox@{ledger_id.hex()[:16]}.db")


class Outbox:
    """Changes count when the caller's `with outbox.db:` ends."""

    def __init__(self, path: str) -> None:
        self.db = sqlite3.connect(path, timeout=60)
        self.db.executescript(SCHEMA)
        self._purge_at = 0.0  # at once, because the last run may have ended just after a deletion

    def purge(self) -> None:
        """Rewrites the file after an erasure, and daily for finished items: secure_delete misses
        the copies that a page split leaves behind. Not in a transaction."""
        if time.monotonic() >= self._purge_at:
            self.db.execute("VACUUM")
            self._purge_at = time.monotonic() + DAY_S

    def _erase(self, statement: str, *values: str) -> None:
        if self.db.execute(statement, values).rowcount > 0:
            self._purge_at = 0.0

    def has_source(self, source: str) -> bool:
        return bool(self.db.execute("SELECT 1 FROM source WHERE name = ?", (source,)).fetchone())

    def started(self, source: str) -> float | None:
        """When a source was first read. None on its first run, which this records."""
        row = self.db.execute("SELECT started FROM source WHERE name = ?", (source,)).fetchone()
        if row is None:
            self.db.execute("INSERT INTO source VALUES (?, ?)", (source, time.time()))
        return float(row[0]) if row else None

    def known(self, source: str) -> set[str]:
        return {id_ for id_, in self.db.execute("SELECT id FROM item WHERE source = ?", (source,))}

    def add(self, source: str, item: Item) -> None:
        self.db.execute("INSERT OR IGNORE INTO item VALUES (?, ?, 'waiting', ?, ?, ?, ?, ?, 0, '')",
                        (item.id, source, item.kind, item.contract, item.party,
                         json.dumps(item.detail), time.time()))

    def skip(self, source: str, id_: str) -> None:
        self.db.execute("INSERT OR IGNORE INTO item (id, source, state) VALUES (?, ?, 'done')",
                        (id_, source))

    def remove(self, ids: set[str]) -> None:
        self.db.executemany("DELETE FROM item WHERE id = ?", ((id_,) for id_ in ids))

    def people(self, source: str) -> dict[str, tuple[bytes, bytes]]:
        return {party: (details, iban) for party, details, iban in self.db.execute(
            "SELECT party, details, iban FROM person WHERE source = ?", (source,))}

    def remember(self, source: str, party: str, details: bytes, iban: bytes) -> None:
        self.db.execute("REPLACE INTO person VALUES (?, ?, ?, ?)", (source, party, details, iban))

    def forget(self, source: str, party: str) -> None:
        self._erase("DELETE FROM person WHERE source = ? AND party = ?", source, party)

    def erase(self, source: str, contract: str, party: str) -> None:
        self.forget(source, party)
        self._erase(f"UPDATE item SET {DONE} WHERE {UNSENT} AND party = ? AND contract = ?",
                    party, contract)
        self._erase("DELETE FROM unmarked WHERE party = ? AND contract = ?", party, contract)

    def drop(self, item: Item) -> None:
        """Its ID stays, so it is not queued again if a backup brings its cause back."""
        self._erase(f"UPDATE item SET {DONE} WHERE id = ?", item.id)

    def _select(self, condition: str, *values: object) -> list[Item]:
        rows = self.db.execute(f"SELECT {COLUMNS} FROM item LEFT JOIN attempt USING (id) "
                               f"WHERE {condition}", values)
        return [Item(id_, kind, contract, party, json.loads(detail), *rest)
                for id_, kind, contract, party, detail, *rest in rows]

    def items(self, state: str) -> list[Item]:
        """Those whose time has come. Warnings are urgent, so they are first; those that have
        failed are slow, so they are last."""
        return self._select(f"state = ? AND next_try <= ? ORDER BY kind NOT IN {WARNINGS}, "
                            "ifnull(tries, 0), item.rowid", state, time.time())

    def queue(self) -> list[Item]:
        """All that wait, the oldest first."""
        return self._select("state = 'waiting' ORDER BY queued")

    def waiting_among(self, ids: Iterable[str]) -> list[Item]:
        return self._select("state = 'waiting' AND id IN (SELECT value FROM json_each(?))",
                            json.dumps([*ids]))

    def unsent(self, contract: str) -> list[Item]:
        return self._select(f"{UNSENT} AND contract = ?", contract)

    def count(self, state: str) -> int:
        query = "SELECT count(*) FROM item WHERE state = ?"
        return int(self.db.execute(query, (state,)).fetchone()[0])

    def finish(self, id_: str, state: str = "waiting") -> bool:
        query = f"UPDATE item SET {DONE} WHERE id = ? AND state = ?"
        return self.db.execute(query, (id_, state)).rowcount > 0

    def summary(self, contract: str | None = None) -> dict[str, int | None]:
        """For the status file. A message that waits by design has no reason."""
        waiting, oldest, retried, warnings = self.db.execute(
            "SELECT count(*), CAST(min(queued) AS INTEGER), "
            "CAST(min(CASE WHEN reason != '' THEN queued END) AS INTEGER), "
            f"count(CASE WHEN kind IN {WARNINGS} THEN 1 END) "
            "FROM item WHERE state = 'waiting' AND contract = ifnull(?, contract)",
            (contract,)).fetchone()
        return {"waiting": waiting, "oldest_queued": oldest, "retried_since": retried,
                "warnings_waiting": warnings}

    def limited_since(self) -> int | None:
        """Since when the queue has stalled, if the relay's limit is what holds it up."""
        throttle = self.throttle()
        return int(throttle.stalled_since) if throttle.pause_s and self.count("waiting") else None

    def finish_sent(self, id_: str, state: str = "waiting") -> bool:
        """Like finish, for an item that has reached its recipient: by post if it was listed so."""
        for item in self._select("id = ? AND state = ? AND kind = 'document'", id_, state):
            self.db.execute("REPLACE INTO unmarked VALUES (?, ?, ?, ?)",
                            (item.contract, item.detail["name"], item.party, time.time()))
        return self.finish(id_, state)

    def unmarked(self, contract: str) -> list[tuple[str, float]]:
        """The name and time of each."""
        return self.db.execute("SELECT name, at FROM unmarked WHERE contract = ?",
                               (contract,)).fetchall()

    def forget_unmarked(self, contract: str, name: str) -> None:
        self._erase("DELETE FROM unmarked WHERE contract = ? AND name = ?", contract, name)

    def postpone(self, item: Item, until: float, reason: str = "") -> None:
        self.db.execute("UPDATE item SET next_try = ?, reason = ? WHERE id = ?",
                        (until, reason, item.id))

    def back_off(self, item: Item, reason: str) -> None:
        """The pause grows with the item's age."""
        now = time.time()
        self.postpone(item, now + min((now - item.queued) / 4, RETRY_MAX_S), reason)

    def _change_attempt(self, id_: str, change: str, *values: float) -> None:
        self.db.execute("INSERT OR IGNORE INTO attempt (id) VALUES (?)", (id_,))
        self.db.execute(f"UPDATE attempt SET {change} WHERE id = ?", (*values, id_))

    def note_try(self, item: Item, reason: str) -> None:
        """It stays due, so that a warning is still first when the relay's limit lifts."""
        self._change_attempt(item.id, "tries = tries + 1")
        self.postpone(item, 0, reason)

    def note_failure(self, item: Item) -> float:
        """Returns when it first failed by itself."""
        self._change_attempt(item.id, "tries = tries + 1, failed = ifnull(failed, ?)", time.time())
        query = "SELECT failed FROM attempt WHERE id = ?"
        return float(self.db.execute(query, (item.id,)).fetchone()[0])

    def copies(self, item: Item) -> int:
        row = self.db.execute("SELECT copies FROM attempt WHERE id = ?", (item.id,)).fetchone()
        return int(row[0]) if row else 0

    def count_copies(self, ids: Iterable[str], more: int) -> None:
        for id_ in ids:
            self._change_attempt(id_, "copies = copies + ?", more)

    def throttle(self) -> Throttle:
        return Throttle(*self.db.execute("SELECT * FROM throttle").fetchone() or ())

    def set_throttle(self, throttle: Throttle) -> None:
        if throttle != self.throttle():
            self.db.execute("DELETE FROM throttle")
            self.db.execute("INSERT INTO throttle VALUES (?, ?, ?, ?)", astuple(throttle))

    def to_post(self, item: Item, reason: str, about_recipient: bool) -> None:
        detail = json.dumps(item.detail | {"about_recipient": about_recipient})
        self.db.execute("UPDATE item SET state = 'post', next_try = 0, reason = ?, detail = ? "
                        "WHERE id = ?", (reason, detail, item.id))

    def retry(self, id_: str) -> bool:
        """Somebody has fixed the cause, so a pause ends too."""
        self.set_throttle(Throttle())
        query = ("UPDATE item SET state = 'waiting', queued = ?, reason = '' "
                 "WHERE id = ? AND state = 'post'")
        return self.db.execute(query, (time.time(), id_)).rowcount > 0

    def last_notice(self, address: str, confirmed: bool = True) -> float:
        """When the address got a notice within the last day, or 0."""
        row = self.db.execute("SELECT at FROM notified WHERE address_hash = ? AND at > ?",
                              (notice_key(address, confirmed), time.time() - DAY_S)).fetchone()
        return float(row[0]) if row else 0

    def expire_notices(self) -> None:
        self.db.execute("DELETE FROM notified WHERE at <= ?", (time.time() - DAY_S,))

    def note_notice(self, address: str, confirmed: bool = True) -> None:
        self.db.execute("REPLACE INTO notified VALUES (?, ?)",
                        (notice_key(address, confirmed), time.time()))
