# SPDX-FileCopyrightText: The rollcall authors
# SPDX-License-Identifier: Apache-2.0
"""Locks and semaphores."""

import dataclasses
import threading
from typing import Generic, TypeVar

from ._arguments import Duration
from ._candidacy import Plan
from .errors import InvalidOption, LeadershipLost, NotAllowed, Timeout
from .lease import BaseLease, Lease

L = TypeVar("L", bound=BaseLease)
# A lock is held until it is released, even if the program has dropped the object.
_acquired: set[BaseLease] = set()


@dataclasses.dataclass(eq=False)
class _Held(Generic[L]):
    caller: object
    lease: L
    is_block: bool


class BaseLock(Generic[L]):
    """What does not wait. Each acquisition has a lease of its own."""

    def __init__(self, plan: Plan) -> None:
        #: The name that lock() was given.
        self.name: str = plan.group
        self._plan = plan
        self._held: list[_Held[L]] = []
        self._mutex = threading.Lock()

    @property
    def lease(self) -> L | None:
        """The caller's acquisition, or else the oldest; None if the lock is not acquired."""
        return held.lease if (held := self._find(list(self._held))) else None

    @property
    def token(self) -> int:
        """The fencing token of `lease`; 0 if there is none."""
        return lease.token if (lease := self.lease) else 0

    @property
    def held(self) -> bool:
        """Whether `lease` is still valid."""
        return lease.held if (lease := self.lease) else False

    def check(self) -> None:
        """Raises LeadershipLost unless the lock is held."""
        if not self.held:
            raise LeadershipLost(f"this process does not hold the lock {self.name}")

    def _caller(self) -> object:
        return threading.get_ident()

    def _plan_for(self, blocking: bool, timeout: Duration | None) -> Plan:
        if not isinstance(blocking, bool):
            raise TypeError("blocking: allowed: bool; give a timeout as timeout=")
        if not blocking and timeout is not None:
            raise InvalidOption("timeout: allowed only if blocking is true")
        if blocking and timeout is None:
            return self._plan
        return self._plan._replace(timeout=timeout if blocking else 0)

    def _add(self, lease: L, is_block: bool) -> L:
        with self._mutex:
            self._held.append(_Held(self._caller(), lease, is_block))
        _acquired.add(lease)
        return lease

    def _remove(self, is_block: bool) -> L:
        """release() never ends another's `with`, nor the other way round."""
        with self._mutex:
            held = self._find([one for one in self._held if one.is_block == is_block])
            if held is None:
                raise NotAllowed(f"the lock {self.name} is not acquired")
            self._held.remove(held)
        _acquired.discard(held.lease)
        return held.lease

    def _find(self, among: list[_Held[L]]) -> _Held[L] | None:
        own = [one for one in among if one.caller == self._caller()]
        return own[-1] if own else among[0] if among else None


class Lock(BaseLock[Lease]):
    """`with` waits for the lock and gives a Lease. It raises LeadershipLost if that was lost.

    Threads can share one Lock, and use it again and again. As threading.Lock, it is not re-entrant.
    """

    def acquire(self, blocking: bool = True, timeout: Duration | None = None) -> bool:
        """Waits for the lock, and returns True. After the timeout, it raises Timeout.

        With blocking=False, it returns False if others hold the lock. It still raises Timeout if it
        cannot find out.
        """
        try:
            self._add(Lease(self._plan_for(blocking, timeout)).__enter__(), is_block=False)
        except Timeout as error:
            if blocking or error.__cause__:
                raise
            return False
        return True

    def release(self) -> None:
        """Ends the caller's acquire(), or else the oldest of another thread.

        Raises LeadershipLost if the lock was lost before.
        """
        lease = self._remove(is_block=False)
        if lease._release():
            raise lease._loss()

    def __enter__(self) -> Lease:
        return self._add(Lease(self._plan).__enter__(), is_block=True)

    def __exit__(self, kind: type[BaseException] | None, *_: object) -> None:
        lease = self._remove(is_block=True)
        if lease._release() and kind is None:
            raise lease._loss()
