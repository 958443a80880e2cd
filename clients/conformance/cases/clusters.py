# SPDX-FileCopyrightText: The rollcall authors
# SPDX-License-Identifier: Apache-2.0
"""A list of agents that leads to two clusters, or to a cluster that is no longer the same."""
from expectations import expect, now, until
from misbehaviour import keep_in, lose_answer
from registry import scripted
from scripted_agents import Request, ScriptedAgents
from stage import Stage
from transcript import Hold

from .steps import renewed

#: How long a client must try to reach its own cluster before it follows a copy.
SEARCH_SECONDS = 3


@scripted()
async def no_call_is_served_by_another_cluster(stage: Stage) -> None:
    agents = await ScriptedAgents.start(stage, 3)
    agents.clusters = {0: "Ours", 1: "Theirs", 2: "Ours"}
    job = (await agents.driver()).job("lead", "scheduler")
    hold = await agents.hold(job)
    await job.started()

    def has_strayed() -> bool:
        return any(call.agent == 1 for call in hold.calls) or any(at == 1 for at, _ in agents.bells)

    agents.down = {0, 2}  # a failure is no refusal, however long it lasts
    await until(lambda: agents.refusals.count(1) >= 5 or has_strayed() or job.outcome,
                "the client goes on trying all agents")
    expect(not has_strayed(), "a request has gone to another cluster without the client's id")
    expect(not job.outcome, f"the job has ended with {job.outcome} instead of trying again")
    agents.down = set()
    await renewed(hold)


@scripted()
async def a_late_answer_of_another_cluster_grants_nothing(stage: Stage) -> None:
    """It is sent while the client has no id, as its first agent is one of 0.4.0."""
    agents = await ScriptedAgents.start(stage)
    agents.bell_status = 503
    driver = await agents.driver()
    early = driver.job("lock", "report")
    early_hold = await agents.hold(early)
    await early.started()
    kept: list[Request] = []
    agents.script(keep_in(kept), when=lambda call: call.hold.group == "backup", times=1)
    late = driver.job("lock", "backup")
    await until(lambda: kept, "the second lock joins")
    agents.script(lose_answer, when=lambda call: call.hold.group == "backup")
    agents.clusters = {0: "Ours"}
    await renewed(early_hold)
    kept[0].exchange.cluster = "Theirs"
    kept[0].answer()
    late_hold = await agents.hold(late)
    await until(lambda: len(late_hold.calls) > 1, "the second lock calls again")
    expect("ticket" not in late_hold.calls[1].fields, "it has taken another cluster's answer")


async def _with_a_copy(stage: Stage) -> tuple[ScriptedAgents, Hold]:
    """The second of three agents is in a restored copy of the cluster."""
    agents = await ScriptedAgents.start(stage, 3)
    agents.clusters, agents.predecessors = {0: "Former", 1: "Restored", 2: "Former"}, {"Former"}
    hold = await agents.hold((await agents.driver()).job("lead", "scheduler"))
    await renewed(hold)
    return agents, hold


def _has_moved(agents: ScriptedAgents) -> bool:
    return any(call.agent == 1 for hold in agents.holds for call in hold.calls)


@scripted()
async def a_copy_is_not_followed_while_the_own_cluster_answers(stage: Stage) -> None:
    agents, _ = await _with_a_copy(stage)
    agents.down, agents.without_quorum = {0}, {2}
    await until(lambda: agents.refusals, "the client asks the copy")
    end = now() + 2 * SEARCH_SECONDS
    await until(lambda: _has_moved(agents) or now() > end, "the time is over")
    expect(not _has_moved(agents), "it has moved to the copy although its own cluster answers")


@scripted()
async def a_restored_cluster_is_followed_once_the_former_stays_silent(stage: Stage) -> None:
    agents, _ = await _with_a_copy(stage)
    agents.down, silent_since = {0, 2}, now()
    await until(lambda: _has_moved(agents), "the client follows the restored cluster")
    expect(now() - silent_since >= SEARCH_SECONDS, "it has given its own cluster up too soon")
    shown = agents.requests[-1].exchange.headers.get("x-rollcall-cluster")
    expect(shown == "Restored", f"the client sends the id {shown}")


@scripted()
async def once_all_refuse_the_client_begins_anew_at_its_first_agent(stage: Stage) -> None:
    agents = await ScriptedAgents.start(stage, 3)
    agents.clusters = dict.fromkeys(range(3), "Former")
    hold = await agents.hold((await agents.driver()).job("lead", "scheduler"))
    agents.down = {0, 1}
    await until(lambda: hold.calls[-1].agent == 2, "the client moves on")
    await renewed(hold)
    agents.down = set()
    before = len(hold.calls)
    agents.clusters = {0: "Founded", 1: "Theirs", 2: "Theirs"}
    await until(lambda: len(hold.calls) > before + 2, "an agent serves the client again")
    expect({call.agent for call in hold.calls[before:]} == {0}, "it has not begun at the first")
