# SPDX-FileCopyrightText: The rollcall authors
# SPDX-License-Identifier: Apache-2.0
"""The promises that hold while a fault lasts (docs/guarantees.md, "Work goes on").

They are judged by what the programs got done. What an agent says about itself does not count.
"""
import bisect
import collections
import dataclasses
import itertools
import math
from collections.abc import Callable, Iterable, Iterator

import checks
from checks import Judgements
from history import Control, Held, History, LastingFault, Lost, PythonView, Started, Write
from workload import JOB, LOCK, SHARDS, TTL_SECONDS, group_of, post_of, program_of

WATCH_SECONDS_MAX = 5


@dataclasses.dataclass
class Wait:
    """Times count from the start of the fault. `end` is infinite if the wait never ended."""
    what: str
    start: float
    end: float

    @property
    def seconds(self) -> float:
        return self.end - self.start

    def __str__(self) -> str:
        end = "until the cell ended" if math.isinf(self.end) else f"to {self.end:.1f} s"
        return f"{self.what} from {self.start:.1f} s {end}"


Waits = Callable[[History, LastingFault], Iterator[Wait]]


def _starts(history: History, fault: LastingFault) -> dict[str, float]:
    """A program that starts during the fault has wanted nothing before."""
    return {one.program: one.time for one in history.of(Started) if one.time > fault.start}


def _gaps(what: str, since: float, times: Iterable[float], fault: LastingFault) -> Iterator[Wait]:
    """What happens after the repair ends no wait."""
    during = sorted(time for time in times if since < time <= fault.stop)
    for earlier, later in itertools.pairwise([since, *during, math.inf]):
        if earlier <= fault.end:
            yield Wait(what, earlier - fault.start, later - fault.start)


def idle_times(history: History, fault: LastingFault) -> Iterator[Wait]:
    times = collections.defaultdict(list)
    for held in history.of(Held):
        times[held.group].append(held.time)
    wanted = {post_of(program): time for program, time in _starts(history, fault).items()}
    for work in fault.work:
        since = wanted.get(work, fault.start)
        yield from _gaps(f"nobody worked on {work}", since, times[work], fault)


def write_breaks(history: History, fault: LastingFault) -> Iterator[Wait]:
    writes = [write for write in history.of(Write) if write.view is not None]
    for agent in fault.agents:
        times = [write.end for write in writes if write.host == agent]
        yield from _gaps(f"no write succeeded at {agent}", fault.start, times, fault)


def watch_delays(history: History, fault: LastingFault) -> Iterator[Wait]:
    changes = [(write.end, write.view) for write in history.of(Write)
               if write.view is not None and fault.start <= write.end <= fault.end]
    starts = _starts(history, fault)
    for program in fault.programs + fault.routers:
        seen = [one for one in history.of(PythonView)
                if one.host == program and one.time <= fault.stop]
        for written, view in changes:
            time = max(written, starts.get(program, fault.start))
            position = bisect.bisect_left(seen, view, key=lambda one: one.view)
            shown = max(time, seen[position].time) if position < len(seen) else math.inf
            yield Wait(f"the watch of {program} lacked view {view}", time - fault.start,
                       shown - fault.start)


def turns(history: History, fault: LastingFault) -> Iterator[Wait]:
    """Only terms that begin after one ttl count, because the fault may take that long to show."""
    since = fault.start + TTL_SECONDS
    first: dict[tuple[str, str], float] = {}
    for _, new in checks.handovers(history):
        if since < new.time <= fault.stop:
            key = program_of(new.holder), group_of(new.group)
            first[key] = min(new.time, first.get(key, math.inf))
    for program, group in itertools.product(fault.programs, (JOB, LOCK, SHARDS)):
        yield Wait(f"{program} had no turn at {group}", TTL_SECONDS,
                   first.get((program, group), math.inf) - fault.start)


def is_decided(history: History, fault: LastingFault) -> bool:
    """Whether every wait has ended, so that watching for longer would change no judgement."""
    return all(math.isfinite(wait.end) for waits in (idle_times, write_breaks, watch_delays, turns)
               for wait in waits(history, fault))


def _bounded(history: History, waits: Waits, bound: Callable[[LastingFault], float]) -> Judgements:
    for fault in history.of(LastingFault):
        for wait in waits(history, fault):
            yield math.isfinite(wait.end) and wait.seconds <= bound(fault), wait


def work_goes_on(history: History) -> Judgements:
    return _bounded(history, idle_times, lambda fault: fault.idle_seconds_max)


def writes_go_on(history: History) -> Judgements:
    return _bounded(history, write_breaks, lambda fault: fault.write_seconds_max)


def watches_show_each_change(history: History) -> Judgements:
    return _bounded(history, watch_delays, lambda _: WATCH_SECONDS_MAX)


def healthy_programs_get_their_turns(history: History) -> Judgements:
    return _bounded(history, turns, lambda _: math.inf)


def healthy_holders_keep_their_leases(history: History) -> Judgements:
    """The library must report no loss, and the program must lead its own group in one term."""
    for fault in history.of(LastingFault):
        for lost in history.of(Lost):
            if lost.program in fault.programs and fault.start <= lost.time <= fault.stop:
                yield False, f"{lost.program} lost {lost.group} at {lost.time - fault.start:.1f} s"
        during = [held for held in history.of(Held) if fault.start <= held.time <= fault.stop]
        for program in fault.programs:
            terms = sorted({held.holder for held in during if held.group == post_of(program)})
            yield ([program_of(term) for term in terms] == [program],
                   f"{post_of(program)} had the holders and tokens {terms}")


def the_fault_is_in_effect(history: History) -> Judgements:
    """This tests the test."""
    for control in history.of(Control):
        yield control.holds, f"it is not true that {control.claim}"


ALL = [
    work_goes_on, healthy_holders_keep_their_leases, healthy_programs_get_their_turns,
    watches_show_each_change, writes_go_on, checks.leases_never_overlap,
    checks.tokens_are_unique_and_rise, checks.python_watches_never_go_back, checks.nothing_crashes,
    the_fault_is_in_effect,
]
