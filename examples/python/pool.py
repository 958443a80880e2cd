# SPDX-FileCopyrightText: The rollcall authors
# SPDX-License-Identifier: Apache-2.0
"""pool.py NAME DATABASE: a worker that also stands by as the pool's scheduler.

The scheduler gives each new or orphaned job to a worker. The database refuses its writes once it
has seen a higher fencing token, so a scheduler that wakes from a pause does no harm.
"""
import asyncio
import sqlite3
import sys

import rollcall
import rollcall.aio

SCHEMA = """
CREATE TABLE IF NOT EXISTS fence AS SELECT 0 AS token;
CREATE TABLE IF NOT EXISTS jobs (id INTEGER PRIMARY KEY, worker TEXT, token INT, done INT);
"""


def assign(database: sqlite3.Connection, token: int, workers: rollcall.Group) -> None:
    with database:  # one transaction
        if not database.execute("UPDATE fence SET token = ?1 WHERE token <= ?1", [token]).rowcount:
            raise rollcall.LeadershipLost("the database has seen a higher token")
        database.execute("INSERT INTO jobs (token, done) VALUES (?, 0)", [token])
        for (job,) in database.execute("SELECT id FROM jobs WHERE NOT done").fetchall():
            if owner := workers.owner_of(str(job)):
                database.execute("UPDATE jobs SET worker = ? WHERE id = ?", [owner.id, job])


async def schedule(cluster: rollcall.aio.Client, name: str, database: sqlite3.Connection) -> None:
    while True:
        try:
            # Those who wait to lead are the group's other members, so the group is the pool.
            async with cluster.lead("pool", name) as lease:
                print("scheduling with token", lease.token, flush=True)
                while True:
                    assign(database, lease.token, await cluster.group("pool"))
                    await asyncio.sleep(0.1)
        except (rollcall.LeadershipLost, rollcall.NoQuorum, rollcall.Unreachable) as error:
            print(error, flush=True)


async def work(name: str, database: sqlite3.Connection) -> None:
    while True:
        with database:
            for (job,) in database.execute(
                    "UPDATE jobs SET done = 1 WHERE worker = ? AND NOT done RETURNING id", [name]):
                print("did job", job, flush=True)
        await asyncio.sleep(0.1)


async def main(name: str, path: str) -> None:
    database = sqlite3.connect(path, timeout=60)
    database.executescript(SCHEMA)
    async with rollcall.aio.Client() as cluster:
        await asyncio.gather(schedule(cluster, name, database), work(name, database))


if __name__ == "__main__":
    if len(sys.argv) != 3:
        sys.exit(__doc__)
    asyncio.run(main(*sys.argv[1:]))
