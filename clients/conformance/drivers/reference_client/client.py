# SPDX-FileCopyrightText: The rollcall authors
# SPDX-License-Identifier: Apache-2.0
"""Locks, elections and shards, each made of one hold after another."""
import asyncio

from . import errors
from .clock import Clock
from .hold import RETRY_SECONDS, Hold, Terms, Work
from .session import Session
from .transport import agent_addresses

CLOSE_SECONDS = 5
#: How long a caller waits for its end, whose answer may tell of a loss.
END_SECONDS = 1


class Client:
    """Cancel a task to stop its call. The call then waits for its work, and releases."""

    def __init__(self, clock: Clock) -> None:
        self._session = Session(agent_addresses())
        self._clock = clock
        self._ends: set[asyncio.Task[None]] = set()

    async def lock(self, terms: Terms, work: Work) -> None:
        """Runs the work once. Raises its exception, or Lost if the lease did not outlast it."""
        while not (hold := await self._hold(terms, work)).has_worked:
            await asyncio.sleep(RETRY_SECONDS)
        if hold.was_lost:
            raise errors.Lost(f"the lease of {terms.group} ended before the work had returned")

    async def lead(self, terms: Terms, work: Work) -> None:
        """Runs the work in each turn, until it returns while it still leads."""
        while not (hold := await self._hold(terms, work)).has_worked or hold.was_lost:
            await asyncio.sleep(RETRY_SECONDS)

    async def shards(self, terms: Terms, work: Work) -> None:
        """Runs the work for each shard that this process owns."""
        while True:
            await self._hold(terms, work)
            await asyncio.sleep(RETRY_SECONDS)

    async def close(self) -> None:
        """Waits a while for the ends that no agent has confirmed. Stop all calls first."""
        if self._ends:
            await asyncio.wait(self._ends, timeout=CLOSE_SECONDS)
        self._session.close()

    async def _hold(self, terms: Terms, work: Work) -> Hold:
        hold = Hold(self._session, self._clock, terms, work)
        running = asyncio.create_task(hold.run())
        is_cancelled = False
        while not running.done():
            try:
                await asyncio.shield(running)
            except asyncio.CancelledError:
                is_cancelled = True
                hold.stop()
        end = asyncio.create_task(hold.end())
        self._ends.add(end)
        end.add_done_callback(self._ends.discard)
        await asyncio.wait([end], timeout=END_SECONDS)
        if is_cancelled:
            raise asyncio.CancelledError
        if hold.error is not None:
            raise hold.error
        return hold
