# SPDX-FileCopyrightText: The rollcall authors
# SPDX-License-Identifier: Apache-2.0
"""One cell of the table: starts a cluster and its programs, breaks one host, and leaves it so."""
import functools
import itertools
import pathlib
import signal
import sys
import time
import traceback

import clients
import engines
import healing
import lasting_faults
import loops
import progress
import workload
from history import Control, Error, Held, History, LastingFault, PythonView
from host import HTTP, HTTP_PORT, Daemon, Host, daemons_of, prepare, stop
from network import Network
from rig import PROGRAM

ADDRESSES = {f"db{number}": f"10.0.0.{number}" for number in range(1, 5)}
LEADER = "db1"
VICTIMS = {"leader": LEADER, "voter": "db2", "member": "db4"}
# Each host has a program, which is named after it. Three more share a machine without an agent.
# The newcomer starts during the fault, so it has no connection and has never reached an agent.
REMOTE, NEWCOMER, REMOTE_ADDRESS = "remote", "newcomer", "10.0.0.100"
PROGRAMS = [*ADDRESSES, REMOTE]
NAMES = ["/".join(cell) for cell in itertools.product(engines.ALL, lasting_faults.ALL, VICTIMS)]
WRITE_PAUSE_SECONDS = 0.3
# The default of the libraries.
WRITE_TIMEOUT_SECONDS = 5
POLL_SECONDS = 1


def worker_command(name: str, victim: str, history: History) -> list[str]:
    """A program knows all agents: that of its own host, then the victim's, then the rest."""
    others = sorted((host for host in ADDRESSES if host != name), key=lambda host: host != victim)
    agents = [HTTP] * (name in ADDRESSES) + [f"{ADDRESSES[host]}:{HTTP_PORT}" for host in others]
    # The remote program stands by for the victim's, whose work then goes to the hardest place.
    order = sorted(PROGRAMS, key=lambda program: (program == REMOTE, program == victim))
    colleague = order[order.index(name) - 1] if name in order else workload.RESTLESS
    return [sys.executable, str(pathlib.Path(__file__).with_name("worker.py")), str(history.path),
            name, ",".join(agents), colleague]


class Cell:
    """Runs in namespaces whose end removes its processes, networks, mounts and loop devices."""

    def __init__(self, place: pathlib.Path, name: str, history: History) -> None:
        self._name, self._history = name, history
        engine, fault, role = name.split("/")
        self._fault, victim = lasting_faults.ALL[fault], VICTIMS[role]
        flags = ["--key-file", str(prepare(place)),
                 "--join", ",".join(list(ADDRESSES.values())[:healing.VOTERS])]
        hosts = {host: Host(place / host, address, PROGRAM, flags,
                            worker_command(host, victim, history), history)
                 for host, address in ADDRESSES.items()}
        self._hosts, self._leader = list(hosts.values()), hosts[LEADER]
        self._scene = lasting_faults.Scene(
            engines.ALL[engine](self._hosts), hosts[victim],
            [host for host in self._hosts if host.name != victim], Network(REMOTE, REMOTE_ADDRESS))
        self._remote, self._newcomer, self._router = (
            Daemon(f"{one}-holder", worker_command(one, victim, history), self._scene.remote,
                   history) for one in (REMOTE, NEWCOMER, workload.ROUTER))
        # Either end of a cut link may be the one that is left out of the healthy majority.
        self._healthy = self._scene.others[1:] if fault == "cut-link" else self._scene.others
        self._writers = loops.Loops(history)
        self._values = itertools.count()

    def run(self, seconds: float) -> None:
        try:
            self._start()
            self._break(seconds)
        except Exception:
            self._history.add(Error(traceback.format_exc()))
        remote = [one for one in (self._remote, self._newcomer, self._router) if one.has_started]
        stop(remote + daemons_of(self._hosts), signal.SIGKILL)
        loops.stop([self._writers])

    def _start(self) -> None:
        scene = self._scene
        self._history.note(f"{self._name}: starting the cluster")
        scene.engine.start()
        healing.wait_out(lambda: healing.unready(self._hosts))
        healing.wait_out(lambda: scene.engine.assign_roles(self._leader, scene.victim))
        self._history.note("starting the programs")
        for program in [host.holder for host in self._hosts] + [self._remote, self._router]:
            program.start()
        for host in self._healthy:
            self._writers.start(functools.partial(self._write, host), WRITE_PAUSE_SECONDS)
        healing.wait_out(self._not_in_place)

    def _write(self, host: Host) -> None:
        clients.write(host, host.name, str(next(self._values)), WRITE_TIMEOUT_SECONDS)

    def _not_in_place(self) -> healing.Problems:
        """Every program must be at work, every role taken, and the probe must see no fault."""
        recent = time.monotonic() - POLL_SECONDS
        held = {(workload.program_of(one.holder), one.group) for one in self._history.of(Held)
                if one.time > recent}
        watching = {one.host for one in self._history.of(PythonView) if one.time > recent}
        for work in set(workload.all_work(PROGRAMS)) - {work for _, work in held}:
            yield f"nobody works on {work}"
        groups = {(program, workload.group_of(work)) for program, work in held}
        for program in PROGRAMS:
            for group in (workload.post_of(program), workload.SHARDS):
                if (program, group) not in groups:
                    yield f"{program} does not work on {group}"
        for program in {*PROGRAMS, workload.ROUTER} - watching:
            yield f"{program} sees no changes"
        if self._fault.is_in_effect(self._scene):
            yield "the probe sees the fault before it has begun"
        yield from self._scene.engine.assign_roles(self._leader, self._scene.victim)

    def _break(self, seconds: float) -> None:
        victim = self._scene.victim
        self._history.note(f"breaking {victim}")
        start = time.monotonic()
        with self._fault.strike(self._scene):
            end = time.monotonic() + seconds
            self._newcomer.start()
            started = [*PROGRAMS, NEWCOMER]
            programs = [one for one in started if self._fault.spares_program or one != victim.name]
            engine = self._scene.engine
            fault = LastingFault(self._name, start, end, end, programs,
                                 [host.name for host in self._healthy],
                                 workload.all_work(started), engine.write_seconds_max,
                                 engine.idle_seconds_max, [workload.ROUTER])
            self._probe("the fault has begun")
            self._observe(fault)
            self._probe("the fault has lasted")
            self._history.add(fault)
            for host in self._healthy:
                self._history.note(f"{host}: {host.agreement()}")
            self._history.note("repairing")

    def _observe(self, fault: LastingFault) -> None:
        """Goes on after the end, until each wait that had begun is over or longer than allowed."""
        time.sleep(max(0, fault.end - time.monotonic()))
        while fault.stop <= fault.end + fault.idle_seconds_max:
            time.sleep(POLL_SECONDS)
            fault.stop = time.monotonic()
            if progress.is_decided(self._history, fault):
                return

    def _probe(self, claim: str) -> None:
        self._history.add(Control(time.monotonic(), claim, self._fault.is_in_effect(self._scene)))
