# SPDX-FileCopyrightText: The rollcall authors
# SPDX-License-Identifier: Apache-2.0
"""Judges the journals of a fault trial. Each check yields its cases: None, or an objection.

Only what a process saw between two readings of the clock counts. A process that is paused after a
check and then writes breaks no rule: fencing tokens are for that.
"""
import collections
import dataclasses
import json
import pathlib
import sys
from collections.abc import Iterator

from journal import Reader, Span, by_shard

GROUP, LOCK, SEMAPHORE = "billing", "invoice-numbers", "exports"
OBJECTIONS_SHOWN_MAX = 3
Cases = Iterator[str | None]


@dataclasses.dataclass
class Facts:
    """What the trial knows, and the journals do not say."""

    shard_count: int
    limit: int
    last_fault_at: float
    ended_at: float
    workers_at_end: list[str]
    # Of every process: its log, its exit code, and the expected one. None means still running.
    exits: list[tuple[str, int | None, int | None]]

    def save(self, directory: pathlib.Path) -> None:
        (directory / "facts.json").write_text(json.dumps(dataclasses.asdict(self)))


@dataclasses.dataclass
class History:
    facts: Facts
    shards: list[Span]
    lock: list[Span]
    semaphore: list[Span]


def load(directory: pathlib.Path) -> History:
    def spans(name: str) -> list[Span]:
        return [span for path in directory.glob(f"{name}-*.journal")
                for span in Reader(path).update().spans]

    facts = Facts(**json.loads((directory / "facts.json").read_text()))
    return History(facts, spans(GROUP), spans(LOCK), spans(SEMAPHORE))


def at_most(limit: int, spans: list[Span]) -> Cases:
    """One case for each span but the first of its shard."""
    for first, *others in by_shard(spans).values():
        active = [first]
        for span in others:
            active = [one for one in active if one.stop > span.start]
            # A span of one sample counts only against those that cover both of its times.
            certain = [one for one in active if one.start <= span.stop]
            yield f"{span} overlaps {certain}" if len(certain) >= limit else None
            active.append(span)


def rising(spans: list[Span]) -> Cases:
    """Once a token has been seen, no process sees a lower one, and no other process the same."""
    for of_shard in by_shard(spans).values():
        # Among equal tokens the earliest comes last, so the others still meet the higher tokens.
        previous, *others = sorted(of_shard, key=lambda span: (-span.token, -span.start))
        earliest = previous
        for span in others:
            if span.token == previous.token and span.owner != previous.owner:
                yield f"{span} has the token of {previous}"
            elif span.token < earliest.token and span.stop > earliest.start:
                yield f"{span} has a lower token than {earliest}"
            else:
                yield None
            earliest, previous = min(earliest, span, key=lambda one: one.start), span


def a_shard_never_has_two_owners(history: History) -> Cases:
    return at_most(1, history.shards)


def the_token_of_a_shard_never_falls(history: History) -> Cases:
    return rising(history.shards)


def the_lock_never_has_two_holders(history: History) -> Cases:
    return at_most(1, history.lock)


def the_token_of_the_lock_never_falls(history: History) -> Cases:
    return rising(history.lock)


def the_semaphore_keeps_its_limit(history: History) -> Cases:
    return at_most(history.facts.limit, history.semaphore)


def final_spans(history: History) -> list[Span]:
    return [span for span in history.shards if span.start <= history.facts.ended_at <= span.stop]


def every_shard_is_served_in_the_end(history: History) -> Cases:
    served = {span.shard for span in final_spans(history)}
    for shard in range(history.facts.shard_count):
        yield None if shard in served else f"shard {shard} has no owner"


def final_shares_differ_by_at_most_one(history: History) -> Cases:
    shares = collections.Counter(span.owner for span in final_spans(history))
    most = max(shares.values(), default=0)
    for worker in history.facts.workers_at_end:
        yield None if shares[worker] >= most - 1 else (
            f"{worker} has {shares[worker]} shards, and another has {most}")


def lock_and_semaphore_are_taken_after_the_faults(history: History) -> Cases:
    for name, spans in (LOCK, history.lock), (SEMAPHORE, history.semaphore):
        is_taken = any(span.start > history.facts.last_fault_at for span in spans)
        yield None if is_taken else f"no process has taken {name}"


def processes_end_only_as_told(history: History) -> Cases:
    for log, code, expected in history.facts.exits:
        yield None if code == expected else f"exit code {code} instead of {expected}; see {log}"


ALL = [a_shard_never_has_two_owners, the_token_of_a_shard_never_falls,
       the_lock_never_has_two_holders, the_token_of_the_lock_never_falls,
       the_semaphore_keeps_its_limit, every_shard_is_served_in_the_end,
       final_shares_differ_by_at_most_one, lock_and_semaphore_are_taken_after_the_faults,
       processes_end_only_as_told]


def failures(history: History) -> list[str]:
    """Prints the verdict, and returns the names of the checks that objected or judged nothing."""
    failed = []
    print("  judged objected", file=sys.stderr)
    for check in ALL:
        cases = list(check(history))
        objections = [case for case in cases if case]
        print(f"{len(cases):8} {len(objections):8}  {check.__name__.replace('_', ' ')}",
              file=sys.stderr)
        for remark in objections[:OBJECTIONS_SHOWN_MAX] if cases else ["this check judged nothing"]:
            print("    FAILED:", remark, file=sys.stderr)
        if objections or not cases:
            failed.append(check.__name__)
    return failed
