# SPDX-FileCopyrightText: The rollcall authors
# SPDX-License-Identifier: Apache-2.0
"""The leadership of a group."""

import ctypes
import os
from collections.abc import Callable, Iterator
from subprocess import CompletedProcess
from typing import Any, NamedTuple

from ._arguments import Duration
from ._children import Command, Job, report_children, with_run_keywords
from ._compat import Self
from ._library import (
    CLOSED, FAILING, LEADING, LEFT, NOT_LEADING, SPENT, TRIED, UNWATCHED, WATCHED, Owned, Result,
    call, lib, quick)
from ._waiting import Deadline, interruptible, is_transient, log, wait_for
from .errors import Closed, Error, LeadershipLost, NotAllowed, Timeout

# Bits of the candidate's state, and for how many seconds to wait for one of them.
Wait = tuple[int, float]
# The state does not show that one error has replaced another.
ERROR_CHECK_SECONDS = 0.5
RELEASE_SECONDS_MAX = 5


class Plan(NamedTuple):
    group: str
    id: str
    ttl: float
    timeout: Duration | None
    stand: Callable[[], Owned]


class BaseLease:
    """What does not wait. The library renews the lease, also while the interpreter is busy."""

    _candidate: Owned
    _warned_pid = 0

    def __init__(self, plan: Plan) -> None:
        self.group = plan.group
        #: The id in the group. If none was given, it is empty until the lease is entered.
        self.id = plan.id
        #: The fencing token: higher than that of every earlier leader.
        self.token = 0
        self._plan = plan
        self._is_active = self._is_loss_logged = self._is_loss_seen = False

    @property
    def time_left(self) -> float:
        """For how many seconds this process may act without asking again."""
        if not self._is_active:
            return 0.0
        left = ctypes.c_int64()
        if quick.rollcall_candidate_token(self._candidate, ctypes.byref(left)) == self.token:
            return left.value / 1e9
        self._is_loss_seen = self._is_lost()
        return 0.0

    @property
    def held(self) -> bool:
        return self.time_left > 0

    @property
    def watched(self) -> bool:
        """Whether a witness ends the lease at once if this process dies."""
        return self._is_active and not self._is_lost() and bool(self._state() & WATCHED)

    def check(self) -> None:
        """Raises LeadershipLost unless this process still leads."""
        if not self.held:
            raise self._loss()

    def _loss(self) -> LeadershipLost:
        if not self.token:
            return LeadershipLost(f"this process has not led {self.group}; use lead() in `with`")
        return LeadershipLost(f"this process does not lead {self.group} any more")

    def _state(self) -> int:
        return int(quick.rollcall_candidate_state(self._candidate, 0, 0))

    def _status(self) -> Any:
        return Result(quick.rollcall_candidate_status, self._candidate).consume()

    def _error(self) -> Error | None:
        try:
            call(quick.rollcall_candidate_wait, self._candidate, 0, ctypes.byref(ctypes.c_uint64()))
        except Error as error:
            return error.with_traceback(None)
        return None

    def _begin(self) -> Deadline:
        if hasattr(self, "_candidate"):
            raise NotAllowed("a lease is entered once; call lead() again")
        deadline = Deadline(self._plan.timeout)
        report_children()
        self._stand()
        return deadline

    def _stand(self) -> None:
        self._candidate = self._plan.stand()
        self.id = quick.rollcall_candidate_id(self._candidate).decode()

    def _waits_to_lead(self, deadline: Deadline) -> Iterator[Wait]:
        error: Error | None = None
        while True:
            state = self._state()
            if state & LEADING and (token := quick.rollcall_candidate_token(self._candidate, None)):
                break
            if state & SPENT:  # its turn came and went while this thread was held up
                yield from self._waits_to_leave()
                self._stand()
                continue
            before, error = error, self._error() if state & (FAILING | CLOSED) else None
            if error and not is_transient(error):
                raise error
            left = deadline.left()
            if not left and state & TRIED:
                raise self._timeout(error)
            if not left:
                yield TRIED | CLOSED, ERROR_CHECK_SECONDS
            elif not error:
                yield LEADING | SPENT | FAILING | CLOSED, left
            else:
                if type(error) is not type(before):
                    log.warning("waiting to lead %s: %s", self.group, error)
                yield LEADING | SPENT | CLOSED, min(left, ERROR_CHECK_SECONDS)
        self.token, self._is_active = token, True
        self._log_news(state)

    def _timeout(self, error: Error | None) -> Timeout:
        holder = self._status()["leader"]
        why = error or f"{holder or 'another candidate'} leads it"
        timeout = Timeout(f"did not become the leader of {self.group} in time: {why}")
        timeout.holder, timeout.__cause__ = holder, error
        return timeout

    def _is_lost(self) -> bool:
        state = self._state()
        self._log_news(state)
        return not state & LEADING

    def _log_news(self, state: int) -> None:
        if not state & (LEADING | CLOSED) and not self._is_loss_logged:
            self._is_loss_logged = True
            log.warning("%s has lost the leadership of %s: %s", self.id, self.group,
                        self._error() or "its lease was not renewed in time")
        if state & UNWATCHED and BaseLease._warned_pid != os.getpid():
            if why := self._status()["why_unwatched"]:
                BaseLease._warned_pid = os.getpid()
                log.warning("if this process dies, its leases last until their TTL: %s", why)

    def _end(self) -> bool:
        """Returns whether the lease was lost before."""
        was_active, self._is_active = self._is_active, False
        return was_active and self._is_lost()

    def _waits_to_leave(self) -> Iterator[Wait]:
        """As long as closing the candidate would block. The client keeps trying after that."""
        quick.rollcall_candidate_resign(self._candidate)
        deadline = Deadline(min(self._plan.ttl / 4, RELEASE_SECONDS_MAX))
        while not self._state() & LEFT and (left := deadline.left()):
            yield LEFT, left

    def _start(self, args: Command, options: dict[str, Any]) -> Job:
        self.check()
        variables = {"ROLLCALL_GROUP": self.group, "ROLLCALL_ID": self.id,
                     "ROLLCALL_VIEW": str(self.token)}
        try:
            return Job(self._candidate, variables, args, **options)
        except (NotAllowed, Closed):
            raise self._loss() from None

    def _result_of(self, job: Job) -> "CompletedProcess[Any]":
        try:
            return job.wait()
        except NotAllowed as error:
            raise LeadershipLost(str(error)) from None


