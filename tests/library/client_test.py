# SPDX-FileCopyrightText: The rollcall authors
# SPDX-License-Identifier: Apache-2.0
"""A client's connections: what it shares, and what it does when they or its agents fail.

Most leases are too long to run out here. How long each case may take is tested in the simulator.
"""
import concurrent.futures
import contextlib
import os
import signal
import subprocess
import unittest

import rollcall
from proxy import Proxy
from rig import PATIENCE, PROGRAM, Rig, eventually, new_host

FIRST, NEXT = "scheduler-7c9d8f6b5d-x2k4p", "scheduler-7c9d8f6b5d-q8w7n"
HOUR = 3600


class ClientTest(unittest.TestCase):
    @classmethod
    def setUpClass(cls):
        cls.rig = cls.enterClassContext(Rig())
        cls.other, cls.here, cls.third = cls.rig.cluster(3)

    def setUp(self):
        self.group = self._testMethodName
        self.here.client()
        self.proxy = self.enterContext(Proxy(self.here.http))
        self.client = self.connect(self.proxy.http)
        self.pool = self.enterContext(concurrent.futures.ThreadPoolExecutor())

    def connect(self, agents):
        return self.enterContext(rollcall.Client(agents, token=self.here.token, timeout=PATIENCE))

    def take_turn(self, id=None, ttl=HOUR):
        with self.client.lead(self.group, id, ttl=ttl, timeout=PATIENCE) as lease:
            return lease.token

    def expect_handover(self, ttl):
        with self.other.client().lead(self.group, FIRST, ttl=HOUR) as lease:
            successor = self.pool.submit(self.take_turn, NEXT, ttl)
            eventually(lambda: self.other.ids(self.group) == [FIRST, NEXT])
        self.assertGreater(successor.result(), lease.token)
        self.assertEqual(self.other.ids(self.group), [])

    def expect_watches_to_work(self, count):
        watches = [self.client.watch_group(f"{self.group}-{n}") for n in range(count)]
        self.assertEqual([next(watch).view for watch in watches], [0] * count)
        for number, watch in enumerate(watches):
            self.client.join_group(f"{self.group}-{number}", f"{FIRST}-{number}")
            self.assertEqual(next(watch).leader, f"{FIRST}-{number}")

    def test_leases_watches_and_calls_share_a_few_connections(self):
        with contextlib.ExitStack() as held:
            for number in range(30):
                held.enter_context(self.client.lead(f"order-{number}"))
            self.expect_watches_to_work(30)
            eventually(lambda: any(one.count(b'"renew"') == 30 for one in self.proxy.requests))
        self.assertLessEqual(self.proxy.connections, 6)

    def test_a_standby_without_a_stream_takes_over(self):
        self.proxy.refused = {b"GET /v1/watches": 503}
        self.expect_handover(ttl=4)

    def test_watches_work_if_their_changes_reach_another_agent(self):
        self.proxy.refused = {b"PATCH /v1/watches": 404}
        self.expect_watches_to_work(3)

    def test_a_join_whose_answer_is_lost_is_recognised(self):
        for id, view in (FIRST, 1), (None, 3):
            self.proxy.lost = b'"join"'
            self.assertEqual(self.take_turn(id), view)
            self.assertIsNone(self.proxy.lost)

    def test_the_claim_of_a_join_is_not_shown(self):
        with self.client.lead(self.group, FIRST):
            self.assertEqual(self.client.group(self.group).members[0].meta, {"auto": "off"})

    def test_releases_outlast_a_restart_of_the_agent(self):
        command = self.here.run(PROGRAM, "group", "lead", "backup", FIRST, "--ttl", "1h", "--",
                                "sh", "-c", "echo token 1; read line")
        command.token()
        with self.client.lead(self.group, ttl=HOUR):
            self.here.stop()
            command.stdin.write(b"\n")
            command.stdin.flush()
            command.says("not released yet")
            self.here.start()
        self.assertEqual(command.wait(PATIENCE), 0)
        eventually(lambda: self.other.ids(self.group) == self.other.ids("backup") == [])

    def test_an_agent_finishes_a_release_that_found_no_majority(self):
        path = f"/v1/groups/{self.group}/members/{FIRST}"
        incarnation = self.here.ask("PUT", path, {"ttl": "1h"})[1]["incarnation"]
        for machine in self.other, self.third:
            machine.stop(signal.SIGKILL)
        eventually(lambda: self.here.ask("GET", "/v1/leader")[0] == 503)
        call = {"action": "release", "group": self.group, "id": FIRST, "incarnation": incarnation}
        answer = self.here.ask("POST", "/v1/leases?timeout=100ms", {"calls": [call]})[1]
        for machine in self.other, self.third:
            machine.start()
        self.other.client()
        self.third.client()
        self.assertIn(answer["answers"][0]["status"], (503, 504))
        eventually(lambda: self.other.ids(self.group) == [])

    def test_a_client_moves_on_and_comes_back_to_its_first_agent(self):
        client = self.connect([self.proxy.http, f"{new_host()}:19480", self.other.http])
        with client.lead(self.group) as lease, client.watch_group(self.group) as watch:
            self.proxy.refused = {b" /v1/": 503}
            self.assertEqual(len(client.members()), 3)
            client.join_group(self.group, NEXT, ttl=60, meta={"auto": "off"})
            next(group for group in watch if len(group.members) == 2)
            with self.assertRaises(rollcall.Error):
                client.register_service("web", 443)
            self.assertEqual(client.lookup("web"), [])
            eventually(lambda: lease.time_left < 8.5)
            eventually(lambda: lease.time_left > 8.5)
            self.proxy.refused = {}
            self.proxy.requests.clear()
            eventually(lambda: any(b'"renew"' in one for one in self.proxy.requests))
            lease.check()

    def test_a_paused_agent_neither_fails_an_attempt_nor_joins_when_it_resumes(self):
        raft_leader = self.here.ask("GET", "/v1/status")[1]["agreement"]["leader"]
        paused = self.third if self.here.name == raft_leader else self.here
        paused.agent.send_signal(signal.SIGSTOP)
        # Its other threads run on until one of them has taken the signal.
        os.waitid(os.P_PID, paused.agent.pid, os.WSTOPPED)
        try:
            with self.connect([paused.http, self.other.http]).lead(self.group, ttl=6, timeout=0):
                pass
        finally:
            paused.agent.send_signal(signal.SIGCONT)
        self.assertEqual(paused.client().join_group(self.group, NEXT, ttl=60).view, 3)

    def test_commands_take_several_agents_but_change_only_the_first(self):
        def run(*words):
            agents = f"{new_host()}:19480,unix:{self.here.socket}"
            flags = ["--http", agents, "--token", self.here.token]
            return subprocess.run([PROGRAM, *words, *flags], capture_output=True).returncode
        self.assertEqual((run("members"), run("leave")), (0, 3))

    def test_group_lead_moves_on_with_all_its_requests(self):
        self.proxy.refused = {b" /v1/": 503}
        command = self.here.run(PROGRAM, "group", "lead", self.group, FIRST, "--once-for", "1h",
                                "--http", f"{self.proxy.http},{self.other.http}", "--", "true")
        self.assertEqual(command.wait(PATIENCE), 0, command.said())
        self.assertNotIn("may run it again", command.said())

    def test_a_token_file_from_windows_is_read_after_a_change_of_directory(self):
        (self.rig.directory / "token").write_text(self.here.token, "utf-16")
        with contextlib.chdir(self.rig.directory):
            client = self.enterContext(rollcall.Client(self.here.http, token="@token"))
        self.assertEqual(len(client.members()), 3)

    def test_a_token_file_that_is_missing_or_empty_keeps_the_last_token(self):
        file = self.rig.directory / "replaced.token"
        file.write_text(self.here.token)
        client = self.enterContext(rollcall.Client(self.here.http, token=f"@{file}"))
        for spoil in (file.unlink, file.touch):
            spoil()
            self.assertEqual(len(client.members()), 3)
        file.write_text("wrong")
        self.assertRaises(rollcall.Denied, client.members)

    def test_the_socket_asks_for_the_same_tokens(self):
        self.assertEqual(len(self.connect(f"unix:{self.here.socket}").members()), 3)
        with self.assertRaises(rollcall.Denied):
            rollcall.Client(f"unix:{self.here.socket}").members()

    def test_a_bad_batch_is_refused_whole_and_names_the_field(self):
        join = {"action": "join", "group": self.group, "id": FIRST}
        for calls, field in [([join] * 257, "calls"),
                             ([join, join | {"id": "a b"}], "calls[1].id"),
                             ([join, join | {"action": "release"}], "calls[1].incarnation")]:
            status, answer = self.here.ask("POST", "/v1/leases", {"calls": calls})
            self.assertEqual((status, answer["error"]["field"]), (400, field))
        self.assertEqual(self.other.ids(self.group), [])

    def test_parameters_have_types(self):
        path = "/v1/groups/{group}/members/{id}"
        parameters = self.here.ask("GET", "/openapi.json")[1]["paths"][path]["delete"]["parameters"]
        schemas = {one["name"]: one["schema"] for one in parameters}
        self.assertEqual(schemas["incarnation"]["type"], "integer")
        self.assertIn("expired", schemas["cause"]["enum"])
