#!/usr/bin/env python3
# SPDX-FileCopyrightText: The rollcall authors
# SPDX-License-Identifier: Apache-2.0
"""Measures how services are found; prints one JSON line a figure.

figures.py [--binary build/release/rollcall] [--members N] [--repetitions N] FIGURE…

dns      answers per second of processor time, and of `unbound` with the same names right after;
         dnsperf asks both
gone     SIGKILL of one that offers a service, until no other answers with it
drain    a drain, until all other members know of it
change   CPU time for each change of a note, and memory after 7,500, among 20 to 1,000 services
restart  failed requests through HAProxy and nginx, and NXDOMAINs, during rolling restarts
waiting  how late the protocol's timers are, without and with 1,000 blocking queries at that agent
crowd    memory of an agent among members with 10 services each, which share a process
         (build/release/rollcall_bench_crowd), and what it sends and receives at rest
"""
import argparse
import pathlib
import socket
import statistics
import subprocess
import sys
import tempfile
import time
from collections.abc import Callable

ROOT = pathlib.Path(__file__).resolve().parents[2]
sys.path[:0] = [str(ROOT / "bench/scale"), str(ROOT / "tests/support")]

# Imported only here, for the line above is what lets Python find them.
import agents  # noqa: E402
import command_line  # noqa: E402
from command_line import emit  # noqa: E402
import processes  # noqa: E402
from restart import restart  # noqa: E402

DNS_SECONDS = 5
WAITING = 1000
SERVICES_EACH = 10
REST_SECONDS = 30.0


# --- dns ----------------------------------------------------------------------------------------


def unbound(directory: pathlib.Path, names: list[str], port: int) -> processes.Process:
    """It has the same names as data of its own, and asks nobody."""
    data = "".join(f'  local-data: "{name} 0 IN A 127.0.0.1"\n' for name in names)
    config = directory / "unbound.conf"
    config.write_text(f'server:\n  interface: 127.0.0.1\n  port: {port}\n  do-daemonize: no\n'
                      f'  num-threads: 1\n  chroot: ""\n  username: ""\n  pidfile: ""\n'
                      f'  use-syslog: no\n  directory: "/"\n  module-config: "iterator"\n'
                      f'  local-zone: "rollcall." static\n{data}')
    return processes.Process(["unbound", "-d", "-c", str(config)], directory / "unbound.log")


def answers_per_cpu_second(server: processes.Process, port: int, queries: pathlib.Path) -> float:
    before = server.cpu_seconds()
    output = subprocess.run(["dnsperf", "-s", agents.LOOPBACK, "-p", str(port), "-d", str(queries),
                             "-l", str(DNS_SECONDS), "-c", "16", "-q", "200"],
                            capture_output=True, text=True, check=True).stdout
    completed = next(line for line in output.splitlines() if "Queries completed" in line)
    return int(completed.split()[2]) / (server.cpu_seconds() - before)


def dns(arguments: argparse.Namespace) -> None:
    names = [f"service{number}.service.rollcall" for number in range(100)]
    ratios, rates = [], []
    with tempfile.TemporaryDirectory() as name:
        directory = pathlib.Path(name)
        queries = directory / "queries"
        queries.write_text("".join(f"{one} A\n" for one in names))
        port, peer_port = agents.free_port(), agents.free_port()
        cluster = agents.Cluster(arguments.binary, 1, [
            "--dns", f"{agents.LOOPBACK}:{port}", "--is-introducer",
            "--service", ",".join(f"service{number}:80" for number in range(100))])
        with cluster:
            cluster.start()
            peer = unbound(directory, names, peer_port)
            try:
                time.sleep(1)
                for _ in range(arguments.repetitions):
                    own = answers_per_cpu_second(cluster.agents[0].process, port, queries)
                    theirs = answers_per_cpu_second(peer, peer_port, queries)
                    ratios.append(own / theirs)
                    rates.append(own)
            finally:
                peer.end()
    emit("dns", "rollcall", "answers/cpu-s", statistics.median(rates), arguments)
    emit("dns", "rollcall/unbound", "ratio", statistics.median(ratios), arguments)


# --- gone ---------------------------------------------------------------------------------------


def found(agent: agents.Agent) -> int:
    count: int = agent.request("GET", "/v1/services/web")["count"]
    return count


def gone(arguments: argparse.Namespace) -> None:
    samples = []
    with agents.Cluster(arguments.binary, arguments.members) as cluster:
        cluster.start_joined()
        for victim in cluster.agents[1:arguments.repetitions + 1]:
            victim.request("PUT", "/v1/self/services/web", {"port": 80})
            others = [agent for agent in cluster.others(victim) if agent.process.pid]
            processes.wait_until("all to find it", lambda: all(found(one) == 1 for one in others))
            begin = time.monotonic()
            victim.process.end()
            late = others
            while late:
                late = [one for one in late if found(one) > 0]
            samples.append(time.monotonic() - begin)
            victim.start("--join", cluster.agents[0].address)
            cluster.wait_all_alive()
            victim.request("DELETE", "/v1/self/services/web")
            processes.wait_until("nobody to find it",
                                 lambda: all(found(one) == 0 for one in others))
    emit("gone", "rollcall", "s", statistics.median(samples), arguments, longest=max(samples))


