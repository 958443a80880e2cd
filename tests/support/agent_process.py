# SPDX-FileCopyrightText: The rollcall authors
# SPDX-License-Identifier: Apache-2.0
"""How tests and benchmarks start `rollcall agent`, and ask its HTTP API."""
import contextlib
import http.client
import json
import pathlib
from collections.abc import Callable, Iterator, Mapping, Sequence
from typing import Any

from processes import GaveUp, Process, wait_until

TIMEOUT_SECONDS = 60.0
CONNECTION_ERRORS = (OSError, http.client.HTTPException)
# What a thread connects inside such a context, it connects from another network namespace.
Network = Callable[[], contextlib.AbstractContextManager[None]]


class AgentProcess(Process):
    """One life of an agent. A prefix is a command that executes the rest, such as prlimit."""

    def __init__(self, program: object, flags: Sequence[object], log: pathlib.Path,
                 variables: Mapping[str, str] | None = None, *, prefix: Sequence[object] = (),
                 is_detached: bool = False) -> None:
        super().__init__([*prefix, program, "agent", *flags], log, variables,
                         is_detached=is_detached)


class Api:
    """A server of JSON at HOST:PORT. Each request has a connection of its own."""

    def __init__(self, address: str, token: str = "", timeout: float = TIMEOUT_SECONDS,
                 network: Network = contextlib.nullcontext) -> None:
        self.http, self.token, self._timeout, self._network = address, token, timeout, network
        self.headers: dict[str, str] = {}  # of every request

    @contextlib.contextmanager
    def open(self, method: str, path: str, body: object = None, timeout: float | None = None,
             headers: Mapping[str, str] | None = None) -> Iterator[http.client.HTTPResponse]:
        bearer = {"Authorization": f"Bearer {self.token}"} if self.token else {}
        headers = {**self.headers, **bearer, **(headers or {})}
        server = http.client.HTTPConnection(self.http, timeout=timeout or self._timeout)
        with contextlib.closing(server):
            with self._network():
                server.connect()
            server.request(method, path, None if body is None else json.dumps(body), headers)
            with server.getresponse() as response:
                yield response

    def ask(self, method: str, path: str, body: object = None) -> tuple[int, Any]:
        with self.open(method, path, body) as response:
            return response.status, json.load(response)

    def request(self, method: str, path: str, body: object = None,
                timeout: float | None = None) -> dict[str, Any]:
        """The answer. Raises GaveUp if the status is not one of success."""
        with self.open(method, path, body, timeout) as response:
            if response.status >= 300:
                raise GaveUp(f"{self.http}: {method} {path}: {response.status} {response.read()!r}")
            return dict(json.load(response))

    def serves(self, path: str = "/readyz", timeout: float | None = None) -> bool:
        with contextlib.suppress(*CONNECTION_ERRORS), self.open("GET", path, None, timeout) as one:
            return one.status == 200
        return False

    def await_ready(self, process: Process, path: str = "/readyz") -> None:
        """Gives up at once if the process that should serve that path ends."""
        def is_ready() -> bool:
            process.check()
            return self.serves(path)

        wait_until(lambda: f"{self.http}{path}: {process.said()}", is_ready, 0.01, TIMEOUT_SECONDS)
