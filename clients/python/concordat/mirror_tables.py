"""The SQL tables of a contract's tables: their names, columns and rows."""
from __future__ import annotations

import json
import re
from collections.abc import Callable, Collection, Iterable, Mapping
from dataclasses import dataclass
from typing import Any

from .mirror_database import Database, quoted
from .schema import AMOUNT, BOOL, BYTES, DATE, DURATION, INT, LIST, RECORD, TIMESTAMP, Schema
from .values import NS_PER_S, Amount, time_text, to_duration_ns, to_time_ns, told_amount
from .wire import Message

NAME_MAX = 54  # PostgreSQL truncates at 63; a number and "_pkey" may follow
KEY_BYTES_MAX = 600  # even if every byte is escaped, a key fits PostgreSQL's B-tree (2704 bytes)
POSITION = "_position"
RESERVED_COLUMNS = {POSITION, "tableoid", "xmin", "xmax", "cmin", "cmax", "ctid"}
RESERVED_TABLES = re.compile(r"(sqlite|pg|concordat|partial)_")
Row = tuple[Mapping[str, Any], Mapping[str, Any]]  # keys and fields, as in the JSON of an effect


def free_name(wanted: str, taken: Collection[str]) -> str:
    name = stem = re.sub(r"[^a-z0-9_]", "_", wanted.lower())[:NAME_MAX]
    number = 1
    while name in taken or name.endswith("_pkey"):
        number += 1
        name = f"{stem}_{number}"
    return name


def json_text(value: object) -> str:
    return json.dumps(value, ensure_ascii=False, separators=(",", ":"))


def sortable_time(ns: int) -> str:
    """Text, because SQL timestamps drop nanoseconds and so would merge distinct keys."""
    return f"{time_text(ns)[:19]}.{ns % NS_PER_S:09}Z"


def quantum_of(schema: Schema, unit: str) -> Amount:
    measure = next(m for m in schema.reply.measures if m.name == unit)
    return Amount(measure.step, measure.decimals, unit)


