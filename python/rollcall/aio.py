# SPDX-FileCopyrightText: The rollcall authors
# SPDX-License-Identifier: Apache-2.0
"""Agent and Client for asyncio, with `await`, `async with` and `async for`."""

import asyncio
import collections
import concurrent.futures
import contextlib
import contextvars
import functools
import inspect
import sys
import threading
import weakref
from collections.abc import Awaitable, Callable, Coroutine, Mapping, Sequence
from subprocess import CompletedProcess
from typing import Any, Concatenate, Generic, ParamSpec, TypeVar, overload

from . import cluster, lease, lock, membership, shards, watch
from ._acquisitions import Acquisition
from ._arguments import Duration, Path, wrong_type
from ._blocks import Block, beginning_block, with_block
from ._candidacy import RELEASE_SECONDS_MAX, Candidacy, Plan
from ._children import Command, Job, with_run_keywords
from ._compat import Self
from ._library import NOT_LEADING, Owned, lib
from ._poller import Poller
from ._supervisor import POLL_SECONDS, Supervisor
from ._threads import running_calls
from ._waiting import Deadline, in_thread, log
from .errors import Closed, Held
from .records import Event, Group, GroupMember, Instance, Instances
from .serving import Serving as _Serving
from .shards import ShardMap

T = TypeVar("T")
P = ParamSpec("P")
Futures = set[concurrent.futures.Future[Any]]

_pollers: weakref.WeakKeyDictionary[object, Poller] = weakref.WeakKeyDictionary()
# The leases that a task is within. Its own tasks and its calls of to_thread() inherit them.
_scope: contextvars.ContextVar["_Scope | None"] = contextvars.ContextVar("rollcall", default=None)


class _Scope:
    """The body of one `async with lease`, or one function of run_shards()."""

    def __init__(self) -> None:
        self.is_open: bool = True
        self._outer: _Scope | None = _scope.get()
        while self._outer and not self._outer.is_open:
            self._outer = self._outer._outer
        _scope.set(self)

    def contains(self, context: contextvars.Context) -> bool:
        scope = context.get(_scope)
        while scope and scope is not self:
            scope = scope._outer
        return scope is self


# Python 3.10 does not count the cancellations of a task, so there a lease takes its own for the
# only one.
def _cancels(task: asyncio.Task[Any]) -> int:
    if sys.version_info >= (3, 11):
        return task.cancelling()
    return 0


def _uncancel(task: asyncio.Task[Any]) -> int:
    if sys.version_info >= (3, 11):
        return task.uncancel()
    return 0


def _as_coroutine_function(function: T) -> T:
    """Tells mocks and frameworks that the result of this plain function must be awaited."""
    if mark := getattr(inspect, "markcoroutinefunction", None):  # from Python 3.12
        mark(function)
    else:
        vars(function)["_is_coroutine"] = vars(asyncio.coroutines)["_is_coroutine"]
    return function


def _poller() -> Poller:
    loop = asyncio.get_running_loop()
    poller = _pollers.get(loop)
    if poller is None or poller.fileno() < 0:
        poller = _pollers[loop] = Poller()
        loop.add_reader(poller.fileno(), poller.dispatch)
    return poller


async def _wait_for(source: Owned, awaited: int | None, limit: float) -> None:
    """As _waiting.wait_for()."""
    poller, woken = _poller(), asyncio.Event()
    poller.add(source, awaited)
    timer = asyncio.get_running_loop().call_later(limit, woken.set)
    try:
        with poller.calling(source.address, woken.set):
            await woken.wait()
    finally:
        timer.cancel()


async def _enter(candidacy: Candidacy) -> None:
    """As Candidacy._enter()."""
    _poller()  # first, because it can fail
    deadline = candidacy._begin()
    try:
        for wait in candidacy._waits_to_lead(deadline):
            await _wait_for(candidacy._candidate, *wait)
    except BaseException:
        await _leave(candidacy)
        raise


async def _leave(candidacy: Candidacy) -> None:
    try:
        for wait in candidacy._waits_to_leave():
            await _wait_for(candidacy._candidate, *wait)
    except asyncio.CancelledError:
        # Freeing the candidate any sooner could block the loop.
        asyncio.get_running_loop().call_later(RELEASE_SECONDS_MAX, bool, candidacy._candidate)
        raise


