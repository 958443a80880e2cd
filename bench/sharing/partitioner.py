# SPDX-FileCopyrightText: The rollcall authors
# SPDX-License-Identifier: Apache-2.0
"""The peer of worker.py: kazoo's SetPartitioner, used as its documentation shows.

It has no fencing tokens, so the journal has 0 for them.
"""
import os

import kazoo.client  # type: ignore[import]

import subject
from journal import Held, Writer


def follow(journal: Writer, partitioner: kazoo.client.SetPartitioner) -> None:
    """Returns when the partitioner has failed."""
    held: Held = {}
    try:
        while not partitioner.failed:
            partitioner.state_change_event.clear()
            journal.sample(held.copy)  # It has worked on these until now.
            held = dict.fromkeys(partitioner, 0) if partitioner.acquired else {}
            journal.sample(held.copy)
            if partitioner.release and not held:
                partitioner.release_set()
            elif not partitioner.failed:
                partitioner.state_change_event.wait(1)
    finally:
        journal.sample(held.copy)
        journal.sample(dict)
    partitioner.finish()


def work(journal: Writer, hosts: str, group: str, count: int, session_seconds: float,
         time_boundary: float) -> None:
    client = kazoo.client.KazooClient(hosts, timeout=session_seconds)
    client.start(60)
    try:
        while True:
            follow(journal, client.SetPartitioner(
                f"/{group}", range(count), identifier=f"billing-{os.getpid()}",
                time_boundary=time_boundary))
    finally:
        client.stop()  # This frees all its locks in one write, where finish() needs one for each.


if __name__ == "__main__":
    subject.run(work)
