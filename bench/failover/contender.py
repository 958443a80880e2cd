# SPDX-FileCopyrightText: The rollcall authors
# SPDX-License-Identifier: Apache-2.0
"""One client process of locks.py: contender.py rollcall | ids | kazoo ADDRESS

Each line of input is a JSON list: the file for the answer, a method of Contender, its arguments.
"""
import abc
import concurrent.futures
import contextlib
import json
import os
import pathlib
import sys
import time
from collections.abc import Callable, Iterator

import kazoo.client  # type: ignore[import]

import rollcall

Turn = tuple[int, float, float]  # the fencing token, and when the body began and ended
Held = tuple[int, Callable[[], bool]]  # the fencing token, and whether the lock is still held


class Contender(abc.ABC):
    def __init__(self) -> None:
        self._stack = contextlib.ExitStack()
        self._held: list[Held] = []

    @abc.abstractmethod
    def lock(self, name: str, thread: int) -> contextlib.AbstractContextManager[Held]:
        """Waits for the lock, and releases it at the end."""

    @abc.abstractmethod
    def is_taken(self, name: str) -> bool:
        """Asks the server."""

    def contend(self, name: str, threads: int, until: float, body_seconds: float) -> list[Turn]:
        def loop(thread: int) -> list[Turn]:
            turns = []
            while time.monotonic() < until:
                with self.lock(name, thread) as (token, _):
                    begin = time.monotonic()
                    if body_seconds:
                        time.sleep(body_seconds)
                    turns.append((token, begin, time.monotonic()))
            return turns

        with concurrent.futures.ThreadPoolExecutor(threads) as pool:
            return [turn for turns in pool.map(loop, range(threads)) for turn in turns]

    def hold(self, names: list[str], threads: int) -> None:
        """The threads only speed up taking the locks, and end before this returns."""
        with concurrent.futures.ThreadPoolExecutor(threads) as pool:
            self._held += pool.map(lambda name: self._stack.enter_context(self.lock(name, 0)),
                                   names)

    def count_held(self) -> int:
        return sum(is_held() for _, is_held in self._held)

    def count_taken(self, names: list[str]) -> int:
        return sum(map(self.is_taken, names))


class Rollcall(Contender):
    def __init__(self) -> None:
        super().__init__()
        self._client = rollcall.Client()

    def lease(self, name: str, thread: int) -> rollcall.Lease:
        return self._client.lead(name)

    @contextlib.contextmanager
    def lock(self, name: str, thread: int) -> Iterator[Held]:
        with self.lease(name, thread) as lease:
            yield lease.token, lambda: lease.held

    def is_taken(self, name: str) -> bool:
        return len(self._client.group(name).members) == 1


class RollcallWithIds(Rollcall):
    def lease(self, name: str, thread: int) -> rollcall.Lease:
        return self._client.lead(name, f"billing-7c9d8f6b5d-{os.getpid()}-{thread}")


class Kazoo(Contender):
    def __init__(self, address: str) -> None:
        super().__init__()
        self._client = kazoo.client.KazooClient(address)
        self._client.start(60)
        self._locks: dict[tuple[str, int], kazoo.client.Lock] = {}

    @contextlib.contextmanager
    def lock(self, name: str, thread: int) -> Iterator[Held]:
        # A new Lock checks its path first, so reusing it saves kazoo a request.
        if (name, thread) not in self._locks:
            self._locks[name, thread] = self._client.Lock(f"/{name}")
        lock = self._locks[name, thread]
        with lock:
            sequence_number = int(lock.node.rpartition("_")[2])
            yield sequence_number, lambda: bool(lock.is_acquired and self._client.connected)

    def is_taken(self, name: str) -> bool:
        return len(self._client.get_children(f"/{name}")) == 1


def main(kind: str, *address: str) -> None:
    kinds: dict[str, Callable[..., Contender]] = {
        "rollcall": Rollcall, "ids": RollcallWithIds, "kazoo": Kazoo}
    contender = kinds[kind](*address)
    print("ready", flush=True)
    for path, method, *arguments in map(json.loads, sys.stdin):
        draft = pathlib.Path(f"{path}.new")
        draft.write_text(json.dumps(getattr(contender, method)(*arguments)))
        draft.rename(path)


if __name__ == "__main__":
    main(*sys.argv[1:])
