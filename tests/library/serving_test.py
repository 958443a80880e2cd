# SPDX-FileCopyrightText: The rollcall authors
# SPDX-License-Identifier: Apache-2.0
"""Services that end with their process. Unless a test says so, their TTL never runs out."""
import asyncio
import concurrent.futures
import contextlib
import http.client
import json
import os
import signal
import socket
import subprocess
import sys
import unittest

import rollcall
from proxy import Proxy
from rig import PATIENCE, ROOT, Rig, eventually, new_host

SERVER = """
import os, subprocess, sys, rollcall
cluster = rollcall.Client(timeout=60)
with cluster.serving({name!r}, 8443, check_port=False, ttl={ttl}):
    {then}
    print("serving", flush=True)
    sys.stdin.read()
"""
LATE_SERVER = """
import sys, rollcall
cluster = rollcall.Client(timeout=60)
with cluster.serving({name!r}, 8443, check_port=False, health="critical",
                     wait_for_agent=True) as serving:
    cluster.report_service(serving.id, "passing", "warm")
    print("serving", serving.id, flush=True)
    sys.stdin.read()
"""


class Case(unittest.TestCase):
    size = 1

    @classmethod
    def setUpClass(cls):
        cls.rig = cls.enterClassContext(Rig())
        machines = cls.rig.cluster(cls.size)
        cls.machine, cls.other = machines[0], machines[-1]
        cls.client = cls.machine.client()

    def setUp(self):
        self.name = self._testMethodName.replace("_", "-")[5:60].strip("-")
        self.service_id = f"{self.name}-8443"

    def start(self, then="pass", ttl=3600, wrapper=()):
        program = self.machine.run(*wrapper, sys.executable, "-c",
                                   SERVER.format(name=self.name, then=then, ttl=ttl))
        self.addCleanup(program.end)
        program.says("serving\n")
        return program

    def listed(self, machine=None):
        """Also those that are critical. None while the agent cannot tell."""
        with contextlib.suppress(OSError):
            status, answer = (machine or self.machine).ask(
                "GET", f"/v1/services/{self.name}?critical=true")
            if status == 200:
                return {one["id"]: one for one in answer["instances"]}

    def has_lapsed(self):
        return f"has renewed the service '{self.service_id}'" in self.machine.agent.said()

    def expect_end(self):
        eventually(lambda: self.listed() == self.listed(self.other) == {}, self.listed)
        self.assertFalse(self.has_lapsed(), "the agent did not notice the end by itself")

    def closed_port(self):
        server = self.enterContext(socket.socket())
        server.bind((self.machine.host, 0))
        return server, server.getsockname()[1]


class Ending(Case):
    size = 3

    def test_a_killed_server_leaves_all_lookups(self):
        program = self.start()
        eventually(lambda: self.listed(self.other))
        program.kill()
        self.expect_end()

    def test_so_does_one_in_a_container(self):
        wrapper = ["unshare", "--map-root-user", "--pid", "--fork", "--kill-child"]
        if subprocess.run([*wrapper, "true"]).returncode != 0:
            self.skipTest("namespaces are not allowed here")
        self.start(wrapper=wrapper).kill()
        self.expect_end()

    def test_children_do_not_keep_it(self):
        program = self.start("subprocess.Popen(['sleep', '3600'], close_fds=False); "
                             "os.fork() or __import__('time').sleep(3600)")
        self.addCleanup(os.killpg, program.pid, signal.SIGKILL)
        program.kill()
        self.expect_end()

    def test_a_child_that_leaves_the_with_does_not_end_it(self):
        self.start("os.waitpid(os.fork() or sys.exit(), 0)")
        self.assertIn(self.service_id, self.listed())

    def test_workers_share_it_until_the_last_has_gone(self):
        first, last = self.start(), self.start()
        first.communicate()
        self.assertEqual(first.returncode, 0, first.said())
        with self.client.serving(self.name, 8443, check_port=False):
            pass
        self.assertEqual(list(self.listed()), [self.service_id])
        last.kill()
        self.expect_end()

    def test_a_paused_server_lapses_and_returns(self):
        program = self.start(ttl=1)
        program.send_signal(signal.SIGSTOP)
        eventually(lambda: self.listed() == {} and self.has_lapsed())
        program.send_signal(signal.SIGCONT)
        eventually(self.listed)

    def test_it_returns_as_another_process_has_last_reported(self):
        program = self.start(ttl=1)
        eventually(lambda: self.machine.ask("PUT", f"/v1/self/services/{self.service_id}/health",
                                            {"health": "critical"})[0] == 200)
        program.send_signal(signal.SIGSTOP)
        eventually(lambda: self.listed() == {} and self.has_lapsed())
        program.send_signal(signal.SIGCONT)
        self.assertEqual(eventually(self.listed)[self.service_id]["health"], "critical")

    def test_closing_the_client_ends_it(self):
        client = self.machine.client()
        with client.serving(self.name, 8443, ttl=3600):
            client.close()
            self.expect_end()
        self.assertRaises(rollcall.Closed, client.serving(self.name).__enter__)

    def test_plain_http(self):
        agent = self.enterContext(contextlib.closing(
            http.client.HTTPConnection(self.machine.http, timeout=PATIENCE)))
        agent.request("POST", "/v1/self/serving", json.dumps({"name": self.name, "port": 8443}),
                      {"Authorization": f"Bearer {self.machine.token}"})
        with agent.getresponse() as stream:
            self.assertEqual(stream.readline(), b"event: serving\n")
            names = json.loads(stream.readline().removeprefix(b"data:"))
            self.assertEqual(list(self.listed()), [names["id"]])
            path = f"/v1/self/serving/{names['holder']}/second"
            self.assertEqual(self.machine.ask("PUT", path, {"name": self.name}),
                             (200, {"id": self.name}))
        agent.close()
        self.expect_end()
        self.assertEqual(self.machine.ask("PUT", path, {"name": self.name})[0], 404)

    def test_the_example_calls_its_peers(self):
        one, two = (machine.run(sys.executable, ROOT / "examples/python/serve.py", machine.host)
                    for machine in (self.machine, self.other))
        one.says(rf"hello-{self.other.host}-\d+ answers 200")
        two.says(rf"hello-{self.machine.host}-\d+ answers 200")


