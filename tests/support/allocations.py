# SPDX-FileCopyrightText: The rollcall authors
# SPDX-License-Identifier: Apache-2.0
"""Counts the heap allocations of agents, with allocation_counter.c."""
import contextlib
import os
import pathlib
import subprocess
import sys
import tempfile
from collections.abc import Iterator, Sequence
from unittest import mock

import writers


@contextlib.contextmanager
def counting() -> Iterator[None]:
    """Applies to the processes that start meanwhile."""
    with tempfile.TemporaryDirectory() as directory:
        library = f"{directory}/counter.so"
        subprocess.run(["cc", "-O1", "-shared", "-fPIC", "-o", library,
                        pathlib.Path(__file__).with_name("allocation_counter.c")], check=True)
        with mock.patch.dict(os.environ, LD_PRELOAD=library, ALLOCATION_COUNTS=directory):
            yield


def so_far(pid: int) -> int:
    count = pathlib.Path(os.environ["ALLOCATION_COUNTS"], str(pid))
    return int.from_bytes(count.read_bytes(), sys.byteorder)


def for_a_write(pids: Sequence[int], address: str, token: str, writes: int) -> list[float]:
    """Of each process, while 64 clients change members at that address."""
    clients, warm = 64, 1280
    with writers.Pool(address, token, clients) as pool:
        pool.run(writers.change(number, clients) for number in range(warm))
        before = [so_far(pid) for pid in pids]
        pool.run(writers.change(warm + number, clients) for number in range(writes))
        counts = [(so_far(pid) - count) / writes for pid, count in zip(pids, before)]
    return counts
