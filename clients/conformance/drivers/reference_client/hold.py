# SPDX-FileCopyrightText: The rollcall authors
# SPDX-License-Identifier: Apache-2.0
"""One hold, from its join to its end. Numbers in comments are the five rules of docs/holds.md."""
import asyncio
import contextlib
import dataclasses
import uuid
from collections.abc import Awaitable, Callable
from typing import Any, Literal

from . import errors
from .clock import Clock, Moment
from .meta import send_meta
from .session import Answer, Failed, Listener, Session

RETRY_SECONDS = 0.25
#: A timer may stop while the host sleeps, so the clock is read at least this often.
TIMER_SECONDS_MAX = 1
FAILED_SHARD_SECONDS = 1
RELEASED_MAX = 1000


@dataclasses.dataclass(frozen=True)
class Terms:
    group: str
    ttl: float
    limit: int = 1
    shards: int = 0
    balance_after: float = 10
    is_try: bool = False
    wants_witness: bool = False


class Lease:
    """One grant, as its work sees it."""

    def __init__(self, hold: "Hold", shard: int, token: int) -> None:
        self.hold, self.shard, self.token = hold, shard, token
        self.stop = asyncio.Event()
        self.is_revoked = False

    def is_held(self) -> bool:
        return not self.is_revoked and not self.hold.is_over()

    async def set_meta(self, meta: dict[str, str]) -> None:
        if not self.is_held():
            raise errors.Lost("the lease has ended")
        await self.hold.set_meta(meta)


Work = Callable[[Lease], Awaitable[None]]


async def _wait(event: asyncio.Event, seconds: float | None) -> None:
    with contextlib.suppress(TimeoutError):
        async with asyncio.timeout(seconds):
            await event.wait()


