# SPDX-FileCopyrightText: The rollcall authors
# SPDX-License-Identifier: Apache-2.0
"""As much of psycopg as invoices.py uses, on the SQLite file in PGDATABASE.

So the example's own SQL runs without a server. tests/examples/postgres_trial.py uses the real one.
"""
import contextlib
import os
import sqlite3
import threading
from collections.abc import Iterator, Sequence

# SQLite has one writer at a time, and lets the others poll.
_writer = threading.RLock()


class Cursor:
    def __init__(self, cursor: sqlite3.Cursor) -> None:
        self._rows = cursor.fetchall()  # a statement commits only after its last row
        self.rowcount = cursor.rowcount

    def fetchall(self) -> list[tuple[object, ...]]:
        return self._rows

    def fetchone(self) -> tuple[object, ...] | None:
        return self._rows[0] if self._rows else None


class Connection:
    def __init__(self, database: sqlite3.Connection) -> None:
        self._database = database

    def execute(self, statement: str, values: Sequence[object]) -> Cursor:
        with _writer:
            return Cursor(self._database.execute(statement.replace("%s", "?"), values))

    @contextlib.contextmanager
    def transaction(self) -> Iterator[None]:
        with _writer, self._database:
            self._database.execute("BEGIN IMMEDIATE")
            yield


@contextlib.contextmanager
def connect(autocommit: bool, **_: str) -> Iterator[Connection]:
    assert autocommit
    database = sqlite3.connect(os.environ["PGDATABASE"], timeout=60, isolation_level=None)
    with contextlib.closing(database):
        database.execute("PRAGMA synchronous = OFF")
        yield Connection(database)
