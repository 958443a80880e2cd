# SPDX-FileCopyrightText: The rollcall authors
# SPDX-License-Identifier: Apache-2.0
"""worker.py HISTORY NAME AGENTS COLLEAGUE: a program that records the work that it gets done.

It leads a group of its own for good, and stands by for that of its colleague. It takes turns with
all others at a leadership and a lock, works on shards, and watches the registers.
"""
import logging
import math
import os
import pathlib
import sys
import threading
import time
import traceback
from collections.abc import Callable

import rollcall
from history import REGISTERS, Error, Held, History, Lost, PythonView, Started
from workload import (JOB, LOCK, RESTLESS, ROUTER, SHARD_COUNT, SHARDS, post_of, shard_name,
                      term_name)

SAMPLE_SECONDS = 0.2
TURN_SECONDS = {JOB: 0.5, LOCK: 0.2}
BALANCE_AFTER_SECONDS = 1
# The restless program leaves the shards and returns, so that all others gain and release some.
STAY_SECONDS, AWAY_SECONDS = 3, 1.5


class Worker:
    def __init__(self, history: History, name: str, agents: str) -> None:
        self._history, self._name, self._client = history, name, rollcall.Client(agents)

    def start(self, colleague: str) -> None:
        self._history.add(Started(self._name, time.monotonic()))
        self._repeat(self._watch)
        if self._name == ROUTER:
            return
        self._repeat(lambda: self._lead(post_of(self._name)))
        self._repeat(lambda: self._stand_by(post_of(colleague)))
        self._repeat(lambda: self._lead(JOB))
        self._repeat(self._lock)
        self._repeat(self._work_on_shards)

    def _repeat(self, action: Callable[[], None]) -> None:
        def repeat() -> None:
            try:
                while True:
                    action()
            except Exception:
                self._history.add(Error(f"{self._name}: {traceback.format_exc()}"))
                os._exit(1)

        threading.Thread(target=repeat).start()

    def _record(self, work: str, token: Callable[[], int]) -> bool:
        """The clock is read first, so that a pause cannot move a sample past the lease's end."""
        now = time.monotonic()
        if held := token():
            self._history.add(Held(term_name(self._name, held), now, work, held))
        return bool(held)

    def _record_loss(self, work: str) -> None:
        self._history.add(Lost(self._name, time.monotonic(), work))

    def _hold(self, group: str, lease: rollcall.Lease) -> None:
        end = time.monotonic() + TURN_SECONDS.get(group, math.inf)
        while self._record(group, lambda: lease.token if lease.held else 0):
            if time.monotonic() > end:
                return
            lease.wait_lost(SAMPLE_SECONDS)
        self._record_loss(group)

    def _lead(self, group: str) -> None:
        with self._client.lead(group) as lease:
            self._hold(group, lease)

    def _stand_by(self, group: str) -> None:
        if any(held.group == group for held in self._history.of(Held)):
            self._lead(group)
        time.sleep(SAMPLE_SECONDS)

    def _lock(self) -> None:
        try:
            with self._client.lock(LOCK) as lease:
                self._hold(LOCK, lease)
        except rollcall.LeadershipLost:
            self._record_loss(LOCK)

    def _work_on_shards(self) -> None:
        with self._client.shards(SHARDS, SHARD_COUNT,
                                 balance_after=BALANCE_AFTER_SECONDS) as worker:
            end = time.monotonic() + (STAY_SECONDS if self._name == RESTLESS else math.inf)
            while time.monotonic() < end:
                events = worker.take(SAMPLE_SECONDS)
                for shard in worker.held():
                    self._record(shard_name(shard), lambda: worker.token(shard))
                for event in events:
                    if event.type == "asked":
                        worker.release(event.shard, event.token)
                    elif event.type == "lost":
                        self._record_loss(shard_name(event.shard))
        time.sleep(AWAY_SECONDS)

    def _watch(self) -> None:
        """The watch is never opened again, because the library itself must move it."""
        for group in self._client.watch_group(REGISTERS):
            self._history.add(PythonView(self._name, time.monotonic(), group.view, {}))


def main(path: str, name: str, agents: str, colleague: str) -> None:
    logging.basicConfig(format="%(asctime)s %(message)s")
    logging.Formatter.converter = time.gmtime
    Worker(History(pathlib.Path(path)), name, agents).start(colleague)
    threading.Event().wait()


if __name__ == "__main__":
    main(*sys.argv[1:])
