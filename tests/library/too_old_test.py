# SPDX-FileCopyrightText: The rollcall authors
# SPDX-License-Identifier: Apache-2.0
"""The library and the commands refuse an agent that is older than 0.4.0, by name."""
import contextlib
import http.server
import json
import re
import sys
import threading
import unittest

from proxy import Proxy
from rig import PATIENCE, PROGRAM, Rig, eventually, new_host

import rollcall

LEADER = """
import rollcall, time
client = rollcall.Client()
with client.lead("billing"), client.watch_group("billing") as watch:
    print("leads", next(watch).view)
    time.sleep(600)
"""


class OldAgent(http.server.ThreadingHTTPServer):
    """Answers as the agents of 0.2.0 and 0.3.0 do, in a cluster without groups."""

    def __init__(self, version):
        super().__init__((new_host(), 0), Request)
        self.http = "{}:{}".format(*self.server_address)
        self.version = version
        self.tells_version = True
        self.paths = []
        threading.Thread(target=self.serve_forever, args=[0.01], daemon=True).start()

    def server_close(self):
        self.shutdown()
        super().server_close()

    def refusal(self):
        version = f" (version {self.version})" if self.tells_version else ""
        return re.escape(
            f"the agent at {self.http} is too old{version}; upgrade it to 0.4.0 or later")


class Request(http.server.BaseHTTPRequestHandler):
    def do_GET(self):
        agent, path = self.server, self.path.partition("?")[0]
        body = self.rfile.read(int(self.headers.get("Content-Length", 0)))
        agent.paths.append(path)
        if path == "/v1/status" and agent.tells_version:
            self.answer(200, {"name": "db1", "version": agent.version})
        elif path.endswith("/watch"):
            self.stream("view", {"group": "billing", "view": 1})
        elif re.fullmatch("/v1/groups/[^/]+", path):
            self.answer(404, {"error": {"code": "unknown-group", "message": "no such group"}})
        elif agent.version == "0.2.0" or path == "/v1/status":
            self.answer(404, {"error": {"code": "unknown-path", "message": "no such path"}})
        elif path == "/v1/leases" and b'"lapsed"' in body:
            self.answer(400, {"error": {"code": "invalid-value", "message": "unknown field",
                                        "field": "calls[0].lapsed"}})
        elif path == "/v1/leases":
            position = {"view": 1, "incarnation": 1, "leads": True}
            self.answer(200, {"answers": [{"position": position}] * len(json.loads(body)["calls"])})
        elif path == "/v1/watches":
            self.stream("stream", {"id": "1"})
        elif path == "/v1/self/serving":
            self.stream("serving", {"holder": "1"})
        elif path.startswith("/v1/self/serving/"):
            self.answer(200, {})
        else:
            self.answer(409, {"error": {"code": "not-allowed", "message": "it has no shards"}})

    do_POST = do_PUT = do_PATCH = do_DELETE = do_GET

    def send(self, status, content_type, text):
        with contextlib.suppress(OSError):
            self.send_response(status)
            self.send_header("Content-Type", content_type)
            self.end_headers()
            self.wfile.write(text.encode())

    def answer(self, status, body):
        self.send(status, "application/json", json.dumps(body))

    def stream(self, event, data):
        self.send(200, "text/event-stream", f"event: {event}\ndata: {json.dumps(data)}\n\n")
        with contextlib.suppress(OSError):
            self.rfile.read()

    def log_message(self, *_):
        pass


