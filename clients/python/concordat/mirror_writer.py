"""Writes watch entries into the mirror's tables (docs/reference/sql-mirror.md)."""
from __future__ import annotations

from collections.abc import Iterator
from typing import Any

from .answers import Entry
from .effects import Versions
from .errors import Refused
from .ledger import Ledger
from .mirror_database import Database, quoted
from .mirror_listings import COUNTER, FLOOR, LISTINGS, Due, Listings
from .mirror_pruning import insert_openings, read_openings, read_rows, reads_all_rows, sum_postings
from .mirror_tables import Table, json_text, quanta_of, quantum_of, sortable_time, table_names
from .schema import Schema
from .values import told_amount
from .wire import Message

RECORDS, POSTINGS, EMITS = "concordat_records", "concordat_postings", "concordat_emits"
CHANGES_RIGHTS = {"contract": 3, "policy_set": 3, "sight_grant": 4}  # where it names the contract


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
    if partial:
        Listings(db).create()


def drop_tables(db: Database, partial: bool) -> None:
    common = [prefix_of(partial) + name for name in (RECORDS, POSTINGS, EMITS)]
    for name in (*table_names(db), *common, LISTINGS, "concordat_columns"):
        db.execute(f"drop table if exists {quoted(name)}")


class Writer:
    """Use it inside transactions, and discard it if one fails."""

    def __init__(self, db: Database, ledger: Ledger, contracts: list[str], partial: bool) -> None:
        self._db, self._ledger, self._versions = db, ledger, Versions(ledger._schemas)
        self._contracts, self._partial, self._prefix = contracts, partial, prefix_of(partial)
        self._tables: dict[tuple[str, int], dict[str, Table]] = {}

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
            if self._partial and effect[0] in CHANGES_RIGHTS:
                Listings(self._db).demand_again(effect[CHANGES_RIGHTS[effect[0]]])
            if effect[0] == "contract":
                self.deploy(*effect[3:5])
            elif effect[0] == "erase":
                first, count = effect[3:5]
                self._db.execute(
                    f"update {self._prefix}{RECORDS} set party = null, request_id = null, "
                    "args = null, request_sifted = false, erased = true "
                    "where position >= ? and position < ?", first, first + count)
                self._demand_purge()
            elif effect[0] == "prune":
                self._prune(effect[4])

    def _demand_purge(self) -> None:
        self._db.execute("update concordat_mirror set purge_due = true")

    def _prune(self, oldest: int) -> None:
        postings = self._prefix + POSTINGS
        sums = sum_postings(self._db, postings, oldest)
        for name in (RECORDS, POSTINGS, EMITS):
            self._db.execute(f"delete from {self._prefix}{name} where position < ?", oldest)
        schemas = {name: self._newest(name) for name in sorted({account[0] for account in sums})}
        openings = [(account, quantum_of(schemas[account[0]], account[3]), quanta)
                    for account, quanta in sorted(sums.items())]
        if self._partial:
            Listings(self._db).demand(
                name for name, in self._db.select("distinct contract from concordat_columns"))
            # It has only some postings of others' accounts. Their sums would keep a name forever.
            try:
                openings = [one for schema in schemas.values()
                            for one in read_openings(self._ledger, schema, oldest)]
            except Refused as error:
                if error.reason != "PRUNED":  # if so, the record of a later pruning follows
                    raise
        insert_openings(self._db, postings, oldest, openings)
        self._demand_purge()

    def _newest(self, contract: str) -> Schema:
        version = self._ledger._nodes.ask("Contracts/Get", {"name": contract}).contract.version
        return self._versions.schema(contract, version)

    def _newest_tables(self, contract: str) -> Iterator[tuple[Message, Table]]:
        """Nodes list rows as the newest version declares them."""
        reply = self._newest(contract).reply
        self.deploy(contract, reply.contract.version)
        tables = self._tables_of(contract, reply.contract.version)
        return ((one, tables[one.name]) for one in reply.tables if one.name in tables)

    def load(self, contracts: list[str], oldest: int) -> None:
        """Stands in for the pruned records of these contracts. It loads today's rows; the records
        from the cut on then rewrite those that changed since."""
        names = [name for name in contracts if not self._contracts or name in self._contracts]
        for name in names:
            for declared, table in self._newest_tables(name):
                for keys, fields in read_rows(self._ledger, name, declared):
                    table.put(keys, fields, oldest - 1)
        insert_openings(self._db, self._prefix + POSTINGS, oldest, (
            one for name in names
            for one in read_openings(self._ledger, self._newest(name), oldest)))

    def relist(self, contract: str, due: Due, next_position: int) -> None:
        """The rows are then ahead of the position, so catch up in the same transaction."""
        for declared, table in self._newest_tables(contract):
            if due.is_repeat and reads_all_rows(self._ledger, contract, declared):
                continue  # the watch shows its deletions
            if table.reconcile(read_rows(self._ledger, contract, declared), next_position - 1):
                self._demand_purge()
        Listings(self._db).note(contract, due, next_position, self._counts_deletions(contract))

    def _counts_deletions(self, contract: str) -> bool:
        """A `forget_` event is dated like its case, so an old version may still decide it."""
        listed = sorted((one.version, one.effective_date)
                        for page in self._ledger._pages("Contracts/List", {})
                        for one in page.contracts if one.name == contract)
        in_force = {effective: version for version, effective in listed}.values()
        declared = ({table.name for table in self._versions.schema(contract, version).reply.tables
                     if not table.owner} for version in in_force)
        return all(COUNTER in names for names in declared if FLOOR in names)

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
