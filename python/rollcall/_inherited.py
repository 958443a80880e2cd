# SPDX-FileCopyrightText: The rollcall authors
# SPDX-License-Identifier: Apache-2.0
"""Variables that tasks, threads and calls in a pool inherit from the code that starts them."""

import contextvars
import time
import weakref
from concurrent.futures import Future
from typing import Any, ClassVar, Generic, NamedTuple, TypeVar

from ._threads import current_call_or_thread, current_caller, report_starts

T = TypeVar("T")
# A Context serves here as an immutable map that is cheap to copy.
Values = contextvars.Context


class Origin(NamedTuple):
    """Who started a thread or submitted a call, and when."""

    starter: weakref.ref[object]
    time: float


origins: weakref.WeakKeyDictionary[object, Origin] = weakref.WeakKeyDictionary()
_in_context: contextvars.ContextVar[Values] = contextvars.ContextVar("rollcall")
_by_call_or_thread: weakref.WeakKeyDictionary[object, Values] = weakref.WeakKeyDictionary()


def _values_of(caller: object) -> Values | None:
    if isinstance(caller, Future):  # its thread's context may be that of an earlier call
        return _by_call_or_thread.get(caller)
    return _in_context.get(None) or _by_call_or_thread.get(current_call_or_thread())


def _pass_on(started: object) -> None:
    caller = current_caller()
    origins[started] = Origin(weakref.ref(caller), time.monotonic())
    if values := _values_of(caller):
        _by_call_or_thread[started] = values


class Inherited(Generic[T]):
    """Like a ContextVar, but it also reaches threads and pools, and can be collected."""

    # A context never drops a key, so the keys of collected variables are used again.
    _free_keys: ClassVar[list[contextvars.ContextVar[Any]]] = []

    def __init__(self) -> None:
        report_starts(_pass_on)
        self._identity = object()
        try:
            self._key = self._free_keys.pop()
        except IndexError:
            self._key = contextvars.ContextVar("rollcall")
        weakref.finalize(self, self._free_keys.append, self._key).atexit = False

    def get(self, caller: object) -> T | None:
        values = _values_of(caller)
        entry: tuple[object, T] | None = values.get(self._key) if values else None
        return entry[1] if entry and entry[0] is self._identity else None

    def set(self, caller: object, value: T) -> None:
        values = (_values_of(caller) or Values()).copy()
        values.run(self._key.set, (self._identity, value))
        if isinstance(caller, Future):
            _by_call_or_thread[caller] = values
        else:
            _in_context.set(values)