class Watch(Generic[T]):
    """As rollcall.Watch, for one task."""

    def __init__(self, opening: concurrent.futures.Future[watch.Watch[T]]) -> None:
        self._opening = opening
        self._rest: collections.deque[T] = collections.deque()

    async def take(self, timeout: Duration | None = None) -> list[T]:
        deadline = Deadline(timeout)
        inner = await asyncio.wrap_future(self._opening)
        items, self._rest = list(self._rest), collections.deque()
        while not (items := items or inner.take(0)):
            left = deadline.left()
            await _wait_for(inner._watch, None, left)  # lets other tasks run even if none is left
            if not left:
                break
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
                if self._opening.result()._is_inherited():
                    raise
                raise StopAsyncIteration from None
        return self._rest.popleft()

    async def __aenter__(self) -> Self:
        await asyncio.wrap_future(self._opening)
        return self

    async def __aexit__(self, *_: object) -> None:
        await self.close()


class Serving:
    """As rollcall.Serving, for `async with`."""

    def __init__(self, inner: _Serving) -> None:
        self._inner = inner

    @property
    def id(self) -> str:
        return self._inner.id

    async def __aenter__(self) -> Self:
        creation = in_thread(self._inner._create)
        try:
            self._inner._keep(await asyncio.wrap_future(creation))
        except asyncio.CancelledError:
            in_thread(lambda: creation.result().free())
            raise
        return self

    async def __aexit__(self, *_: object) -> None:
        await asyncio.wrap_future(in_thread(self._inner._release))


def _served(method: Callable[Concatenate[Any, P], _Serving]
            ) -> Callable[Concatenate[Any, P], Serving]:
    @functools.wraps(method)
    def served(self: Any, /, *arguments: P.args, **keywords: P.kwargs) -> Serving:
        return Serving(method(self._inner, *arguments, **keywords))
    return served


class Lease(lease.BaseLease):
    """If the lease is lost, `async with` cancels its body and raises LeadershipLost."""

    def __init__(self, plan: Plan, late_releases: Futures) -> None:
        super().__init__(plan)
        self._late_releases = late_releases
        self._jobs: dict[Job, concurrent.futures.Future[Any]] = {}
        self._listening = contextlib.ExitStack()
        self._has_cancelled = self._is_release_late = False
        self._body: _Scope | None = None

    async def __aenter__(self) -> Self:
        task = asyncio.current_task()
        if task is None:
            raise RuntimeError("a lease is entered in a task")
        await _enter(self)
        try:
            poller = _poller()
            poller.add(self._candidate, NOT_LEADING)
        except BaseException:
            await _leave(self)
            raise
        self._task, self._cancels_before, self._body = task, _cancels(task), _Scope()
        self._listening.enter_context(poller.calling(self._candidate.address, self._cancel_if_lost))
        return self

    def _cancel_if_lost(self) -> None:
        if not self._is_active:  # abandoned, so the task has left the body
            self._listening.close()
        elif not self._is_lost():
            _poller().add(self._candidate, NOT_LEADING)
        elif not self._has_cancelled:
            self._has_cancelled = self._task.cancel()

    async def __aexit__(self, kind: type[BaseException] | None, *_: object) -> None:
        if await self._release(kind) and kind is None and not self._is_loss_seen:
            raise self._loss()  # as after a blocking call

    async def _release(self, kind: type[BaseException] | None) -> bool:
        """Returns whether the lease was lost before. `kind` is what has ended the body."""
        self._listening.close()
        body = self._body
        if body:
            body.is_open = False
        is_lost = self._end()
        is_only_cause = self._has_cancelled and _uncancel(self._task) <= self._cancels_before
        for job in self._jobs:
            job.stop()
        work = set(self._jobs.values())
        if body and kind:
            work.update(call for context, call in running_calls() if body.contains(context))
        if work:
            self._leave_after(work)
        else:
            await _leave(self)
        if is_only_cause and kind is asyncio.CancelledError:
            raise self._loss() from None
        return is_lost

    def _leave_after(self, work: Futures) -> None:
        def leave() -> None:
            if concurrent.futures.wait(work, timeout=1).not_done:
                log.warning("keeping the lease on %s until the threads and programs that it "
                            "started have ended", self.group)
            concurrent.futures.wait(work)
            lib.rollcall_candidate_close(self._candidate)

        self._is_release_late = True
        release = in_thread(leave)
        self._late_releases.add(release)
        release.add_done_callback(self._late_releases.discard)

    def _abandon(self) -> None:
        if not self._is_release_late:
            super()._abandon()

    async def set_meta(self, meta: Mapping[str, str]) -> None:
        """As rollcall.Lease.set_meta()."""
        await asyncio.wrap_future(in_thread(lambda: self._set_meta(meta)))

    @with_run_keywords
    async def run(self, args: Command, **options: Any) -> "CompletedProcess[Any]":
        """As rollcall.Lease.run(). If it is cancelled, it stops the program and waits for that."""
        job = self._start(args, options)
        result = self._jobs[job] = in_thread(lambda: self._result_of(job))
        try:
            return await asyncio.wrap_future(result)
        except asyncio.CancelledError:
            job.stop()
            with contextlib.suppress(Exception):
                await asyncio.wrap_future(result)
            raise
        finally:
            if result.done():
                del self._jobs[job]


