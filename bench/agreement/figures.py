#!/usr/bin/env python3
# SPDX-FileCopyrightText: The rollcall authors
# SPDX-License-Identifier: Apache-2.0
"""Measures what is agreed: three voters on this machine, beside three processes of etcd.

figures.py [--binary build/release/rollcall] [--seconds N] [--repetitions N] FIGURE…

joins     clients that join groups over HTTP as fast as they are answered: 1, 64 and 256 at once, at
          the member that leads; in turn with puts of the same bytes into etcd ($ETCD), through its
          HTTP gateway and over gRPC, and into ZooKeeper. All on the same disk, with fsync.
          --clients N measures one of these numbers
versions  of the peers
changes   CPU time of three voters for a change of a member, in a group of 10 and of 10,000
failover  SIGKILL of the member that leads, until the next write is committed, with the defaults
watch     1,000 watchers of a group at one member: from the sending of a join until the last of them
          has the view; and the time of one join without them
registry  100,000 members in 1,000 groups: memory of a voter, and how long a restart takes until
          it has them all again
view      SIGKILL of one of five that does not lead the log, until all have the view without it
cut       ten of 100 agents, and of 15, are killed together: how many views that takes, and how long
"""
import argparse
import functools
import http.client
import json
import pathlib
import random
import re
import selectors
import socket
import statistics
import subprocess
import sys
import time
from collections.abc import Callable, Sequence
from typing import Any

ROOT = pathlib.Path(__file__).resolve().parents[2]
sys.path[:0] = [str(ROOT / "bench/scale"), str(ROOT / "tests/support")]

# Imported only here, for the line above is what lets Python find them.
import agents  # noqa: E402
import etcd  # noqa: E402
import processes  # noqa: E402
import production  # noqa: E402
import wire  # noqa: E402
import writers  # noqa: E402
import zookeeper  # noqa: E402

SCRIPT = pathlib.Path(__file__).with_name("requests.lua")
PEER_CLIENT = ROOT / "build/bench/writes_bench"
CLIENTS = (1, 64, 256)
WATCHERS = 1000
MEMBERS, GROUPS = 100_000, 1000


def emit(figure: str, subject: str, unit: str, value: float | str, arguments: argparse.Namespace,
         **more: Any) -> None:
    command = (f"bench/agreement/figures.py --seconds {arguments.seconds:g} "
               f"--repetitions {arguments.repetitions} {arguments.invoked}")
    print(json.dumps({"figure": figure, "subject": subject, "unit": unit, "value": value,
                      "command": command, **more}), flush=True)


class Voters(production.Cluster):
    def __init__(self, binary: pathlib.Path, count: int = 3, flags: Sequence[str] = ()) -> None:
        super().__init__(binary, count, flags)

    @staticmethod
    def agreement(agent: agents.Agent) -> agents.Json:
        agreement: agents.Json = agent.request("GET", "/v1/status")["agreement"]
        return agreement

    def leader(self) -> agents.Agent:
        """The member that commits."""
        def look() -> agents.Agent | None:
            for agent in self.agents:
                try:
                    if agent.has_started and self.agreement(agent)["role"] == "leader":
                        return agent
                except (OSError, http.client.HTTPException):
                    continue
            return None
        return processes.wait_until("somebody to lead", look)


def load(port: int, clients: int, kind: str, prefix: str, seconds: float,
         token: str = "") -> agents.Json:
    """wrk's own summary."""
    done = subprocess.run(
        ["wrk", "--threads", "1", "--connections", str(clients), "--duration", f"{seconds:g}s",
         "--timeout", "10s", "--script", str(SCRIPT), f"http://127.0.0.1:{port}", "--", kind,
         prefix, token], capture_output=True, text=True, check=True)
    for line in done.stdout.splitlines():
        if line.startswith("RESULT "):
            result: agents.Json = json.loads(line[7:])
            if result["status_errors"] or result["socket_errors"]:
                raise processes.GaveUp(f"{kind} answered with errors: {line}")
            return result
    raise processes.GaveUp(f"wrk said nothing: {done.stdout}{done.stderr}")


def load_peer(port: int, clients: int, system: str, prefix: str, seconds: float) -> agents.Json:
    result: agents.Json = json.loads(subprocess.check_output(
        [PEER_CLIENT, f"-system={system}", f"-port={port}", f"-clients={clients}",
         f"-prefix={prefix}", f"-duration={seconds}s"]))
    return result


