# SPDX-FileCopyrightText: The rollcall authors
# SPDX-License-Identifier: Apache-2.0
"""Replaces all workers one by one: starts a new one, then stops an old one with SIGTERM."""
import itertools
import time

from fleet import SHARDS, Fleet, of_rollcall
from journal import by_shard
from results import emit
from rig import PATIENCE, Rig

STEP_SECONDS = 0.5
# Longer than the default balance_after, so that moves by a late balancing count too.
AFTERMATH_SECONDS = 12


def replace_all(fleet: Fleet, aftermath_seconds: float = 0) -> None:
    began = time.monotonic()
    terminated: dict[str, float] = {}
    for old in list(fleet.workers):
        fleet.add()
        fleet.workers.remove(old)
        terminated[old.journal.path.stem] = time.monotonic()
        old.program.terminate()
        time.sleep(STEP_SECONDS)
        assert old.program.wait(PATIENCE) == 0, old.program.said()
    time.sleep(aftermath_seconds)
    fleet.settle()

    changes = [pair for spans in by_shard(fleet.spans(began)).values()
               for pair in itertools.pairwise(spans)]
    moves = sum(old.owner != new.owner for old, new in changes)
    assert moves >= SHARDS, f"{fleet.subject}: the journals show only {moves} moves"
    gaps = [new.start - old.stop for old, new in changes]
    # Shards whose owner stopped working on them before it was told to exit.
    paused = {old.shard for old, _ in changes if old.stop < terminated.get(old.owner, float("inf"))}
    emit("shards-replace-moves", fleet.subject, "", [moves / SHARDS])
    emit("shards-replace-gap", fleet.subject, "s", gaps)
    emit("shards-replace-gap-worst", fleet.subject, "s", [max(gaps)])
    emit("shards-replace-paused", fleet.subject, "", [len(paused)])


def measure() -> None:
    with Rig() as rig:
        replace_all(of_rollcall(rig.cluster(3)), AFTERMATH_SECONDS)
