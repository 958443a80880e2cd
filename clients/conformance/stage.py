# SPDX-FileCopyrightText: The rollcall authors
# SPDX-License-Identifier: Apache-2.0
"""What one run of one case owns: its drivers, its files and its log."""
import asyncio
import collections
import contextlib
import dataclasses
import pathlib
import shlex
import tempfile
from collections.abc import Callable, Coroutine, Iterable, Sequence
from typing import Any

from driver import Driver, Job, Work
from expectations import Failure, NotRun, now

LOG_LINES = 50
LOG_COLUMNS = 240


@dataclasses.dataclass(frozen=True)
class Options:
    #: Each is the command that starts a driver.
    drivers: tuple[str, ...]
    #: The program `rollcall`.
    agent: str | None
    faults: int
    seed: int


class Stage(contextlib.AsyncExitStack):
    def __init__(self, options: Options, needs: Iterable[str]) -> None:
        super().__init__()
        self.options = options
        self.directory = pathlib.Path(self.enter_context(tempfile.TemporaryDirectory()))
        self.drivers: list[Driver] = []
        #: After the case, each of these lists the breaches in what has happened.
        self.judges: list[Callable[[], Iterable[str]]] = []
        #: What the case has measured, for the report.
        self.note = ""
        self._lines: collections.OrderedDict[object, str] = collections.OrderedDict()
        self._needs = set(needs)
        self._began = now()
        self._tasks: set[asyncio.Task[None]] = set()
        self._error: asyncio.Future[BaseException] = asyncio.Future()

    def log(self, line: str, gist: object = None) -> None:
        """Of lines with the same gist, it keeps the first and the latest."""
        key = gist or object()
        if key in self._lines:
            key, line = (key, "again"), f"{line[:LOG_COLUMNS]} (repeated)"
        self._lines[key] = f"{now() - self._began:7.3f} {line[:LOG_COLUMNS + 20]}"
        self._lines.move_to_end(key)
        if len(self._lines) > LOG_LINES:
            self._lines.popitem(last=False)

    def log_lines(self) -> list[str]:
        return list(self._lines.values())

    def jobs(self) -> list[Job]:
        return [job for driver in self.drivers for job in driver.jobs.values()]

    def works(self) -> list[Work]:
        return [work for job in self.jobs() for work in job.works]

    def fail(self, error: BaseException) -> None:
        if not self._error.done():
            self._error.set_result(error)

    def spawn(self, coroutine: Coroutine[Any, Any, None]) -> "asyncio.Task[None]":
        """Runs it beside the case. If it raises an exception, the case ends with that."""
        def on_done(task: "asyncio.Task[None]") -> None:
            self._tasks.discard(task)
            if not task.cancelled() and (error := task.exception()):
                self.fail(error)

        task = asyncio.create_task(coroutine)
        self._tasks.add(task)
        task.add_done_callback(on_done)
        return task

    async def start_driver(self, variables: dict[str, str], command: str | None = None,
                           wrapper: Sequence[str] = ()) -> Driver:
        name = f"driver {len(self.drivers) + 1}"
        if command and len(self.options.drivers) > 1:
            name += f" ({pathlib.Path(shlex.split(command)[-1]).name})"
        driver = Driver(name, self.log, self.spawn)
        self.drivers.append(driver)
        self.push_async_callback(driver.kill_with_children)
        await driver.start(command or self.options.drivers[0], variables, wrapper)
        if missing := self._needs - driver.features:
            raise NotRun(f"the driver lacks {', '.join(sorted(missing))}")
        return driver

    async def run(self, case: Coroutine[Any, Any, None]) -> list[str]:
        """Returns what the client has done wrong, the breaches of rules first."""
        task = self.spawn(case)
        awaited: list[asyncio.Future[Any]] = [task, self._error]
        await asyncio.wait(awaited, return_when=asyncio.FIRST_COMPLETED)
        for other in list(self._tasks):
            other.cancel()
        error = self._error.result() if self._error.done() else None
        if error is not None and not isinstance(error, Failure):
            raise error
        breaches = [breach for judge in self.judges for breach in judge()]
        return breaches + ([str(error)] if error else [])