class Lock(lock.BaseLock[Lease]):
    """As rollcall.Lock, for tasks. If the lease is lost, `async with` cancels its body."""

    def __init__(self, plan: Plan, late_releases: Futures) -> None:
        super().__init__(plan)
        self._late_releases = late_releases

    @_as_coroutine_function
    def acquire(self, blocking: bool = True, timeout: Duration | None = None
                ) -> Coroutine[Any, Any, bool]:
        """As rollcall.Lock.acquire(), with `await`. A loss cancels nothing, so check `held`."""
        # This part runs in the caller, whereas wait_for() or shield() runs the rest in a new task.
        return self._acquire(self._acquisitions.begin(is_block=False), blocking, timeout)

    async def _acquire(self, acquisition: Acquisition[Lease], blocking: bool,
                       timeout: Duration | None) -> bool:
        taken = Lease(self._plan_for(blocking, timeout), self._late_releases)
        try:
            await _enter(taken)
        except Held:
            if blocking:
                raise
            return False
        self._acquisitions.grant(acquisition, taken)
        return True

    async def release(self) -> None:
        """Hands the lock to the next in line. Raises LeadershipLost if it was lost before."""
        taken = self._acquisitions.release()
        if await taken._release(None) and not self._is_caller_stopping():
            raise taken._loss()

    async def __aenter__(self) -> Lease:
        frame = sys._getframe().f_back
        block = beginning_block(self, frame)
        taken = await Lease(self._plan, self._late_releases).__aenter__()
        return self._acquisitions.enter(taken, block, frame)

    @with_block
    async def __aexit__(self, kind: type[BaseException] | None, *_: object,
                        block: Block | None = None) -> None:
        async def release(taken: Lease) -> None:
            if await taken._release(kind) and kind is None:
                raise taken._loss()

        async with contextlib.AsyncExitStack() as releases:
            for one in self._acquisitions.exit(block, sys._getframe().f_back):
                releases.push_async_callback(release, one)
        if block:
            block.finish()


class Membership(membership.BaseMembership):
    """As rollcall.Membership. A lost lease cancels nothing."""

    async def __aenter__(self) -> Self:
        await _enter(self)
        return self

    async def __aexit__(self, *_: object) -> None:
        self._end()
        await _leave(self)

    async def set_meta(self, meta: Mapping[str, str]) -> None:
        """As rollcall.Membership.set_meta()."""
        await asyncio.wrap_future(in_thread(lambda: self._set_meta(meta)))


