# SPDX-FileCopyrightText: The rollcall authors
# SPDX-License-Identifier: Apache-2.0
"""Agent and Client for asyncio, with `await`, `async with` and `async for`."""

import asyncio
import collections
import concurrent.futures
import contextlib
import functools
from collections.abc import Callable, Coroutine
from typing import Any, Concatenate, Generic, ParamSpec, Self, TypeVar, overload

from . import cluster, lease, watch
from ._waiting import Deadline, in_thread
from .errors import Closed
from .records import Event, Group, GroupMember, Instance, Instances

T = TypeVar("T")
P = ParamSpec("P")


async def _wait(descriptor: int, deadline: Deadline) -> bool:
    """As Deadline.wait()."""
    wait = deadline.next_wait()
    loop, woken = asyncio.get_running_loop(), asyncio.Event()
    loop.add_reader(descriptor, woken.set)
    timer = loop.call_later(wait, woken.set)
    try:
        await woken.wait()
    finally:
        timer.cancel()
        loop.remove_reader(descriptor)
    return wait > 0


class Watch(Generic[T]):
    """As rollcall.Watch, for one task."""

    def __init__(self, opening: concurrent.futures.Future[watch.Watch[T]]) -> None:
        self._opening = opening
        self._rest: collections.deque[T] = collections.deque()

    async def take(self, timeout: float | None = None) -> list[T]:
        deadline = Deadline(timeout)
        inner = await asyncio.wrap_future(self._opening)
        items, self._rest = list(self._rest), collections.deque()
        while not (items := items or inner.take(0)) and await _wait(inner.fileno(), deadline):
            pass
        return items

    async def close(self) -> None:
        (await asyncio.wrap_future(self._opening)).close()

    def __aiter__(self) -> Self:
        return self

    async def __anext__(self) -> T:
        if not self._rest:
            try:
                self._rest = collections.deque(await self.take())
            except Closed:
                if self._opening.result().fileno() < 0:  # after fork
                    raise
                raise StopAsyncIteration from None
        return self._rest.popleft()

    async def __aenter__(self) -> Self:
        await asyncio.wrap_future(self._opening)
        return self

    async def __aexit__(self, *_: object) -> None:
        await self.close()


class Lease(lease.BaseLease):
    """If the lease is lost, `async with` cancels its body and raises LeadershipLost."""

    _has_cancelled = False

    async def __aenter__(self) -> Self:
        task = asyncio.current_task()
        if task is None:
            raise RuntimeError("a lease is entered in a task")
        deadline = self._begin()
        try:
            while not self._is_won(deadline):
                await _wait(self._fileno(), deadline)
        except BaseException:
            await asyncio.wrap_future(in_thread(self._leave))
            raise
        self._task, self._cancels_before = task, task.cancelling()
        task.get_loop().add_reader(self._fileno(), self._cancel_if_lost)
        return self

    def _cancel_if_lost(self) -> None:
        if self._is_lost():
            self._task.get_loop().remove_reader(self._fileno())
            self._has_cancelled = self._task.cancel()

    async def __aexit__(self, kind: type[BaseException] | None, *_: object) -> None:
        with contextlib.suppress(ValueError):  # after fork
            self._task.get_loop().remove_reader(self._fileno())
        is_only_cause = self._has_cancelled and self._task.uncancel() <= self._cancels_before
        await asyncio.wrap_future(in_thread(self._leave))
        if is_only_cause and kind is asyncio.CancelledError:
            raise self._loss() from None


def _awaited(method: Callable[Concatenate[Any, P], T]
             ) -> Callable[Concatenate[Any, P], Coroutine[Any, Any, T]]:
    @functools.wraps(method)
    async def awaited(self: Any, /, *arguments: P.args, **keywords: P.kwargs) -> T:
        openings = list(self._openings)

        def work() -> T:
            concurrent.futures.wait(openings)  # so that earlier watches see what this does
            return method(self._inner, *arguments, **keywords)

        return await asyncio.wrap_future(in_thread(work))
    return awaited


def _leased(method: Callable[Concatenate[Any, P], lease.Lease]
            ) -> Callable[Concatenate[Any, P], Lease]:
    @functools.wraps(method)
    def leased(self: Any, /, *arguments: P.args, **keywords: P.kwargs) -> Lease:
        plan = method(self._inner, *arguments, **keywords)
        return Lease(plan.group, plan._stand, plan._timeout)
    return leased


class Cluster:
    """As rollcall.Cluster. A write that is cancelled may still take effect."""

    def __init__(self, inner: cluster.Cluster) -> None:
        self._inner = inner
        self._openings: set[concurrent.futures.Future[Any]] = set()

    wait_until_ready = _awaited(cluster.Cluster.wait_until_ready)
    members = _awaited(cluster.Cluster.members)
    send_event = _awaited(cluster.Cluster.send_event)
    lookup = _awaited(cluster.Cluster.lookup)
    register_service = _awaited(cluster.Cluster.register_service)
    deregister_service = _awaited(cluster.Cluster.deregister_service)
    report_service = _awaited(cluster.Cluster.report_service)
    group = _awaited(cluster.Cluster.group)
    join_group = _awaited(cluster.Cluster.join_group)
    leave_group = _awaited(cluster.Cluster.leave_group)
    lead = _leased(cluster.Cluster.lead)

    @overload
    async def owner_of(self, key: str | bytes, *, service: str) -> Instance | None: ...

    @overload
    async def owner_of(self, key: str | bytes, *, group: str) -> GroupMember | None: ...

    async def owner_of(self, key: str | bytes, **among: str) -> Instance | GroupMember | None:
        return await asyncio.wrap_future(in_thread(lambda: self._inner.owner_of(key, **among)))

    def _watch(self, start: Callable[[], watch.Watch[T]]) -> Watch[T]:
        opening = in_thread(start)
        self._openings.add(opening)
        opening.add_done_callback(self._openings.discard)
        return Watch(opening)

    def events(self, since: int | None = None) -> Watch[Event]:
        return self._watch(lambda: self._inner.events(since))

    def watch(self, service: str) -> Watch[Instances]:
        return self._watch(lambda: self._inner.watch(service))

    def watch_group(self, name: str) -> Watch[Group]:
        return self._watch(lambda: self._inner.watch_group(name))

    async def close(self) -> None:
        await asyncio.wrap_future(in_thread(self._inner.close))

    async def __aenter__(self) -> Self:
        return self

    async def __aexit__(self, *_: object) -> None:
        await self.close()


class Agent(Cluster):
    """As rollcall.Agent."""

    def __init__(self, **settings: Any) -> None:
        self._agent = cluster.Agent(**settings)
        self.name = self._agent.name
        super().__init__(self._agent)

    @property
    def address(self) -> str:
        return self._agent.address

    join = _awaited(cluster.Agent.join)
    leave = _awaited(cluster.Agent.leave)


class Client(Cluster):
    """As rollcall.Client."""

    def __init__(self, http: str | None = None, **settings: Any) -> None:
        super().__init__(cluster.Client(http, **settings))
