"""Finds out which institution holds which data, by searching its files in several labs."""
import json
import tempfile
from collections.abc import Iterator, Sequence
from pathlib import Path
from typing import Any

from apps.common.demo import execute

INSTITUTIONS = {"ville": "city", "energie": "supplier", "social": "social services"}


def folders_of(institution: str, labs: Sequence[Path]) -> list[Path]:
    """Its own in every lab, whether it hosts that ledger or not, and those of its nodes."""
    folders = {lab / institution for lab in labs}
    for lab in labs:
        nodes = json.loads((lab / "lab.json").read_text(encoding="utf-8"))["nodes"]
        folders |= {lab / name for name in nodes if nodes[name]["institution"] == institution}
    return sorted(folders)


def export_node(cli: Path, folder: Path, to: Path) -> None:
    """Writes `backup` and `export`, as the operator of the node in this folder can."""
    profile = f"--profile={folder / 'profile.json'}"
    execute(cli, "backup", "new", to / "backup", "--config", folder / "node.yaml", profile)
    execute(cli, "ledger", "export", to / "export", to / "backup", profile)


def contents(folder: Path) -> Iterator[bytes]:
    for path in folder.rglob("*"):
        try:
            yield path.read_bytes() if path.is_file() else b""
        except FileNotFoundError:  # a running node has replaced it
            continue


def readable(cli: Path, folder: Path) -> Iterator[bytes]:
    """A node compresses what it stores, so an export of its ledger is searched as well."""
    yield from contents(folder)
    if (folder / "data").exists():
        with tempfile.TemporaryDirectory(dir=folder.parent) as scratch:
            export_node(cli, folder, Path(scratch))
            yield from contents(Path(scratch, "export"))


def search(cli: Path, labs: Sequence[Path], texts: dict[str, str]) -> dict[str, dict[str, Any]]:
    """For each description, its `text` and the institutions that are its `holders`."""
    found: dict[str, set[str]] = {institution: set() for institution in INSTITUTIONS}
    for institution in INSTITUTIONS:
        for folder in folders_of(institution, labs):
            for data in readable(cli, folder):
                data = data.rstrip(b"\0")  # log segments are preallocated
                found[institution] |= {text for text in texts.values() if text.encode() in data}
    return {what: {"text": text, "holders": [name for name in found if text in found[name]]}
            for what, text in texts.items()}


def table(found: dict[str, dict[str, Any]]) -> list[str]:
    rows = [["", "searched for", *INSTITUTIONS.values()],
            *([what, entry["text"], *("holds it" if name in entry["holders"] else "-"
                                      for name in INSTITUTIONS)] for what, entry in found.items())]
    widths = [max(map(len, column)) for column in zip(*rows)]
    return ["Who holds what, by a search of each institution's files and of its nodes' exports:",
            "", *(f"  {'  '.join(map(str.ljust, row, widths))}".rstrip() for row in rows)]
