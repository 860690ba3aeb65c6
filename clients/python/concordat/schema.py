"""A contract's schema at work: values are checked, encoded and read by it."""
from __future__ import annotations

import difflib
import json
import re
import threading
import time
from collections.abc import Callable, Iterable, Mapping, Sequence
from typing import Any, TypeVar

from .errors import BadArgument, BadUnit, NotFound, UnknownContract
from .nodes import Nodes
from .values import (INT64, NS_PER_S, Amount, Duration, Time, day_of, duration_text, shown,
                     time_text, to_days, to_duration_ns, to_name, to_time_ns, to_utf8, told_amount)
from .wire import Message, put_bytes, put_sint, put_uint

# SchemaType.Kind
BOOL, INT, STRING, BYTES, DATE, TIMESTAMP, DURATION, PARTY, AMOUNT, LIST, RECORD = range(1, 12)
PARTY_NAME = re.compile(r"[a-z0-9._:-]{1,64}")
PLAIN_KEY = re.compile(r"[A-Za-z0-9_.:+-]+")
ARGS_BYTES_MAX = 256 << 10
DEPLOY_ARGS_BYTES_MAX = 640 << 10
FRESH_S = 60.0
T = TypeVar("T")


def keys_of(place: str, family: Message) -> dict[str, Any]:
    """Of "wallet[c01]", or of the JSON form that a place with unusual keys has."""
    if place.startswith("["):
        values = json.loads(place)[1:]
    else:
        texts = place.partition("[")[2].removesuffix("]").split(",") if family.keys else []
        values = [json.loads(text) if key.type.kind in (INT, BOOL) else text.strip()
                  for key, text in zip(family.keys, texts, strict=True)]
    return {key.name: value for key, value in zip(family.keys, values, strict=True)}


def nearest(name: object, names: Iterable[str]) -> str:
    """The end of a message about a name that is not among these."""
    names = list(names)
    close = difflib.get_close_matches(str(name)[:100], names, 1)
    if close:
        return f" (did you mean '{close[0]}'?)"
    return f" (there are: {', '.join(names) or 'none'})"


