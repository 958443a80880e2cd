# SPDX-FileCopyrightText: The rollcall authors
# SPDX-License-Identifier: Apache-2.0
"""Waits happen in Python, where Ctrl-C can end them; it cannot end one inside the library."""

import logging
import select
import sys
import threading
import time
from collections.abc import Callable
from concurrent.futures import Future
from typing import TypeVar

from ._arguments import SECONDS_MAX, seconds
from .errors import Closed, Denied, Error, InvalidOption, NotAllowed

T = TypeVar("T")
log = logging.getLogger("rollcall")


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
    if threading.current_thread() is not threading.main_thread() or sys.is_finalizing():
        return work(*arguments)
    return in_thread(lambda: work(*arguments)).result()


def may_pass(error: Error) -> bool:
    """Whether waiting longer can help."""
    return not isinstance(error, (Closed, Denied, InvalidOption, NotAllowed))


class Deadline:
    """The end of a timeout in seconds; None has no end."""

    # A candidate's descriptor tells of its token, not of its errors.
    SLICE = 0.5

    def __init__(self, timeout: float | None) -> None:
        self._end = time.monotonic()
        self._end += SECONDS_MAX if timeout is None else seconds("timeout", timeout)

    def next_wait(self) -> float:
        """0 once the time is over."""
        return max(0.0, min(self.SLICE, self._end - time.monotonic()))

    def wait(self, descriptor: int) -> bool:
        """Waits a while for it to be readable. False if the time was over."""
        wait = self.next_wait()
        poll = select.poll()
        poll.register(descriptor, select.POLLIN)
        poll.poll(wait * 1000)
        return wait > 0
