# SPDX-FileCopyrightText: The rollcall authors
# SPDX-License-Identifier: Apache-2.0
"""A program (remote.py) whose one client holds many locks: holders.py ADDRESS

Once they are taken, the interpreter rests, and all CPU time is the library's.
"""
import asyncio
import sys

import remote
import rollcall.aio

AT_ONCE = 500


class Holder:
    def __init__(self, address: str) -> None:
        self._client = rollcall.aio.Client(address)
        self._runner = asyncio.Runner()
        self._leases: list[rollcall.aio.Lease] = []

    def take(self, names: list[str], ttl: str) -> None:
        async def take_one(name: str) -> None:
            lock = self._client.lock(name, ttl=ttl)
            await lock.acquire()
            assert lock.lease
            self._leases.append(lock.lease)

        async def take_all() -> None:
            for first in range(0, len(names), AT_ONCE):
                await asyncio.gather(*map(take_one, names[first:first + AT_ONCE]))
        self._runner.run(take_all())

    def count_held(self) -> int:
        """A lock that was lost is not taken again."""
        return sum(lease.held for lease in self._leases)


if __name__ == "__main__":
    remote.serve(Holder(sys.argv[1]))
