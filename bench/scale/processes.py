# SPDX-FileCopyrightText: The rollcall authors
# SPDX-License-Identifier: Apache-2.0
"""What is common to every cluster that is measured: processes that we start, read and end."""
import contextlib
import os
import pathlib
import subprocess
import time
from collections.abc import Callable, Iterator, Sequence
from typing import TypeVar

PATIENCE_SECONDS = 120.0

Found = TypeVar("Found")


class GaveUp(Exception):
    """Something did not come within PATIENCE_SECONDS; the text says what."""


def wait_until(what: str, so: Callable[[], Found | None], step: float = 0.02,
               patience: float = PATIENCE_SECONDS) -> Found:
    """Looks again and again until it is so; returns what `so` returned."""
    deadline = time.monotonic() + patience
    while True:
        found = so()
        if found:
            return found
        if time.monotonic() > deadline:
            raise GaveUp(f"waited {patience:.0f} s for {what}")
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


class Process:
    """One process of ours. Its output goes to a file; it is ended by its own id only."""

    def __init__(self, arguments: Sequence[str], log: pathlib.Path) -> None:
        self.log = log
        with self.log.open("ab") as output:
            self._popen = subprocess.Popen(arguments, stdin=subprocess.DEVNULL, stdout=output,
                                           stderr=subprocess.STDOUT)
        self.id = self._popen.pid

    def has_ended(self) -> bool:
        return self._popen.poll() is not None

    def check(self) -> None:
        """Raises when the process has ended by itself."""
        if self.has_ended():
            tail = self.log.read_text(errors="replace")[-500:]
            raise GaveUp(f"process ended with {self._popen.returncode}: {tail}")

    def signal(self, number: int) -> None:
        self._popen.send_signal(number)

    def wait(self) -> None:
        self._popen.wait()

    def kill(self) -> None:
        self._popen.kill()
        self._popen.wait()

    def memory(self) -> tuple[int, int]:
        """(anonymous, proportional) bytes."""
        sizes = {}
        for line in pathlib.Path(f"/proc/{self.id}/smaps_rollup").read_text().splitlines()[1:]:
            name, size = line.split()[:2]
            sizes[name] = int(size) * 1024
        return sizes["Anonymous:"], sizes["Pss:"]

    def peak_memory(self) -> int:
        """The most resident bytes since the previous call."""
        status = pathlib.Path(f"/proc/{self.id}/status").read_text()
        pathlib.Path(f"/proc/{self.id}/clear_refs").write_text("5")
        return int(status.partition("VmHWM:")[2].split()[0]) * 1024

    def cpu_seconds(self) -> float:
        return cpu_seconds(self.id)

    def threads(self) -> dict[int, str]:
        """Their names by id."""
        names = {}
        for task in pathlib.Path(f"/proc/{self.id}/task").iterdir():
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
        process.signal(9)
    for process in processes:
        process.kill()
