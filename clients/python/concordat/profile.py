"""Whom to ask and who one is: the command's own profile (clients/core/profile.h)."""
from __future__ import annotations

import contextlib
import os
import re
from collections.abc import Mapping
from dataclasses import dataclass
from typing import Any

from .errors import ProfileError
from .files import read_json, write_json

MEMBERS = ("origin", "ledger_id", "nodes", "ca", "cert", "key", "person", "auditor", "parties",
           "governance", "officers", "invitation_days")
NODES_MAX = 16
ADDRESS = re.compile(r"(?:\[([0-9A-Za-z:.%]+)\]|([^\s:/\[\]]+)):([0-9]{1,5})")
REMEDY = "use the profile that your institution wrote for the command `concordat`"


@dataclass(frozen=True)
class Node:
    name: str  # "ville", or with its institution before a slash
    address: str

    @property
    def host_and_port(self) -> tuple[str, int] | None:
        parts = ADDRESS.fullmatch(self.address)
        return (parts[1] or parts[2], int(parts[3])) if parts and int(parts[3]) < 65536 else None


class Profile:
    """Paths are relative to the profile's folder; in a profile given as content, to the current."""

    def __init__(self, source: str | os.PathLike[str] | Mapping[str, Any] | None) -> None:
        if source is None:
            source = (os.environ.get("CONCORDAT_PROFILE")
                      or os.path.expanduser("~/.config/concordat/profile.json"))
        self.path: str | None = None
        if isinstance(source, Mapping):
            content = source
        else:
            self.path = os.path.abspath(source)
            content = read_json(self.path, REMEDY)
        self.name = self.path or "profile"
        self._folder = os.path.dirname(self.path) if self.path else os.getcwd()
        for member in content:
            if member not in MEMBERS:
                raise self._error(member, "unknown key: misspelt, or written by a newer release; "
                                          f"known: {', '.join(MEMBERS)}")
        self.origin = self._text("origin", content.get("origin"))
        if not re.fullmatch(r"[0-9a-fA-F]{64}", self._text("ledger_id", content.get("ledger_id"))):
            raise self._error("ledger_id", "64 hexadecimal digits are expected")
        self.ledger_id = bytes.fromhex(content["ledger_id"])
        self.nodes = self.read_nodes(content.get("nodes"))
        self.cas = [self._file("ca[]", ca) for ca in self._list("ca", content.get("ca"), 32)]
        self.keys = {**self._keys(content, "parties", ""),
                     **self._keys(content, "governance", "ledger."),
                     **self._keys(content, "officers", "ledger.")}
        self.role = next((role for role in ("person", "auditor") if role in content), "")
        self.party = self._text(self.role, content[self.role]) if self.role else ""
        if self.role and sum(m in content for m in ("person", "auditor", "cert", "key")) > 1:
            raise self._error(self.role, "one of person, auditor, or cert with key is expected")
        self.cert, self.key = ("" if self.role else self._file(m, content.get(m))
                               for m in ("cert", "key"))

    def _error(self, member: str, text: str) -> ProfileError:
        return ProfileError(f"{self.name}: {member}: {text}", REMEDY)

    def _text(self, member: str, value: object) -> str:
        if not isinstance(value, str) or not value:
            raise self._error(member, "is missing" if value is None else "a text is expected")
        return value

    def _file(self, member: str, value: object) -> str:
        path = os.fspath(value) if isinstance(value, os.PathLike) else value
        return os.path.join(self._folder, self._text(member, path))

    def _list(self, member: str, value: object, most: int) -> list[Any]:
        if not isinstance(value, (list, tuple)) or not 1 <= len(value) <= most:
            raise self._error(member, f"a list of 1 to {most} is expected")
        return list(value)

    def _keys(self, content: Mapping[str, Any], member: str, prefix: str) -> dict[str, str]:
        files = content.get(member, {})
        if not isinstance(files, Mapping):
            raise self._error(member, "an object {name: key file} is expected")
        return {f"{prefix}{name}": self._file(member, path) for name, path in files.items()}

    def read_nodes(self, value: object) -> list[Node]:
        nodes = []
        for item in self._list("nodes", value, NODES_MAX):
            item = item if isinstance(item, Mapping) else {}
            node = Node(self._text("nodes[].name", item.get("name")),
                        self._text("nodes[].address", item.get("address")))
            if node.host_and_port is None:
                raise self._error("nodes[].address", f"{node.address!r} is not HOST:PORT")
            nodes.append(node)
        return list(dict.fromkeys(nodes))

    def recall(self, ending: str) -> dict[str, Any]:
        """What the ledger told earlier, from the file beside the profile; else nothing."""
        with contextlib.suppress(ProfileError):
            found = read_json(f"{self.path}.{ending}", "") if self.path else {}
            if found.get("ledger_id") == self.ledger_id.hex() and type(found.get("height")) is int:
                return found
        return {}

    def remember(self, ending: str, content: dict[str, Any]) -> None:
        """What cannot be written is learned again by the next process."""
        if self.path:
            with contextlib.suppress(OSError):
                write_json(f"{self.path}.{ending}", {"ledger_id": self.ledger_id.hex(), **content})
