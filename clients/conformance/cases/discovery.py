# SPDX-FileCopyrightText: The rollcall authors
# SPDX-License-Identifier: Apache-2.0
"""Services, lookups and watches, with real agents."""
import signal
import socket

from driver import Driver, Job
from expectations import expect, until
from real_agents import Agent, Cluster
from registry import real
from stage import Stage

from .real import SHORT_TTL


def listen(stage: Stage, agent: Agent) -> tuple[int, str]:
    """Opens a port that passes the agent's check. Returns it, and the instance's address."""
    port = stage.enter_context(socket.create_server((agent.host, 0), backlog=1000)).getsockname()[1]
    return port, f"{agent.host}:{port}"


async def serve(driver: Driver, port: int, ttl: float = 600) -> Job:
    job = driver.job("serve", "checkout", port, ttl)
    await job.shows(f"checkout-{port}")
    return job


async def join(agent: Agent, member: str, address: str) -> None:
    await agent.ask("PUT", f"/v1/groups/billing%2Fscheduler/members/{member}", {"address": address})


async def leave(agent: Agent, member: str) -> None:
    await agent.ask("DELETE", f"/v1/groups/billing%2Fscheduler/members/{member}")


@real("discovery")
async def a_service_is_found_while_it_is_served(stage: Stage) -> None:
    cluster = await Cluster.start(stage)
    server, caller = await cluster.driver(), await cluster.driver()
    port, address = listen(stage, cluster.agents[0])
    watch = caller.job("watch-service", "checkout")
    await watch.shows()
    serving = await serve(server, port)
    await watch.shows(address)
    await caller.job("lookup", "checkout").shows(address)
    serving.cancel()
    await serving.done("cancelled")
    await watch.shows()
    await caller.job("lookup", "checkout").shows()
    await serve(server, port)
    await watch.shows(address)
    await server.job("close").done("ok")
    await watch.shows()
    await caller.job("close").done("ok")
    await watch.done("cancelled", "ok")
    await server.exit()
    await caller.exit()


@real("discovery")
async def a_service_returns_after_a_pause_or_a_cut(stage: Stage) -> None:
    cluster = await Cluster.start(stage)
    link = await cluster.link(cluster.agents[0])
    server = await cluster.driver(link.address)
    port, address = listen(stage, cluster.agents[0])
    watch = (await cluster.driver()).job("watch-service", "checkout")
    await serve(server, port, SHORT_TTL)
    await watch.shows(address)
    server.signal(signal.SIGSTOP)
    await watch.shows()
    server.signal(signal.SIGCONT)
    await watch.shows(address)
    link.cut()
    await watch.shows()
    link.mend()
    await watch.shows(address)


@real("discovery")
async def a_service_returns_after_a_new_founding(stage: Stage) -> None:
    """Only the first agent takes services, but the client must hear the refusals of all."""
    cluster = await Cluster.start(stage)
    agent, = cluster.agents
    port, address = listen(stage, agent)
    await serve(await cluster.driver(agent.http, f"unix:{agent.socket}"), port, SHORT_TTL)
    await agent.found_anew()
    await (await cluster.driver()).job("watch-service", "checkout").shows(address)


@real("discovery")
async def a_service_returns_after_a_recovery_although_agents_stay_down(stage: Stage) -> None:
    cluster = await Cluster.start(stage, 3)
    agent = cluster.agents[0]
    port, address = listen(stage, agent)
    await serve(await cluster.driver(), port, SHORT_TTL)
    for lost in cluster.agents[1:]:
        lost.kill()
    await agent.recover()
    await agent.ready()
    agent.kill()
    (agent.directory / "data/rollcall.db").unlink()  # so that the agent forgets the service
    agent.start()
    await agent.ready()
    await (await cluster.driver(agent.http)).job("watch-service", "checkout").shows(address)


@real("discovery")
async def none_is_not_said_for_could_not_ask(stage: Stage) -> None:
    cluster = await Cluster.start(stage)
    agent, = cluster.agents
    nobody = f"{agent.host}:19481"
    await (await cluster.driver(nobody)).job("lookup", "checkout").done("unavailable")
    await (await cluster.driver(nobody, agent.http)).job("lookup", "checkout").shows()
    stranger = await cluster.driver(ROLLCALL_TOKEN=cluster.token[::-1])
    for kind in ("serve", "lookup", "watch-service", "watch-leader", "watch-shards"):
        job = stranger.job(kind, "checkout", 8080)
        await job.done("denied")
        expect(not job.states, f"the {kind} has shown a state although it was refused")


