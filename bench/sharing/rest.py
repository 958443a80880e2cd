# SPDX-FileCopyrightText: The rollcall authors
# SPDX-License-Identifier: Apache-2.0
"""How much the Raft log grows while workers, holders and waiters only keep their leases."""
import time

from fleet import SEMAPHORE_LIMIT, SHARDS, launch, of_rollcall
from results import emit
from rig import Machine, Rig, eventually

WAITERS = 5
# /v1/status can be a second old, and would miss the last writes of the start.
STATUS_LAG_SECONDS = 2


def commit_index(machines: list[Machine]) -> int:
    return max(int(one.ask("GET", "/v1/status")[1]["agreement"]["commit"]) for one in machines)


def view(machines: list[Machine]) -> int:
    return max(int(one.ask("GET", "/v1/groups/billing/shards")[1]["view"]) for one in machines)


def measure(seconds: float) -> None:
    with Rig() as rig:
        machines = rig.cluster(3)
        options = {"name": "exports", "limit": SEMAPHORE_LIMIT, "hold_seconds": [3600]}
        contenders = [launch(rig, "holder.py", options, machines[number % 3].http)
                      for number in range(SEMAPHORE_LIMIT + WAITERS)]
        eventually(lambda: len(machines[0].ids("exports")) == len(contenders))
        fleet = of_rollcall(machines)
        balanced_view = view(machines)
        time.sleep(STATUS_LAG_SECONDS)
        queue, began, before = machines[0].ids("exports"), time.monotonic(), commit_index(machines)
        time.sleep(seconds)
        emit("shards-rest-writes", "rollcall", "", [commit_index(machines) - before],
             seconds=seconds)

        # A log that stands still proves nothing if the leases have lapsed.
        spans = [span for one in fleet.workers + contenders for span in one.journal.update().spans]
        kept = sum(span.start < began and span.stop > began + seconds - 2 for span in spans)
        assert kept == SHARDS + SEMAPHORE_LIMIT, f"only {kept} shards and permits were kept"
        assert machines[0].ids("exports") == queue, "the semaphore's queue has changed"
        assert view(machines) == balanced_view, "the shards have changed since they were balanced"
