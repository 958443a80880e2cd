# SPDX-FileCopyrightText: The rollcall authors
# SPDX-License-Identifier: Apache-2.0
"""Locks and semaphores."""

import sys
from typing import Generic, TypeVar

from ._acquisitions import Acquisitions
from ._arguments import Duration
from ._blocks import Block, beginning_block, with_block
from ._candidacy import Plan
from ._waiting import log
from .errors import Held, InvalidOption, LeadershipLost
from .lease import BaseLease, Lease

L = TypeVar("L", bound=BaseLease)


class BaseLock(Generic[L]):
    """What does not wait. Each acquisition has a lease of its own."""

    def __init__(self, plan: Plan) -> None:
        #: The name that lock() was given.
        self.name: str = plan.group
        self._plan = plan
        self._acquisitions: Acquisitions[L] = Acquisitions(self.name)
        self._has_warned = False

    @property
    def lease(self) -> L | None:
        """The acquisition that the caller works for; None if it has ended or is unknown."""
        leases = self._acquisitions.leases()
        if leases is None or len(leases) > 1:
            self._warn_of_unclear_owner()
            return None
        return leases[0] if leases else None

    @property
    def token(self) -> int:
        """The fencing token of `lease`; 0 if there is none."""
        return lease.token if (lease := self.lease) else 0

    @property
    def held(self) -> bool:
        """Whether the acquisition that the caller works for is certain to be valid."""
        return not self._why_not_held()

    def check(self) -> None:
        """Raises LeadershipLost unless `held` is true."""
        if why := self._why_not_held():
            raise LeadershipLost(why)

    def _why_not_held(self) -> str:
        leases = self._acquisitions.leases()
        if leases and all(lease.held for lease in leases):
            return ""
        if leases is None or len(leases) > 1:
            return self._warn_of_unclear_owner()
        return f"the caller does not hold the lock {self.name}"

    def _warn_of_unclear_owner(self) -> str:
        """Returns the message, which is logged only the first time."""
        message = (f"cannot tell whether this thread or task works for the present holder of the "
                   f"lock {self.name}; give it the lease from `with lock as lease`, not the lock")
        if not self._has_warned:
            self._has_warned = True
            log.warning("%s", message)
        return message

    @staticmethod
    def _is_caller_stopping() -> bool:
        """Whether a SystemExit, a KeyboardInterrupt or a cancellation is on its way out."""
        return not isinstance(sys.exc_info()[1], Exception | None)

    def _plan_for(self, blocking: bool, timeout: Duration | None) -> Plan:
        if not isinstance(blocking, bool):
            raise TypeError("blocking: allowed: bool; give a timeout as timeout=")
        if not blocking and timeout is not None:
            raise InvalidOption("timeout: allowed only if blocking is true")
        if blocking and timeout is None:
            return self._plan
        return self._plan._replace(timeout=timeout if blocking else 0)


class Lock(BaseLock[Lease]):
    """`with` waits for the lock and gives a Lease. It raises LeadershipLost if that was lost.

    Threads can share one Lock, and use it again and again. As threading.Lock, it is not re-entrant.
    An acquisition belongs to its block or caller, and to the threads, tasks and calls that this
    starts. A block may end on another thread than it began on.
    """

    def acquire(self, blocking: bool = True, timeout: Duration | None = None) -> bool:
        """Waits for the lock, and returns True. After the timeout, it raises Held.

        With blocking=False, it returns False if others hold the lock. Either way, it raises a plain
        Timeout if it cannot find out.
        """
        plan = self._plan_for(blocking, timeout)
        try:
            self._acquisitions.grant(self._acquisitions.begin(is_block=False),
                                     Lease(plan).__enter__())
        except Held:
            if blocking:
                raise
            return False
        return True

    def release(self) -> None:
        """Ends the caller's acquire(), or else the oldest of another thread.

        Raises LeadershipLost if the lock was lost before. A caller that has lost the lock cannot
        release it for its successor. In a `finally`, the loss does not replace a SystemExit or a
        KeyboardInterrupt.
        """
        lease = self._acquisitions.release()
        if lease._release() and not self._is_caller_stopping():
            raise lease._loss()

    def __enter__(self) -> Lease:
        frame = sys._getframe().f_back
        block = beginning_block(self, frame)
        return self._acquisitions.enter(Lease(self._plan).__enter__(), block, frame)

    def _exit(self, kind: type[BaseException] | None, *_: object,
              block: Block | None = None) -> None:
        leases = self._acquisitions.exit(block, sys._getframe().f_back)
        lost = [lease for lease in leases if lease._release()]
        if block:
            block.finish()
        if lost and kind is None:
            raise lost[0]._loss()

    __exit__ = with_block(_exit)
