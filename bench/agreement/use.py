#!/usr/bin/env python3
# SPDX-FileCopyrightText: The rollcall authors
# SPDX-License-Identifier: Apache-2.0
"""Measures a cluster that is old, large or busy (production.py); prints one JSON line a figure.

resume       200 up-to-date watchers connect to a group of SIZE (10,000) at the Raft leader
aged         memory, and the bytes for a newcomer, SECONDS after SIZE (70,000) changes among ten
names        CPU time for a new lock name, at first and after SIZE (300,000) used ones
held         two clients hold SIZE (100,000) locks for SECONDS, at two members without a vote
allocations  of three voters for each of SIZE (64,000) writes, with 64 clients
bystanders   what 20 writes a second cost MEMBERS that do not read them, over SECONDS
busy         MEMBERS agents and 100 writes a second, for SECONDS; the voters have priority
one-more     memory for each known member, and the packets when one joins MEMBERS (more than 10)

SECONDS is 30 by default.
"""
import argparse
import collections
import contextlib
import pathlib
import re
import statistics
import sys
import time
from collections.abc import Callable, Iterator, Sequence

ROOT = pathlib.Path(__file__).resolve().parents[2]
sys.path[:0] = [str(ROOT / "bench/agreement"), str(ROOT / "bench/scale"),
                str(ROOT / "tests/support")]

# Imported only here, for the line above is what lets Python find them.
import agents  # noqa: E402
import allocations  # noqa: E402
import command_line  # noqa: E402
import figures  # noqa: E402
import processes  # noqa: E402
import remote  # noqa: E402
import wire  # noqa: E402
import writers  # noqa: E402

WATCHERS = 200
SMALL_GROUP = 10
SMALL_CLUSTER = 10
HOLDER = "worker-7c9d8f6b5d-x2x4z"
CORE = "% of a core"


def emit(arguments: argparse.Namespace, name: str, value: float, unit: str) -> None:
    command_line.emit(f"{arguments.invoked}-{name}", "rollcall", unit, value, arguments)


class Cluster(figures.Voters):
    """With room for agents that join later."""

    def __init__(self, binary: pathlib.Path, count: int = 3, later: int = 0) -> None:
        super().__init__(binary, count + later)
        self.agents, self._later = self.agents[:count], self.agents[count:]

    def add(self, *flags: str) -> agents.Agent:
        agent = self._later.pop(0)
        self.agents.append(agent)
        agent.start("--join", self.agents[0].address, *flags)
        return agent

    def add_without_vote(self) -> agents.Agent:
        agent = self.add("--vote", "never")
        catch_up(agent)
        return agent

    def roles(self) -> tuple[list[agents.Agent], list[agents.Agent]]:
        """The voters, with their leader first, and the rest."""
        state = self.agreement(self.agents[0])
        voters = [agent for agent in self.agents if agent.name in state["voters"]]
        voters.sort(key=lambda agent: bool(agent.name != state["leader"]))
        return voters, [agent for agent in self.agents if agent not in voters]

    def term(self) -> int:
        return max(int(self.agreement(voter)["term"]) for voter in self.roles()[0])

    def pool(self, clients: int) -> writers.Pool:
        """At the Raft leader."""
        return writers.Pool(self.roles()[0][0].http_address, self.token, clients)


class LargeCluster(Cluster):
    """Forms gently, because a thousand agents that join at once can overload two cores for good."""

    seconds_between_joins = 0.004

    def start(self) -> None:
        super().start()
        # The first write changes every member's record, so it comes while there is one member.
        self.agents[0].request("PUT", "/v1/groups/setup/members/first", {"ttl": "1h"})
        self._probe_with("10s", "5s")

    def form(self) -> None:
        super().form()
        self._probe_with("1s", "500ms")  # the defaults

    def _probe_with(self, interval: str, timeout: str) -> None:
        self.agents[0].request("PATCH", "/v1/config",
                               {"probe-interval": interval, "probe-timeout": timeout})


