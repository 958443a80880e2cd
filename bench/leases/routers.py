# SPDX-FileCopyrightText: The rollcall authors
# SPDX-License-Identifier: Apache-2.0
"""One shard moves, while many routers follow the map at the Raft leader.

http      each router reads …/shards/watch
library   each router is a Client with watch_shards()
slow      one router reads nothing of its stream until many shards have moved

The agent's CPU time counts until all routers have the map, less what it uses at rest. Its peak of
resident memory includes the start of the routers. Each kind has a new cluster.
"""
import argparse
import contextlib
import time

import agents
import remote
import use
from moving_shards import Shards
from option import Option
from results import emit

KINDS = ["http", "library", "slow"]
OPTIONS = [
    Option("kinds", KINDS, KINDS, "of routers"),
    Option("routers", 1000, 50, "how many follow the map"),
    Option("shards", 4096, 4096, "in the map"),
    Option("moves", 5, 2, "of one shard each"),
    Option("slow_moves", 60, 30, "that the slow router sleeps through, three a second"),
]
PROCESSES = 4
PATIENCE_SECONDS = 600


def deliver(programs: list[remote.Program], view: int, agent: agents.Agent,
            meter: use.Meter) -> tuple[float, float]:
    """The agent's CPU time, and the time, when the last router had this view."""
    while True:
        remote.call_all(programs, "receive", view, patience=PATIENCE_SECONDS)
        reading = meter.cpu(agent), meter.seconds()
        if all(remote.call_all(programs, "decode", view, patience=PATIENCE_SECONDS)):
            return reading


def many(kind: str, cluster: use.Cluster, shards: Shards, options: argparse.Namespace) -> None:
    agent, term = cluster.leader(), cluster.term()
    with contextlib.ExitStack() as stack:
        programs = [stack.enter_context(remote.python(
            "leases/router_client.py", options.binary, cluster.token, kind, agent.http_address))
            for _ in range(PROCESSES)]
        for first, program in enumerate(programs):
            program.send("add", len(range(first, options.routers, PROCESSES)))
        for program in programs:
            program.receive(PATIENCE_SECONDS)
        samples = []
        for _ in range(options.moves):
            rest = use.Meter([agent])
            time.sleep(2)
            at_rest, meter = rest.percent(agent) / 100, use.Meter([agent])
            cpu, seconds = deliver(programs, shards.move_one(), agent, meter)
            samples.append(cpu - at_rest * seconds)
        emit(f"routers-{kind}-cpu", "rollcall", "s", samples)
        emit(f"routers-{kind}-memory", "rollcall", "MB", [agent.process.peak_memory() / 1e6])
    emit(f"routers-{kind}-elections", "rollcall", "elections", [cluster.term() - term])


def slow(cluster: use.Cluster, shards: Shards, options: argparse.Namespace) -> None:
    agent = cluster.leader()
    with remote.python("leases/router_client.py", options.binary, cluster.token, "http",
                       agent.http_address) as router:
        router.call("add", 1)
        for _ in range(options.slow_moves):
            view = shards.move_one()
            time.sleep(1 / 3)
        deliver([router], view, agent, use.Meter([agent]))
        emit("routers-slow-moves", "rollcall", "moves", [options.slow_moves])
        emit("routers-slow-maps", "rollcall", "maps", [router.call("count_maps")])


def measure(options: argparse.Namespace) -> None:
    for kind in options.kinds:
        with use.Cluster(options.binary) as cluster:
            cluster.form()
            # Not at the routers' agent, whose connections may all be taken.
            shards = Shards(cluster.roles()[0][1], options.shards)
            if kind == "slow":
                slow(cluster, shards, options)
            else:
                many(kind, cluster, shards, options)
