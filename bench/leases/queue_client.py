# SPDX-FileCopyrightText: The rollcall authors
# SPDX-License-Identifier: Apache-2.0
"""A program (remote.py) whose tasks queue for one lock: queue_client.py ADDRESS"""
import asyncio
import contextlib
import sys
import time

import processes
import remote
import rollcall.aio

LOCK = "invoice-numbers"
AT_ONCE = 250
WARM_UP_TURNS = 50
PATIENT_TASKS = 16


class Queue:
    def __init__(self, address: str) -> None:
        self._client = rollcall.aio.Client(address)
        self._runner = asyncio.Runner()
        self._turns: list[float] = []  # when each began

    def cost(self, waiters: int, turns: int, pids: list[int]) -> list[float]:
        """CPU seconds of these processes for a hand-over. The tasks stay, so call it last."""
        return self._runner.run(self._cost(waiters, turns, pids))

    def capacity(self, seconds: float, work: float) -> float:
        """Turns a second, for tasks that never give up."""
        async def repeat() -> None:
            while time.monotonic() < end:
                await self._request(None, work)

        async def ask() -> None:
            await asyncio.gather(*(repeat() for _ in range(PATIENT_TASKS)))
        end = time.monotonic() + seconds
        self._runner.run(ask())
        return self._rate_before(end, seconds / 2)

    def overload(self, seconds: float, work: float, rate: float, timeout: float) -> float:
        """Turns a second in the second half, while requests arrive at this rate."""
        async def ask() -> None:
            async with asyncio.TaskGroup() as tasks:
                for number in range(round(rate * seconds)):
                    if (early := begin + number / rate - time.monotonic()) > 0:
                        await asyncio.sleep(early)
                    tasks.create_task(self._request(timeout, work))
                assert time.monotonic() < begin + 1.1 * seconds, "the requests came too slowly"
        begin = time.monotonic()
        self._runner.run(ask())
        return self._rate_before(begin + seconds, seconds / 2)

    def _rate_before(self, end: float, seconds: float) -> float:
        return sum(end - seconds <= at < end for at in self._turns) / seconds

    async def _request(self, timeout: float | None, work: float) -> None:
        with contextlib.suppress(rollcall.Timeout):
            async with self._client.lock(LOCK, timeout):
                self._turns.append(time.monotonic())
                await asyncio.sleep(work)

    async def _cost(self, waiters: int, turns: int, pids: list[int]) -> list[float]:
        readings: list[list[float]] = []

        async def repeat() -> None:
            while len(readings) < 2:
                async with self._client.lock(LOCK, ttl="24h"):
                    self._turns.append(time.monotonic())
                    if len(self._turns) in (WARM_UP_TURNS, WARM_UP_TURNS + turns):
                        readings.append([processes.cpu_seconds(pid) for pid in pids])
        tasks: list[asyncio.Task[None]] = []
        async with self._client.lock(LOCK, ttl="24h"):
            while missing := waiters - len(tasks):
                tasks += [asyncio.create_task(repeat()) for _ in range(min(missing, AT_ONCE))]
                while len((await self._client.group(LOCK)).members) <= len(tasks):
                    await asyncio.sleep(0.1)
            await asyncio.sleep(2)  # for the watches of the last
        await next(iter(asyncio.as_completed(tasks)))
        return [(after - before) / turns for before, after in zip(*readings, strict=True)]


if __name__ == "__main__":
    remote.serve(Queue(sys.argv[1]))
