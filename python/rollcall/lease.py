# SPDX-FileCopyrightText: The rollcall authors
# SPDX-License-Identifier: Apache-2.0
"""The leadership of a group."""

import ctypes
from collections.abc import Mapping
from subprocess import CompletedProcess
from typing import Any

from ._arguments import Duration
from ._candidacy import Candidacy, Plan
from ._children import Command, Job, with_run_keywords
from ._compat import Self
from ._library import NOT_LEADING, lib, quick
from ._waiting import Deadline, interruptible, wait_for
from .errors import Closed, LeadershipLost, NotAllowed


class BaseLease(Candidacy):
    """What does not wait. The library renews the lease, also while the interpreter is busy."""

    def __init__(self, plan: Plan) -> None:
        super().__init__(plan)
        self._is_loss_seen = False

    @property
    def token(self) -> int:
        """The fencing token: higher than that of every earlier holder. 0 before `with`."""
        return self._first_token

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
        """Whether this process may act now."""
        return self.time_left > 0

    def check(self) -> None:
        """Raises LeadershipLost unless this process still leads."""
        if not self.held:
            raise self._loss()

    def _abandon(self) -> None:
        """Its block is over, but the release was cut short. This does not wait."""
        self._is_active = False
        quick.rollcall_candidate_resign(self._candidate)

    def _loss(self) -> LeadershipLost:
        if not self.token:
            return LeadershipLost(f"this process has not led {self.group}; use lead() in `with`")
        return LeadershipLost(f"this process {self._plan.words.not_held} {self.group} any more"
                              + (f": {self._why_lost}" if self._why_lost else ""))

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
            why = self._why_lost if self._is_active and self._is_lost() else ""
            raise LeadershipLost(f"{error}: {why}" if why else str(error)) from None


class Lease(BaseLease):
    """`with` waits until this process leads, and hands over at its end.

    Nothing stops the body when the lease is lost: it must use check(), held, wait_lost() or run().
    """

    _has_run_jobs = False

    def __enter__(self) -> Self:
        self._enter()
        return self

    def __exit__(self, *_: object) -> None:
        if hasattr(self, "_candidate"):
            self._release()

    def _release(self) -> bool:
        """Returns whether the lease was lost before."""
        is_lost = self._end()
        if self._has_run_jobs:  # this first stops those that other threads still wait for
            interruptible(lib.rollcall_candidate_close, self._candidate)
        self._leave_now()
        return is_lost

    def set_meta(self, meta: Mapping[str, str]) -> None:
        """Replaces the meta that others see. Raises LeadershipLost if the lease is lost."""
        interruptible(self._set_meta, meta)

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
