#!/usr/bin/env python3
# SPDX-FileCopyrightText: The rollcall authors
# SPDX-License-Identifier: Apache-2.0
"""Measures what a key costs a cluster: one without a key and one with it, in turn, in one run.

figures.py [--binary build/release/rollcall] [--members N] [--repetitions N] FIGURE…

join       all but one start at once, until everybody lists everybody
crash      SIGKILL of one, until every other lists it as failed
idle       memory and idle processor time of an agent
joins      64 clients that join groups over HTTP as fast as they are answered, at three voters
rotate     `rollcall keys rotate`: a new key for all, and the old one forgotten
identities join, crash and idle, with a key alone and with identities
flood      a million datagrams with another key, in the open and repeated, at one of the members
"""
import argparse
import json
import pathlib
import socket
import statistics
import subprocess
import sys
import time
from collections.abc import Callable, Sequence

ROOT = pathlib.Path(__file__).resolve().parents[2]
sys.path[:0] = [str(ROOT / one) for one in ("bench/scale", "bench/agreement", "tests/support")]

# Imported only here, for the line above is what lets Python find them.
import agents  # noqa: E402
import command_line  # noqa: E402
from command_line import emit  # noqa: E402
import processes  # noqa: E402

SCRIPT = ROOT / "bench" / "agreement" / "requests.lua"
SETTLE_SECONDS = 3.0
IDLE_SECONDS = 30.0
FLOOD_DATAGRAMS = 1_000_000


def text_of(binary: pathlib.Path, *words: str) -> str:
    return subprocess.run([str(binary), *words], capture_output=True, text=True, check=True).stdout


def write_secret(path: pathlib.Path, text: str) -> str:
    path.touch(mode=0o600)
    path.write_text(text)
    return str(path)


class Cluster(agents.Cluster):
    """Each member has files of its own: none, a key, or a key and an identity."""

    def __init__(self, arguments: argparse.Namespace, kind: str, count: int) -> None:
        super().__init__(arguments.binary, count)
        binary = arguments.binary
        key = text_of(binary, "keygen")
        authority = write_secret(self.directory / "authority",
                                 text_of(binary, "identity", "authority"))
        for agent in self.agents:
            if kind != "open":
                agent.add_flags("--key-file",
                                write_secret(self.directory / f"{agent.name}.key", key))
            if kind == "identities":
                identity = text_of(binary, "identity", "create", agent.name, "--authority-file",
                                   authority)
                agent.add_flags("--identity-file",
                                write_secret(self.directory / f"{agent.name}.identity", identity))


Kinds = tuple[str, str]
OPEN_AND_SEALED = ("open", "sealed")


def compare(arguments: argparse.Namespace, figure: str, unit: str, count: int, kinds: Kinds,
            measure: Callable[[Cluster], Sequence[float]]) -> None:
    """The medians of two kinds of clusters, and their ratio."""
    medians = []
    for kind in kinds:
        with Cluster(arguments, kind, count) as cluster:
            samples = measure(cluster)
        medians.append(statistics.median(samples))
        emit(figure, kind, unit, medians[-1], arguments, largest=max(samples))
    emit(figure, f"{kinds[1]} / {kinds[0]}", "ratio", medians[1] / medians[0], arguments)


def join(arguments: argparse.Namespace, kinds: Kinds = OPEN_AND_SEALED) -> None:
    def measure(cluster: Cluster) -> Sequence[float]:
        first = cluster.agents[0]
        first.start("--is-introducer")
        processes.wait_until(f"{first.name} to answer", first.answers)
        begin = time.monotonic()
        for agent in cluster.agents[1:]:
            agent.start("--join", first.address)
        cluster.wait_all_alive()
        return [time.monotonic() - begin]
    compare(arguments, "join", "s", arguments.members, kinds, measure)


def crash(arguments: argparse.Namespace, kinds: Kinds = OPEN_AND_SEALED) -> None:
    def measure(cluster: Cluster) -> Sequence[float]:
        cluster.start_joined("--is-introducer")
        samples = []
        for repetition in range(arguments.repetitions):
            victim = cluster.agents[1 + repetition * 7 % (len(cluster.agents) - 1)]
            others = cluster.others(victim)
            time.sleep(SETTLE_SECONDS)
            indices = cluster.indices()
            begin = agents.now()
            victim.process.end()
            cluster.wait_listed(others, victim.name, "failed")
            samples.append(cluster.last_seen(others, indices, ["member-failed"], victim.name,
                                             begin))
            victim.start("--join", cluster.agents[0].address)
            processes.wait_until(f"{victim.name} to answer", victim.answers)
            cluster.wait_all_alive()
        return samples
    compare(arguments, "crash", "s", arguments.members, kinds, measure)


