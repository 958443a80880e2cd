# SPDX-FileCopyrightText: The rollcall authors
# SPDX-License-Identifier: Apache-2.0
"""Lets a program under test use up its own descriptors or threads."""
import contextlib
import ctypes
import os
import resource
from collections.abc import Callable, Iterator

import rollcall
from rig import eventually

CLONE_NEWUSER = 0x10000000


@contextlib.contextmanager
def _soft_limit(kind: int, value: int) -> Iterator[None]:
    before = resource.getrlimit(kind)
    resource.setrlimit(kind, (value, before[1]))
    try:
        yield
    finally:
        resource.setrlimit(kind, before)


@contextlib.contextmanager
def descriptors_left(count: int) -> Iterator[None]:
    with _soft_limit(resource.RLIMIT_NOFILE, 256):
        taken = []
        with contextlib.suppress(OSError):
            while True:
                taken.append(os.open(os.devnull, os.O_RDONLY))
        for descriptor in taken[:count]:
            os.close(descriptor)
        yield
        for descriptor in taken[count:]:
            os.close(descriptor)


def become_only_process_of_user() -> None:
    """The limit on threads counts all of a user's, and does not apply to root."""
    eventually(lambda: len(os.listdir("/proc/self/task")) == 1)
    if os.geteuid() == 0:
        os.setuid(20_000 + os.getpid() % 40_000)
    else:
        assert ctypes.CDLL(None).unshare(CLONE_NEWUSER) == 0


def threads_at_most(count: int) -> contextlib.AbstractContextManager[None]:
    """The main thread counts too."""
    return _soft_limit(resource.RLIMIT_NPROC, count)


def refusal(call: Callable[[], object]) -> str:
    """The message of Overloaded, or nothing if the call succeeds. Other errors are raised."""
    try:
        call()
    except rollcall.Overloaded as error:
        return str(error)
    return ""
