# SPDX-FileCopyrightText: The rollcall authors
# SPDX-License-Identifier: Apache-2.0
"""Finds work that has overlapped, and tokens that have fallen, in any case with real agents.

A work has certainly held its lease from `started` until `held_until`. An overlap that lies between
two checks goes unnoticed, and a delay cannot make one appear.
"""
import collections
from collections.abc import Iterable, Iterator

from driver import Work


def breaches(works: Iterable[Work]) -> Iterator[str]:
    rivals: dict[tuple[str, int], list[Work]] = collections.defaultdict(list)
    for work in sorted(works, key=lambda one: one.started):
        rivals[work.job.group, work.shard].append(work)
    for line in rivals.values():
        limit = 1 if line[0].job.kind == "shards" else line[0].job.count
        yield from _more_than_the_limit(line, limit)
        yield from _shared_tokens(line)
        if limit == 1:
            yield from _falling_tokens(line)


def _more_than_the_limit(line: list[Work], limit: int) -> Iterator[str]:
    holders: list[Work] = []
    for work in line:
        holders = [other for other in holders if other.held_until > work.started]
        if work.held_until > work.started:
            if len(holders) >= limit:
                yield f"overlap: {work} has held its lease together with {holders[0]}"
            holders.append(work)


def _shared_tokens(line: list[Work]) -> Iterator[str]:
    """rollcall's libraries resume a lease that has outlasted its deadline. Rule 3 forbids that."""
    owners: dict[int, Work] = {}
    for work in line:
        first = owners.setdefault(work.token, work)
        if first.job is not work.job or (first is not work and "hold" in work.job.driver.features):
            yield f"token used twice: by {first}, and by {work}"


def _falling_tokens(line: list[Work]) -> Iterator[str]:
    successor: Work | None = None  # of those with a higher token, the first to start
    for work in sorted(line, key=lambda one: one.token, reverse=True):
        if successor and successor.token > work.token and work.held_until > successor.started:
            yield f"falling token: {work} has held its lease after the start of {successor}"
        if not successor or work.started < successor.started:
            successor = work
