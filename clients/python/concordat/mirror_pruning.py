"""A mirror of a ledger whose history is pruned. Each account's pruned postings become one posting
of the kind "opening", so that a sum of postings is still its balance."""
from __future__ import annotations

import contextlib
import json
from collections import defaultdict
from collections.abc import Iterable, Iterator

from .errors import OthersData
from .ledger import Ledger
from .mirror_database import Database
from .mirror_tables import Row, json_text, quantum_of
from .schema import Schema, keys_of
from .values import Amount
from .wire import Message

Account = tuple[str, str, str, str]  # contract, family, keys as JSON, unit


def insert_openings(db: Database, postings: str, oldest: int,
                    balances: Iterable[tuple[Account, Amount, int]]) -> None:
    """Accounts at zero get none, so a closed case leaves no name behind."""
    for ordinal, ((contract, family, keys, unit), quantum, quanta) in enumerate(balances):
        if quanta != 0:
            db.insert(postings, {
                "position": oldest - 1, "ordinal": ordinal, "side": "to", "kind": "opening",
                "contract": contract, "family": family, "keys": keys,
                "amount": f"{quantum.value * quanta:f}", "quanta": quanta, "unit": unit,
                "clause": None})


def sum_postings(db: Database, postings: str, oldest: int) -> dict[Account, int]:
    """In Python, because the sums of SQLite overflow."""
    sums: dict[Account, int] = defaultdict(int)
    for contract, family, keys, unit, quanta in db.execute(
            f"select contract, family, keys, unit, quanta from {postings} where position < ?",
            oldest):
        sums[contract, family, keys, unit] += quanta
    return sums


def read_openings(ledger: Ledger, schema: Schema,
                  oldest: int) -> Iterator[tuple[Account, Amount, int]]:
    """The balance before that position, of each account that the profile may read."""
    for family in schema.reply.families:
        for page in ledger._pages("Query/Accounts", {"contract": schema.name,
                                                     "family": family.name}):
            for listed in page.accounts:
                reply = ledger._nodes.ask("Query/Statement", {
                    "account": {"contract": schema.name, "place": listed.place},
                    "from_position": oldest, "page_size": 1})
                quanta = next((first.balance_quanta - first.quanta for first in reply.postings),
                              reply.balance_quanta)
                keys = json_text(keys_of(listed.place, family))
                yield ((schema.name, family.name, keys, listed.measure),
                       quantum_of(schema, listed.measure), quanta)


def read_rows(ledger: Ledger, contract: str, table: Message) -> Iterator[Row]:
    """Today's rows that the profile may read. A node refuses a table in which there can be none."""
    names = [key.name for key in table.keys]
    with contextlib.suppress(OthersData):
        for page in ledger._pages("Query/Rows", {"contract": contract, "place": table.name}):
            for row in (json.loads(one.json) for one in page.rows):
                yield dict(zip(names, row["key"], strict=True)), row["row"]


def reads_all_rows(ledger: Ledger, contract: str, table: Message) -> bool:
    try:
        return not ledger._nodes.ask("Query/Rows", {"contract": contract, "place": table.name,
                                                    "page_size": 1}).sifted
    except OthersData:
        return False
