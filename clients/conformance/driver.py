# SPDX-FileCopyrightText: The rollcall authors
# SPDX-License-Identifier: Apache-2.0
"""The suite's side of the driver protocol, and the record of what a driver has said."""
import asyncio
import collections
import contextlib
import dataclasses
import math
import os
import reprlib
import shlex
import signal
from collections.abc import Callable, Coroutine, Sequence
from typing import Any

from expectations import TIMEOUT_SECONDS, Failure, expect, now, until

#: No lease of this length runs out during a case.
LONG_TTL = 600
KINDS_WITH_TTL = ("lock", "try", "lead", "shards", "serve")


@dataclasses.dataclass(eq=False)
class Work:
    """One call of the work function. It returns only when the suite says so."""

    job: "Job"
    shard: int
    token: int
    #: When the suite heard of its start, so it began earlier.
    started: float
    #: When the suite let it return, so it ran at least until then.
    returned: float = math.inf
    #: A check has passed at this time or later.
    held_until: float = -math.inf
    is_stopping: bool = False
    is_lost: bool = False
    is_watched: bool = False

    def __str__(self) -> str:
        return (f"the work on {self.job.group} (shard {self.shard}, token {self.token}) "
                f"in {self.job.driver.name}")

    @property
    def is_running(self) -> bool:
        return self.returned == math.inf

    async def check(self, busy: float = 0) -> bool:
        """Whether the lease is held, after the driver has been busy for so many seconds."""
        busy_ms = math.ceil(busy * 1000)
        earliest = now() + busy_ms / 1000
        answer = await self.job.driver.ask("check", self.job.name, self.shard, self.token, busy_ms)
        expect(answer in ("held", "watched", "lost"), f"the answer to a check is {answer!r}")
        expect(answer == "lost" or not self.is_lost, f"rule 3: {self} was lost, and is held again")
        if answer == "lost" and not self.is_lost:
            self.job.driver.log(f"> answer lost, for {self.job.name} {self.shard} {self.token}")
        self.is_lost, self.is_watched = answer == "lost", answer == "watched"
        if not self.is_lost:
            self.held_until = earliest
        return not self.is_lost

    async def check_until(self, condition: Callable[[], object], awaited: str) -> None:
        end = now() + TIMEOUT_SECONDS
        while await self.check() and not condition():
            expect(now() < end, f"waited {TIMEOUT_SECONDS} s in vain until {awaited}")
            await asyncio.sleep(0.02)

    async def lost(self) -> None:
        await self.check_until(lambda: False, f"a check fails for {self}")

    async def watched(self) -> None:
        await self.check_until(lambda: self.is_watched, f"a witness watches {self}")
        expect(not self.is_lost, f"{self} has lost its lease")

    async def stopping(self) -> None:
        await until(lambda: self.is_stopping, f"{self} is told to stop")

    def set_meta(self, step: str) -> "Job":
        """Starts a job that replaces the meta with the one key `step`."""
        return self.job.driver.job("set-meta", f"{self.job.name} {self.shard} {self.token} {step}")

    def finish(self, outcome: str = "ok") -> None:
        if self.is_running:
            self.returned = now()
            self.job.driver.send("return", self.job.name, self.shard, self.token, outcome)


@dataclasses.dataclass(eq=False)
class Job:
    """One call of the client, such as a lock."""

    driver: "Driver"
    kind: str
    name: str
    group: str
    count: int
    ttl: float
    #: Otherwise its work returns as soon as it is told to stop.
    lingers: bool
    works: list[Work] = dataclasses.field(default_factory=list)
    #: The words of each `state` event.
    states: list[list[str]] = dataclasses.field(default_factory=list)
    outcome: str = ""
    message: str = ""

    def running(self) -> list[Work]:
        return [work for work in self.works if work.is_running]

    async def started(self, count: int = 1) -> Work:
        """Waits until so many works have started, and returns the last of those."""
        await until(lambda: len(self.works) >= count or self.outcome,
                    f"work number {count} on {self.group} starts in {self.driver.name}")
        expect(len(self.works) >= count,
               f"the {self.kind} has ended instead of working: {self.outcome} {self.message}")
        return self.works[count - 1]

    async def work_on(self, shard: int, token: int) -> Work:
        return await until(
            lambda: next((w for w in self.works if (w.shard, w.token) == (shard, token)), None),
            f"the work on shard {shard} with token {token} starts")

    async def shows(self, *words: str) -> None:
        """Waits until this is the latest state."""
        wanted = reprlib.repr(list(words))
        await until(lambda: self.states[-1:] == [list(words)] or self.outcome,
                    f"the {self.kind} of {self.group} shows {wanted}")
        expect(self.states[-1:] == [list(words)],
               f"the {self.kind} has ended without showing {wanted}: {self.outcome} {self.message}")

    async def done(self, *outcomes: str) -> None:
        await until(lambda: self.outcome, f"the {self.kind} ends with {' or '.join(outcomes)}")
        expect(self.outcome in outcomes, f"the {self.kind} has ended with {self.outcome}, "
                                         f"not {' or '.join(outcomes)}: {self.message}")

    def cancel(self) -> None:
        self.driver.send("cancel", self.name)


