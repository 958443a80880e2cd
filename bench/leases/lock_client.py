# SPDX-FileCopyrightText: The rollcall authors
# SPDX-License-Identifier: Apache-2.0
"""A program (remote.py) that takes locks: lock_client.py rollcall | kazoo ADDRESSES TTL

bench/peers/locks is the same for etcd. Times are seconds since the epoch.
"""
import abc
import concurrent.futures
import random
import sys
import time
from collections.abc import Callable

import remote
import rollcall

Held = tuple[Callable[[], bool], Callable[[], object]]  # whether it is still held; its release


class Client(abc.ABC):
    def __init__(self) -> None:
        self._pool = concurrent.futures.ThreadPoolExecutor()
        self._locks: dict[str, concurrent.futures.Future[tuple[Held, float]]] = {}

    @abc.abstractmethod
    def _acquire(self, name: str) -> Held:
        """Waits for the lock."""

    def want(self, name: str) -> None:
        """Does not wait."""
        self._locks[name] = self._pool.submit(lambda: (self._acquire(name), time.time()))

    def since(self, name: str) -> float:
        """Waits for a lock that is wanted, and says when it came."""
        return self._locks[name].result()[1]

    def has_kept(self, name: str) -> bool:
        (is_held, _), _ = self._locks[name].result()
        return is_held()

    def release(self, name: str) -> None:
        (_, release), _ = self._locks.pop(name).result()
        release()

    def take_free(self, threads: int, each: int) -> list[float]:
        """The seconds that it took to get new names. The threads come at random."""
        def take(_: int) -> float:
            time.sleep(random.uniform(0, 0.2))
            begin = time.monotonic()
            release = self._acquire(f"job-{random.getrandbits(63)}")[1]
            took = time.monotonic() - begin
            release()
            return took
        with concurrent.futures.ThreadPoolExecutor(threads) as pool:
            return list(pool.map(take, range(threads * each)))


class Rollcall(Client):
    def __init__(self, address: str, ttl: float) -> None:
        super().__init__()
        self._client, self._ttl = rollcall.Client(address), ttl

    def _acquire(self, name: str) -> Held:
        """A lease that has lapsed for a moment is never held again, so one look is enough."""
        lease = self._client.lead(name, ttl=self._ttl).__enter__()
        return lambda: lease.held, lease.__exit__


class Kazoo(Client):
    """A lock is lost only with its session, and not already while that is suspended."""

    def __init__(self, addresses: str, ttl: float) -> None:
        import kazoo.client  # type: ignore[import]  # only the comparison needs it

        super().__init__()
        self._client = kazoo.client.KazooClient(addresses, timeout=ttl, command_retry={
            "max_tries": -1, "max_delay": 0.1}, connection_retry={
            "max_tries": -1, "max_delay": 0.1})
        self._client.start(60)

    def _acquire(self, name: str) -> Held:
        lock = self._client.Lock(f"/{name}")
        self._client.retry(lock.acquire)
        node = f"/{name}/{lock.node}"
        return lambda: bool(self._client.retry(self._client.exists, node)), lock.release


if __name__ == "__main__":
    kind = Rollcall if sys.argv[1] == "rollcall" else Kazoo
    remote.serve(kind(sys.argv[2], float(sys.argv[3])))
