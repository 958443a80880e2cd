# SPDX-FileCopyrightText: The rollcall authors
# SPDX-License-Identifier: Apache-2.0
"""Many requests over kept connections, at a fraction of the CPU time that http.client takes."""
import contextlib
import itertools
import socket
from collections.abc import Iterable

Request = tuple[str, str, str]  # method, path, body


class Refused(Exception):
    """An answer other than 200."""


def change(number: int, members: int) -> Request:
    """Joins or changes one of the members of the group web. Each number has another body."""
    return ("PUT", f"/v1/groups/web/members/worker-7c9d8f6b5d-{number % members:05}",
            '{"address":"10.11.12.13:14150","ttl":"1h","meta":{"zone":"a","version":"1.%d"}}'
            % number)


class Connection(contextlib.ExitStack):
    def __init__(self, address: str, token: str) -> None:
        super().__init__()
        host, _, port = address.partition(":")
        self._socket = self.enter_context(socket.create_connection((host, int(port)), timeout=120))
        self._answers = self.enter_context(self._socket.makefile("rb"))
        self._headers = (f"Host: {address}\r\nAuthorization: Bearer {token}\r\n"
                         "Content-Type: application/json\r\n")
        self._is_waiting = False

    def send(self, method: str, path: str, body: str = "") -> None:
        self._socket.sendall(f"{method} {path} HTTP/1.1\r\n{self._headers}"
                             f"Content-Length: {len(body)}\r\n\r\n{body}".encode())
        self._is_waiting = True

    def receive(self) -> bytes:
        """The body of the answer. Empty if none is due, or if a stream begins."""
        if not self._is_waiting:
            return b""
        self._is_waiting = False
        status, length = self._answers.readline(), 0
        while line := self._answers.readline().strip():
            if line.startswith(b"Content-Length:"):
                length = int(line.partition(b":")[2])
        body = self._answers.read(length)
        if not status.startswith(b"HTTP/1.1 200"):
            raise Refused((status + body).decode() or "the agent closed the connection")
        return body


class Pool(contextlib.ExitStack):
    """Clients that each have one request in progress."""

    def __init__(self, address: str, token: str, clients: int) -> None:
        super().__init__()
        self.connections = [self.enter_context(Connection(address, token)) for _ in range(clients)]

    def run(self, requests: Iterable[Request], may_fail: bool = False) -> int:
        """Returns when all are answered, with the number of those that failed."""
        def fails(connection: Connection) -> bool:
            try:
                connection.receive()
                return False
            except Refused:
                if may_fail:
                    return True
                raise
        failures = 0
        for connection, request in zip(itertools.cycle(self.connections), requests):
            failures += fails(connection)
            connection.send(*request)
        return failures + sum(map(fails, self.connections))
