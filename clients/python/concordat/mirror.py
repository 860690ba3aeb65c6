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
from .mirror_tables import sortable_time
from .mirror_writer import Writer, create_tables, drop_tables
from .typecheck import typechecked
from .values import NS_PER_S, check_flags
from .watch import Reader, Watch
from .wire import METHODS, Message

__all__ = ["Mirror", "MirrorError"]

FORMAT = 1
REVISION = 3  # of a node's reads: from it on, a node says whether it has filtered a contract
REBUILD = "rebuild the mirror with --rebuild (in Python: rebuild=True)"
HEARTBEAT_S = 5.0  # between updates of last_contact while no records arrive


def start_of_last_request(entries: list[Entry]) -> int:
    """The index from which the entries belong to a request that may have further events."""
    start = len(entries)
    while (start > 0 and entries[start - 1].kind != "timer"
           and entries[start - 1].request_hash == entries[-1].request_hash):
        start -= 1
    return start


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
            db.purge()  # the last run may have ended just after an erasure
            cut = self._cut() if position == 0 else None
            if cut is not None:
                position = cut.position
            self._watch = self._ledger.watch(
                [*self._contracts, "ledger"] if self._contracts else None,
                from_position=position, digest=digest, follow=follow)
            try:
                if not self._stopped.is_set():
                    with self._heartbeat(db, self._watch._reader):
                        position = self._copy(db, self._watch._reader, cut)
            except Refused as error:
                if error.reason == "PRUNED":
                    raise Refused(error.reason, "the ledger has pruned records that the mirror "
                                  "has not copied", REBUILD) from error
                if error.reason != "RECORDS_REPLACED":
                    raise
                self._set(db, state="replaced")
                raise Refused(error.reason, "the ledger was recovered without records that the "
                              "mirror holds", REBUILD) from error
            return position

    def stop(self) -> None:
        """Makes run() return after its current transaction; from any thread."""
        self._stopped.set()
        if self._watch:
            self._watch.close()

    def _cut(self) -> Message:
        """Where a new mirror begins. Nodes that lack the call have pruned nothing."""
        try:
            reply = self._ledger._nodes.ask("Archive/History", {})
        except Refused as error:
            if error.reason != "UNIMPLEMENTED":
                raise
            return METHODS["Archive/History"].reply().cut
        if reply.phase != "idle":  # opening balances are still moving
            raise MirrorError("the ledger is being pruned",
                              "run again when `concordat history show` says that it is complete")
        return reply.cut

    def _resume(self, db: Database, rebuild: bool) -> tuple[int, bytes]:
        db.execute("create table if not exists concordat_mirror (format bigint, ledger_id text, "
                   "contracts text, partial boolean, state text, next_position bigint, "
                   "digest text, owner text)")
        columns = db.execute("select * from concordat_mirror limit 0").description
        if all(column[0] != "last_contact" for column in columns):  # release 0.3 has none
            db.execute("alter table concordat_mirror add column last_contact text")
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
        return position, bytes.fromhex(digest)

    def _create(self, db: Database, writer: Writer, cut: Message) -> None:
        for was_partial, in db.execute("select partial from concordat_mirror").fetchall():
            drop_tables(db, was_partial)
        db.execute("delete from concordat_mirror")
        db.insert("concordat_mirror", {**self._settings, "owner": self._owner})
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

    @contextlib.contextmanager
    def _heartbeat(self, db: Database, reader: Reader) -> Iterator[None]:
        """An idle watch gets no replies, so this records the health checks of its connection."""
        def beat() -> None:
            while not ended.wait(HEARTBEAT_S):
                if reader.link and reader.link.well_at:
                    age_ns = int((time.monotonic() - reader.link.well_at) * NS_PER_S)
                    contact = sortable_time(time.time_ns() - age_ns)
                    with self._writing, contextlib.suppress(db.error):  # the next batch reports it
                        db.execute("update concordat_mirror set last_contact = ? where owner = ? "
                                   "and last_contact < ?", contact, self._owner, contact)

        ended = threading.Event()
        thread = threading.Thread(target=beat, name="concordat", daemon=True)
        thread.start()
        try:
            yield
        finally:
            ended.set()
            thread.join()

    def _batches(self, db: Database,
                 reader: Reader) -> Generator[tuple[list[Entry], int, bytes, str], None, None]:
        """Whole requests, with the position, digest and state to store after them."""
        held: list[Entry] = []
        position, digest = reader.cursor.position, reader.cursor.digest
        with contextlib.closing(reader.replies(REVISION)) as replies:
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

    def _copy(self, db: Database, reader: Reader, cut: Message | None) -> int:
        """Returns the position that the database has reached. A new one begins at `cut`."""
        writer = Writer(db, self._ledger, reader.versions, self._contracts, self._partial)
        position = reader.cursor.position
        with contextlib.closing(self._batches(db, reader)) as batches:
            for entries, position, digest, state in batches:
                with self._writing, db.transaction():
                    if cut is not None:  # not earlier: a refused rebuild must leave the old tables
                        self._create(db, writer, cut)
                    if not self._set(db, state=state, next_position=position, digest=digest.hex(),
                                     last_contact=sortable_time(time.time_ns())):
                        raise MirrorError("another mirror has taken over this database",
                                          "run one mirror per database")
                    for entry in entries:
                        writer.write(entry)
                if cut is not None or writer.has_erased:
                    with self._writing:
                        db.purge()
                cut, writer.has_erased = None, False
        return position
