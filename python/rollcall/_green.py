# SPDX-FileCopyrightText: The rollcall authors
# SPDX-License-Identifier: Apache-2.0
"""Waits that let other greenlets run, in programs that gevent or eventlet has patched."""

import functools
import sys
import weakref
from collections.abc import Callable
from importlib import import_module
from typing import Any, NamedTuple, TypeVar

from ._library import Owned
from ._poller import Poller

T = TypeVar("T")


class Framework(NamedTuple):
    get_hub: Any
    spawn: Any
    semaphore: Any
    wait_read: Any
    start_real_thread: Any


@functools.cache
def _gevent() -> Framework:
    gevent = import_module("gevent")
    return Framework(gevent.get_hub, gevent.spawn, import_module("gevent.lock").Semaphore,
                     import_module("gevent.socket").wait_read,
                     gevent.monkey.get_original("_thread", "start_new_thread"))


@functools.cache
def _eventlet() -> Framework:
    eventlet = import_module("eventlet")
    return Framework(eventlet.hubs.get_hub, eventlet.spawn, eventlet.semaphore.Semaphore,
                     functools.partial(eventlet.hubs.trampoline, read=True),
                     eventlet.patcher.original("_thread").start_new_thread)


class GreenPoller(Poller):
    """A greenlet dispatches its reports for as long as others wait for one."""

    def __init__(self, framework: Framework) -> None:
        super().__init__()
        self._framework = framework
        self._is_serving = False

    def _serve(self) -> None:
        try:
            while self.callbacks and self.fileno() >= 0:
                self._framework.wait_read(self.fileno())
                self.dispatch()
        finally:
            self._is_serving = False

    def _sleep(self, key: int, seconds: float | None) -> None:
        woken = self._framework.semaphore(0)
        if not self._is_serving:
            self._is_serving = True
            self._framework.spawn(self._serve)
        try:
            with self.calling(key, woken.release):
                woken.acquire(timeout=seconds)
        finally:
            if not self.callbacks and self.fileno() >= 0:
                self.post(self.address)  # ends _serve()

    def wait(self, source: Owned, awaited: int | None, seconds: float) -> None:
        self.add(source, awaited)
        self._sleep(source.address, seconds)

    def in_real_thread(self, work: Callable[[], T]) -> T:
        """The frameworks' own pools are small, and eventlet's does not survive a fork."""
        results: list[T] = []
        errors: list[Exception] = []

        def run() -> None:
            try:
                results.append(work())
            except Exception as error:
                errors.append(error)
            self.post(id(results))

        try:
            self._framework.start_real_thread(run, ())
        except RuntimeError:  # the interpreter is exiting, or has no thread left
            return work()
        while not results and not errors:
            self._sleep(id(results), None)
        if errors:
            raise errors.pop()
        return results.pop()


_pollers: weakref.WeakKeyDictionary[object, GreenPoller] = weakref.WeakKeyDictionary()


def green_poller() -> GreenPoller | None:
    """That of this thread's hub; None in a program that is not patched."""
    if (patcher := sys.modules.get("gevent.monkey")) and patcher.is_module_patched("socket"):
        framework = _gevent()
    elif (patcher := sys.modules.get("eventlet.patcher")) and patcher.is_monkey_patched("socket"):
        framework = _eventlet()
    else:
        return None
    hub = framework.get_hub()
    if hub not in _pollers or _pollers[hub].fileno() < 0:
        _pollers[hub] = GreenPoller(framework)
    return _pollers[hub]
