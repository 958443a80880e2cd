# SPDX-FileCopyrightText: The rollcall authors
# SPDX-License-Identifier: Apache-2.0
"""Cases with real agents. overlaps.py judges every case as well."""
import asyncio
import pathlib
import signal
import ssl
import subprocess
import sys
from collections.abc import Sequence

from driver import Driver, Job, Work
from expectations import TIMEOUT_SECONDS, NotRun, expect, now, sleep_until, until
from real_agents import Cluster
from registry import real
from stage import Stage

#: For leases that are meant to run out.
SHORT_TTL = 3
#: A witness would hand over within milliseconds, so a wrong hand-over shows within this time.
QUIET_SECONDS = 1.5
RELAY = pathlib.Path(__file__).parents[1] / "link.py"
CONTAINER = ("unshare", "--map-root-user", "--pid", "--fork", "--mount-proc", "--kill-child")


async def watched_leader(cluster: Cluster, asks: bool = True,
                         wrapper: Sequence[str] = ()) -> tuple[Driver, Work]:
    """Its lease outlasts the case, so only a witness can end it."""
    driver = await cluster.driver(f"unix:{cluster.agents[0].socket}", wrapper=wrapper)
    if asks:
        await driver.ask("witness")
    work = await driver.job("lead", "scheduler").started()
    await work.watched()
    return driver, work


async def leader_behind_relay(
        cluster: Cluster, path: pathlib.Path) -> "tuple[subprocess.Popen[bytes], Driver, Work]":
    """The leader asks for a witness. The relay listens at `path`, and passes on no descriptors."""
    relay = subprocess.Popen([sys.executable, "-B", RELAY, path,
                              f"unix:{cluster.agents[0].socket}"])
    cluster.stage.callback(relay.wait)
    cluster.stage.callback(relay.kill)
    await until(path.exists, "the relay listens")
    driver = await cluster.driver(f"unix:{path}")
    await driver.ask("witness")
    return relay, driver, await driver.job("lead", "scheduler").started()


async def successor_of(cluster: Cluster, work: Work) -> Job:
    return (await cluster.driver()).job("lead", work.job.group)