class Hold:
    def __init__(self, session: Session, clock: Clock, terms: Terms, work: Work) -> None:
        self._session, self._clock, self._terms, self._work = session, clock, terms, work
        self._id = str(uuid.uuid4())  # (1)
        self._ticket: str | None = None
        self._deadline = clock.now()
        self._timer: asyncio.TimerHandle | None = None
        self._wake = asyncio.Event()
        #: By shard: the grants of the latest answer, the highest token that was started or
        #: declined, and the work that has not returned.
        self._grants: dict[int, dict[str, Any]] = {}
        self._taken: dict[int, int] = {}
        self._running: dict[int, Lease] = {}
        self._tasks: set[asyncio.Task[None]] = set()
        #: The agents that have failed since the last answer, until all have.
        self._failures: dict[str, errors.Error] = {}
        self._is_stopping = self._has_expired = self._has_ended = False
        self.is_watched = False
        #: Without shards: the work has run, and whether the lease outlasted it.
        self.has_worked = self.was_lost = False
        #: What the caller must be told: a refusal, or the exception of the work.
        self.error: Exception | None = None

    def is_over(self) -> bool:
        if self._running and self._clock.seconds_until(self._deadline) <= 0:  # (2)
            self._has_expired = True
        return self._has_expired or self._has_ended  # (3)

    def stop(self) -> None:
        self._is_stopping = True
        self._update_work()
        self._wake.set()

    async def run(self) -> None:
        """Returns once all work has. Call end() next."""
        self._session.holds[self._id] = Listener(self._terms.ttl, self._wake.set)
        while not self.is_over() and (self._running or not self._is_stopping):  # (3, 5)
            self._wake.clear()
            sent = self._clock.now()
            answer = await self._session.send(self._call(), set(self._failures))
            if self.is_over():  # (3)
                break
            if isinstance(answer, Failed):
                self._on_failure(answer)
                await asyncio.sleep(self._clock.seconds_until(sent.plus(RETRY_SECONDS)))
            elif "ended" in answer:
                self._has_ended = True
            else:
                self._on_renewal(sent, answer)
                due = sent.plus(answer["again_ms"] / 1000)
                await _wait(self._wake, self._clock.seconds_until(due))
        self._update_work()
        await asyncio.gather(*self._tasks)  # (5)

    async def set_meta(self, meta: dict[str, str]) -> None:
        call = self._name() | {"action": "set_meta", "ticket": self._ticket, "meta": meta}
        try:
            await send_meta(list(self._session.agents), call)
        except errors.Lost:
            self._has_ended = True  # as after `ended`
            self._update_work()
            raise

    async def end(self) -> None:
        call = self._name() | {"end": True, "lapsed": self._has_expired}
        if self._ticket:
            call["ticket"] = self._ticket
        self._failures.clear()
        is_repeat = False
        while isinstance(answer := await self._session.send(call, set(self._failures)), Failed):
            if self._note(answer) == "refused":  # (5)
                break
            is_repeat = True
            await asyncio.sleep(RETRY_SECONDS)
        else:
            # A repeat may find only that an earlier attempt has taken effect.
            self.was_lost |= not is_repeat and answer.get("ended", {}).get("reason") != "left"
        del self._session.holds[self._id]

    def _name(self) -> dict[str, Any]:
        return {"action": "hold", "group": self._terms.group, "id": self._id}

    def _call(self) -> dict[str, Any]:
        terms = self._terms
        member: dict[str, Any] = {"ttl": f"{terms.ttl:.3f}s"}
        if terms.shards:
            member |= {"shards": terms.shards, "balance_after": f"{terms.balance_after:.3f}s"}
        else:
            member |= {"limit": terms.limit}
        optional = {"ticket": self._ticket, "released": self._released()[:RELEASED_MAX],
                    "drain": self._is_stopping and terms.shards > 0, "watch": terms.wants_witness}
        return self._name() | {"member": member} | {k: v for k, v in optional.items() if v}

    def _released(self) -> list[dict[str, int]]:
        """The grants that are still listed although their work is over (5)."""
        working = {(shard, lease.token) for shard, lease in self._running.items()}
        return [{"shard": shard, "token": grant["token"]} for shard, grant in self._grants.items()
                if grant["token"] <= self._taken.get(shard, 0)
                and (shard, grant["token"]) not in working]

    def _on_renewal(self, sent: Moment, answer: Answer) -> None:
        self._failures.clear()
        self._ticket = answer["ticket"]  # (1)
        self._deadline = sent.plus(answer["valid_ms"] / 1000)  # (2)
        self._grants = {grant["shard"]: grant for grant in answer["grants"]}
        self.is_watched = answer.get("watched", False)
        if self._is_trying() and not self._grants:
            self.error = errors.Held(f"{self._terms.group} is held by {answer.get('leader')}")
            self.stop()
        self._update_work()
        if self._released():
            self._wake.set()
        self._watch_deadline()

    def _on_failure(self, failed: Failed) -> None:
        verdict = self._note(failed)
        if verdict == "refused" or (verdict == "tried all" and self._is_trying()):
            self.error, self._has_ended = failed.error, True

    def _is_trying(self) -> bool:
        return self._terms.is_try and not self._taken

    def _note(self, failed: Failed) -> Literal["refused", "tried all", "more to try"]:
        if failed.is_final:
            return "refused"
        self._failures[failed.agent] = failed.error
        if len(self._failures) < len(self._session.agents):
            return "more to try"
        may_help = any(isinstance(error, errors.Unavailable) for error in self._failures.values())
        self._failures.clear()
        return "tried all" if may_help else "refused"

    def _watch_deadline(self) -> None:
        """Tells the work when the hold has expired. Its checks do not depend on this timer."""
        if self._timer is not None:
            self._timer.cancel()
        if self.is_over():
            self._update_work()
        elif self._running:
            delay = min(self._clock.seconds_until(self._deadline), TIMER_SECONDS_MAX)
            self._timer = asyncio.get_running_loop().call_later(delay, self._watch_deadline)

    def _update_work(self) -> None:
        """Stops and starts work, so that it fits the latest answer (4)."""
        is_over = self.is_over()
        for shard, lease in self._running.items():
            grant = self._grants.get(shard, {})
            is_unlisted = grant.get("token") != lease.token
            lease.is_revoked |= is_unlisted
            if is_over or self._is_stopping or is_unlisted or grant.get("asked"):
                lease.stop.set()
        may_start = not is_over and self._clock.seconds_until(self._deadline) > 0  # (2, 3)
        for shard, grant in self._grants.items():
            if grant["token"] <= self._taken.get(shard, 0):
                continue
            if grant.get("asked") or self._is_stopping:
                self._taken[shard] = grant["token"]
            elif may_start and shard not in self._running:
                self._taken[shard] = grant["token"]
                self._running[shard] = lease = Lease(self, shard, grant["token"])
                task = asyncio.create_task(self._run_work(lease))
                self._tasks.add(task)
                task.add_done_callback(self._tasks.discard)

    async def _run_work(self, lease: Lease) -> None:
        failure: Exception | None = None
        try:
            await self._work(lease)
        except Exception as error:
            failure = error
        if not self._terms.shards:
            self.has_worked, self.was_lost, self._is_stopping = True, not lease.is_held(), True
            self.error = self.error or failure
        lease.is_revoked = True
        if failure and self._terms.shards:
            await _wait(lease.stop, FAILED_SHARD_SECONDS)
        self.is_over()  # an expiry counts only while work runs, so notice it now
        del self._running[lease.shard]
        self._wake.set()  # (5)
