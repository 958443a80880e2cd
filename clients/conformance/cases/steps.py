# SPDX-FileCopyrightText: The rollcall authors
# SPDX-License-Identifier: Apache-2.0
"""Steps that several scripted cases take."""
import asyncio
import dataclasses
from collections.abc import Sequence

from driver import Driver, Work
from expectations import until
from scripted_agents import ScriptedAgents
from transcript import Hold

#: A lease that is meant to run out lasts this long, so that a stall does not end it too early.
SHORT_MS = 3000
#: The kind of job, and why its work is stopping, if it is. A client may treat each differently.
STATES = (("lock", ""), ("lead", "cancelled"), ("shards", ""), ("shards", "asked"),
          ("shards", "cancelled"))


@dataclasses.dataclass(frozen=True)
class Holder:
    """Its work lingers, so it returns only when the case says so."""

    work: Work
    hold: Hold


async def _holder(agents: ScriptedAgents, driver: Driver, kind: str, why: str) -> Holder:
    group = f"{kind}-{why or 'running'}-{len(driver.jobs)}"
    job = driver.job(kind, group, 4 if kind == "shards" else 1, lingers=True)
    hold = await agents.hold(job)
    if kind == "shards":
        agents.grant(hold)
    work = await job.started()
    if why == "asked":
        hold.asked.add(0)
    elif why == "cancelled":
        job.cancel()
    if why:
        await work.stopping()
    return Holder(work, hold)


async def in_every_state(agents: ScriptedAgents, drivers: Sequence[Driver]) -> list[Holder]:
    """Give it one driver for all states, or one for each."""
    return await asyncio.gather(*(_holder(agents, drivers[number % len(drivers)], *state)
                                  for number, state in enumerate(STATES)))


async def renewed(hold: Hold, times: int = 3) -> None:
    """Waits for further answers. The client has read all but the last of them."""
    target = len(hold.renewals()) + times
    await until(lambda: len(hold.renewals()) >= target, f"{hold} is renewed after `again_ms`")


async def left(hold: Hold) -> None:
    await until(hold.has_left, f"an `end` of {hold} is confirmed")


async def on_the_bell(agents: ScriptedAgents, hold: Hold) -> None:
    await until(lambda: hold.calls[-1].is_renewed and agents.bell_of(hold.calls[-1]),
                f"a call of {hold} names a bell that is open at its agent")
