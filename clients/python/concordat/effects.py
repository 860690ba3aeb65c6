"""Effects with named fields (docs/reference/clients.md)."""
from __future__ import annotations

from typing import Any

from .schema import Schema, Schemas
from .wire import Message

# The parts after the kind. "from", "to" and "table" each take a name and its keys.
PARTS = {
    "transfer": ("clause", "line", "from", "to", "amount"),
    "issue": ("clause", "line", "to", "amount"),
    "retire": ("clause", "line", "from", "amount"),
    "emit": ("clause", "line", "name", "fields"),
    "schedule": ("clause", "line", "event", "args", "at", "legal"),
    "put": ("line", "table", "fields"),
    "del": ("line", "table"),
}


class Versions:
    """The schemas of the contract versions that one watch has met."""

    def __init__(self, schemas: Schemas) -> None:
        self._schemas = schemas
        self._known: dict[tuple[str, int], Schema] = {}
        self._key_names: dict[tuple[str, int], dict[str, list[str]]] = {}

    def schema(self, contract: str, version: int) -> Schema:
        if (contract, version) not in self._known:
            self._known[contract, version] = self._schemas.version(contract, version)
        return self._known[contract, version]

    def named(self, entry: Message, effects: list[Any]) -> list[dict[str, Any]]:
        if entry.contract == "ledger" or not effects:
            return [{"kind": "governance", "name": e[0], "values": e[1:]} for e in effects]
        which = entry.contract, entry.contract_version
        if which not in self._key_names:
            reply = self.schema(*which).reply
            self._key_names[which] = {holder.name: [key.name for key in holder.keys]
                                      for holder in (*reply.tables, *reply.families)}
        names = self._key_names[which]
        return [name_effect(effect, names) for effect in effects]


def name_effect(effect: list[Any], key_names: dict[str, list[str]]) -> dict[str, Any]:
    values = iter(effect)
    named = {"kind": next(values)}
    for part in PARTS[named["kind"]]:
        named[part] = value = next(values)
        if part in ("from", "to"):
            named[part] = {"family": value, "keys": dict(zip(key_names[value], next(values)))}
        elif part == "table":
            named["keys"] = dict(zip(key_names[value], next(values)))
    return named
