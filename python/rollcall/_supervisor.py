# SPDX-FileCopyrightText: The rollcall authors
# SPDX-License-Identifier: Apache-2.0
"""Runs one function for each shard of a worker, for run_shards().

The library decides when a shard is gained, released or tried again. This only starts the functions,
tells them to stop, and reports their ends.
"""

import concurrent.futures
import contextlib
import inspect
import threading
import time
from collections.abc import Callable, Iterator
from typing import Generic, TypeVar

from ._candidacy import Wait
from ._library import quick
from ._waiting import SLICE_SECONDS, Deadline, in_thread, log, wait_for
from .errors import Error, LeadershipLost
from .shards import BaseOwnedShard, BaseWorker, OwnedShard, ShardEvent, Worker

S = TypeVar("S", bound=BaseOwnedShard)
# No descriptor tells of a stop event, or of the end of a function.
POLL_SECONDS = 0.1
# The cluster shows the shard of a function that hangs as owned, so the warning is repeated.
WARNING_INTERVAL_SECONDS = 60


class Supervisor(Generic[S]):
    """What does not wait. Any thread may call on_end(); one thread or task calls the rest."""

    def __init__(self, worker: BaseWorker, kind: type[S], start: Callable[[S], None]) -> None:
        self._worker, self._kind, self._start = worker, kind, start
        self._latest: dict[int, S] = {}
        self._running: set[S] = set()
        # When to warn of each function that was told to stop.
        self._overdue_at: dict[S, float] = {}
        self._is_winding_down = False

    def waits_to_work(self, deadline: Deadline, must_stop: Callable[[], bool]) -> Iterator[Wait]:
        """Joins, and follows the worker's events until `must_stop` is true."""
        for awaited, limit in self._worker._waits_to_lead(deadline):
            if must_stop():
                return
            yield awaited, min(limit, POLL_SECONDS)
        while not must_stop():
            events: list[ShardEvent] = []
            yield from self._worker._waits_for_events(POLL_SECONDS, events)
            for event in events:
                self._on_event(event)
            self._warn_of_overdue()

    def wind_down(self) -> bool:
        """Stops all functions. Call it again after a pause for as long as it returns True."""
        if not self._is_winding_down and self._worker._is_active:
            self._is_winding_down = True
            self._worker.drain()  # so that each shard moves as soon as its own function returns
            for shard in self._running.copy():
                self._stop(shard)
        if not self._running:
            return False
        with contextlib.suppress(Error):  # the functions see that in check()
            for event in self._worker._take_now():
                self._on_event(event)
        self._warn_of_overdue()
        return True

    def on_end(self, shard: S, error: BaseException | None) -> None:
        is_loss = isinstance(error, LeadershipLost) and not shard._is_held()
        shard._is_over = True
        pause_ms = quick.rollcall_shards_end_work(self._worker._candidate, shard.number,
                                                  error is not None)
        try:
            if error is not None and not is_loss:
                log.error("the work on shard %d of %s has failed%s", shard.number,
                          self._worker.group,
                          f"; releasing it, and if it comes back, trying again in "
                          f"{pause_ms / 1000:g} s" if pause_ms else "",
                          exc_info=error)
        finally:
            self._running.discard(shard)

    def _on_event(self, event: ShardEvent) -> None:
        if event.type == "gained" and self._is_winding_down:
            self._worker.release(event.shard, event.token)
        elif event.type == "gained":
            self._begin(self._kind(self._worker, event.shard, event.token))
        elif (shard := self._latest.get(event.shard)) in self._running:
            assert shard
            if event.type == "lost":
                shard._is_over = True
            self._stop(shard)

    def _begin(self, shard: S) -> None:
        quick.rollcall_shards_begin_work(self._worker._candidate, shard.number, shard.token)
        self._latest[shard.number] = shard
        self._running.add(shard)
        try:
            self._start(shard)
        except Exception as error:  # no thread or memory is left
            self.on_end(shard, error)

    def _stop(self, shard: S) -> None:
        if not shard._stop.is_set():
            shard._stop.set()
            self._overdue_at[shard] = time.monotonic() + self._worker._plan.ttl

    def _warn_of_overdue(self) -> None:
        now = time.monotonic()
        self._overdue_at = {shard: at for shard, at in self._overdue_at.items()
                            if shard in self._running}
        if overdue := [shard for shard, at in self._overdue_at.items() if at <= now]:
            log.warning("the work on these shards of %s has not returned %g s after it was told to "
                        "stop: %s; until it does, this worker can neither leave nor serve them",
                        self._worker.group, self._worker._plan.ttl,
                        ", ".join(map(str, sorted(shard.number for shard in overdue))))
        for shard in overdue:
            self._overdue_at[shard] = now + WARNING_INTERVAL_SECONDS


def run_in_threads(worker: Worker, work: Callable[[OwnedShard], object],
                   stop: threading.Event | None) -> None:
    """The supervisor has a thread too, so that no signal handler can interrupt its steps."""
    is_interrupted = False

    def call(shard: OwnedShard) -> None:
        try:
            if inspect.iscoroutine(result := work(shard)):
                result.close()
                raise TypeError("work: it has returned a coroutine; use rollcall.aio for those")
        except BaseException as error:
            supervisor.on_end(shard, error)
        else:
            supervisor.on_end(shard, None)

    def start(shard: OwnedShard) -> None:
        threading.Thread(target=call, args=[shard], name=f"{worker.group}-{shard.number}",
                         daemon=True).start()

    def must_stop() -> bool:
        return is_interrupted or (stop is not None and stop.is_set())

    def supervise() -> None:
        deadline = worker._begin()
        try:
            for wait in supervisor.waits_to_work(deadline, must_stop):
                wait_for(worker._candidate, *wait)
        finally:
            while supervisor.wind_down():
                time.sleep(POLL_SECONDS)
            worker.__exit__()

    supervisor = Supervisor(worker, OwnedShard, start)
    supervision = None
    try:
        supervision = in_thread(supervise)
        _await(supervision)
    finally:
        is_interrupted = True
        if supervision:
            _await(supervision)  # after a second interruption, the supervisor goes on by itself
    supervision.result()


def _await(future: "concurrent.futures.Future[None]") -> None:
    while not future.done():
        with contextlib.suppress(concurrent.futures.TimeoutError):
            future.exception(SLICE_SECONDS)
