# SPDX-FileCopyrightText: The rollcall authors
# SPDX-License-Identifier: Apache-2.0
"""CPU time for a hand-over: alone, beside idle locks, and with many waiters.

Tasks of one client take one lock, release it and queue again. They are four, except in the case
`waiters`. The idle locks belong to another client of the same agent, which has no vote. All leases
last a day, so that no renewal is counted. The cases alternate, each in a new cluster.
"""
import argparse
import collections

import remote
import use
from option import Option
from processes import GaveUp
from results import emit

OPTIONS = [
    Option("locks", 10_000, 10_000, "that are idle"),
    Option("waiters", 4000, 4000, "in the long queue", least=2),
    Option("turns", 1000, 200, "hand-overs in a round"),
    Option("rounds", 3, 1, "of each case"),
]
FEW = 4


def cost(locks: int, waiters: int, options: argparse.Namespace) -> list[float]:
    """Seconds at each agent. The clients' agent is last."""
    with use.Cluster(options.binary, later=1) as cluster:
        cluster.form()
        access = options.binary, cluster.token, cluster.add_without_vote().http_address
        with remote.python("agreement/holders.py", *access) as holder, \
                remote.python("leases/queue_client.py", *access) as queue:
            holder.call("take", [use.lock_name(number) for number in range(locks)], "24h")
            seconds: list[float] = queue.call("cost", waiters, options.turns,
                                              [one.pid for one in cluster.running], patience=600)
            if (held := holder.call("count_held")) != locks:
                raise GaveUp(f"only {held} of {locks} idle locks were still held")
            return seconds


def measure(options: argparse.Namespace) -> None:
    cases = {"alone": (0, FEW), "idle": (options.locks, FEW), "waiters": (0, options.waiters)}
    samples = collections.defaultdict(list)
    for _ in range(options.rounds):
        for name, (locks, waiters) in cases.items():
            *voters, agent = cost(locks, waiters, options)
            samples[f"hand-over-{name}-agent"].append(agent * 1000)
            samples[f"hand-over-{name}-voters"].append(sum(voters) * 1000)
    for figure, values in samples.items():
        emit(figure, "rollcall", "ms", values)
