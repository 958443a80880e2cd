# SPDX-FileCopyrightText: The rollcall authors
# SPDX-License-Identifier: Apache-2.0
"""Strikes agents and clients with faults that overlap. Each target has one fault at a time."""
import collections
import concurrent.futures
import random
import signal
import subprocess
import sys
import time
from collections.abc import Sequence

from processes import Process
from rig import PATIENCE
from targets import Target

TTL_SECONDS = 2
INTERVAL_SECONDS = 0.4  # the mean time between two faults
AGENT_SHARE = 0.25  # of the faults that begin while all agents are well
# How much of that share remains while an agent is struck. A second fault takes the majority away.
SECOND_AGENT_SHARE = 0.25
KINDS = ["kill", "restart", "pause", "cut"]
# As multiples of the ttl: well within it, about when the lease ends, and beyond it.
LENGTHS = [(0, 0.5), (0.5, 1.25), (1.25, 2.5)]


class Faults:
    def __init__(self, agents: Sequence[Target], clients: Sequence[Target], seed: int) -> None:
        self._agents, self._clients, self._draw = agents, clients, random.Random(seed)
        self._active: dict[Target, concurrent.futures.Future[None]] = {}
        self.counts: collections.Counter[tuple[str, str]] = collections.Counter()
        self.notes: list[str] = []
        self.exits: list[tuple[str, int | None, int | None]] = []

    def run(self, count: int) -> None:
        """Returns when all faults have ended. Raises if one could not be applied or undone."""
        with concurrent.futures.ThreadPoolExecutor(len(self._agents) + len(self._clients)) as pool:
            for number in range(1, count + 1):
                # A generator for each fault, so that timing cannot shift the later ones.
                draw = random.Random(self._draw.random())
                time.sleep(draw.uniform(0, 2 * INTERVAL_SECONDS))
                kind = draw.choice(KINDS)
                seconds = draw.uniform(*draw.choice(LENGTHS)) * TTL_SECONDS
                while not (target := self._choose(draw)):
                    time.sleep(0.05)
                role = target.role()
                self.counts[role, kind] += 1
                self.notes.append(f"{time.monotonic():.3f} {kind} for {seconds:.2f} s: {role}, "
                                  f"{target.program.log.name}")
                self._active[target] = pool.submit(self._strike, target, kind, seconds)
                if number % 100 == 0:
                    print(f"{number} faults", file=sys.stderr)
        for fault in self._active.values():
            fault.result()

    def print_counts(self) -> None:
        print(*(f"{kind:>8}" for kind in KINDS), file=sys.stderr)
        for role in sorted({role for role, _ in self.counts}):
            print(*(f"{self.counts[role, kind]:8}" for kind in KINDS), "", role, file=sys.stderr)

    def _choose(self, draw: random.Random) -> Target | None:
        for target in [target for target, fault in self._active.items() if fault.done()]:
            self._active.pop(target).result()
        agents = [one for one in self._agents if one not in self._active]
        if draw.random() < AGENT_SHARE and agents and (
                len(agents) == len(self._agents) or draw.random() < SECOND_AGENT_SHARE):
            leaders = [one for one in agents if one.role() == "Raft leader"]
            return draw.choice(2 * leaders + agents)
        clients = [one for one in self._clients if one not in self._active]
        return draw.choice(clients) if clients else None

    def _strike(self, target: Target, kind: str, seconds: float) -> None:
        program = target.program
        if kind == "pause":
            program.send_signal(signal.SIGSTOP)
            time.sleep(seconds)
            program.send_signal(signal.SIGCONT)
        elif kind == "cut":
            with target.cut():
                time.sleep(seconds)
        else:
            self._stop(program, signal.SIGKILL if kind == "kill" else signal.SIGTERM)
            time.sleep(seconds / 2)
            target.start()

    def _stop(self, program: Process, how: signal.Signals) -> None:
        expected = None if program.poll() is not None else -how if how == signal.SIGKILL else 0
        program.send_signal(how)
        try:
            code = program.wait(PATIENCE)
        except subprocess.TimeoutExpired:
            code = None
        self.exits.append((program.log.name, code, expected))
        program.end()