class Worker(shards.BaseWorker):
    """As rollcall.Worker. A lost lease cancels nothing: it shows as events."""

    async def __aenter__(self) -> Self:
        await _enter(self)
        return self

    async def __aexit__(self, *_: object) -> None:
        self._end()
        await _leave(self)

    async def set_meta(self, meta: Mapping[str, str]) -> None:
        """As rollcall.Worker.set_meta()."""
        await asyncio.wrap_future(in_thread(lambda: self._set_meta(meta)))

    async def take(self, timeout: Duration | None = None) -> list[shards.ShardEvent]:
        """What has changed since the last call; empty if nothing did in time."""
        await asyncio.sleep(0)  # a loop of take(0) must let other tasks run
        events: list[shards.ShardEvent] = []
        for wait in self._waits_for_events(timeout, events):
            await _wait_for(self._candidate, *wait)
        return events


class OwnedShard(shards.BaseOwnedShard):
    """As rollcall.OwnedShard. A loss cancels nothing: it ends wait_stop(), and fails check()."""

    _stop: asyncio.Event

    def __init__(self, worker: shards.BaseWorker, number: int, token: int) -> None:
        super().__init__(worker, number, token)
        self._stop = asyncio.Event()

    async def wait_stop(self, timeout: Duration | None = None) -> bool:
        deadline = Deadline(timeout)
        await asyncio.sleep(0)  # a loop of wait_stop(0) must let other tasks run
        while not self._must_stop():
            if not (left := deadline.left()):
                return False
            with contextlib.suppress(asyncio.TimeoutError):
                await asyncio.wait_for(self._stop.wait(),
                                       min(left, self._worker._progress_interval()))
        return True


async def _run_in_tasks(worker: Worker, work: Callable[[OwnedShard], Awaitable[object]],
                        stop: asyncio.Event | threading.Event | None) -> None:
    """As _supervisor.run_in_threads()."""
    tasks: dict[asyncio.Task[None], OwnedShard] = {}

    async def call(shard: OwnedShard) -> None:
        scope = _Scope()
        try:
            await work(shard)
        except BaseException:
            # A cancelled asyncio.to_thread() goes on, and must not meet a retry or a successor.
            calls = [one for context, one in running_calls() if scope.contains(context)]
            while not all(one.done() for one in calls):
                with contextlib.suppress(asyncio.CancelledError):
                    await asyncio.sleep(POLL_SECONDS)
            raise

    def on_done(task: asyncio.Task[None]) -> None:
        try:
            task.result()
        except BaseException as error:
            # A cancellation from outside, as at the end of asyncio.run(), is not a failure.
            is_failure = not (task.cancelled() and _cancels(task))
            supervisor.on_end(tasks.pop(task), error if is_failure else None)
        else:
            supervisor.on_end(tasks.pop(task), None)

    def start(shard: OwnedShard) -> None:
        task = asyncio.create_task(call(shard), name=f"{worker.group}-{shard.number}")
        tasks[task] = shard
        task.add_done_callback(on_done)

    supervisor = Supervisor(worker, OwnedShard, start)
    _poller()  # first, because it can fail
    deadline = worker._begin()
    try:
        for wait in supervisor.waits_to_work(deadline, lambda: stop is not None and stop.is_set()):
            await _wait_for(worker._candidate, *wait)
    finally:
        cancellation = None
        while supervisor.wind_down():
            try:
                await asyncio.sleep(POLL_SECONDS)
            except asyncio.CancelledError as error:  # leaving now would hand over running shards
                cancellation = error
        await worker.__aexit__()
        if cancellation:
            raise cancellation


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
        return Lease(method(self._inner, *arguments, **keywords)._plan, self._late_releases)
    return leased


def _as_lock(method: Callable[Concatenate[Any, P], lock.Lock]
             ) -> Callable[Concatenate[Any, P], Lock]:
    @functools.wraps(method)
    def as_lock(self: Any, /, *arguments: P.args, **keywords: P.kwargs) -> Lock:
        return Lock(method(self._inner, *arguments, **keywords)._plan, self._late_releases)
    return as_lock


def _as_membership(method: Callable[Concatenate[Any, P], membership.Membership]
                   ) -> Callable[Concatenate[Any, P], Membership]:
    @functools.wraps(method)
    def as_membership(self: Any, /, *arguments: P.args, **keywords: P.kwargs) -> Membership:
        return Membership(method(self._inner, *arguments, **keywords)._plan)
    return as_membership


