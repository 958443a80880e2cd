# SPDX-FileCopyrightText: The rollcall authors
# SPDX-License-Identifier: Apache-2.0
"""The promises that a history must keep. A check yields one judgement for each case that it saw.

Linearizability needs no search here, because every answer names its view. The views are the only
possible order, so it is enough that this order agrees with real time and explains every value.
"""
import bisect
import collections
import itertools
from collections.abc import Iterable, Iterator

from history import (REGISTERS, Error, Exit, Healing, Held, History, LogId, Lookup, PowerCut,
                     PythonView, Read, View, Write)

# Whether the promise held, and the evidence to show if it did not.
Judgements = Iterator[tuple[bool, object]]


class Answered:
    """The highest view that any of these operations had returned before a given time."""

    def __init__(self, operations: Iterable[Read | Write]) -> None:
        answers = sorted((one.end, one.view) for one in operations if one.view is not None)
        self._times = [time for time, _ in answers]
        self._highest = [0]
        for _, view in answers:
            self._highest.append(max(self._highest[-1], view))

    def before(self, time: float) -> int:
        return self._highest[bisect.bisect_left(self._times, time)]


def reads(history: History, consistency: str) -> Iterator[Read]:
    return (read for read in history.of(Read) if read.consistency == consistency)


def written_by_view(history: History) -> dict[int, dict[str, str]]:
    return {one.view: one.written for one in history.of(View)
            if one.group == REGISTERS and not one.is_reset}


def agreed_answers(history: History) -> Answered:
    return Answered(itertools.chain(history.of(Write), reads(history, "linearizable")))


def writes_are_linearizable(history: History) -> Judgements:
    """Each view comes from its own write, and follows all that was answered before that began."""
    answered = agreed_answers(history)
    unused = {(one.key, one.value): one for one in history.of(Write) if not one.is_refused}
    for view, written in sorted(written_by_view(history).items()):
        write = unused.pop(next(iter(written.items())), None) if len(written) == 1 else None
        if write is None:
            yield False, f"view {view} has {written}, which was refused, repeated or never sent"
        else:
            floor = answered.before(write.start)
            yield view > floor, (write, f"made view {view}, but began after view {floor}")


def reads_are_linearizable(history: History) -> Judgements:
    answered = agreed_answers(history)
    for read in reads(history, "linearizable"):
        floor = answered.before(read.start)
        yield read.view >= floor, (read, f"began after view {floor}")


def reads_return_what_was_written(history: History) -> Judgements:
    values: dict[int, dict[str, str]] = {0: {}}
    for view, written in sorted(written_by_view(history).items()):
        values[view] = values.get(view - 1, {}) | written
    answers: Iterable[Read | PythonView] = itertools.chain(history.of(Read), history.of(PythonView))
    for answer in answers:
        expected = values.get(answer.view)
        yield answer.values == expected, (answer, "should have", expected)


def acknowledged_writes_are_kept(history: History) -> Judgements:
    """Each is in the view that it was promised, and the last linearizable read includes that."""
    written = written_by_view(history)
    last = max(reads(history, "linearizable"), key=lambda read: read.start, default=None)
    for write in history.of(Write):
        if write.view is not None and last and write.end < last.start:
            found = written.get(write.view)
            yield (found == {write.key: write.value} and write.view <= last.view,
                   (write, f"its view has {found}, and the last view is {last.view}"))


def local_reads_never_go_back(history: History) -> Judgements:
    for host in sorted({read.host for read in history.of(Read)}):
        answered = Answered(read for read in history.of(Read) if read.host == host)
        for read in reads(history, "local"):
            if read.host == host and (floor := answered.before(read.start)):
                yield read.view >= floor, (read, f"began after view {floor}")


def views_are_the_same_everywhere(history: History) -> Judgements:
    seen: dict[tuple[str, int], str] = {}
    for one in history.of(View):
        if one.is_reset:
            continue
        content = repr((one.index, one.members, one.written))
        if earlier := seen.get((one.group, one.view)):
            yield content == earlier, (one, "differs from", earlier)
        else:
            seen[one.group, one.view] = content


def http_watches_never_go_back(history: History) -> Judgements:
    """They have each view once, and only a reset may skip some."""
    last: dict[tuple[str, str], int] = {}
    for one in history.of(View):
        if (previous := last.get((one.host, one.group))) is not None:
            is_in_order = one.view >= previous if one.is_reset else one.view == previous + 1
            yield is_in_order, (one, f"follows view {previous}")
        last[one.host, one.group] = one.view


def python_watches_never_go_back(history: History) -> Judgements:
    last: dict[str, int] = {}
    for one in history.of(PythonView):
        if one.host in last:
            yield one.view >= last[one.host], (one, f"follows view {last[one.host]}")
        last[one.host] = one.view


def handovers(history: History) -> Iterator[tuple[Held, Held]]:
    """Pairs the last moment of each lease with the first moment of the next one in its group."""
    first: dict[str, dict[str, Held]] = collections.defaultdict(dict)
    last: dict[tuple[str, str], Held] = {}
    for held in history.of(Held):
        first[held.group].setdefault(held.holder, held)
        last[held.group, held.holder] = held
    for group, starts in first.items():
        for old, new in itertools.pairwise(sorted(starts.values(), key=lambda held: held.time)):
            yield last[group, old.holder], new


def tokens_are_unique_and_rise(history: History) -> Judgements:
    for old, new in handovers(history):
        yield old.token < new.token, (old, new)


def leases_never_overlap(history: History) -> Judgements:
    for old, new in handovers(history):
        yield old.time < new.time, (old, new)


def there_is_one_raft_log(history: History) -> Judgements:
    for earlier, later in itertools.pairwise(history.of(LogId)):
        yield earlier.log == later.log and not (earlier.fork or later.fork), (earlier, later)


def registered_services_are_kept(history: History) -> Judgements:
    for lookup in history.of(Lookup):
        if lookup.registered:
            yield lookup.is_complete(), lookup


def nothing_crashes(history: History) -> Judgements:
    for ended in history.of(Exit):
        yield ended.code == ended.expected, ended
    for error in history.of(Error):
        yield False, error.traceback


def the_cluster_heals(history: History) -> Judgements:
    for healing in history.of(Healing):
        yield healing.problem is None, healing


def power_cuts_lose_unsynced_data(history: History) -> Judgements:
    """This tests the test. The kernel may flush at any time, so other cuts just do not count."""
    for cut in history.of(PowerCut):
        if cut.lost_unsynced_data:
            yield True, cut


ALL = [
    writes_are_linearizable, reads_are_linearizable, reads_return_what_was_written,
    acknowledged_writes_are_kept, local_reads_never_go_back, views_are_the_same_everywhere,
    http_watches_never_go_back, python_watches_never_go_back, tokens_are_unique_and_rise,
    leases_never_overlap, there_is_one_raft_log, registered_services_are_kept, nothing_crashes,
    the_cluster_heals, power_cuts_lose_unsynced_data,
]
