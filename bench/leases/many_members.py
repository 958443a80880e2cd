# SPDX-FileCopyrightText: The rollcall authors
# SPDX-License-Identifier: Apache-2.0
"""The Raft leader among members that all have programs, and a model of many more.

Each member without a vote has a client with a lease of 10 s and a watch of a quiet group. Writes go
to another group. The voters have real-time priority, as if they had hosts of their own.

In the model, each voter's agreement thread gets only MEMBERS / MODEL of a core, by SCHED_DEADLINE.
That also slows its fixed costs and adds pauses. It leaves out what else grows with a cluster, such
as gossip and the number of connections.
"""
import argparse
import concurrent.futures
import contextlib
import json
import statistics
import time

import agents
import processes
import remote
import use
import writers
from machines import run
from option import Option
from results import emit

OPTIONS = [
    Option("members", 300, 30, "agents, with the three voters", least=4),
    Option("model", 5000, 500, "members that the model stands for; 0 leaves it out", least=0),
    Option("rate", 10, 10, "writes a second"),
    Option("seconds", 60, 12, "of each phase"),
]
CLIENTS_IN_A_PROCESS = 25
AGREEMENT_THREAD = "rollcall-agree"
PERIOD_NS = 10_000_000


def throttle(voter: agents.Agent, share: float) -> None:
    threads = [key for key, name in voter.process.threads().items() if name == AGREEMENT_THREAD]
    if len(threads) != 1:
        raise processes.GaveUp(f"{voter.name} has {len(threads)} threads {AGREEMENT_THREAD}")
    run("chrt", "--deadline", "--reset-on-fork", "--sched-runtime", str(round(share * PERIOD_NS)),
        "--sched-period", str(PERIOD_NS), "--pid", "0", str(threads[0]))


def timed_write(agent: agents.Agent, request: writers.Request) -> tuple[float, bool]:
    """Its seconds, and whether it failed."""
    begin, (method, path, body) = time.monotonic(), request
    try:
        agent.request(method, path, json.loads(body))
        return time.monotonic() - begin, False
    except (OSError, processes.GaveUp):
        return time.monotonic() - begin, True


@processes.ahead_of_others()
def phase(name: str, cluster: use.Cluster, users: list[remote.Program], rate: int,
          seconds: float) -> None:
    """Leases that were lost in an earlier phase count again."""
    def say(figure: str, unit: str, value: float) -> None:
        emit(f"programs-{name}-{figure}", "rollcall", unit, [value], members=len(cluster.agents))
    (leader, *_), members = cluster.roles()
    term, meter = cluster.term(), use.Meter(cluster.agents)
    with concurrent.futures.ThreadPoolExecutor(100) as pool:
        writes = [pool.submit(timed_write, leader, one) for one in use.paced(rate, seconds)]
    time.sleep(max(0, seconds - meter.seconds()))
    say("leader-cpu", use.CORE, meter.percent(leader))
    say("member-cpu", use.CORE, statistics.median(map(meter.percent, members)))
    if writes:
        times, failures = zip(*(write.result() for write in writes))
        say("write", "s", statistics.median(times))
        say("failed", "writes", sum(failures))
    say("lost", "leases", sum(remote.call_all(users, "count_lost")))
    say("elections", "elections", cluster.term() - term)


def measure(options: argparse.Namespace) -> None:
    if 0 < options.model < 2 * options.members:
        raise processes.GaveUp(f"--model: found {options.model}; allowed: 0, or at least twice "
                               "--members, so that the three shares fit on two cores")
    with use.LargeCluster(options.binary, options.members) as cluster, \
            contextlib.ExitStack() as stack:
        cluster.form()
        voters, members = cluster.roles()
        for voter in voters:
            voter.process.give_priority()
        voters[0].request("PUT", "/v1/groups/config/members/first", {})
        users = []
        for first in range(0, len(members), CLIENTS_IN_A_PROCESS):
            users.append(stack.enter_context(remote.python(
                "leases/user_client.py", options.binary, cluster.token,
                *(one.http_address for one in members[first:first + CLIENTS_IN_A_PROCESS]))))
            users[-1].call("start")
        time.sleep(options.seconds / 2)
        phase("idle", cluster, users, 0, options.seconds)
        phase("writes", cluster, users, options.rate, options.seconds)
        view = voters[0].request("PUT", "/v1/groups/config/members/second", {})["view"]
        remote.call_all(users, "wait_for_view", view)
        if options.model:
            for voter in voters:
                throttle(voter, options.members / options.model)
            phase("model", cluster, users, options.rate, options.seconds)
        if set(cluster.roles()[0]) != set(voters):
            raise processes.GaveUp("a voter was replaced, so these figures do not count")
