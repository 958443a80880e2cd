# SPDX-FileCopyrightText: The rollcall authors
# SPDX-License-Identifier: Apache-2.0
"""What run_shards costs for each shard in Python: resident memory, and CPU time at rest.

    PYTHONPATH=python ROLLCALL_LIBRARY=build/release/librollcall.so.1 python3 bench/sharing/cost.py

Each row compares a process that has 1,024 shards with one that has a single shard.
"""
import asyncio
import concurrent.futures
import multiprocessing
import os
import pathlib
import threading
import time

import rollcall
import rollcall.aio

SHARDS = 1024
SECONDS = 10


def measure(kind: str, count: int, pause: float | None) -> tuple[float, float]:
    """Returns the resident bytes, and the share of one core."""
    started, stop = threading.Semaphore(0), threading.Event()

    def in_thread(shard: rollcall.OwnedShard) -> None:
        started.release()
        while not shard.wait_stop(pause):
            pass

    async def in_task(shard: rollcall.aio.OwnedShard) -> None:
        started.release()
        while not await shard.wait_stop(pause):
            pass

    def run() -> None:
        if kind == "threads":
            agent.run_shards("orders", in_thread, count, stop=stop)
        else:
            asyncio.run(rollcall.aio.Cluster(agent).run_shards("orders", in_task, count, stop=stop))

    with rollcall.Agent(bind="127.0.0.1:0", is_introducer=True, begin_after=0) as agent:
        agent.wait_until_ready()
        runner = threading.Thread(target=run)
        runner.start()
        for _ in range(count):
            started.acquire()
        before = time.process_time()
        time.sleep(SECONDS)
        share = (time.process_time() - before) / SECONDS
        pages = int(pathlib.Path("/proc/self/statm").read_text().split()[1])
        stop.set()
        runner.join()
    return pages * os.sysconf("SC_PAGE_SIZE"), share


def in_new_process(kind: str, count: int, pause: float | None) -> tuple[float, float]:
    with concurrent.futures.ProcessPoolExecutor(1, multiprocessing.get_context("spawn")) as pool:
        return pool.submit(measure, kind, count, pause).result()


def main() -> None:
    for kind in ("threads", "tasks"):
        for pause in (None, 1):
            one, many = (in_new_process(kind, count, pause) for count in (1, SHARDS))
            memory, share = ((b - a) / (SHARDS - 1) for a, b in zip(one, many))
            print(f"{kind}, wait_stop({pause}): {memory / 1024:.1f} KiB and {share * 1e6:.0f} µs/s "
                  f"a shard; {one[1]:.2%} of a core for one shard, {many[1]:.2%} for {SHARDS}",
                  flush=True)


if __name__ == "__main__":
    main()
