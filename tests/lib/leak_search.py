"""Searches files, process memory and traffic for names, however they are encoded or compressed."""
import base64
import contextlib
import ctypes
import mmap
import os
import re
import socket
import threading
import zlib
from collections.abc import Collection, Iterable, Iterator
from pathlib import Path

import file_search

GZIP = re.escape(bytes.fromhex("1f8b08"))
PEM = rb"-----BEGIN [A-Z ]+-----[\w+/=\n]+"
# Nothing here looks into these, so a search that meets one must not report "not found".
OPAQUE = (b"%PDF", b"PK\x03\x04")
PR_SET_CHILD_SUBREAPER = 36
PRESENT_OR_SWAPPED = 3 << 62  # of an entry in /proc/PID/pagemap
MIN_NAME_BYTES = 8  # shorter ones occur by chance in a gigabyte of base64


def spellings(name: str) -> set[bytes]:
    """Plain, in hexadecimal, and inside a longer text in either base64 at each alignment."""
    plain = name.encode()
    assert len(plain) >= MIN_NAME_BYTES and re.fullmatch(rb"[\w.-]+", plain), \
        f"{name} is too short, or has characters that JSON or a URL would escape"
    found = {plain, plain.hex().encode(), plain.hex().upper().encode()}
    for encode in (base64.b64encode, base64.urlsafe_b64encode):
        for offset in range(3):  # only the digits that no neighbouring byte affects
            first, end = -(-8 * offset // 6), 8 * (offset + len(plain)) // 6
            found.add(encode(bytes(offset) + plain)[first:end])
    return found


def without_empty_pages(data: bytes) -> bytes:
    pages = (data[at:at + mmap.PAGESIZE] for at in range(0, len(data), mmap.PAGESIZE))
    empty = bytes(mmap.PAGESIZE)
    return b"".join(page for page in pages if page != empty)


def decompressed(data: bytes) -> Iterator[bytes]:
    """The data, what Zstandard and gzip frames anywhere in it hold, and PEM without line breaks."""
    yield from file_search.unpacked(data)
    yield from (block.replace(b"\n", b"") for block in re.findall(PEM, data))
    for frame in re.finditer(GZIP, data):
        with contextlib.suppress(zlib.error):
            yield zlib.decompressobj(wbits=31).decompress(memoryview(data)[frame.start():])


def names_in(parts: Iterable[bytes], names: Collection[str]) -> set[str]:
    data = b"\0".join(without_empty_pages(plain) for part in parts for plain in decompressed(part))
    assert data, "there is nothing to search"
    return {name for name in names if any(spelling in data for spelling in spellings(name))}


def files(paths: Iterable[Path], allow_opaque: bool = False) -> Iterator[bytes]:
    """The names and decoded contents of these files."""
    for path in paths:
        yield str(path).encode()
        for part in file_search.contents(str(path), keys=True) if path.is_file() else ():
            assert allow_opaque or not part.startswith(OPAQUE), f"{path} cannot be searched"
            yield part


def adopt_daemons() -> None:
    """Processes that this one starts stay its descendants, as Yama requires of memory()."""
    assert ctypes.CDLL(None).prctl(PR_SET_CHILD_SUBREAPER, 1, 0, 0, 0) == 0


def memory(pid: int) -> Iterator[bytes]:
    """All that a process of the test's own lab has written: heap, stacks and data."""
    page = mmap.PAGESIZE
    with open(f"/proc/{pid}/mem", "rb", buffering=0) as mem, \
            open(f"/proc/{pid}/pagemap", "rb", buffering=0) as pagemap:
        for line in Path(f"/proc/{pid}/maps").read_text(encoding="utf-8").splitlines():
            span, permissions = line.split()[:2]
            start, end = (int(address, 16) // page for address in span.split("-"))
            if not permissions.startswith("rw"):
                continue
            entries = memoryview(os.pread(pagemap.fileno(), 8 * (end - start), 8 * start)).cast("Q")
            used = bytes(entry & PRESENT_OR_SWAPPED != 0 for entry in entries)
            for run in re.finditer(b"\x01+", used):
                with contextlib.suppress(OSError):  # unmapped since
                    yield os.pread(mem.fileno(), page * len(run[0]), page * (start + run.start()))


class Tap:
    """Relays a port on loopback to another, and keeps each direction of each connection."""

    def __init__(self, port: int, target: int) -> None:
        self._streams: list[bytearray] = []
        self._target = target
        self._listener = socket.create_server(("127.0.0.1", port))
        threading.Thread(target=self._accept, daemon=True).start()

    def traffic(self) -> list[bytes]:
        return [bytes(stream) for stream in self._streams]

    def _accept(self) -> None:
        while True:
            client, _ = self._listener.accept()
            threading.Thread(target=self._relay, args=(client,), daemon=True).start()

    def _relay(self, client: socket.socket) -> None:
        with client, contextlib.suppress(OSError), \
                socket.create_connection(("127.0.0.1", self._target)) as server:
            replies = threading.Thread(target=self._copy, args=(server, client), daemon=True)
            replies.start()
            self._copy(client, server)
            replies.join()

    def _copy(self, source: socket.socket, sink: socket.socket) -> None:
        self._streams.append(stream := bytearray())
        with contextlib.suppress(OSError):
            while data := source.recv(1 << 16):
                stream += data
                sink.sendall(data)
        with contextlib.suppress(OSError):
            sink.shutdown(socket.SHUT_WR)