class Schema:
    """One version of a contract."""

    def __init__(self, reply: Message) -> None:
        self.reply, self.name, self.read_at = reply, reply.contract.name, time.monotonic()
        self.see = f"see `concordat contract schema {self.name}`"
        self._records = {r.name: r.fields for r in reply.records}
        self._measures = {m.name: m for m in reply.measures}

    def covers(self, day: int) -> bool:
        r = self.reply
        return self.name == "ledger" or bool(
            r.contract.effective_date <= day
            and (not r.HasField("until_date") or day < r.until_date))

    def ends_tonight(self) -> bool:
        r = self.reply
        return bool(r.HasField("until_date") and r.until_date <= r.today + 1)

    def find(self, what: str, name: object) -> Message:
        """An "event", a "table" or a "family"."""
        items = getattr(self.reply, "families" if what == "family" else f"{what}s")
        for item in items:
            if item.name == name:
                return item
        raise self.bad("", f"{self.name} has no {what} {shown(name)}"
                       + nearest(name, (item.name for item in items)))

    def bad(self, path: str, text: str) -> BadArgument:
        return BadArgument(path, text, self.see)

    def encode(self, event: Message, args: object) -> bytes:
        """The very bytes that the command makes (docs/reference/formats/rules.md)."""
        encoded = self._fields(event.arguments, args, "args")
        deploys = self.name == "ledger" and event.name in ("contract_deploy", "propose")
        limit = DEPLOY_ARGS_BYTES_MAX if deploys else ARGS_BYTES_MAX
        if len(encoded) > limit:
            raise BadArgument("args", f"larger than {limit} bytes", "split the event")
        return encoded

    def _fields(self, fields: Sequence[Message], given: object, path: str) -> bytes:
        if not isinstance(given, Mapping):
            raise self.bad(path, f"a dict expected, not {shown(given)}")
        names = [field.name for field in fields]
        strange = [name for name in given if name not in names]
        encoded = []
        for field in fields:
            if given.get(field.name) is not None:
                value = self._value(field.type, given[field.name], f"{path}.{field.name}")
                named = put_bytes(1, field.name.encode()) + put_bytes(2, value)
                encoded.append(put_bytes(1, named))
            elif not field.optional:
                hint = (f", and {shown(strange[0])} is not declared{nearest(strange[0], names)}"
                        if strange else "")
                raise self.bad(f"{path}.{field.name}", f"missing{hint}")
        if strange:
            raise self.bad(f"{path}.{strange[0]}", f"not declared{nearest(strange[0], names)}")
        return b"".join(encoded)

    def _value(self, type_: Message, value: object, path: str) -> bytes:
        kind = type_.kind
        if kind == AMOUNT:
            return put_bytes(8, self._amount(self._measures[type_.measure], value, path))
        if kind == LIST:
            return put_bytes(9, self._list(type_, value, path))
        if kind == RECORD:
            return put_bytes(10, self._fields(self._records[type_.record], value, path))
        plain = self.plain(type_, value, path)
        if isinstance(plain, bytes):
            return put_bytes(4 if kind == BYTES else 3, plain)
        if kind == TIMESTAMP:
            seconds, nanos = divmod(plain, NS_PER_S)
            return put_bytes(6, put_sint(1, seconds) + (put_uint(2, nanos) if nanos else b""))
        if kind == BOOL:
            return put_uint(1, plain)
        return put_sint({INT: 2, DATE: 5, DURATION: 7}[kind], plain)

    def plain(self, type_: Message, value: object, path: str) -> int | bytes:
        """A value without parts, in the form by which the ledger orders it."""
        try:
            return self._plain(type_, value, path)
        except BadArgument as error:
            if error.remedy == self.see:
                raise
            raise BadArgument(path, error.text.removeprefix(f"{path}: "),
                              f"{error.remedy}; {self.see}") from None

    def _plain(self, type_: Message, value: object, path: str) -> int | bytes:
        kind = type_.kind
        if kind in (BOOL, INT):
            if not isinstance(value, int) or isinstance(value, bool) != (kind == BOOL):
                raise self.bad(path, f"{'int' if kind == INT else 'bool'} expected, "
                                     f"not {shown(value)}")
            if int(value) not in INT64:
                raise self.bad(path, "out of range")
            return int(value)
        if convert := {DATE: to_days, TIMESTAMP: to_time_ns, DURATION: to_duration_ns}.get(kind):
            return convert(value, path)
        if kind == PARTY:
            if not isinstance(value, str) or not PARTY_NAME.fullmatch(value):
                raise self.bad(path, f"{shown(value)} is not a party name: "
                                     "1 to 64 of a-z 0-9 . _ : -")
            return value.encode()
        if kind == STRING:
            data = to_utf8(value, path)
            if type_.words and value not in type_.words:
                raise self.bad(path, f"not one of {', '.join(type_.words)}")
        elif kind != BYTES:
            raise BadArgument(path, "its type is of a newer release", "upgrade this library")
        elif isinstance(value, str) and re.fullmatch(r"(?:[0-9a-f]{2})*", value):
            data = bytes.fromhex(value)
        elif isinstance(value, (bytes, bytearray, memoryview)):
            data = bytes(value)
        else:
            raise self.bad(path, f"bytes or lower-case hex expected, not {shown(value)}")
        if len(data) > type_.max_bytes:
            raise self.bad(path, f"longer than {type_.max_bytes} bytes")
        if len(data) < type_.min_bytes:
            raise self.bad(path, f"shorter than {type_.min_bytes} bytes")
        return data

    def _amount(self, measure: Message, value: Any, path: str) -> bytes:
        try:
            amount = value if isinstance(value, Amount) else Amount(value)
        except BadArgument:
            raise BadArgument(path, f"{measure.name} expected, not {shown(value)}",
                              f'give an Amount, or a text like "12.5 {measure.name}", never a '
                              f"float; {self.see}") from None
        unit = next((u for u in measure.units if u.name == amount.unit), None)
        if unit is None:
            raise BadUnit(path, f"{measure.name} expected, not {amount}",
                          f"give it in {' or '.join(u.name for u in measure.units)}")
        quanta, rest = divmod(amount.count * unit.numerator * 10**measure.decimals,
                              10**amount.decimals * unit.denominator * measure.step)
        if rest:
            quantum = Amount(measure.step, measure.decimals, measure.name)
            raise self.bad(path, f"{amount} is finer than {measure.name} is measured ({quantum})")
        count, decimals = quanta * measure.step, measure.decimals
        while count not in INT64 and decimals > 0 and count % 10 == 0:
            count, decimals = count // 10, decimals - 1
        if quanta not in INT64 or count not in INT64:
            raise self.bad(path, "out of range")
        return put_sint(1, count) + put_uint(2, decimals) + put_bytes(3, measure.name.encode())

    def _list(self, type_: Message, items: object, path: str) -> bytes:
        if not isinstance(items, Sequence) or isinstance(items, (str, bytes, bytearray)):
            raise self.bad(path, f"list expected, not {shown(items)}")
        if len(items) > type_.max_items:
            raise self.bad(path, f"more than {type_.max_items} items")
        by = next((f for f in self._records.get(type_.item.record, ())
                   if f.name == type_.ascending_by), None)
        encoded: list[bytes] = []
        last: Any = None
        for index, item in enumerate(items):
            encoded.append(put_bytes(1, self._value(type_.item, item, f"{path}[{index}]")))
            if by is not None:
                key = self.plain(by.type, item[by.name], path)
                if index > 0 and last >= key:
                    raise self.bad(f"{path}[{index}]", f"not in ascending order of {by.name}")
                last = key
        return b"".join(encoded)

    def place(self, holder: Message, keys: Sequence[object], whole: bool) -> str:
        """The name of an account or of rows, in the form that every node reads if there is one."""
        names = [key.name for key in holder.keys]
        if len(keys) > len(names) or (whole and len(keys) < len(names)):
            raise self.bad("keys", f"{holder.name} has the keys [{', '.join(names)}], "
                                   f"and {len(keys)} are given")
        texts = [self._key_text(f.type, key, f"keys.{f.name}") for f, key in zip(holder.keys, keys)]
        if all(map(PLAIN_KEY.fullmatch, texts)):
            return f"{holder.name}[{','.join(texts)}]" if texts else str(holder.name)
        return json.dumps([holder.name, *texts], ensure_ascii=False, separators=(",", ":"))

    def conditions(self, table: Message, where: Mapping[str, object]) -> list[dict[str, object]]:
        """For RowsRequest.where."""
        if not isinstance(where, Mapping):
            raise self.bad("where", "a mapping from keys and fields to conditions is expected")
        types = {field.name: field.type for field in (*table.keys, *table.fields)}
        found: list[dict[str, object]] = []
        for name, wanted in where.items():
            if name not in types:
                raise self.bad(f"where.{name}", f"{table.name} has only {', '.join(types)}")
            type_ = types[name].item if types[name].kind == LIST else types[name]
            tests: Mapping[str, object] = {"present": False} if wanted is None else {"=": wanted}
            if isinstance(wanted, Mapping):
                tests = wanted
            for sign, value in tests.items():
                if sign == "present":
                    test = "TEST_PRESENT" if value else "TEST_ABSENT"
                    found.append({"field": name, "test": test})
                    continue
                if sign not in TESTS:
                    raise self.bad(f"where.{name}", f"{sign} is not among {', '.join(TESTS)}")
                values = value if sign == "=" and isinstance(value, (list, tuple, set)) else [value]
                found.append({"field": name, "test": TESTS[sign], "values": [
                    str(one) if type_.kind == AMOUNT
                    else self._key_text(type_, one, f"where.{name}") for one in values]})
        return found

    def _key_text(self, type_: Message, value: object, path: str) -> str:
        plain, kind = self.plain(type_, value, path), type_.kind
        if isinstance(plain, bytes):
            return plain.hex() if kind == BYTES else plain.decode()
        if kind == BOOL:
            return "true" if plain else "false"
        return (day_of(plain).isoformat() if kind == DATE else time_text(plain) if kind == TIMESTAMP
                else duration_text(plain) if kind == DURATION else str(plain))

    def row(self, table: Message, text: str) -> dict[str, Any]:
        """From its JSON: keys, then fields. Those of a version that came since stay as they are."""
        told = json.loads(text)
        keys = {key.name: value for key, value in zip(table.keys, told["key"])}
        return self._record(table.keys, keys) | self._record(table.fields, told["row"])

    def account_keys(self, family: Message, place: str) -> dict[str, Any]:
        return self._record(family.keys, keys_of(place, family))

    def _record(self, fields: Iterable[Message], told: dict[str, Any]) -> dict[str, Any]:
        types = {field.name: field.type for field in fields}
        return {name: self._decoded(types[name], value) if name in types else value
                for name, value in told.items()}

    def _decoded(self, type_: Message, value: Any) -> Any:
        if type_.kind == LIST:
            return [self._decoded(type_.item, item) for item in value]
        if type_.kind == RECORD:
            return self._record(self._records[type_.record], value)
        return READERS[type_.kind](value) if type_.kind in READERS else value


