"""A copy of a ledger's tables and postings in SQLite or PostgreSQL.

    from concordat import Ledger
    from concordat.mirror import Mirror

    Mirror(Ledger("profile.json"), "ledger.db", "transfer.roquefort").run()

Each batch of records commits together with its position, so every record is applied exactly once.
A batch ends between requests, so a query never sees a part of one.
"""
from __future__ import annotations

import contextlib
import os
import secrets
import threading
import time
from collections.abc import Generator, Iterable, Iterator

from .answers import Entry
from .errors import Refused
from .ledger import Ledger, names
from .mirror_database import Database, MirrorError, connect
from .mirror_listings import Debounce, Listings
from .mirror_tables import sortable_time
from .mirror_writer import Writer, create_tables, drop_tables
from .typecheck import typechecked
from .values import NS_PER_S, check_flags
from .watch import Reader, Watch
from .wire import Message

__all__ = ["Mirror", "MirrorError"]

FORMAT = 1
REBUILD = "rebuild the mirror with --rebuild (in Python: rebuild=True)"
HEARTBEAT_S = 5.0  # between updates of last_contact while no records arrive
LATER_COLUMNS = {"last_contact": "text", "purge_due": "boolean"}  # of releases after 0.3
Batch = tuple[list[Entry], int, bytes, str]  # whole requests; position, digest and state after them


def start_of_last_request(entries: list[Entry]) -> int:
    """The index from which the entries belong to a request that may have further events."""
    start = len(entries)
    while (start > 0 and entries[start - 1].kind != "timer"
           and entries[start - 1].request_hash == entries[-1].request_hash):
        start -= 1
    return start


def taken_over() -> MirrorError:
    return MirrorError("another mirror has taken over this database", "run one mirror per database")