class Meter:
    """CPU time and packets since it was made."""

    def __init__(self, of: Sequence[agents.Agent] = ()) -> None:
        self._cpu = {agent: agent.process.cpu_seconds() for agent in of}
        self._packets = wire.sent()[0]
        self._begin = time.monotonic()

    def seconds(self) -> float:
        return time.monotonic() - self._begin

    def packets(self) -> int:
        return wire.sent()[0] - self._packets

    def cpu(self, agent: agents.Agent) -> float:
        return agent.process.cpu_seconds() - self._cpu[agent]

    def percent(self, agent: agents.Agent) -> float:
        return self.cpu(agent) / self.seconds() * 100


def catch_up(agent: agents.Agent) -> None:
    def read() -> agents.Json | None:
        try:
            return agent.request("GET", "/v1/groups/cluster?consistency=linearizable")
        except (OSError, processes.GaveUp):
            return None
    processes.wait_until(f"{agent.name} to catch up", read, step=0.25)


def megabytes(agent: agents.Agent) -> float:
    return agent.process.memory()[0] / 1e6


def lock_name(number: int) -> str:
    """Distinct for each number, and in no order."""
    return f"job-{number * 2654435761 % 2**32:08x}"


def paced(rate: int, seconds: float) -> Iterator[writers.Request]:
    """Changes in a small group. Those that are late follow at once, until the time is over."""
    meter = Meter()
    for number in range(round(rate * seconds)):
        if meter.seconds() > seconds + 1:
            return
        yield writers.change(number, SMALL_GROUP)
        time.sleep(max(0, (number + 1) / rate - meter.seconds()))


def extra_packets(work: Callable[[], object], idle_seconds: float,
                  count: Callable[[], int] = lambda: wire.sent()[0]) -> float:
    """Beyond those of the idle cluster, which is measured before and after."""
    def during(action: Callable[[], object]) -> tuple[int, float]:
        packets, begin = count(), time.monotonic()
        action()
        return count() - packets, time.monotonic() - begin

    def idle_rate() -> float:
        packets, seconds = during(lambda: time.sleep(idle_seconds))
        return packets / seconds
    before = idle_rate()
    packets, seconds = during(work)
    return packets - (before + idle_rate()) / 2 * seconds


def resume(arguments: argparse.Namespace) -> None:
    size = arguments.size or 10_000
    with Cluster(arguments.binary) as cluster:
        cluster.form()
        with cluster.pool(256) as pool:
            pool.run(writers.change(number, size) for number in range(size))
        leader = cluster.leader()
        # From a write, because a read could leave a copy of the group that the watchers then use.
        view = leader.request("PUT", writers.change(0, size)[1], {})["view"]
        time.sleep(2)
        term = cluster.term()
        leader.process.peak_memory()
        memory, meter = leader.process.peak_memory(), Meter([leader])
        with cluster.pool(WATCHERS) as pool:
            pool.run([("GET", f"/v1/groups/web/watch?since={view}", "")] * WATCHERS)
            time.sleep(1)
            emit(arguments, "cpu", meter.cpu(leader) / WATCHERS * 1e3, "ms")
            emit(arguments, "memory", (leader.process.peak_memory() - memory) / 1e6, "MB")
        emit(arguments, "elections", cluster.term() - term, "elections")


def aged(arguments: argparse.Namespace) -> None:
    size = arguments.size or 70_000
    with Cluster(arguments.binary, later=2) as cluster:
        cluster.form()
        member = cluster.add_without_vote()
        with cluster.pool(256) as pool:
            pool.run(writers.change(number, SMALL_GROUP) for number in range(size))
        catch_up(member)
        time.sleep(arguments.seconds)
        emit(arguments, f"{size}-member", megabytes(member), "MB")
        emit(arguments, f"{size}-voter", max(map(megabytes, cluster.roles()[0])), "MB")
        before = wire.sent()[1]
        cluster.add_without_vote()
        emit(arguments, f"{size}-newcomer", (wire.sent()[1] - before) / 1e6, "MB")


