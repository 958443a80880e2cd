#!/usr/bin/env python3
# SPDX-FileCopyrightText: The rollcall authors
# SPDX-License-Identifier: Apache-2.0
"""Measures what grows with a cluster (production.py); prints one JSON line a figure.

join       N agents run; N-1 are told at once to join through the first. Times until all list all,
           and until all know all services. Costs until the agents have been quiet for seconds
rest       one such join; half a minute later, traffic, CPU time and memory of an idle agent.
           Then the Raft leader is paused, and the elections that follow are counted

memberlist-join and serf-rest measure the peers.
"""
import argparse
import functools
import pathlib
import signal
import statistics
import sys
import time
from collections.abc import Sequence

sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[2] / "tests/support"))

# Imported only here, for the line above is what lets Python find them.
import agents  # noqa: E402
import command_line  # noqa: E402
from command_line import emit  # noqa: E402
import memberlist  # noqa: E402
import processes  # noqa: E402
import production  # noqa: E402
import serf  # noqa: E402
import wire  # noqa: E402

IDLE_SECONDS = 60.0
UNITS = {"join": "s", "join-services": "s", "join-packets": "packets", "join-bytes": "bytes",
         "join-cpu": "µs"}


def spent(running: Sequence[processes.Process]) -> tuple[float, ...]:
    with processes.ahead_of_others():
        return *wire.sent(), sum(process.cpu_seconds() for process in running)


def knew_all(cluster: production.Cluster) -> tuple[float, float, int] | None:
    """When the last agent listed all, when it had all services, and how many were called failed."""
    listed = served = ""
    failed = set()
    for agent in cluster.agents:
        events = production.logged(agent)[::-1]
        joins = {name: at for at, kind, name, _ in events if kind == "member-join"}
        services = {name: at for at, _, name, rest in events if "is registered" in rest}
        if min(len(joins), len(services)) < len(cluster.agents):
            return None
        listed, served = max(listed, *joins.values()), max(served, *services.values())
        failed |= {name for _, kind, name, _ in events if kind == "member-failed"}
    return agents.seconds(listed), agents.seconds(served), len(failed)


def join_once(cluster: production.Cluster) -> dict[str, float]:
    pairs = len(cluster.agents) * (len(cluster.agents) - 1)
    before = spent(cluster.running)
    begin = cluster.join_at_once()

    def look() -> dict[str, float] | None:
        cluster.wait_until_quiet()
        packets, size, cpu = ((b - a) / pairs for a, b in zip(before, spent(cluster.running)))
        with processes.ahead_of_others():
            known = knew_all(cluster)
        if not known:
            return None
        return {"join": known[0] - begin, "join-services": known[1] - begin, "failures": known[2],
                "join-packets": packets, "join-bytes": size, "join-cpu": cpu * 1e6}
    return processes.wait_until("all to know all services", look)


def emit_joins(runs: Sequence[dict[str, float]], arguments: argparse.Namespace) -> None:
    for figure, unit in UNITS.items():
        command_line.emit_samples(figure, [run[figure] for run in runs], arguments, unit)
    emit("join-failures", "rollcall", "members", sum(run["failures"] for run in runs), arguments)


def join(arguments: argparse.Namespace) -> None:
    runs = []
    for _ in range(arguments.repetitions):
        with production.Cluster(arguments.binary, arguments.members) as cluster:
            cluster.start()
            runs.append(join_once(cluster))
            cluster.wait_for_view()
    emit_joins(runs, arguments)


def weigh(subject: str, running: Sequence[processes.Process],
          arguments: argparse.Namespace) -> None:
    """Means for traffic and CPU time, so that the voters count."""
    time.sleep(30)
    before = spent(running)
    time.sleep(IDLE_SECONDS)
    packets, size, cpu = ((b - a) / IDLE_SECONDS / len(running)
                          for a, b in zip(before, spent(running)))
    emit("rest-packets", subject, "packets/s", packets, arguments)
    emit("rest-bytes", subject, "B/s", size, arguments)
    emit("rest-cpu", subject, "% of a core", cpu * 100, arguments)
    memory = [process.memory()[0] / 1e6 for process in running]
    emit("rest-memory", subject, "MB", statistics.median(memory), arguments)
    emit("rest-memory-most", subject, "MB", max(memory), arguments)


def elections_after_pause(cluster: production.Cluster) -> int:
    """One is needed. More mean that an election overloads the voters."""
    status = functools.partial(cluster.agents[0].request, "GET", "/v1/status")
    name = processes.wait_until("a Raft leader", lambda: str(status()["agreement"]["leader"]))
    before = status()["agreement"]["term"]
    leader = next(agent for agent in cluster.agents if agent.name == name)
    leader.process.signal(signal.SIGSTOP)
    time.sleep(0.9)
    leader.process.signal(signal.SIGCONT)
    time.sleep(30)
    return int(status()["agreement"]["term"] - before)


def rest(arguments: argparse.Namespace) -> None:
    with production.Cluster(arguments.binary, arguments.members) as cluster:
        cluster.start()
        emit_joins([join_once(cluster)], arguments)
        weigh("rollcall", cluster.running, arguments)
        emit("rest-elections", "rollcall", "elections", elections_after_pause(cluster), arguments)
        emit("rest-failures", "rollcall", "members", cluster.count_failed(), arguments)
        cluster.wait_for_view()


def serf_rest(arguments: argparse.Namespace) -> None:
    with serf.Cluster(arguments.members) as cluster:
        cluster.start_joined()
        weigh("serf", cluster.processes, arguments)


if __name__ == "__main__":
    wire.isolate()
    command_line.run(__doc__, {"join": join, "rest": rest, "serf-rest": serf_rest,
                               "memberlist-join": functools.partial(memberlist.measure, "join")})
