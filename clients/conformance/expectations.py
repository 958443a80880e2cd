# SPDX-FileCopyrightText: The rollcall authors
# SPDX-License-Identifier: Apache-2.0
"""How a case fails, and how it waits.

A busy machine should not fail a correct client. So a case never expects anything to happen by some
time, except within TIMEOUT_SECONDS. It only expects that certain things never happen.
"""
import asyncio
import time
from collections.abc import Callable
from typing import TypeVar

TIMEOUT_SECONDS = 30
POLL_SECONDS = 0.01
T = TypeVar("T")


class Failure(Exception):
    """The client or its driver has done something wrong."""


class NotRun(Exception):
    """The case needs something that the driver or this machine lacks."""


def now() -> float:
    """The only clock of the suite. Drivers report no times."""
    return time.monotonic()


def expect(condition: object, otherwise: str) -> None:
    if not condition:
        raise Failure(otherwise)


async def until(probe: Callable[[], T | None], awaited: str | Callable[[], str]) -> T:
    end = now() + TIMEOUT_SECONDS
    while not (found := probe()):
        if now() > end:
            raise Failure(f"waited {TIMEOUT_SECONDS} s in vain until "
                          f"{awaited if isinstance(awaited, str) else awaited()}")
        await asyncio.sleep(POLL_SECONDS)
    return found


async def sleep_until(moment: float) -> None:
    await asyncio.sleep(moment - now())