Round = tuple[float, float, float]  # writes a second, p99 in ms, the servers' µs for a write


def timed_round(servers: Sequence[processes.Process], run: Callable[[str, float], agents.Json],
                seconds: float) -> Round:
    run("warm", 1)
    before = sum(server.cpu_seconds() for server in servers)
    done = run("timed", seconds)
    cpu = sum(server.cpu_seconds() for server in servers) - before
    return done["requests"] / done["seconds"], done["p99_ms"], cpu / done["requests"] * 1e6


def rollcall_round(binary: pathlib.Path, clients: int, seconds: float) -> Round:
    with Voters(binary) as cluster:
        cluster.form()
        return timed_round(cluster.running, functools.partial(
            load, cluster.leader().http_port, clients, "rollcall", token=cluster.token), seconds)


def etcd_round(run: Callable[..., agents.Json], clients: int, seconds: float) -> Round:
    with etcd.Cluster() as peer:
        port = processes.wait_until("etcd to have a leader", peer.leader_port)
        return timed_round(peer.processes, functools.partial(run, port, clients, "etcd"), seconds)


def zookeeper_round(servers: Sequence[processes.Process], clients: int, seconds: float) -> Round:
    port = processes.wait_until("ZooKeeper to have a leader", zookeeper.leader_port, step=0.2)
    subprocess.run([PEER_CLIENT, "-reset", f"-port={port}"], check=True)
    return timed_round(servers, functools.partial(load_peer, port, clients, "zookeeper"), seconds)


def joins(arguments: argparse.Namespace) -> None:
    """Each round begins with an empty store. The JVMs stay, because they need long to warm up."""
    with zookeeper.cluster() as servers:
        for _ in range(arguments.repetitions):
            zookeeper_round(servers, 64, 7 * arguments.seconds)
        subjects = {"rollcall": functools.partial(rollcall_round, arguments.binary),
                    "etcd": functools.partial(etcd_round, load),
                    "etcd-grpc": functools.partial(etcd_round, load_peer),
                    "zookeeper": functools.partial(zookeeper_round, servers)}
        for clients in arguments.clients or CLIENTS:
            turns = [[run(clients, arguments.seconds) for run in subjects.values()]
                     for _ in range(arguments.repetitions)]
            for subject, rounds in zip(subjects, zip(*turns)):
                rate, p99, cpu = (statistics.median(samples) for samples in zip(*rounds))
                emit(f"joins-{clients}", subject, "/s", rate, arguments)
                emit(f"joins-{clients}-p99", subject, "ms", p99, arguments)
                emit(f"joins-{clients}-cpu", subject, "µs", cpu, arguments)


def versions(arguments: argparse.Namespace) -> None:
    package = ["dpkg-query", "--show", "--showformat=${Version}"]
    commands = {"etcd": [etcd.PROGRAM, "--version"], "zookeeper": [*package, "zookeeper"],
                "kazoo": [*package, "python3-kazoo"], "serf": [*package, "serf"],
                "memberlist": [*package, "golang-github-hashicorp-memberlist-dev"]}
    for subject, command in commands.items():
        said = subprocess.run(command, stdout=subprocess.PIPE, text=True, check=False).stdout
        if version := re.search(r"\d+(\.\d+)+", said):
            emit("version", subject, "", version[0], arguments)


def changes(arguments: argparse.Namespace) -> None:
    sizes = (10, 10_000)
    with Voters(arguments.binary) as cluster:
        cluster.form()
        leader = cluster.leader()

        def cost(size: int) -> float:
            before = sum(process.cpu_seconds() for process in cluster.running)
            done = load(leader.http_port, 64, "changes", str(size), arguments.seconds,
                        cluster.token)
            after = sum(process.cpu_seconds() for process in cluster.running)
            return (after - before) / int(done["requests"]) * 1e6
        processes.wait_until("full groups", lambda: all(map(cost, sizes))
                             and count_members(leader) == sum(sizes))
        rounds = [list(map(cost, sizes)) for _ in range(arguments.repetitions)]
    for size, samples in zip(sizes, zip(*rounds)):
        emit(f"change-{size}", "rollcall", "µs", statistics.median(samples), arguments)


