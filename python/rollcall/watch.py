# SPDX-FileCopyrightText: The rollcall authors
# SPDX-License-Identifier: Apache-2.0
"""Events, or the states of a service or group, as the program asks for them."""

import collections
import os
from collections.abc import Callable
from typing import Generic, TypeVar

from ._arguments import Duration
from ._compat import Self
from ._library import Owned, Result, lib
from ._waiting import Deadline, is_transient, log, wait_for
from .errors import Closed, Error, Overloaded

T = TypeVar("T")


class Watch(Generic[T]):
    """Iterate over it, or take() batches. Iteration ends when the watch is closed.

    While a client's agent is away, the watch logs a warning and waits for it.
    """

    def __init__(self, handle: Owned, watch: Owned, read: Callable[[Result], list[T]]) -> None:
        self._handle, self._watch, self._read = handle, watch, read
        self._rest: collections.deque[T] = collections.deque()
        self._pid = os.getpid()

    def take(self, timeout: Duration | None = None) -> list[T]:
        """Up to 1,024 events, or the latest state; empty if nothing came in time."""
        deadline = Deadline(timeout)
        items, self._rest = list(self._rest), collections.deque()
        while not (items := items or self._poll()) and (left := deadline.left()):
            wait_for(self._watch, None, left)
        return items

    def _poll(self) -> list[T]:
        try:
            result = Result(lib.rollcall_watch_take, self._watch, 0)
        except Error as error:
            if not is_transient(error):
                raise
            log.warning("a watch is out of date: %s", error)
            return []
        return self._read(result) if result else []

    def fileno(self) -> int:
        """For select(): readable when there is a new batch. Use take(), not iteration."""
        descriptor = int(lib.rollcall_watch_fd(self._watch))
        if descriptor < 0 and not self._is_inherited():
            raise Overloaded("this process has no file descriptor left; see 'ulimit -n'")
        return descriptor

    def _is_inherited(self) -> bool:
        return self._pid != os.getpid()

    def close(self) -> None:
        """Ends the watch, and any wait for it."""
        lib.rollcall_watch_close(self._watch)

    def __iter__(self) -> Self:
        return self

    def __next__(self) -> T:
        if not self._rest:
            try:
                self._rest = collections.deque(self.take())
            except Closed:
                if self._is_inherited():
                    raise
                raise StopIteration from None
        return self._rest.popleft()

    def __enter__(self) -> Self:
        return self

    def __exit__(self, *_: object) -> None:
        self.close()
