# SPDX-FileCopyrightText: The rollcall authors
# SPDX-License-Identifier: Apache-2.0
"""Rule 1: a new random id, one call at a time, the latest ticket, and the next agent."""
from collections.abc import Callable

from expectations import expect, now, until
from misbehaviour import fail_calls, lose_answer, quick_failures, silence, slow, trickle
from registry import scripted
from scripted_agents import ScriptedAgents
from stage import Stage

from .steps import left, renewed


@scripted()
async def ids_are_random(stage: Stage) -> None:
    agents = await ScriptedAgents.start(stage)
    for _ in range(2):
        await (await agents.driver()).job("lock", "report").started()
    first, second = (hold.id for hold in (agents.holds[0], agents.holds[-1]))
    expect(sum(a != b for a, b in zip(first, second)) >= 8,
           f"the ids {first} and {second} of two processes are too alike to be random")


@scripted()
async def a_lost_join_is_repeated_with_its_id_at_the_next_agent(stage: Stage) -> None:
    agents = await ScriptedAgents.start(stage, 2)
    agents.script(lose_answer, when=lambda call: call.agent == 0)
    await (await agents.driver()).job("lock", "exports", 3).started()
    expect(len(agents.holds) == 1, "the join was repeated with another id")


@scripted()
async def the_latest_ticket_is_sent_back(stage: Stage) -> None:
    agents = await ScriptedAgents.start(stage)
    agents.shards_at_join = 2
    job = (await agents.driver()).job("shards", "clicks", 4)
    hold = await agents.hold(job)
    (await job.started(2)).finish()
    await renewed(hold, 12)
    expect(len({call.fields.get("ticket") for call in hold.calls}) > 3,
           "the calls do not carry the ticket of the latest answer")


@scripted()
async def renewals_go_on_after_every_kind_of_failure(stage: Stage) -> None:
    agents = await ScriptedAgents.start(stage)
    job = (await agents.driver()).job("lead", "scheduler")
    work, hold = await job.started(), await agents.hold(job)
    for script in (*quick_failures(), slow(3.2)):
        agents.script(script, times=1)
    await renewed(hold, 12)
    expect(await work.check(), "a failed call has ended the lease before its deadline")


@scripted()
async def one_call_is_open_at_a_time(stage: Stage) -> None:
    agents = await ScriptedAgents.start(stage)
    agents.script(slow(0.8))
    job = (await agents.driver()).job("shards", "clicks", 4)
    hold = await agents.hold(job)
    work = await job.work_on(0, agents.grant(hold))
    releases: list[Callable[[], None]] = [work.finish, job.cancel]
    for release in releases:
        await renewed(hold, 1)
        await until(lambda: not hold.calls[-1].is_answered, "the next call arrives")
        agents.ring(hold)
        release()
    await left(hold)


@scripted()
async def half_an_answer_times_out(stage: Stage) -> None:
    agents = await ScriptedAgents.start(stage, 2)
    job = (await agents.driver()).job("lead", "scheduler")
    work, hold = await job.started(), await agents.hold(job)
    broken = hold.calls[-1].agent
    agents.script(trickle, when=lambda call: call.agent == broken)
    await until(lambda: [call.agent for call in hold.calls[-5:]] == [1 - broken] * 5,
                "the client gives up half an answer, and stays with the next agent")
    expect(await work.check(), "a failed call has ended the lease before its deadline")


@scripted()
async def the_timeout_leaves_time_for_every_agent(stage: Stage) -> None:
    agents = await ScriptedAgents.start(stage, 5)
    driver = await agents.driver()
    await driver.job("lead", "scheduler").started()
    agents.script(silence, when=lambda call: call.agent < 2)
    job = driver.job("lock", "report", ttl=8)
    await job.started()
    longest = max(call.timeout for call in (await agents.hold(job)).calls)
    expect(longest < 0.81, f"for five agents and a ttl of 8 s, the timeout is {longest} s, not 0.8")


@scripted()
async def holds_that_fail_in_turn_each_reach_every_agent(stage: Stage) -> None:
    """Each failure of one hold moves the client back to where the other has just failed."""
    agents = await ScriptedAgents.start(stage, 2)
    agents.script(slow(0.3, fail_calls()))
    driver = await agents.driver()
    holds = [await agents.hold(driver.job("lock", group)) for group in ("report", "export")]
    await until(lambda: all(len(hold.calls) > 6 for hold in holds), "the calls are repeated")
    for hold in holds:
        order = "".join(str(call.agent + 1) for call in hold.calls)
        expect("1111" not in order and "2222" not in order,
               f"{hold} keeps calling the agent at which it has failed: {order}")


@scripted()
async def a_failed_call_is_repeated_after_a_pause(stage: Stage) -> None:
    agents = await ScriptedAgents.start(stage)
    agents.script(fail_calls(), times=8)
    job = (await agents.driver()).job("lock", "report")
    asked = now()
    seconds = (await job.started()).started - asked
    expect(seconds > 1, f"eight failed calls came within {seconds:.3f} s, not 250 ms apart")
