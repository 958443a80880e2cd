# SPDX-FileCopyrightText: The rollcall authors
# SPDX-License-Identifier: Apache-2.0
"""Services, lookups and watches. To stay short, it gives each a connection of its own."""
import asyncio
import collections
import contextlib
import json
from collections.abc import AsyncIterator, Awaitable, Callable
from typing import Any, TypeVar

from . import errors
from .hold import RETRY_SECONDS
from .session import failure_of
from .transport import FAILURES, OWN_CLUSTER, Connection, agent_addresses

TIMEOUT_SECONDS = 4
#: An agent says about once a second that it is stale.
STALE_EVENTS_MAX = 2
#: No agent has this view, so each begins with a linearizable read.
UNKNOWN_VIEW = 2**63 - 1
T = TypeVar("T")


async def _request(connection: Connection, method: str, path: str, body: object = None) -> None:
    async with asyncio.timeout(TIMEOUT_SECONDS):
        status = await connection.request(method, path, json.dumps(body).encode() if body else b"")
        if status != 200:
            message = json.loads(await connection.body())["error"]["message"]
            # After a restart, the agent knows none of our streams.
            raise failure_of(connection.address, 503 if status == 404 else status, message).error


async def _ask(agent: str, method: str, path: str, body: object = None) -> Any:
    with contextlib.closing(Connection(agent)) as connection:
        await _request(connection, method, path, body)
        return json.loads(await asyncio.wait_for(connection.body(), TIMEOUT_SECONDS))


async def _events(connection: Connection) -> AsyncIterator[tuple[str, Any]]:
    """Fails if the agent's heartbeats stop."""
    lines, event = connection.lines(), ""
    while True:
        line = await asyncio.wait_for(anext(lines), TIMEOUT_SECONDS)
        field, _, value = line.partition(": ")
        if field == "event":
            event = value
        elif field == "data":
            yield event, json.loads(value)


async def _attempt(agent: str, call: Awaitable[T]) -> T:
    try:
        return await call
    except (*FAILURES, StopAsyncIteration, RuntimeError) as error:
        raise errors.Unavailable(f"the agent at {agent}: {error!r}") from None


def _host_ports(found: dict[str, Any]) -> list[str]:
    return [f"{one['address']}:{one['port']}" for one in found["instances"]]


class Discovery:
    def __init__(self) -> None:
        self._first = agent_addresses()[0]
        self._agents = collections.deque(agent_addresses())

    async def lookup(self, name: str) -> list[str]:
        for agent in self._agents:
            try:
                found = await _attempt(agent, _ask(agent, "GET", f"/v1/services/{name}"))
                return _host_ports(found)
            except errors.Unavailable as error:
                failure = error
        raise failure

    async def serve(self, name: str, port: int, ttl: float, on_id: Callable[[str], None]) -> None:
        """Keeps the service registered until it is cancelled."""
        async def register() -> None:
            service = {"name": name, "port": port, "ttl": f"{ttl:.3f}s"}
            with contextlib.closing(Connection(self._first)) as stream:
                await _request(stream, "POST", "/v1/self/serving", service)
                _, names = await anext(_events(stream))
                path = f"/v1/self/serving/{names['holder']}/0"
                on_id(names["id"])
                try:
                    while True:
                        await asyncio.sleep(ttl / 4)
                        await _ask(self._first, "PUT", path, service)
                except asyncio.CancelledError:
                    with contextlib.suppress(errors.Error, *FAILURES):
                        await _ask(self._first, "DELETE", path)
                    raise

        while True:
            with contextlib.suppress(errors.Unavailable):
                await _attempt(self._first, register())
            if OWN_CLUSTER.is_refused_by(self._first):  # it must find out what the others are
                for agent in agent_addresses()[1:]:
                    with contextlib.suppress(errors.Error):
                        await _attempt(agent, _ask(agent, "GET", "/healthz"))
            await asyncio.sleep(RETRY_SECONDS)

    async def watch(self, kind: str, name: str, on_state: Callable[[list[str]], None]) -> None:
        """Follows a "service", a "leader" or "shards". Each state is a list of addresses."""
        watch = {"key": 1, "type": kind, "name": name}
        if kind == "leader":
            watch |= {"type": "group", "since": UNKNOWN_VIEW}
        while True:
            agent = self._agents[0]
            with contextlib.suppress(errors.Unavailable):
                await _attempt(agent, self._follow(agent, watch, on_state))
            if self._agents[0] == agent:
                self._agents.rotate(-1)
            await asyncio.sleep(RETRY_SECONDS)

    async def _follow(self, agent: str, watch: object,
                      on_state: Callable[[list[str]], None]) -> None:
        addresses: dict[str, str] = {}
        stale_events = 0
        with contextlib.closing(Connection(agent)) as stream:
            await _request(stream, "GET", "/v1/watches")
            async for event, data in _events(stream):
                stale_events += event == "stale"
                if event == "stream":
                    await _ask(agent, "PATCH", f"/v1/watches/{data['id']}", {"add": [watch]})
                elif event == "watch" and data.get("ended"):
                    raise failure_of(agent, data.get("status", 503), str(data.get("error"))).error
                elif stale_events > STALE_EVENTS_MAX:
                    return
                elif event == "service":
                    on_state(_host_ports(data))
                elif event == "shards":
                    addresses = {one["id"]: one["address"] for one in data["workers"]}
                    on_state([addresses.get(one["owner"], "-") for one in data["shards"]])
                elif event in ("reset", "view"):
                    for field in ("members",) if event == "reset" else ("joined", "updated"):
                        addresses |= {one["id"]: one["address"] for one in data[field]}
                    for gone in data.get("left", ()):
                        del addresses[gone["id"]]
                    on_state([addresses.get(data["leader"], "-")])
