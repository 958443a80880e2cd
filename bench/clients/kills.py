# SPDX-FileCopyrightText: The rollcall authors
# SPDX-License-Identifier: Apache-2.0
"""From SIGKILL of a leader's container until its successor prints its first line.

Three containers stand for one election, each at its own server, and a new one replaces each victim.
rollcall's agents are sidecars, which share a network namespace and a volume with the program.
"""
import collections
import itertools
import pathlib
import random
import time
from collections.abc import Callable, Sequence

import kazoo.client  # type: ignore[import]

import etcd
import zookeeper
from containers import restart_agent, socket_of
from handover import succession
from programs import BUILT, CURATOR_LEAD, ETCD_CLIENT, LEADERS
from results import emit
from rig import PATIENCE, Rig, eventually
from runc import Container

#: Java's configuration, to which /usr has links.
JAVA_FILES = [pathlib.Path("/etc/alternatives"), *pathlib.Path("/etc").glob("java-*")]


def start(rig: Rig, words: Sequence[object], variables: dict[str, str],
          *volumes: pathlib.Path) -> Container:
    return Container(rig, words, variables, volumes=volumes, files=[BUILT, *JAVA_FILES])


def kill_leaders(name: str, kills: int, start_at: Callable[[int], Container],
                 count_candidates: Callable[[], int]) -> None:
    queue: collections.deque[Container] = collections.deque()
    samples: list[float] = []
    for server in itertools.cycle(range(3)):
        queue.append(start_at(server))
        eventually(lambda: count_candidates() == len(queue), queue[-1].said)
        if len(queue) < 3:
            continue
        leader = queue.popleft()
        leader.token()
        # A peer's successor waits for the rest of the lease, so the kill falls anywhere in it.
        time.sleep(random.uniform(1, 4.3))
        samples.append(succession(leader, queue[0]))
        leader.wait(PATIENCE)
        assert "token " not in queue[1].said(), "both standbys lead"
        if len(samples) == kills:
            break
    emit("client-kill", name, "s", samples)


def of_rollcall(name: str, words: Sequence[object], kills: int) -> None:
    with Rig() as rig:
        machines = rig.cluster(3)
        for machine in machines:
            restart_agent(machine, "sidecar with a volume")

        def start_at(server: int) -> Container:
            socket = socket_of(machines[server])
            variables = {"ROLLCALL_HTTP": f"unix:{socket}", "ROLLCALL_TOKEN": rig.token}
            return start(rig, words, variables, socket.parent)

        kill_leaders(name, kills, start_at, lambda: len(machines[0].ids("scheduler")))


def of_etcd(kills: int) -> None:
    with Rig() as rig, etcd.Cluster() as peer:
        servers = [f"127.0.0.1:{port}" for port in peer.client_ports]

        def count_candidates() -> int:
            keys = rig.run("etcdctl", f"--endpoints={servers[0]}", "get", "--prefix", "/scheduler")
            keys.wait()
            return keys.said().count("/scheduler/")

        kill_leaders("etcd", kills,
                     lambda server: start(rig, [ETCD_CLIENT, "lead"], {"SERVER": servers[server]}),
                     count_candidates)


def of_curator(kills: int) -> None:
    with Rig() as rig:
        for words in zookeeper.configure(rig.directory):
            rig.run(*words)
        eventually(zookeeper.leader_port)
        observer = kazoo.client.KazooClient(zookeeper.ADDRESSES[0])
        observer.start(PATIENCE)
        rig.callback(observer.stop)
        observer.ensure_path("/scheduler")
        kill_leaders(
            "Curator", kills,
            lambda server: start(rig, CURATOR_LEAD, {"SERVER": zookeeper.ADDRESSES[server]}),
            lambda: len(observer.get_children("/scheduler")))


def measure(is_quick: bool) -> None:
    for language, words in LEADERS.items():
        of_rollcall(language, words, 2 if is_quick else 21)
    java, *rest = LEADERS["Java"]
    large = [java, "-Xms4g", "-Xmx4g", "-XX:+AlwaysPreTouch"]
    of_rollcall("large Java", [*large, *rest], 1 if is_quick else 7)
    of_rollcall("large Java with huge pages", [*large, "-XX:+UseTransparentHugePages", *rest],
                1 if is_quick else 7)
    of_etcd(1 if is_quick else 7)
    of_curator(1 if is_quick else 7)
