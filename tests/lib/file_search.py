"""Searches a node's files for a text, also inside compressed frames."""
import ctypes
import os
import re
import subprocess

import backups

ZSTD_FRAME = re.escape(bytes.fromhex("28b52ffd"))
ZSTD, LZ4 = ctypes.CDLL("libzstd.so.1"), ctypes.CDLL("liblz4.so.1")
ROOM = ctypes.create_string_buffer(1 << 22)
# From storage/kv_pack.h and docs/reference/formats/log.md.
PACK_LZ4, PACK_FOLDED = 2, 0x80
SEGMENT_HEADER, RECORD_HEADER, GROUP, COMPRESSED = 64, 25, 0x80, 0x81


def unpacked(value):
    """A value, and what the frames of Zstandard in it hold."""
    yield value
    for found in re.finditer(ZSTD_FRAME, value):
        frame = value[found.start():found.start() + len(ROOM)]
        if (length := ZSTD.ZSTD_findFrameCompressedSize(frame, len(frame))) > 0:
            size = ZSTD.ZSTD_decompress(ROOM, len(ROOM), frame, length)
            yield ctypes.string_at(ROOM, max(size, 0))


def lz4_block(block):
    """Empty if it is none."""
    size = LZ4.LZ4_decompress_safe(block, ROOM, len(block), len(ROOM))
    return ctypes.string_at(ROOM, max(size, 0))


def compressed_entries(segment):
    """Of a segment of the Raft log, decompressed."""
    at = SEGMENT_HEADER
    while segment[at + RECORD_HEADER - 1:at + RECORD_HEADER] == bytes([GROUP]):
        length = int.from_bytes(segment[at + RECORD_HEADER:at + RECORD_HEADER + 4], "big")
        at += RECORD_HEADER + 16
        end = min(at + length, len(segment))
        while at + RECORD_HEADER <= end:
            data = at + RECORD_HEADER
            at = data + int.from_bytes(segment[at:at + 4], "big")
            if segment[data - 1] == COMPRESSED:
                yield lz4_block(segment[data + 5:at])
        at = end + -end % 8


def table_entries(path):
    """The keys and values of a RocksDB table, also superseded ones."""
    dump = subprocess.run(["sst_dump", f"--file={path}", "--command=scan", "--output_hex"],
                          capture_output=True, text=True, check=True).stdout
    for key, value in re.findall(r"^'([0-9A-F]*)'.*=> ([0-9A-F]*)$", dump, re.M):
        yield bytes.fromhex(key), bytes.fromhex(value)


def contents(path, keys=False):
    with open(path, "rb") as f:
        data = f.read()
    yield data
    if data.startswith(b"CCLOGSEG"):
        yield from compressed_entries(data)
    for key, value in table_entries(path) if path.endswith(".sst") else ():
        yield from unpacked(value)
        if value and value[0] & ~PACK_FOLDED == PACK_LZ4:
            sizes = 1 if value[0] & PACK_FOLDED else int.from_bytes(value[1:3], "big")
            yield lz4_block(value[3 + 4 * sizes:])
        if keys:
            yield key


def holders(folder, *texts):
    """The files below a folder that have any of the texts."""
    paths = backups.files_of(folder)
    assert paths, f"{folder} is empty"
    return sorted(os.path.relpath(path, folder) for path in paths
                  if any(text.encode() in part for part in contents(path) for text in texts))
