"""Looks into the files of nodes, backups, mirrors and directories."""
import subprocess
from pathlib import Path

import file_search


def output(*words):
    return subprocess.run(words, capture_output=True, check=True).stdout


def size_of(folder):
    """Hard links count once, and blocks that are only reserved do not."""
    files = {path.stat().st_ino: path.stat() for path in folder.rglob("*") if path.is_file()}
    return sum(min(file.st_size, file.st_blocks * 512) for file in files.values())


def entries(data):
    """The number of live keys in each column family of a node's state."""
    [state] = (path.parent for path in data.glob("state*/CURRENT"))
    listed = output("ldb", f"--db={state}", "list_column_families").decode()
    families = listed[listed.index("{") + 1:listed.index("}")].split(", ")
    return {family: output("ldb", f"--db={state}", f"--column_family={family}", "scan", "--hex",
                           "--no_value", "--ignore_unknown_options").count(b"\n")
            for family in families}


def contents(path):
    """Tables and packs are decoded, with their keys and their superseded entries."""
    yield path.name.encode()
    yield from file_search.contents(str(path))
    if path.suffix == ".sst":
        for line in output("sst_dump", f"--file={path}", "--command=scan",
                           "--output_hex").splitlines():
            if line.startswith(b"'"):
                yield bytes.fromhex(line.split(b"'")[1].decode())


def holders(folders, marks):
    """The files that have any of these byte strings."""
    return sorted(str(path) for folder in folders for path in Path(folder).rglob("*")
                  if path.is_file() and any(mark in part for part in contents(path)
                                            for mark in marks))
