# SPDX-FileCopyrightText: The rollcall authors
# SPDX-License-Identifier: Apache-2.0
"""Python's `with client.lead(name)` beside kazoo's Lock, each on three servers.

Every server has one client process (contender.py). The systems take turns, round by round, and a
lone contender visits each server equally often. A round ends when its last waiter has had the lock.
The run fails if two bodies overlap, if tokens do not rise, or if a held lock is lost.
"""
import collections
import dataclasses
import itertools
import json
import os
import pathlib
import sys
import time
from collections.abc import Sequence
from typing import Any

import zookeeper
from processes import Process
from results import emit
from rig import Program, Rig, eventually

CONTENDER = [sys.executable, "-B", pathlib.Path(__file__).with_name("contender.py")]
THREADS = 16
HOLD_SECONDS = 15  # leases and sessions last for 10 s
HOLD_BATCH = 500


@dataclasses.dataclass
class Subject:
    name: str
    servers: list[Process]
    clients: list[Program]


def call(clients: list[Program], method: str, *arguments: object) -> list[Any]:
    """Calls a method of Contender in all these processes at once."""
    paths = {client: client.log.with_suffix(".json") for client in clients}
    for client, path in paths.items():
        path.unlink(missing_ok=True)
        assert client.stdin
        client.stdin.write(json.dumps([str(path), method, *arguments]).encode() + b"\n")
        client.stdin.flush()
    for client, path in paths.items():
        eventually(lambda: path.exists() or client.poll() is not None, client.said)
        assert client.poll() is None, client.said()
    return [json.loads(path.read_text()) for path in paths.values()]


def cpu_ms(programs: Sequence[Process]) -> float:
    """User and system time, including that of threads that have ended."""
    stats = (pathlib.Path(f"/proc/{program.pid}/stat").read_text() for program in programs)
    ticks = sum(int(field) for stat in stats for field in stat.rpartition(")")[2].split()[11:13])
    return 1000 * ticks / os.sysconf("SC_CLK_TCK")


def contend(subject: Subject, clients: list[Program], threads: int, seconds: float,
            body_seconds: float = 0) -> dict[str, float]:
    client_cpu, server_cpu, begin = cpu_ms(clients), cpu_ms(subject.servers), time.monotonic()
    answers = call(clients, "contend", "invoice-numbers", threads, begin + seconds, body_seconds)
    turns = sorted(itertools.chain(*answers))
    for (token, _, end), (next_token, next_begin, _) in itertools.pairwise(turns):
        assert token < next_token and end <= next_begin, (
            f"{subject.name}: token {next_token} began before token {token} ended")
    return {"rate": len(turns) / (turns[-1][2] - begin),
            "client-cpu": (cpu_ms(clients) - client_cpu) / len(turns),
            "server-cpu": (cpu_ms(subject.servers) - server_cpu) / len(turns)}


def acquisitions(subjects: list[Subject], rounds: int, seconds: float) -> None:
    samples = collections.defaultdict(list)
    for number in range(rounds):
        for subject in subjects[::-1] if number % 2 else subjects:
            for clients, threads in ([subject.clients[number % 3]], 1), (subject.clients, THREADS):
                for figure, value in contend(subject, clients, threads, seconds).items():
                    samples[f"locks-{len(clients) * threads}-{figure}", subject.name].append(value)
    for (figure, name), values in sorted(samples.items()):
        emit(figure, name, "ms" if figure.endswith("cpu") else "1/s", values)


def holding(subject: Subject, holder: Program, count: int) -> None:
    """The holder is a new client of the first server, and is ended afterwards."""
    observer = subject.clients[1]
    names = [f"customer-{number:06}" for number in range(count)]
    for first in range(0, count, HOLD_BATCH):
        call([holder], "hold", names[first:first + HOLD_BATCH], THREADS)
    time.sleep(0.2)  # a joined thread may still be listed
    threads = descriptors = 0
    end = time.monotonic() + HOLD_SECONDS
    while time.monotonic() < end:
        threads = max(threads, len(os.listdir(f"/proc/{holder.pid}/task")))
        descriptors = max(descriptors, len(os.listdir(f"/proc/{holder.pid}/fd")))
        time.sleep(0.05)
    [taken], [held] = call([observer], "count_taken", names), call([holder], "count_held")
    assert taken == held == count, (
        f"{subject.name}: of {count} locks, the client holds {held}, and a server lists {taken}")
    holder.end()
    for figure, value in ("locks", held), ("threads", threads), ("descriptors", descriptors):
        emit(f"held-{figure}", subject.name, "", [value])


def measure(is_quick: bool) -> None:
    with Rig() as rig:
        machines = rig.cluster(3)
        ours, with_ids = (Subject(kind, [machine.agent for machine in machines],
                                  [machine.run(*CONTENDER, kind) for machine in machines])
                          for kind in ("rollcall", "ids"))
        kazoo = Subject("kazoo", [rig.run(*words) for words in zookeeper.configure(rig.directory)],
                        [rig.run(*CONTENDER, "kazoo", address) for address in zookeeper.ADDRESSES])
        subjects = [ours, kazoo, with_ids]
        for subject in subjects:
            for client in subject.clients:
                client.says(r"(?m)^ready$")
            # Not timed: an overlap would hardly show in the empty bodies of the other rounds.
            contend(subject, subject.clients, THREADS, 1, body_seconds=0.005)
        count = 200 if is_quick else 5000
        # ZooKeeper's turn comes first, because it adds to the warm-up.
        holding(kazoo, rig.run(*CONTENDER, "kazoo", zookeeper.ADDRESSES[0]), count)
        if is_quick:
            acquisitions(subjects, rounds=1, seconds=1)
        else:
            for threads in 1, THREADS, 1:  # warms the JVMs up
                contend(kazoo, kazoo.clients, threads, 20)
            acquisitions(subjects, rounds=6, seconds=2)
        holding(ours, machines[0].run(*CONTENDER, "rollcall"), count)
