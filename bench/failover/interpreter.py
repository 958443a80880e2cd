# SPDX-FileCopyrightText: The rollcall authors
# SPDX-License-Identifier: Apache-2.0
"""How fast Python reads events, and what others see of an interpreter that is blocked."""
import ctypes
import itertools
import time

import rollcall
from rig import Rig, new_host

EVENTS, ROUNDS = 4000, 50


def event_rate(cluster: rollcall.Cluster) -> float:
    """No cluster makes events this fast, so the kept ones are read again and again."""
    for port in range(EVENTS):
        cluster.register_service("checkout-api", port)
    begin = time.monotonic()
    for _ in range(ROUNDS):
        with cluster.events(0) as events:
            assert len({(event.index, event.member.name)
                        for event in itertools.islice(events, EVENTS)}) == EVENTS
    return EVENTS * ROUNDS / (time.monotonic() - begin)


def measure() -> None:
    with Rig() as rig:
        machines = rig.cluster(3)
        agent = rig.enter_context(rollcall.Agent(
            name="scheduler-7c9d8f6b5d-x2k4p", bind=f"{new_host()}:0", key_file=machines[0].key,
            join=machines[0].bind, vote="never"))
        agent.wait_until_ready()
        with agent.lead("scheduler", agent.name) as lease:
            ctypes.PyDLL("libc.so.6").sleep(10)  # keeps the interpreter's lock
            suspicions = sum(one.ask("GET", "/v1/status")[1]["suspicions"]
                             for one in machines)
            print(f"blocked for 10 s: {suspicions} suspicions, lease held: {lease.held}")
        print(f"Agent: {event_rate(agent):.0f} events a second")
        print(f"Client: {event_rate(machines[0].client()):.0f} events a second")
