# SPDX-FileCopyrightText: The rollcall authors
# SPDX-License-Identifier: Apache-2.0
"""From SIGKILL of a leader's container until its successor prints its first line.

Three containers stand for one group, each at its own agent, and a new one replaces each victim.
They run as another user than the agents, and get only ROLLCALL_HTTP and ROLLCALL_TOKEN. The setups:

    host network   the agent is on the host, whose network the container shares
    socket         the container has its own network, and mounts the directory of --http-socket
    sidecar        the agent has a container too, and the two share only a network namespace

One network namespace serves all three hosts or pods, each with a loopback address of its own.
"""
import collections
import itertools
import os
import pathlib
import random
import sys
import time
from collections.abc import Callable

from handover import JOB, succession
from results import emit
from rig import PATIENCE, Machine, Rig, eventually
from runc import LEADER, ROLLCALL, Container

HOLDERS: dict[str, Callable[[str], list[str]]] = {
    "Python": lambda _: [sys.executable, LEADER],
    "group lead": lambda name: [ROLLCALL, "group", "lead", "scheduler", name, "--", *JOB],
    # The second command keeps the shell from replacing itself with the first.
    "shell": lambda _: ["sh", "-c", f"{sys.executable} {LEADER}; exit"]}
SETUPS = ["host network", "socket", "sidecar"]
ROWS = [*((holder, setup) for holder in ("Python", "group lead") for setup in SETUPS),
        ("shell", "sidecar")]
# A row whose successors wait for leases to expire ends early, with fewer samples.
WAITED_SECONDS_MAX = 15


def socket_of(machine: Machine) -> pathlib.Path:
    return machine.rig.directory / machine.host / "http.sock"


def restart_agent(machine: Machine, setup: str) -> None:
    machine.stop()
    flags = ["--config", machine.directory / "rollcall.yaml"]
    volumes = [machine.directory]
    if setup != "sidecar":
        socket_of(machine).parent.mkdir()
        flags += ["--http-socket", socket_of(machine)]
        volumes.append(socket_of(machine).parent)
    if setup.startswith("sidecar"):
        machine.agent = Container(machine.rig, [ROLLCALL, "agent", *flags], {}, volumes=volumes,
                                  user=os.getuid())
    else:
        machine.agent = machine.rig.agent(*flags)
    machine.client()
    eventually(lambda: len(machine.ask("GET", "/v1/status")[1]["agreement"]["voters"]) == 3)


def start_holder(machine: Machine, setup: str, words: list[str]) -> Container:
    variables = {"ROLLCALL_HTTP": machine.http, "ROLLCALL_TOKEN": machine.token}
    if setup != "socket":
        return Container(machine.rig, words, variables)
    variables["ROLLCALL_HTTP"] = f"unix:{socket_of(machine)}"
    return Container(machine.rig, words, variables, volumes=[socket_of(machine).parent],
                     has_own_network=True)


def handovers(machines: list[Machine], holder: str, setup: str, kills: int) -> list[float]:
    queue: collections.deque[Container] = collections.deque()
    samples: list[float] = []
    for number, machine in enumerate(itertools.cycle(machines)):
        queue.append(start_holder(machine, setup, HOLDERS[holder](f"scheduler-7c9d8f-{number}")))
        eventually(lambda: len(machine.ids("scheduler")) == len(queue), queue[-1].said)
        if len(queue) < len(machines):
            continue
        leader = queue.popleft()
        leader.token()
        time.sleep(random.uniform(0.2, 0.6))
        samples.append(succession(leader, queue[0]))
        leader.wait(PATIENCE)
        assert "token " not in queue[1].said(), "both standbys lead"
        if len(samples) == kills or sum(samples) > WAITED_SECONDS_MAX:
            break
    return samples


def measure(is_quick: bool) -> None:
    for holder, setup in ROWS:
        with Rig() as rig:
            machines = rig.cluster(3)
            if setup != "host network":
                for machine in machines:
                    restart_agent(machine, setup)
            emit("container", f"{holder}, {setup}", "s",
                 handovers(machines, holder, setup, 2 if is_quick else 15))
