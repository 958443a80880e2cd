# SPDX-FileCopyrightText: The rollcall authors
# SPDX-License-Identifier: Apache-2.0
"""Shards with one owner each: the workers that own them, and the map for routers."""

import math
import threading
from collections.abc import Iterator, Mapping
from dataclasses import field
from typing import Literal, Protocol

from ._arguments import Duration, key_bytes, number
from ._candidacy import Candidacy, Plan, Wait
from ._compat import Self
from ._library import CLOSED, SHARD_NEWS, Result, quick
from ._waiting import Deadline, interruptible, wait_for
from .errors import LeadershipLost, NotAllowed
from .records import Record, dataclass

SHARDS_MAX = 4096


def shard_of(key: str | bytes, count: int) -> int:
    """The shard that a key belongs to. It is the same in every process, language and version."""
    data = key_bytes(key)
    return int(quick.rollcall_shard_of(data, len(data), number("count", count, 1, SHARDS_MAX)))


@dataclass(kw_only=True, eq=False, repr=False)
class ShardEvent(Record):
    """A change in what a worker owns."""

    #: gained: load the shard's state, and begin. asked: save it, stop, and call release().
    #: lost: stop, and do not write, because another worker may own the shard by now.
    type: Literal["gained", "asked", "lost"] = "gained"
    shard: int = 0
    #: The fencing token: higher than that of every earlier owner of this shard.
    token: int = 0


@dataclass(kw_only=True, eq=False, repr=False)
class Shard(Record):
    """One entry of a ShardMap."""

    shard: int = 0
    #: A worker's id; empty if no worker is active.
    owner: str = ""
    token: int = 0
    asked: bool = False


@dataclass(kw_only=True, eq=False, repr=False)
class ShardOwner(Record):
    """A worker, as routers see it."""

    id: str = ""
    address: str = ""
    meta: dict[str, str] = field(default_factory=dict)
    state: Literal["active", "draining", "condemned"] = "active"
    #: How many shards it owns.
    shards: int = 0
    #: How many of those it has been asked for.
    asked: int = 0
    #: For how long it has been asked without releasing a shard.
    stuck_ms: float = field(default=0, compare=False)


@dataclass(kw_only=True, eq=False, repr=False)
class ShardMap(Record):
    """Who owns each shard of a group, as of one view."""

    group: str = ""
    view: int = 0
    workers: list[ShardOwner] = field(default_factory=list)
    #: By number. In a watch, this is empty while the group has never had shards.
    shards: list[Shard] = field(default_factory=list)
    #: As in Group.
    stale_ms: float | None = field(default=None, compare=False)

    @classmethod
    def _of(cls, result: Result) -> Self:
        fields = result.consume()
        fields["workers"] = [ShardOwner._from_json(one) for one in fields["workers"]]
        fields["shards"] = [Shard._from_json(one) for one in fields["shards"]]
        return cls._from_json(fields)

    def owner_of(self, key: str | bytes) -> ShardOwner | None:
        """The owner of the key's shard. It may have lost that since, and then refuses the work."""
        owner = self.shards[shard_of(key, len(self.shards))].owner if self.shards else ""
        return next((worker for worker in self.workers if worker.id == owner), None)