def names(arguments: argparse.Namespace) -> None:
    size, clients = arguments.size or 300_000, 250
    sample = min(5000, size // 4)
    with Cluster(arguments.binary, later=1) as cluster:
        cluster.form()
        member, leader = cluster.add_without_vote(), cluster.leader()

        def use(numbers: range) -> Meter:
            with cluster.pool(clients) as pool:
                meter = Meter([member, leader])
                for first in range(0, len(numbers), clients):
                    paths = [f"/v1/groups/{lock_name(number)}/members/{HOLDER}"
                             for number in numbers[first:first + clients]]
                    pool.run(("PUT", path, '{"ttl":"10s"}') for path in paths)
                    pool.run(("DELETE", path, "") for path in paths)
            catch_up(member)
            return meter

        def measure(when: str, first: int) -> None:
            meter = use(range(first, first + sample))
            emit(arguments, f"{when}-member", meter.cpu(member) / sample * 1e6, "µs")
            emit(arguments, f"{when}-leader", meter.cpu(leader) / sample * 1e6, "µs")
        measure("first", 0)
        use(range(sample, size))
        measure("later", size)


def count_refusals(agent: agents.Agent, token: str) -> float:
    with writers.Connection(agent.http_address, token) as connection:
        connection.send("GET", "/metrics")
        found = re.search(rb'(?m)^rollcall_http_answers_total{status="5xx"} (\S+)',
                          connection.receive())
    if not found:
        raise processes.GaveUp(f"{agent.name} does not count its answers")
    return float(found[1])


def held(arguments: argparse.Namespace) -> None:
    size = arguments.size or 100_000
    with Cluster(arguments.binary, later=2) as cluster, contextlib.ExitStack() as stack:
        cluster.form()
        members = [cluster.add_without_vote() for _ in range(2)]
        clients = [stack.enter_context(remote.python(
            "agreement/holders.py", arguments.binary, cluster.token, member.http_address))
            for member in members]

        def totals() -> tuple[float, float]:
            return (sum(count_refusals(member, cluster.token) for member in members),
                    sum(processes.cpu_seconds(client.id) for client in clients))
        term = cluster.term()
        for first, client in enumerate(clients):
            client.send("take", [lock_name(number) for number in range(first, size, 2)], "10s")
        for client in clients:
            client.receive(patience=600)
        time.sleep(2.5)  # until all have been renewed once
        leader, before, meter = cluster.leader(), totals(), Meter(cluster.agents)
        time.sleep(arguments.seconds)
        refusals, cpu = ((new - old) / meter.seconds() for old, new in zip(before, totals()))
        emit(arguments, "leader-cpu", meter.percent(leader), CORE)
        emit(arguments, "agents-cpu", sum(map(meter.percent, members)), CORE)
        emit(arguments, "clients-cpu", cpu * 100, CORE)
        emit(arguments, "refusals", refusals, "/s")
        emit(arguments, "leader-memory", megabytes(leader), "MB")
        emit(arguments, "at-end", sum(remote.call_all(clients, "count_held")), "locks")
        emit(arguments, "elections", cluster.term() - term, "elections")


def count_allocations(arguments: argparse.Namespace) -> None:
    with allocations.counting(), Cluster(arguments.binary) as cluster:
        cluster.form()
        voters, _ = cluster.roles()
        counts = allocations.for_a_write([voter.process.pid for voter in voters],
                                         voters[0].http_address, cluster.token,
                                         arguments.size or 64_000)
    emit(arguments, "all", sum(counts), "allocations")
    emit(arguments, "leader", counts[0], "allocations")


def unread_writes(binary: pathlib.Path, count: int, seconds: float) -> tuple[float, list[int]]:
    """Packets for a write, and how many members got most of their bytes from each voter."""
    rate = 20
    with Cluster(binary, count) as cluster:
        cluster.form()
        voters, members = cluster.roles()
        time.sleep(min(30, seconds))
        received: collections.Counter[tuple[int, int]] = collections.Counter()

        def write() -> None:
            received.subtract(wire.received_over_tcp())
            with writers.Pool(voters[0].http_address, cluster.token, 1) as pool:
                pool.run(paced(rate, seconds))
            time.sleep(2)  # for members that fetch late
            received.update(wire.received_over_tcp())
        packets = extra_packets(write, min(15, seconds / 3))
        writes = voters[0].request("GET", "/v1/groups/web")["view"]
        sources = [max(voters, key=lambda voter: received[member.process.pid, voter.process.pid])
                   for member in members]
        return packets / writes, [sources.count(voter) for voter in voters]


def bystanders(arguments: argparse.Namespace) -> None:
    of_voters, _ = unread_writes(arguments.binary, 3, min(15, arguments.seconds))
    of_all, served = unread_writes(arguments.binary, arguments.members, arguments.seconds)
    emit(arguments, "packets", (of_all - of_voters) / sum(served), "packets")
    for name, count in zip(("leader", "second", "third"), served):
        emit(arguments, name, count, "members")


def busy(arguments: argparse.Namespace) -> None:
    with LargeCluster(arguments.binary, arguments.members) as cluster:
        cluster.form()
        favoured, _ = cluster.roles()
        for voter in favoured:
            voter.process.give_priority()
        time.sleep(min(30, arguments.seconds))
        with processes.ahead_of_others(), cluster.pool(100) as pool:
            voters, members = cluster.roles()
            if set(voters) != set(favoured):
                raise processes.GaveUp("a voter was replaced by an agent without priority")
            term, meter = cluster.term(), Meter(cluster.agents)
            refused = pool.run(paced(100, arguments.seconds), may_fail=True)
            seconds = meter.seconds()
            emit(arguments, "packets", meter.packets() / seconds, "packets/s")
            cpu = {agent: meter.percent(agent) for agent in cluster.agents}
        for name, voter in zip(("leader", "second", "third"), voters):
            emit(arguments, f"{name}-cpu", cpu[voter], CORE)
        emit(arguments, "member-cpu", statistics.median(cpu[one] for one in members), CORE)
        busiest = max(cpu, key=lambda agent: cpu[agent])
        emit(arguments, "most-cpu", cpu[busiest], CORE)
        emit(arguments, "most-memory", megabytes(busiest), "MB")
        emit(arguments, "refused", refused, "writes")
        emit(arguments, "failures", cluster.count_failed(), "members")
        emit(arguments, "elections", cluster.term() - term, "elections")
        emit(arguments, "rate", voters[0].request("GET", "/v1/groups/web")["view"] / seconds, "/s")


def one_more(arguments: argparse.Namespace) -> None:
    def memory_at_rest(cluster: Cluster) -> float:
        cluster.form()
        time.sleep(arguments.seconds)
        return statistics.median(map(megabytes, cluster.roles()[1]))
    if arguments.members <= SMALL_CLUSTER:
        raise processes.GaveUp(f"--members must be more than {SMALL_CLUSTER}")
    with Cluster(arguments.binary, SMALL_CLUSTER) as small:
        least = memory_at_rest(small)
    with Cluster(arguments.binary, arguments.members, later=arguments.repetitions) as large:
        growth = memory_at_rest(large) - least
        emit(arguments, "memory", growth * 1e3 / (arguments.members - SMALL_CLUSTER), "kB")

        def join() -> None:
            large.add()
            large.wait_until_quiet()
        samples = [extra_packets(join, arguments.seconds / 6) / (arguments.members + earlier)
                   for earlier in range(arguments.repetitions)]
        large.wait_for_view()
    command_line.emit_samples("one-more-packets", samples, arguments, "packets")


if __name__ == "__main__":
    wire.isolate()
    try:
        command_line.run(__doc__, {
            "resume": resume, "aged": aged, "names": names, "held": held, "busy": busy,
            "allocations": count_allocations, "bystanders": bystanders, "one-more": one_more},
            seconds=30.0)
    except writers.Refused as answer:
        sys.exit(f"an agent answered {answer}")