def try_join(agent: agents.Agent, identity: str, timeout: float) -> bool:
    """True when committed."""
    try:
        agent.request("PUT", f"/v1/groups/bench/members/{identity}?timeout={int(timeout * 1e3)}ms",
                      {"address": "10.0.0.1:1"}, timeout=timeout + 1)
        return True
    except (OSError, http.client.HTTPException, processes.GaveUp):
        return False


def failover(arguments: argparse.Namespace) -> None:
    samples = []
    for repetition in range(arguments.repetitions):
        with Voters(arguments.binary) as cluster:
            cluster.form()
            leader = cluster.leader()
            other = next(agent for agent in cluster.agents if agent is not leader)
            processes.wait_until(
                f"{other.name} to know who leads",
                lambda: bool(cluster.agreement(other)["leader"] == leader.name))
            begin = time.monotonic()
            leader.process.signal(9)
            if not try_join(other, f"after-{repetition}", 30.0):
                raise processes.GaveUp("nothing was committed after the leader's end")
            samples.append(time.monotonic() - begin)
    emit("failover", "rollcall", "s", statistics.median(samples), arguments, p99=max(samples),
         samples=[round(sample, 3) for sample in samples])


class Watcher:
    """One connection that follows a group; the time at which it had a view."""

    def __init__(self, agent: agents.Agent, group: str) -> None:
        self.socket = socket.create_connection((agents.LOOPBACK, agent.http_port), timeout=30.0)
        self.socket.sendall(f"GET /v1/groups/{group}/watch HTTP/1.1\r\nHost: 127.0.0.1\r\n"
                            f"Authorization: {agent.headers['Authorization']}\r\n"
                            "Accept: text/event-stream\r\n\r\n".encode())
        self.text = b""

    def read(self) -> None:
        self.text += self.socket.recv(65536)

    def has_view(self, view: int) -> bool:
        return f'"view":{view},'.encode() in self.text.replace(b" ", b"")


def watch(arguments: argparse.Namespace) -> None:
    with Voters(arguments.binary) as cluster:
        cluster.form()
        leader = cluster.leader()

        def join(identity: str) -> int:
            view: int = leader.request("PUT", f"/v1/groups/watched/members/{identity}",
                                       {"address": "10.0.0.1:1"})["view"]
            return view
        last = join("first")
        alone = []
        for i in range(arguments.repetitions):
            begin = time.monotonic()
            last = join(f"alone-{i}")
            alone.append(time.monotonic() - begin)
        watchers = [Watcher(leader, "watched") for _ in range(WATCHERS)]
        selector = selectors.DefaultSelector()
        for one in watchers:
            one.socket.setblocking(False)
            selector.register(one.socket, selectors.EVENT_READ, one)

        def until_all_have(view: int) -> None:
            waiting = {one for one in watchers if not one.has_view(view)}
            deadline = time.monotonic() + 60
            while waiting and time.monotonic() < deadline:
                for key, _ in selector.select(1.0):
                    key.data.read()
                    if key.data in waiting and key.data.has_view(view):
                        waiting.discard(key.data)
            if waiting:
                raise processes.GaveUp(f"{len(waiting)} watchers never had view {view}")
        until_all_have(last)
        samples = []
        for i in range(arguments.repetitions):
            for one in watchers:
                one.text = b""
            begin = time.monotonic()
            last = join(f"watched-{i}")
            until_all_have(last)
            samples.append(time.monotonic() - begin)
        emit("watch-1000", "rollcall", "s", statistics.median(samples), arguments,
             p99=max(samples), samples=[round(sample, 4) for sample in samples],
             join_alone=statistics.median(alone))


def fill(address: str, token: str) -> None:
    """MEMBERS joins, in GROUPS groups."""
    with writers.Pool(address, token, 64) as pool:
        pool.run(("PUT", f"/v1/groups/service-{number % GROUPS}/members/client-{number}",
                  json.dumps({"address": f"10.0.{number // 250 % 250}.{number % 250}:8080",
                              "meta": {"zone": f"z{number % 3}", "version": "1.4.2"}}))
                 for number in range(MEMBERS))


