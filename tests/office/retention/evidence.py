"""What a town has on record, and which of it proves a person's case.

Her case is all that mentions her name, and what that refers to. No contract's retention rules are
used."""
import collections
import contextlib
import re
import sqlite3
from datetime import timedelta

from retention import copies
from retention.cast import CARE, CONTRACTS, DIRECTORY, DOCUMENTS, ENERGY, LIST_OWNERS
from town import Role

READER = "reader"
READ = [*CONTRACTS, ENERGY, DIRECTORY]
# Times of day, salts, salted seals and the ends of batch names differ between two ledgers with the
# same story, an upgrade shares a hold, and the yearly run ends the agreement of a client who has
# left.
TIME_OF_DAY = re.compile(r"(?<=\d{4}-\d\d-\d\d)T[\d:.]+Z")
BATCH_END = re.compile(r"(?<=CT\d{6}-\d)-[0-9A-F]{6}")
IGNORED = {"entry": ("details", "iban"), "issued": ("seal",), "legal_hold": ("shared",),
           "agreement": ("until",), "document": ("seal",), "sealed": ("seal",)}
# A field of a table, and the tables whose field of that name, or of the given one, it refers to.
REFERENCES = [
    (CARE, "filing", "id", ["claim", "line", "filed", "correction", "overpaid"], "id"),
    (CARE, "claim", "budget", ["budget"], "id"),
    (CARE, "credit", "payout", ["payout"], "no"),
    (CARE, "credit", "payout", ["bank_item", "bank_entry"], "payout"),
    (CARE, "bank_item", "batch", ["bank_batch", "archive"], "batch"),
    (DOCUMENTS, "agreement", "id", ["document", "sealed"], "id"),
    (ENERGY, "document", "period", ["closed"], "period"),
]
PROOFS = {"attestation", "agreement", "budget", "claim", "credit", "payout", "bank_item",
          "bank_entry", "recovery", "bill", "document", "reading", "day_curve", "archive",
          "people list", "party"}

# `table` is also "archive", "people list" or "party". `text` is searched for names.
Item = collections.namedtuple("Item", "contract table key")
Content = collections.namedtuple("Content", "fields text")


class Reader:
    """An auditor to whom the institutions grant all but the register of holds."""

    def __init__(self, office):
        self.office, town = office, office.town
        key = office.role(READER).home / f"{READER}.key"
        self.role = Role(town, READER, town.folder / "audit-profile")
        town.council.run("party", "write-profile", READER, "--auditor", "--dir", self.role.home)
        (self.role.home / key.name).hardlink_to(key)
        self.database = town.folder / "mirror" / "whole.db"
        self.granted_until = None
        self.closed = set()

    def renew_grants(self):
        town = self.office.town
        if not self.granted_until or self.granted_until <= town.today:
            self.granted_until = town.today + timedelta(300)
            for contract in READ:
                town.council.run("proposal", "new", "action", "sight_grant",
                                 f"--arg=party={READER}", f"--arg=contract={contract}",
                                 "--arg=place=*", f"--arg=until={self.granted_until}")

    def follow(self):
        self.renew_grants()
        copies.mirror(self.role, self.database, READ)

    def inventory(self, people):
        """All rows and files, and the parties of these people."""
        self.follow()
        found = dict(rows(self.database))
        for contract in LIST_OWNERS:
            found |= archive(contract, self.office.directory(contract))
            found |= people_list(contract, self.office.directory(contract))
        for person in people:
            if person.name in self.office.roles and self.signs_in(self.office.role(person.name)):
                found[Item("", "party", person.name)] = Content({}, person.name)
        return found

    def signs_in(self, role):
        """A closed party is asked once: after a CA rotation, its command waits for its deadline."""
        if role.name not in self.closed and role.run("key", "list", role.name,
                                                     codes=(0, 1, 2, 3)).returncode != 0:
            self.closed.add(role.name)
        return role.name not in self.closed


def opened(path):
    database = sqlite3.connect(f"file:{path}?mode=ro", uri=True)
    database.row_factory = sqlite3.Row
    return contextlib.closing(database)


def comparable(value, is_key=True):
    if not isinstance(value, str):
        return value
    return BATCH_END.sub("", value if is_key else TIME_OF_DAY.sub("", value))


def rows(path):
    with opened(path) as mirror:
        query = "select distinct contract, table_name, sql_table from concordat_columns"
        for contract, table, name in mirror.execute(query).fetchall():
            left_out = {"_position", *IGNORED.get(table, ())}
            keys = [column["name"] for column in mirror.execute(f'pragma table_info("{name}")')
                    if column["pk"] and column["name"] not in left_out]
            # The other meters are many.
            condition = "where meter like 'zq%'" * (table in ("reading", "day_curve"))
            for row in mirror.execute(f'select * from "{name}" {condition}'):
                fields = {field: comparable(value, field in keys)
                          for field, value in dict(row).items() if field not in left_out}
                key = tuple(fields[field] for field in keys or fields)
                yield Item(contract, table, key), Content(fields, str(fields))


def archive(contract, folder):
    """A document is KEY.HASH.pdf or KEY.HASH.xml, and KEY.json describes it."""
    found = {}
    for record in folder.glob("issued/**/*.json"):
        files = [path for path in record.parent.iterdir()
                 if path.name.startswith(f"{record.stem}.")]
        text = "".join(path.read_text() for path in files if path.suffix != ".pdf")
        key = comparable(record.stem)
        found[Item(contract, "archive", key)] = Content(
            {"files": sorted(path.suffix for path in files), "batch": key.partition("-")[2]},
            key + text)
    return found


def people_list(contract, folder):
    with opened(folder / f"{LIST_OWNERS[contract]}.db") as index:
        return {Item(contract, "people list", (row["party"], row["version"])):
                Content({field: row[field] for field in ("name", "iban", "email")}, row["party"])
                for row in index.execute("select * from person")}


def mentioning(name, inventory):
    return {item for item, content in inventory.items() if name in content.text}


def case_of(name, inventory):
    case = mentioning(name, inventory)
    for contract, table, field, targets, target_field in REFERENCES:
        values = {inventory[item].fields[field] for item in case if item[:2] == (contract, table)}
        case |= {item for item, content in inventory.items() if item.contract == contract
                 and item.table in targets and content.fields[target_field] in values}
    return case


def losses(name, expected, inventory):
    """What differs of her case in `expected`. An upgrade may add a column that is empty."""
    def filled(content):
        return {column: value for column, value in content.fields.items() if value is not None}

    return {item: (inventory[item].fields if item in inventory else "is gone")
            for item in case_of(name, expected)
            if item not in inventory or filled(inventory[item]) != filled(expected[item])}


def tables(items):
    return sorted({f"{item.contract}/{item.table}" for item in items})
