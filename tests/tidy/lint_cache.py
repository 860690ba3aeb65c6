"""Remembers the files in which lint found nothing, so that a later run can skip them.

A file is known by a hash of all that decides its findings: its text, the checks, and the installed
packages, which hold the tools and the system headers. For clang-tidy, its compile command and the
project's headers that it includes count too. A finding is never stored.
"""
import hashlib
import os
import re
from pathlib import Path

HERE = Path(__file__).resolve().parent
COMMON_INPUTS = [HERE / "../../.clang-format", HERE / "../../.clang-tidy", HERE / "lint.py",
                 Path("/var/lib/dpkg/status")]
INCLUDE = re.compile(rb'^\s*#\s*include\s*["<](.+?)[">]', re.M)

Entry = dict[str, str]  # of compile_commands.json


class CleanFiles:
    def __init__(self, root: str) -> None:
        self.root = root
        cache = os.environ.get("XDG_CACHE_HOME") or Path.home() / ".cache"
        self.folder = Path(cache, "concordat", "lint")
        self.common = hashlib.sha256(b"".join(path.read_bytes() for path in COMMON_INPUTS)).digest()
        self.scanned: dict[str, tuple[bytes, list[str]]] = {}

    def add(self, marker: Path) -> None:
        self.folder.mkdir(parents=True, exist_ok=True)
        marker.touch()

    def marker(self, command: str, paths: list[str]) -> Path:
        """The file that exists once the command has found nothing in these files."""
        command = command.replace(self.root, "")  # so that all clones share the cache
        digest = hashlib.sha256(self.common + command.encode())
        for path in paths:
            digest.update(self.scan(os.path.join(self.root, path))[0])
        return self.folder / digest.hexdigest()

    def inputs(self, entry: Entry) -> list[str]:
        """The source file and its headers, in the order in which they are found."""
        folders = [os.path.join(entry["directory"], folder)
                   for folder in re.findall(r" -I(\S+)", entry["command"])]
        paths = [entry["file"]]
        for path in paths:
            for name in self.scan(path)[1]:
                header = find_header(name, [os.path.dirname(path), *folders])
                if header and header not in paths:
                    paths.append(header)
        return paths

    def scan(self, path: str) -> tuple[bytes, list[str]]:
        """The hash of a file and the names that it includes. It is read once, before the tools
        run, so an edit during the run is not taken for clean."""
        if path not in self.scanned:
            text = Path(path).read_bytes()
            names = [os.fsdecode(name) for name in INCLUDE.findall(text)]
            self.scanned[path] = hashlib.sha256(text).digest(), names
        return self.scanned[path]


def find_header(name: str, folders: list[str]) -> str | None:
    for folder in folders:
        path = os.path.normpath(os.path.join(folder, name))
        if os.path.isfile(path):
            return path
    return None
