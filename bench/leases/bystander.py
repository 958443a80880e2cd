# SPDX-FileCopyrightText: The rollcall authors
# SPDX-License-Identifier: Apache-2.0
"""A bystander's lease, while one client uses a limit in full, or ten times over.

connections  2,048 that each read a small group every 0.7 s
streams      1,536 that follow a group
watches      65,536 of a group, on four streams
lists        READERS of /v1/groups over LOCKS, who give up after 2 s
large-group  READERS of a group of GROUP_SIZE, likewise
routers      1,536 streams that follow a map of SHARDS
map-watches  65,536 watches of that map, on four streams
writes       2,048 connections that each write 4 kB without a pause
renewals     2,048 connections that each renew 256 leases without a pause

The client uses the Raft leader, and what it follows changes once a second. Each case has three new
voters, each with a program that holds a lease, 1 GiB for data (RLIMIT_DATA), and 8,192
files. /healthz is asked on new connections, and has a second to answer, as in Kubernetes.
"""
import argparse
import collections
import concurrent.futures
import contextlib
import http.client
import math
import pathlib
import resource
import sys
import time

import agents
import loads
import remote
import use
from option import Option
from agent_process import Api
from processes import GaveUp, wait_until
from results import emit

OPTIONS = [
    Option("kinds", list(loads.KINDS), ["connections"], "of load"),
    Option("times", ["1", "10"], ["1", "10"], "multiples of the limit"),
    Option("seconds", 15, 12, "of each load"),
    Option("ttl", 10.0, 10.0, "seconds of the bystanders' leases"),
    Option("readers", 16, 16, "of lists and large-group, before --times"),
    Option("locks", 249_990, 50_000, "above 100,000, election-timeout is 1 s as the manual asks"),
    Option("group_size", 100_000, 20_000, "members of the large group"),
    Option("shards", 4096, 4096, "in the map"),
    Option("data_mib", 1024, 1024, "that each agent may use"),
]
CALLERS_IN_A_PROCESS_MAX = 10_240
UNANSWERED = (OSError, http.client.HTTPException, GaveUp)


def is_healthy(agent: agents.Agent) -> bool:
    begin = time.monotonic()
    return Api(agent.http_address, timeout=1).serves("/healthz") and time.monotonic() - begin < 1


def observe(agent: agents.Agent, end: float) -> tuple[list[bool], int]:
    """The probes and the peak of memory, which is read all along because the agent may abort."""
    probes, peak = [], 0
    while time.monotonic() < end:
        time.sleep(0.25)
        probes.append(is_healthy(agent))
        with contextlib.suppress(OSError, IndexError):
            peak = max(peak, agent.process.peak_memory())
    return probes, peak


def stir(load: loads.Load, end: float) -> int:
    """Returns how many changes failed."""
    failures = 0
    while time.monotonic() < end - 1:
        time.sleep(1)
        try:
            load.stir()
        except UNANSWERED:
            failures += 1
    return failures


def press(agent: agents.Agent, token: str, load: loads.Load, callers: int,
          options: argparse.Namespace) -> collections.Counter[str]:
    count = math.ceil(callers / CALLERS_IN_A_PROCESS_MAX)
    with concurrent.futures.ThreadPoolExecutor(1) as pool, contextlib.ExitStack() as stack:
        clients = [stack.enter_context(remote.python(
            "leases/greedy_client.py", options.binary, token, agent.http_address))
            for _ in range(count)]
        for client in clients:
            client.call("try_once", load.request)
        for client in clients:
            client.send("press", load.request, callers // count, options.seconds)
        end = time.monotonic() + options.seconds
        stirring = pool.submit(stir, load, end)
        probes, peak = observe(agent, end)
        counts = collections.Counter(probes=len(probes), healthy=sum(probes), peak_bytes=peak)
        for client in clients:
            counts.update(client.receive())
    counts["failed_changes"] = stirring.result()
    if not counts["sent"]:
        raise GaveUp("the greedy client sent no request")
    return counts


def latest_term(cluster: use.Cluster) -> int | None:
    """Among the agents that still run; None while one of them does not answer."""
    with contextlib.suppress(*UNANSWERED):
        return max((int(cluster.agreement(agent)["term"]) for agent in cluster.agents
                    if not agent.process.has_ended()), default=None)
    return None


def log_of(agent: agents.Agent) -> list[str]:
    return agent.process.log.read_text().splitlines()


def try_case(kind: str, times: int, cluster: use.Cluster, options: argparse.Namespace) -> None:
    load = loads.KINDS[kind](cluster.roles()[0][1], options)
    with remote.python("leases/user_client.py", options.binary, cluster.token,
                       *(agent.http_address for agent in cluster.agents)) as bystanders:
        bystanders.call("start", options.ttl)
        agent, term = cluster.leader(), cluster.term()
        earlier = len(log_of(agent))
        counts = press(agent, cluster.token, load, times * load.callers, options)
        time.sleep(options.ttl)  # what is still queued can cost a lease too
        lost, logged = bystanders.call("count_lost"), log_of(agent)[earlier:]
    elections = wait_until("the agents to answer again", lambda: latest_term(cluster), 0.5) - term
    warned = [line for line in logged if " warn " in line]
    shown = logged[:20] if lost or elections else warned[:3]
    print(f"{kind} × {times}: {dict(counts)}", *shown, sep="\n    ", file=sys.stderr)
    for figure, unit, value in (
            ("lost", "leases", lost), ("elections", "elections", elections),
            ("ended", "agents", sum(process.has_ended() for process in cluster.running)),
            ("healthy", "%", 100 * counts["healthy"] / counts["probes"]),
            ("memory", "MB", counts["peak_bytes"] / 1e6), ("warnings", "lines", len(warned)),
            ("served", "requests", counts["served"]), ("refused", "requests", counts["refused"])):
        emit(f"{kind}-x{times}-{figure}", "rollcall", unit, [value])


def measure(options: argparse.Namespace) -> None:
    # Only in this namespace. connect() becomes slow when half of these ports are in use.
    pathlib.Path("/proc/sys/net/ipv4/ip_local_port_range").write_text("23100 65535")
    limits = {resource.RLIMIT_DATA: options.data_mib << 20, resource.RLIMIT_NOFILE: 8192,
              resource.RLIMIT_CORE: 0}
    for kind in options.kinds:
        for times in options.times:
            with use.Cluster(options.binary) as cluster:
                if kind == "lists" and options.locks > loads.GROUPS_WITH_DEFAULTS_MAX:
                    for agent in cluster.agents:
                        agent.add_flags("--election-timeout", "1s")
                cluster.form()
                for process in cluster.running:
                    for limit, most in limits.items():
                        resource.prlimit(process.pid, limit, (most, most))
                try_case(kind, int(times), cluster, options)
