# SPDX-FileCopyrightText: The rollcall authors
# SPDX-License-Identifier: Apache-2.0
"""Finds breaches of the five rules in the transcript of any scripted case.

Each time in the transcript is a bound, not the moment at which the client acted. A breach is
reported only if it holds whatever the delays were.
"""
import itertools
import math
from collections.abc import Iterable, Iterator, Sequence

from driver import Job, Work
from transcript import Call, Grant, Hold, seconds_of

#: A client that gives a call up closes its connection, which the suite may see a little later.
CLOSE_SECONDS = 0.5


def breaches(holds: Iterable[Hold], jobs: Sequence[Job]) -> Iterator[str]:
    works_of: dict[Hold, list[Work]] = {hold: [] for hold in holds}
    owners = {(hold.group, grant): hold for hold in works_of for grant in _first_listings(hold)}
    job_of = {job.group: job for job in jobs}
    for work in (work for job in jobs for work in job.works):
        if owner := owners.get((work.job.group, (work.shard, work.token))):
            works_of[owner].append(work)
        else:
            yield f"rule 4: no answer has granted {work}"
    for hold, own in works_of.items():
        yield from _terms_in_every_join(hold, job_of.get(hold.group))
        yield from _one_call_at_a_time(hold)
        yield from _latest_ticket(hold)
        yield from _work_within_the_deadline(hold, own)
        yield from _each_grant_once(own)
        yield from _release_after_return(hold, own)
        yield from _release_until_confirmed(hold)


def _first_listings(hold: Hold) -> dict[Grant, float]:
    return {grant: call.answered for call in reversed(hold.renewals()) for grant in call.grants}


def _is_abandoned(call: Call) -> bool:
    """Such a call may have been overtaken by a later one."""
    return call.connection.closed < call.arrived + CLOSE_SECONDS


def _terms_in_every_join(hold: Hold, job: Job | None) -> Iterator[str]:
    if job is None:
        yield f"rule 1: {hold} names the group {hold.group}, which no job has"
        return
    terms = (job.ttl, *((1, job.count) if job.kind == "shards" else (job.count, 0)))
    for call in hold.calls:
        member = call.fields.get("member") or {}
        given = (round(seconds_of(str(member.get("ttl"))), 3) or 10, member.get("limit") or 1,
                 member.get("shards") or 0)
        if not call.is_end and not call.fields.get("ticket") and given != terms:
            yield f"rule 1: a join of {hold} lacks its job's terms; `member` is {member}"


def _one_call_at_a_time(hold: Hold) -> Iterator[str]:
    for first, second in itertools.pairwise(hold.calls):
        if (second.arrived < min(first.answered, first.arrived + first.timeout / 2)
                and second.arrived + CLOSE_SECONDS < first.connection.closed
                and not _is_abandoned(second)):
            yield f"rule 1: {hold} has two calls open at once"
    left = min((call.answered for call in hold.ends()), default=math.inf)
    if any(call.arrived > left and not call.is_end and not _is_abandoned(call)
           for call in hold.calls):
        yield f"rule 1: the id of {hold} is used again after its end"


def _latest_ticket(hold: Hold) -> Iterator[str]:
    numbers = {ticket: number for number, ticket in enumerate([None, *hold.tickets])}
    latest = 0
    for call in hold.calls:
        ticket = call.fields.get("ticket") or None
        if ticket not in numbers:
            yield f"rule 1: {hold} has sent the ticket {ticket!r}, which it was not given"
        elif not call.is_end and not _is_abandoned(call):
            if numbers[ticket] < latest:
                yield f"rule 1: {hold} has gone back to an earlier ticket"
            latest = numbers[ticket]
    for first, second in itertools.pairwise(hold.calls):
        # A client that has not waited for an answer has closed its connection, or has timed out.
        was_read = (first.is_renewed and first.answered < second.arrived
                    and second.arrived < first.arrived + first.timeout / 2
                    and second.arrived + CLOSE_SECONDS < first.connection.closed)
        if (was_read and not second.is_end and not _is_abandoned(second)
                and second.fields.get("ticket") != first.answer["ticket"]):
            yield f"rule 1: {hold} has not sent the ticket of its latest answer"


def _expiry(hold: Hold, works: list[Work]) -> tuple[float, float]:
    """The last deadline that counts, and from when on answers came too late."""
    deadline = -math.inf
    for call in hold.renewals():
        if call.answered > deadline and any(w.started < call.answered < w.returned for w in works):
            return deadline, call.answered
        deadline = max(deadline, call.deadline)
    return deadline, math.inf


def _work_within_the_deadline(hold: Hold, works: list[Work]) -> Iterator[str]:
    deadline, too_late = _expiry(hold, works)
    listed, renewals = _first_listings(hold), hold.renewals()
    for work in works:
        granted = listed[work.shard, work.token]
        if work.held_until > too_late:
            yield f"rule 3: a late answer has revived {work}"
        elif work.held_until > deadline:
            yield (f"rule 2: a check of {work} has passed "
                   f"{work.held_until - deadline:.3f} s after its deadline")
        if granted >= too_late:
            yield f"rule 3: {work} has started although its hold had expired"
        elif not any(call.answered <= work.started and granted < call.deadline
                     for call in renewals):
            yield f"rule 2: {work} has started after its deadline"


def _each_grant_once(works: list[Work]) -> Iterator[str]:
    started: set[Grant] = set()
    latest: dict[int, Work] = {}
    for work in sorted(works, key=lambda one: one.started):
        if (work.shard, work.token) in started:
            yield f"rule 4: {work} has started twice"
        elif work.shard in latest and work.started < latest[work.shard].returned:
            yield f"rule 4: {work} has started before the shard's earlier work had returned"
        started.add((work.shard, work.token))
        latest[work.shard] = work


def _release_after_return(hold: Hold, works: list[Work]) -> Iterator[str]:
    ended = min((call.arrived for call in hold.ends()), default=math.inf)
    released = {grant: call.arrived for call in reversed(hold.calls) for grant in call.released}
    for work in works:
        if ended < work.returned:
            yield f"rule 5: `end` was sent before {work} had returned"
        elif released.get((work.shard, work.token), math.inf) < work.returned:
            yield f"rule 5: `released` was sent before {work} had returned"


def _release_until_confirmed(hold: Hold) -> Iterator[str]:
    calls = [call for call in hold.calls if not call.is_end and not _is_abandoned(call)]
    for first, second in itertools.pairwise(calls):
        dropped = first.released - second.released
        for call in hold.calls if dropped else []:
            if first.arrived <= call.answered <= second.arrived and call.is_renewed:
                dropped &= call.grants
        if dropped:
            yield f"rule 5: {hold} no longer lists {min(dropped)} in `released`, unconfirmed"
