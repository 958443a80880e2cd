# SPDX-FileCopyrightText: The rollcall authors
# SPDX-License-Identifier: Apache-2.0
"""A rolling restart of all agents, under load through HAProxy and nginx.

HAProxy follows SRV records of one agent; nginx gets its servers from a handler. The service "web"
has an instance at each of three agents, "single" at one. Stopping with SIGTERM is the peer.
"""
import argparse
import collections
import contextlib
import pathlib
import signal
import socket
import subprocess
import threading
import time
from collections.abc import Callable

import agents
from command_line import emit
import processes
from agent_process import Api

UPSTREAMS = pathlib.Path(__file__).resolve().parents[2] / "examples/nginx/upstreams.py"
NAMES = ("web", "single")
DNS, SERVER, HAPROXY, NGINX = 24000, 24100, 24200, 24300  # the first port of each
DOWN_SECONDS = 2.0
NXDOMAIN = 3


def nginx(directory: pathlib.Path, name: str, body: str) -> list[str]:
    config = directory / f"{name}.nginx"
    config.write_text(f"daemon off; pid {directory}/{name}.pid; events {{}}\n"
                      f"http {{ access_log off; {body} }}\n")
    return ["nginx", "-e", "stderr", "-c", str(config)]


def haproxy(directory: pathlib.Path) -> list[str]:
    config = directory / "haproxy.cfg"
    config.write_text(
        "defaults\n mode http\n timeout connect 1s\n timeout client 5s\n timeout server 5s\n"
        f"resolvers rollcall\n nameserver agent 127.0.0.1:{DNS}\n accepted_payload_size 8192\n"
        " hold obsolete 500ms\n hold nx 500ms\n timeout resolve 200ms\n timeout retry 100ms\n"
        + "".join(
            f"listen {name}\n bind 127.0.0.1:{HAPROXY + i}\n server-template s 4 "
            f"_{name}._tcp.service.rollcall resolvers rollcall init-addr none "
            "resolve-opts allow-dup-ip\n" for i, name in enumerate(NAMES)))
    return ["haproxy", "-db", "-f", str(config)]


def is_served(port: int, path: str = "/") -> bool:
    return Api(f"{agents.LOOPBACK}:{port}", timeout=5).serves(path)


def is_not_denied(port: int) -> bool:
    """An agent that is down or does not know denies nothing."""
    with socket.socket(type=socket.SOCK_DGRAM) as client, contextlib.suppress(OSError):
        client.settimeout(0.2)
        client.connect((agents.LOOPBACK, port))
        client.send(b"\0\1\0\0\0\1\0\0\0\0\0\0\6single\7service\10rollcall\0\0\1\0\1")
        return client.recv(512)[3] & 15 != NXDOMAIN
    return True


def roll(cluster: agents.Cluster, how: signal.Signals, rounds: int) -> collections.Counter[str]:
    counts: collections.Counter[str] = collections.Counter()
    over = threading.Event()

    def load(name: str, ask: Callable[[int], bool], ports: range) -> None:
        while not over.wait(0.005):
            counts[name] += len(ports)
            counts[name + "_failed"] += sum(not ask(port) for port in ports)

    threads = [threading.Thread(target=load, args=one, daemon=True) for one in (
        ("haproxy", is_served, range(HAPROXY, HAPROXY + 2)),
        ("nginx", is_served, range(NGINX, NGINX + 2)), ("dns", is_not_denied, range(DNS, DNS + 4)))]
    for thread in threads:
        thread.start()
    for agent in cluster.agents * rounds:
        agent.process.signal(how)
        time.sleep(DOWN_SECONDS)
        agent.process.wait()
        agent.start()
        processes.wait_until("readiness", lambda: is_served(agent.http_port, "/readyz"))
    over.set()
    for thread in threads:
        thread.join()
    return counts


def restart(arguments: argparse.Namespace) -> None:
    arguments.members = 4
    with agents.Cluster(arguments.binary, 4) as cluster, contextlib.ExitStack() as stack:
        directory = cluster.directory

        def run(command: list[str]) -> None:
            server = stack.enter_context(subprocess.Popen(command, stderr=subprocess.DEVNULL))
            stack.callback(server.terminate)

        listens = "".join(f"listen 127.0.0.1:{SERVER + i};" for i in range(4))
        run(nginx(directory, "servers", f"server {{ {listens} return 200; }}"))
        proxy = nginx(directory, "proxy", "".join(
            f"include {directory}/{name}.conf; server {{ listen 127.0.0.1:{NGINX + i}; "
            f"location / {{ proxy_pass http://{name}; }} }}" for i, name in enumerate(NAMES)))
        for name in NAMES:
            (directory / f"{name}.conf").write_text(f"upstream {name} {{ server 127.0.0.1:1; }}")
            cluster.agents[0].add_flags(
                "--handler",
                f"service:{name}={UPSTREAMS} {directory}/{name}.conf {' '.join(proxy)} -s reload")
        run(proxy)
        for i, agent in enumerate(cluster.agents):
            agent.add_flags("--dns", f"127.0.0.1:{DNS + i}")
        cluster.start_joined("--is-introducer")
        for i, name in ((1, "web"), (2, "web"), (3, "web"), (3, "single")):
            cluster.agents[i].request(
                "PUT", f"/v1/self/services/{name}",
                {"port": SERVER + i, "check": {"type": "http", "successes": 2}})
        run(haproxy(directory))
        for how in (signal.SIGUSR2, signal.SIGTERM):
            processes.wait_until("the proxies", lambda: all(
                is_served(port + i) for port in (HAPROXY, NGINX) for i in range(2)))
            time.sleep(3)
            counts = roll(cluster, how, arguments.repetitions)
            failed = sum(count for name, count in counts.items() if name.endswith("_failed"))
            emit("restart", how.name, "failures", failed, arguments, **counts)
