# SPDX-FileCopyrightText: The rollcall authors
# SPDX-License-Identifier: Apache-2.0
"""What the caller is told when its job cannot be done."""
import socket

from expectations import expect, until
from http_server import response
from misbehaviour import fail_calls, fail_request, lose_answer, page, send, silence, slow
from registry import scripted
from scripted_agents import ScriptedAgents
from stage import Stage

from .steps import left

#: An agent of 0.3.0 refuses the first field that it does not know.
REFUSALS_OF_0_3_0 = {
    "calls[0].action": 'found "hold"; allowed: read, join, renew, release, hand_over or drain',
    "bell": "unknown field 'bell'; allowed: calls, witness",
}


@scripted()
async def a_refusal_reaches_the_caller_with_its_message(stage: Stage) -> None:
    agents = await ScriptedAgents.start(stage, 2)
    driver = await agents.driver()
    message = "this says what to do"
    for number, (kind, script, outcome) in enumerate((
            ("lead", fail_request(401, "token-unknown", message), "denied"),
            ("lock", fail_request(403, "role-too-low", message), "denied"),
            ("try", fail_calls(403, "outside-prefix", message), "denied"),
            ("shards", fail_calls(409, "not-allowed", message), "conflict"),
            ("lock", fail_calls(400, "invalid-value", message), "invalid"))):
        agents.heal()
        agents.script(script)
        job = driver.job(kind, f"report-{number}")
        await job.done(outcome)
        expect(message in job.message, f"the error lacks the agent's message: {job.message}")


@scripted()
async def a_conflict_is_reported_although_an_agent_is_down(stage: Stage) -> None:
    agents = await ScriptedAgents.start(stage, 2)
    agents.script(lose_answer, when=lambda call: call.agent == 1)
    agents.script(fail_calls(409, "not-allowed", "this group has 64 shards"))
    await (await agents.driver()).job("shards", "clicks", 32).done("conflict")


@scripted()
async def the_refusal_of_one_agent_is_not_final(stage: Stage) -> None:
    agents = await ScriptedAgents.start(stage, 2)
    agents.script(fail_request(401, "token-unknown", "this agent has not read its tokens yet"),
                  when=lambda call: call.agent == 0)
    agents.script(fail_calls(), times=3)
    agents.grants_at_join = False
    job = (await agents.driver()).job("lock", "report")
    hold = await agents.hold(job)
    for _ in range(4):  # refusals do not add up if answers come between them
        before = len(hold.renewals())
        await until(lambda: len(hold.renewals()) > before + 2 or job.outcome, "the hold is renewed")
        agents.heal()
        agents.script(fail_request(401, "token-unknown", "the tokens are being rotated"), times=1)
    agents.grant(hold)
    await job.started()


@scripted()
async def a_refused_call_fails_no_other_in_its_request(stage: Stage) -> None:
    agents = await ScriptedAgents.start(stage)
    agents.script(slow(0.5), when=lambda call: call.hold.group == "report", times=1)
    agents.script(fail_calls(409, "not-allowed", "this lock has another limit",
                             only=lambda call: call.hold.group == "orders/7"))
    driver = await agents.driver()
    await agents.hold(driver.job("lock", "report"))  # the other joins pile up behind this one
    jobs = [driver.job("lock", f"orders/{number}") for number in range(10)]
    await jobs.pop(7).done("conflict")
    for job in jobs:
        expect(await (await job.started()).check(), f"the lock {job.group} is lost")


@scripted()
async def an_agent_without_hold_is_called_too_old(stage: Stage) -> None:
    agents = await ScriptedAgents.start(stage)
    driver = await agents.driver()
    for number, (field, message) in enumerate(REFUSALS_OF_0_3_0.items()):
        agents.heal()
        agents.script(send(response(400, {
            "error": {"code": "invalid-value", "message": message, "field": field}})))
        job = driver.job("lead", f"scheduler-{number}")
        await job.done("too-old")
        expect("0.4.0" in job.message, f"the error does not name the version 0.4.0: {job.message}")


@scripted()
async def held_is_not_confused_with_could_not_ask(stage: Stage) -> None:
    agents = await ScriptedAgents.start(stage)
    driver = await agents.driver()
    for number, script in enumerate((fail_calls(), silence)):
        agents.script(script, when=lambda call: not call.is_end)
        job = driver.job("try", f"report-{number}")
        await job.done("unavailable")
        await left(await agents.hold(job))
        agents.heal()
    agents.grants_at_join = False
    job = driver.job("try", "report")
    await job.done("held")
    await left(await agents.hold(job))


@scripted()
async def another_server_is_not_taken_for_an_agent(stage: Stage) -> None:
    agents = await ScriptedAgents.start(stage)
    driver = await agents.driver()
    bodies: list[object] = [None, {}, {"answers": []}, {"answers": [{}]}, {"answers": [None]}]
    for number, script in enumerate((page(404), page(200), send(b"-ERR unknown command\r\n\r\n"),
                                     *(send(response(200, body)) for body in bodies))):
        agents.heal()
        agents.script(script, when=lambda call: not call.is_end)
        job = driver.job("try", f"report-{number}")
        await job.done("unavailable", "invalid")
        expect(agents.addresses[0] in job.message, f"the error lacks the address: {job.message}")
        await left(await agents.hold(job))


@scripted()
async def an_address_without_a_listener_is_named(stage: Stage) -> None:
    unused = stage.enter_context(socket.socket())
    unused.bind(("127.0.0.1", 0))
    address = "{}:{}".format(*unused.getsockname())
    job = (await stage.start_driver({"ROLLCALL_HTTP": address})).job("try", "report")
    await job.done("unavailable")
    expect(address in job.message, f"the error lacks the address: {job.message}")
