# SPDX-FileCopyrightText: The rollcall authors
# SPDX-License-Identifier: Apache-2.0
"""The driver of the reference client."""
import asyncio
import functools
import gc
import os

from commands import Driver, Job, say
from reference_client import errors
from reference_client.client import Client
from reference_client.clock import Clock, Moment
from reference_client.discovery import Discovery
from reference_client.hold import Lease, Terms
from reference_client.keys import shard_of

OUTCOMES = {errors.Held: "held", errors.Unavailable: "unavailable", errors.Lost: "lost",
            errors.Invalid: "invalid", errors.Denied: "denied", errors.Conflict: "conflict",
            errors.TooOld: "too-old"}


class ShiftedClock(Clock):
    wall_shift = 0.0

    def now(self) -> Moment:
        now = super().now()
        return Moment(now.monotonic, now.wall + self.wall_shift)


class ReferenceDriver(Driver):
    def __init__(self) -> None:
        super().__init__()
        self._clock = ShiftedClock()
        self._client = Client(self._clock)
        self._discovery = Discovery()
        # A child does not inherit the witness's pipe, and only process 1 takes its children along.
        self._wants_witness = os.getpid() == 1

    async def run_job(self, job: Job) -> None:
        report = functools.partial(say, "state", job.name)
        match job.kind:
            case "serve":
                await self._discovery.serve(job.group, job.count, job.ttl, report)
            case "lookup":
                report(*await self._discovery.lookup(job.group))
            case "watch-service" | "watch-leader" | "watch-shards":
                await self._discovery.watch(job.kind.removeprefix("watch-"), job.group,
                                            lambda addresses: report(*addresses))
            case _:
                await self._hold(job)

    async def _hold(self, job: Job) -> None:
        async def work(lease: Lease) -> None:
            def check() -> str:
                if not lease.is_held():
                    return "lost"
                return "watched" if lease.hold.is_watched else "held"

            await self.work(job, lease.shard, lease.token, check, lease.stop.wait, lease.set_meta)

        has_shards = job.kind == "shards"
        terms = Terms(job.group, job.ttl, limit=1 if has_shards else job.count,
                      shards=job.count if has_shards else 0, balance_after=0,
                      is_try=job.kind == "try", wants_witness=self._wants_witness)
        calls = {"lead": self._client.lead, "shards": self._client.shards}
        await calls.get(job.kind, self._client.lock)(terms, work)

    def outcome_of(self, error: Exception) -> str:
        return OUTCOMES[type(error)] if isinstance(error, errors.Error) else "crashed"

    async def close_client(self) -> None:
        await self._client.close()

    def answer(self, command: list[str]) -> object:
        match command:
            case ["sleep" | "set-clock", milliseconds]:
                self._clock.wall_shift += int(milliseconds) / 1000
            case ["witness"]:
                self._wants_witness = True
            case ["collect"]:
                gc.collect()
            case ["shard-of", key, count]:
                return shard_of(key, int(count))
        return "ok"


async def main() -> None:
    await ReferenceDriver().serve("hold", "bell", "batches", "clock", "witness", "shard-of", "tls",
                                  "discovery", "set-meta")


if __name__ == "__main__":
    asyncio.run(main())
