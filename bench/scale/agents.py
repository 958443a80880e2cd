# SPDX-FileCopyrightText: The rollcall authors
# SPDX-License-Identifier: Apache-2.0
"""A cluster of real rollcall agents on loopback, driven and read over HTTP.

What an agent saw, and when, is read from its own events afterwards, so that watching costs the
agents nothing while they are measured. All clocks are the clock of this machine.
"""
import datetime
import json
import pathlib
import shutil
import socket
import statistics
import tempfile
import time
from collections.abc import Collection, Mapping, Sequence
from typing import Any, Self

import processes
import samples
from agent_process import AgentProcess, Api

LOOPBACK = "127.0.0.1"
LAG_SAMPLES = 200

Json = dict[str, Any]  # an object as the HTTP API takes and returns it
Seen = tuple[str, str, float]  # an event: its type, the member's name, seconds since the epoch


class Agent(Api):
    def __init__(self, binary: pathlib.Path, directory: pathlib.Path, index: int, port: int,
                 http_port: int, flags: Sequence[str], prefix: Sequence[str] = (),
                 name: str = "") -> None:
        self.binary = binary  # for the starts that follow
        self.name = name or samples.host_name(index + 1)
        self.address = f"{LOOPBACK}:{port}"
        self.port = port
        self.http_port = http_port
        self.http_address = f"{LOOPBACK}:{http_port}"
        super().__init__(self.http_address, timeout=30.0)
        data = directory / self.name
        data.mkdir(exist_ok=True)
        data.chmod(0o777)
        self._log = directory / f"{self.name}.log"
        self._prefix = prefix
        self._flags = ["--name", self.name, "--bind", self.address, "--http", self.http_address,
                       "--data-dir", str(data), *flags]
        self._process: processes.Process | None = None

    def add_flags(self, *flags: str) -> None:
        """For the starts that follow."""
        self._flags += flags

    @property
    def has_started(self) -> bool:
        return self._process is not None

    @property
    def process(self) -> processes.Process:
        """The one that was started last."""
        if self._process is None:
            raise processes.GaveUp(f"{self.name} was never started")
        return self._process

    def start(self, *more: str) -> None:
        self._process = AgentProcess(self.binary, [*self._flags, *more], self._log,
                                     prefix=self._prefix)

    def answers(self) -> bool:
        self.process.check()
        return self.serves("/v1/status", timeout=2.0)

    def states(self) -> dict[str, str]:
        """name -> state, of all that this agent lists."""
        members = self.request("GET", "/v1/members")["members"]
        return {member["name"]: member["state"] for member in members}

    def event_index(self) -> int:
        index: int = self.request("GET", "/v1/status")["event_index"]
        return index

    def lag_p99(self) -> float:
        """How late the protocol's timers are, in ms, over ten seconds."""
        samples = []
        for _ in range(LAG_SAMPLES):
            samples.append(self.request("GET", "/v1/status")["loop_lag_ms"])
            time.sleep(0.05)
        return float(statistics.quantiles(samples, n=100)[98])

    def kept_events(self, since: int) -> list[Json]:
        """Events after this index that the agent has kept, whole."""
        found: list[Json] = []
        while True:
            batch = self.request("GET", f"/v1/events?since={since}&follow=false")["events"]
            if not batch:
                return found
            found += batch
            since = batch[-1]["index"]

    def events(self, since: int) -> list[Seen]:
        """Events after this index, up to now."""
        last = self.event_index()
        found: list[Seen] = []
        if last <= since:
            return found
        index = since
        with self.open("GET", f"/v1/events?since={since}") as response:
            while index < last:
                line = response.readline()
                if not line:
                    raise processes.GaveUp(f"{self.name}: the events ended at {index} of {last}")
                if line.startswith(b"data:"):
                    event = json.loads(line[5:])
                    if "index" not in event:
                        continue
                    index = event["index"]
                    member = event["member"]
                    name = member["name"] if isinstance(member, dict) else member
                    found.append((event["type"], name, seconds(event["time"])))
        return found


def free_port() -> int:
    with socket.socket() as probe:
        probe.bind((LOOPBACK, 0))
        port: int = probe.getsockname()[1]
        return port


def seconds(text: str) -> float:
    """An RFC 3339 time as seconds since the epoch."""
    return datetime.datetime.fromisoformat(text.replace("Z", "+00:00")).timestamp()


class Cluster:
    def __init__(self, binary: pathlib.Path, count: int, flags: Sequence[str] = (),
                 base_port: int = 21000, base_http: int = 23000,
                 prefixes: Mapping[int, Sequence[str]] | None = None) -> None:
        self.directory = pathlib.Path(tempfile.mkdtemp(prefix="rollcall-bench-"))
        self.directory.chmod(0o777)
        prefixes = prefixes or {}
        self.agents = [Agent(binary, self.directory, i, base_port + i, base_http + i, flags,
                             prefixes.get(i, ()))
                       for i in range(count)]

    def __enter__(self) -> Self:
        return self

    def __exit__(self, *_: object) -> None:
        processes.kill_all([agent.process for agent in self.agents if agent.has_started])
        shutil.rmtree(self.directory, ignore_errors=True)

    def start(self) -> None:
        """Every agent runs and answers; none has joined another."""
        for agent in self.agents:
            agent.start()
        for agent in self.agents:
            processes.wait_until(f"{agent.name} to answer", agent.answers)

    def start_joined(self, *flags_of_first: str) -> None:
        """Every agent runs and lists every other as alive."""
        for agent in self.agents:
            agent.start(*(flags_of_first if agent is self.agents[0]
                          else ["--join", self.agents[0].address]))
        for agent in self.agents:
            processes.wait_until(f"{agent.name} to answer", agent.answers)
        self.wait_all_alive()

    def wait_all_alive(self) -> None:
        names = {agent.name for agent in self.agents}
        for agent in self.agents:
            processes.wait_until(
                f"{agent.name} to list all as alive",
                lambda: {n for n, s in agent.states().items() if s == "alive"} == names, step=0.1)

    def others(self, agent: Agent) -> list[Agent]:
        return [other for other in self.agents if other is not agent]

    def indices(self) -> dict[str, int]:
        return {agent.name: agent.event_index() for agent in self.agents}

    def wait_listed(self, observers: Sequence[Agent], name: str, state: str, step: float = 0.02,
                    patience: float = processes.PATIENCE_SECONDS) -> None:
        """Until every observer lists the member so. Asks one at a time, so as not to load them."""
        for observer in observers:
            processes.wait_until(f"{observer.name} to list {name} as {state}",
                                 lambda: observer.states().get(name) == state, step, patience)

    def last_seen(self, observers: Sequence[Agent], indices: Mapping[str, int],
                  types: Collection[str], name: str, begin: float) -> float:
        """Seconds from begin until the last observer saw the first such event of the member."""
        last = 0.0
        for observer in observers:
            times = [at for kind, who, at in observer.events(indices[observer.name])
                     if kind in types and who == name]
            if not times:
                raise processes.GaveUp(f"{observer.name} has no event {types} about {name}")
            last = max(last, times[0] - begin)
        return last

    def accusations(self, indices: Mapping[str, int], except_name: str | None = None,
                    types: Collection[str] = ("member-failed",)) -> list[tuple[str, str, str]]:
        """(observer, type, member) of every such event about anybody but except_name."""
        return [(agent.name, kind, name) for agent in self.agents
                for kind, name, _ in agent.events(indices[agent.name])
                if kind in types and name != except_name]


def now() -> float:
    return time.time()