def idle(arguments: argparse.Namespace, kinds: Kinds = OPEN_AND_SEALED) -> None:
    memory: list[float] = []

    def measure(cluster: Cluster) -> Sequence[float]:
        cluster.start_joined("--is-introducer")
        running = [agent.process for agent in cluster.agents]
        time.sleep(10 * SETTLE_SECONDS)  # what the joining caused has ebbed away
        before = [process.cpu_seconds() for process in running]
        time.sleep(IDLE_SECONDS)
        memory.append(statistics.median(process.memory()[0] for process in running) / 1e6)
        return [(process.cpu_seconds() - at) / IDLE_SECONDS * 100
                for process, at in zip(running, before)]
    compare(arguments, "idle", "% of a core", arguments.members, kinds, measure)
    for subject, megabytes in zip(kinds, memory):
        emit("anonymous", subject, "MB", megabytes, arguments)


def joins(arguments: argparse.Namespace) -> None:
    def measure(cluster: Cluster) -> Sequence[float]:
        cluster.start_joined("--is-introducer")
        first = cluster.agents[0]

        def leader() -> agents.Agent | None:
            roles = [agent.request("GET", "/v1/status")["agreement"] for agent in cluster.agents]
            if len(roles[0]["voters"]) < 3:
                return None
            return next((agent for agent, now in zip(cluster.agents, roles)
                         if now["role"] == "leader"), None)
        found = processes.wait_until("three voters", leader) or first
        samples = []
        for repetition in range(arguments.repetitions + 1):
            done = subprocess.run(
                ["wrk", "--threads", "1", "--connections", "64", "--duration", "3s", "--timeout",
                 "10s", "--script", str(SCRIPT), f"http://127.0.0.1:{found.http_port}", "--",
                 "rollcall", f"r{repetition}"], capture_output=True, text=True, check=True)
            result = json.loads(done.stdout.split("RESULT ")[1].splitlines()[0])
            samples.append(result["requests"] / result["seconds"])
        return samples[1:]  # the first was to warm up
    compare(arguments, "joins-64", "/s", 3, OPEN_AND_SEALED, measure)


def rotate(arguments: argparse.Namespace) -> None:
    with Cluster(arguments, "sealed", arguments.members) as cluster:
        cluster.start_joined("--is-introducer")
        time.sleep(SETTLE_SECONDS)
        indices = cluster.indices()
        samples = []
        for repetition in range(arguments.repetitions):
            asked = cluster.agents[repetition * 7 % len(cluster.agents)]
            begin = time.monotonic()
            subprocess.run([str(arguments.binary), "keys", "rotate", "--http",
                            f"127.0.0.1:{asked.http_port}"], check=True, stdout=subprocess.DEVNULL)
            samples.append(time.monotonic() - begin)
        time.sleep(SETTLE_SECONDS)
        wrong = cluster.accusations(indices)
        suspected = cluster.accusations(indices, types=("member-suspect",))
    emit("rotate", "rollcall", "s", statistics.median(samples), arguments, largest=max(samples),
         failures=len(wrong), suspicions=len(suspected))


def flood(arguments: argparse.Namespace) -> None:
    with Cluster(arguments, "sealed", 3) as cluster:
        cluster.start_joined("--is-introducer")
        time.sleep(SETTLE_SECONDS)
        target = cluster.agents[1]
        indices = cluster.indices()
        memory = target.process.memory()[0]
        status = target.request("GET", "/v1/status")
        # A sealed datagram of another cluster's: the envelope, and what nobody here can open.
        foreign = b"RC\x01\x01" + bytes(25) + b"\x5a" * 100
        in_the_open = b"RC\x01\x00" + bytes(25) + b"\x5a" * 100
        sender = socket.socket(socket.AF_INET, socket.SOCK_DGRAM)
        sender.connect((agents.LOOPBACK, target.port))
        begin = time.monotonic()
        for _ in range(FLOOD_DATAGRAMS // 2):
            sender.send(foreign)
            sender.send(in_the_open)
        seconds = time.monotonic() - begin
        after = target.request("GET", "/v1/status")
        refused = after["datagrams_foreign"] - status["datagrams_foreign"]
        emit("flood", "rollcall", "datagrams refused", refused, arguments, seconds=seconds,
             grown_mb=(target.process.memory()[0] - memory) / 1e6,
             accusations=len(cluster.accusations(indices,
                                                 types=("member-suspect", "member-failed"))))


def identities(arguments: argparse.Namespace) -> None:
    for figure in (join, crash, idle):
        figure(arguments, ("sealed", "identities"))


FIGURES: dict[str, command_line.Figure] = {
    "join": join, "crash": crash, "idle": idle, "joins": joins, "rotate": rotate,
    "identities": identities, "flood": flood}


if __name__ == "__main__":
    command_line.run(__doc__, FIGURES)
