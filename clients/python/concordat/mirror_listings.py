"""When a partial mirror must list a contract's rows again.

Read rights follow from a row's fields or from other rows, so the deletion of a row is often hidden
from those who read it. Only a new listing shows that it is gone. Listings are costly and enter
people's access logs, so each needs a cause (docs/reference/sql-mirror.md).
"""
from __future__ import annotations

import time
from collections.abc import Iterable
from typing import NamedTuple

from .mirror_database import Database, quoted
from .mirror_tables import POSITION

LISTINGS = "concordat_listings"
COUNTER, FLOOR = "retention_count", "retention_floor"  # public, by the retention convention
NEVER = -1  # the position of a change that has not happened
REPEAT_MAX_S = 7 * 86400
QUIET_S = 30.0  # without deletions, after which a sweep counts as finished
POSTPONE_MAX_S = 3600.0


class Due(NamedTuple):
    changed: int  # the record that last wrote the counter or the floor
    is_repeat: bool  # nothing visible has happened, but the contract does not count deletions


class Listings:
    """The last listing of each contract. It commits with the rows, so a crash loses no cause."""

    def __init__(self, db: Database) -> None:
        self._db = db

    def create(self) -> None:
        # first_s: when the current series of repeats began; null if no repeats are needed.
        self._db.execute(f"create table if not exists {LISTINGS} (contract text primary key, "
                         "position bigint, listed_s bigint, first_s bigint)")

    def _changes(self) -> dict[str, int]:
        changes: dict[str, int] = {}
        for contract, table in self._db.select("distinct contract, sql_table from concordat_columns"
                                               " where table_name in (?, ?)", COUNTER, FLOOR):
            for position, in self._db.select(f"{POSITION} from {quoted(table)}"):
                changes[contract] = max(position, changes.get(contract, NEVER))
        return changes

    def due(self, next_position: int) -> dict[str, Due]:
        """The pause between repeats doubles, because most deletions soon follow a new floor."""
        changes, now_s = self._changes(), time.time()
        last = {contract: (0, None, None) for contract in changes} | {
            row[0]: row[1:] for row in self._db.select(
                f"contract, position, listed_s, first_s from {LISTINGS}")}
        due = {}
        for contract, (position, listed_s, first_s) in last.items():
            if position <= (changed := changes.get(contract, NEVER)):
                due[contract] = Due(changed, False)
            elif (listed_s and first_s and position < next_position
                  and abs(now_s - listed_s) >= min(abs(listed_s - first_s), REPEAT_MAX_S)):
                due[contract] = Due(changed, True)
        return due

    def note(self, contract: str, due: Due, next_position: int, is_counted: bool) -> None:
        now_s = int(time.time())
        if due.is_repeat and not is_counted:
            self._db.execute(f"update {LISTINGS} set position = ?, listed_s = ? where contract = ?",
                             next_position, now_s, contract)
        else:
            repeats = not is_counted and due.changed != NEVER
            self._put(contract, next_position, now_s, now_s if repeats else None)

    def demand(self, contracts: Iterable[str]) -> None:
        for contract in contracts:
            self._put(contract, NEVER, None, None)

    def demand_again(self, contract: str) -> None:
        """After a change of rights, because the last listing dropped the rows that were hidden."""
        self._db.execute(f"update {LISTINGS} set position = ? where contract = ?", NEVER, contract)

    def _put(self, contract: str, position: int, listed_s: int | None, first_s: int | None) -> None:
        self._db.execute(f"delete from {LISTINGS} where contract = ?", contract)
        self._db.insert(LISTINGS, {"contract": contract, "position": position,
                                   "listed_s": listed_s, "first_s": first_s})


class Debounce:
    """Postpones the listings of a following mirror until a sweep has ended."""

    def __init__(self) -> None:
        self._due: dict[str, Due] = {}
        self._began_s = self._changed_s = 0.0

    def is_over(self, due: dict[str, Due], now_s: float) -> bool:
        if not self._due:
            self._began_s = now_s
        if due != self._due:
            self._due, self._changed_s = due, now_s
        return bool(due) and (now_s - self._changed_s >= QUIET_S
                              or now_s - self._began_s >= POSTPONE_MAX_S)
