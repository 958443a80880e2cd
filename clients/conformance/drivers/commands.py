# SPDX-FileCopyrightText: The rollcall authors
# SPDX-License-Identifier: Apache-2.0
"""The driver's side of the protocol in docs/conformance.md, for both clients in Python."""
import abc
import asyncio
import dataclasses
import subprocess
import sys
import time
from collections.abc import Awaitable, Callable

SetMeta = Callable[[dict[str, str]], Awaitable[None]]


class WorkFailed(Exception):
    """What the work raises after `return … error`."""


@dataclasses.dataclass(frozen=True)
class Job:
    kind: str
    name: str
    group: str
    ttl: float = 0
    count: int = 0


@dataclasses.dataclass(frozen=True)
class _Work:
    check: Callable[[], str]
    outcome: "asyncio.Future[str]"
    set_meta: SetMeta | None


def say(*words: object) -> None:
    print(*words, flush=True)


class Driver(abc.ABC):
    def __init__(self) -> None:
        self._jobs: dict[str, asyncio.Task[None]] = {}
        self._works: dict[tuple[str, int, int], _Work] = {}

    @abc.abstractmethod
    async def run_job(self, job: Job) -> None:
        """Calls the client, with work() as the work."""

    @abc.abstractmethod
    def outcome_of(self, error: Exception) -> str:
        """The protocol's word for an error of the client."""

    @abc.abstractmethod
    async def close_client(self) -> None:
        """All jobs have ended."""

    @abc.abstractmethod
    def answer(self, command: list[str]) -> object:
        """Answers a command that belongs to one of the driver's features."""

    async def work(self, job: Job, shard: int, token: int, check: Callable[[], str],
                   wait_stop: Callable[[], Awaitable[object]],
                   set_meta: SetMeta | None = None) -> None:
        async def report_stop() -> None:
            await wait_stop()
            say("stopping", *key)

        key = (job.name, shard, token)
        self._works[key] = work = _Work(check, asyncio.Future(), set_meta)
        say("started", *key)
        reporter = asyncio.create_task(report_stop())
        try:
            if await work.outcome == "error":
                raise WorkFailed("the suite has made this work fail")
        finally:
            reporter.cancel()

    def cancel(self, name: str) -> None:
        self._jobs[name].cancel()

    async def serve(self, *features: str) -> None:
        commands = asyncio.StreamReader()
        await asyncio.get_running_loop().connect_read_pipe(
            lambda: asyncio.StreamReaderProtocol(commands), sys.stdin)
        say("ready", *features)
        async for line in commands:
            self._on_command(line.decode().split())

    def _on_command(self, command: list[str]) -> None:
        match command:
            case ["lead" | "lock" | "try" | "shards" | "serve" as kind, name, group, ttl_ms, count]:
                job = Job(kind, name, group, int(ttl_ms) / 1000, int(count))
                self._start(name, self.run_job(job))
            case ["lookup" | "watch-service" | "watch-leader" | "watch-shards" as kind, name, what]:
                self._start(name, self.run_job(Job(kind, name, what)))
            case ["set-meta", name, holder, shard, token, step]:
                set_meta = self._works[holder, int(shard), int(token)].set_meta
                assert set_meta, "this driver lacks the feature set-meta"
                self._start(name, set_meta({"step": step}))
            case ["close", name]:
                self._start(name, self._close(list(self._jobs)))
            case ["cancel", name]:
                if name in self._jobs:
                    self.cancel(name)
            case ["return", name, shard, token, outcome]:
                self._works[name, int(shard), int(token)].outcome.set_result(outcome)
            case ["check", name, shard, token, busy_ms]:
                end = time.monotonic() + int(busy_ms) / 1000
                while time.monotonic() < end:
                    pass
                say("answer", self._works[name, int(shard), int(token)].check())
            case ["child"]:
                say("answer", subprocess.Popen(["sleep", "600"], stdout=subprocess.DEVNULL).pid)
            case _:
                say("answer", self.answer(command))

    def _start(self, name: str, call: Awaitable[None]) -> None:
        def report(task: "asyncio.Task[None]") -> None:
            del self._jobs[name]
            if task.cancelled():
                say("done", name, "cancelled")
            elif isinstance(error := task.exception(), Exception):
                outcome = "failed" if isinstance(error, WorkFailed) else self.outcome_of(error)
                say("done", name, outcome, error)
            else:
                say("done", name, "ok")

        self._jobs[name] = asyncio.ensure_future(call)
        self._jobs[name].add_done_callback(report)

    async def _close(self, names: list[str]) -> None:
        jobs = {name: self._jobs[name] for name in names if name in self._jobs}
        for name in jobs:
            self.cancel(name)
        await asyncio.gather(*jobs.values(), return_exceptions=True)
        await self.close_client()
