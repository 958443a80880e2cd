# SPDX-FileCopyrightText: The rollcall authors
# SPDX-License-Identifier: Apache-2.0
"""Tells the `with` blocks of one shared object apart, on whichever threads they run.

A `with` statement looks up __exit__ before it calls __enter__, and keeps the result until the block
is over. Each such lookup gets a Block of its own, which therefore lives as long as the block does.
"""

import functools
import sys
import weakref
from collections.abc import Callable
from types import FrameType
from typing import Any, TypeVar, cast

F = TypeVar("F")


class Block:
    """One run of a `with` statement."""

    _detach: Callable[[], object] | None = None

    def if_abandoned(self, action: Callable[[], None]) -> None:
        """Calls `action` if the block is over without finish(). It must not refer to the block.

        That happens when a signal handler raises just as __exit__ begins.
        """
        finalizer = weakref.finalize(self, action)
        finalizer.atexit = False
        self._detach = finalizer.detach

    def finish(self) -> None:
        if self._detach:
            self._detach()


# By the ids of the object and of the frame, from the lookup of __exit__ to the call of __enter__.
_beginning: weakref.WeakValueDictionary[tuple[int, int], Block] = weakref.WeakValueDictionary()


class _Exit:
    def __init__(self, method: Any) -> None:
        self._method: Callable[..., Any] = method

    def __get__(self, manager: object, _: object = None) -> Callable[..., Any]:
        if manager is None:
            return self._method
        block = _beginning[id(manager), id(sys._getframe(1))] = Block()
        return functools.partial(self._method, manager, block=block)


def with_block(method: F) -> F:
    """For __exit__ and __aexit__, which then get the keyword `block`."""
    return cast(F, _Exit(method))


def beginning_block(manager: object, frame: FrameType | None) -> Block | None:
    """For the frame that calls __enter__. None if that is not a `with`, as in an ExitStack."""
    return _beginning.pop((id(manager), id(frame)), None)


def stack_of(frame: FrameType | None) -> "weakref.ref[object] | None":
    """The ExitStack, or other object, whose method calls __enter__ or __exit__ from this frame."""
    try:
        return weakref.ref(frame.f_locals["self"]) if frame else None
    except (KeyError, TypeError):
        return None
