# SPDX-FileCopyrightText: The rollcall authors
# SPDX-License-Identifier: Apache-2.0
"""From the end of a holder until its successor prints its first line."""
import math
import random
import signal
import sys
import time
from collections.abc import Callable

import etcd
import zookeeper
from cable import unplugged
from results import emit
from rig import BUILD, PATIENCE, PROGRAM, ROOT, Program, Rig, eventually

JOB = ["sh", "-c", "echo token 1; exec sleep 600"]
KAZOO = """
import sys, kazoo.client
client = kazoo.client.KazooClient(sys.argv[1])
client.start(60)
client.Election("/scheduler").run(lambda: (print("token 1", flush=True), sys.stdin.read()))
"""


def succession(holder: Program, successor: Program) -> float:
    assert "token " not in successor.said()
    begin = time.monotonic()
    holder.kill()
    while "token " not in successor.said():
        assert time.monotonic() - begin < PATIENCE, successor.said()
        time.sleep(0.0002)
    return time.monotonic() - begin


def report(name: str, samples: list[float]) -> float:
    return emit("handover", name, "s", samples,
                p99=sorted(samples)[math.ceil(len(samples) * 0.99) - 1])


def chain(name: str, start: Callable[[int], Program], rounds: int, settle: float) -> float:
    """Each successor is the next victim. It has waited for one to four times `settle`."""
    holder, samples = start(0), []
    holder.token()
    for number in range(1, rounds + 1):
        successor = start(number)
        time.sleep(settle * random.uniform(1, 4))
        samples.append(succession(holder, successor))
        holder.end()
        holder = successor
    holder.terminate()
    return report(name, samples)


def of_rollcall(name: str, words: Callable[[str], list[object]]) -> float:
    with Rig() as rig:
        machines = rig.cluster(3)

        def start(number: int) -> Program:
            program = machines[number % 3].run(*words(f"scheduler-7c9d8f6b5d-{number}"))
            eventually(lambda: len(machines[0].ids("scheduler")) > min(number, 1), program.said)
            return program

        return chain(name, start, 100, 0.03)


def of_etcd() -> float:
    with Rig() as rig, etcd.Cluster() as peer:
        return chain("etcdctl lock", lambda number: rig.run(
            "etcdctl", f"--endpoints=127.0.0.1:{peer.client_ports[number % 3]}", "lock",
            "scheduler", "--", *JOB), 3, 1)


def of_zookeeper() -> float:
    with Rig() as rig:
        for words in zookeeper.configure(rig.directory):
            rig.run(*words)
        return chain("ZooKeeper", lambda number: rig.run(
            sys.executable, "-c", KAZOO, zookeeper.ADDRESSES[number % 3]), 3, 1)


def after_kill() -> None:
    of_rollcall("group lead",
                lambda name: [PROGRAM, "group", "lead", "scheduler", name, "--", *JOB])
    of_rollcall("C++", lambda name: [BUILD / "rollcall_example_standby", name])
    of_rollcall("Python", lambda _: [sys.executable, ROOT / "examples/python/leader.py"])
    of_etcd()
    of_zookeeper()


def after_power_loss() -> None:
    with Rig() as rig:
        machines = rig.cluster(3)
        for option, rounds in ("--ends-with-member", 15), ("", 3):
            flags, samples = option.split(), []
            for number in range(rounds):
                lost, other = machines[number % 3], machines[(number + 1) % 3]
                lead = [PROGRAM, "group", "lead", *flags, f"scheduler-{rounds}-{number}"]
                holder = lost.run(*lead, lost.name, "--", *JOB)
                holder.token()
                successor = other.run(*lead, other.name, "--", *JOB)
                time.sleep(random.uniform(5, 7.5))
                with unplugged(lost):
                    lost.stop(signal.SIGKILL)
                    samples.append(succession(holder, successor))
                successor.end()
                lost.start()
                lost.client()
            report(" ".join(["power loss", *flags]), samples)
