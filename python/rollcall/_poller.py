# SPDX-FileCopyrightText: The rollcall authors
# SPDX-License-Identifier: Apache-2.0
"""One descriptor through which an event loop hears of all its leases and watches."""

import contextlib
from collections.abc import Callable, Iterator

from ._library import Owned, call, quick

Callback = Callable[[], object]


class Poller(Owned):
    """For one thread, except post(). A callback may be called without cause."""

    def __init__(self) -> None:
        super().__init__(quick.rollcall_poller_free, quick.rollcall_poller_create)
        self.callbacks: dict[int, list[Callback]] = {}

    def fileno(self) -> int:
        """Negative in a forked child."""
        return int(quick.rollcall_poller_fd(self))

    @contextlib.contextmanager
    def calling(self, key: int, callback: Callback) -> Iterator[None]:
        callbacks = self.callbacks.setdefault(key, [])
        callbacks.append(callback)
        try:
            yield
        finally:
            callbacks.remove(callback)
            if not callbacks:
                del self.callbacks[key]

    def add(self, source: Owned, awaited: int | None) -> None:
        """A candidate with the bits of its state, or a watch. Its address is the key."""
        if awaited is None:
            call(quick.rollcall_poller_add_watch, self, source)
        else:
            call(quick.rollcall_poller_add_candidate, self, source, awaited)

    def post(self, key: int) -> None:
        call(quick.rollcall_poller_post, self, key)

    def dispatch(self) -> None:
        while key := quick.rollcall_poller_take(self):
            for callback in self.callbacks.get(key, ()):
                callback()