class BaseWorker(Candidacy):
    """What does not wait."""

    def __init__(self, plan: Plan, count: int, progress_seconds: float) -> None:
        super().__init__(plan)
        #: How many shards the group has.
        self.count: int = count
        self._progress_seconds = progress_seconds

    def held(self) -> dict[int, int]:
        """The shards that this worker may work on now, as {shard: token}.

        A shard is listed as soon as it is granted, perhaps before take() has reported it.
        """
        if not self._is_active:
            return {}
        held = Result(quick.rollcall_shards_held, self._candidate).consume()["shards"]
        return {one["shard"]: one["token"] for one in held}

    def token(self, shard: int) -> int:
        """The fencing token of one shard; 0 if this worker must not work on it now."""
        shard = number("shard", shard, 0, self.count - 1)
        return int(quick.rollcall_shards_token(self._candidate, shard)) if self._is_active else 0

    def release(self, shard: int, token: int | None = None) -> bool:
        """Gives up a shard, and does not wait. Stop working on it first.

        Without a token, it means the one that take() has reported. Returns False if the worker does
        not own the shard with that token any more.
        """
        shard = number("shard", shard, 0, self.count - 1)
        token = 0 if token is None else number("token", token, 1, 2**64 - 1)
        return self._is_active and bool(
            quick.rollcall_shards_release(self._candidate, shard, token))

    def drain(self) -> None:
        """Has this worker asked for all its shards, and gives it no more. Does not wait."""
        self._expect_entered()
        quick.rollcall_shards_drain(self._candidate)

    def _expect_entered(self) -> None:
        if not self._first_token:
            raise NotAllowed(f"this process has not joined {self.group}; use shards() in `with`")

    def _waits_for_events(self, timeout: Duration | None,
                          events: list[ShardEvent]) -> Iterator[Wait]:
        """Fills `events`."""
        self._expect_entered()
        deadline = Deadline(timeout)
        while not (taken := self._take_now()):
            if not (left := deadline.left()):
                return
            yield SHARD_NEWS | CLOSED, min(left, self._progress_interval())
        events += taken

    def _progress_interval(self) -> float:
        """A program that waits for this worker makes progress, and must tell the library so."""
        return self._progress_seconds / 4 or math.inf

    def _take_now(self) -> list[ShardEvent]:
        # First, because the library joins again as soon as the program has taken a loss.
        if (state := self._state()) & SHARD_NEWS:
            self._log_news(state)
        if not (result := Result(quick.rollcall_shards_take, self._candidate, 0)):
            return []
        events = [ShardEvent._from_json(one) for one in result.consume()["events"]]
        # The loss may have come after the state was read, or the lease may be back already.
        if any(event.type == "lost" for event in events) and not self._state() & CLOSED:
            self._log_loss()
        return events


class Worker(BaseWorker):
    """`with` joins the group. Its end hands all shards to the others, so stop the work first.

    After a lost lease, the worker joins again once the program calls take(), held() or token().
    """

    def __enter__(self) -> Self:
        self._enter()
        return self

    def __exit__(self, *_: object) -> None:
        self._end()
        self._leave_now()

    def set_meta(self, meta: Mapping[str, str]) -> None:
        """As Lease.set_meta(). It also counts when this process joins again."""
        interruptible(self._set_meta, meta)

    def take(self, timeout: Duration | None = None) -> list[ShardEvent]:
        """What has changed since the last call; empty if nothing did in time.

        Losses and asks come first, and gains come a few at a time.
        """
        events: list[ShardEvent] = []
        for wait in self._waits_for_events(timeout, events):
            wait_for(self._candidate, *wait)
        return events


class _Event(Protocol):
    def set(self) -> None: ...

    def is_set(self) -> bool: ...


class BaseOwnedShard:
    """What does not wait."""

    _stop: _Event

    def __init__(self, worker: BaseWorker, number: int, token: int) -> None:
        #: From 0 to count - 1.
        self.number: int = number
        #: The fencing token: higher than that of every earlier owner of this shard.
        self.token: int = token
        self._worker = worker
        self._is_over = False

    def check(self) -> None:
        """Raises LeadershipLost once the shard is lost, or its function has ended.

        It still passes after the function is asked to stop, so that the function can save its work.
        """
        if not self._is_held():
            raise LeadershipLost(
                f"this process does not own shard {self.number} of {self._worker.group} any more")

    def _is_held(self) -> bool:
        if not self._is_over and self._worker.token(self.number) != self.token:
            self._is_over = True  # although the lease may come back with the same token
        return not self._is_over

    def _must_stop(self) -> bool:
        return not self._is_held() or self._stop.is_set()


class OwnedShard(BaseOwnedShard):
    """One ownership of one shard, as the function of run_shards() gets it."""

    _stop: threading.Event

    def __init__(self, worker: BaseWorker, number: int, token: int) -> None:
        super().__init__(worker, number, token)
        self._stop = threading.Event()

    def wait_stop(self, timeout: Duration | None = None) -> bool:
        """Sleeps until the function should return. False if the timeout passes first."""
        deadline = Deadline(timeout)
        while not self._must_stop():
            if not (left := deadline.left()):
                return False
            self._stop.wait(min(left, self._worker._progress_interval()))
        return True
