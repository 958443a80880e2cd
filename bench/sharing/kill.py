# SPDX-FileCopyrightText: The rollcall authors
# SPDX-License-Identifier: Apache-2.0
"""From SIGKILL of a worker until other processes work on all its shards."""
import random
import time

from fleet import Fleet, of_rollcall
from journal import by_shard
from results import emit
from rig import Rig

# Reading the journals during the handover would take CPU time from it.
QUIET_SECONDS = 0.2


def kill_one(fleet: Fleet) -> float:
    time.sleep(random.uniform(0.1, 0.3))
    victim = fleet.workers.pop(random.randrange(len(fleet.workers)))
    shards = list(victim.journal.update().held)
    killed = time.monotonic()
    victim.program.kill()
    time.sleep(QUIET_SECONDS)
    victim.program.end()
    fleet.settle()
    successors = by_shard([span for span in fleet.spans(killed) if span.start > killed])
    return max(successors[shard][0].start for shard in shards) - killed


def report(fleet: Fleet, samples: list[float]) -> None:
    emit("shards-kill", fleet.subject, "s", samples, worst=max(samples), count=len(samples))


def measure(kills: int) -> None:
    """A new worker gets its share before the next kill. balance_after only shortens that wait."""
    with Rig() as rig:
        fleet, samples = of_rollcall(rig.cluster(3), balance_after=0), []
        for _ in range(kills):
            samples.append(kill_one(fleet))
            fleet.add()
            fleet.settle()
        report(fleet, samples)
