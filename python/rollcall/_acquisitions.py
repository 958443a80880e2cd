# SPDX-FileCopyrightText: The rollcall authors
# SPDX-License-Identifier: Apache-2.0
"""Decides which acquisition of a shared lock a caller means."""

import functools
import threading
import time
import weakref
from concurrent.futures import Future
from types import FrameType
from typing import Generic, TypeVar

from ._blocks import Block, stack_of
from ._inherited import Inherited, origins
from ._threads import current_caller
from ._waiting import log
from .errors import LeadershipLost, NotAllowed
from .lease import BaseLease

L = TypeVar("L", bound=BaseLease)
# After acquire(), a lock is held until it is released, even if the program has dropped the object.
_acquired: set[BaseLease] = set()


class Acquisition(Generic[L]):
    """One `with` or acquire(). Contexts keep it after its end, so it then keeps nothing alive."""

    def __init__(self, owner: object, is_block: bool, previous: "Acquisition[L] | None") -> None:
        self.owner = weakref.ref(owner)
        self.is_block = is_block
        # A `with` statement is known by its Block. A bare call of __enter__ may have a stack.
        self.block: weakref.ref[Block] | None = None
        self.stack: weakref.ref[object] | None = None
        self.granted_at: float | None = None
        # What the owner worked for before. It still applies until the lock is granted.
        self.previous = previous
        # Set from the grant until the release.
        self.lease: L | None = None
        self.was_lost = False
        # A release that may have been meant for this one has ended a lost one instead.
        self.is_in_doubt = False
        self._submission = origins.get(owner) if isinstance(owner, Future) else None

    def abandon(self, lease: L) -> None:
        """The collector may call this anywhere, so it takes no mutex."""
        self.lease = None
        lease._abandon()

    def was_made_for(self, caller: object) -> bool:
        """A call that returns with the lock has acquired it for its submitter.

        That includes the threads and calls which the submitter starts afterwards.
        """
        call = self.owner()
        if not self._submission or (isinstance(call, Future) and not call.done()):
            return False
        submitter, origin = self._submission.starter(), origins.get(caller)
        if submitter and origin and origin.starter() is submitter:
            return self.granted_at is not None and origin.time > self.granted_at
        return caller is submitter


