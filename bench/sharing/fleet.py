# SPDX-FileCopyrightText: The rollcall authors
# SPDX-License-Identifier: Apache-2.0
"""The worker processes of one group, with their journals."""
import dataclasses
import itertools
import json
import pathlib
import sys
import time
from collections.abc import Callable

from journal import Reader, Span
from rig import Machine, Program, Rig

SHARDS, WORKERS = 1024, 16
SEMAPHORE_LIMIT = 3
SETTLE_SECONDS_MAX = 180  # kazoo's defaults need more than a minute
_journals = itertools.count()


@dataclasses.dataclass
class Process:
    program: Program
    journal: Reader


def launch(rig: Rig, script: str, options: dict[str, object], http: str = "") -> Process:
    """The journal is named after the group or lock."""
    path = rig.directory / f"{options.get('group') or options['name']}-{next(_journals)}.journal"
    path.touch()
    program = rig.run(sys.executable, "-B", pathlib.Path(__file__).with_name(script), path,
                      json.dumps(options), ROLLCALL_HTTP=http, ROLLCALL_TOKEN=rig.token)
    return Process(program, Reader(path))


def is_balanced(workers: list[Process]) -> bool:
    """Whether these serve all shards, in shares that differ by at most one."""
    shares = [worker.journal.update().held for worker in workers]
    sizes = [len(share) for share in shares]
    return sum(sizes) == len(set().union(*shares)) == SHARDS and max(sizes) - min(sizes) <= 1


class Fleet:
    """`subject` names the system in the results, and `start` gets the number of a new worker."""

    def __init__(self, subject: str, start: Callable[[int], Process]) -> None:
        self.subject, self._start = subject, start
        self._all = [start(number) for number in range(WORKERS)]
        self.workers = list(self._all)
        self.settle()

    def add(self) -> None:
        """Returns when the new worker has joined."""
        worker = self._start(len(self._all))
        self._all.append(worker)
        self.workers.append(worker)
        self._wait(lambda: worker.journal.update().sampled_at > 0)

    def settle(self) -> None:
        self._wait(lambda: is_balanced(self.workers))

    def spans(self, since: float) -> list[Span]:
        """Those that have not ended before `since`, also of workers that are gone."""
        return [span for worker in self._all for span in worker.journal.update().spans
                if span.stop >= since or worker in self.workers
                and worker.journal.held.get(span.shard) is span]

    def end(self) -> None:
        for worker in self.workers:
            worker.program.end()

    def _wait(self, is_done: Callable[[], bool]) -> None:
        deadline = time.monotonic() + SETTLE_SECONDS_MAX
        while not is_done():
            for worker in self.workers:
                assert worker.program.poll() is None, worker.program.said()
            assert time.monotonic() < deadline, (
                f"{self.subject}: the shares stay {[len(w.journal.held) for w in self.workers]}")
            time.sleep(0.1)


def of_rollcall(machines: list[Machine], **terms: object) -> Fleet:
    options = {"group": "billing", "count": SHARDS, **terms}
    return Fleet("rollcall", lambda number: launch(
        machines[0].rig, "worker.py", options, machines[number % len(machines)].http))