TESTS = {"=": "TEST_ONE_OF", ">=": "TEST_AT_LEAST", "<=": "TEST_AT_MOST", "<": "TEST_BELOW",
         ">": "TEST_ABOVE"}
READERS: dict[int, Callable[[str], object]] = {
    BYTES: bytes.fromhex,
    DATE: lambda text: day_of(to_days(text, "")),
    TIMESTAMP: lambda text: Time.from_ns(to_time_ns(text, "")),
    DURATION: lambda text: Duration.from_ns(to_duration_ns(text, "")),
    AMOUNT: told_amount,
}


class Schemas:
    """Those that were read in the last minute.

    They come from a node's own state, which needs no quorum. Before a caller is told of a mistake
    they are read again from the ledger as a whole: the contract may have a new version.
    """

    def __init__(self, nodes: Nodes) -> None:
        self._nodes = nodes
        self._lock = threading.Lock()
        self._kept: dict[tuple[str, int | None, int], Schema] = {}

    def use(self, work: Callable[[Lookup], T]) -> T:
        try:
            return work(Lookup(self, None))
        except (BadArgument, UnknownContract):
            pass
        return work(Lookup(self, time.monotonic()))

    def get(self, contract: str, day: int | None, version: int, since: float | None) -> Schema:
        key = to_name(contract, "contract"), day, version
        oldest = time.monotonic() - FRESH_S
        found = self._kept.get(key)
        # On a version's last day, the signers may change at any moment.
        ending = found and day is None and version == 0 and found.ends_tonight()
        fresh = time.monotonic() - 1 if ending else oldest
        if found and found.read_at >= max(fresh, since or fresh):
            return found
        try:
            found = Schema(self._nodes.ask("Contracts/Schema", {
                "contract": contract, "legal_date": day, "version": version,
                "local": since is None}))
        except NotFound as error:
            raise UnknownContract(error.text, "`concordat contract list` shows those that the "
                                  "ledger has, and from when they apply") from None
        with self._lock:
            self._kept = {k: s for k, s in self._kept.items() if s.read_at >= oldest} | {key: found}
        return found

    def version(self, contract: str, version: int) -> Schema:
        """Never from the cache: after a recovery, a version number may name another text."""
        try:
            return Schema(self._nodes.ask("Contracts/Schema", {
                "contract": contract, "version": version, "local": True}))
        except NotFound:  # that node is behind
            return self.get(contract, None, version, time.monotonic())

    def forget(self, contract: str | None = None) -> None:
        """Those of one contract, or all."""
        with self._lock:
            self._kept = {key: schema for key, schema in self._kept.items()
                          if contract not in (None, key[0])}


