# SPDX-FileCopyrightText: The rollcall authors
# SPDX-License-Identifier: Apache-2.0
"""The driver of the Python package. That does not use `hold`, so it needs real agents."""
import asyncio
import contextlib
import functools
import gc

from commands import Driver, Job

import rollcall
from rollcall import aio

OUTCOMES = {rollcall.Held: "held", rollcall.LeadershipLost: "lost", rollcall.Denied: "denied",
            rollcall.InvalidOption: "invalid", rollcall.NotAllowed: "conflict"}


class PackageDriver(Driver):
    def __init__(self) -> None:
        super().__init__()
        self._client = aio.Client()

    async def run_job(self, job: Job) -> None:
        if job.kind == "shards":
            await self._client.run_shards(job.group, functools.partial(self._work_on_shard, job),
                                          job.count, ttl=job.ttl, balance_after=0)
        elif job.kind == "lead":
            while True:
                with contextlib.suppress(rollcall.LeadershipLost):
                    async with self._client.lead(job.group, ttl=job.ttl) as lease:
                        await self._work_under(job, lease)
                    return
        else:
            timeout = 0 if job.kind == "try" else None
            async with self._client.lock(job.group, timeout, job.count, ttl=job.ttl) as lease:
                await self._work_under(job, lease)

    async def _work_under(self, job: Job, lease: aio.Lease) -> None:
        """The package tells this to stop by cancelling it."""
        def check() -> str:
            return "lost" if not lease.held else "watched" if lease.watched else "held"

        stop = asyncio.Event()
        work = asyncio.create_task(self.work(job, 0, lease.token, check, stop.wait))
        while not work.done():
            try:
                await asyncio.wait([work])
            except asyncio.CancelledError:
                stop.set()
        work.result()
        if stop.is_set():
            raise asyncio.CancelledError
        lease.check()

    async def _work_on_shard(self, job: Job, shard: aio.OwnedShard) -> None:
        def check() -> str:
            try:
                shard.check()
            except rollcall.LeadershipLost:
                return "lost"
            return "held"

        await self.work(job, shard.number, shard.token, check, shard.wait_stop)

    def outcome_of(self, error: Exception) -> str:
        if isinstance(error, rollcall.Error):
            return OUTCOMES.get(type(error), "unavailable")
        return "crashed"

    async def close_client(self) -> None:
        await self._client.close()

    def answer(self, command: list[str]) -> object:
        match command:
            case ["collect"]:
                gc.collect()
            case ["shard-of", key, count]:
                return rollcall.shard_of(key, int(count))
        return "ok"


async def main() -> None:
    await PackageDriver().serve("witness", "shard-of", "tls")


if __name__ == "__main__":
    asyncio.run(main())