def _as_worker(method: Callable[Concatenate[Any, P], shards.Worker]
               ) -> Callable[Concatenate[Any, P], Worker]:
    @functools.wraps(method)
    def as_worker(self: Any, /, *arguments: P.args, **keywords: P.kwargs) -> Worker:
        worker = method(self._inner, *arguments, **keywords)
        return Worker(worker._plan, worker.count, worker._progress_seconds)
    return as_worker


class Cluster:
    """As rollcall.Cluster. A write that is cancelled may still take effect."""

    def __init__(self, inner: cluster.Cluster) -> None:
        self._inner = inner
        self._openings: Futures = set()
        self._late_releases: Futures = set()

    bootstrap = _awaited(cluster.Cluster.bootstrap)
    wait_until_ready = _awaited(cluster.Cluster.wait_until_ready)
    members = _awaited(cluster.Cluster.members)
    send_event = _awaited(cluster.Cluster.send_event)
    lookup = _awaited(cluster.Cluster.lookup)
    register_service = _awaited(cluster.Cluster.register_service)
    deregister_service = _awaited(cluster.Cluster.deregister_service)
    report_service = _awaited(cluster.Cluster.report_service)
    serving = _served(cluster.Cluster.serving)
    group = _awaited(cluster.Cluster.group)
    join_group = _awaited(cluster.Cluster.join_group)
    leave_group = _awaited(cluster.Cluster.leave_group)
    lead = _leased(cluster.Cluster.lead)
    lock = _as_lock(cluster.Cluster.lock)
    member_of = _as_membership(cluster.Cluster.member_of)
    shards = _as_worker(cluster.Cluster.shards)
    shard_map = _awaited(cluster.Cluster.shard_map)

    async def run_shards(
            self, group: str, work: Callable[[OwnedShard], Awaitable[object]], count: int = 64, *,
            stop: asyncio.Event | threading.Event | None = None,
            id: str | None = None, ttl: Duration = 10, timeout: Duration | None = None,
            address: str = "", meta: dict[str, str] | None = None, hand_over_time: Duration = 30,
            balance_after: Duration = 10, progress_timeout: Duration | None = None,
            ends_with_process: bool = True) -> None:
        """As rollcall.Cluster.run_shards(), with an async function and a task for each shard.

        If it is cancelled, it tells the functions to stop and waits for them, but cancels none.
        """
        if not callable(work):
            wrong_type("work", work, "an async function")
        await _run_in_tasks(self.shards(
            group, count, id=id, ttl=ttl, timeout=timeout, address=address, meta=meta,
            hand_over_time=hand_over_time, balance_after=balance_after,
            progress_timeout=progress_timeout, ends_with_process=ends_with_process), work, stop)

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

    def watch_shards(self, group: str) -> Watch[ShardMap]:
        return self._watch(lambda: self._inner.watch_shards(group))

    async def close(self) -> None:
        """First waits for leases that are kept for a thread, because closing ends renewals."""
        for release in list(self._late_releases):
            await asyncio.wrap_future(release)
        await asyncio.wrap_future(in_thread(self._inner.close))

    async def __aenter__(self) -> Self:
        return self

    async def __aexit__(self, *_: object) -> None:
        await self.close()


class Agent(Cluster):
    """As rollcall.Agent."""

    def __init__(self, **settings: Any) -> None:
        self._agent = cluster.Agent(**settings)
        self.name: str = self._agent.name
        super().__init__(self._agent)

    @property
    def address(self) -> str:
        return self._agent.address

    join = _awaited(cluster.Agent.join)
    leave = _awaited(cluster.Agent.leave)


class Client(Cluster):
    """As rollcall.Client."""

    def __init__(self, http: str | Sequence[str] | None = None, *, token: str | None = None,
                 timeout: Duration = 5, ca_file: Path | None = None, cert_file: Path | None = None,
                 cert_key_file: Path | None = None) -> None:
        super().__init__(cluster.Client(http, token=token, timeout=timeout, ca_file=ca_file,
                                        cert_file=cert_file, cert_key_file=cert_key_file))
