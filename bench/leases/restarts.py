# SPDX-FileCopyrightText: The rollcall authors
# SPDX-License-Identifier: Apache-2.0
"""An agent restarts under short leases, as systemd does it.

A killed agent starts again after the unit's RestartSec, and one that got SIGTERM as soon as it has
ended. The Raft leader, another voter and a member without a vote take turns. A program on every
host holds a lease, and knows only the agent there.
"""
import argparse
import random
import signal
import sys
import time

import lan
import systems
from jobs import Jobs
from option import Option
from processes import wait_until
from results import emit

OPTIONS = [
    Option("kinds", ["killed", "clean"], ["killed", "clean"], "how the agent ends"),
    Option("restarts", 30, 6, "of each kind"),
    Option("restart_seconds", 0.1, 0.1, "the unit's RestartSec", least=0),
    Option("members", 6, 6, "hosts without a vote"),
    Option("ttl", 1.5, 1.5, "seconds of the leases"),
]


def choose(system: systems.System, number: int) -> tuple[str, lan.Host]:
    leader = system.leader()
    role, hosts = [("the leader", [leader]),
                   ("a voter", [host for host in system.voters if host is not leader]),
                   ("a member", system.hosts[systems.VOTERS:])][number % 3]
    return role, random.choice(hosts)


def try_kind(kind: str, system: systems.System, jobs: Jobs, options: argparse.Namespace) -> None:
    own = others = 0
    for number in range(options.restarts):
        jobs.start_missing()
        role, host = choose(system, number)
        time.sleep(0.5 + random.uniform(0, options.ttl / 2))
        system.servers[host].signal(signal.SIGKILL if kind == "killed" else signal.SIGTERM)
        wait_until("the agent to end", system.servers[host].has_ended, step=0.002)
        if kind == "killed":
            time.sleep(options.restart_seconds)
        system.start(host)
        time.sleep(1.5 * options.ttl)
        system.leader()
        losers = jobs.end_losers()
        own += losers.count(host)
        others += len(losers) - losers.count(host)
        print(f"{kind}, {role}: {len(losers)} holders lost", file=sys.stderr)
    for name, count in (("own-lost", own), ("own-held", options.restarts), ("others-lost", others),
                        ("others-held", options.restarts * (len(system.hosts) - 1))):
        emit(f"restart-{kind}-{name}", "rollcall", "leases", [count])


def measure(options: argparse.Namespace) -> None:
    with systems.Rollcall(lan.create(systems.VOTERS + options.members), options.binary) as system:
        jobs = Jobs(system, options.ttl)
        for kind in options.kinds:
            try_kind(kind, system, jobs, options)