class Calls(Case):
    def test_lasts_as_long_as_the_with(self):
        member = self.enterContext(rollcall.Agent(bind=f"{new_host()}:0", is_introducer=True,
                                                  begin_after=0))
        member.wait_until_ready(PATIENCE)
        for cluster in (self.client, member):
            def ports():
                return sorted(one.port for one in cluster.lookup(self.name))

            with cluster.serving(self.name, 8443, check_port=False, tags=["eu"]) as first:
                with cluster.serving(self.name, 8444, check_port=False):
                    self.assertEqual(ports(), [8443, 8444])
                self.assertEqual(ports(), [8443])
                self.assertEqual(first.id, self.service_id)
                self.assertRaisesRegex(rollcall.NotAllowed, "drain it",
                                       cluster.deregister_service, first.id)
                self.assertRaises(rollcall.NameInUse,
                                  cluster.serving(self.name, 8444, id=first.id).__enter__)
            self.assertEqual(ports(), [])

    def test_asyncio(self):
        async def serve():
            async with rollcall.aio.Client(self.machine.http, token=self.machine.token,
                                           timeout=PATIENCE) as cluster:
                async with cluster.serving(self.name, 8443, check_port=False) as serving:
                    self.assertEqual([one.id for one in await cluster.lookup(self.name)],
                                     [serving.id])
                self.assertFalse(await cluster.lookup(self.name))

        asyncio.run(serve())

    def test_many_services_share_two_descriptors(self):
        client, count = self.machine.client(), len(os.listdir("/proc/self/fd"))
        for port in range(8000, 8100):
            self.enterContext(client.serving(self.name, port, check_port=False))
        self.assertLess(len(os.listdir("/proc/self/fd")), count + 10)

    def test_is_offered_once_its_port_answers(self):
        server, port = self.closed_port()
        with self.client.serving(self.name, port) as serving:
            eventually(lambda: "refused" in self.listed()[serving.id]["note"], self.listed)
            self.assertFalse(self.client.lookup(self.name))
            server.listen()
            eventually(lambda: self.client.lookup(self.name))

    def test_a_new_registration_does_not_wait_for_the_interval(self):
        server, port = self.closed_port()
        self.client.register_service(self.name, port, check={"type": "tcp", "interval": "1h"})
        eventually(lambda: "refused" in self.listed()[self.name]["note"], self.listed)
        server.listen()
        eventually(lambda: self.client.lookup(self.name))

    def test_only_a_serving_that_waits_does_without_its_agent(self):
        nowhere = f"{self.machine.host}:{self.closed_port()[1]}"
        with rollcall.Client(nowhere, timeout=0.1) as client:
            self.assertRaises(rollcall.Unreachable, client.serving(self.name).__enter__)

        async def serve():
            async with (rollcall.aio.Client(nowhere) as cluster,
                        cluster.serving(self.name, 8443, wait_for_agent=True) as serving):
                return serving.id

        self.assertEqual(asyncio.run(serve()), self.service_id)

    def test_bad_input(self):
        alone = self.enterContext(rollcall.Client(f"{self.machine.host}:{self.closed_port()[1]}"))
        for fields, words in [({"ttl": 0.5}, "ttl: found '500ms'; allowed: 1s to 24h"),
                              ({"remove_after": 60}, "ends with its program"),
                              ({"check": {"type": "tcp", "interval": "1ms"}}, "check.interval"),
                              ({"prot": 1}, "prot"), ({"id": "rollcall.member"}, "id: found"),
                              ({"check": {"type": "command", "target": "true"}}, "command")]:
            with self.assertRaisesRegex(rollcall.Error, words):
                self.client.serving(self.name, 8443, **fields).__enter__()
            with self.assertRaisesRegex(rollcall.Error, words):
                alone.serving(self.name, 8443, wait_for_agent=True, **fields).__enter__()
        self.assertEqual(self.listed(), {})

    def test_needs_a_token(self):
        with rollcall.Client(self.machine.http, token="wrong", timeout=PATIENCE) as client:
            self.assertRaises(rollcall.Denied, client.serving(self.name).__enter__)

    def test_returns_as_last_reported_after_its_connection_was_cut(self):
        proxy = self.enterContext(Proxy(self.machine.http))
        client = self.enterContext(
            rollcall.Client(proxy.http, token=self.machine.token, timeout=PATIENCE))
        warm, sick, queue = (
            self.enterContext(client.serving(self.name, port, check_port=False, ttl=3600, **fields))
            for port, fields in enumerate(
                [{"health": "critical"}, {}, {"checks": [{"id": "queue", "ttl": "1h"}]}], 8001))
        client.report_service(warm.id, "passing")
        client.report_service(sick.id, "critical", "database\nis down")
        client.report_service(f"{queue.id}:queue", "passing")
        before = self.listed()

        proxy.refused[b"/v1/self/serving"] = 503
        proxy.cut()
        eventually(lambda: self.listed() == {})
        proxy.refused.clear()
        eventually(lambda: len(self.listed()) == 3)
        self.assertEqual(self.listed(), before)

    def test_a_report_that_the_agent_has_missed_is_repeated(self):
        proxy = self.enterContext(Proxy(self.machine.http))
        with (rollcall.Client(proxy.http, token=self.machine.token, timeout=PATIENCE) as client,
              client.serving(self.name, 8443, check_port=False, ttl=3600) as serving):
            proxy.refused[b"/health"] = 503
            self.assertRaises(rollcall.Error, client.report_service, serving.id, "critical")
            proxy.refused.clear()
            eventually(lambda: self.listed()[serving.id]["health"] == "critical")

    def test_has_no_gap_when_the_agent_disowns_its_stream(self):
        proxy = self.enterContext(Proxy(self.machine.http))
        client = self.enterContext(
            rollcall.Client(proxy.http, token=self.machine.token, timeout=PATIENCE))
        with client.serving(self.name, 8443, check_port=False, ttl=3600):
            renewal = next(one for one in proxy.requests if one.startswith(b"PUT "))
            proxy.refused[renewal.split()[1].rpartition(b"/")[0]] = 404
            proxy.refused[b"POST /v1/self/serving"] = 503
            proxy.requests.clear()
            with concurrent.futures.ThreadPoolExecutor() as pool:
                second = client.serving(self.name, 8444, check_port=False, ttl=3600)
                entered = pool.submit(second.__enter__)
                eventually(lambda: sum(one.startswith(b"POST ") for one in proxy.requests) >= 3)
                meanwhile = self.listed()
                del proxy.refused[b"POST /v1/self/serving"]
                self.addCleanup(entered.result().__exit__)
            self.assertEqual(list(meanwhile), [self.service_id])
        eventually(lambda: list(self.listed()) == [second.id])


