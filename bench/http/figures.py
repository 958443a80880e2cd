#!/usr/bin/env python3
# SPDX-FileCopyrightText: The rollcall authors
# SPDX-License-Identifier: Apache-2.0
"""Measures the HTTP API of one agent among others; prints one JSON line a figure.

figures.py [--binary build/release/rollcall] [--members N] [--repetitions N] FIGURE…

members  requests per second for /v1/members, and of nginx with the same bytes right after; wrk asks
         both
scrape   from a scrape of /metrics to its last byte
readers  how much later the protocol's timers are with 1,000 readers of the event stream, while
         5 events a second happen
crowd    the same with 10,000 connections that send nothing, or drip a request, or read no answer;
         how long others wait for an answer meanwhile, and the agent's memory
"""
import argparse
import concurrent.futures
import contextlib
import http.client
import pathlib
import re
import resource
import socket
import statistics
import subprocess
import sys
import tempfile
import threading
import time
from collections.abc import Callable, Iterator

ROOT = pathlib.Path(__file__).resolve().parents[2]
sys.path[:0] = [str(ROOT / "bench/scale"), str(ROOT / "tests/support")]

# Imported only here, for the line above is what lets Python find them.
import agents  # noqa: E402
import command_line  # noqa: E402
from command_line import emit  # noqa: E402
import processes  # noqa: E402
from agent_process import Api  # noqa: E402

WRK_SECONDS = 3
READERS = 1000
EVENTS_PER_SECOND = 5
CROWD = 10_000
SAMPLES = 200
CALM_MS = 2


def request_bytes(path: str) -> bytes:
    return f"GET {path} HTTP/1.1\r\nHost: localhost\r\n\r\n".encode()


# --- members ------------------------------------------------------------------------------------


def requests_per_second(port: int) -> float:
    output = subprocess.run(["wrk", "-t1", "-c16", f"-d{WRK_SECONDS}s",
                             f"http://{agents.LOOPBACK}:{port}/v1/members"],
                            capture_output=True, text=True, check=True).stdout
    found = re.search(r"Requests/sec: +([0-9.]+)", output)
    if not found or "Non-2xx" in output:
        raise processes.GaveUp(f"wrk said: {output}")
    return float(found[1])


def nginx(directory: pathlib.Path, body: bytes, port: int) -> processes.Process:
    """One worker that has the bytes as a file, and says as much about each answer as rollcall."""
    (directory / "v1").mkdir()
    (directory / "v1" / "members").write_bytes(body)
    directory.chmod(0o755)
    config = directory / "nginx.conf"
    config.write_text(
        f"daemon off; worker_processes 1; pid {directory}/pid; error_log stderr;\n"
        f"events {{}}\nhttp {{ access_log off; default_type application/json;\n"
        f"  server {{ listen {agents.LOOPBACK}:{port}; root {directory};\n"
        f"    keepalive_requests 100000000; open_file_cache max=10; }} }}\n")
    return processes.Process(["nginx", "-c", str(config)], directory / "nginx.log")


def answer_of(port: int, path: str) -> bytes:
    with Api(f"{agents.LOOPBACK}:{port}", timeout=30).open("GET", path) as response:
        return response.read()


def members(arguments: argparse.Namespace) -> None:
    rates, ratios = [], []
    with tempfile.TemporaryDirectory() as name, \
            agents.Cluster(arguments.binary, arguments.members) as cluster:
        cluster.start_joined()
        port = cluster.agents[0].http_port
        peer_port = agents.free_port()
        peer = nginx(pathlib.Path(name), answer_of(port, "/v1/members"), peer_port)
        try:
            processes.wait_until("nginx", lambda: answers(peer_port))
            for _ in range(arguments.repetitions):
                own = requests_per_second(port)
                ratios.append(own / requests_per_second(peer_port))
                rates.append(own)
        finally:
            peer.signal(15)  # its worker ends with it only this way
            peer.wait()
    emit("members", "rollcall", "requests/s", statistics.median(rates), arguments)
    emit("members", "rollcall/nginx", "ratio", statistics.median(ratios), arguments)


def answers(port: int) -> bool:
    with contextlib.suppress(OSError, http.client.HTTPException):
        return bool(answer_of(port, "/v1/members"))
    return False


# --- scrape -------------------------------------------------------------------------------------


def scrape(arguments: argparse.Namespace) -> None:
    samples = []
    with agents.Cluster(arguments.binary, arguments.members) as cluster:
        cluster.start_joined()
        connection = http.client.HTTPConnection(agents.LOOPBACK, cluster.agents[0].http_port)
        size = 0
        for _ in range(SAMPLES):
            begin = time.monotonic()
            connection.request("GET", "/metrics")
            size = len(connection.getresponse().read())
            samples.append(time.monotonic() - begin)
            time.sleep(0.02)
    emit("scrape", "rollcall", "s", statistics.median(samples), arguments, bytes=size,
         p99=round(statistics.quantiles(samples, n=100)[98], 6))


