# SPDX-FileCopyrightText: The rollcall authors
# SPDX-License-Identifier: Apache-2.0
"""A holder changes its meta."""
from collections.abc import Callable

from expectations import expect, until
from http_server import Exchange, response
from real_agents import Cluster
from registry import real, scripted
from scripted_agents import ScriptedAgents, error
from stage import Stage

from .steps import renewed


def refuse_call(status: int, code: str, message: str = "no") -> Callable[[Exchange], None]:
    return lambda exchange: exchange.write(
        response(200, {"answers": [error(status, code, message)]}))


def refuse_request(status: int, code: str) -> Callable[[Exchange], None]:
    return lambda exchange: exchange.write(response(status, error(status, code, "no")))


@scripted("set-meta")
async def a_change_moves_on_only_if_nothing_was_done(stage: Stage) -> None:
    agents = await ScriptedAgents.start(stage, 2)
    work = await (await agents.driver()).job("lock", "report").started()
    for script in (refuse_call(503, "no-quorum"), refuse_request(503, "overloaded")):
        agents.meta_scripts.append(script)
        await work.set_meta("moved").done("ok")
        expect(agents.meta_calls[-2][0] != agents.meta_calls[-1][0], "one agent was asked twice")
    for script in (Exchange.hang_up, refuse_call(504, "timeout"), refuse_request(503, "stopping")):
        agents.meta_calls.clear()
        agents.meta_scripts.append(script)
        job = work.set_meta("unknown")
        await until(lambda: job.outcome, "the change ends")
        expect(len(agents.meta_calls) == 1, "a change that may have taken effect was sent again")
        await job.done("unavailable")
    expect(await work.check(), f"{work} has lost its lease")


@scripted("set-meta")
async def a_change_without_an_answer_ends_and_delays_no_renewal(stage: Stage) -> None:
    agents = await ScriptedAgents.start(stage)
    work = await (await agents.driver()).job("lead", "scheduler").started()
    hold = await agents.hold(work.job)
    agents.meta_scripts.append(lambda _: None)
    job = work.set_meta("stuck")
    await until(lambda: agents.meta_calls, "the change arrives")
    await renewed(hold)
    expect(not job.outcome, "the renewals have waited for the change")
    await job.done("unavailable")


@scripted("set-meta")
async def only_an_unknown_member_is_a_loss(stage: Stage) -> None:
    agents = await ScriptedAgents.start(stage)
    work = await (await agents.driver()).job("lock", "report", lingers=True).started()
    for script, outcome in ((refuse_request(400, "invalid-value"), "too-old"),
                            (refuse_call(409, "not-allowed", "needs-upgrade: wait"), "too-old"),
                            (refuse_call(409, "not-allowed"), "conflict"),
                            (refuse_call(400, "invalid-value"), "invalid")):
        agents.meta_scripts.append(script)
        await work.set_meta("refused").done(outcome)
        await renewed(await agents.hold(work.job), 2)
        expect(await work.check() and not work.is_stopping, f"a refusal has disturbed {work}")
    agents.meta_scripts.append(refuse_call(404, "unknown-member"))
    await work.set_meta("gone").done("lost")
    expect(not await work.check(), "a check has passed after the change had found the loss")
    await work.stopping()
    await work.set_meta("late").done("lost")
    expect(agents.meta_calls[-1][1] == {"step": "gone"}, "a lost lease has sent a change")


@real("set-meta")
async def others_see_the_meta_of_a_leader_and_a_worker(stage: Stage) -> None:
    cluster = await Cluster.start(stage)
    agent, = cluster.agents
    driver = await cluster.driver()
    # A worker that is drained keeps its lease, so that it can save its state.
    for kind, after_drain in (("shards", "ok"), ("lead", "lost")):
        work = await driver.job(kind, kind, lingers=True).started()
        await work.set_meta("é").done("ok")
        await work.set_meta("x" * 1025).done("invalid")
        member, = (await agent.ask("GET", f"/v1/groups/{kind}?consistency=linearizable"))["members"]
        expect(member["meta"].get("step") == "é", f"others see the meta {member['meta']}")
        await agent.ask("POST", f"/v1/groups/{kind}/members/{member['id']}/drain")
        await work.set_meta("drained").done(after_drain)
