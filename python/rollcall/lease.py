# SPDX-FileCopyrightText: The rollcall authors
# SPDX-License-Identifier: Apache-2.0
"""The leadership of a group."""

import contextlib
import ctypes
from collections.abc import Callable
from typing import Self

from ._library import Owned, call, lib
from ._waiting import Deadline, interruptible, log, may_pass
from .errors import Error, LeadershipLost, NotAllowed, Timeout


class BaseLease:
    """What does not wait. The library renews the lease, also while the interpreter is busy."""

    def __init__(self, group: str, stand: Callable[[], Owned], timeout: float | None) -> None:
        self.group = group
        #: The fencing token: higher than that of every earlier leader.
        self.token = 0
        self._stand, self._timeout = stand, timeout
        self._candidate: Owned | None = None
        self._trouble: Error | None = None

    @property
    def time_left(self) -> float:
        """For how many seconds this process may act without asking again."""
        left = ctypes.c_int64()
        token = lib.rollcall_candidate_token(self._candidate, ctypes.byref(left))
        return left.value / 1e9 if token == self.token else 0.0

    @property
    def held(self) -> bool:
        return self.time_left > 0

    def check(self) -> None:
        """Raises LeadershipLost unless this process still leads."""
        if not self.held:
            raise self._loss()

    def _loss(self) -> LeadershipLost:
        if not self.token:
            return LeadershipLost(f"this process has not led {self.group}; use lead() in `with`")
        return LeadershipLost(f"this process does not lead {self.group} any more")

    def _begin(self) -> Deadline:
        if self._candidate is not None:
            raise NotAllowed("a lease is entered once; call lead() again")
        deadline = Deadline(self._timeout)
        self._candidate = self._stand()
        return deadline

    def _poll(self) -> int:
        token = ctypes.c_uint64(self.token)
        call(lib.rollcall_candidate_wait, self._candidate, 0, ctypes.byref(token))
        return token.value

    def _is_won(self, deadline: Deadline) -> bool:
        try:
            self.token, self._trouble = self._poll(), None
        except Error as error:
            if not may_pass(error):
                raise
            if not isinstance(self._trouble, type(error)):
                log.warning("waiting to lead %s: %s", self.group, error)
            self._trouble = error
        if not self.token and not deadline.next_wait():
            raise Timeout(f"did not become the leader of {self.group} in time"
                          + (f": {self._trouble}" if self._trouble else ""))
        return self.token != 0

    def _is_lost(self) -> bool:
        with contextlib.suppress(Error):
            self._poll()
        return not self.held

    def _fileno(self) -> int:
        return int(lib.rollcall_candidate_fd(self._candidate))

    def _leave(self) -> None:
        lib.rollcall_candidate_close(self._candidate)


class Lease(BaseLease):
    """`with` waits until this process leads, and hands over at its end.

    Nothing stops the body when the lease is lost: it must use check(), held or wait_lost().
    """

    def __enter__(self) -> Self:
        deadline = self._begin()
        try:
            while not self._is_won(deadline):
                deadline.wait(self._fileno())
        except BaseException:
            self.__exit__()
            raise
        return self

    def __exit__(self, *_: object) -> None:
        interruptible(self._leave)

    def wait_lost(self, timeout: float | None = None) -> bool:
        """Sleeps while this process leads. True if it leads no more."""
        deadline = Deadline(timeout)
        while not self._is_lost():
            if not deadline.wait(self._fileno()):
                return False
        return True
