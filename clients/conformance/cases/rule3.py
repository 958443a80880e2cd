# SPDX-FileCopyrightText: The rollcall authors
# SPDX-License-Identifier: Apache-2.0
"""Rule 3: a hold that has expired or ended is over."""
import asyncio
import signal

from expectations import expect, sleep_until, until
from misbehaviour import fail_calls, keep_in
from registry import scripted
from scripted_agents import Request, ScriptedAgents
from stage import Stage

from .steps import SHORT_MS, left, on_the_bell, renewed


@scripted()
async def ended_stops_the_work_and_the_next_hold_has_a_new_id(stage: Stage) -> None:
    agents = await ScriptedAgents.start(stage)
    job = (await agents.driver()).job("lead", "scheduler", lingers=True)
    for turn, reason in enumerate(("lost", "drained", "a-later-reason"), 1):
        work, hold = await job.started(turn), await agents.hold(job, turn)
        hold.ended = reason
        await work.stopping()
        expect(not await work.check(), f"a check has passed after the hold was {reason}")
        await asyncio.sleep(0.5)
        expect(len(agents.holds) == turn, "a new hold has joined before the work had returned")
        work.finish()
        await left(hold)
        expect(not hold.ends()[0].fields.get("lapsed"), "`lapsed` is sent although nothing expired")


@scripted()
async def a_waiter_that_is_ended_joins_again(stage: Stage) -> None:
    agents = await ScriptedAgents.start(stage)
    agents.grants_at_join = False
    job = (await agents.driver()).job("lock", "report")
    hold = await agents.hold(job)
    hold.ended, agents.grants_at_join = "lost", True
    (await job.started()).finish()
    await job.done("ok")


@scripted()
async def a_worker_that_is_ended_stops_every_shard_and_joins_again(stage: Stage) -> None:
    agents = await ScriptedAgents.start(stage)
    agents.shards_at_join = 3
    job = (await agents.driver()).job("shards", "clicks", 4, lingers=True)
    await job.started(3)
    (await agents.hold(job)).ended = "lost"
    for work in job.works[:3]:
        await work.stopping()
        expect(not await work.check(), "a check has passed after the hold had ended")
    for work in job.works[:3]:
        work.finish()
    await job.started(6)


@scripted()
async def a_late_answer_revives_nothing(stage: Stage) -> None:
    """The client is paused past its deadline, and wakes to an answer that would still be valid."""
    agents = await ScriptedAgents.start(stage)
    agents.valid_ms, agents.again_ms, agents.shards_at_join = 4000, 2500, 1
    driver = await agents.driver()
    late: list[Request] = []
    job = driver.job("shards", "clicks", 4, lingers=True)
    work, hold = await job.started(), await agents.hold(job)
    if "bell" in driver.features:  # a new bell causes a call at once
        await on_the_bell(agents, hold)
    agents.grant(hold, 1)
    agents.script(keep_in(late), times=1)
    await until(lambda: late or work.is_stopping, "the hold is renewed")
    driver.signal(signal.SIGSTOP)
    await sleep_until(hold.deadline() + 0.01)
    for request in late:
        request.answer()
    driver.signal(signal.SIGCONT)
    await asyncio.sleep(0.3)
    expect(not await work.check(), "a check has passed after the hold had expired")
    await work.stopping()


@scripted()
async def work_that_hangs_after_an_expiry_blocks_nobody(stage: Stage) -> None:
    agents = await ScriptedAgents.start(stage)
    agents.valid_ms = SHORT_MS
    job = (await agents.driver()).job("lead", "scheduler", lingers=True)
    work, hold = await job.started(), await agents.hold(job)
    agents.script(fail_calls())
    await work.stopping()
    agents.heal()
    before = len(hold.calls)
    await asyncio.sleep(2)
    # One call may have been on its way, and the suite may have been slow to read the one before.
    expect(len(hold.calls) <= before + 2, "the client goes on calling for a hold that has expired")
    expect(len(agents.holds) == 1, "a new hold has joined before the work had returned")
    work.finish()
    await left(hold)
    expect(hold.ends()[0].fields.get("lapsed"), "the `end` of an expired hold lacks `lapsed`")
    await job.started(2)


@scripted()
async def a_waiter_keeps_its_place_during_an_outage(stage: Stage) -> None:
    agents = await ScriptedAgents.start(stage)
    agents.valid_ms, agents.grants_at_join = 900, False
    job = (await agents.driver()).job("lock", "report")
    hold = await agents.hold(job)
    await renewed(hold)
    agents.script(fail_calls())
    await sleep_until(hold.deadline() + 1)
    agents.valid_ms, agents.grants_at_join = 570_000, True
    agents.grant(hold)
    agents.heal()
    await job.started()
    expect(len(agents.holds) == 1, "the waiter has given up its place, although it had no work")
