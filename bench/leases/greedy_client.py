# SPDX-FileCopyrightText: The rollcall authors
# SPDX-License-Identifier: Apache-2.0
"""A program (remote.py) that repeats one request on many connections: greedy_client.py ADDRESS

It speaks plain HTTP, because the library would share connections and hold back. A caller reads all
that it is sent. After a refusal or a timeout, it connects again within a second.
"""
import asyncio
import collections
import contextlib
import dataclasses
import itertools
import json
import os
import random
import re
import sys
from collections.abc import AsyncIterator
from typing import Any

import remote

Link = tuple[asyncio.StreamReader, asyncio.StreamWriter]
WATCHES_AT_ONCE = 256
READ_BYTES = 1 << 18
BUSY = (408, 429, 503, 504)


@dataclasses.dataclass
class Request:
    path: str
    method: str = "GET"
    body: str = ""  # NUMBER in it is another each time
    pause: float = 0  # after an answer
    timeout: float = 10
    watches: int = 0  # so many of `watch` are added to the stream
    watch: dict[str, str] = dataclasses.field(default_factory=dict)


class Refused(Exception):
    """The agent is busy. Any other error is the benchmark's, and ends it."""


class Greedy:
    def __init__(self, address: str) -> None:
        self._address, self._token = address, os.environ["ROLLCALL_TOKEN"]
        self._numbers, self._runner = itertools.count(), asyncio.Runner()
        self._counts: collections.Counter[str] = collections.Counter()

    def try_once(self, fields: dict[str, Any]) -> None:
        """Fails unless the agent serves this request."""
        async def ask() -> None:
            async with self._connection() as link:
                await self._ask(link, dataclasses.replace(Request(**fields), timeout=100))
        self._runner.run(ask())
        self._counts.clear()

    def press(self, fields: dict[str, Any], callers: int, seconds: float) -> dict[str, int]:
        """How the requests went. The connections stay until the process ends."""
        async def ask() -> None:
            tasks = [asyncio.create_task(self._call(Request(**fields))) for _ in range(callers)]
            failed, _ = await asyncio.wait(tasks, timeout=seconds, return_when="FIRST_EXCEPTION")
            for task in failed:
                task.result()
        self._runner.run(ask())
        return self._counts

    @contextlib.asynccontextmanager
    async def _connection(self) -> AsyncIterator[Link]:
        host, _, port = self._address.partition(":")
        reader, writer = await asyncio.open_connection(host, port, limit=READ_BYTES)
        try:
            yield reader, writer
        finally:
            writer.transport.abort()

    async def _call(self, request: Request) -> None:
        while True:
            await asyncio.sleep(random.random())
            with contextlib.suppress(Refused, ConnectionError, TimeoutError, EOFError):
                async with self._connection() as link:
                    while await self._ask(link, request):
                        await asyncio.sleep(request.pause)
                    await self._follow(link[0], request)

    async def _ask(self, link: Link, request: Request) -> bool:
        """Reads the answer and returns True, unless that is a stream."""
        reader, writer = link
        body = request.body.replace("NUMBER", str(next(self._numbers)))
        writer.write(f"{request.method} {request.path} HTTP/1.1\r\nHost: {self._address}\r\n"
                     f"Authorization: Bearer {self._token}\r\nContent-Type: application/json\r\n"
                     f"Content-Length: {len(body)}\r\n\r\n{body}".encode())
        self._counts["sent"] += 1
        async with asyncio.timeout(request.timeout):
            head = await reader.readuntil(b"\r\n\r\n")
            status, is_stream = int(head.split()[1]), b"text/event-stream" in head
            answer = b"" if is_stream else await self._read_body(reader, head)
        if status in BUSY or (status == 404 and b"unknown-stream" in answer):
            self._counts["refused"] += 1
            raise Refused(answer)
        assert status == 200, head + answer
        # A batch can be refused call by call.
        self._counts["refused" if b'"error":' in answer else "served"] += 1
        return not is_stream

    @staticmethod
    async def _read_body(reader: asyncio.StreamReader, head: bytes) -> bytes:
        if length := re.search(rb"(?i)content-length: *(\d+)", head):
            return await reader.readexactly(int(length[1]))
        chunks = []
        while size := int(await reader.readuntil(b"\r\n"), 16):
            chunks.append((await reader.readexactly(size + 2))[:-2])
        await reader.readexactly(2)
        return b"".join(chunks)

    async def _follow(self, reader: asyncio.StreamReader, request: Request) -> None:
        stream = ""
        if request.watches:
            await reader.readuntil(b'"id":"')
            stream = (await reader.readuntil(b'"'))[:-1].decode()
        async with asyncio.TaskGroup() as tasks:
            adding = tasks.create_task(self._add_watches(stream, request))
            with contextlib.suppress(ConnectionError):
                while data := await reader.read(READ_BYTES):
                    self._counts["streamed_bytes"] += len(data)
            adding.cancel()

    async def _add_watches(self, stream: str, request: Request) -> None:
        added, keys = 0, itertools.count(1)
        while added < request.watches:
            more = [request.watch | {"key": next(keys)} for _ in range(WATCHES_AT_ONCE)]
            try:
                async with self._connection() as link:
                    await self._ask(link, Request(f"/v1/watches/{stream}", "PATCH",
                                                  json.dumps({"add": more})))
                added += len(more)
                self._counts["watches"] += len(more)
            except (Refused, ConnectionError, TimeoutError, EOFError):
                await asyncio.sleep(random.random())


if __name__ == "__main__":
    remote.serve(Greedy(sys.argv[1]))
