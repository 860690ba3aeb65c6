"""Reads a contract's people lists and archive (docs/reference/directory.md and archive.md).

The files are not trusted: a row or document counts only if it has the hash on the ledger.
"""
import contextlib
import hashlib
import json
import os
import re
import sqlite3
import unicodedata
from collections.abc import Iterator
from datetime import datetime
from pathlib import Path
from typing import Any

from .errors import NotFound, ProfileError, UnknownContract
from .ledger import Ledger
from .mail_smtp import Undeliverable
from .wire import Message

REGISTRY = "registry.directory"
DETAILS = ("name address street postcode city country vat register language note visible email "
           "iban bic holder mandate signed creditor").split()
# Version 2 of the commitment appends these, for a row that has any. An older index lacks them.
ADDED = "invoice_address service_code order_number late_penalty recovery_fee discount".split()
ERASURE_MARK = bytes(16)
TOKEN = re.compile(r"""
    //[^\n]*                                        # comment
  | [bB]?[rR][bB]?("{3}|'{3}|"|').*?\1              # raw string
  | ("{3}|'{3}|"|')(?:\\.|[^\\])*?\2                # string
  | \w+ | \S
""", re.VERBOSE | re.DOTALL)
# OWNER.changes has the tables of OWNER.db, for recently edited people. It is read first, since it
# is emptied once OWNER.db has absorbed it and taken its generation.
RECENT, INDEX = "changes", "db"
GENERATION = "SELECT application_id FROM pragma_application_id"
IDENTIFIER_MAX = 35
Row = dict[str, Any]


def committed(row: Row, column: str) -> str:
    text = row[column] or (row["name"] if column == "holder" else "")
    if column in ("iban", "bic", "creditor"):
        compact = re.sub("[^A-Za-z0-9]", "", text).upper()[:IDENTIFIER_MAX]
        return compact.removeprefix("IBAN") if column == "iban" else compact
    text = re.sub("[ \t\r\n\xa0]+", lambda gap: "\n" if set(gap[0]) & set("\r\n") else " ", text)
    return unicodedata.normalize("NFC", text.strip(" \n"))


def commitment(contract: str, row: Row) -> bytes:
    version, columns = (2, DETAILS + ADDED) if any(map(row.get, ADDED)) else (1, DETAILS)
    texts = [f"concordat directory details {version}", contract, row["party"], row["salt"].hex(),
             *(committed(row, column) for column in columns)]
    return hashlib.sha256("".join(f"{text}\0" for text in texts).encode(errors="replace")).digest()


