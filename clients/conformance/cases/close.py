# SPDX-FileCopyrightText: The rollcall authors
# SPDX-License-Identifier: Apache-2.0
"""A client that is closed ends its holds, and lets the process exit."""
import asyncio

from expectations import expect, until
from misbehaviour import fail_calls, silence
from registry import scripted
from scripted_agents import ScriptedAgents
from stage import Stage


@scripted()
async def close_waits_for_the_work_and_ends_every_hold(stage: Stage) -> None:
    agents = await ScriptedAgents.start(stage)
    driver = await agents.driver()
    work = await driver.job("lead", "scheduler", lingers=True).started()
    agents.script(fail_calls(), when=lambda call: call.is_end)
    finished = driver.job("lock", "export")
    (await finished.started()).finish()
    await finished.done("ok")
    agents.grants_at_join = False
    await agents.hold(driver.job("lock", "report"))
    await agents.hold(driver.job("shards", "clicks", 4))
    closing = driver.job("close")
    await work.stopping()
    await asyncio.sleep(0.3)
    expect(not closing.outcome, "the client has closed before its work had returned")
    agents.heal()
    agents.script(fail_calls(), when=lambda call: call.hold.group == "export", times=3)
    work.finish()
    await closing.done("ok")
    await driver.exit()
    await until(lambda: all(hold.ended for hold in agents.holds), "every hold has sent `end`")


@scripted()
async def close_returns_although_no_agent_answers(stage: Stage) -> None:
    agents = await ScriptedAgents.start(stage)
    driver = await agents.driver()
    await driver.job("lead", "scheduler").started()
    agents.script(silence)
    await driver.job("close").done("ok", "unavailable")
    await driver.exit()
