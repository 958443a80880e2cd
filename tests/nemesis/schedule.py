# SPDX-FileCopyrightText: The rollcall authors
# SPDX-License-Identifier: Apache-2.0
"""Draws the rounds of faults. They depend on the seed alone, whatever the cluster does."""
import dataclasses
import random
from collections.abc import Callable, Iterator
from contextlib import AbstractContextManager

import faults
from host import Host

HOSTS = 5
Fault = Callable[[list[Host], list[Host]], AbstractContextManager[None]]

# Each fault, with the numbers of victims to choose from.
HOST_FAULTS: dict[Fault, list[int]] = {
    faults.kill: [1, 2, 3, HOSTS],
    faults.kill_holder: [3],
    faults.clean_restart: [1, 2, 3, HOSTS],
    faults.pause: [1, 2],
    faults.power_cut: [1, 2, 3, HOSTS],
    faults.hanging_disk: [1, 2],
    faults.wiped_disk: [1],  # Two could be a majority of the voters.
}
NETWORK_FAULTS: dict[Fault, list[int]] = {
    faults.partition: [1, 2],
    faults.partial_partition: [1, 2],
    faults.inbound_cut: [1, 2],
    faults.outbound_cut: [1, 2],
    faults.packet_loss: [1, 3, HOSTS],
    faults.dropped_connections: [1, HOSTS],
}
# How many faults of the network and of hosts a round combines.
MIXES = [(1, 0), (0, 1), (0, 2), (1, 1), (1, 1), (1, 2)]
# Some are shorter than an election, and some outlast a lease or a voter's seat.
ROUND_SECONDS = [0.2, 1, 2, 4, 6, 10]
ROLLING_RESTART_SHARE = 0.06


@dataclasses.dataclass
class Round:
    """Faults begin in order and end in reverse order, so agents also start on a broken network.

    Victims are ranks: 0 is the Raft leader, and the other voters come next.
    """
    strikes: list[tuple[Fault, list[int]]]
    seconds: float
    stagger_seconds: float = 0


def draw_ranks(draw: random.Random) -> list[int]:
    """All ranks, in an order that favours the leader and the voters."""
    return sorted(range(HOSTS), key=lambda rank: draw.uniform(0, 1 + rank))


def draw_round(draw: random.Random) -> Round:
    if draw.random() < ROLLING_RESTART_SHARE:
        return Round([(faults.rolling_restart, draw_ranks(draw))], seconds=0)
    strikes = []
    for table, count in zip((NETWORK_FAULTS, HOST_FAULTS), draw.choice(MIXES)):
        spared = draw_ranks(draw)
        for fault in draw.sample(list(table), count):
            size = draw.choice(table[fault])
            victims, spared = spared[:size], spared[size:]
            if victims:
                strikes.append((fault, victims))
    return Round(strikes, draw.choice(ROUND_SECONDS), draw.choice([0, 0.3, 1.5]))


def rounds(draw: random.Random) -> Iterator[Round]:
    # Even the shortest run cuts the power of all hosts, and starts a voter before its network.
    yield Round([(faults.partition, [1]), (faults.power_cut, list(range(HOSTS)))], 0, 1.5)
    while True:
        yield draw_round(draw)