class PeopleList:
    """That of one role. `line` has the party in that role, then her predecessors."""

    def __init__(self, ledger: Ledger, folder: Path, role: str, line: list[str]) -> None:
        self._ledger, self._folder, self._contract = ledger, folder, folder.name
        self.role, self.line = role, line
        self.owner = next((party for party in line if any(self._rows("register", party))), "")
        self.registered = bool(self.owner)
        self.owner = self.owner or next(filter(self._is_stored, line), "")
        # Another institution's list is at its own gateway.
        self.is_here = any(map(self._is_stored, line))

    def _is_stored(self, owner: str) -> bool:
        return os.path.exists(self._folder / f"{owner}.db")

    def _rows(self, table: str, owner: str, *keys: str) -> Iterator[Row]:
        with contextlib.suppress(UnknownContract):
            yield from self._ledger.rows(REGISTRY, table, owner, self._contract, *keys)

    def _query(self, owner: str, sql: str, *values: str, file: str = INDEX) -> list[Row]:
        path = self._folder / f"{owner}.{file}"
        if not os.path.exists(path):
            return []
        try:  # a store replaces the file, and never changes it
            db = sqlite3.connect(f"{path.as_uri()}?immutable=1", uri=True)
            with contextlib.closing(db):
                db.row_factory = sqlite3.Row
                db.text_factory = lambda data: data.decode(errors="replace")
                return [dict(row) for row in db.execute(sql, values)]
        except sqlite3.Error as error:
            raise ProfileError(f"directory: {path}: {error}", "run as the gateway's user, or run "
                               f"`concordat directory verify {self._contract}`") from None

    def _versions(self, owner: str, party: str) -> list[Row]:
        recent = self._query(owner, f"SELECT *, ({GENERATION}) AS generation FROM person "
                             "WHERE party = ?", party, file=RECENT)
        if recent and all(recent[0]["generation"] > row["application_id"]
                          for row in self._query(owner, GENERATION)):
            return recent
        return self._query(owner, "SELECT * FROM person WHERE party = ?", party)

    def entries(self) -> list[Row]:
        """The owner's own entry is public, so it does not show that the others are readable."""
        entries = list(self._rows("entry", self.owner))
        if all(entry["who"] == self.owner for entry in entries) and self._query(
                self.owner, "SELECT 1 FROM person WHERE line > 0 AND party <> ? LIMIT 1",
                self.owner):
            raise ProfileError(f"profile: it reads no entries of the people list of {self.owner}",
                               f"use a certificate that names {self.line[0]}, or finish storing "
                               "the list")
        return entries

    def stored_parties(self) -> set[str]:
        """Everybody who has a version, also in a predecessor's list."""
        return {row["party"] for owner in self.line for file in (RECENT, INDEX)
                for row in self._query(owner, "SELECT DISTINCT party FROM person", file=file)}

    def is_intact(self) -> bool:
        """Whether the owner's index is there, and no index is damaged or copied only in part."""
        return self._is_stored(self.owner) and all(
            row["quick_check"] == "ok" for owner in self.line for file in (RECENT, INDEX)
            for row in self._query(owner, "PRAGMA quick_check", file=file))

    def issued(self) -> Iterator[Row]:
        for owner in self.line:
            yield from self._rows("issued", owner)

    def version(self, party: str, details: bytes) -> Row | None:
        rows = (row for owner in self.line for row in self._versions(owner, party))
        return next((row for row in rows if commitment(self._contract, row) == details), None)

    def person(self, party: str) -> Row | None:
        """Her row in force, or None if she is not listed."""
        if not self.registered:
            return next((row for row in self._versions(self.owner, party) if row["line"] > 0), None)
        entry = next(self._rows("entry", self.owner, party), None)
        if entry is None or entry["details"].startswith(ERASURE_MARK):
            return None
        if row := self.version(party, entry["details"]):
            return row
        raise Undeliverable(f"the stored list lacks the signed row of {party}; run `concordat "
                            f"directory verify {self._contract}`", permanent=False)


def successions(ledger: Ledger, schema: Message) -> dict[str, list[str]]:
    """For each role, its party and then her predecessors."""
    lines = {role.name: [role.party] for role in schema.names.roles}
    with contextlib.suppress(NotFound):  # a ledger can begin with a later version
        while schema.contract.replaces:
            schema = ledger.call("Contracts/Schema", {"contract": schema.contract.name,
                                                      "version": schema.contract.replaces})
            for role in schema.names.roles:
                if role.name in lines and role.party not in lines[role.name]:
                    lines[role.name].append(role.party)
    return lines


def is_sensitive(ledger: Ledger, schema: Message) -> bool:
    """Whether its read policy has a `sensitive` declaration, which no schema reports."""
    wanted = {"name": schema.contract.name, "version": schema.contract.version}
    policy = ledger.call("Contracts/Get", wanted).policy.decode()
    return any(token[0] == "sensitive" for token in TOKEN.finditer(policy))