class Lease(BaseLease):
    """`with` waits until this process leads, and hands over at its end.

    Nothing stops the body when the lease is lost: it must use check(), held, wait_lost() or run().
    """

    _has_run_jobs = False

    def __enter__(self) -> Self:
        deadline = self._begin()
        try:
            for wait in self._waits_to_lead(deadline):
                wait_for(self._candidate, *wait)
        except BaseException:
            self.__exit__()
            raise
        return self

    def __exit__(self, *_: object) -> None:
        if not hasattr(self, "_candidate"):
            return
        self._end()
        if self._has_run_jobs:  # this first stops those that other threads still wait for
            interruptible(lib.rollcall_candidate_close, self._candidate)
        for wait in self._waits_to_leave():
            wait_for(self._candidate, *wait)

    def wait_lost(self, timeout: Duration | None = None) -> bool:
        """Sleeps while this process leads. True if it leads no more."""
        deadline = Deadline(timeout)
        while self._is_active and not self._is_lost():
            if not (left := deadline.left()):
                return False
            wait_for(self._candidate, NOT_LEADING, left)
        return True

    @with_run_keywords
    def run(self, args: Command, **options: Any) -> "CompletedProcess[Any]":
        """As subprocess.run(), but the program and its descendants do not outlive the lease.

        That holds even if this process is killed or paused. Raises LeadershipLost if the program
        had to be stopped.
        """
        self._has_run_jobs = True
        return self._result_of(self._start(args, options))
