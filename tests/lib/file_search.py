"""Searches a node's files for a text, also inside compressed frames."""
import ctypes
import os
import re
import subprocess

import backups

ZSTD_FRAME = re.escape(bytes.fromhex("28b52ffd"))
ZSTD, ROOM = ctypes.CDLL("libzstd.so.1"), ctypes.create_string_buffer(1 << 22)


def unpacked(value):
    """A value, and what the frames of Zstandard in it hold."""
    yield value
    for frame in re.finditer(ZSTD_FRAME, value):
        size = ZSTD.ZSTD_decompress(ROOM, len(ROOM), value[frame.start():],
                                    len(value) - frame.start())
        yield ctypes.string_at(ROOM, max(size, 0))


def contents(path):
    with open(path, "rb") as f:
        yield f.read()
    if path.endswith(".sst"):
        dump = subprocess.run(["sst_dump", f"--file={path}", "--command=scan", "--output_hex"],
                              capture_output=True, text=True, check=True).stdout
        for value in re.findall(r"=> ([0-9A-F]+)$", dump, re.M):
            yield from unpacked(bytes.fromhex(value))


def holders(folder, *texts):
    """The files below a folder that have any of the texts."""
    paths = backups.files_of(folder)
    assert paths, f"{folder} is empty"
    return sorted(os.path.relpath(path, folder) for path in paths
                  if any(text.encode() in part for part in contents(path) for text in texts))
