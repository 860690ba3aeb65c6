"""The ledger's records in order: none is lost and none comes twice, whichever nodes fail."""
from __future__ import annotations

import asyncio
import concurrent.futures
import contextlib
import hashlib
import os
import re
import threading
import time
from collections.abc import Generator
from typing import Any

from .answers import Entry, entry_of
from .chunks import Chunks
from .effects import Versions
from .errors import BadArgument, ConcordatError, ProfileError, Refused
from .files import read_json, write_json
from .link import Failure, Link
from .nodes import Nodes, Tries, check_sight
from .values import shown
from .wire import METHODS, Message

WATCH = METHODS["Ledger/Watch"]


def filter_hash(request: Message) -> str:
    """The same in all libraries (docs/how-to/use/watch-the-ledger.md)."""
    lists = {"contract": [request.contract, *request.contracts], "action": request.actions,
             "end": request.ends, "account": request.accounts, "party": request.parties}
    lines = {f"{kind} {item}\n".encode() for kind, items in lists.items() for item in items if item}
    return hashlib.sha256(b"".join(sorted(lines))).hexdigest()


def to_digest(given: object, position: int) -> bytes:
    digest = b"" if given is None else given
    if not isinstance(digest, (bytes, bytearray, memoryview)) or len(bytes(digest)) not in (0, 32):
        raise BadArgument("digest", f"32 bytes expected, not {shown(given)}", "give entry.digest")
    if digest and position == 0:
        raise BadArgument("digest", "no record comes before position 0",
                          "give from_position=entry.position + 1 with it")
    return bytes(digest)


class Cursor:
    """How far the records are handled; in a file, if there is one."""

    def __init__(self, ledger_id: bytes, filter_: str, position: int, digest: bytes,
                 path: str | None, every: int) -> None:
        self._every, self._unsaved = every, 0
        self._lock = threading.RLock()  # close() saves, from any thread or a signal handler
        self.position, self.digest = position, digest  # of the record before, if that is known
        self._ledger_id, self._filter, self._path = ledger_id.hex(), filter_, path
        if path and os.path.exists(path):
            self._read(path)
        self._write()  # a file that cannot be written is found before anything is handled

    def _read(self, path: str) -> None:
        remedy = "name the file that a watch of this ledger wrote, or remove it to start over"
        try:
            found = read_json(path, remedy)
        except ProfileError as error:
            raise BadArgument("checkpoint", error.text, remedy) from None
        position, digest = found.get("next_position"), found.get("digest")
        if not (type(position) is int and 0 <= position < 2**63 and isinstance(digest, str)
                and re.fullmatch(r"([0-9a-f]{64})?", digest)):
            raise BadArgument("checkpoint", f"{path} is no checkpoint", remedy)
        if found.get("ledger_id") != self._ledger_id:
            raise BadArgument("checkpoint", f"{path} is of another ledger", remedy)
        if found.get("filter", self._filter) != self._filter:
            raise BadArgument("checkpoint", f"{path} was written by a watch with another filter",
                              "give each filter its own checkpoint, and start a new one at "
                              f"position {position} to go on from there")
        self.position, self.digest = position, bytes.fromhex(digest)

    def _write(self) -> None:
        try:
            if self._path:
                write_json(self._path, {"ledger_id": self._ledger_id, "digest": self.digest.hex(),
                                        "next_position": self.position, "filter": self._filter})
        except OSError as error:
            raise BadArgument("checkpoint", f"{self._path}: {error.strerror}",
                              "name a file in a folder that can be written") from None

    def move(self, position: int, digest: bytes) -> None:
        if position > self.position or (position == self.position and digest and not self.digest):
            with self._lock:
                self.position, self.digest = position, digest
                self._unsaved += 1
            if self._unsaved >= self._every:
                self.save()

    def save(self) -> None:
        with self._lock:
            if self._unsaved:
                self._write()
                self._unsaved = 0


