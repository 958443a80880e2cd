# SPDX-FileCopyrightText: The rollcall authors
# SPDX-License-Identifier: Apache-2.0
"""The Python package inside servers: many locks, forked workers and green threads."""
import socket
import sys
import textwrap
import unittest

from rig import PATIENCE, Rig, new_host

PRELUDE = """
import contextlib, os, threading, time, rollcall
from rig import PATIENCE, eventually
def assert_is_small(loop_descriptors=0):
    eventually(lambda: len(os.listdir("/proc/self/task")) <= 4)
    def surplus():
        return len(os.listdir("/proc/self/fd")) - 1 - 16 - loop_descriptors
    # As docs/programs.md says, slow answers take up to ten more connections for a moment.
    assert surplus() <= 10, surplus()
    eventually(lambda: surplus() <= 0, surplus)
"""
GREEN = """
import socket
client, turns = rollcall.Client(timeout=PATIENCE), []
def take_turn():
    with client.lead("green", ttl=3600) as lease:
        turns.append(lease.token)
        assert not lease.wait_lost(0.001)
        turns.append(lease.token)
threads = [threading.Thread(target=take_turn) for _ in range(20)]
with client.lead("green", ttl=3600) as lease:
    assert lease.run(["cat"], input=b"job", capture_output=True).stdout == b"job"
    assert lease.watched
    for thread in threads:
        thread.start()
    next(view for view in client.watch_group("green") if view.count == 21)
    assert_is_small(loop_descriptors=5)
for thread in threads:
    thread.join()
assert len(turns) == 40 and turns == sorted(turns), turns

import concurrent.futures
lock, resumed = client.lock("green/ledger"), threading.Event()
with concurrent.futures.ThreadPoolExecutor(1) as pool:
    with lock:
        left_over = pool.submit(lambda: resumed.wait() and lock.token)
    with lock as lease:
        resumed.set()
        assert (left_over.result(), pool.submit(lambda: lock.token).result()) == (0, lease.token)

with socket.create_server(("127.0.0.1", 0)) as silent:
    slow = rollcall.Client("%s:%d" % silent.getsockname(), timeout=PATIENCE)
    caller = threading.Thread(target=slow.members, daemon=True)
    caller.start()
    connection = silent.accept()
    assert caller.is_alive()
"""
APPLICATION = """
import rollcall
client = rollcall.Client()
scheduler = client.lead("master", ttl=3600).__enter__()
def application(_, respond):
    with client.lead("request", ttl=3600) as lease:
        respond("200 OK", [])
        return [f"{len(client.members())} {lease.held} {scheduler.held}".encode()]
"""


def setUpModule():
    global machine
    machine, = unittest.enterModuleContext(Rig()).cluster(1)


class Servers(unittest.TestCase):
    def assert_passes(self, code, first=""):
        program = machine.run(sys.executable, "-c", first + PRELUDE + textwrap.dedent(code))
        self.assertEqual(program.wait(2 * PATIENCE), 0, program.said())

    def test_locks_and_watches_take_no_descriptors_or_threads(self):
        self.assert_passes("""
            with rollcall.Client() as client, contextlib.ExitStack() as held:
                for number in range(30):
                    held.enter_context(client.lead(f"order-{number}")).wait_lost(0.001)
                    next(held.enter_context(client.watch_group(f"order-{number}")))
                assert_is_small()
        """)

    def test_tasks_take_no_descriptors_or_threads(self):
        self.assert_passes("""
            import asyncio
            async def main():
                client, together = rollcall.aio.Client(), asyncio.Barrier(100)
                async def hold(number):
                    async with client.lead(f"task-{number % 100}", ttl=3600):
                        if await together.wait() == 0:
                            assert_is_small(loop_descriptors=4)
                await asyncio.gather(*map(hold, range(200)))
            asyncio.run(main())
        """)

    def test_gevent(self):
        self.assert_passes(GREEN, "import gevent.monkey; gevent.monkey.patch_all()")

    def test_eventlet(self):
        self.assert_passes(GREEN, "import eventlet; eventlet.monkey_patch()")

    def test_gunicorn_workers_use_the_client_of_their_master(self):
        host = new_host()
        (machine.directory / "shop.py").write_text(APPLICATION)
        server = machine.run(sys.executable, "-m", "gunicorn", "--preload", "--workers", 2,
                             "--bind", f"{host}:19000", "--chdir", machine.directory, "shop")
        server.says("Listening")
        for _ in range(4):
            with socket.create_connection((host, 19000), PATIENCE) as connection:
                connection.sendall(b"GET / HTTP/1.0\r\n\r\n")
                answer = b"".join(iter(lambda: connection.recv(4096), b""))
            self.assertIn(b"1 True False", answer, server.said())