class Lookup:
    """Schemas for one piece of work; with `since`, none that was read before."""

    def __init__(self, schemas: Schemas, since: float | None) -> None:
        self._schemas, self._since = schemas, since

    def on(self, contract: str, day: int | None = None) -> Schema:
        """The version in force on a legal date, or today."""
        today = self._schemas.get(contract, None, 0, self._since)
        if day is None or today.covers(day):
            return today
        try:
            return self._schemas.get(contract, day, 0, self._since)
        except UnknownContract:
            raise today.bad("legal_date",
                            f"no version of {contract} is in force on {day_of(day)}") from None

    def latest(self, contract: str) -> Schema:
        """By which rows and balances are told."""
        today = self.on(contract)
        version = today.reply.latest_version
        return (today if version in (0, today.reply.contract.version)
                else self._schemas.get(contract, None, version, self._since))

    def account(self, account: Sequence[Any]) -> dict[str, str]:
        """(contract, family, key, ...) as the message Account."""
        if isinstance(account, str) or not isinstance(account, Sequence) or len(account) < 2:
            raise BadArgument("accounts", f"{shown(account)} is no account",
                              "give each as a tuple (contract, family, key, ...)")
        schema = self.latest(account[0])
        return {"contract": account[0],
                "place": schema.place(schema.find("family", account[1]), account[2:], True)}
