# SPDX-FileCopyrightText: The rollcall authors
# SPDX-License-Identifier: Apache-2.0
"""Locks and semaphores."""

import threading
from typing import Generic, TypeVar

from ._arguments import Duration
from ._candidacy import Plan
from .errors import InvalidOption, LeadershipLost, NotAllowed, Timeout
from .lease import BaseLease, Lease

L = TypeVar("L", bound=BaseLease)


class BaseLock(Generic[L]):
    """What does not wait. Each acquisition has a lease of its own."""

    def __init__(self, plan: Plan) -> None:
        #: The name that lock() was given.
        self.name: str = plan.group
        self._plan = plan
        self._leases: list[tuple[object, L]] = []
        self._mutex = threading.Lock()

    @property
    def lease(self) -> L | None:
        """The caller's acquisition, or else the oldest; None if the lock is not acquired."""
        caller, leases = self._caller(), list(self._leases)
        own = [lease for owner, lease in leases if owner == caller]
        return own[-1] if own else leases[0][1] if leases else None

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

    def _add(self, lease: L) -> L:
        with self._mutex:
            self._leases.append((self._caller(), lease))
        return lease

    def _remove(self) -> L:
        with self._mutex:
            lease = self.lease
            self._leases = [one for one in self._leases if one[1] is not lease]
        if lease is None:
            raise NotAllowed(f"the lock {self.name} is not acquired")
        return lease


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
            self._add(Lease(self._plan_for(blocking, timeout)).__enter__())
        except Timeout as error:
            if blocking or error.__cause__:
                raise
            return False
        return True

    def release(self) -> None:
        """Hands the lock to the next in line. Raises LeadershipLost if it was lost before."""
        lease = self._remove()
        if lease._release():
            raise lease._loss()

    def __enter__(self) -> Lease:
        return self._add(Lease(self._plan).__enter__())

    def __exit__(self, kind: type[BaseException] | None, *_: object) -> None:
        lease = self._remove()
        if lease._release() and kind is None:
            raise lease._loss()
