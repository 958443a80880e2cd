# SPDX-FileCopyrightText: The rollcall authors
# SPDX-License-Identifier: Apache-2.0
"""Carries the calls of all holds to one agent after another, in batches, and hears the bell."""
import asyncio
import collections
import contextlib
import dataclasses
import json
from collections.abc import Callable, Collection
from typing import Any

from . import errors, witness
from .transport import FAILURES, Connection

CALLS_MAX = 256
#: Leaves room in 64 KiB for what stands beside the calls.
CALL_BYTES_MAX = 60_000
BELL_RETRY_SECONDS = 1
REFUSALS = {401: errors.Denied, 403: errors.Denied, 409: errors.Conflict}

Answer = dict[str, Any]


@dataclasses.dataclass(frozen=True)
class Failed:
    """A call that has failed. Unless the error is Unavailable, the agent has refused it."""

    agent: str
    error: errors.Error
    #: Every agent would refuse it.
    is_final: bool = False


@dataclasses.dataclass(frozen=True)
class Listener:
    """What the session knows of a hold."""

    ttl: float
    wake: Callable[[], None]


@dataclasses.dataclass(frozen=True)
class _Queued:
    id: str
    text: str
    tried: Collection[str]
    answer: "asyncio.Future[Answer | Failed]"


def failure_of(agent: str, status: int, message: str) -> Failed:
    kind = REFUSALS.get(status, errors.Invalid) if 400 <= status < 500 else errors.Unavailable
    return Failed(agent, kind(f"the agent at {agent}: {message}"))


def _parse(agent: str, answer: Answer) -> Answer | Failed:
    if "error" in answer:
        failed = failure_of(agent, answer["status"], answer["error"]["message"])
        return dataclasses.replace(failed, is_final=answer["status"] in (400, 409))
    if "ended" not in answer and not answer.keys() >= {"ticket", "valid_ms", "again_ms", "grants"}:
        raise ValueError("this is not the answer to a hold")
    return answer


class Session:
    def __init__(self, agents: list[str]) -> None:
        self.agents = collections.deque(dict.fromkeys(agents))
        self.holds: dict[str, Listener] = {}
        self._witnesses: dict[str, str] = {}
        self._queues: dict[str, collections.deque[_Queued]] = {
            lane: collections.deque() for lane in ("joins", "releases", "renewals")}
        self._arrivals = {lane: asyncio.Event() for lane in self._queues}
        self._lanes = [asyncio.create_task(self._run_lane(lane)) for lane in self._queues]
        self._bell_id: str | None = None
        self._bell = asyncio.create_task(self._listen())

    def close(self) -> None:
        for task in (*self._lanes, self._bell):
            task.cancel()

    def timeout(self) -> float:
        ttl = min([10, *(hold.ttl for hold in self.holds.values())])
        return max(ttl / max(4, 2 * len(self.agents)), 0.1)

    async def send(self, call: dict[str, Any], tried: Collection[str] = ()) -> Answer | Failed:
        """It goes to none of the agents in `tried`, which must leave one."""
        is_release = call.keys() & {"released", "drain", "end"}
        lane = "releases" if is_release else "renewals" if "ticket" in call else "joins"
        queued = _Queued(call["id"], json.dumps(call), tried, asyncio.Future())
        self._queues[lane].append(queued)
        self._arrivals[lane].set()
        return await queued.answer

    async def _run_lane(self, lane: str) -> None:
        queue, connection = self._queues[lane], Connection(self.agents[0])
        while True:
            while not queue:
                self._arrivals[lane].clear()
                await self._arrivals[lane].wait()
            while self.agents[0] in queue[0].tried:
                self._move_on(self.agents[0])
            batch = self._take_batch(queue)
            if connection.address != self.agents[0]:
                connection.close()
                connection = Connection(self.agents[0])
            answers = await self._exchange(connection, batch)
            if any(isinstance(answer, Failed) and not answer.is_final for answer in answers):
                self._move_on(connection.address)
            for queued, answer in zip(batch, answers):
                if not queued.answer.cancelled():
                    queued.answer.set_result(answer)

    def _take_batch(self, queue: collections.deque[_Queued]) -> list[_Queued]:
        batch = [queue.popleft()]
        size = len(batch[0].text)
        while (queue and len(batch) < CALLS_MAX and size + len(queue[0].text) < CALL_BYTES_MAX
               and self.agents[0] not in queue[0].tried):
            size += len(queue[0].text) + 1
            batch.append(queue.popleft())
        return batch

    async def _exchange(self, connection: Connection,
                        batch: list[_Queued]) -> list[Answer | Failed]:
        agent, bell, timeout = connection.address, self._bell_id, self.timeout()
        beside = json.dumps({"bell": bell, "witness": self._witnesses.get(agent)})[1:-1]
        request = f'{{{beside},"calls":[{",".join(queued.text for queued in batch)}]}}'
        try:
            async with asyncio.timeout(timeout * 9 / 8):
                status = await connection.request(
                    "POST", f"/v1/leases?timeout={timeout:.3f}s", request.encode())
                body = json.loads(await connection.body())
            if status == 400 and body["error"]["code"] == "invalid-value":
                too_old = errors.TooOld(f"the agent at {agent} must be upgraded to 0.4.0 or later")
                return [Failed(agent, too_old)] * len(batch)
            if status != 200:
                return [failure_of(agent, status, body["error"]["message"])] * len(batch)
            answers = [_parse(agent, one) for one, _ in zip(body["answers"], batch, strict=True)]
        except (*FAILURES, TypeError) as error:
            connection.close()
            return [failure_of(agent, 503, repr(error))] * len(batch)
        if body.get("unknown_bell") and bell == self._bell_id:
            self._reopen_bell(BELL_RETRY_SECONDS)
        if "offer" in body and await asyncio.to_thread(witness.accept, body["offer"]):
            self._witnesses[agent] = body["offer"]["id"]
            self._wake([queued.id for queued in batch])
        return answers

    def _move_on(self, failed: str) -> None:
        if self.agents[0] == failed and len(self.agents) > 1:
            self.agents.rotate(-1)
            self._reopen_bell(0)

    def _reopen_bell(self, delay: float) -> None:
        self._bell.cancel()
        self._bell_id = None
        self._bell = asyncio.create_task(self._listen(delay))

    async def _listen(self, delay: float = 0) -> None:
        while True:
            await asyncio.sleep(delay)
            with (contextlib.closing(Connection(self.agents[0])) as connection,
                  contextlib.suppress(*FAILURES)):
                if await connection.request("GET", "/v1/watches") == 200:
                    await self._read_events(connection)
            self._bell_id, delay = None, BELL_RETRY_SECONDS

    async def _read_events(self, connection: Connection) -> None:
        event = ""
        async for line in connection.lines():
            field, _, value = line.partition(": ")
            if field == "event":
                event = value
            elif field == "data" and event == "stream":
                self._bell_id = json.loads(value)["id"]
                self._wake(list(self.holds))
            elif field == "data" and event == "bell":
                self._wake(json.loads(value)["ids"])

    def _wake(self, ids: list[str]) -> None:
        for hold_id in self.holds.keys() & ids:
            self.holds[hold_id].wake()
