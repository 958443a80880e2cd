# SPDX-FileCopyrightText: The rollcall authors
# SPDX-License-Identifier: Apache-2.0
"""rollcall, etcd and ZooKeeper on hosts of a LAN. The first three hosts vote."""
import abc
import contextlib
import json
import os
import pathlib
import socket
import subprocess
import tempfile
from typing import Any, Self

import etcd
import remote
import zookeeper
from agent_process import CONNECTION_ERRORS, AgentProcess, Api
from lan import Host
from processes import GaveUp, Process, kill_all, wait_until

VOTERS = 3
AWAY = (*CONNECTION_ERRORS, GaveUp)
REQUEST_SECONDS_MAX = 10


class System(contextlib.ExitStack, abc.ABC):
    def __init__(self, hosts: list[Host], binary: pathlib.Path) -> None:
        super().__init__()
        self.hosts, self.voters, self._binary = hosts, hosts[:VOTERS], binary
        self.servers: dict[Host, Process] = {}
        self._directory = pathlib.Path(self.enter_context(tempfile.TemporaryDirectory()))
        self.callback(lambda: kill_all(list(self.servers.values())))
        self._commands = self._configure()

    @abc.abstractmethod
    def _configure(self) -> dict[Host, list[str]]:
        """The words that _launch() takes for each server."""

    def _launch(self, words: list[str], log: pathlib.Path) -> Process:
        return Process(words, log)

    @abc.abstractmethod
    def _leads(self, host: Host) -> bool | None:
        """None while this server cannot serve. It is called in the host's network."""

    @abc.abstractmethod
    def _client(self, host: Host, ttl: float) -> remote.Program:
        """With the methods of lock_client.py."""

    def __enter__(self) -> Self:
        for host in self._commands:
            self.start(host)
        self.leader()
        return self

    def start(self, host: Host) -> None:
        with host.entered():
            self.servers[host] = self._launch(self._commands[host],
                                              self._directory / f"{host.name}.log")

    def client(self, host: Host, ttl: float) -> remote.Program:
        with host.entered():
            return self.enter_context(self._client(host, ttl))

    def leads(self, host: Host) -> bool | None:
        with host.entered(), contextlib.suppress(*AWAY):
            return self._leads(host)
        return None

    def leader(self) -> Host:
        """Waits until all servers serve."""
        def look() -> Host | None:
            roles = {}
            for host, server in self.servers.items():
                server.check()
                roles[host] = self.leads(host)
            leaders = [host for host in roles if roles[host]]
            return leaders[0] if len(leaders) == 1 and None not in roles.values() else None
        return wait_until(f"all servers of {type(self).__name__}", look, step=0.1)

    def _known_to(self, host: Host) -> list[Host]:
        """A peer's client uses the server on its host, if there is one."""
        return [host] if host in self.voters else self.voters


class Rollcall(System):
    """Every host has an agent, as `rollcall init` sets it up."""

    HTTP = "127.0.0.1:7480"

    def _configure(self) -> dict[Host, list[str]]:
        self.token, line = subprocess.check_output(
            [self._binary, "token", "create", "write"], text=True).splitlines()
        commands: dict[Host, list[str]] = {}
        joining: list[str] = []
        for host in self.hosts:
            home, bind = self._directory / host.name, f"{host.address}:7420"
            with host.entered():
                subprocess.run([self._binary, "init", "--dir", home, "--name", host.name,
                                "--data-dir", home / "data", "--bind", bind, "--http", self.HTTP,
                                *joining], check=True, capture_output=True)
            with (home / "tokens").open("a") as tokens:
                print(line, file=tokens)
            joining = joining or ["--join", bind, "--key-file", str(home / "cluster.key")]
            commands[host] = ["--config", str(home / "rollcall.yaml"), "--service", "checkout:8080",
                              *([] if host in self.voters else ["--vote", "never"])]
        return commands

    def _launch(self, words: list[str], log: pathlib.Path) -> Process:
        return AgentProcess(self._binary, words, log)

    def ask(self, host: Host, method: str, path: str, body: str = "") -> Any:
        api = Api(self.HTTP, self.token, REQUEST_SECONDS_MAX, host.entered)
        return api.request(method, path, json.loads(body) if body else None)

    def _leads(self, host: Host) -> bool | None:
        view = self.ask(host, "GET", "/v1/groups/cluster?consistency=linearizable")
        state = self.ask(host, "GET", "/v1/status")["agreement"]
        is_whole = len(view["members"]) == len(self.hosts) and len(state["voters"]) == VOTERS
        return state["role"] == "leader" if is_whole else None

    def _client(self, host: Host, ttl: float) -> remote.Program:
        return remote.python("leases/lock_client.py", self._binary, self.token,
                             "rollcall", self.HTTP, ttl)


class Etcd(System):
    SHORTEST_TTL = 2  # with the default election timeout
    CLIENT = remote.ROOT / "build/bench/locks_bench"

    def _configure(self) -> dict[Host, list[str]]:
        subprocess.run(["go", "build", "-o", self.CLIENT, "./bench/peers/locks"], check=True,
                       env=os.environ | {"GO111MODULE": "off", "GOPATH": "/usr/share/gocode",
                                         "GOCACHE": str(self.CLIENT.with_name("go-cache"))})
        urls = {host: f"https://{host.address}:2380" for host in self.voters}
        return {host: [
            etcd.PROGRAM, "--name", host.name, "--data-dir", str(self._directory / host.name),
            "--listen-client-urls", f"http://{host.address}:2379",
            "--advertise-client-urls", f"http://{host.address}:2379",
            "--listen-peer-urls", url, "--initial-advertise-peer-urls", url, "--peer-auto-tls",
            "--initial-cluster", ",".join(f"{one.name}={urls[one]}" for one in urls),
            "--pre-vote",  # the default from etcd 3.5 on
        ] for host, url in urls.items()}

    def _leads(self, host: Host) -> bool | None:
        api = Api(f"{host.address}:2379", timeout=REQUEST_SECONDS_MAX)
        api.request("POST", "/v3/kv/range", {"key": "Lw=="})
        status = api.request("POST", "/v3/maintenance/status", {})
        return bool(status.get("leader") == status["header"]["member_id"])

    def _client(self, host: Host, ttl: float) -> remote.Program:
        servers = ",".join(f"{one.address}:2379" for one in self._known_to(host))
        return remote.Program([self.CLIENT, servers, ttl])


class ZooKeeper(System):
    SHORTEST_TTL = 4  # with the default tickTime

    def _configure(self) -> dict[Host, list[str]]:
        self._ports = dict(zip(self.voters, zookeeper.PORTS))
        addresses = [host.address for host in self.voters]
        return dict(zip(self.voters, zookeeper.configure(self._directory, addresses)))

    def _leads(self, host: Host) -> bool | None:
        with socket.create_connection((host.address, self._ports[host]), 2) as link:
            link.sendall(b"srvr")
            answer = link.makefile("rb").read()
        return b"Mode: leader" in answer if b"Mode: " in answer else None

    def _client(self, host: Host, ttl: float) -> remote.Program:
        servers = ",".join(f"{one.address}:{self._ports[one]}" for one in self._known_to(host))
        return remote.python("leases/lock_client.py", self._binary, "", "kazoo", servers, ttl)


BY_NAME: dict[str, type[Rollcall | Etcd | ZooKeeper]] = {
    "rollcall": Rollcall, "etcd": Etcd, "zookeeper": ZooKeeper}
