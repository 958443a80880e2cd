# SPDX-FileCopyrightText: The rollcall authors
# SPDX-License-Identifier: Apache-2.0
"""A machine with its own network and disk, an agent, and a program that takes leases."""
import functools
import pathlib
import signal
import subprocess
import time
from collections.abc import Callable
from typing import Any

from agent_process import CONNECTION_ERRORS, AgentProcess, Api
from disk import Disk
from history import Exit, History
from machines import run
from network import Network, create_bridge
from processes import Process
from rig import PATIENCE, PROGRAM

HTTP_PORT = 7480
HTTP = f"127.0.0.1:{HTTP_PORT}"
REQUEST_SECONDS_MAX = 8
# These stand in for the status of a request without a response.
NOT_SENT, NO_ANSWER = -1, 0


def prepare(place: pathlib.Path) -> pathlib.Path:
    """Creates what the hosts share: room for their disks, a bridge and a key. Returns the key."""
    run("mount", "-t", "tmpfs", "-o", "mode=700", "nemesis", str(place))
    create_bridge()
    key = place / "cluster.key"
    key.touch(mode=0o600)
    key.write_bytes(subprocess.check_output([PROGRAM, "keygen"]))
    return key


class Daemon:
    """A program that can be started again, and whose exits go into the history."""

    def __init__(self, name: str, words: list[str], network: Network, history: History,
                 launch: Callable[..., Process] = Process) -> None:
        self.name, self.words, self._network, self._history = name, words, network, history
        self._launch = launch
        self.has_started = False
        self._expected: int | None = None

    def start(self) -> None:
        log = self._history.path.with_name(f"{self.name}.log")
        self._expected = None
        with self._network.entered():
            self._process = self._launch(self.words, log, is_detached=True)
        self.has_started = True

    @property
    def pid(self) -> int:
        return self._process.pid

    def is_running(self) -> bool:
        return self._process.poll() is None

    def send(self, number: signal.Signals) -> None:
        if self.is_running():
            self._expected = {signal.SIGTERM: 0, signal.SIGKILL: -signal.SIGKILL}.get(number)
            self._process.send_signal(number)

    def wait(self) -> None:
        self._process.communicate(timeout=PATIENCE)
        code = self._process.returncode
        self._history.add(Exit(self.name, time.monotonic(), code, self._expected))
        if code != self._expected:
            print(f"{self.name} ended with {code}:", *self._process.said().splitlines()[-10:],
                  sep="\n    ")


def stop(daemons: list[Daemon], how: signal.Signals) -> None:
    for daemon in daemons:
        daemon.send(how)
    for daemon in daemons:
        daemon.wait()


class Host:
    def __init__(self, place: pathlib.Path, address: str, program: str, flags: list[str],
                 holder_command: list[str], history: History) -> None:
        self.name, self.history = place.name, history
        self.network = Network(self.name, address)
        self.disk = Disk(place)
        self.socket = place.with_suffix(".sock")
        # The version of its service that the agent last acknowledged, or 0.
        self.service_version = 0
        flags = [*flags, "--name", self.name, "--bind", f"{address}:7420",
                 "--http", f"0.0.0.0:{HTTP_PORT}", "--data-dir", str(place / "data")]
        self.agent = Daemon(f"{self.name}-agent", flags, self.network, history,
                            functools.partial(AgentProcess, program))
        self.holder = Daemon(f"{self.name}-holder", holder_command, self.network, history)
        self.daemons = [self.agent, self.holder]

    def __repr__(self) -> str:
        return self.name

    def api(self, port: int = HTTP_PORT) -> Api:
        return Api(f"127.0.0.1:{port}", timeout=REQUEST_SECONDS_MAX, network=self.network.entered)

    def ask(self, method: str, path: str, body: object = None) -> tuple[int, Any]:
        try:
            status, answer = self.api().ask(method, path, body)
        except ConnectionRefusedError:
            return NOT_SENT, {}
        except CONNECTION_ERRORS:
            return NO_ANSWER, {}
        assert status in (200, 404, 503, 504), f"{self}: {method} {path}: {status} {answer}"
        return status, answer

    def get(self, path: str) -> dict[str, Any]:
        """The answer, which is empty after an error."""
        status, answer = self.ask("GET", path)
        return dict(answer) if status == 200 else {}

    def agreement(self) -> dict[str, Any]:
        return dict(self.get("/v1/status").get("agreement", {}))


def daemons_of(hosts: list[Host]) -> list[Daemon]:
    return [daemon for host in hosts for daemon in host.daemons if daemon.has_started]
