# SPDX-FileCopyrightText: The rollcall authors
# SPDX-License-Identifier: Apache-2.0
"""One process holds many locks, with a witness, for longer than their ttl. Then it is killed."""
import pathlib
import time

from programs import DRIVERS
from results import emit
from rig import Machine, Program, Rig, eventually

HOLD_SECONDS = 15
BATCH = 500


def connections_of(program: Program, machine: Machine) -> int:
    """The agent has the other end of each."""
    table = pathlib.Path(f"/proc/{program.pid}/net/unix").read_text().splitlines()
    return sum(line.endswith(f" {machine.socket}") for line in table) - 1  # the listener


def count_taken(machine: Machine) -> int:
    groups = machine.ask("GET", "/v1/groups?consistency=linearizable&prefix=customer-")[1]["groups"]
    return sum(bool(group["members"]) for group in groups)


def hold(rig: Rig, local: Machine, observer: Machine, language: str, count: int) -> None:
    holder = rig.run(DRIVERS[language], ROLLCALL_HTTP=f"unix:{local.socket}",
                     ROLLCALL_TOKEN=rig.token)
    assert holder.stdin
    holder.stdin.write(b"witness\n")
    for number in range(1, count + 1):
        holder.stdin.write(f"lock job{number} customer-{number:06} 10000 1\n".encode())
        if number % BATCH == 0:
            holder.stdin.flush()
            eventually(lambda: holder.said().count("started ") == number, holder.said)
    connections, end = 0, time.monotonic() + HOLD_SECONDS
    while time.monotonic() < end:
        connections = max(connections, connections_of(holder, local))
        time.sleep(0.05)
    assert count_taken(observer) == count and "stopping" not in holder.said(), "a lock is lost"
    begin = time.monotonic()
    holder.kill()
    eventually(lambda: count_taken(observer) == 0)
    emit("client-held-freed", language, "s", [time.monotonic() - begin])
    emit("client-held-connections", language, "", [connections])


def measure(is_quick: bool) -> None:
    with Rig() as rig:
        observer, local, _ = rig.cluster(3)
        for language in DRIVERS:
            hold(rig, local, observer, language, BATCH if is_quick else 5000)
