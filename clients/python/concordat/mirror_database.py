"""The mirror's SQL connection, and all that differs between SQLite and PostgreSQL."""
from __future__ import annotations

import contextlib
import importlib
import os
import re
import sqlite3
from collections.abc import Iterator, Mapping
from datetime import date
from decimal import Decimal
from typing import Any

from .errors import BadArgument, ConcordatError

LOCK_WAIT_S = 60
ADVISORY_LOCK = 0x636F6E63  # "conc"; the second half of the key is the schema


class MirrorError(ConcordatError):
    """The database cannot be used, or it cannot be made equal to the ledger."""


def quoted(name: str) -> str:
    return '"' + name.replace('"', '""') + '"'


class Database:
    """Statements mark their parameters with "?". Values never appear in their text."""

    connection: Any
    error: type[Exception]
    NUMERIC, DATE, BYTES = "numeric", "date", "bytea"

    def execute(self, statement: str, *values: object) -> Any:
        return self.connection.execute(statement, values)

    def select(self, query: str, *values: object) -> list[tuple[Any, ...]]:
        """The rows have the values as they were written."""
        return list(self.execute(f"select {query}", *values))

    def insert(self, table: str, row: Mapping[str, object]) -> None:
        self.execute(f"insert into {quoted(table)} ({', '.join(map(quoted, row))}) "
                     f"values ({', '.join('?' * len(row))})", *row.values())

    def begin(self) -> None:
        """Starts a transaction once that of any other mirror has ended."""
        raise NotImplementedError

    def names(self) -> set[str]:
        """Those that a new table cannot have, such as the names of the user's own views."""
        raise NotImplementedError

    def purge(self) -> None:
        """Removes deleted values from the files, where a client can do that."""

    def truncate_log(self) -> None:
        """The last step of purge(), which another connection's open transaction can prevent."""

    def retry_truncate_log(self) -> None:
        """If it was prevented. Does not wait."""

    @contextlib.contextmanager
    def transaction(self) -> Iterator[None]:
        self.begin()
        try:
            yield
        except Exception:
            with contextlib.suppress(self.error):  # the failure may have ended it
                self.execute("rollback")
            raise
        self.execute("commit")


class SQLite(Database):
    error = sqlite3.Error
    NUMERIC, DATE, BYTES = "text", "text", "blob"  # its "numeric" would round to a float

    def __init__(self, path: str) -> None:
        self._is_log_stale = False
        try:
            with contextlib.suppress(FileExistsError):  # it will hold personal data
                os.close(os.open(path, os.O_CREAT | os.O_EXCL | os.O_WRONLY, 0o600))
            self.connection = sqlite3.connect(os.path.abspath(path), timeout=LOCK_WAIT_S,
                                              isolation_level=None, check_same_thread=False)
            # A power loss may undo the last transactions, but together with their position.
            for setting in ("journal_mode = wal", "synchronous = normal", "secure_delete = on"):
                self.execute(f"pragma {setting}").fetchall()
        except (OSError, ValueError, sqlite3.Error) as error:
            raise MirrorError(f"{path}: {getattr(error, 'strerror', error)}",
                              "name an SQLite file in a writable folder") from None

    def begin(self) -> None:
        self.execute("begin immediate")

    def names(self) -> set[str]:
        return {name for name, in self.execute("select lower(name) from sqlite_master")}

    def purge(self) -> None:
        self.execute("vacuum")  # secure_delete misses the copies that a page split leaves behind
        self.truncate_log()

    def truncate_log(self) -> None:
        self._is_log_stale = bool(self.execute("pragma wal_checkpoint(truncate)").fetchall()[0][0])

    def retry_truncate_log(self) -> None:
        if self._is_log_stale:
            self.execute("pragma busy_timeout = 0").fetchall()
            try:
                self.truncate_log()
            finally:
                self.execute(f"pragma busy_timeout = {LOCK_WAIT_S * 1000}").fetchall()


class PostgreSQL(Database):
    def __init__(self, url: str) -> None:
        try:
            psycopg = importlib.import_module("psycopg")
        except ImportError:
            raise MirrorError("a PostgreSQL mirror needs psycopg 3", "run `apt install "
                              "python3-psycopg` or `pip install 'psycopg[binary]'`") from None
        self.error = psycopg.Error
        try:
            self.connection = psycopg.connect(url, autocommit=True, client_encoding="utf8")
        except psycopg.ProgrammingError:  # its message would quote the password
            raise BadArgument("database", "the URL is invalid", "write postgresql://USER@HOST/NAME "
                              "and percent-encode special characters") from None
        except psycopg.Error as error:
            raise MirrorError(f"PostgreSQL: {' '.join(str(error).split())}",
                              "check the URL, and that the database exists") from None

    def execute(self, statement: str, *values: object) -> Any:
        # Its text cannot hold U+0000. The noncharacter U+FFFF escapes that, so keys stay distinct.
        return self.connection.execute(statement.replace("?", "%s"), [
            v.replace("\uffff", "\uffff1").replace("\0", "\uffff0") if isinstance(v, str) else v
            for v in values])

    def select(self, query: str, *values: object) -> list[tuple[Any, ...]]:
        def as_written(value: object) -> object:
            if isinstance(value, str):
                return re.sub("\uffff([01])", lambda escape: "\0\uffff"[int(escape[1])], value)
            if isinstance(value, Decimal):
                return f"{value:f}"
            return value.isoformat() if isinstance(value, date) else value
        return [tuple(map(as_written, row)) for row in self.execute(f"select {query}", *values)]

    def begin(self) -> None:
        self.execute("begin isolation level read committed")
        self.execute(f"select pg_advisory_xact_lock({ADVISORY_LOCK}, hashtext(current_schema()))")

    def names(self) -> set[str]:
        # A table also defines a type of its name. The server moves array types out of the way.
        schema = "(select oid from pg_namespace where nspname = current_schema())"
        return {name for name, in self.execute(
            f"select relname from pg_class where relnamespace = {schema} union "
            f"select typname from pg_type where typnamespace = {schema} and typcategory <> 'A'")}


@contextlib.contextmanager
def connect(target: str) -> Iterator[Database]:
    """Reports the driver's errors as MirrorError."""
    scheme, is_url, _ = target.partition("://")
    if is_url and scheme not in ("postgresql", "postgres"):
        raise BadArgument("database", f"{scheme}:// is not supported",
                          "give the path of an SQLite file, or postgresql://USER@HOST/NAME")
    database = PostgreSQL(target) if is_url else SQLite(target)
    try:
        yield database
    except database.error as error:
        raise MirrorError(f"{'PostgreSQL' if is_url else target}: {' '.join(str(error).split())}",
                          "fix that and start the mirror again; it resumes where it was") from error
    finally:
        database.connection.close()