@real("discovery")
async def a_watch_follows_the_leader_through_a_restart(stage: Stage) -> None:
    cluster = await Cluster.start(stage)
    agent, = cluster.agents
    driver = await cluster.driver()
    watch = driver.job("watch-leader", "billing/scheduler")
    await watch.shows("-")
    await driver.job("watch-leader", "x" * 257).done("invalid")
    await join(agent, "first", "10.0.0.1:80")
    await join(agent, "second", "10.0.0.2:80")
    await watch.shows("10.0.0.1:80")
    await join(agent, "first", "10.0.0.1:81")
    await watch.shows("10.0.0.1:81")
    agent.kill()
    agent.start()
    await leave(agent, "first")
    await watch.shows("10.0.0.2:80")
    await leave(agent, "second")
    await watch.shows("-")
    expect(watch.states.count(["-"]) == 2, "the watch has said that nobody leads while one did")


@real("discovery")
async def a_watch_follows_a_successor_that_was_not_next_in_line(stage: Stage) -> None:
    cluster = await Cluster.start(stage)
    agent, = cluster.agents
    driver = await cluster.driver()
    holds = [{"action": "hold", "group": "scheduler", "id": f"5d0{n}"} for n in range(3)]
    for number, hold in enumerate(holds):
        member = {"ttl": "10m", "address": f"10.0.0.{number}:80"}
        await agent.ask("POST", "/v1/leases", {"calls": [hold | {"member": member}]})
    watch = driver.job("watch-leader", "scheduler")
    await watch.shows("10.0.0.0:80")
    await agent.ask("POST", "/v1/groups/scheduler/members/5d00/drain?to=5d02")
    await agent.ask("POST", "/v1/leases", {"calls": [holds[0] | {"end": True}]})
    await until(lambda: watch.states[-1] not in (["10.0.0.0:80"], ["-"]), "another leader shows")
    expect(["10.0.0.1:80"] not in watch.states, "the watch has followed the order of joining")
    await watch.shows("10.0.0.2:80")
    await driver.job("watch-leader", "scheduler").shows("10.0.0.2:80")


@real("discovery")
async def a_watch_follows_the_owners_of_shards(stage: Stage) -> None:
    cluster = await Cluster.start(stage)
    agent, = cluster.agents
    watch = (await cluster.driver()).job("watch-shards", "clicks")
    await watch.shows()
    hold = {"action": "hold", "group": "clicks", "id": "5d0a"}
    member = {"ttl": "10m", "shards": 4096, "address": "10.0.0.7:80"}
    await agent.ask("POST", "/v1/leases", {"calls": [hold | {"member": member}]})
    await watch.shows(*["10.0.0.7:80"] * 4096)
    await agent.ask("POST", "/v1/leases", {"calls": [hold | {"end": True}]})
    await watch.shows(*["-"] * 4096)


@real("discovery")
async def watches_leave_an_agent_that_is_silent_or_cut_off(stage: Stage) -> None:
    """Each driver has one watch, so that none takes another along."""
    cluster = await Cluster.start(stage, 3)
    first, second, healthy = cluster.agents
    link = await cluster.link(first)
    leader, service = [(await cluster.driver(link.address, second.http, healthy.http)).job(*words)
                       for words in (("watch-leader", "billing/scheduler"),
                                     ("watch-service", "checkout"))]
    await until(lambda: leader.states and service.states, "both watches have a state")
    await second.isolate()
    await join(healthy, "first", "10.0.0.1:80")
    await leader.shows("10.0.0.1:80")
    link.cut()
    await join(healthy, "first", "10.0.0.1:81")
    port, address = listen(stage, healthy)
    await serve(await cluster.driver(healthy.http), port)
    await leader.shows("10.0.0.1:81")
    await service.shows(address)
    expect(["-"] not in leader.states[leader.states.index(["10.0.0.1:80"]):],
           "the watch of the leader has gone back")