def count_members(agent: agents.Agent) -> int:
    try:
        groups = agent.request("GET", "/v1/groups")["groups"]
    except (OSError, http.client.HTTPException, processes.GaveUp):
        return 0
    return sum(group["members"] if isinstance(group["members"], int) else len(group["members"])
               for group in groups if group["group"] != "cluster")


def settled_memory(cluster: Voters) -> int:
    """Bytes of the largest member, once two looks in a row find them the same within a percent."""
    looks = [0]

    def look() -> int | None:
        looks.append(max(agent.process.memory()[0] for agent in cluster.agents))
        return looks[-1] if abs(looks[-1] - looks[-2]) * 100 < looks[-1] else None
    return processes.wait_until("memory to settle", look, step=1.0)


def registry(arguments: argparse.Namespace) -> None:
    with Voters(arguments.binary) as cluster:
        cluster.form()
        fill(cluster.leader().http_address, cluster.token)
        for agent in cluster.agents:
            processes.wait_until(f"{agent.name} to have all",
                                 lambda: count_members(agent) == MEMBERS, step=0.2)
        emit("registry-memory", "rollcall", "MB", settled_memory(cluster) / 1e6, arguments)
        victim = next(agent for agent in cluster.agents if agent is not cluster.leader())
        other = next(agent for agent in cluster.agents if agent is not victim)
        victim.process.end()
        begin = time.monotonic()
        victim.start("--join", other.address)
        processes.wait_until("the restarted voter to have all",
                             lambda: count_members(victim) == MEMBERS)
        emit("registry-restart", "rollcall", "s", time.monotonic() - begin, arguments)


def remove(cluster: Voters, victims: list[agents.Agent]) -> tuple[float, int]:
    """Kills them. Returns the time until all others had a view without them, and how many views."""
    time.sleep(2)
    others = [agent for agent in cluster.agents if agent not in victims]
    indices = cluster.indices()
    with processes.ahead_of_others():
        begin = agents.now()
        for agent in victims:
            agent.process.signal(9)
    time.sleep(1)
    views = []
    for agent in others:
        processes.wait_until("the view", lambda: production.view_size(agent) == len(others))
        views.append([agents.seconds(event["time"]) - begin for event in
                      agent.kept_events(indices[agent.name]) if event["type"] == "view"])
    for agent in victims:
        agent.process.wait()
        agent.start()
        processes.wait_until(f"{agent.name} to answer", agent.answers)
    cluster.wait_for_view()
    return max(times[-1] for times in views), max(len(times) for times in views)


def removals(arguments: argparse.Namespace, figure: str, size: int, count: int) -> None:
    with Voters(arguments.binary, size) as cluster:
        cluster.form()
        leader = cluster.leader()
        spared = [leader.name] if count == 1 else cluster.agreement(leader)["voters"]
        pool = [agent for agent in cluster.agents if agent.name not in spared]
        times, views = zip(*(remove(cluster, random.Random(seed).sample(pool, count))
                             for seed in range(arguments.repetitions)))
    emit(f"{figure}-time", "rollcall", "s", statistics.median(times), arguments, samples=times)
    emit(f"{figure}-views", "rollcall", "views", max(views), arguments)


def cut(arguments: argparse.Namespace) -> None:
    removals(arguments, "cut", 100, 10)
    removals(arguments, "small-cut", 15, 10)


FIGURES: dict[str, Callable[[argparse.Namespace], None]] = {
    "joins": joins, "failover": failover, "watch": watch, "registry": registry, "cut": cut,
    "changes": changes, "versions": versions,
    "view": functools.partial(removals, figure="view", size=5, count=1)}


def main() -> None:
    parser = argparse.ArgumentParser()
    parser.add_argument("--binary", default=ROOT / "build/release/rollcall", type=pathlib.Path)
    parser.add_argument("--seconds", type=float, default=3.0)
    parser.add_argument("--clients", type=int, action="append")
    parser.add_argument("--repetitions", type=int, default=5)
    parser.add_argument("figures", nargs="+", choices=sorted(FIGURES))
    arguments = parser.parse_args()
    arguments.binary = arguments.binary.resolve()
    for name in arguments.figures:
        arguments.invoked = name
        FIGURES[name](arguments)


if __name__ == "__main__":
    wire.isolate()
    try:
        main()
    except (processes.GaveUp, writers.Refused) as problem:
        sys.exit(f"bench/agreement/figures.py: {problem}")