class Watch:
    """An iterator of entries. One counts as handled when the next is asked for.

    Unavailable: no node has served it for the Ledger's timeout. After that, or Ctrl-C, it can be
    iterated again. It also serves `async for`, and cancellation then closes it.
    """

    def __init__(self, reader: Reader) -> None:
        self._reader, self._cancelled = reader, False
        self._entries = self._reader.entries()

    @property
    def next_position(self) -> int:
        """All below it are handled."""
        return self._reader.cursor.position

    @property
    def digest(self) -> bytes:
        """To resume at next_position with; empty if it is not known."""
        return self._reader.cursor.digest

    @property
    def sifted(self) -> bool | None:
        """Whether read rights may have hidden records or effects. None until a node has said."""
        return self._reader.sifted

    def __iter__(self) -> Watch:
        return self

    def __next__(self) -> Entry:
        if self._cancelled:  # going on would mark an entry as handled that nobody has received
            raise ConcordatError("the watch was cancelled",
                                 "open another one at its next_position and digest")
        try:
            return next(self._entries)
        except StopIteration:
            raise
        except BaseException:  # a generator that has raised would feign the end of the records
            self._entries = self._reader.entries()
            raise

    def __aiter__(self) -> Watch:
        return self

    async def __anext__(self) -> Entry:
        result: concurrent.futures.Future[Entry] = concurrent.futures.Future()
        result.set_running_or_notify_cancel()

        def wait() -> None:
            try:
                result.set_result(next(self))
            except StopIteration:
                result.set_exception(StopAsyncIteration())
            except Exception as error:
                result.set_exception(error)

        # Idle watches would exhaust the loop's executor, and asyncio.run waits for its threads.
        threading.Thread(target=wait, name="concordat", daemon=True).start()
        try:
            return await asyncio.wrap_future(result)
        except asyncio.CancelledError:
            self._cancelled = True
            self.close()
            raise

    def close(self) -> None:
        """Ends the iteration; from any thread."""
        self._reader.stop.set()
        if call := self._reader.call:
            call.cancel()
        self._reader.cursor.save()

    def __enter__(self) -> Watch:
        return self

    def __exit__(self, *_: object) -> None:
        self.close()


class Reader:
    """Apart from Watch, so that one which is dropped ends its call at once."""

    def __init__(self, nodes: Nodes, versions: Versions, request: Message, cursor: Cursor,
                 end: int | None) -> None:
        self.nodes, self.versions, self.request = nodes, versions, request
        self.cursor, self.end = cursor, end  # end: None keeps following
        self.stop = threading.Event()
        self.call: Any = None
        self.link: Link | None = None  # of that call
        self.heard = False
        self.start = cursor.position
        self.sifted: bool | None = None

    def entry(self, message: Message) -> Entry:
        return entry_of(message, self.versions.named)

    def entries(self) -> Generator[Entry, None, None]:
        with contextlib.closing(self.replies()) as replies:
            for reply in replies:
                for entry in map(self.entry, reply.entries):
                    yield entry
                    self.cursor.move(entry.position + 1, entry.digest)
                    if self.stop.is_set():
                        self.cursor.save()
                        return
                self.cursor.move(reply.next_position, reply.digest)
                if not reply.entries or reply.next_position >= reply.size:
                    self.cursor.save()
        self.cursor.save()

    def replies(self) -> Generator[Message, None, None]:
        """The caller moves the cursor past each."""
        tries = Tries(self.nodes, self.nodes.timeout, self.stop)
        while not self.stop.is_set():
            node, link, well_at, self.heard = tries.next(), None, 0.0, False
            try:
                link = self.nodes.link(node, tries.deadline)
                well_at = link.well_at
                yield from self._stream(link, tries.deadline)
                if self.end is not None and self.cursor.position >= self.end:
                    self._check_start(self.end)
                    return
                raise Failure("it is behind the other nodes", "CATCHING_UP")
            except Failure as failure:
                self.cursor.save()
                if self.stop.is_set():
                    return
                if self.heard or (link and link.well_at > well_at):
                    tries = Tries(self.nodes, self.nodes.timeout, self.stop)
                    self.stop.wait(0.05)
                tries.failed(node, failure)

    def _check_start(self, size: int) -> None:
        """Nodes below revision 2 accept a position beyond the end."""
        if self.cursor.position == self.start > size:
            raise Refused("BAD_REQUEST", f"from_position: {self.start} is beyond the end of the "
                          f"ledger, which has {size} records", "watch from an earlier position")

    def _stream(self, link: Link, deadline: float) -> Generator[Message, None, None]:
        cursor, request, chunks = self.cursor, self.request, Chunks()
        request.from_position, request.digest = cursor.position, cursor.digest
        check_sight(link, request, deadline)
        self.call, self.link = link.stream(WATCH, request, deadline), link
        try:
            while not self.stop.is_set() and (reply := link.receive(self.call)) is not None:
                check_sight(link, request, time.monotonic() + self.nodes.timeout)
                chunks.complete(reply)
                self.heard = True
                self.sifted = self.sifted or reply.sifted
                yield reply
        finally:
            self.call.cancel()