class Acquisitions(Generic[L]):
    """The acquisitions of one Lock object.

    Each belongs to the caller that made it, and to the work that this caller starts while it has
    it. Any other caller is a stranger, such as an older thread that reads a queue. Until a lease is
    lost, a stranger is taken to work for the present holder.
    """

    def __init__(self, name: str) -> None:
        self._name = name
        self._inherited: Inherited[Acquisition[L] | None] = Inherited()
        # Readers take no mutex, so that a signal handler can ask.
        self._mutex = threading.Lock()
        self._open: tuple[Acquisition[L], ...] = ()
        self._former_holders: weakref.WeakSet[object] = weakref.WeakSet()
        self._has_lost = False
        # Bare calls of __exit__ that fitted several acquisitions, and so have ended none yet.
        self._unmatched_exits = 0

    def begin(self, is_block: bool) -> Acquisition[L]:
        caller = current_caller()
        acquisition = Acquisition(caller, is_block, self._inherited_by(caller))
        self._inherited.set(caller, acquisition)
        return acquisition

    def grant(self, acquisition: Acquisition[L], lease: L) -> L:
        with self._mutex:
            acquisition.lease, acquisition.granted_at = lease, time.monotonic()
            acquisition.previous = None
            self._open = (*self._present(), acquisition)
        if not acquisition.is_block:
            _acquired.add(lease)
        return lease

    def enter(self, lease: L, block: Block | None, frame: FrameType | None) -> L:
        """Grants the lease to a `with` statement, or to the frame that has called __enter__."""
        acquisition = self.begin(is_block=True)
        if block:
            acquisition.block = weakref.ref(block)
            block.if_abandoned(functools.partial(acquisition.abandon, lease))
        else:
            acquisition.stack = stack_of(frame)
        return self.grant(acquisition, lease)

    def exit(self, block: Block | None, frame: FrameType | None) -> list[L]:
        """Ends the block's own. Returns the leases to release, which is one unless in doubt."""
        caller = current_caller()
        with self._mutex:
            ended = [one for one in self._present() if block and one.block and one.block() is block]
            ended = ended or self._ended_by_bare_exit(caller, stack_of(frame))
            leases = [self._close(one, is_guess=False) for one in ended]
        if not ended:
            log.warning("cannot tell which holder of the lock %s has called __exit__, so its lease "
                        "is kept until the others have too; use `with`, or a lock() for each use",
                        self._name)
        for one in ended:
            self._forget(one, caller)
        return leases

    def _ended_by_bare_exit(self, caller: object,
                            stack: "weakref.ref[object] | None") -> list[Acquisition[L]]:
        among = [one for one in self._present() if one.is_block and not one.block]
        if not among:
            raise NotAllowed(f"the lock {self._name} is not acquired")
        fitting = [one for one in among if stack and one.stack and one.stack() is stack()] or among
        if len(fitting) > 1:
            fitting = [one for one in fitting if one.owner() is caller or one.was_made_for(caller)]
        if self._unmatched_exits + 1 == len(among):
            self._unmatched_exits = 0
            return among
        if len(fitting) == 1:
            return fitting
        self._unmatched_exits += 1
        return []

    def release(self) -> L:
        """Ends the caller's own acquire(), or else the oldest. It never ends a `with`."""
        caller = current_caller()
        with self._mutex:
            among = tuple(one for one in self._open if not one.is_block)
            if not among:
                raise NotAllowed(f"the lock {self._name} is not acquired")
            own = self._own(caller, among)
            if own and own.was_lost and not among[0].is_in_doubt:
                raise LeadershipLost(f"the caller has lost the lock {self._name}; "
                                     "it stays held until its present holder releases it")
            ended = own if own and own in among else among[0]
            lease = self._close(ended, is_guess=ended is not own)
        self._forget(ended, caller)
        _acquired.discard(lease)
        return lease

    def _forget(self, ended: Acquisition[L], caller: object) -> None:
        """The work that the caller starts from now on has nothing to do with this acquisition."""
        if ended.owner() is caller and not ended.was_lost:
            self._former_holders.add(caller)
            self._inherited.set(caller, self._made_by(caller, self._present()))

    def _present(self) -> tuple[Acquisition[L], ...]:
        return tuple(one for one in self._open if one.lease)

    def leases(self) -> list[L] | None:
        """Those that the caller may be working for; None if that may be an earlier holder's."""
        caller, among = current_caller(), self._present()
        own = self._own(caller, among)
        if own and (lease := own.lease):
            return [lease]
        if among and (own or self._has_lost or caller in self._former_holders):
            return None
        return [lease for one in among if (lease := one.lease)]

    def _close(self, ended: Acquisition[L], is_guess: bool) -> L:
        lease, others = ended.lease, tuple(one for one in self._open if one is not ended)
        assert lease
        if not lease.held:
            ended.was_lost = self._has_lost = True
            for other in others:
                other.is_in_doubt |= is_guess
        ended.lease, self._open = None, others
        return lease

    def _own(self, caller: object, among: tuple[Acquisition[L], ...]) -> Acquisition[L] | None:
        inherited = self._inherited_by(caller)
        return inherited if inherited in among else self._made_by(caller, among) or inherited

    def _made_by(self, caller: object, among: tuple[Acquisition[L], ...]) -> Acquisition[L] | None:
        return next((one for one in reversed(among)
                     if one.owner() is caller or one.was_made_for(caller)), None)

    def _inherited_by(self, caller: object) -> Acquisition[L] | None:
        found = self._inherited.get(caller)
        return found.previous if found and found.granted_at is None else found