class Contract:
    """A contract as it is today."""

    def __init__(self, ledger: Ledger, directory: str, name: str) -> None:
        self.name, self.folder = name, Path(directory, name)
        if not os.access(directory, os.R_OK | os.X_OK) or (
                os.path.exists(self.folder) and not os.access(self.folder, os.R_OK | os.X_OK)):
            raise ProfileError(f"directory: cannot read {self.folder}",
                               "name the gateway's directory, and run as the gateway's user")
        self.schema = ledger.call("Contracts/Schema", {"contract": name})
        self.roles = {role.name: role.party for role in self.schema.names.roles}
        self.lists: list[PeopleList] = []
        self.absent_lists: list[PeopleList] = []  # registered, but stored elsewhere or lost
        for role, line in successions(ledger, self.schema).items():
            people = PeopleList(ledger, self.folder, role, line)
            if people.is_here and all(people.owner != one.owner for one in self.lists):
                self.lists.append(people)
            elif people.registered and not people.is_here:
                self.absent_lists.append(people)
        self.sensitive = is_sensitive(ledger, self.schema)

    def person(self, party: str) -> Row | None:
        """From the first list that has an address for her."""
        rows = (one.person(party) for one in self.lists)
        return next((row for row in rows if row and row["email"]), None)

    def _read(self, name: str) -> bytes:
        try:
            return archived_path(self.folder, name).read_bytes()
        except (OSError, ValueError):
            return b""

    def _damaged(self) -> Undeliverable:
        return Undeliverable("the archive lacks the sealed document; run `concordat directory "
                             f"verify {self.name}`", permanent=False)

    def record(self, key: str, seal: str) -> Row:
        text = self._read(f"{key}.json").partition(b',"record":')[2].removesuffix(b"}\n")
        if hashlib.sha256(b"concordat/archive/v1\n" + text).hexdigest() != seal:
            raise self._damaged()
        record: Row = json.loads(text)
        return record

    def content(self, record: Row) -> bytes:
        content = self._read(record["file"])
        if hashlib.sha256(content).hexdigest() != record["sha256"]:
            raise self._damaged()
        return content

    def is_superseded(self, record: Row) -> bool:
        """Whether the archive has a later version, which is sent once it has its seal."""
        later = f"{record['key'].partition('+')[0]}+{record['revision'] + 1}"
        return any(os.path.exists(archived_path(self.folder, f"{later}.{end}"))
                   for end in ("json", "lost"))

    def lacks_document(self, key: str) -> bool:
        """False also if the archive cannot be read."""
        folders = self._archive_folders()
        return (all(os.path.isdir(path) and os.access(path, os.R_OK | os.X_OK) for path in folders)
                and not os.path.lexists(archived_path(self.folder, f"{key}.json")))

    def _archive_folders(self) -> list[Path]:
        """The archive, and its subfolders."""
        archive = self.folder / "issued"
        subfolders = (archive / f"{byte:02x}" for byte in range(256))
        return [archive, *(path for path in subfolders if os.path.lexists(path))]

    def has_backup(self) -> bool:
        return os.path.exists(self.folder.parent / ".backup")

    def stamp(self) -> list[object]:
        """Changes when a list is stored, a document is added or removed, or a restore ends."""
        stamps: list[object] = [self.has_backup()]
        lists = (path for file in (RECENT, INDEX) for path in self.folder.glob(f"*.{file}"))
        for path in *self._archive_folders(), *sorted(lists):
            with contextlib.suppress(OSError):
                stamps.append((path, path.stat().st_ctime_ns))
        return stamps

    def is_backed_up(self, record: Row) -> bool:
        """The marker has the start of the last backup. Without it, no backup is configured."""
        marker = self.folder.parent / ".backup"
        file = archived_path(self.folder, f"{record['key']}.json")
        try:
            return file.stat().st_mtime <= marker.stat().st_mtime
        except FileNotFoundError:
            return not marker.exists()


def archived_path(folder: Path, name: str) -> Path:
    """The low byte of its FNV-1a hash names the subfolder. Releases up to 0.6 might use none."""
    name, digest = os.path.basename(name), 2166136261
    for byte in name.encode():
        digest = (digest ^ byte) * 16777619 % 2**32
    split = folder / "issued" / f"{digest % 256:02x}" / name
    return split if os.path.exists(split) else folder / "issued" / name


def archived_at(record: Row) -> float:
    return datetime.strptime(record["archived"], "%Y-%m-%dT%H:%M:%S%z").timestamp()