class Restarts(Case):
    def is_held(self):
        """Otherwise this removes it, and its program must bring it back."""
        with contextlib.suppress(OSError):
            return self.machine.ask("DELETE", f"/v1/self/services/{self.service_id}")[0] == 409

    def test_outlasts_a_restart_of_the_agent(self):
        program = self.start()
        for how in (signal.SIGUSR2, signal.SIGKILL):
            self.machine.stop(how)
            self.machine.start()
            eventually(self.is_held)
        program.kill()
        eventually(lambda: self.listed() == {})

    def test_can_wait_for_its_agent(self):
        self.machine.stop(signal.SIGUSR2)
        program = self.machine.run(sys.executable, "-c", LATE_SERVER.format(name=self.name))
        self.addCleanup(program.end)
        try:
            program.says(f"serving {self.service_id}\n")
            program.says("is not registered yet: no agent answers")
        finally:
            self.machine.start()
        self.assertEqual(eventually(self.listed)[self.service_id]["note"], "warm")
        program.says("is now registered")

    def test_ends_if_its_program_dies_while_the_agent_is_down(self):
        program = self.start()
        self.machine.stop(signal.SIGUSR2)
        program.end()
        self.machine.start()
        eventually(lambda: self.listed() == {} and self.has_lapsed(), self.machine.agent.said)

    def test_registering_again_does_not_wait_for_the_interval(self):
        server, port = self.closed_port()
        check = {"type": "tcp", "interval": "1h"}
        self.client.register_service(self.name, port, check=check)
        eventually(lambda: "refused" in self.listed()[self.name]["note"], self.listed)
        self.machine.stop(signal.SIGUSR2)  # so that its check no longer counts as new
        self.machine.start()
        self.machine.client().register_service(self.name, port, check=check)
        server.listen()
        eventually(lambda: self.client.lookup(self.name))
