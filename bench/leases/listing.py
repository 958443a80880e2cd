# SPDX-FileCopyrightText: The rollcall authors
# SPDX-License-Identifier: Apache-2.0
"""How long an operator waits for a filtered list, while many locks are held.

Each team has 100 locks. One host has taken 100 of them all, and the Raft leader's host the rest.
etcd has a key for each lock, with the host as its value. It cannot filter by that or by a part of a
name, so those questions read all keys.
"""
import argparse
import base64
import contextlib
import http.client
import json
import time
from collections.abc import Callable

import etcd
import use
from option import Option
from processes import GaveUp
from results import emit

OPTIONS = [
    Option("locks", 100_000, 10_000, "that are held", least=200),
    Option("rounds", 21, 5, "of each question"),
]
FEW = 100
TEAM = "team-0001/"


def lock_name(number: int) -> str:
    return f"team-{number // FEW:04}/customers/{number:08}"


def timed(ask: Callable[[], int], expected: int, rounds: int) -> list[float]:
    """Milliseconds. `ask` returns how many locks it has found."""
    samples = []
    for _ in range(rounds):
        began = time.perf_counter()
        found = ask()
        samples.append((time.perf_counter() - began) * 1000)
        if found != expected:
            raise GaveUp(f"found {found} locks instead of {expected}")
    return samples


def measure_rollcall(options: argparse.Namespace) -> None:
    with use.Cluster(options.binary) as cluster:
        cluster.form()
        leader, host, asked = cluster.roles()[0]
        step = options.locks // FEW
        on_host = range(0, step * FEW, step)
        for agent, numbers in (host, list(on_host)), (leader, [
                number for number in range(options.locks) if number not in on_host]):
            for first in range(0, len(numbers), 250):
                agent.request("POST", "/v1/leases", {"calls": [
                    {"action": "join", "group": lock_name(number), "id": f"worker-{number % 64}",
                     "member": {"ttl": "24h", "meta": {"auto": "off"}}}
                    for number in numbers[first:first + 250]]})
        asked.request("GET", "/v1/groups?consistency=linearizable&limit=1")
        questions = {"prefix": f"prefix={TEAM}", "agent": f"agent={host.name}",
                     "busy-agent": f"agent={leader.name}&limit={FEW}",
                     "search": f"search={TEAM[2:]}&order=problems&limit={FEW}"}
        for name, query in questions.items():
            def ask(path: str = f"/v1/groups?{query}") -> int:
                return len(asked.request("GET", path)["groups"])

            emit(f"listing-{name}", "rollcall", "ms", timed(ask, FEW, options.rounds))


def measure_etcd(options: argparse.Namespace) -> None:
    def coded(text: str) -> str:
        return base64.b64encode(text.encode()).decode()

    with etcd.Cluster() as cluster, contextlib.closing(
            http.client.HTTPConnection(etcd.LOOPBACK, cluster.leader_port(), timeout=60)) as server:
        def post(path: str, body: object) -> bytes:
            server.request("POST", f"/v3/kv/{path}", json.dumps(body))
            return server.getresponse().read()

        def read(prefix: str) -> int:
            return post("range", {"key": coded(prefix), "range_end": coded(prefix + "~"),
                                  "serializable": True}).count(b'"key"')

        for first in range(0, options.locks, 125):
            post("txn", {"success": [
                {"requestPut": {"key": coded(lock_name(number)), "value": coded("db1")}}
                for number in range(first, min(first + 125, options.locks))]})
        emit("listing-prefix", "etcd", "ms", timed(lambda: read(TEAM), FEW, options.rounds))
        emit("listing-all", "etcd", "ms", timed(lambda: read("team-"), options.locks, 5))


def measure(options: argparse.Namespace) -> None:
    measure_rollcall(options)
    measure_etcd(options)
