"""Writes watch entries into the mirror's tables (docs/reference/sql-mirror.md)."""
from __future__ import annotations

from typing import Any

from .answers import Entry
from .effects import Versions
from .ledger import Ledger
from .mirror_database import Database, quoted
from .mirror_pruning import insert_openings, load_rows, read_openings, sum_postings
from .mirror_tables import Table, json_text, quanta_of, quantum_of, sortable_time, table_names
from .values import told_amount

RECORDS, POSTINGS, EMITS = "concordat_records", "concordat_postings", "concordat_emits"


def prefix_of(partial: bool) -> str:
    """No query that was written for a complete mirror runs on a partial one."""
    return "partial_" if partial else ""


def create_tables(db: Database, partial: bool) -> None:
    prefix = prefix_of(partial)
    db.execute("create table concordat_columns (contract text, table_name text, field text, "
               f"sql_table text, sql_column text, unit text, quantum {db.NUMERIC}, "
               "primary key (contract, table_name, sql_column))")
    db.execute(f"create table {prefix}{RECORDS} (position bigint primary key, time text, "
               "contract text, version bigint, action text, outcome text, clause text, "
               "reason text, party text, request_id text, args text, sifted boolean, "
               "request_sifted boolean, erased boolean)")
    db.execute(f"create table {prefix}{POSTINGS} (position bigint, ordinal bigint, side text, "
               f"kind text, contract text, family text, keys text, amount {db.NUMERIC}, "
               "quanta bigint, unit text, clause text, primary key (position, ordinal, side))")
    db.execute(f"create index {POSTINGS}_family on {prefix}{POSTINGS} (contract, family)")
    db.execute(f"create table {prefix}{EMITS} (position bigint, ordinal bigint, contract text, "
               "name text, fields text, primary key (position, ordinal))")


def drop_tables(db: Database, partial: bool) -> None:
    common = [prefix_of(partial) + name for name in (RECORDS, POSTINGS, EMITS)]
    for name in (*table_names(db), *common, "concordat_columns"):
        db.execute(f"drop table if exists {quoted(name)}")


class Writer:
    """Use it inside transactions, and discard it if one fails."""

    def __init__(self, db: Database, ledger: Ledger, versions: Versions, contracts: list[str],
                 partial: bool) -> None:
        self._db, self._ledger, self._versions = db, ledger, versions
        self._contracts, self._prefix = contracts, prefix_of(partial)
        self._tables: dict[tuple[str, int], dict[str, Table]] = {}
        self.has_erased = False

    def deploy(self, contract: str, version: int) -> None:
        if not self._contracts or contract in self._contracts:
            self._tables.clear()  # those of earlier versions do not know the new columns
            self._tables_of(contract, version)

    def _tables_of(self, contract: str, version: int) -> dict[str, Table]:
        if (contract, version) not in self._tables:
            schema = self._versions.schema(contract, version)
            self._tables[contract, version] = {
                table.name: Table(self._db, self._prefix, schema, table)
                for table in schema.reply.tables if not table.owner}
        return self._tables[contract, version]

    def write(self, entry: Entry) -> None:
        if entry.contract == "ledger":
            self._govern(entry)
            return
        self._db.insert(self._prefix + RECORDS, {
            "position": entry.position, "time": sortable_time(entry.time.ns),
            "contract": entry.contract, "version": entry.contract_version, "action": entry.action,
            "outcome": entry.end, "clause": entry.outcome.get("clause"),
            "reason": entry.outcome.get("why", entry.outcome.get("kind")),
            "party": entry.party or None, "request_id": entry.request_id.hex() or None,
            "args": json_text(entry.args) if entry.args else None, "sifted": entry.sifted,
            "request_sifted": entry.request_sifted, "erased": entry.erased})
        for ordinal, effect in enumerate(entry.named_effects or ()):
            source = {"position": entry.position, "ordinal": ordinal, "contract": entry.contract}
            if "table" in effect:
                self._change_row(entry, effect)
            elif "amount" in effect:
                self._post(entry, effect, source)
            elif effect["kind"] == "emit":
                self._db.insert(self._prefix + EMITS, {
                    **source, "name": effect["name"], "fields": json_text(effect["fields"])})

    def _govern(self, entry: Entry) -> None:
        """By the effects in docs/reference/formats/governance.md."""
        for effect in entry.effects:
            if effect[0] == "contract":
                self.deploy(*effect[3:5])
            elif effect[0] == "erase":
                first, count = effect[3:5]
                self._db.execute(
                    f"update {self._prefix}{RECORDS} set party = null, request_id = null, "
                    "args = null, request_sifted = false, erased = true "
                    "where position >= ? and position < ?", first, first + count)
                self.has_erased = True
            elif effect[0] == "prune":
                self._prune(effect[4])

    def _prune(self, oldest: int) -> None:
        postings = self._prefix + POSTINGS
        sums = sum_postings(self._db, postings, oldest)
        for name in (RECORDS, POSTINGS, EMITS):
            self._db.execute(f"delete from {self._prefix}{name} where position < ?", oldest)
        schemas = {contract: self._versions.schema(contract, self._newest(contract))
                   for contract in {account[0] for account in sums}}
        insert_openings(self._db, postings, oldest, (
            (account, quantum_of(schemas[account[0]], account[3]), quanta)
            for account, quanta in sorted(sums.items())))
        self.has_erased = True

    def _newest(self, contract: str) -> int:
        return int(self._ledger._nodes.ask("Contracts/Get", {"name": contract}).contract.version)

    def load(self, contracts: list[str], oldest: int) -> None:
        """Stands in for the pruned records of these contracts."""
        schemas = [self._versions.schema(name, self._newest(name)) for name in contracts
                   if not self._contracts or name in self._contracts]
        for schema in schemas:
            load_rows(self._ledger, schema, self._tables_of(schema.name, self._newest(schema.name)),
                      oldest - 1)
        insert_openings(self._db, self._prefix + POSTINGS, oldest,
                        (one for schema in schemas for one in read_openings(self._ledger, schema)))

    def _post(self, entry: Entry, effect: dict[str, Any], source: dict[str, object]) -> None:
        moved = told_amount(effect["amount"])
        schema = self._versions.schema(entry.contract, entry.contract_version)
        for side, amount in (("from", -moved), ("to", moved)):
            if account := effect.get(side):
                self._db.insert(self._prefix + POSTINGS, {
                    **source, "side": side, "kind": effect["kind"], "family": account["family"],
                    "keys": json_text(account["keys"]), "amount": f"{amount.value:f}",
                    "quanta": quanta_of(amount, quantum_of(schema, amount.unit)),
                    "unit": amount.unit, "clause": effect["clause"]})

    def _change_row(self, entry: Entry, effect: dict[str, Any]) -> None:
        table = self._tables_of(entry.contract, entry.contract_version)[effect["table"]]
        keys = effect["keys"]
        if effect["kind"] == "del":
            table.delete(keys)
            return
        table.put(keys, effect["fields"], entry.position)
        # An earlier version keeps a later version's fields, unless it deleted the row before it set
        # it. Both are recorded as "put" (rules/eval/adopt.h), so only the ledger's row can decide.
        # If that has changed since, a later record corrects the mirror.
        if later := table.later_fields(keys):
            for row in self._ledger.rows(entry.contract, effect["table"], *keys.values()):
                if lost := {column: None for column, field in later.items() if field not in row}:
                    table.update(keys, lost)