class TooOld(unittest.TestCase):
    def setUp(self):
        self.rig = self.enterContext(Rig())

    def old_agents(self):
        return [self.enterContext(OldAgent(version)) for version in ("0.2.0", "0.3.0")]

    def client(self, *addresses):
        return self.enterContext(rollcall.Client(addresses, token=self.rig.token, timeout=PATIENCE))

    def command(self, addresses, *words):
        return self.rig.run(PROGRAM, *words, ROLLCALL_HTTP=addresses, ROLLCALL_TOKEN=self.rig.token)

    def test_the_library_names_it(self):
        uses = {
            "lead": lambda client: client.lead("billing").__enter__(),
            "lock": lambda client: client.lock("billing").__enter__(),
            "shards": lambda client: client.shards("billing", 4).__enter__().take(PATIENCE),
            "serving": lambda client: client.serving("web", 80).__enter__(),
            "shard_map": lambda client: client.shard_map("billing"),
        }
        for agent in self.old_agents():
            for name, use in uses.items():
                with self.subTest(name, version=agent.version):
                    self.assertRaisesRegex(rollcall.NotAllowed, agent.refusal(), use,
                                           self.client(agent.http))

    def test_a_watch_names_it(self):
        for agent in self.old_agents():
            with self.subTest(agent.version), self.client(agent.http).watch_group("jobs") as watch:
                self.assertRaisesRegex(rollcall.NotAllowed, agent.refusal(), watch.take, PATIENCE)

    def test_a_lease_is_refused_even_if_the_version_is_not_known(self):
        for agent in self.old_agents():
            agent.tells_version = False
            with self.subTest(agent.version):
                self.assertRaisesRegex(rollcall.NotAllowed, agent.refusal(),
                                       self.client(agent.http).lock("billing").__enter__)

    def test_the_commands_name_it(self):
        for agent in self.old_agents():
            for words in (["lead", "billing", "w1", "--", "true"], ["watch", "billing"],
                          ["shards", "billing"], ["drain", "billing", "w1"],
                          ["resume", "billing", "w1"]):
                with self.subTest(words, version=agent.version):
                    command = self.command(agent.http, "group", *words)
                    self.assertEqual(command.wait(PATIENCE), 1, command.said())
                    self.assertRegex(command.said(), agent.refusal())

    def test_the_status_still_shows_its_version(self):
        for agent in self.old_agents():
            command = self.command(agent.http, "status")
            self.assertEqual(command.wait(PATIENCE), 0, command.said())
            self.assertIn(agent.version, command.said())

    def test_later_versions_keep_their_own_refusals(self):
        for version in "0.4.0", "0.10.0", "1.0.0":
            agent = self.enterContext(OldAgent(version))
            self.assertRaisesRegex(rollcall.NotAllowed, "it has no shards",
                                   self.client(agent.http).shard_map, "billing")
            self.command(agent.http, "group", "shards", "billing").says("it has no shards")

    def test_a_client_uses_its_other_agent_but_not_for_services(self):
        machine, = self.rig.cluster(1)
        for agent in self.old_agents():
            group = f"billing-{agent.version}"
            with self.client(agent.http, machine.http).shards(group, 4, id="w1") as worker:
                self.assertEqual([event.type for event in worker.take(PATIENCE)], ["gained"] * 4)
                self.assertEqual(machine.ids(group), ["w1"])
                self.client(agent.http, machine.http).shard_map(group)
                self.command(f"{agent.http},{machine.http}", "group", "shards", group).says("w1")
            self.assertRaisesRegex(rollcall.NotAllowed, agent.refusal(), self.client(
                agent.http, machine.http).serving("web", 80).__enter__)

    def test_a_client_warns_once_and_returns_only_after_the_upgrade(self):
        machine, = self.rig.cluster(1)
        agent = self.enterContext(OldAgent("0.3.0"))
        leader = self.rig.run(sys.executable, "-uc", LEADER, ROLLCALL_TOKEN=machine.token,
                              ROLLCALL_HTTP=f"{agent.http},{machine.http}")
        leader.says("leads")
        agent.paths.clear()

        eventually(lambda: len(agent.paths) >= 2)

        self.assertEqual(set(agent.paths), {"/v1/status"})
        self.assertEqual(len(re.findall(agent.refusal(), leader.said())), 1, leader.said())
        agent.version = "0.4.0"
        eventually(lambda: "/v1/groups/rollcall.probe" in agent.paths)

    def test_a_client_waits_for_an_agent_that_may_be_newer(self):
        machine, = self.rig.cluster(1)
        agent = self.enterContext(OldAgent("0.3.0"))
        machine.stop()
        leader = self.rig.run(sys.executable, "-uc", LEADER, ROLLCALL_TOKEN=machine.token,
                              ROLLCALL_HTTP=f"{machine.http},{agent.http}")
        leader.says(agent.refusal())

        machine.start()

        leader.says("leads")

    def test_a_current_agent_is_not_asked_for_its_version(self):
        machine, = self.rig.cluster(1)
        proxy = self.enterContext(Proxy(machine.http))
        client = self.client(proxy.http)

        with client.watch_group("billing") as watch, client.serving("web", 80, check_port=False):
            next(watch)
        self.assertRaises(rollcall.Error, self.client(proxy.http).shard_map, "billing")
        self.command(proxy.http, "group", "shards", "billing").says("there is no group")

        self.assertNotIn(b"/v1/status", b"".join(proxy.requests))