def quanta_of(amount: Amount, quantum: Amount) -> int:
    return int(amount.count * 10**quantum.decimals // (quantum.count * 10**amount.decimals))


@dataclass
class Column:
    field: str
    name: str
    type: str
    convert: Callable[[Any], object]  # from the JSON of an effect
    quantum: Amount | None = None


def columns_of(db: Database, schema: Schema, field: Message) -> list[Column]:
    name, kind = field.name, field.type.kind
    if kind == AMOUNT:
        quantum = quantum_of(schema, field.type.measure)
        return [Column(name, name, db.NUMERIC, lambda text: text.partition(" ")[0], quantum),
                Column(name, f"{name}_quanta", "bigint",
                       lambda text: quanta_of(told_amount(text), quantum), quantum)]
    forms: dict[int, tuple[str, Callable[[Any], object]]] = {
        BOOL: ("boolean", bool), INT: ("bigint", int), BYTES: (db.BYTES, bytes.fromhex),
        DATE: (db.DATE, str), LIST: ("text", json_text), RECORD: ("text", json_text),
        TIMESTAMP: ("text", lambda text: sortable_time(to_time_ns(text, name))),
        DURATION: ("bigint", lambda text: to_duration_ns(text, name))}
    return [Column(name, name, *forms.get(kind, ("text", str)))]


def values_of(columns: list[Column], fields: Mapping[str, Any]) -> dict[str, object]:
    return {c.name: c.convert(fields[c.field]) if c.field in fields else None for c in columns}


class Table:
    """A table as one contract version declares it. Creates or widens the SQL table if needed.

    Upgrades only append fields, so every version gives a field the same column.
    """

    def __init__(self, db: Database, prefix: str, schema: Schema, declared: Message) -> None:
        self._db = db
        self._keys = [c for key in declared.keys for c in columns_of(db, schema, key)]
        self._fields = [c for field in declared.fields for c in columns_of(db, schema, field)]
        taken = set(RESERVED_COLUMNS)
        for column in self._keys + self._fields:
            column.name = free_name(column.name, taken)
            taken.add(column.name)
        self._where = " and ".join(f"{quoted(c.name)} = ?" for c in self._keys) or "true"
        known = db.execute("select sql_table, sql_column, field from concordat_columns where "
                           "contract = ? and table_name = ?", schema.name, declared.name).fetchall()
        self.name = known[0][0] if known else self._create(prefix, schema.name, declared)
        self._later = {column: field for _, column, field in known if column not in taken}
        for column in (self._keys + self._fields)[len(known):]:
            if known:
                db.execute(f"alter table {quoted(self.name)} "
                           f"add column {quoted(column.name)} {column.type}")
            db.insert("concordat_columns", {
                "contract": schema.name, "table_name": declared.name, "field": column.field,
                "sql_table": self.name, "sql_column": column.name,
                "unit": column.quantum and column.quantum.unit,
                "quantum": column.quantum and f"{column.quantum.value:f}"})

    def _create(self, prefix: str, contract: str, declared: Message) -> str:
        wanted = free_name(f"{contract}_{declared.name}", ())
        name = free_name(prefix + ("_" if RESERVED_TABLES.match(wanted) else "") + wanted,
                         table_names(self._db) | self._db.names())
        parts = [f"{quoted(c.name)} {c.type}" for c in self._keys + self._fields]
        parts.append(f"{POSITION} bigint not null")
        if 0 < sum(key.type.max_bytes or 20 for key in declared.keys) <= KEY_BYTES_MAX:
            parts.append(f"primary key ({', '.join(quoted(c.name) for c in self._keys)})")
        self._db.execute(f"create table {quoted(name)} ({', '.join(parts)})")
        return name

    def _execute(self, statement: str, keys: Mapping[str, Any], *values: object) -> Any:
        return self._db.execute(f"{statement} where {self._where}", *values,
                                *values_of(self._keys, keys).values())

    def update(self, keys: Mapping[str, Any], values: Mapping[str, object]) -> bool:
        """False: there is no such row."""
        changes = ", ".join(f"{quoted(name)} = ?" for name in values)
        return bool(self._execute(f"update {quoted(self.name)} set {changes}", keys,
                                  *values.values()).rowcount)

    def put(self, keys: Mapping[str, Any], fields: Mapping[str, Any], position: int) -> None:
        values = values_of(self._fields, fields) | {POSITION: position}
        if not self.update(keys, values):
            self._db.insert(self.name, values_of(self._keys, keys) | values)

    def delete(self, keys: Mapping[str, Any]) -> None:
        self._execute(f"delete from {quoted(self.name)}", keys)

    def reconcile(self, listed: Iterable[Row], position: int) -> bool:
        """Deletes the rows that are not listed, and adds the missing ones. True: it deleted any."""
        columns = ", ".join([POSITION, *(quoted(c.name) for c in self._keys)])
        unlisted = {row[1:] for row in self._db.select(f"{columns} from {quoted(self.name)}")}
        missing = []
        for keys, fields in listed:
            if (key := tuple(values_of(self._keys, keys).values())) in unlisted:
                unlisted.remove(key)
            else:
                missing.append((keys, fields))
        # Deletions come first, so no listed row is lost even if the database respells its key.
        for key in unlisted:
            self._db.execute(f"delete from {quoted(self.name)} where {self._where}", *key)
        for keys, fields in missing:
            self.put(keys, fields, position)
        return bool(unlisted)

    def later_fields(self, keys: Mapping[str, Any]) -> dict[str, str]:
        """By column: the fields of later versions that have a value in this existing row."""
        if not self._later:
            return {}
        [row] = self._execute(f"select {', '.join(map(quoted, self._later))} "
                              f"from {quoted(self.name)}", keys)
        return dict(item for item, value in zip(self._later.items(), row) if value is not None)


def table_names(db: Database) -> set[str]:
    return {name for name, in db.execute("select distinct sql_table from concordat_columns")}
