# SPDX-FileCopyrightText: The rollcall authors
# SPDX-License-Identifier: Apache-2.0
"""The fault trial: shards, a semaphore and a lock under kills, restarts, pauses and cuts.

A failed check exits with 1. If the trial itself cannot do its work, it exits with 2 and gives no
verdict. Both keep the journals, the logs and faults.log, whose times are on the journals' clock.
"""
import pathlib
import shutil
import sys
import tempfile
import time
import traceback

import checks
from faults import TTL_SECONDS, Faults
from fleet import SEMAPHORE_LIMIT, SHARDS, WORKERS, is_balanced
from results import emit
from rig import PATIENCE, Machine, Rig, eventually
from targets import Agent, Client, create_firewall

# An overlap that is shorter than this can go unnoticed, unless a release ends it.
SAMPLE_SECONDS = 0.02
COMMON: dict[str, object] = {"ttl": TTL_SECONDS, "sample_seconds": SAMPLE_SECONDS}
# Balancing goes on amid the faults, and a paused worker can overrun its hand_over_time.
WORKER = {**COMMON, "group": checks.GROUP, "count": SHARDS, "balance_after": 0.2,
          "hand_over_time": 1, "save_seconds_max": 0.1}
# Some holds outlast the ttl, so that leases expire under their holders.
HOLDER: dict[str, object] = {
    **COMMON, "hold_seconds": [0.05, 0.05, 0.1, 0.1, 0.3, 2 * TTL_SECONDS]}
CONTENDERS = [(checks.SEMAPHORE, SEMAPHORE_LIMIT)] * 6 + [(checks.LOCK, 1)] * 3


def start_client(machines: list[Machine], number: int, script: str,
                 options: dict[str, object]) -> Client:
    """Every second client keeps its id over restarts, and every fourth knows all agents."""
    own_first = machines[number % 3:] + machines[:number % 3]
    http = ",".join(one.http for one in (own_first if number % 4 == 0 else own_first[:1]))
    own_id = f"billing-{number}" if number % 2 else None
    return Client(machines[0].rig, script, {**options, "id": own_id}, http)


def await_healing(workers: list[Client], holders: list[Client], since: float) -> float:
    """Returns an instant at which all was well, or at which the wait ran out. The checks decide."""
    def is_healed(instant: float) -> bool:
        return (is_balanced([one.process for one in workers])
                and all(span.start < instant < span.stop
                        for one in workers for span in one.process.journal.held.values())
                and all(any(span.start > since for span in one.process.journal.update().spans)
                        for one in holders))

    while True:
        instant = time.monotonic()
        time.sleep(0.5)
        if is_healed(instant) or instant > since + PATIENCE:
            return instant


def strike(rig: Rig, count: int, seed: int) -> None:
    create_firewall()
    machines = rig.cluster(3)
    agents = [Agent(machine) for machine in machines]
    workers = [start_client(machines, number, "worker.py", WORKER) for number in range(WORKERS)]
    holders = [start_client(machines, number, "holder.py", {**HOLDER, "name": name, "limit": limit})
               for number, (name, limit) in enumerate(CONTENDERS)]
    eventually(lambda: is_balanced([one.process for one in workers]))
    faults = Faults(agents, workers + holders, seed)
    try:
        faults.run(count)
    finally:
        (rig.directory / "faults.log").write_text("".join(f"{note}\n" for note in faults.notes))
    faults.print_counts()
    last_fault_at = time.monotonic()
    ended_at = await_healing(workers, holders, last_fault_at)
    programs = [one.program for one in (*agents, *workers, *holders)]
    exits = faults.exits + [(one.log.name, one.poll(), None) for one in programs]
    checks.Facts(SHARDS, SEMAPHORE_LIMIT, last_fault_at, ended_at,
                 [one.process.journal.path.stem for one in workers], exits).save(rig.directory)


def record(kept: pathlib.Path, count: int, seed: int) -> None:
    with Rig() as rig:
        try:
            strike(rig, count, seed)
        finally:
            for pattern in "*.journal", "*.log", "facts.json":
                for path in rig.directory.glob(pattern):
                    shutil.copy(path, kept)


def measure(count: int, seed: int) -> None:
    kept = pathlib.Path(tempfile.mkdtemp(prefix="rollcall-sharing-"))
    print(f"seed {seed}; a failed run keeps its journals and logs in {kept}", file=sys.stderr)
    try:
        record(kept, count, seed)
    except Exception:
        traceback.print_exc()
        # The rig also raises after a complete run if an agent has crashed. A check reports that.
        if not (kept / "facts.json").exists():
            print("no verdict: the trial could not do its work", file=sys.stderr)
            sys.exit(2)
    history = checks.load(kept)
    failed = checks.failures(history)
    for figure, value in (("faults", count), ("grants", len(history.shards)),
                          ("acquisitions", len(history.lock) + len(history.semaphore)),
                          ("failed", len(failed))):
        emit(f"shards-trial-{figure}", "rollcall", "", [value], seed=seed)
    if failed:
        sys.exit(f"check again: bench/sharing/run --check {kept}\n"
                 f"run again:   bench/sharing/run --faults {count} --seed {seed} trial")
    shutil.rmtree(kept)
