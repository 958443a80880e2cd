# SPDX-FileCopyrightText: The rollcall authors
# SPDX-License-Identifier: Apache-2.0
"""Finds the calls of asyncio.to_thread() that go on after their task was cancelled."""

import contextvars
import sys
import traceback
from collections.abc import Iterator
from concurrent.futures import Future
from typing import Any


def running_calls() -> Iterator[tuple[contextvars.Context, Future[Any]]]:
    """Each with its caller's context.

    asyncio has no interface for this, so it reads the executors' stacks. If their private names
    change, it finds nothing.
    """
    item_type = getattr(sys.modules.get("concurrent.futures.thread"), "_WorkItem", None)
    if item_type is None:
        return
    for top in sys._current_frames().values():
        for frame, _ in traceback.walk_stack(top):
            if frame.f_code is not item_type.run.__code__:
                continue
            item: Any = frame.f_locals.get("self")
            work = getattr(item, "fn", None) or getattr(item, "task", [None])[0]  # 3.14: task
            context = getattr(getattr(work, "func", None), "__self__", None)
            if isinstance(context, contextvars.Context):
                yield context, item.future
