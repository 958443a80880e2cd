# SPDX-FileCopyrightText: The rollcall authors
# SPDX-License-Identifier: Apache-2.0
"""Finds out what threads are doing, and who starts them.

Thread pools have no interface for this, so it reads their stacks. If their private names change, it
takes their threads for ordinary ones.
"""

import contextlib
import contextvars
import functools
import importlib
import sys
import threading
from collections.abc import Callable, Iterator
from concurrent.futures import Future
from types import FrameType
from typing import Any


def _work_item_type() -> Any:
    return getattr(sys.modules.get("concurrent.futures.thread"), "_WorkItem", None)


def _work_item(frame: FrameType | None) -> Any:
    """The pool's record of the call that this frame is part of, or None."""
    if (item_type := _work_item_type()) is None:
        return None
    while frame and frame.f_code is not item_type.run.__code__:
        frame = frame.f_back
    return frame.f_locals.get("self") if frame else None


def running_calls() -> Iterator[tuple[contextvars.Context, Future[Any]]]:
    """The running calls of asyncio.to_thread(), each with its caller's context."""
    for item in map(_work_item, sys._current_frames().values()):
        work = getattr(item, "fn", None) or getattr(item, "task", [None])[0]  # 3.14: task
        context = getattr(getattr(work, "func", None), "__self__", None)
        if isinstance(context, contextvars.Context):
            yield context, item.future


def current_call_or_thread() -> object:
    """The Future of the pool's call that this thread is running, or else the thread."""
    return getattr(_work_item(sys._getframe(1)), "future", None) or threading.current_thread()


def current_caller() -> object:
    """The running task, or else the call or thread."""
    get_loop = getattr(sys.modules.get("asyncio"), "_get_running_loop", None)
    task = get_loop and get_loop() and sys.modules["asyncio"].current_task()
    return task or current_call_or_thread()


@functools.cache
def report_starts(on_start: Callable[[object], None]) -> None:
    """From now on, code that starts a thread or submits a call first passes it to `on_start`.

    A call is given as its Future.
    """
    start = threading.Thread.start

    @functools.wraps(start)
    def reported_start(self: threading.Thread) -> None:
        on_start(self)
        start(self)

    setattr(threading.Thread, "start", reported_start)

    with contextlib.suppress(RuntimeError):  # the interpreter is exiting
        importlib.import_module("concurrent.futures.thread")
    if item_type := _work_item_type():
        create = item_type.__init__

        def reported_create(self: object, /, *arguments: object, **keywords: object) -> None:
            create(self, *arguments, **keywords)
            on_start(getattr(self, "future", self))

        item_type.__init__ = reported_create
