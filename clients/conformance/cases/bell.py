# SPDX-FileCopyrightText: The rollcall authors
# SPDX-License-Identifier: Apache-2.0
"""The bell saves time, but gives no right to work, and a client survives without it."""
import asyncio
import json

from expectations import expect, now, until
from misbehaviour import fail_calls, keep_in
from registry import scripted
from scripted_agents import Request, ScriptedAgents
from stage import Stage
from transcript import Hold

from .steps import on_the_bell, renewed

#: With this `again_ms`, only the bell can cause a call during a case.
NEVER_MS = 150_000


async def waiter(stage: Stage, count: int = 1) -> ScriptedAgents:
    agents = await ScriptedAgents.start(stage, count)
    agents.again_ms, agents.grants_at_join = NEVER_MS, False
    return agents


async def hears_rings(agents: ScriptedAgents, hold: Hold) -> None:
    """It rings twice, because the opening of the bell may still cause a call of its own."""
    for _ in range(2):
        await on_the_bell(agents, hold)
        count = len(hold.calls)
        agents.ring(hold)
        await until(lambda: len(hold.calls) > count, "the bell causes a call")
    await on_the_bell(agents, hold)


@scripted("bell")
async def a_waiter_hears_of_its_turn(stage: Stage) -> None:
    agents = await waiter(stage)
    job = (await agents.driver()).job("lock", "report")
    hold = await agents.hold(job)
    await hears_rings(agents, hold)
    agents.grant(hold)
    agents.ring(hold)
    await job.started()


@scripted("bell")
async def the_holder_of_a_free_lock_hears_of_its_drain(stage: Stage) -> None:
    agents = await ScriptedAgents.start(stage)
    agents.again_ms = NEVER_MS
    job = (await agents.driver()).job("lock", "report")
    work, hold = await job.started(), await agents.hold(job)
    await hears_rings(agents, hold)
    hold.ended = "drained"
    agents.ring(hold)
    await work.stopping()


@scripted("bell")
async def a_ring_during_a_call_causes_another(stage: Stage) -> None:
    agents = await waiter(stage)
    job = (await agents.driver()).job("lock", "report")
    hold = await agents.hold(job)
    await on_the_bell(agents, hold)
    kept: list[Request] = []
    agents.script(keep_in(kept), times=1)

    def has_called() -> bool:
        agents.ring(hold)  # again and again, as the client may not have read its last answer yet
        return bool(kept)

    await until(has_called, "the bell causes a call")
    agents.grant(hold)
    agents.ring(hold)
    await asyncio.sleep(0.5)
    kept[0].answer()
    await job.started()


@scripted("bell")
async def a_bell_that_is_closed_or_unknown_is_opened_again(stage: Stage) -> None:
    agents = await waiter(stage)
    hold = await agents.hold((await agents.driver()).job("lock", "report"))
    await on_the_bell(agents, hold)
    for bell in agents.bells.values():
        bell.hang_up()
    await on_the_bell(agents, hold)
    agents.ring(hold)
    agents.bells.clear()
    await on_the_bell(agents, hold)


@scripted("bell")
async def the_bell_moves_to_the_next_agent(stage: Stage) -> None:
    agents = await waiter(stage, 2)
    hold = await agents.hold((await agents.driver()).job("lock", "report"))
    await on_the_bell(agents, hold)
    broken = hold.calls[-1].agent
    agents.script(fail_calls(), when=lambda call: call.agent == broken)
    agents.ring(hold)
    await until(lambda: hold.calls[-1].agent != broken, "a call goes to the next agent")
    await on_the_bell(agents, hold)
    await until(lambda: sum(bell.is_open for bell in agents.bells.values()) == 1,
                "the earlier bell is closed")


@scripted()
async def work_goes_on_without_a_bell(stage: Stage) -> None:
    agents = await ScriptedAgents.start(stage)
    agents.bell_status, agents.grants_at_join = 503, False
    began = now()
    driver = await agents.driver()
    job = driver.job("lock", "report")
    hold = await agents.hold(job)
    await renewed(hold, 10)
    agents.grant(hold)
    await job.started()
    expect(agents.bell_requests < 3 + 5 * (now() - began),
           f"the client has asked for the bell {agents.bell_requests} times, without a pause")
    if "bell" in driver.features:
        agents.bell_status = 200
        await on_the_bell(agents, hold)


@scripted("bell")
async def a_flood_of_rings_gives_no_right_to_work(stage: Stage) -> None:
    agents = await waiter(stage)
    job = (await agents.driver()).job("lock", "report")
    hold = await agents.hold(job)
    await on_the_bell(agents, hold)
    ids = json.dumps({"ids": [*(f"another-hold-{number}" for number in range(16_383)), hold.id]})
    for bell in agents.bells.values():
        bell.write_chunk(f"event: stale\ndata: {{}}\n\nevent: bell\ndata: {ids}\n\n")
    for _ in range(2000):
        agents.ring(hold)
    await renewed(hold, 1)
    await on_the_bell(agents, hold)
    agents.grant(hold)
    agents.ring(hold)
    await job.started()
