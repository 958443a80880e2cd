#!/usr/bin/python3
# SPDX-FileCopyrightText: The rollcall authors
# SPDX-License-Identifier: Apache-2.0
"""Runs the guide's worker, examples/python/invoices.py, against a PostgreSQL of its own.

Each load of a shard takes 2 s, and one shard has an order that cannot be billed. While orders
arrive, the workers are replaced one by one, killed and paused. Then no order may have two invoices,
and each order outside that shard must have one. A worker that is paused in a transaction must not
block its successor.

Set PYTHONPATH to python and tests/support, and ROLLCALL_LIBRARY as for examples_test.py.
The exit code is 1 if a check objected or judged nothing.
"""
import argparse
import itertools
import os
import pathlib
import random
import shutil
import signal
import sys
import tempfile
import threading
import time
from typing import Any

import psycopg
from rig import ROOT, Program, Rig, eventually

EXAMPLES = ROOT / "examples/python"
WORKERS = 3
POISON_SHARD, POISON_POSITION = 7, 20
# Longer than the worker's lease.
PAUSE_SECONDS = 15
CATCH_UP_SECONDS = 120
# The claim is the worker's load. A sequence keeps its count even if the claim is rolled back.
SLOW_LOADS = """
CREATE SEQUENCE loads;
CREATE FUNCTION load() RETURNS trigger LANGUAGE plpgsql AS
    'BEGIN PERFORM nextval(''loads''), pg_sleep(2); RETURN NEW; END';
CREATE TRIGGER load BEFORE UPDATE OF token ON offsets FOR EACH ROW EXECUTE FUNCTION load();
"""
# So that a pause often begins between a checkpoint and its commit.
SLOW_SAVES = """
CREATE FUNCTION save() RETURNS trigger LANGUAGE plpgsql AS
    'BEGIN PERFORM pg_sleep(0.1); RETURN NEW; END';
CREATE TRIGGER save BEFORE UPDATE OF position ON offsets FOR EACH ROW EXECUTE FUNCTION save();
"""
HOLDING_ROWS = """
SELECT count(*) FROM pg_stat_activity WHERE state = 'idle in transaction'
    AND backend_xid IS NOT NULL AND state_change < now() - interval '1 s'
"""
BLOCKED = """
SELECT count(*) FROM pg_stat_activity
WHERE wait_event_type = 'Lock' AND query_start < now() - interval '3 s'
"""
ORDER = """
INSERT INTO orders SELECT shard, %(position)s,
    CASE WHEN (shard, %(position)s) = (%(poison_shard)s, %(poison_position)s) THEN '12,50 EUR'
         ELSE '12.50' END
FROM offsets
"""
DOUBLED = "SELECT count(*) - count(DISTINCT (shard, position)) FROM invoices"
MISSING = f"""
SELECT count(*) FROM orders LEFT JOIN invoices USING (shard, position)
WHERE cents IS DISTINCT FROM 1250 AND shard <> {POISON_SHARD}
"""


def start_postgres(rig: Rig) -> None:
    """It listens only on a socket in its own directory, which PGHOST then names."""
    versions = sorted(pathlib.Path("/usr/lib/postgresql").glob("*/bin/initdb"))
    if not versions:
        sys.exit("postgres_trial: Debian's package postgresql is not installed")
    directory = rig.enter_context(tempfile.TemporaryDirectory())
    as_owner = []
    if os.geteuid() == 0:  # which PostgreSQL refuses
        shutil.chown(directory, "nobody")
        as_owner = ["setpriv", "--reuid=nobody", "--regid=nogroup", "--clear-groups"]
    for name in [name for name in os.environ if name.startswith("PG")]:
        del os.environ[name]
    os.environ.update(PGHOST=directory, PGUSER="trial", PGDATABASE="postgres")
    tools, data = versions[-1].parent, f"{directory}/data"
    initdb = rig.run(*as_owner, tools / "initdb", "--no-sync", "--auth=trust", "--username=trial",
                     "--no-locale", "--encoding=UTF8", data)
    assert initdb.wait() == 0, initdb.said()
    server = rig.run(*as_owner, tools / "postgres", "-D", data, "-k", directory,
                     "-c", "listen_addresses=", "-c", "max_connections=200")
    rig.callback(server.wait)
    rig.callback(server.send_signal, signal.SIGQUIT)  # its children are in other process groups
    server.says("ready to accept connections")


