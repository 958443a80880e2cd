#!/usr/bin/env python3
# SPDX-FileCopyrightText: The rollcall authors
# SPDX-License-Identifier: Apache-2.0
"""Measures services that end with their process; prints one JSON line a figure.

serving.py [--binary build/release/rollcall] [--members N] [--repetitions N] FIGURE…

The library is librollcall.so.1 beside the program, or ROLLCALL_LIBRARY.

killed   SIGKILL of a Python server, until its service has left the lookups of all agents
offered  a port that opens 100 ms after its registration, until all agents offer the service
"""
import argparse
import os
import pathlib
import signal
import sys
import time
from collections.abc import Iterator

ROOT = pathlib.Path(__file__).resolve().parents[2]
sys.path[:0] = [str(ROOT / "bench/scale"), str(ROOT / "tests/support")]

# Imported only here, for the line above is what lets Python find them.
import agents  # noqa: E402
import command_line  # noqa: E402
import processes  # noqa: E402

REST_SECONDS = 10.0
QUIET_SECONDS = 1.0
SERVER = """
import socket, sys, time, rollcall
server = socket.socket()
server.bind(("127.0.0.1", 0))
with rollcall.Client(sys.argv[1]) as cluster, cluster.serving("web", server.getsockname()[1]):
    time.sleep(0.1)
    print(time.time(), flush=True)
    server.listen()
    time.sleep(3600)
"""


def found(agent: agents.Agent) -> int:
    return int(agent.request("GET", "/v1/services/web")["count"])


def last_change(cluster: agents.Cluster, indices: dict[str, int], count: int) -> float:
    """When the last agent came to have this many instances. Its events say so afterwards."""
    time.sleep(QUIET_SECONDS)
    for agent in cluster.agents:
        processes.wait_until(f"{agent.name} to find {count}",
                             lambda: found(agent) == count)
    return max(agents.seconds(event["time"]) for agent in cluster.agents
               for event in agent.kept_events(indices[agent.name])
               if any(one["service"] == "web" for one in event.get("services", [])))


def lives(arguments: argparse.Namespace) -> Iterator[tuple[float, float]]:
    """For each server, the seconds until it was offered, and until it was gone."""
    os.environ.setdefault("ROLLCALL_LIBRARY", str(arguments.binary.with_name("librollcall.so.1")))
    os.environ["PYTHONPATH"] = str(ROOT / "python")
    with agents.Cluster(arguments.binary, arguments.members) as cluster:
        cluster.start_joined("--is-introducer")
        time.sleep(REST_SECONDS)
        for number in range(arguments.repetitions):
            owner = cluster.agents[(number + 1) % arguments.members]
            indices = cluster.indices()
            server = processes.Process([sys.executable, "-B", "-c", SERVER, owner.http_address],
                                       cluster.directory / f"server-{number}.log")
            try:
                opened = float(processes.wait_until("the port to open", server.log.read_text))
                start = last_change(cluster, indices, 1) - opened
                indices = cluster.indices()
                begin = agents.now()
                server.signal(signal.SIGKILL)
                yield start, last_change(cluster, indices, 0) - begin
            finally:
                server.end()


def killed(arguments: argparse.Namespace) -> None:
    command_line.emit_samples("served-killed", [end for _, end in lives(arguments)], arguments)


def offered(arguments: argparse.Namespace) -> None:
    starts = [start for start, _ in lives(arguments)]
    command_line.emit_samples("served-offered", starts, arguments)


if __name__ == "__main__":
    command_line.run(__doc__, {"killed": killed, "offered": offered})
