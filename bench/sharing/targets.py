# SPDX-FileCopyrightText: The rollcall authors
# SPDX-License-Identifier: Apache-2.0
"""What the fault trial strikes: agents, and the programs that use them."""
import abc
import contextlib
import http.client
import itertools
import subprocess
from collections.abc import Iterator

import cable
from fleet import launch
from processes import Process
from rig import Machine, Rig, eventually

_gids = itertools.count(20_000)


def nft(commands: str) -> None:
    subprocess.run(["nft", commands], check=True)


def create_firewall() -> None:
    """Each client marks its connections with its group id. The set `cut` lists those to drop."""
    nft("""table ip clients {
        set cut { type mark; }
        chain output {
            type filter hook output priority 0
        }
        chain input {
            type filter hook input priority 0
            ct mark @cut drop
        }
    }""")


class Target(abc.ABC):
    program: Process

    @abc.abstractmethod
    def start(self) -> None:
        """Starts a new process, and returns when it handles SIGTERM or has ended."""

    @abc.abstractmethod
    def cut(self) -> contextlib.AbstractContextManager[None]:
        """Silently drops its packets in both directions."""

    @abc.abstractmethod
    def role(self) -> str:
        """What it is at this moment, for the count of faults."""


class Agent(Target):
    def __init__(self, machine: Machine) -> None:
        self._machine, self.program = machine, machine.agent

    def start(self) -> None:
        self._machine.start()
        self.program = self._machine.agent
        eventually(lambda: self._raft_role() or self.program.poll() is not None, self.program.said)

    def cut(self) -> contextlib.AbstractContextManager[None]:
        return cable.unplugged(self._machine)

    def role(self) -> str:
        return "Raft leader" if self._raft_role() == "leader" else "other agent"

    def _raft_role(self) -> str | None:
        try:
            status, answer = self._machine.ask("GET", "/v1/status")
        except (OSError, http.client.HTTPException):
            return None
        return str(answer["agreement"].get("role")) if status == 200 else None


class Client(Target):
    """worker.py or holder.py."""

    def __init__(self, rig: Rig, script: str, options: dict[str, object], http: str) -> None:
        self._rig, self._script, self._http = rig, script, http
        self._gid = next(_gids)
        self._options: dict[str, object] = {**options, "gid": self._gid}
        nft(f"add rule ip clients output meta skgid {self._gid} ct mark set {self._gid}")
        self.start()

    def start(self) -> None:
        self.process = launch(self._rig, self._script, self._options, self._http)
        self.program = self.process.program
        eventually(lambda: self.program.said() or self.program.poll() is not None)

    @contextlib.contextmanager
    def cut(self) -> Iterator[None]:
        nft(f"add element ip clients cut {{ {self._gid} }}")
        try:
            yield
        finally:
            nft(f"delete element ip clients cut {{ {self._gid} }}")

    def role(self) -> str:
        holds = bool(self.process.journal.update().held)
        if self._script == "worker.py":
            return "shard owner" if holds else "idle worker"
        return "holder" if holds else "waiter"
