"""The ledger's records in order: none is lost and none comes twice, whichever nodes fail."""
from __future__ import annotations

import os
import re
import threading
import time
from collections.abc import Generator
from typing import Any

from .answers import Entry, entry_of
from .errors import BadArgument, ProfileError
from .files import read_json, write_json
from .link import Failure, Link
from .nodes import Nodes, Tries, check_revision, check_sight
from .wire import METHODS, Message

WATCH = METHODS["Ledger/Watch"]


class Cursor:
    """How far the records are handled; in a file, if there is one."""

    def __init__(self, ledger_id: bytes, position: int, path: str | None) -> None:
        self.position, self.digest = position, b""  # of the record before, if that was seen
        self._ledger_id, self._path = ledger_id.hex(), path
        if path and os.path.exists(path):
            self._read(path)
        self._write()  # a file that cannot be written is found before anything is handled

    def _read(self, path: str) -> None:
        remedy = "name the file that a watch of this ledger wrote, or remove it to begin anew"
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
        self.position, self.digest = position, bytes.fromhex(digest)

    def _write(self) -> None:
        try:
            if self._path:
                write_json(self._path, {"ledger_id": self._ledger_id, "digest": self.digest.hex(),
                                        "next_position": self.position})
        except OSError as error:
            raise BadArgument("checkpoint", f"{self._path}: {error.strerror}",
                              "name a file in a folder that can be written") from None

    def move(self, position: int, digest: bytes) -> None:
        if position > self.position:
            self.position, self.digest = position, digest
            self._write()


class Watch:
    """An iterator of entries. One counts as handled when the next is asked for.

    Unavailable: no node has served it for the Ledger's timeout. After that, or Ctrl-C, it can be
    iterated again.
    """

    def __init__(self, nodes: Nodes, request: Message, cursor: Cursor, end: int | None) -> None:
        self._reader = Reader(nodes, request, cursor, end)
        self._entries = self._reader.entries()

    @property
    def next_position(self) -> int:
        """All below it are handled."""
        return self._reader.cursor.position

    def __iter__(self) -> Watch:
        return self

    def __next__(self) -> Entry:
        try:
            return next(self._entries)
        except StopIteration:
            raise
        except BaseException:  # a generator that has raised would feign the end of the records
            self._entries = self._reader.entries()
            raise

    def close(self) -> None:
        """Ends the iteration; from any thread."""
        self._reader.stop.set()
        if call := self._reader.call:
            call.cancel()

    def __enter__(self) -> Watch:
        return self

    def __exit__(self, *_: object) -> None:
        self.close()


class Reader:
    """Apart from Watch, so that one which is dropped ends its call at once."""

    def __init__(self, nodes: Nodes, request: Message, cursor: Cursor, end: int | None) -> None:
        self.nodes, self.request = nodes, request
        self.cursor, self.end = cursor, end  # end: None for ever
        self.stop = threading.Event()
        self.call: Any = None
        self.heard = False

    def entries(self) -> Generator[Entry, None, None]:
        tries = Tries(self.nodes, self.nodes.timeout, self.stop)
        while not self.stop.is_set():
            node, link, well_at, self.heard = tries.next(), None, 0.0, False
            try:
                link = self.nodes.link(node, tries.deadline)
                well_at = link.well_at
                yield from self._stream(link, tries.deadline)
                if self.end is not None and self.cursor.position >= self.end:
                    return
                raise Failure("it is behind the other nodes", "CATCHING_UP")
            except Failure as failure:
                if self.stop.is_set():
                    return
                if self.heard or (link and link.well_at > well_at):
                    tries = Tries(self.nodes, self.nodes.timeout, self.stop)
                    self.stop.wait(0.05)
                tries.failed(node, failure)

    def _stream(self, link: Link, deadline: float) -> Generator[Entry, None, None]:
        cursor, request = self.cursor, self.request
        request.from_position, request.digest = cursor.position, cursor.digest
        check_sight(link, request, deadline)
        self.call = link.stream(WATCH, request, deadline)
        try:
            while not self.stop.is_set() and (reply := link.receive(self.call)) is not None:
                check_revision(link.node, request, reply)
                check_sight(link, request, time.monotonic() + self.nodes.timeout)
                self.heard = True
                for entry in map(entry_of, reply.entries):
                    yield entry
                    cursor.move(entry.position + 1, entry.digest)
                    if self.stop.is_set():
                        return
                cursor.move(reply.next_position, b"")
        finally:
            self.call.cancel()