# --- readers and crowd --------------------------------------------------------------------------


def wait_until_calm(agent: agents.Agent) -> None:
    """A cluster that has just started keeps the processors busy for a while."""
    def is_calm() -> bool:
        lag: float = agent.request("GET", "/v1/status")["loop_lag_ms"]
        return lag < CALM_MS

    processes.wait_until("its timers to be on time", is_calm)


@contextlib.contextmanager
def events_at(agent: agents.Agent) -> Iterator[None]:
    """Something happens all the time, which each reader is told."""
    is_over = threading.Event()

    def tell() -> None:
        count = 0
        while not is_over.wait(1 / EVENTS_PER_SECOND):
            count += 1
            agent.request("PATCH", "/v1/self", {"tags": {"count": str(count)}})

    with concurrent.futures.ThreadPoolExecutor() as pool:
        told = pool.submit(tell)
        try:
            yield
        finally:
            is_over.set()
            told.result()  # raises what went wrong there


class Readers:
    """A process that reads all that comes on many event streams."""

    CODE = """
import selectors, socket, sys
port, count = int(sys.argv[1]), int(sys.argv[2])
ready = selectors.DefaultSelector()
for _ in range(count):
    one = socket.create_connection(("127.0.0.1", port))
    one.sendall(b"GET /v1/events HTTP/1.1\\r\\nHost: localhost\\r\\n\\r\\n")
    ready.register(one, selectors.EVENT_READ)
print("ready", flush=True)
while True:
    for key, _ in ready.select():
        if not key.fileobj.recv(65536):
            ready.unregister(key.fileobj)
"""

    def __init__(self, port: int, count: int) -> None:
        self._popen = subprocess.Popen([sys.executable, "-c", self.CODE, str(port), str(count)],
                                       stdout=subprocess.PIPE)
        assert self._popen.stdout
        if self._popen.stdout.readline() != b"ready\n":
            raise processes.GaveUp("the readers could not connect")

    def end(self) -> None:
        self._popen.kill()
        self._popen.wait()


def readers(arguments: argparse.Namespace) -> None:
    without, differences = [], []
    with agents.Cluster(arguments.binary, arguments.members) as cluster:
        cluster.start_joined()
        first = cluster.agents[0]
        wait_until_calm(first)
        with events_at(cluster.agents[1]):
            for _ in range(arguments.repetitions):
                without.append(first.lag_p99())
                crowd_of_readers = Readers(first.http_port, READERS)
                try:
                    differences.append(first.lag_p99() - without[-1])
                finally:
                    crowd_of_readers.end()
    emit("readers", "rollcall", "ms more at p99", statistics.median(differences), arguments,
         readers=READERS, without=round(statistics.median(without), 3))


def crowd_of(port: int) -> list[socket.socket]:
    """A third each says nothing, stops within a request, and asks without reading the answers."""
    sockets = []
    for number in range(CROWD):
        one = socket.socket()
        one.setsockopt(socket.SOL_SOCKET, socket.SO_RCVBUF, 4096)
        one.connect((agents.LOOPBACK, port))
        one.setblocking(False)
        with contextlib.suppress(OSError):  # it may have been turned away already
            if number % 3 == 1:
                one.send(b"GET /v1/members HTTP/1.1\r\nHost: loc")
            elif number % 3 == 2:
                one.send(request_bytes("/v1/members") * 50)
        sockets.append(one)
    return sockets


def crowd(arguments: argparse.Namespace) -> None:
    resource.setrlimit(resource.RLIMIT_NOFILE,
                       (2 * CROWD, max(2 * CROWD, resource.getrlimit(resource.RLIMIT_NOFILE)[1])))
    with agents.Cluster(arguments.binary, arguments.members) as cluster:
        cluster.start_joined()
        first = cluster.agents[0]
        wait_until_calm(first)
        indices = cluster.indices()
        lag, memory = first.lag_p99(), first.process.memory()[0]
        sockets = crowd_of(first.http_port)
        try:
            more = first.lag_p99() - lag
            grown = first.process.memory()[0] - memory
            waits = []
            for _ in range(SAMPLES):
                begin = time.monotonic()
                first.request("GET", "/v1/self")
                waits.append(time.monotonic() - begin)
        finally:
            for one in sockets:
                one.close()
        accused = cluster.accusations(indices, types=("member-failed", "member-suspect"))
    emit("crowd", "rollcall", "ms more at p99", more, arguments, connections=CROWD,
         more_bytes=grown, answer_p99_s=round(statistics.quantiles(waits, n=100)[98], 6),
         accused=len(accused))


FIGURES: dict[str, Callable[[argparse.Namespace], None]] = {
    "members": members, "scrape": scrape, "readers": readers, "crowd": crowd}

if __name__ == "__main__":
    command_line.run(__doc__, FIGURES)