class Driver:
    def __init__(self, name: str, log: Callable[[str], None],
                 spawn: Callable[[Coroutine[Any, Any, None]], object]) -> None:
        self.name, self._log, self._spawn = name, log, spawn
        self.features: set[str] = set()
        self.jobs: dict[str, Job] = {}
        self.is_ready = self.is_ending = False
        self._process: asyncio.subprocess.Process | None = None
        self._works: dict[tuple[str, int, int], Work] = {}
        self._answers: collections.deque[asyncio.Future[str]] = collections.deque()

    async def start(self, command: str, variables: dict[str, str], wrapper: Sequence[str]) -> None:
        pipe = asyncio.subprocess.PIPE
        # The caller's own agent and token must not reach the driver.
        inherited = {name: value for name, value in os.environ.items()
                     if not name.startswith("ROLLCALL_") or name == "ROLLCALL_LIBRARY"}
        self._process = await asyncio.create_subprocess_exec(
            *wrapper, *shlex.split(command), stdin=pipe, stdout=pipe, stderr=pipe, limit=1 << 20,
            env=inherited | variables, start_new_session=True)
        assert self._process.stdout and self._process.stderr
        self._spawn(self._read_events(self._process.stdout))
        self._spawn(self._read_errors(self._process.stderr))
        await until(lambda: self.is_ready, f"{self.name} says that it is ready")

    def job(self, kind: str, group: str = "", count: int = 1, ttl: float = LONG_TTL,
            lingers: bool = False) -> Job:
        job = Job(self, kind, f"job{len(self.jobs) + 1}", group, count, ttl, lingers)
        self.jobs[job.name] = job
        terms = [round(ttl * 1000), count] if kind in KINDS_WITH_TTL else []
        self.send(kind, job.name, *([group] if group else []), *terms)
        return job

    def log(self, line: str) -> None:
        self._log(f"{self.name} {line}")

    def send(self, *words: object) -> None:
        assert self._process and self._process.stdin
        if self.is_ending:
            return
        line = " ".join(map(str, words))
        if words[0] != "check":
            self.log(f"< {line}")
        self._process.stdin.write(f"{line}\n".encode())

    async def ask(self, *words: object) -> str:
        answer: asyncio.Future[str] = asyncio.Future()
        self._answers.append(answer)
        self.send(*words)
        try:
            async with asyncio.timeout(TIMEOUT_SECONDS):
                return await answer
        except TimeoutError:
            raise Failure(f"{self.name} has not answered `{words[0]}`") from None

    def signal(self, number: signal.Signals) -> None:
        """SIGKILL spares its children. Other signals also reach a program behind a wrapper."""
        assert self._process
        self.log(f"gets {number.name}")
        self.is_ending |= number == signal.SIGKILL
        (os.kill if number == signal.SIGKILL else os.killpg)(self._process.pid, number)

    async def exit(self) -> None:
        """Closes its input, and expects that it exits."""
        assert self._process and self._process.stdin
        process, self.is_ending = self._process, True
        self._process.stdin.close()
        await until(lambda: process.returncode is not None, f"{self.name} exits")
        expect(process.returncode == 0, f"{self.name} has exited with {process.returncode}")

    async def kill_with_children(self) -> None:
        self.is_ending = True
        if process := self._process:
            self._process = None
            with contextlib.suppress(ProcessLookupError, PermissionError):
                os.killpg(process.pid, signal.SIGKILL)
            await process.wait()

    async def _read_errors(self, errors: asyncio.StreamReader) -> None:
        while text := await errors.read(1 << 16):
            for line in text.decode(errors="replace").splitlines():
                self.log(f"! {line}")

    async def _read_events(self, events: asyncio.StreamReader) -> None:
        while (data := await events.readline()).endswith(b"\n"):  # a kill may cut a line short
            line = data.decode(errors="replace").strip()
            if line not in ("answer held", "answer watched", "answer lost"):
                self.log(f"> {line}")
            try:
                self._on_event(line.split())
            except (ValueError, LookupError):
                raise Failure(f"{self.name} has said {line!r}, which is no event of the protocol, "
                              "or answers no command") from None
        if not self.is_ending:
            await asyncio.sleep(0.2)  # for its last words on standard error
            raise Failure(f"{self.name} has exited or closed its output")

    def _on_event(self, event: list[str]) -> None:
        match event:
            case ["ready", *features]:
                self.features, self.is_ready = set(features), True
            case ["started", name, shard, token]:
                work = Work(self.jobs[name], int(shard), int(token), now())
                work.job.works.append(work)
                self._works[name, work.shard, work.token] = work
            case ["stopping", name, shard, token]:
                work = self._works[name, int(shard), int(token)]
                work.is_stopping = True
                if not work.job.lingers:
                    work.finish()
            case ["state", name, *words]:
                self.jobs[name].states.append(words)
            case ["done", name, outcome, *message]:
                job = self.jobs[name]
                job.outcome, job.message = outcome, " ".join(message)
                expect(not job.running(), f"rule 5: the {job.kind} has ended before its work")
            case ["answer", value]:
                if not (answer := self._answers.popleft()).cancelled():
                    answer.set_result(value)
            case _:
                raise ValueError
