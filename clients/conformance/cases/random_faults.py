# SPDX-FileCopyrightText: The rollcall authors
# SPDX-License-Identifier: Apache-2.0
"""All drivers share a leadership, a lock, a semaphore and shards, while faults come and go."""
import asyncio
import random
import signal
from collections.abc import Iterator

from driver import Driver, Job, Work
from expectations import now, until
from link import Link
from real_agents import Agent, Cluster
from registry import real
from stage import Stage

TTL = 2
PROCESSES_MIN = 3
SHARDS = 24
#: The kind of each job, and its count.
GROUPS = {"scheduler": ("lead", 1), "report": ("lock", 1), "exports": ("lock", 2),
          "clicks": ("shards", SHARDS)}
CHECK_SECONDS = 0.03
#: How long a turn lasts, and how long work takes to return after it is told to stop.
TURN_SECONDS_MAX = 0.3
FAULT_GAP_SECONDS_MAX = 0.6
#: The faults are dealt from this deck, so that a short run has each. A long one outlasts a lease.
DECK = [(victim, fault, seconds)
        for victim, faults in (("agent", ["kill", "pause", "cut"]),
                               ("process", 2 * ["kill", "pause", "cut", "cut all", "cancel"]))
        for fault in faults for seconds in ((0, TTL), (TTL, 2 * TTL))]
#: After this many, the next fault waits for some work, so that there is something to judge.
FAULTS_WITHOUT_WORK_MAX = 10


class Process:
    """A driver that keeps a job in each group, and is started again after a kill."""

    def __init__(self, cluster: Cluster, command: str, links: list[Link], local: Agent,
                 dice: random.Random) -> None:
        self.links, self.jobs = links, dict[str, Job]()
        self._cluster, self._command, self._dice = cluster, command, dice
        self._local, self._uses_socket = local, False
        self._returns: dict[Work, float] = {}

    async def start(self) -> None:
        """Every second life uses the socket, which a witness may need and no link can cut."""
        first, *others = (link.address for link in self.links)
        self.driver: Driver = await self._cluster.driver(
            f"unix:{self._local.socket}" if self._uses_socket else first, *others,
            command=self._command)
        if "witness" in self.driver.features:
            self._uses_socket = not self._uses_socket
            await self.driver.ask("witness")
        self.jobs, self._returns = {}, {}
        self._task = self._cluster.stage.spawn(self._work())

    async def kill(self) -> None:
        self._task.cancel()
        self.jobs = {}
        await self.driver.kill_with_children()

    def running(self) -> Iterator[Work]:
        return (work for job in self.jobs.values() for work in job.running())

    async def _work(self) -> None:
        while True:
            for group, (kind, count) in GROUPS.items():
                if group not in self.jobs or self.jobs[group].outcome:
                    if group in self.jobs:
                        await self.jobs[group].done("ok", "lost", "cancelled")
                    self.jobs[group] = self.driver.job(kind, group, count, TTL, lingers=True)
            works = list(self.running())
            await asyncio.gather(*(work.check() for work in works))
            for work in works:
                if work.is_stopping or work.job.kind != "shards":
                    turn = self._dice.uniform(0, TURN_SECONDS_MAX)
                    if now() > self._returns.setdefault(work, now() + turn):
                        del self._returns[work]
                        work.finish()
            await asyncio.sleep(CHECK_SECONDS)


async def _break_process(process: Process, fault: str, seconds: float) -> None:
    match fault:
        case "kill":
            await process.kill()
            await asyncio.sleep(seconds / 4)
            await process.start()
        case "pause":
            process.driver.signal(signal.SIGSTOP)
            await asyncio.sleep(seconds)
            process.driver.signal(signal.SIGCONT)
        case "cut" | "cut all":
            links = process.links if fault == "cut all" else process.links[:2]
            for link in links:
                link.cut()
            await asyncio.sleep(seconds)
            for link in links:
                link.mend()
        case "cancel":
            for job in process.jobs.values():
                job.cancel()


async def _break_agent(agent: Agent, fault: str, seconds: float) -> None:
    match fault:
        case "kill":
            agent.kill()
            await asyncio.sleep(seconds)
            agent.start()
        case "pause":
            agent.signal(signal.SIGSTOP)
            await asyncio.sleep(seconds)
            agent.signal(signal.SIGCONT)
        case "cut":
            await agent.isolate()
            await asyncio.sleep(seconds)
            await agent.isolate(False)


async def _inject(stage: Stage, agents: list[Agent], processes: list[Process]) -> None:
    """Faults overlap, but each victim has one at a time. The seed fixes their order."""
    dice = random.Random(stage.options.seed)
    latest: dict[Agent | Process, asyncio.Task[None]] = {}
    since, deck = now(), DECK[:0]
    for number in range(1, stage.options.faults + 1):
        await asyncio.sleep(dice.uniform(0, FAULT_GAP_SECONDS_MAX))
        deck = deck or dice.sample(DECK, len(DECK))
        role, kind, span = deck.pop()
        victim: Agent | Process = dice.choice(agents) if role == "agent" else dice.choice(processes)
        if victim in latest:
            await latest[victim]
        if isinstance(victim, Agent):
            fault = _break_agent(victim, kind, dice.uniform(*span))
        else:
            fault = _break_process(victim, kind, dice.uniform(*span))
        latest[victim] = stage.spawn(fault)
        if number % FAULTS_WITHOUT_WORK_MAX == 0:
            await until(lambda: any(work.held_until > since for process in processes
                                    for work in process.running()), "some work goes on")
            since = now()
    await asyncio.gather(*latest.values())


async def _all_work(stage: Stage, processes: list[Process], when: str) -> None:
    """Every process gets a turn in each group, and every shard is worked on."""
    since = now()

    def groups_of(process: Process) -> set[str]:
        return {work.job.group for job in process.driver.jobs.values() for work in job.works
                if work.held_until > since}

    for process in processes:
        await until(lambda: groups_of(process) == GROUPS.keys(),
                    lambda: f"{process.driver.name} works {when} on "
                            f"{', '.join(sorted(GROUPS.keys() - groups_of(process)))}")
    await until(lambda: SHARDS == len({
        work.shard for process in processes for work in process.running()
        if work.job.kind == "shards" and work.held_until > since and not work.is_lost}),
        f"every shard is worked on {when}")


@real(is_shared=True)
async def random_faults(stage: Stage) -> None:
    cluster = await Cluster.start(stage, 3)
    commands = stage.options.drivers
    processes = []
    for number in range(max(len(commands), PROCESSES_MIN)):
        links = [await cluster.link(cluster.agents[(number + at) % 3]) for at in range(3)]
        dice = random.Random(f"{stage.options.seed}/{number}")
        processes.append(Process(cluster, commands[number % len(commands)], links,
                                 cluster.agents[number % 3], dice))
        await processes[-1].start()
    await _all_work(stage, processes, "before the faults")
    began = now()
    await _inject(stage, cluster.agents, processes)
    judged = [work for work in stage.works() if work.held_until > began]
    await _all_work(stage, processes, "after the faults")
    stage.note = (f"{stage.options.faults} faults of seed {stage.options.seed}, "
                  f"{len(judged)} grants worked on meanwhile, "
                  f"{sum(work.is_watched for work in judged)} of them with a witness")
