# SPDX-FileCopyrightText: The rollcall authors
# SPDX-License-Identifier: Apache-2.0
"""Processes that tests and benchmarks start, wait for, measure and end."""
import contextlib
import os
import pathlib
import re
import signal
import subprocess
import time
from collections.abc import Callable, Iterator, Mapping, Sequence
from typing import TypeVar

PATIENCE_SECONDS = 120.0
SAYING_SECONDS_MAX = 60.0

Found = TypeVar("Found")


class GaveUp(AssertionError):
    """Something did not come in time, or went wrong; the text says what."""


def wait_until(what: str | Callable[[], object], so: Callable[[], Found | None],
               step: float = 0.02, patience: float = PATIENCE_SECONDS) -> Found:
    """Looks again and again until it is so; returns what `so` returned."""
    deadline = time.monotonic() + patience
    while True:
        found = so()
        if found:
            return found
        if time.monotonic() > deadline:
            raise GaveUp(f"waited {patience:.0f} s for {what() if callable(what) else what}")
        time.sleep(step)


@contextlib.contextmanager
def ahead_of_others() -> Iterator[None]:
    """Keeps the processes that this one wakes from taking its core, so that "at once" holds."""
    before = os.getpriority(os.PRIO_PROCESS, 0)
    os.setpriority(os.PRIO_PROCESS, 0, -20)
    try:
        yield
    finally:
        os.setpriority(os.PRIO_PROCESS, 0, before)


class Process(subprocess.Popen[bytes]):
    """Its output is appended to a file. As a context, it ends with the block.

    A detached one reads a pipe, and has a session of its own, whose process group ends with it.
    The others share this session, so Ctrl-C reaches them, and the scheduler sees them as one group.
    """

    def __init__(self, words: Sequence[object], log: pathlib.Path,
                 variables: Mapping[str, str] | None = None, *, is_detached: bool = False) -> None:
        self.log, self._is_detached = log, is_detached
        with log.open("ab") as output:
            super().__init__([str(word) for word in words], stdout=output, stderr=output,
                             stdin=subprocess.PIPE if is_detached else subprocess.DEVNULL,
                             env={**os.environ, **(variables or {})}, start_new_session=is_detached)

    def __exit__(self, *_: object) -> None:
        self.end()

    def said(self) -> str:
        return self.log.read_text()

    def says(self, pattern: str) -> re.Match[str]:
        return wait_until(lambda: f"{pattern!r} in: {self.said()}",
                          lambda: re.search(pattern, self.said()), 0.01, SAYING_SECONDS_MAX)

    def has_ended(self) -> bool:
        return self.poll() is not None

    def check(self) -> None:
        """Raises when the process has ended by itself."""
        if self.has_ended():
            tail = self.log.read_text(errors="replace")[-2000:]
            raise GaveUp(f"process ended with {self.returncode}: {tail}")

    def signal(self, number: int) -> None:
        self.send_signal(number)

    def end(self) -> None:
        """Kills it, and waits for that."""
        if self.returncode is None:
            (os.killpg if self._is_detached else os.kill)(self.pid, signal.SIGKILL)
        self.communicate()

    def memory(self) -> tuple[int, int]:
        """(anonymous, proportional) bytes."""
        sizes = {}
        for line in pathlib.Path(f"/proc/{self.pid}/smaps_rollup").read_text().splitlines()[1:]:
            name, size = line.split()[:2]
            sizes[name] = int(size) * 1024
        return sizes["Anonymous:"], sizes["Pss:"]

    def peak_memory(self) -> int:
        """The most resident bytes since the previous call."""
        status = pathlib.Path(f"/proc/{self.pid}/status").read_text()
        pathlib.Path(f"/proc/{self.pid}/clear_refs").write_text("5")
        return int(status.partition("VmHWM:")[2].split()[0]) * 1024

    def cpu_seconds(self) -> float:
        return cpu_seconds(self.pid)

    def threads(self) -> dict[int, str]:
        """Their names by id."""
        names = {}
        for task in pathlib.Path(f"/proc/{self.pid}/task").iterdir():
            with contextlib.suppress(FileNotFoundError, ProcessLookupError):  # it has just ended
                names[int(task.name)] = (task / "comm").read_text().strip()
        return names

    def give_priority(self) -> None:
        """It then gets a core whenever it wants one, as on a host of its own."""
        for thread in self.threads():
            with contextlib.suppress(ProcessLookupError):
                os.sched_setscheduler(thread, os.SCHED_RR, os.sched_param(1))


def cpu_seconds(pid: int) -> float:
    """Time on a processor so far, of all threads, to the nanosecond."""
    return time.clock_gettime(~pid << 3 | 2)  # as clock_getcpuclockid(3) makes it


def kill_all(processes: Sequence[Process]) -> None:
    for process in processes:
        process.kill()
    for process in processes:
        process.end()
