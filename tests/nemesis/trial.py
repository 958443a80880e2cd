# SPDX-FileCopyrightText: The rollcall authors
# SPDX-License-Identifier: Apache-2.0
"""The main loop: founds a cluster, then strikes it and lets it heal, round after round."""
import contextlib
import logging
import pathlib
import random
import signal
import sys
import time
import traceback

import checks
import healing
import loops
import schedule
from clients import Clients, create_registers
from history import Error, Healing, History
from host import HTTP, Host, daemons_of, prepare, stop
from machines import run
from rig import PATIENCE, PROGRAM

ADDRESSES = [f"10.0.0.{number + 1}" for number in range(schedule.HOSTS)]
# As `snapshot_entries` in src/protocol/consensus/raft/config.hpp.
SNAPSHOT_ENTRIES = 16_384
CALLS_PER_BATCH = 256


def program_for(transport: str) -> str:
    """A tarball's rollcall is static and has no QUIC, so its users run rollcall-quic for that."""
    with_quic = pathlib.Path(PROGRAM).with_name("rollcall-quic")
    return str(with_quic) if transport == "quic" and with_quic.exists() else PROGRAM


class Trial:
    """Runs in namespaces whose end removes its processes, networks, mounts and loop devices."""

    def __init__(self, place: pathlib.Path, seed: int, history: History) -> None:
        self._history, self._draw = history, random.Random(seed)
        logging.basicConfig(filename=history.path.with_name("watches.log"))
        key = prepare(place)
        transport = self._draw.choice(["auto", "auto", "udp", "tcp", "quic"])
        flags = ["--transport", transport, "--voter-replace-after", self._draw.choice(["3s", "8s"])]
        self._note(f"seed {seed}: {' '.join(flags)}")
        flags += ["--key-file", str(key), "--join", ",".join(ADDRESSES[:healing.VOTERS])]
        program = program_for(transport)
        holder = [sys.executable, str(pathlib.Path(__file__).with_name("holder.py")), HTTP,
                  str(history.path)]
        self._hosts = [Host(place / f"db{number}", address, program, flags,
                            [*holder, f"db{number}"], history)
                       for number, address in enumerate(ADDRESSES, 1)]
        for host in self._hosts:
            host.agent.words += ["--http-socket", str(host.socket)]
        self._clients: list[Clients] = []

    def run(self, seconds: float) -> None:
        try:
            self._bootstrap()
            self._fill_log()
            self._heal()
            deadline = time.monotonic() + seconds
            for number, plan in enumerate(schedule.rounds(self._draw), 1):
                self._register_services(version=number)
                self._strike(plan)
                self._heal()
                if time.monotonic() > deadline:
                    break
            healed = time.monotonic()
            healing.wait_out(lambda: self._idle_locks(since=healed))
            # The last reads and the watches must cover every write.
            loops.stop([clients.requests for clients in self._clients])
            self._await_answers()
        except healing.NotHealed as problem:
            self._history.add(Healing(time.monotonic(), str(problem)))
            for host in self._hosts:
                self._note(f"{host}: {host.agreement()}")
        except Exception:
            self._history.add(Error(traceback.format_exc()))
        stop(daemons_of(self._hosts), signal.SIGKILL)
        loops.stop([clients.requests for clients in self._clients])
        loops.stop([clients.watches for clients in self._clients])

    def _bootstrap(self) -> None:
        for host in self._hosts:
            host.agent.start()
            host.holder.start()
        healing.wait_out(lambda: healing.missing_members(self._hosts))
        with self._hosts[0].network.entered():
            run(PROGRAM, "bootstrap", "--http", HTTP, "--timeout", "1m")
        healing.wait_out(lambda: healing.incomplete(self._hosts))
        first_view = create_registers(self._hosts[0])
        self._clients = [Clients(host, first_view) for host in self._hosts]
        self._await_answers()

    def _fill_log(self) -> None:
        """Causes a snapshot, so that restarted voters have an old state that they could serve."""
        self._note("filling the Raft log")
        host = self._hosts[0]
        calls = [{"action": "join", "group": "filler", "id": "same", "member": {}}]
        deadline = time.monotonic() + 2 * PATIENCE
        while host.agreement().get("applied", 0) < SNAPSHOT_ENTRIES + CALLS_PER_BATCH:
            answer = host.ask("POST", "/v1/leases", {"calls": calls * CALLS_PER_BATCH})
            assert time.monotonic() < deadline, f"could not fill the Raft log: {answer}"

    def _register_services(self, version: int) -> None:
        """Nothing registers again before the healing, because that would hide a loss."""
        for host in self._hosts:
            service = {"port": 8080, "meta": {"version": str(version)}}
            if host.ask("PUT", f"/v1/self/services/{healing.SERVICE}", service)[0] == 200:
                host.service_version = version

    def _strike(self, plan: schedule.Round) -> None:
        agreement = self._hosts[0].agreement()
        leader, voters = agreement.get("leader"), agreement.get("voters", [])
        ranked = sorted(self._hosts, key=lambda one: (one.name != leader, one.name not in voters))
        self._note(f"a round of {plan.seconds} s begins; {leader} leads {', '.join(voters)}")
        with contextlib.ExitStack() as active:
            for position, (fault, ranks) in enumerate(plan.strikes):
                if position > 0:
                    time.sleep(plan.stagger_seconds)
                    active.callback(time.sleep, plan.stagger_seconds)
                victims = [ranked[rank] for rank in ranks]
                self._note(f"  {fault.__name__.replace('_', ' ')}: {victims}")
                active.enter_context(fault(victims, [one for one in ranked if one not in victims]))
            time.sleep(plan.seconds)

    def _heal(self) -> None:
        start = time.monotonic()
        self._await_answers()
        healing.wait_out(lambda: healing.incomplete(self._hosts))
        for host in self._hosts:
            healing.await_services(host, self._hosts)
        self._history.add(Healing(time.monotonic(), None))
        self._note(f"  whole after {time.monotonic() - start:.1f} s")

    def _await_answers(self) -> None:
        for clients in self._clients:
            healing.await_answers(clients)

    def _idle_locks(self, since: float) -> healing.Problems:
        if not any(new.time > since for _, new in checks.handovers(self._history)):
            yield "no lock changes hands any more"

    def _note(self, text: str) -> None:
        self._history.note(text)