# --- drain --------------------------------------------------------------------------------------


def drain(arguments: argparse.Namespace) -> None:
    samples = []
    with agents.Cluster(arguments.binary, arguments.members) as cluster:
        cluster.start_joined("--is-introducer")
        time.sleep(REST_SECONDS)
        for owner in cluster.agents[1:arguments.repetitions + 1]:
            others = cluster.others(owner)
            owner.request("PUT", "/v1/self/services/web", {"port": 80})
            processes.wait_until("all to find it", lambda: all(found(one) == 1 for one in others))
            time.sleep(1)
            indices = cluster.indices()
            begin = agents.now()
            owner.request("PUT", "/v1/self/services/web/drain", {"reason": "deploy"})
            time.sleep(1)
            processes.wait_until("the drain", lambda: all(found(one) == 0 for one in others))
            samples.append(cluster.last_seen(others, indices, ["member-update"], owner.name, begin))
    emit("drain", "rollcall", "s", statistics.median(samples), arguments, longest=max(samples))


# --- change -------------------------------------------------------------------------------------


def change(arguments: argparse.Namespace) -> None:
    changes, arguments.members = 7500, 2
    for count in (20, 200, 1000):
        with agents.Cluster(arguments.binary, 2) as cluster:
            owner = cluster.agents[0]
            owner.add_flags("--service", ",".join(f"shop-{i}:8443" for i in range(count)))
            cluster.start_joined("--is-introducer")
            time.sleep(3)
            both = [agent.process for agent in cluster.agents]
            before = [(one.cpu_seconds(), one.memory()[0]) for one in both]
            for i in range(changes):
                owner.request("PUT", f"/v1/self/services/shop-{i % count}/health",
                              {"health": "passing", "note": f"{i} jobs in the queue"})
            for who, one, (cpu, memory) in zip(("owner", "other"), both, before, strict=True):
                emit("change", f"{count} services, {who}", "cpu-ms",
                     (one.cpu_seconds() - cpu) / changes * 1e3, arguments,
                     more_mb=round((one.memory()[0] - memory) / 1e6, 1))


# --- waiting ------------------------------------------------------------------------------------


def waiting(arguments: argparse.Namespace) -> None:
    port = agents.free_port()
    differences = []
    with agents.Cluster(arguments.binary, arguments.members) as cluster:
        first = cluster.agents[0]
        first.add_flags("--consul-api", f"{agents.LOOPBACK}:{port}")
        cluster.start_joined()
        for _ in range(arguments.repetitions):
            without = first.lag_p99()
            index = 0
            sockets = []
            for number in range(WAITING):
                one = socket.create_connection((agents.LOOPBACK, port))
                if not index:
                    one.sendall(b"GET /v1/health/service/web HTTP/1.1\r\nHost: localhost\r\n\r\n")
                    head = one.recv(65536).decode()
                    index = int(head.split("X-Consul-Index: ")[1].split()[0])
                one.sendall(f"GET /v1/health/service/web?index={index}&wait=5m HTTP/1.1\r\n"
                            f"Host: localhost\r\n\r\n".encode())
                sockets.append(one)
            differences.append(first.lag_p99() - without)
            for one in sockets:
                one.close()
    emit("waiting", "rollcall", "ms more at p99", statistics.median(differences), arguments,
         queries=WAITING)


# --- crowd --------------------------------------------------------------------------------------


def known(agent: agents.Agent) -> tuple[int, int]:
    """Live members, and all that they offer."""
    alive: int = agent.request("GET", "/v1/status")["members"]["alive"]
    services = agent.request("GET", "/v1/services")["services"]
    return alive, sum(one["count"] for one in services)


def crowd(arguments: argparse.Namespace) -> None:
    for services in (0, SERVICES_EACH):
        with agents.Cluster(arguments.binary, 1, ["--is-introducer"]) as cluster:
            cluster.start()
            agent = cluster.agents[0]
            others = subprocess.Popen(
                [str(arguments.binary.parent / "rollcall_bench_crowd"), agent.address,
                 str(arguments.members - 1), str(services)], stdin=subprocess.PIPE)
            try:
                wanted = (arguments.members, services * (arguments.members - 1))
                processes.wait_until("all members and services", lambda: known(agent) == wanted,
                                     step=1.0, patience=600.0)
                time.sleep(4 * REST_SECONDS)
                before = agent.request("GET", "/v1/status")
                time.sleep(REST_SECONDS)
                after = agent.request("GET", "/v1/status")
                sent = (after["bytes_sent"] - before["bytes_sent"]
                        + after["bytes_received"] - before["bytes_received"]) / REST_SECONDS
                emit("crowd", f"{services} services each", "MB",
                     agent.process.memory()[0] / 1e6, arguments, bytes_per_s=round(sent))
            finally:
                others.kill()
                others.wait()


FIGURES: dict[str, Callable[[argparse.Namespace], None]] = {
    "dns": dns, "gone": gone, "waiting": waiting, "crowd": crowd, "drain": drain,
    "change": change, "restart": restart}

if __name__ == "__main__":
    command_line.run(__doc__, FIGURES)
