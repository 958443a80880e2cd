# SPDX-FileCopyrightText: The rollcall authors
# SPDX-License-Identifier: Apache-2.0
"""What leases, locks, memberships and workers have in common: a place in a group."""

import ctypes
import os
from collections.abc import Callable, Iterator, Mapping
from typing import Any, NamedTuple

from ._arguments import Duration, details, seconds, wrong_type
from ._children import report_children
from ._library import (
    CLOSED, FAILING, LEADING, LEFT, SPENT, TRIED, UNWATCHED, WATCHED, Owned, Result, call, lib,
    quick)
from ._waiting import Deadline, is_transient, log, wait_for
from .errors import (
    Denied, Error, Held, LeadershipLost, NameInUse, NotAllowed, Timeout, UnknownMember)

# Bits of the candidate's state, and for how many seconds to wait for one of them.
Wait = tuple[int, float]
# The state does not show that one error has replaced another.
ERROR_CHECK_SECONDS = 0.5
RELEASE_SECONDS_MAX = 5


class Words(NamedTuple):
    """For messages. Each is followed by the name of the group, except `holds`."""

    waiting: str
    timeout: str
    holds: str
    lost: str
    not_held: str


LEAD = Words("waiting to lead", "did not become the leader of", "leads it",
             "has lost the leadership of", "does not lead")
LOCK = Words("waiting for the lock", "did not get the lock", "holds it", "has lost the lock",
             "does not hold the lock")
JOIN = Words("waiting to join", "did not join", "", "has lost its lease in", "is not in")


class Plan(NamedTuple):
    group: str
    id: str
    ttl: float
    timeout: Duration | None
    stand: Callable[[], Owned]
    words: Words = LEAD
    limit: int = 1


class Candidacy:
    """The library renews the lease, also while the interpreter is busy."""

    _candidate: Owned
    _warned_pid = 0

    def __init__(self, plan: Plan) -> None:
        #: The name of the group or lock.
        self.group: str = plan.group
        #: The id in the group. If none was given, it is empty until `with` is entered.
        self.id: str = plan.id
        self._plan = plan
        self._first_token = 0
        self._is_active = False
        self._why_lost = ""

    @property
    def watched(self) -> bool:
        """Whether a witness ends the lease at once if this process dies."""
        return self._is_active and not self._is_lost() and bool(self._state() & WATCHED)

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
            raise NotAllowed("this can be entered only once; ask the cluster for another")
        deadline = Deadline(self._plan.timeout)
        report_children()
        self._stand()
        return deadline

    def _stand(self) -> None:
        self._candidate = self._plan.stand()
        self._release_deadline: Deadline | None = None
        self.id = quick.rollcall_candidate_id(self._candidate).decode()

    def _waits_to_lead(self, deadline: Deadline) -> Iterator[Wait]:
        error: Error | None = None
        was_in_line = is_in_overtime = False
        while True:
            state = self._state()
            if state & LEADING and (token := quick.rollcall_candidate_token(self._candidate, None)):
                break
            if state & SPENT:  # its turn came and went while this thread was held up
                yield from self._waits_to_leave()
                self._stand()
                continue
            before, error = error, self._error() if state & (FAILING | CLOSED) else None
            # A token that has got this candidate in line may be wrong only while it is rotated.
            if error and not was_in_line:
                was_in_line = (isinstance(error, (NameInUse, UnknownMember))
                               or self._status()["incarnation"] != 0)
            if error and not (is_transient(error) or (was_in_line and isinstance(error, Denied))):
                raise error
            left = deadline.left()
            if not left and state & TRIED and not is_in_overtime:
                deadline, is_in_overtime = self._overtime(), True
                continue
            if not left and state & TRIED:
                if not error:  # the answer names the present holder
                    yield from self._waits_to_leave()
                    if not self._state() & LEFT:
                        error = Timeout("the cluster has stopped answering, so it may be free")
                raise self._timeout(error)
            if not left:
                yield TRIED | CLOSED, ERROR_CHECK_SECONDS
            elif not error:
                yield LEADING | SPENT | FAILING | CLOSED, left
            else:
                if type(error) is not type(before):
                    log.warning("%s %s: %s", self._plan.words.waiting, self.group, error)
                yield LEADING | SPENT | CLOSED, min(left, ERROR_CHECK_SECONDS)
        self._first_token, self._is_active = token, True
        self._log_news(state)

    def _overtime(self) -> Deadline:
        timeout_ms = int(1000 * seconds("timeout", self._plan.timeout))
        return Deadline(quick.rollcall_candidate_overtime(self._candidate, timeout_ms) / 1000)

    def _timeout(self, error: Error | None) -> Timeout:
        words, others = self._plan.words, self._plan.limit - 1
        leader = self._status()["leader"]
        holder = leader if words.holds and (error or leader != self.id) else ""
        holds = f"and {others} more hold it" if others else words.holds
        why = error or f"{holder or 'another candidate'} {holds}"
        is_held = words.holds and (not error or isinstance(error, NameInUse))
        timeout = (Held if is_held else Timeout)(f"{words.timeout} {self.group} in time: {why}")
        timeout.group, timeout.holder, timeout.__cause__ = self.group, holder, error
        if not is_held:  # a program that catches Timeout may take it for Held, and skip its work
            log.warning("%s", timeout)
        return timeout

    def _set_meta(self, meta: Mapping[str, str]) -> None:
        """Blocks inside the library."""
        if not isinstance(meta, Mapping):
            wrong_type("meta", meta, "a dict of str")
        if not self._is_active:
            raise LeadershipLost(f"this process {self._plan.words.not_held} {self.group}")
        try:
            call(lib.rollcall_candidate_set_meta, self._candidate, details(meta=dict(meta)))
        except UnknownMember as error:
            raise LeadershipLost(str(error)) from None

    def _is_lost(self) -> bool:
        state = self._state()
        self._log_news(state)
        return not state & LEADING

    def _log_news(self, state: int) -> None:
        if state & LEADING:
            self._why_lost = ""
        elif not state & CLOSED:
            self._log_loss()
        if state & UNWATCHED and Candidacy._warned_pid != os.getpid():
            if why := self._status()["why_unwatched"]:
                Candidacy._warned_pid = os.getpid()
                log.warning("if this process dies, its leases last until their TTL: %s", why)

    def _log_loss(self) -> None:
        if not self._why_lost:
            self._why_lost = str(self._error() or "its lease was not renewed in time")
            log.warning("%s %s %s: %s", self.id, self._plan.words.lost, self.group, self._why_lost)

    def _end(self) -> bool:
        """Returns whether the lease was lost before."""
        was_active, self._is_active = self._is_active, False
        return was_active and self._is_lost()

    def _waits_to_leave(self) -> Iterator[Wait]:
        """As long as closing the candidate would block. The client keeps trying after that."""
        quick.rollcall_candidate_resign(self._candidate)
        if not self._release_deadline:
            self._release_deadline = Deadline(min(self._plan.ttl / 4, RELEASE_SECONDS_MAX))
        while not self._state() & LEFT and (left := self._release_deadline.left()):
            yield LEFT, left

    def _enter(self) -> None:
        deadline = self._begin()
        try:
            for wait in self._waits_to_lead(deadline):
                wait_for(self._candidate, *wait)
        except BaseException:
            self._leave_now()
            raise

    def _leave_now(self) -> None:
        for wait in self._waits_to_leave():
            wait_for(self._candidate, *wait)
