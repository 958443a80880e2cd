# SPDX-FileCopyrightText: The rollcall authors
# SPDX-License-Identifier: Apache-2.0
"""A process that freezes file systems for the test, and thaws them however the test ends.

Not even SIGKILL ends a process that writes to a frozen file system. So the freezer stays outside
the test's namespaces and process tree. Its socket is the test's standard input, which is inherited
into the namespaces.
"""
import contextlib
import fcntl
import os
import select
import socket
from collections.abc import Iterator

FIFREEZE, FITHAW = 0xC0045877, 0xC0045878
FROZEN_SECONDS_MAX = 120
STDIN = 0


def start() -> None:
    ours, theirs = socket.socketpair()
    with ours, theirs:
        if child := os.fork():
            os.waitpid(child, 0)
            os.dup2(ours.fileno(), STDIN)
            return
        try:
            ours.close()
            os.setsid()
            if not os.fork():
                _serve(theirs)
        finally:
            os._exit(0)


def _serve(test: socket.socket) -> None:
    while directories := socket.recv_fds(test, 1, maxfds=16)[1]:
        with contextlib.ExitStack() as thaw:
            for directory in directories:
                thaw.callback(os.close, directory)
                fcntl.ioctl(directory, FIFREEZE)
                thaw.callback(fcntl.ioctl, directory, FITHAW)
            test.send(b"f")
            select.select([test], [], [], FROZEN_SECONDS_MAX)
        test.recv(1)
        test.send(b"t")


@contextlib.contextmanager
def frozen(directories: list[int]) -> Iterator[None]:
    """Blocks all writes to the file systems of these descriptors. Calls must not be nested."""
    with socket.socket(fileno=os.dup(STDIN)) as freezer:
        socket.send_fds(freezer, [b"f"], directories)
        assert freezer.recv(1), "could not freeze a disk"
        try:
            yield
        finally:
            freezer.send(b"t")
            assert freezer.recv(1), "could not thaw a disk"
