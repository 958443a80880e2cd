# SPDX-FileCopyrightText: The rollcall authors
# SPDX-License-Identifier: Apache-2.0
"""What one process held, by its own account.

A line is one sample: the monotonic clock before and after the process asked its library what it
holds, and the answer as [[shard, token], ...] if that has changed. A lock is shard 0.
"""
import dataclasses
import json
import pathlib
import time
from collections.abc import Callable

Held = dict[int, int]  # tokens by shard


@dataclasses.dataclass
class Span:
    """Consecutive samples with the same token. The process was the owner from `start` to `stop`.

    `start` is read after the first sample and `stop` before the last, so a pause can only shorten
    a span. With one sample, `stop` precedes `start`, and it was the owner at some instant between.
    """

    owner: str
    shard: int
    token: int
    start: float
    stop: float


class Writer:
    def __init__(self, path: str) -> None:
        self._file = open(path, "ab", buffering=0)
        self._written: Held | None = None

    def sample(self, ask: Callable[[], Held]) -> Held:
        before = time.monotonic()
        held = ask()
        line: list[object] = [before, time.monotonic()]
        if held != self._written:
            line.append(list(held.items()))
        self._written = None  # A signal handler may raise during the write.
        self._file.write(json.dumps(line).encode() + b"\n")
        self._written = held
        return held


class Reader:
    """Follows a journal that may still grow."""

    def __init__(self, path: pathlib.Path) -> None:
        self.path = path
        self.spans: list[Span] = []
        self.held: dict[int, Span] = {}
        self.sampled_at = 0.0
        self._offset = 0

    def update(self) -> "Reader":
        with self.path.open("rb") as file:
            file.seek(self._offset)
            lines = file.read().split(b"\n")[:-1]
        for line in lines:
            self._offset += len(line) + 1
            before, after, *changed = json.loads(line)
            if changed:
                self._extend_spans()
                self.held = {shard: self._span_of(shard, token, after)
                             for shard, token in changed[0]}
            self.sampled_at = before
        self._extend_spans()
        return self

    def _extend_spans(self) -> None:
        for span in self.held.values():
            span.stop = self.sampled_at

    def _span_of(self, shard: int, token: int, start: float) -> Span:
        span = self.held.get(shard)
        if not span or span.token != token:
            span = Span(self.path.stem, shard, token, start, start)
            self.spans.append(span)
        return span


def by_shard(spans: list[Span]) -> dict[int, list[Span]]:
    """The spans of each shard, in the order of their starts."""
    shards: dict[int, list[Span]] = {}
    for span in sorted(spans, key=lambda span: span.start):
        shards.setdefault(span.shard, []).append(span)
    return shards
