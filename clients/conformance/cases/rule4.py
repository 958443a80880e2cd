# SPDX-FileCopyrightText: The rollcall authors
# SPDX-License-Identifier: Apache-2.0
"""Rule 4: each grant starts once, and stops when it is asked for or gone."""
from expectations import expect, until
from registry import scripted
from scripted_agents import ScriptedAgents
from stage import Stage

from .steps import in_every_state, renewed


@scripted()
async def a_grant_that_is_listed_again_stays_stopped(stage: Stage) -> None:
    agents = await ScriptedAgents.start(stage)
    job = (await agents.driver()).job("shards", "clicks", 4)
    hold = await agents.hold(job)
    hold.ignores_releases = True
    work = await job.work_on(2, agents.grant(hold, 2))
    await renewed(hold)
    work.finish()
    await until(lambda: hold.calls[-1].released or len(job.works) > 1, "the shard is released")
    await renewed(hold)
    await job.work_on(3, agents.grant(hold, 3))


@scripted()
async def only_the_work_that_is_asked_for_stops(stage: Stage) -> None:
    agents = await ScriptedAgents.start(stage)
    agents.shards_at_join = 2
    job = (await agents.driver()).job("shards", "clicks", 4, lingers=True)
    await job.started(2)
    hold, (kept, asked) = await agents.hold(job), sorted(job.works, key=lambda work: work.shard)
    hold.asked.add(1)
    await asked.stopping()
    await renewed(hold)
    expect(await asked.check(), "a shard that is asked for is still held, so that it can be saved")
    expect(await kept.check() and not kept.is_stopping, "a shard has stopped although not asked")


@scripted()
async def a_grant_that_is_no_longer_listed_is_lost(stage: Stage) -> None:
    agents = await ScriptedAgents.start(stage)
    for holder in await in_every_state(agents, [await agents.driver()]):
        work, hold = holder.work, holder.hold
        hold.grants.clear()
        before = len(hold.renewals())
        await work.check_until(lambda: len(hold.renewals()) > before + 3, "the hold is renewed")
        expect(not await work.check(), f"a check has passed for {work}, which is no longer listed")
        await work.stopping()


@scripted()
async def a_new_token_waits_for_the_earlier_work(stage: Stage) -> None:
    agents = await ScriptedAgents.start(stage)
    job = (await agents.driver()).job("shards", "clicks", 4, lingers=True)
    hold = await agents.hold(job)
    earlier = await job.work_on(1, agents.grant(hold, 1))
    token = agents.grant(hold, 1)
    await earlier.stopping()
    await renewed(hold)
    expect(not await earlier.check(), "a check has passed for a token that was replaced")
    earlier.finish()
    await job.work_on(1, token)
