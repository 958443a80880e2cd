# SPDX-FileCopyrightText: The rollcall authors
# SPDX-License-Identifier: Apache-2.0
"""Five encrypted agents with data directories on loopback, and their etcd server, if any."""
import itertools
import pathlib
import signal
import socket
from collections.abc import Callable, Iterator

import processes
import released
from agent_process import CONNECTION_ERRORS
from agents import LOOPBACK, Agent, Json

ENGINES = ("raft", "etcd")
SIZE = 5
VOTERS = 3
# Below the ports of outgoing connections, one of which could take a stopped member's.
PORT_FIRST = 19000
TIMEOUT_SECONDS = 60.0
REQUEST_ERRORS = (*CONNECTION_ERRORS, processes.GaveUp)


def free_ports() -> Iterator[int]:
    for port in itertools.count(PORT_FIRST):
        try:
            with socket.socket() as tcp, socket.socket(type=socket.SOCK_DGRAM) as udp:
                tcp.bind((LOOPBACK, port))
                udp.bind((LOOPBACK, port))
        except OSError:
            continue
        yield port


def wait_until(what: str, condition: Callable[[], bool]) -> None:
    processes.wait_until(what, condition, step=0.1, patience=TIMEOUT_SECONDS)


def read_group(member: Agent, group: str) -> dict[str, Json]:
    """The group's entries by id, from the member's own copy once that has caught up."""
    view = member.request("GET", f"/v1/groups/{group}?consistency=linearizable")["view"]
    local = f"/v1/groups/{group}?consistency=local"
    wait_until(f"{member.name} to have view {view} of {group}",
               lambda: int(member.request("GET", local)["view"]) >= int(view))
    return {one["id"]: one for one in member.request("GET", local)["members"]}


class Fleet:
    def __init__(self, engine: str, program: pathlib.Path, folder: pathlib.Path) -> None:
        self.engine = engine
        self._folder = folder
        self._etcd: processes.Process | None = None
        key = folder / "key"
        key.touch(0o600)
        key.write_bytes(released.run(program, "keygen"))
        self._ports = free_ports()
        flags = ["--cluster", "upgrade", "--key-file", str(key)]
        self.members = [Agent(program, folder, index, next(self._ports), next(self._ports), flags,
                              name=f"n{index + 1}") for index in range(SIZE)]
        self.members[0].add_flags("--is-introducer")
        for member in self.members:
            member.add_flags("--join", ",".join(other.address for other in self.others(member)))

    def others(self, member: Agent) -> list[Agent]:
        return [other for other in self.members if other is not member]

    def start(self) -> None:
        if self.engine == "etcd":
            self._start_etcd()
        for member in self.members:
            member.start()
        self.await_whole()

    def _start_etcd(self) -> None:
        address, peer = (f"{LOOPBACK}:{next(self._ports)}" for _ in range(2))
        self._etcd = processes.Process(
            ["etcd", "--data-dir", str(self._folder / "etcd"),
             "--listen-client-urls", f"http://{address}",
             "--advertise-client-urls", f"http://{address}",
             "--listen-peer-urls", f"http://{peer}",
             "--initial-advertise-peer-urls", f"http://{peer}",
             "--initial-cluster", f"default=http://{peer}"], self._folder / "etcd.log")
        for member in self.members:
            member.add_flags("--registry", f"etcd://{address}")

    def log_keepers_beside(self, leader: Agent, stopped: Agent) -> list[processes.Process]:
        """The processes without which that leader commits nothing."""
        if self._etcd:
            return [self._etcd]
        voters = leader.request("GET", "/v1/status")["agreement"]["voters"]
        return [one.process for one in self.others(leader)
                if one.name in voters and one is not stopped]

    def stop(self, member: Agent) -> None:
        member.process.signal(signal.SIGTERM)
        wait_until(f"{member.name} to exit", member.process.has_ended)

    def await_whole(self) -> None:
        alive = {member.name: "alive" for member in self.members}
        for member in self.members:
            member.await_ready(member.process)
            wait_until(f"{member.name} to list all as alive", lambda: member.states() == alive)
            if self.engine == "raft":
                wait_until(f"{member.name} to know {VOTERS} voters", lambda: VOTERS == len(
                    member.request("GET", "/v1/status")["agreement"]["voters"]))
            security = member.request("GET", "/v1/status")["security"]
            if not security["sealed"] or security["accepts_open"]:
                raise processes.GaveUp(f"{member.name} does not require encryption")

    def end(self) -> None:
        processes.kill_all([member.process for member in self.members if member.has_started])
        if self._etcd:
            self._etcd.end()
