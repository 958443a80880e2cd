# SPDX-FileCopyrightText: The rollcall authors
# SPDX-License-Identifier: Apache-2.0
"""Elections with nothing but HTTP: by separate requests, and as the manual's example does."""
import contextlib
import http.client
import importlib.util
import io
import json
import pathlib
import signal
import socket
import sys
import time
import unittest
from unittest import mock

from proxy import Proxy
from rig import PATIENCE, ROOT, Rig, eventually

EXAMPLE = ROOT / "examples/python/plain_http.py"
FIRST, SECOND = "0b6f2c1e-5d0a-4c57-9a43-7f1e2b8c9d10", "c91e44a0-73be-4f02-8d6c-15a9e0f3b7d2"


class ClusterTest(unittest.TestCase):
    @classmethod
    def setUpClass(cls):
        cls.rig = cls.enterClassContext(Rig())
        cls.machines = cls.rig.cluster(4)
        cls.here = cls.machines[1]

    def setUp(self):
        self.group = self.id().rpartition(".")[2]

    def path(self, member):
        return f"/v1/groups/{self.group}/members/{member}"


class LostJoin(ClusterTest):
    def join(self, member, **terms):
        return self.here.ask("PUT", self.path(member), {"ttl": "10m", **terms})

    def heartbeat(self, member, machine=None):
        def told():
            status, answer = (machine or self.here).ask("POST", f"{self.path(member)}/heartbeat")
            self.assertEqual(status, 200, answer)
            return "incarnation" in answer and answer

        return eventually(told)

    def test_a_heartbeat_tells_each_candidate_where_it_stands_at_any_agent(self):
        lost = [self.join(member)[1] for member in (FIRST, SECOND)]

        # Two processes with one id must not both think that they have added it.
        self.assertNotIn("incarnation", self.join(FIRST)[1])
        for machine in self.machines:
            answers = [self.heartbeat(member, machine) for member in (FIRST, SECOND)]
            self.assertEqual([(one["incarnation"], one["leads"]) for one in answers],
                             [(lost[0]["incarnation"], True), (lost[1]["incarnation"], False)])

    def test_a_heartbeat_tells_a_worker_its_shards(self):
        lost = self.join(FIRST, shards=4)[1]

        status, refusal = self.join(FIRST, shards=4)
        answer = self.heartbeat(FIRST)

        self.assertEqual((status, refusal["error"]["code"]), (409, "name-in-use"))
        self.assertEqual(answer["incarnation"], lost["incarnation"])
        self.assertEqual([one["shard"] for one in answer["shards"]], [0, 1, 2, 3])

    def test_an_agent_that_is_behind_never_tells_an_id_of_its_earlier_turn(self):
        """A member without a vote is behind for a moment after some of these joins."""
        follower = next(one for one in self.machines if one.name not in
                        self.here.ask("GET", "/v1/status")[1]["agreement"]["voters"])
        writer = self.machines[0]
        for member in (FIRST, SECOND):
            self.join(member)

        for member in (FIRST, SECOND) * 100:
            writer.ask("DELETE", self.path(member))
            again = writer.ask("PUT", self.path(member), {"ttl": "10m"})[1]["incarnation"]
            status, answer = follower.ask("POST", f"{self.path(member)}/heartbeat")

            self.assertEqual(status, 200, answer)
            self.assertFalse(answer.get("leads"), answer)
            self.assertEqual(answer.get("incarnation", again), again)

    def test_a_lease_that_has_ended_or_is_drained_is_not_renewed(self):
        self.join(FIRST)
        self.assertEqual(self.here.ask("POST", f"{self.path(FIRST)}/drain")[0], 200)

        for member in (FIRST, SECOND):
            self.assertEqual(self.here.ask("POST", f"{self.path(member)}/heartbeat")[0], 404)


class AbandonedJoin(ClusterTest):
    def send_join(self, method, member, family):
        """Sends the request, and the end of the client's direction with it."""
        host, port = self.here.http.split(":")
        client = self.enterContext(socket.socket(family))
        client.settimeout(PATIENCE)
        client.connect((host, int(port)) if family == socket.AF_INET else str(self.here.socket))
        body = '{"ttl":"10m"}'
        client.sendall(f"{method} {self.path(member)} HTTP/1.1\r\nHost: localhost\r\n"
                       f"Authorization: Bearer {self.rig.token}\r\n"
                       f"Content-Length: {len(body)}\r\n\r\n{body}".encode(), socket.MSG_MORE)
        client.shutdown(socket.SHUT_WR)
        return client

    @staticmethod
    def answer_to(client):
        with http.client.HTTPResponse(client) as answer:
            answer.begin()
            return answer.status, answer.getheader("Retry-After"), json.load(answer)

    @contextlib.contextmanager
    def stalled(self):
        self.here.agent.send_signal(signal.SIGSTOP)
        try:
            stat = pathlib.Path(f"/proc/{self.here.agent.pid}/stat")
            eventually(lambda: ") T " in stat.read_text())
            yield
            time.sleep(0.2)  # the requests' age is what the agent goes by
        finally:
            self.here.agent.send_signal(signal.SIGCONT)

    def test_a_client_that_gave_up_during_a_stall_gets_no_lock(self):
        with self.stalled():
            for method in ("PUT", "POST"):
                for family in (socket.AF_INET, socket.AF_UNIX):
                    self.send_join(method, f"{method}-{family.name}", family).close()
            last = self.send_join("PUT", FIRST, socket.AF_INET)

        status, retry_after, answer = self.answer_to(last)
        self.assertEqual((status, retry_after), (503, "1"))
        self.assertEqual(answer["error"]["code"], "overloaded")
        eventually(lambda: self.here.ask("PUT", self.path(SECOND), {"ttl": "10m"})[0] == 200)
        self.assertEqual(self.here.ids(self.group), [SECOND])

    def test_a_client_that_only_ends_its_own_direction_joins(self):
        """As `nc -N` does. It is asked to repeat a request that has waited for 100 ms."""
        def joins(member, family):
            began = time.monotonic()
            status = self.answer_to(self.send_join("PUT", member, family))[0]
            self.assertTrue(status == 200 or time.monotonic() - began > 0.09, status)
            return status == 200

        eventually(lambda: joins(FIRST, socket.AF_UNIX))
        eventually(lambda: joins(SECOND, socket.AF_INET))

        self.assertEqual(self.here.ids(self.group), [FIRST, SECOND])


