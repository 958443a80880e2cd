# SPDX-FileCopyrightText: The rollcall authors
# SPDX-License-Identifier: Apache-2.0
"""Rule 5: a grant is given up only after its work has returned, and then for certain."""
import asyncio

from expectations import expect, until
from misbehaviour import fail_calls, keep_in, lose_answer, quick_failures, silence
from registry import scripted
from scripted_agents import Request, ScriptedAgents
from stage import Stage
from transcript import Hold

from .steps import in_every_state, left, renewed


@scripted()
async def end_follows_the_work_and_is_repeated(stage: Stage) -> None:
    agents = await ScriptedAgents.start(stage)
    job = (await agents.driver()).job("lead", "scheduler", lingers=True)
    work, hold = await job.started(), await agents.hold(job)
    job.cancel()
    await work.stopping()
    before = len(hold.calls)
    await until(lambda: len(hold.calls) > before + 3 or hold.ends(),
                "the hold is renewed while its work is stopping")
    expect(await work.check(), "work that is cancelled still holds its lease until it returns")
    for script in (*quick_failures(), silence):
        agents.script(script, when=lambda call: call.is_end, times=1)
    work.finish()
    await left(hold)
    await job.done("cancelled")


@scripted()
async def an_end_that_finds_no_lease_is_a_loss(stage: Stage) -> None:
    agents = await ScriptedAgents.start(stage)
    driver = await agents.driver()
    for kind in ("lock", "lead"):
        job = driver.job(kind, f"report-{kind}")
        work, hold = await job.started(), await agents.hold(job)

        async def lose_lease(request: Request, hold: Hold = hold) -> None:
            hold.ended = "lost"
            request.answer()

        agents.script(lose_lease, when=lambda call: call.is_end, times=1)
        work.finish()
        if kind == "lead":
            (await job.started(2)).finish()
        await job.done("lost" if kind == "lock" else "ok")


@scripted()
async def an_end_whose_answer_was_lost_is_no_loss(stage: Stage) -> None:
    agents = await ScriptedAgents.start(stage, 2)
    job = (await agents.driver()).job("lock", "report")
    work, hold = await job.started(), await agents.hold(job)
    agents.script(lose_answer, when=lambda call: call.is_end, times=1)
    work.finish()
    await job.done("ok")
    await left(hold)


@scripted()
async def released_follows_the_work_at_once_and_is_repeated(stage: Stage) -> None:
    agents = await ScriptedAgents.start(stage)
    job = (await agents.driver()).job("shards", "clicks", 4, lingers=True)
    hold = await agents.hold(job)
    work = await job.work_on(1, agents.grant(hold, 1))
    hold.asked.add(1)
    await work.stopping()
    await renewed(hold)
    agents.again_ms = 150_000
    await renewed(hold, 1)
    await asyncio.sleep(0.3)
    for script in (fail_calls(), silence):
        agents.script(script, times=1)
    work.finish()
    await until(lambda: not hold.grants, "the shard is released, long before `again_ms`")


@scripted()
async def a_grant_that_is_asked_for_before_its_start_is_released(stage: Stage) -> None:
    agents = await ScriptedAgents.start(stage)
    job = (await agents.driver()).job("shards", "clicks", 4)
    hold = await agents.hold(job)
    agents.grant(hold, 1)
    hold.asked.add(1)
    await until(lambda: not hold.grants, "the shard is released")


@scripted()
async def work_that_fails_is_released(stage: Stage) -> None:
    agents = await ScriptedAgents.start(stage)
    driver = await agents.driver()
    for kind in ("lock", "lead"):
        job = driver.job(kind, f"report-{kind}")
        (await job.started()).finish("error")
        await job.done("failed")
        await left(await agents.hold(job))
    job = driver.job("shards", "clicks", 4)
    hold = await agents.hold(job)
    failing, other = [await job.work_on(shard, agents.grant(hold, shard)) for shard in (0, 1)]
    failing.finish("error")
    await until(lambda: 0 not in hold.grants, "the shard whose work has failed is released")
    expect(await other.check() and not other.is_stopping, "one shard's failure has stopped another")
    job.lingers = True
    hold.asked.add(1)
    await other.stopping()
    other.finish("error")
    await until(lambda: not hold.grants, "the shard whose work has failed to stop is released")


@scripted()
async def a_check_fails_after_the_release(stage: Stage) -> None:
    """Something that the work has started may still have its lease."""
    agents = await ScriptedAgents.start(stage)
    for holder in await in_every_state(agents, [await agents.driver()]):
        work, hold = holder.work, holder.hold
        agents.script(silence, when=lambda call: call.released or call.is_end)
        work.finish()
        await until(lambda: any(call.released or call.is_end for call in hold.calls),
                    f"{work} is given up")
        expect(not await work.check(), f"a check of {work} has passed after it was given up")
        agents.heal()


@scripted()
async def a_join_that_is_cancelled_is_ended(stage: Stage) -> None:
    agents = await ScriptedAgents.start(stage)
    agents.script(keep_in([]), when=lambda call: not call.is_end)
    job = (await agents.driver()).job("lock", "report")
    hold = await agents.hold(job)
    job.cancel()
    await job.done("cancelled")
    await left(hold)


@scripted()
async def a_worker_that_is_stopping_hands_over_shard_by_shard(stage: Stage) -> None:
    agents = await ScriptedAgents.start(stage)
    job = (await agents.driver()).job("shards", "clicks", 4, lingers=True)
    hold = await agents.hold(job)
    quick, tardy = [await job.work_on(shard, agents.grant(hold, shard)) for shard in (0, 1)]
    job.cancel()
    await quick.stopping()
    quick.finish()
    await until(lambda: 0 not in hold.grants, "the first shard is released")
    expect(hold.calls[-1].fields.get("drain"), "the calls of a stopping worker lack `drain`")
    await tardy.stopping()
    tardy.finish()
    await left(hold)
    await job.done("cancelled")