class Trial:
    def __init__(self, rig: Rig, seed: int) -> None:
        start_postgres(rig)
        self._database = rig.enter_context(psycopg.connect(autocommit=True))
        self._database.execute((EXAMPLES / "invoices.sql").read_text() + SLOW_LOADS + SLOW_SAVES)
        self._random = random.Random(seed)
        self._machines = itertools.cycle(rig.cluster(3))
        self._all_workers: list[Program] = []
        self._workers = [self._start_worker() for _ in range(WORKERS)]
        self._counts = {"replacements": 0, "kills": 0, "pauses": 0,
                        "rows locked by a paused worker": 0}
        self._blocked = 0
        self._unexpected_ends: list[str] = []

    def _start_worker(self) -> Program:
        self._all_workers.append(next(self._machines).run(sys.executable, EXAMPLES / "invoices.py"))
        return self._all_workers[-1]

    def _number(self, query: str) -> int:
        row: Any = self._database.execute(query).fetchone()
        return int(row[0])

    def _place_orders(self, stop: threading.Event) -> None:
        for position in itertools.count(1):
            self._database.execute(ORDER, {"position": position, "poison_shard": POISON_SHARD,
                                           "poison_position": POISON_POSITION})
            if stop.wait(0.1):
                return

    def _rest(self) -> None:
        """Sometimes less than a load, so that faults also strike during one."""
        time.sleep(self._random.uniform(0.5, 5))

    def _end(self, worker: Program, how: signal.Signals) -> None:
        self._workers.remove(worker)
        worker.send_signal(how)
        eventually(lambda: worker.poll() is not None, worker.said)
        if worker.returncode != (0 if how == signal.SIGTERM else -how):
            self._unexpected_ends.append(f"exit code {worker.returncode}: {worker.said()[-2000:]}")

    def _update_all(self) -> None:
        for old in list(self._workers):
            self._workers.append(self._start_worker())
            time.sleep(2)
            self._end(old, signal.SIGTERM)
            self._counts["replacements"] += 1
            self._rest()

    def _kill_one(self) -> None:
        self._end(self._random.choice(self._workers), signal.SIGKILL)
        self._counts["kills"] += 1
        self._rest()
        self._workers.append(self._start_worker())
        time.sleep(self._random.uniform(10, 14))  # balance_after, and then perhaps a load

    def _pause_one(self) -> None:
        worker = self._random.choice(self._workers)
        worker.send_signal(signal.SIGSTOP)
        time.sleep(2)
        self._counts["rows locked by a paused worker"] += self._number(HOLDING_ROWS)
        time.sleep(PAUSE_SECONDS - 2)
        self._blocked += self._number(BLOCKED)
        worker.send_signal(signal.SIGCONT)
        self._counts["pauses"] += 1
        self._rest()

    def disturb(self, rounds: int) -> None:
        eventually(lambda: self._number("SELECT count(*) FROM offsets WHERE token > 0"),
                   self._workers[0].said)
        stop = threading.Event()
        shop = threading.Thread(target=self._place_orders, args=[stop])
        shop.start()
        try:
            for number in range(rounds):
                for step in (self._update_all, self._kill_one, self._kill_one, self._pause_one):
                    step()
                print(f"round {number + 1}: {self._number(MISSING)} orders wait", flush=True)
        finally:
            stop.set()
            shop.join()

    def judge(self) -> list[str]:
        """Prints the figures, and returns the objections."""
        billed_meanwhile = self._number("SELECT count(*) FROM invoices")
        started = time.monotonic()
        while self._number(MISSING) and time.monotonic() - started < CATCH_UP_SECONDS:
            time.sleep(0.5)
        print(f"the workers went on for {time.monotonic() - started:.1f} s after the last order")
        for worker in list(self._workers):
            self._end(worker, signal.SIGTERM)
        said = "".join(worker.said() for worker in self._all_workers)
        must_happen = self._counts | {
            "orders": self._number(f"SELECT count(*) FROM orders WHERE shard <> {POISON_SHARD}"),
            "invoices during the faults": billed_meanwhile,
            "loads": self._number("SELECT last_value - 1 + is_called::int FROM loads"),
            "failures of the poison shard": said.count("ValueError: could not convert")}
        must_not_happen = {"doubled": self._number(DOUBLED), "missing": self._number(MISSING),
                           "successors blocked by a paused worker": self._blocked,
                           "unexpected ends of workers": len(self._unexpected_ends)}
        for name, count in (must_happen | must_not_happen).items():
            print(f"{count:8} {name}")
        return [*(f"judged nothing: no {name}" for name, count in must_happen.items() if not count),
                *(f"{count} {name}" for name, count in must_not_happen.items() if count),
                *self._unexpected_ends]


def main() -> int:
    parser = argparse.ArgumentParser(description=__doc__,
                                     formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("--rounds", type=int, default=5, help="each takes about a minute")
    parser.add_argument("--seed", type=int, default=random.randrange(10**6))
    options = parser.parse_args()
    print("seed", options.seed, flush=True)
    with Rig() as rig:
        trial = Trial(rig, options.seed)
        trial.disturb(options.rounds)
        objections = trial.judge()
    for objection in objections:
        print("postgres_trial:", objection, file=sys.stderr)
    return 1 if objections else 0


if __name__ == "__main__":
    sys.exit(main())