class Example(ClusterTest):
    def test_it_leads_after_a_lost_answer_and_takes_in_no_stranger(self):
        proxy = self.enterContext(Proxy(self.here.http))
        proxy.lost = b'"ttl"'
        eventually(lambda: not self.here.ids("scheduler"))
        view = self.here.ask("GET", "/v1/groups/scheduler")[1].get("view", 0)
        program = self.rig.run(sys.executable, EXAMPLE, ROLLCALL_HTTP=proxy.http,
                               ROLLCALL_TOKEN=self.rig.token)
        self.addCleanup(program.end)

        # A later view would mean that it has waited behind its own first join.
        self.assertEqual(program.token(), view + 1)
        self.assertIsNone(proxy.lost)
        stranger = self.here.ask("PUT", "/v1/groups/auto/members/w3", {"address": "10.0.0.7:80"})
        self.assertEqual(stranger[1]["group"], "default")

    def test_it_gives_up_only_when_all_agents_refuse(self):
        proxy = self.enterContext(Proxy(self.here.http))
        proxy.refused, proxy.refusal_body = {b"/v1/leases": 401}, b'{"error":"token-unknown"}'
        agents = f"{proxy.http},{self.here.http}"
        refused, admitted = (
            self.rig.run(sys.executable, EXAMPLE, ROLLCALL_HTTP=agents, ROLLCALL_TOKEN=token)
            for token in ("of-another-cluster", self.rig.token))
        self.addCleanup(admitted.end)

        self.assertEqual(refused.wait(), 1)
        self.assertIn("all agents refuse it", refused.said())
        self.assertGreater(admitted.token(), 0)


class ExampleInVirtualTime(unittest.TestCase):
    WAITS = {"ticket": "waits", "valid_ms": 9350, "again_ms": 2500, "grants": []}
    LEADS = WAITS | {"ticket": "leads", "grants": [{"shard": 0, "token": 9}]}
    FAILED, ENDED = {}, {"ended": {"reason": "lost", "message": "it was removed"}}

    def hold(self, *script):
        """Each step is how many seconds a call takes, and its answer.

        Returns the calls, and the numbers of those after which the example worked.
        """
        spec = importlib.util.spec_from_file_location("plain_http", EXAMPLE)
        example = importlib.util.module_from_spec(spec)
        spec.loader.exec_module(example)
        steps, calls, clock, out = iter(script), [], [100.0], io.StringIO()

        def ask(call):
            seconds, answer = next(steps)
            calls.append(dict(call))
            print("call")
            clock[0] += seconds
            return answer

        example.ask, example.now = ask, lambda: clock[0]
        with (mock.patch("time.sleep"), contextlib.redirect_stdout(out),
              contextlib.redirect_stderr(io.StringIO())):
            example.hold()
        self.assertEqual(list(steps), [])
        after = out.getvalue().split("call\n")[1:]
        return calls, [number for number, text in enumerate(after) if "token 9" in text]

    def test_no_answer_revives_it_after_a_pause_beyond_its_lease(self):
        calls, worked = self.hold((0, self.LEADS), (4, self.FAILED), (6, self.LEADS),
                                  (0, self.ENDED))
        self.assertEqual(worked, [0, 1])
        self.assertEqual((calls[-1]["end"], calls[-1]["lapsed"]), (True, True))

    def test_a_slow_answer_counts_from_its_call(self):
        _, worked = self.hold((8, self.LEADS), (1.5, self.FAILED), (0, self.ENDED))
        self.assertEqual(worked, [0])

    def test_it_keeps_its_place_in_line_during_an_outage(self):
        _, worked = self.hold((0, self.WAITS), (60, self.FAILED), (0, self.LEADS), (0, self.ENDED),
                              (0, self.ENDED))
        self.assertEqual(worked, [2])

    def test_it_keeps_its_id_sends_back_its_ticket_and_repeats_the_end(self):
        calls, _ = self.hold((0, self.FAILED), (0, self.WAITS), (0, self.LEADS), (0, self.ENDED),
                             (0, self.FAILED), (0, self.ENDED))
        self.assertEqual(len({one["id"] for one in calls}), 1)
        self.assertEqual([(one.get("ticket"), "end" in one) for one in calls],
                         [(None, False), (None, False), ("waits", False), ("leads", False),
                          ("leads", True), ("leads", True)])
