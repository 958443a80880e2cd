# SPDX-FileCopyrightText: The rollcall authors
# SPDX-License-Identifier: Apache-2.0
"""Packets that a write costs a member which does not use its group.

The members have no vote. They first have no programs, and then one each, with a lease of 10 s and a
watch of a quiet group. Packets are counted in both directions on their cables, less the idle
traffic before and after. In the end all leases must be held, and all watches must hear of a change.
"""
import argparse
import time

import lan
import remote
import systems
import use
from option import Option
from processes import GaveUp
from results import emit

OPTIONS = [
    Option("members", 12, 6, "hosts without a vote"),
    Option("rate", 20, 20, "writes a second"),
    Option("seconds", 60, 8, "of writes, and as many of idle traffic"),
    Option("settle_seconds", 30, 16, "before each count, for the traffic of starting", least=0),
]


def packets_for_a_write(system: systems.Rollcall, options: argparse.Namespace) -> float:
    members = system.hosts[systems.VOTERS:]
    # leader() would read at the members, which counts as using them.
    leader = next(host for host in system.voters if system.leads(host))
    answers = []

    def write() -> None:
        for request in use.paced(options.rate, options.seconds):
            answers.append(system.ask(leader, *request))
        time.sleep(2)  # for members that fetch late
    packets = use.extra_packets(write, options.seconds / 2,
                                lambda: sum(host.packets() for host in members))
    writes = sum(bool(answer["changed"]) for answer in answers)
    if writes < 0.9 * options.rate * options.seconds:
        raise GaveUp(f"only {writes} writes were committed in {options.seconds} s")
    return packets / writes / len(members)


def measure(options: argparse.Namespace) -> None:
    hosts = lan.create(systems.VOTERS + options.members)
    with systems.Rollcall(hosts, options.binary) as system:
        system.ask(hosts[0], "PUT", "/v1/groups/config/members/first", "{}")
        time.sleep(options.settle_seconds)
        emit("foreign-write-unused", "rollcall", "packets", [packets_for_a_write(system, options)])
        users = []
        for host in hosts[systems.VOTERS:]:
            with host.entered():
                users.append(system.enter_context(remote.python(
                    "leases/user_client.py", options.binary, system.token, system.HTTP)))
        remote.call_all(users, "start")
        time.sleep(options.settle_seconds)
        packets = packets_for_a_write(system, options)
        view = system.ask(hosts[0], "PUT", "/v1/groups/config/members/second", "{}")["view"]
        remote.call_all(users, "wait_for_view", view)
        if lost := sum(remote.call_all(users, "count_lost")):
            raise GaveUp(f"{lost} programs lost their lease")
        emit("foreign-write-used", "rollcall", "packets", [packets])
