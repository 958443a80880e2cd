# SPDX-FileCopyrightText: The rollcall authors
# SPDX-License-Identifier: Apache-2.0
"""One lock that is asked for more often than it can be given.

First 16 tasks that never give up show how many turns a second it has. Then requests with a timeout
arrive at a multiple of that rate. Only the second half of each phase counts, when the queue is
full. The client is at a voter that does not lead.
"""
import argparse

import remote
import use
from option import Option
from processes import GaveUp
from results import emit

OPTIONS = [
    Option("times", 2.0, 2.0, "the rate of requests, as a multiple of the capacity"),
    Option("timeout", 1.0, 1.0, "seconds after which a request gives up", least=0),
    Option("work_ms", 5, 5, "for which the lock is held", least=0),
    Option("seconds", 10, 8, "of each phase"),
    Option("rounds", 5, 2, "of both phases"),
]


def measure(options: argparse.Namespace) -> None:
    capacities, rates = [], []
    phase, patience = (options.seconds, options.work_ms / 1000), options.seconds + 120
    with use.Cluster(options.binary) as cluster:
        cluster.form()
        with remote.python("leases/queue_client.py", options.binary, cluster.token,
                           cluster.roles()[0][1].http_address) as client:
            for _ in range(options.rounds):
                if not (capacity := client.call("capacity", *phase, patience=patience)):
                    raise GaveUp("the lock gave no turn to tasks that waited for it")
                capacities.append(capacity)
                rates.append(client.call("overload", *phase, options.times * capacity,
                                         options.timeout, patience=patience))
    shares = [100 * rate / capacity for rate, capacity in zip(rates, capacities)]
    emit("hot-lock-capacity", "rollcall", "1/s", capacities)
    emit("hot-lock-rate", "rollcall", "1/s", rates)
    emit("hot-lock-share", "rollcall", "%", shares)
    emit("hot-lock-share-least", "rollcall", "%", [min(shares)])
