# SPDX-FileCopyrightText: The rollcall authors
# SPDX-License-Identifier: Apache-2.0
"""The two engines of the log. Each starts a cluster, and can make a chosen member write its log."""
import base64
import contextlib
import json
import signal
import time
from collections.abc import Callable
from typing import Any

import clients
import faults
import healing
from agent_process import CONNECTION_ERRORS
from host import HTTP, Daemon, Host, stop
from machines import run
from network import Network
from rig import PROGRAM
from workload import TTL_SECONDS

ETCD_PORT, ETCD_PEER_PORT = 2379, 2380
CLUSTER = "lasting"
WRITER_KEY = {"key": base64.b64encode(f"/rollcall/{CLUSTER}/leader".encode()).decode()}
# While an election is rigged, no healthy majority works. This is too short to cost a lease.
RIGGED_SECONDS_MAX = 3


def _wait_briefly(condition: Callable[[], bool]) -> None:
    deadline = time.monotonic() + RIGGED_SECONDS_MAX
    while not condition() and time.monotonic() < deadline:
        time.sleep(0.02)


class Raft:
    # "A write waits at a member that is otherwise ready" in docs/guarantees.md.
    write_seconds_max = 8
    idle_seconds_max = TTL_SECONDS + 5

    def __init__(self, hosts: list[Host]) -> None:
        self._hosts, self._voters = hosts, hosts[:healing.VOTERS]

    def start(self) -> None:
        """The other members start last, so that the first three are the voters."""
        for host in self._voters:
            host.agent.start()
        healing.wait_out(lambda: healing.missing_members(self._voters))
        with self._voters[0].network.entered():
            run(PROGRAM, "bootstrap", "--http", HTTP, "--timeout", "1m")
        healing.wait_out(lambda: healing.incomplete(self._voters))
        for host in self._hosts[healing.VOTERS:]:
            host.agent.start()
        healing.wait_out(lambda: healing.incomplete(self._hosts))

    def assign_roles(self, leader: Host, _: Host) -> healing.Problems:
        if self._leader() is not leader:
            self._rig_election(leader)
            yield f"{leader} does not lead"
        if sorted(voters := leader.agreement().get("voters", [])) != list(map(str, self._voters)):
            yield f"the voters are {voters}"

    def _rig_election(self, favourite: Host) -> None:
        """The third voter misses a write, and the leader restarts."""
        leader = self._leader()
        if leader is None or leader is favourite:
            return
        third, = (host for host in self._voters if host not in (leader, favourite))
        term = leader.agreement().get("term", 0)
        with faults.partition([third], [leader]):
            clients.write(leader, "election", str(term))
            stop([leader.agent], signal.SIGKILL)
        _wait_briefly(lambda: favourite.agreement().get("role") == "leader")
        leader.agent.start()

    def _leader(self) -> Host | None:
        return next((one for one in self._voters if one.agreement().get("role") == "leader"), None)


class EtcdServer(Daemon):
    def __init__(self, host: Host, servers: list[Host]) -> None:
        def url(network: Network, port: int) -> str:
            return f"http://{network.address}:{port}"

        peers = ",".join(f"{one}={url(one.network, ETCD_PEER_PORT)}" for one in servers)
        super().__init__(f"{host}-etcd", [
            "etcd", "--name", host.name, "--data-dir", str(host.disk.path / "etcd"),
            "--initial-cluster", peers, "--pre-vote",  # the default from etcd 3.5 on
            "--listen-client-urls", f"http://0.0.0.0:{ETCD_PORT}",
            "--advertise-client-urls", url(host.network, ETCD_PORT),
            "--listen-peer-urls", url(host.network, ETCD_PEER_PORT),
            "--initial-advertise-peer-urls", url(host.network, ETCD_PEER_PORT),
        ], host.network, host.history)

    def wait(self) -> None:
        """Its exit is not judged, because etcd ends itself when its disk is full."""
        self._process.communicate()


class Etcd:
    """The first three hosts also run an etcd server, so that a host's fault hits both."""

    write_seconds_max = 10
    idle_seconds_max = TTL_SECONDS + 10

    def __init__(self, hosts: list[Host]) -> None:
        self._hosts = hosts
        self._servers = {host: EtcdServer(host, hosts[:healing.VOTERS])
                         for host in hosts[:healing.VOTERS]}
        registry = ",".join(f"{host.network.address}:{ETCD_PORT}" for host in self._servers)
        for host in hosts:
            host.agent.words += ["--cluster", CLUSTER, "--registry", f"etcd://{registry}"]
        for host, server in self._servers.items():
            host.daemons.append(server)

    def start(self) -> None:
        """The first agent starts alone, so that it becomes the writer."""
        for server in self._servers.values():
            server.start()
        healing.wait_out(lambda: (f"etcd does not answer on {host}" for host in self._servers
                                  if not self._call(host, "kv/range", WRITER_KEY)))
        first, *others = self._hosts
        first.agent.start()
        healing.wait_out(lambda: iter([] if self._writer() else ["nobody writes the log"]))
        for host in others:
            host.agent.start()
        healing.wait_out(lambda: healing.missing_members(self._hosts))

    def assign_roles(self, leader: Host, victim: Host) -> healing.Problems:
        """If the victim has an etcd server, that leads etcd, which is the worst case."""
        if victim in self._servers:
            status = self._call(victim, "maintenance/status", {})
            own = status.get("header", {}).get("member_id")
            if not own or status.get("leader") != own:
                for host in self._servers:
                    self._call(host, "maintenance/transfer-leadership", {"targetID": own})
                yield f"{victim} does not lead etcd"
        if self._writer() != leader.name:
            self._rig_election(leader)
            yield f"{leader} does not write the log"

    def _rig_election(self, favourite: Host) -> None:
        """The other agents pause while the writer's key is free."""
        rivals = [host.agent for host in self._hosts if host is not favourite]
        for rival in rivals:
            rival.send(signal.SIGSTOP)
        self._call(self._hosts[0], "kv/deleterange", WRITER_KEY)
        _wait_briefly(lambda: self._writer() == favourite.name)
        for rival in rivals:
            rival.send(signal.SIGCONT)

    def _writer(self) -> str | None:
        for pair in self._call(self._hosts[0], "kv/range", WRITER_KEY).get("kvs", []):
            claim = base64.b64decode(pair["value"])
            return next(host.name for host in self._hosts if host.name.encode() in claim)
        return None

    @staticmethod
    def _call(host: Host, method: str, body: object) -> dict[str, Any]:
        """The answer, which is empty after an error."""
        with contextlib.suppress(*CONNECTION_ERRORS):
            with host.api(ETCD_PORT).open("POST", f"/v3/{method}", body) as response:
                if response.status == 200:
                    return dict(json.load(response))
        return {}


Engine = Raft | Etcd
ALL: dict[str, Callable[[list[Host]], Engine]] = {"raft": Raft, "etcd": Etcd}
