# SPDX-FileCopyrightText: The rollcall authors
# SPDX-License-Identifier: Apache-2.0
"""An HTTP/1.1 server that can answer late, in part or never, and sees when a client hangs up."""
import asyncio
import contextlib
import dataclasses
import http
import json
import urllib.parse
from collections.abc import Callable

from expectations import now
from transcript import Connection


def head(status: int, *headers: str) -> bytes:
    return "\r\n".join([f"HTTP/1.1 {status} {http.HTTPStatus(status).phrase}", *headers, "", ""]
                       ).encode()


def response(status: int, body: object) -> bytes:
    data = json.dumps(body).encode()
    return head(status, "Content-Type: application/json", f"Content-Length: {len(data)}") + data


@dataclasses.dataclass(eq=False)
class Exchange:
    """A request, and the way to answer it."""

    method: str
    path: str
    query: dict[str, str]
    headers: dict[str, str]
    body: bytes
    connection: Connection
    _writer: asyncio.StreamWriter
    #: The id that the head of the answer names, unless it is empty.
    cluster: str = ""

    @property
    def is_open(self) -> bool:
        return self.connection.closed > now()

    def write(self, data: bytes) -> None:
        if self.cluster and data.startswith(b"HTTP/1.1 "):
            data = data.replace(b"\r\n", f"\r\nX-Rollcall-Cluster: {self.cluster}\r\n".encode(), 1)
        if self.is_open and not self._writer.is_closing():
            self._writer.write(data)

    def write_chunk(self, text: str) -> None:
        self.write(b"%x\r\n%s\r\n" % (len(text.encode()), text.encode()))

    def hang_up(self) -> None:
        self.connection.closed = min(self.connection.closed, now())
        self._writer.close()


async def _read_body(reader: asyncio.StreamReader, headers: dict[str, str]) -> bytes:
    if headers.get("transfer-encoding") != "chunked":
        return await reader.readexactly(int(headers.get("content-length", 0)))
    body = b""
    while chunk := (await reader.readexactly(int(await reader.readline(), 16) + 2))[:-2]:
        body += chunk
    return body


async def serve(on_request: Callable[[Exchange], None]) -> asyncio.Server:
    """Listens on a free port of 127.0.0.1."""
    async def on_connection(reader: asyncio.StreamReader, writer: asyncio.StreamWriter) -> None:
        connection = Connection()
        with contextlib.suppress(OSError, EOFError, asyncio.CancelledError):
            while True:
                first, *lines = (await reader.readuntil(b"\r\n\r\n")).decode().strip().splitlines()
                method, target, _ = first.split()
                url = urllib.parse.urlsplit(target)
                headers = {name.lower(): value.strip()
                           for name, _, value in (line.partition(":") for line in lines)}
                on_request(Exchange(method, url.path, dict(urllib.parse.parse_qsl(url.query)),
                                    headers, await _read_body(reader, headers), connection, writer))
        connection.closed = min(connection.closed, now())
        writer.close()

    return await asyncio.start_server(on_connection, "127.0.0.1", 0)
