# SPDX-FileCopyrightText: The rollcall authors
# SPDX-License-Identifier: Apache-2.0
"""Rule 2: the deadline counts from the sending, and each check reads the clock."""
import asyncio
import signal

from expectations import expect, now, sleep_until
from misbehaviour import fail_request, in_turn, quick_failures, silence, slow
from registry import scripted
from scripted_agents import ScriptedAgents
from stage import Stage

from .steps import SHORT_MS, STATES, Holder, in_every_state, renewed


async def all_lose_in_time(holders: list[Holder]) -> None:
    async def watch(holder: Holder) -> None:
        work, hold = holder.work, holder.hold
        await work.check_until(lambda: work.held_until > hold.deadline(), "its deadline has passed")
        expect(work.is_lost, f"{work} has outlasted its deadline")
        await work.stopping()

    await asyncio.gather(*map(watch, holders))


@scripted()
async def a_slow_answer_counts_from_its_sending(stage: Stage) -> None:
    agents = await ScriptedAgents.start(stage)
    agents.valid_ms = 4500
    driver = await agents.driver()
    job = driver.job("lock", "report", lingers=True)
    holder = Holder(await job.started(), await agents.hold(job))
    agents.script(slow(2), times=1)
    agents.script(silence)
    await asyncio.sleep(1.7)
    driver.job("lock", "export")  # a later request must not lend the slow one its time
    await all_lose_in_time([holder])


@scripted()
async def a_slow_answer_to_a_release_counts_from_its_sending(stage: Stage) -> None:
    agents = await ScriptedAgents.start(stage)
    agents.valid_ms, agents.shards_at_join = 4500, 2
    job = (await agents.driver()).job("shards", "clicks", 4, lingers=True)
    hold = await agents.hold(job)
    agents.script(slow(2), when=lambda call: call.released, times=1)
    agents.script(silence, when=lambda _: any(call.released for call in hold.calls))
    (await job.started(2)).finish()
    await all_lose_in_time([Holder(job.works[0], hold)])


@scripted()
async def no_failure_moves_the_deadline(stage: Stage) -> None:
    agents = await ScriptedAgents.start(stage)
    agents.valid_ms = SHORT_MS
    holders = await in_every_state(agents, [await agents.driver()])
    agents.script(in_turn(quick_failures()))
    await all_lose_in_time(holders)


@scripted()
async def work_stops_in_time_when_all_agents_refuse_it(stage: Stage) -> None:
    agents = await ScriptedAgents.start(stage)
    agents.valid_ms = SHORT_MS
    holders = await in_every_state(agents, [await agents.driver()])
    agents.script(fail_request(401, "token-unknown", "this API token has been revoked"))
    await all_lose_in_time(holders)
    lock = holders[0].work
    lock.finish()
    await lock.job.done("denied", "lost")


@scripted()
async def the_first_check_after_a_pause_fails(stage: Stage) -> None:
    """Each check is due during the pause, so it races the client's timers, and usually wins."""
    agents = await ScriptedAgents.start(stage)
    agents.valid_ms = SHORT_MS
    drivers = [await agents.driver() for _ in STATES]
    for _ in range(2):
        holders = await in_every_state(agents, drivers)
        unchecked = await drivers[0].job("lock", f"report-{len(agents.holds)}", lingers=True
                                         ).started()
        agents.script(silence)
        due = now() + SHORT_MS / 1000
        checks = asyncio.gather(*(one.work.check(busy=due - now()) for one in holders))
        await asyncio.sleep(0.3)
        for driver in drivers:
            driver.signal(signal.SIGSTOP)
        await sleep_until(due + 0.4)
        unchecked.finish()
        for driver in drivers:
            driver.signal(signal.SIGCONT)
        await checks
        agents.heal()
        await unchecked.job.done("lost")


@scripted()
async def a_grant_that_arrives_after_its_deadline_is_not_started(stage: Stage) -> None:
    agents = await ScriptedAgents.start(stage)
    agents.valid_ms = 400
    agents.script(slow(0.8))
    job = (await agents.driver()).job("lock", "report")
    await renewed(await agents.hold(job), 3)
    agents.valid_ms = 570_000
    agents.heal()
    await job.started()


@scripted("clock")
async def a_lease_runs_out_while_the_host_sleeps(stage: Stage) -> None:
    agents = await ScriptedAgents.start(stage)
    driver = await agents.driver()
    works = [holder.work for holder in await in_every_state(agents, [driver])]
    agents.script(silence)
    await asyncio.gather(driver.ask("sleep", agents.valid_ms), *(work.check() for work in works))
    for work in works:
        expect(work.is_lost, f"a check of {work} has passed after the host had slept too long")
        await work.stopping()


@scripted("clock")
async def setting_the_clock_back_extends_no_lease(stage: Stage) -> None:
    agents = await ScriptedAgents.start(stage)
    agents.valid_ms = SHORT_MS
    driver = await agents.driver()
    job = driver.job("lead", "scheduler", lingers=True)
    work, hold = await job.started(), await agents.hold(job)
    agents.script(silence)
    await driver.ask("set-clock", -3_600_000)
    await sleep_until(hold.deadline())
    await work.check()
