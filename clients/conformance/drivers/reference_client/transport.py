# SPDX-FileCopyrightText: The rollcall authors
# SPDX-License-Identifier: Apache-2.0
"""The part of HTTP/1.1 that an agent speaks. Python has no asynchronous HTTP client."""
import asyncio
import json
import os
import ssl
from collections.abc import AsyncIterator

from .own_cluster import OwnCluster

#: What a connection raises if it breaks, times out, or gets something other than HTTP.
FAILURES = (OSError, EOFError, ValueError, LookupError, asyncio.LimitOverrunError)


def agent_addresses() -> list[str]:
    return os.environ.get("ROLLCALL_HTTP", "127.0.0.1:7480").split(",")


#: This client's agents come from the environment, so a process has one cluster.
OWN_CLUSTER = OwnCluster(agent_addresses())


class Connection:
    """Carries one request at a time. Close it after a failure; the next request connects again."""

    def __init__(self, address: str) -> None:
        self.address = address
        self._writer: asyncio.StreamWriter | None = None

    async def _connect(self) -> tuple[asyncio.StreamReader, asyncio.StreamWriter]:
        if self.address.startswith("unix:"):
            return await asyncio.open_unix_connection(self.address.removeprefix("unix:"))
        tls = None
        if self.address.startswith("https://"):
            tls = ssl.create_default_context(cafile=os.environ.get("ROLLCALL_CA_FILE"))
        host, _, port = self.address.split("//")[-1].rpartition(":")
        return await asyncio.open_connection(host, int(port), ssl=tls)

    async def request(self, method: str, target: str, body: bytes = b"") -> int:
        """Returns the status. Read the body next."""
        attempt, status, told, is_offer = OWN_CLUSTER.begin(self.address), 0, "", False
        try:
            status = await self._exchange(method, target, body, attempt.sent)
            told = self._headers.get("x-rollcall-cluster", "")
            if status == 421:
                is_offer = json.loads(await self.body())["error"]["code"] == "related-cluster"
        finally:
            is_own = OWN_CLUSTER.accepts(attempt, status, told, is_offer)
        if status == 421 or not is_own:
            raise ConnectionError("this agent belongs to another cluster")
        self._served_as = told or attempt.sent
        return status

    async def _exchange(self, method: str, target: str, body: bytes, cluster: str) -> int:
        if self._writer is None or self._reader.at_eof():
            self.close()
            self._reader: asyncio.StreamReader
            self._reader, self._writer = await self._connect()
        token = os.environ.get("ROLLCALL_TOKEN")
        head = [f"{method} {target} HTTP/1.1", "Host: localhost", f"Content-Length: {len(body)}",
                "X-Rollcall-Heartbeat: 1s",
                *([f"X-Rollcall-Cluster: {cluster}"] if cluster else []),
                *([f"Authorization: Bearer {token}"] if token else [])]
        self._writer.write("\r\n".join([*head, "", ""]).encode() + body)
        first, *lines = (await self._reader.readuntil(b"\r\n\r\n")).decode().splitlines()
        fields = (line.split(": ", 1) for line in lines if line)
        self._headers = {name.lower(): value for name, value in fields}
        return int(first.split()[1])

    async def body(self) -> bytes:
        return await self._reader.readexactly(int(self._headers["content-length"]))

    async def lines(self) -> AsyncIterator[str]:
        """The lines of a body that comes in chunks."""
        rest = b""
        while size := int(await self._reader.readline(), 16):
            *lines, rest = (rest + (await self._reader.readexactly(size + 2))[:-2]).split(b"\n")
            if self._served_as != OWN_CLUSTER.id:
                raise ConnectionError("this agent has not seen the id of the client's cluster")
            for line in lines:
                yield line.decode()

    def close(self) -> None:
        if self._writer is not None:
            self._writer.transport.abort()
        self._writer = None