async def share(jobs: Sequence[Job], count: int) -> None:
    """Waits until every worker has an equal share of the shards."""
    def shares() -> list[int]:
        return [sum(not work.is_stopping for work in job.running()) for job in jobs]

    await until(lambda: shares() == [count // len(jobs)] * len(jobs),
                f"{len(jobs)} workers have equal shares of {count} shards")


@real()
async def a_lock_is_tried_awaited_and_handed_over(stage: Stage) -> None:
    cluster = await Cluster.start(stage)
    first, second = await cluster.driver(), await cluster.driver()
    holder = first.job("try", "orders/42")
    work = await holder.started()
    await second.job("try", "orders/42").done("held")
    waiter = second.job("lock", "orders/42")
    await first.job("try", "orders/42").done("held")
    expect(await work.check(), f"{work} has lost its lease")
    work.finish()
    await holder.done("ok")
    expect(await (await waiter.started()).check(), "the waiter's first check has failed")


@real()
async def a_semaphore_admits_its_limit(stage: Stage) -> None:
    driver = await (await Cluster.start(stage)).driver()
    works = [await driver.job("lock", "exports", 3).started() for _ in range(3)]
    await driver.job("try", "exports", 3).done("held")
    fourth = driver.job("lock", "exports", 3)
    works.pop(1).finish()
    for work in (await fourth.started(), *works):
        expect(await work.check(), f"{work} has lost its lease")


@real()
async def a_wrong_token_name_or_count_is_refused(stage: Stage) -> None:
    cluster = await Cluster.start(stage)
    stranger = await cluster.driver(ROLLCALL_TOKEN=cluster.token[::-1])
    await stranger.job("lock", "report").done("denied")
    driver = await cluster.driver()
    await driver.job("lock", "exports", 2).started()
    await driver.job("lock", "exports", 3).done("conflict")
    await driver.job("shards", "clicks", 4).started()
    await driver.job("shards", "clicks", 8).done("conflict")
    await driver.job("shards", "views", 4097).done("invalid")
    await driver.job("lock", "x" * 257).done("invalid")
    await driver.job("lead", "scheduler", ttl=0.5).done("invalid")


@real()
async def any_text_names_a_lock(stage: Stage) -> None:
    cluster = await Cluster.start(stage)
    first, second = await cluster.driver(), await cluster.driver()
    names = (".", "..", "/", "%2F", "a+b", "a?b#c", '"\\', "Zo\u00eb", "zo\u00eb", "zoe\u0308",
             "\U0001f512" * 64)
    for name in names:
        await first.job("try", name).started()
    for name in names:
        await second.job("try", name).done("held")
    for name in ("a\x7f", "a\x9f", "\u00eb" * 129):
        await first.job("try", name).done("invalid")


@real()
async def a_lock_on_a_group_of_plain_members_is_refused(stage: Stage) -> None:
    cluster = await Cluster.start(stage)
    await cluster.agents[0].ask("PUT", "/v1/groups/web/members/web-1", {})
    driver = await cluster.driver()
    for kind in ("lock", "lead"):
        job = driver.job(kind, "web")
        await job.done("conflict")
        expect("plain members" in job.message, f"the error does not say why: {job.message}")


@real("tls")
async def tls_checks_the_authority_and_the_host(stage: Stage) -> None:
    cluster = await Cluster.start(stage)
    agent, = cluster.agents
    for name in ("own", "other"):
        subprocess.run(["openssl", "req", "-x509", "-newkey", "ec", "-pkeyopt",
                        "ec_paramgen_curve:P-256", "-nodes", "-subj", f"/CN={name}", "-addext",
                        f"subjectAltName=IP:{agent.host}", "-out", f"{name}.crt", "-keyout",
                        f"{name}.key"], cwd=stage.directory, check=True, capture_output=True)
    own, other = (str(stage.directory / name) for name in ("own", "other"))
    agent.kill()
    agent.flags += ["--http-cert-file", f"{own}.crt", "--http-key-file", f"{own}.key"]
    agent.tls = ssl.create_default_context(cafile=f"{own}.crt")
    agent.start()
    await agent.ready()
    wrong_host = (await cluster.link(agent)).address
    for address, authority in ((agent.http, other), (wrong_host, own)):
        wary = await cluster.driver(f"https://{address}", ROLLCALL_CA_FILE=f"{authority}.crt")
        job = wary.job("try", "report")
        await until(lambda: job.works or job.outcome, "the try ends")
        expect(not job.works, "the client trusts a certificate of another " +
               ("host" if authority == own else "authority"))
        await job.done("denied", "unavailable")
    driver = await cluster.driver(f"https://{agent.http}", ROLLCALL_CA_FILE=f"{own}.crt")
    await driver.job("lock", "report").started()


@real("witness")
async def a_killed_leader_is_replaced_at_once(stage: Stage) -> None:
    cluster = await Cluster.start(stage)
    driver, work = await watched_leader(cluster)
    successor = await successor_of(cluster, work)
    driver.signal(signal.SIGKILL)
    await successor.started()


@real("witness")
async def process_1_of_a_container_is_watched_without_asking(stage: Stage) -> None:
    if subprocess.run([*CONTAINER, "true"], capture_output=True, check=False).returncode:
        raise NotRun("this machine allows no pid namespaces")
    cluster = await Cluster.start(stage)
    driver, work = await watched_leader(cluster, asks=False, wrapper=CONTAINER)
    await driver.ask("child")
    successor = await successor_of(cluster, work)
    driver.signal(signal.SIGKILL)
    await successor.started()


@real("witness")
async def a_restart_of_the_agent_keeps_the_token_and_restores_the_witness(stage: Stage) -> None:
    cluster = await Cluster.start(stage)
    agent, = cluster.agents
    driver, leader = await watched_leader(cluster)
    jobs = [driver.job("shards", "clicks", 2)]
    await share(jobs, 2)
    agent.kill()
    agent.start()
    await (await driver.job("lock", "report").started()).watched()
    # The hand-over makes the worker call, now that its process has a witness again.
    jobs.append((await cluster.driver()).job("shards", "clicks", 2))
    await share(jobs, 2)
    expect(await leader.check() and len(jobs[0].works) == 2, "the restart has ended a lease")
    driver.signal(signal.SIGKILL)
    await share(jobs[1:], 2)


@real("witness")
async def a_child_that_lives_on_keeps_the_lease(stage: Stage) -> None:
    cluster = await Cluster.start(stage)
    driver = await cluster.driver(f"unix:{cluster.agents[0].socket}")
    work = await driver.job("lead", "scheduler").started()
    successor = await successor_of(cluster, work)
    await driver.ask("child")
    driver.signal(signal.SIGKILL)
    await asyncio.sleep(QUIET_SECONDS)
    expect(not successor.works, "the successor works beside a child of the killed leader")


@real("witness")
async def neither_a_relay_nor_a_collection_ends_the_lease(stage: Stage) -> None:
    cluster = await Cluster.start(stage)
    agent, = cluster.agents
    path = agent.socket.with_name("relay.sock")  # where the client also finds the agent's pipes
    relay, driver, work = await leader_behind_relay(cluster, path)
    successor = await successor_of(cluster, work)
    # Behind a relay, a client may rightly go without a witness.
    end = now() + QUIET_SECONDS
    await work.check_until(lambda: work.is_watched or now() > end, "the time is over")
    await driver.ask("collect")
    relay.kill()
    await asyncio.sleep(QUIET_SECONDS)
    expect(not successor.works, "the successor works although the leader lives")
    expect(await work.check(), f"{work} has lost its lease")


@real()
async def a_paused_leader_fails_its_first_check(stage: Stage) -> None:
    cluster = await Cluster.start(stage)
    driver = await cluster.driver()
    job = driver.job("lead", "scheduler", ttl=SHORT_TTL, lingers=True)
    work = await job.started()
    successor = await successor_of(cluster, work)
    # This check is due during the pause, so it comes before any timer can run.
    due = now() + 2 * SHORT_TTL
    busy = asyncio.create_task(work.check(busy=due - now()))
    await asyncio.sleep(0.3)
    driver.signal(signal.SIGSTOP)
    await successor.started()
    await sleep_until(due + 0.5)
    queued = asyncio.create_task(work.check())
    driver.signal(signal.SIGCONT)
    await asyncio.gather(busy, queued)
    expect(work.is_lost, "a check has passed after the successor had started")
    await work.stopping()


@real()
async def a_leader_that_is_cut_off_stops_before_its_successor_starts(stage: Stage) -> None:
    cluster = await Cluster.start(stage)
    link = await cluster.link(cluster.agents[0])
    job = (await cluster.driver(link.address)).job("lead", "scheduler", ttl=SHORT_TTL, lingers=True)
    work = await job.started()
    successor = await successor_of(cluster, work)
    link.cut()
    await work.check_until(lambda: successor.works, "the successor starts")
    await successor.started()
    expect(not await work.check(), "a check has passed after the successor had started")
    work.finish()
    link.mend()
    successor.cancel()
    await job.started(2)


@real()
async def a_shard_stays_lost_although_its_lease_outlasts_the_outage(stage: Stage) -> None:
    """An agent that restarts gives every lease its whole ttl again."""
    cluster = await Cluster.start(stage)
    agent, = cluster.agents
    job = (await cluster.driver()).job("shards", "clicks", ttl=SHORT_TTL, lingers=True)
    work = await job.started()
    agent.kill()
    await work.lost()
    agent.start()
    await agent.ready()
    for _ in range(20):
        await work.check()
        await asyncio.sleep(0.1)
    work.finish()
    await job.started(2)


@real()
async def a_worker_keeps_its_shards_when_its_agent_is_cut_off_or_behind(stage: Stage) -> None:
    cluster = await Cluster.start(stage, 3)
    local, remote, third = cluster.agents
    link = await cluster.link(remote)
    jobs = [(await cluster.driver(local.http, link.address)).job("shards", "clicks", 6)]
    await share(jobs, 6)
    await local.isolate()
    jobs.append((await cluster.driver(third.http)).job("shards", "clicks", 6))
    await share(jobs, 6)
    link.cut()  # which leaves only the agent that has missed the hand-over
    await asyncio.sleep(3)
    await local.isolate(False)
    jobs.append((await cluster.driver(third.http)).job("shards", "clicks", 6))
    await share(jobs, 6)
    expect(len(jobs[0].works) == 6, "the worker has started a shard again")
    for work in (work for job in jobs for work in job.running()):
        expect(await work.check(), f"{work} has lost its lease")


@real()
async def without_a_majority_work_stops_and_then_resumes(stage: Stage) -> None:
    cluster = await Cluster.start(stage, 3)
    driver = await cluster.driver()
    job = driver.job("lead", "scheduler", ttl=SHORT_TTL)
    await job.started()
    for agent in cluster.agents[1:]:
        agent.kill()
    await until(lambda: not job.running(), "the leader is told to stop")
    await driver.job("try", "scheduler", ttl=SHORT_TTL).done("unavailable")
    cluster.agents[1].start()
    await until(job.running, "the leader works again")


@real()
async def work_resumes_after_a_recovery_with_a_larger_token(stage: Stage) -> None:
    cluster = await Cluster.start(stage, 3)
    driver = await cluster.driver()
    jobs = [driver.job(kind, f"clicks-{kind}", ttl=SHORT_TTL) for kind in ("lead", "shards")]
    for job in jobs:
        await job.started()
    for agent in cluster.agents[1:]:
        agent.kill()
    floor = max(2**32, *(work.token for job in jobs for work in job.works))
    await cluster.agents[0].recover()
    await until(lambda: all(job.works[-1].token > floor for job in jobs),
                "all work starts again, with a token above 2^32 and all earlier ones")


@real("batches", is_large=True)
async def five_thousand_locks_need_four_connections(stage: Stage) -> None:
    cluster = await Cluster.start(stage)
    link = await cluster.link(cluster.agents[0])
    driver = await cluster.driver(link.address)
    jobs: list[Job] = []
    for _ in range(5):
        jobs += [driver.job("lock", f"orders/{len(jobs) + number}") for number in range(1000)]
        for job in jobs[-1000:]:
            await job.started()
    expect(all(await asyncio.gather(*(job.works[0].check() for job in jobs))), "a lock is lost")
    for job in jobs[:1000]:
        job.works[0].finish()
    for job in jobs[:1000]:
        await job.done("ok")
    end = now() + TIMEOUT_SECONDS / 10  # the link may not have seen a connection's end yet
    await until(lambda: link.connections <= 4 or now() > end, "the time is over")
    expect(link.connections <= 4, f"the client has {link.connections} connections")
    stage.note = f"{link.connections} connections"
