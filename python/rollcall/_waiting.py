# SPDX-FileCopyrightText: The rollcall authors
# SPDX-License-Identifier: Apache-2.0
"""Waits that Ctrl-C can end, and that let other greenlets run."""

import logging
import math
import sys
import threading
import time
from collections.abc import Callable
from concurrent.futures import Future
from typing import TypeVar

from ._arguments import SECONDS_MAX, Duration, seconds
from ._green import green_poller
from ._library import Owned, lib
from .errors import Closed, Denied, Error, InvalidOption, NotAllowed

T = TypeVar("T")
log = logging.getLogger("rollcall")
# A signal ends a wait at once, unless another thread receives it or it comes just before the wait.
SLICE_SECONDS = 0.5


def in_thread(work: Callable[[], T]) -> Future[T]:
    """Unlike an executor's, this thread does not delay the end of the program."""
    future: Future[T] = Future()

    def run() -> None:
        try:
            future.set_result(work())
        except Exception as error:
            future.set_exception(error)

    future.set_running_or_notify_cancel()
    try:
        threading.Thread(target=run, name="rollcall", daemon=True).start()
    except RuntimeError:  # the interpreter is exiting, or has no thread left
        run()
    return future


def interruptible(work: Callable[..., T], *arguments: object) -> T:
    """For a call that blocks inside the library."""
    if sys.is_finalizing():
        return work(*arguments)
    if poller := green_poller():
        return poller.in_real_thread(lambda: work(*arguments))
    if threading.current_thread() is not threading.main_thread():
        return work(*arguments)
    return in_thread(lambda: work(*arguments)).result()


def wait_for(source: Owned, awaited: int | None, limit: float) -> None:
    """Until a candidate's state has an awaited bit, or a watch has news. It may return sooner."""
    milliseconds = math.ceil(min(limit, SLICE_SECONDS) * 1000)
    if not sys.is_finalizing() and (poller := green_poller()):
        poller.wait(source, awaited, limit)
    elif awaited is None:
        lib.rollcall_watch_wait(source, milliseconds)
    else:
        lib.rollcall_candidate_state(source, awaited, milliseconds)


def is_transient(error: Error) -> bool:
    """Whether waiting longer can help."""
    return not isinstance(error, (Closed, Denied, InvalidOption, NotAllowed))


class Deadline:
    """The end of a timeout; None has no end."""

    def __init__(self, timeout: Duration | None) -> None:
        self._end = time.monotonic()
        self._end += SECONDS_MAX if timeout is None else seconds("timeout", timeout)

    def left(self) -> float:
        """In seconds; 0 once the time is over. At most an hour, which any event loop accepts."""
        return max(0.0, min(3600.0, self._end - time.monotonic()))
