# SPDX-FileCopyrightText: The rollcall authors
# SPDX-License-Identifier: Apache-2.0
"""Agents as `rollcall init` sets them up, with one service each.

They have its key, its token file, data directories and the Raft log.
"""
import json
import pathlib
import re
import selectors
import socket
import subprocess
import time
from collections.abc import Mapping, Sequence

import agents
import processes

EVENT = re.compile(r"^(\S+) \w+ +(member-\w+) member=(\S+)(.*)", re.MULTILINE)


class Cluster(agents.Cluster):
    seconds_between_joins = 0.0

    def __init__(self, binary: pathlib.Path, count: int, flags: Sequence[str] = (),
                 prefixes: Mapping[int, Sequence[str]] | None = None) -> None:
        super().__init__(binary, count, flags, prefixes=prefixes)
        first = self.agents[0]
        files = self.directory / "etc"
        subprocess.run([binary, "init", "--dir", files, "--name", first.name, "--data-dir",
                        self.directory / first.name, "--bind", first.address],
                       check=True, capture_output=True)
        self.token = (files / "operator.token").read_text().strip()
        for agent in self.agents:
            agent.headers["Authorization"] = f"Bearer {self.token}"
            agent.add_flags("--key-file", str(files / "cluster.key"), "--token-file",
                            str(files / "tokens"), "--service", "checkout:8080")

    def __exit__(self, *_: object) -> None:
        with processes.ahead_of_others():  # or the survivors keep both cores busy
            super().__exit__()

    @property
    def running(self) -> list[processes.Process]:
        return [agent.process for agent in self.agents]

    def start(self) -> None:
        """Every agent runs alone, and the first has created the log."""
        super().start()
        processes.wait_until("the log", lambda: view_size(self.agents[0]) == 1)

    def join_at_once(self) -> float:
        """Tells all to join through the first, again after a timeout. Returns when that began."""
        first, *rest = self.agents
        body = json.dumps({"addresses": [first.address]})
        request = (f"POST /v1/join HTTP/1.1\r\nHost: {agents.LOOPBACK}\r\n"
                   f"Authorization: Bearer {self.token}\r\nContent-Type: application/json\r\n"
                   f"Content-Length: {len(body)}\r\n\r\n{body}").encode()
        sockets = [socket.create_connection((agents.LOOPBACK, agent.http_port)) for agent in rest]
        time.sleep(0.5)
        with processes.ahead_of_others():
            begin = agents.now()
            for connection in sockets:
                connection.sendall(request)
                if self.seconds_between_joins:
                    time.sleep(self.seconds_between_joins)
        with selectors.DefaultSelector() as waiting:
            for connection in sockets:
                waiting.register(connection, selectors.EVENT_READ, connection)
            while waiting.get_map():
                if agents.now() - begin > processes.PATIENCE_SECONDS:
                    raise processes.GaveUp(f"{len(waiting.get_map())} agents could not join")
                time.sleep(0.25)
                for key, _ in waiting.select(0):
                    if key.data.recv(4096).startswith(b"HTTP/1.1 200"):
                        waiting.unregister(key.data).data.close()
                    else:
                        key.data.sendall(request)
        return begin

    @processes.ahead_of_others()
    def wait_until_quiet(self) -> None:
        """Until no agent has logged an event for a few seconds. Sends no packet."""
        before, size = -1.0, 0
        deadline = time.monotonic() + processes.PATIENCE_SECONDS
        # Less than a line for each agent: they also log statistics.
        while before < 0 or size - before > 100 * len(self.agents):
            if time.monotonic() > deadline:
                raise processes.GaveUp("the agents did not come to rest")
            before = size
            time.sleep(2 + len(self.agents) / 150)
            size = sum(process.log.stat().st_size for process in self.running)

    def form(self) -> None:
        """Every agent has the agreed view of all, and three vote."""
        self.start()
        self.join_at_once()
        self.wait_until_quiet()
        self.wait_for_view()
        processes.wait_until("three voters", lambda: len(
            self.agents[0].request("GET", "/v1/status")["agreement"]["voters"]) >= 3)

    def count_failed(self) -> int:
        """The members that any agent has logged as failed."""
        with processes.ahead_of_others():
            return len({name for process in self.running for name in
                        re.findall(rb" member-failed member=(\S+)", process.log.read_bytes())})

    @processes.ahead_of_others()
    def wait_for_view(self) -> None:
        for agent in self.agents:
            processes.wait_until(f"{agent.name} to have a view of all",
                                 lambda: view_size(agent) == len(self.agents), step=0.2)


def view_size(agent: agents.Agent) -> int:
    try:
        return len(agent.request("GET", "/v1/views/current")["members"])
    except processes.GaveUp:
        return 0


def logged(agent: agents.Agent) -> list[tuple[str, str, str, str]]:
    """Time, type, member and the rest of each event. The log keeps more than the API does."""
    return EVENT.findall(agent.process.log.read_text())