@typechecked
class Mirror:
    """database: the path of an SQLite file, or postgresql://USER@HOST/NAME.
    contracts: default: all, including those deployed later.
    partial: accept that the profile reads only a part; table names then begin with "partial_".
    """

    def __init__(self, ledger: Ledger, database: str | os.PathLike[str] = "ledger.db",
                 contracts: str | Iterable[str] | None = None, *, partial: bool = False) -> None:
        check_flags(partial=partial)
        self._ledger, self._database, self._partial = ledger, os.fsdecode(database), partial
        self._contracts = sorted(set(names(contracts, "contracts")))
        self._settings = {"format": FORMAT, "ledger_id": ledger._profile.ledger_id.hex(),
                          "contracts": " ".join(self._contracts) or "*", "partial": partial}
        self._stopped = threading.Event()
        self._watch: Watch | None = None
        self._owner = secrets.token_hex(8)
        self._writing = threading.RLock()  # the heartbeat shares the connection

    def run(self, *, follow: bool = False, rebuild: bool = False) -> int:
        """Copies what was committed before this call, and returns the next position.

        follow: continue until stop(). rebuild: drop the mirror's tables and start from position 0.
        After any exception the database is consistent, and another run resumes.
        """
        check_flags(follow=follow, rebuild=rebuild)
        with connect(self._database) as db:
            with db.transaction():
                position, digest = self._resume(db, rebuild)
            db.truncate_log()  # the last run may have failed to
            cut = self._cut() if position == 0 else None
            try:
                return self._run(db, position if cut is None else cut.position, digest, cut, follow)
            except Refused as error:
                if error.reason == "PRUNED":
                    raise Refused(error.reason, "the ledger has pruned records that the mirror "
                                  "has not copied", REBUILD) from error
                if error.reason != "RECORDS_REPLACED":
                    raise
                self._set(db, state="replaced")
                raise Refused(error.reason, "the ledger was recovered without records that the "
                              "mirror holds", REBUILD) from error

    def stop(self) -> None:
        """Makes run() return after its current transaction; from any thread."""
        self._stopped.set()
        if self._watch:
            self._watch.close()

    def _open(self, position: int, digest: bytes, follow: bool) -> Watch:
        return self._ledger.watch([*self._contracts, "ledger"] if self._contracts else None,
                                  from_position=position, digest=digest, follow=follow)

    def _run(self, db: Database, position: int, digest: bytes, cut: Message | None,
             follow: bool) -> int:
        """A watch that follows ends only by stop(), or when the heartbeat finds a listing due."""
        writer = Writer(db, self._ledger, self._contracts, self._partial)
        while True:
            self._watch = self._open(position, digest, follow)
            if not self._stopped.is_set():
                with self._heartbeat(db, self._watch):
                    position, digest = self._copy(db, writer, self._watch._reader, cut)
            if self._stopped.is_set():
                return position
            if self._partial:
                position, digest = self._relist(db, writer, position, digest)
            self._purge(db)
            if not follow:
                return position
            cut = None

    def _cut(self) -> Message:
        """Where a new mirror begins."""
        reply = self._ledger._nodes.ask("Archive/History", {})
        if reply.phase not in ("idle", "holds"):  # opening balances are still moving
            raise MirrorError("the ledger is being pruned",
                              "run again when `concordat history show` says that it is complete")
        return reply.cut

    def _resume(self, db: Database, rebuild: bool) -> tuple[int, bytes]:
        db.execute("create table if not exists concordat_mirror (format bigint, ledger_id text, "
                   "contracts text, partial boolean, state text, next_position bigint, "
                   "digest text, owner text)")
        columns = db.execute("select * from concordat_mirror limit 0").description
        for name, type_ in LATER_COLUMNS.items():
            if all(column[0] != name for column in columns):
                db.execute(f"alter table concordat_mirror add column {name} {type_}")
        rows = db.execute(f"select next_position, digest, {', '.join(self._settings)} "
                          "from concordat_mirror").fetchall()
        if rebuild or not rows:
            return 0, b""
        position, digest, *stored = rows[0]
        for (name, wanted), found in zip(self._settings.items(), stored):
            if found != wanted:
                held = bool(found) if name == "partial" else found
                raise MirrorError(f"the database holds a mirror with {name} = {held}, not {wanted}",
                                  f"use the same settings or another database, or {REBUILD}")
        db.execute("update concordat_mirror set owner = ?", self._owner)
        if self._partial:
            Listings(db).create()  # release 0.4 has none
        return position, bytes.fromhex(digest)

    def _create(self, db: Database, writer: Writer, cut: Message) -> None:
        former = db.select("partial from concordat_mirror")
        for was_partial, in former:
            drop_tables(db, was_partial)
        db.execute("delete from concordat_mirror")
        db.insert("concordat_mirror", {**self._settings, "owner": self._owner,
                                       "purge_due": bool(former)})
        create_tables(db, self._partial)
        earlier = [contract for page in self._ledger._pages("Contracts/List", {})
                   for contract in page.contracts if contract.height <= cut.height]
        for contract in earlier:  # of the genesis or pruned, so no record deploys it
            writer.deploy(contract.name, contract.version)
        if cut.position > 0:
            writer.load(sorted({contract.name for contract in earlier}), cut.position)
            if self._cut().position != cut.position:
                raise MirrorError("the ledger was pruned while the mirror was loading", "run again")

    def _set(self, db: Database, **values: object) -> bool:
        """False: a mirror that started later owns the database."""
        changes = ", ".join(f"{name} = ?" for name in values)
        with self._writing:
            return bool(db.execute(f"update concordat_mirror set {changes} where owner = ?",
                                   *values.values(), self._owner).rowcount)

    def _check_complete(self, db: Database, reply: Message) -> None:
        if reply.contracts_sifted and not self._partial:
            self._set(db, state="denied")
            raise MirrorError(
                f"this profile may not read all of {', '.join(self._contracts) or 'the contracts'}",
                "name only contracts that it reads completely (--contract), obtain a grant, or "
                "accept a partial mirror with --partial (in Python: partial=True)")

    def _note_contact(self, db: Database, reader: Reader) -> None:
        """An idle watch gets no replies, so this records the health checks of its connection."""
        if reader.link and reader.link.well_at:
            age_ns = int((time.monotonic() - reader.link.well_at) * NS_PER_S)
            contact = sortable_time(time.time_ns() - age_ns)
            db.execute("update concordat_mirror set last_contact = ? where owner = ? "
                       "and last_contact < ?", contact, self._owner, contact)

    def _should_relist(self, db: Database, debounce: Debounce) -> bool:
        """Not while it is behind, because a listing commits with all records up to the present."""
        current = db.select("next_position from concordat_mirror where owner = ? and partial "
                            "and state = 'current'", self._owner)
        return bool(current) and debounce.is_over(Listings(db).due(current[0][0]), time.monotonic())

    @contextlib.contextmanager
    def _heartbeat(self, db: Database, watch: Watch) -> Iterator[None]:
        """Does what must not wait for the next record."""
        def beat() -> None:
            debounce = Debounce()
            while not ended.wait(HEARTBEAT_S):
                with self._writing, contextlib.suppress(db.error):  # the next batch reports it
                    self._note_contact(db, watch._reader)
                    db.retry_truncate_log()
                    if watch._reader.end is None and self._should_relist(db, debounce):
                        watch.close()

        ended = threading.Event()
        thread = threading.Thread(target=beat, name="concordat", daemon=True)
        thread.start()
        try:
            yield
        finally:
            ended.set()
            thread.join()

    def _batches(self, db: Database, reader: Reader) -> Generator[Batch, None, None]:
        held: list[Entry] = []
        position, digest = reader.cursor.position, reader.cursor.digest
        with contextlib.closing(reader.replies()) as replies:
            for reply in replies:
                self._check_complete(db, reply)
                held.extend(map(reader.entry, reply.entries))
                reader.cursor.move(reply.next_position, reply.digest)
                is_current = reply.next_position >= reply.size
                count = len(held) if is_current else start_of_last_request(held)
                whole, held = held[:count], held[count:]
                if not held:
                    position, digest = reply.next_position, reply.digest
                elif whole:
                    position, digest = whole[-1].position + 1, whole[-1].digest
                yield whole, position, digest, "current" if is_current else "loading"
        if held and not reader.stop.is_set():  # a watch that ends by itself ends with a block
            yield held, reader.cursor.position, reader.cursor.digest, "loading"

    def _write(self, db: Database, writer: Writer, batch: Batch) -> None:
        entries, position, digest, state = batch
        if not self._set(db, state=state, next_position=position, digest=digest.hex(),
                         last_contact=sortable_time(time.time_ns())):
            raise taken_over()
        for entry in entries:
            writer.write(entry)

    def _copy(self, db: Database, writer: Writer, reader: Reader,
              cut: Message | None) -> tuple[int, bytes]:
        """Returns the position and digest that the database has. A new one begins at `cut`."""
        position, digest = reader.cursor.position, reader.cursor.digest
        with contextlib.closing(self._batches(db, reader)) as batches:
            for batch in batches:
                with self._writing, db.transaction():
                    if cut is not None:  # not earlier: a refused rebuild must leave the old tables
                        self._create(db, writer, cut)
                    self._write(db, writer, batch)
                cut, (_, position, digest, state) = None, batch
                if state == "current":
                    self._purge(db)
        return position, digest

    def _relist(self, db: Database, writer: Writer, position: int,
                digest: bytes) -> tuple[int, bytes]:
        """A listing shows a later state than the position. The records since then commit with it,
        so that the rows are those of the new position; stop() therefore does not end this watch."""
        with db.transaction():
            if not self._set(db, owner=self._owner):
                raise taken_over()
            if due := Listings(db).due(position):
                for contract, cause in due.items():
                    writer.relist(contract, cause, position)
                with self._open(position, digest, follow=False) as watch:
                    for batch in self._batches(db, watch._reader):
                        self._write(db, writer, batch)
                        _, position, digest, _ = batch
        return position, digest

    def _purge(self, db: Database) -> None:
        """The demand commits with the deletion, so it survives a crash."""
        with self._writing:
            if db.select("1 from concordat_mirror where purge_due and owner = ?", self._owner):
                db.purge()
                self._set(db, purge_due=False)
