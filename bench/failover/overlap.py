# SPDX-FileCopyrightText: The rollcall authors
# SPDX-License-Identifier: Apache-2.0
"""Whether two holders ever work at once, through kills, pauses, cuts and restarts of agents.

About every 2 ms, a holder notes its token and a span of time in which it was allowed to work.
"""
import collections
import concurrent.futures
import itertools
import random
import signal
import sys
import time

from cable import unplugged
from rig import PROGRAM, Machine, Program, Rig, eventually

CLUSTERS, FAULTS = 10, 100
WORK = """
import os, sys, time
def work(token, may):
    with open(sys.argv[1], "ab", 0) as notes:
        while (before := time.monotonic()) and may():
            notes.write(f"{token} {before} {time.monotonic()}\\n".encode())
            time.sleep(0.002)
"""
COMMAND = WORK + 'work(os.environ["ROLLCALL_VIEW"], lambda: True)'
CLIENT = WORK + """
import rollcall
with rollcall.Client() as client, client.lead("scheduler", sys.argv[2]) as lease:
    work(lease.token, lambda: lease.held)
"""


class Trial:
    def __init__(self, rig: Rig, seed: int) -> None:
        self.random = random.Random(seed)
        self.machines = rig.cluster(3)
        self.notes = rig.directory / "notes"
        self.notes.touch()
        self.holders: dict[Machine, Program] = {}

    def start(self, machine: Machine) -> Program:
        if self.random.random() < 0.5:
            return machine.run(sys.executable, "-c", CLIENT, self.notes, machine.name)
        return machine.run(PROGRAM, "group", "lead", "scheduler", machine.name, "--",
                           sys.executable, "-Sc", COMMAND, self.notes)

    def working(self) -> Machine | None:
        """Restarts holders with their ids. The leader, once all stand and work goes on."""
        for machine in self.machines:
            if machine not in self.holders or self.holders[machine].poll() is not None:
                self.holders[machine] = self.start(machine)
        size, ids = self.notes.stat().st_size, self.machines[0].ids("scheduler")
        time.sleep(0.1)
        is_settled = len(ids) == 3 and ids == self.machines[0].ids("scheduler")
        if not is_settled or self.notes.stat().st_size == size:
            return None
        return next(machine for machine in self.machines if machine.name == ids[0])

    def disturb(self) -> str:
        machine = eventually(self.working)
        holder = self.holders[machine]
        fault = self.random.choice(["kills", "kills", "pauses", "cuts", "restarts"])
        # A quarter end about when the lease does.
        seconds = self.random.uniform(*self.random.choice([(0, 1), (0, 1), (1, 5), (7, 13)]))
        if fault == "kills":
            holder.kill()
            holder.wait()
        elif fault == "pauses":
            paused = self.random.choice([holder, machine.agent])
            paused.send_signal(signal.SIGSTOP)
            time.sleep(seconds)
            paused.send_signal(signal.SIGCONT)
        elif fault == "cuts":
            with unplugged(machine):
                time.sleep(seconds)
        else:
            machine.stop(self.random.choice([signal.SIGTERM, signal.SIGKILL]))
            time.sleep(seconds)
            machine.start()
            machine.client()
        return fault

    def judge(self) -> dict[str, int]:
        first: dict[float, float] = {}
        last: dict[float, float] = {}
        for line in self.notes.read_text().splitlines()[:-1]:
            token, before, after = map(float, line.split())
            first.setdefault(token, after)
            last[token] = before
        pairs = list(itertools.pairwise(sorted(first)))
        return {"handovers": len(pairs), "overlaps": sum(last[a] > first[b] for a, b in pairs)}


def run(seed: int) -> collections.Counter[str]:
    with Rig() as rig:
        trial = Trial(rig, seed)
        counts = collections.Counter(trial.disturb() for _ in range(FAULTS))
        counts.update(trial.judge())
        return counts


def measure() -> None:
    total: collections.Counter[str] = collections.Counter()
    with concurrent.futures.ThreadPoolExecutor(CLUSTERS) as pool:
        for counts in pool.map(run, range(CLUSTERS)):
            total.update(counts)
    print(", ".join(f"{count} {name}" for name, count in total.items()))
    if total["overlaps"]:
        sys.exit(1)
