# SPDX-FileCopyrightText: The rollcall authors
# SPDX-License-Identifier: Apache-2.0
"""The leader's host loses power, under short leases; beside etcd and ZooKeeper.

A program on every host holds a lease, and one also waits for that of the leader's host. That host
is unplugged, and its processes are killed, at a random moment between renewals. Every second death
follows a write. The host returns when the successor works and two leases' time has passed. A loss
counts whenever it happens, also during that return.

rollcall's successor is on each surviving host in turn. A peer's is beside a surviving server, which
is its best case. The peers have the shortest lease that their default settings grant.
"""
import argparse
import random
import sys
import time

import lan
import systems
from jobs import Jobs
from option import Option
from processes import GaveUp
from results import emit

OPTIONS = [
    Option("systems", list(systems.BY_NAME), ["rollcall"], "what is measured"),
    Option("deaths", 100, 8, "of rollcall's leader"),
    Option("peer_deaths", 20, 2, "of each peer's leader"),
    Option("members", 6, 6, "hosts without a vote"),
    Option("ttl", 1.5, 1.5, "seconds of rollcall's leases"),
]


def prepare(system: systems.System, jobs: Jobs, number: int,
            ttl: float) -> tuple[lan.Host, lan.Host]:
    """Returns the leader's host, and that of a program which waits for its lease."""
    jobs.start_missing()
    victim = system.leader()
    hosts = system.hosts if isinstance(system, systems.Rollcall) else system.voters
    heirs = [host for host in hosts if host is not victim]
    heir = heirs[number // 2 % len(heirs)]
    jobs.programs[heir].call("want", jobs.locks[victim])
    time.sleep(1 + random.uniform(0, ttl / 2))
    if number % 2:
        jobs.programs[victim].call("take_free", 1, 1)
    if not system.leads(victim):
        raise GaveUp("the leader changed without a fault; is the machine busy?")
    return victim, heir


def cut_power(system: systems.System, jobs: Jobs, number: int, ttl: float) -> float:
    """Returns the seconds until the successor worked."""
    victim, heir = prepare(system, jobs, number, ttl)
    begin = time.time()
    victim.unplug()
    system.servers[victim].end()
    jobs.kill(victim)
    took: float = jobs.programs[heir].call("since", jobs.locks[victim]) - begin
    if took < 0:
        raise GaveUp("a lease moved before its host died; is the machine busy?")
    time.sleep(max(0, begin + 2 * ttl - time.time()))
    victim.plug()
    system.start(victim)
    system.leader()
    jobs.programs[heir].call("release", jobs.locks[victim])
    return took


def try_system(subject: str, system: systems.System, deaths: int, ttl: float) -> None:
    jobs, times, losers = Jobs(system, ttl), [], []
    for number in range(deaths):
        times.append(cut_power(system, jobs, number, ttl))
        losers += jobs.end_losers()
        print(f"{subject}, death {number + 1}: a successor after {times[-1]:.2f} s, "
              f"{len(losers)} healthy holders lost so far", file=sys.stderr)
    emit("host-loss-ttl", subject, "s", [ttl])
    emit("host-loss-successor", subject, "s", times)
    at_voters = sum(host in system.voters for host in losers)
    for where, lost, holders in (
            ("voters", at_voters, systems.VOTERS - 1),
            ("members", len(losers) - at_voters, len(system.hosts) - systems.VOTERS)):
        emit(f"host-loss-{where}-lost", subject, "leases", [lost])
        emit(f"host-loss-{where}-held", subject, "leases", [holders * deaths])


def measure(options: argparse.Namespace) -> None:
    hosts = lan.create(systems.VOTERS + options.members)
    for subject in options.systems:
        with systems.BY_NAME[subject](hosts, options.binary) as system:
            if isinstance(system, systems.Rollcall):
                try_system(subject, system, options.deaths, options.ttl)
            else:
                try_system(subject, system, options.peer_deaths, system.SHORTEST_TTL)
