# SPDX-FileCopyrightText: The rollcall authors
# SPDX-License-Identifier: Apache-2.0
"""Round trips for a free lock, alone and among the threads of one client; beside etcd.

Three voters are equally far from each other, and the client is beside one that does not lead. Each
thread takes and releases new names, after random pauses of up to 0.2 s. The time for an acquisition
is divided by the round trip that was measured.
"""
import argparse
import statistics

import distance
import lan
import systems
from option import Option
from processes import GaveUp
from results import emit

OPTIONS = [
    Option("systems", ["rollcall", "etcd"], ["rollcall", "etcd"], "what is measured"),
    Option("threads", 16, 16, "of the client"),
    Option("locks", 50, 10, "for each thread"),
    Option("round_trip_ms", 60, 60, "between any two hosts"),
]


def measure(options: argparse.Namespace) -> None:
    hosts = lan.create(systems.VOTERS)
    distance.spread(hosts, options.round_trip_ms / 1000)
    for subject in options.systems:
        with systems.BY_NAME[subject](hosts, options.binary) as system:
            leader = system.leader()
            host = next(host for host in hosts if host is not leader)
            client = system.client(host, 10)
            client.call("take_free", options.threads, 2)  # opens the connections
            trip = distance.round_trip(host, leader)
            for name, threads in ("alone", 1), ("among", options.threads):
                times = client.call("take_free", threads, options.locks,
                                    patience=60 + 20 * trip * options.locks)
                if system.leader() is not leader:
                    raise GaveUp(f"{subject} has elected another leader")
                emit(f"round-trips-{name}", subject, "round trips",
                     [statistics.median(times) / trip], mean=statistics.mean(times) / trip,
                     round_trip_seconds=trip)
