# SPDX-FileCopyrightText: The rollcall authors
# SPDX-License-Identifier: Apache-2.0
"""Watches at an agent that hangs, or that has lost the others."""
import signal
import subprocess
import sys
import time
import unittest

from rig import PATIENCE, PROGRAM, Rig, eventually, new_host

import rollcall


class StaleAgent(unittest.TestCase):
    def setUp(self):
        self.rig = self.enterContext(Rig())
        self.first, *self.others = self.rig.cluster(3)
        for name in ("old", "new"):
            self.first.client().join_group("db", name)

    def change_leader(self):
        eventually(lambda: self.others[0].ask("DELETE", "/v1/groups/db/members/old")[0] < 500)

    def follow(self, path, headers=()):
        return self.enterContext(self.first.open("GET", path, headers=dict(headers)))

    def test_a_router_leaves_an_agent_that_hangs(self):
        agents = [one.http for one in (self.first, *self.others)]
        watch = self.enterContext(rollcall.Client(agents, token=self.rig.token)).watch_group("db")
        self.assertEqual(next(watch).leader, "old")

        self.first.agent.send_signal(signal.SIGSTOP)
        self.change_leader()

        self.assertEqual([group.leader for group in watch.take(PATIENCE / 3)], ["new"])

    def test_a_lookup_says_that_its_agent_is_stale(self):
        self.first.command("service", "register", "web", "--port", "80")
        self.assertIsNone(self.follow("/v1/services/web").getheader("X-Rollcall-Stale"))

        for one in self.others:
            one.agent.send_signal(signal.SIGSTOP)

        def is_marked():
            answer = self.follow("/v1/services/web")
            time.sleep(0.2)
            return answer.status == 200 and answer.getheader("X-Rollcall-Stale") == "true"

        eventually(is_marked)

    def test_each_address_of_a_host_name_counts_as_an_agent(self):
        if subprocess.call(["unshare", "--mount", "true"]) != 0:
            self.skipTest("namespaces are not allowed here")
        machines = (self.first, *self.others)
        hosts = self.rig.directory / "hosts"
        # An agent on loopback answers to no other name.
        hosts.write_text("".join(f"{one.host} localhost\n" for one in machines))

        def run(*words):
            return self.rig.run(
                "unshare", "--mount", "sh", "-c", f'mount --bind {hosts} /etc/hosts && exec "$@"',
                "sh", *words, RESOLV_MULTI="on", ROLLCALL_HTTP="localhost:19480",
                ROLLCALL_TOKEN=self.rig.token)

        router = run(sys.executable, "-uc", "import rollcall\n"
                     "for group in rollcall.Client().watch_group('db'): print(group.leader)")
        router.says("old")

        self.first.agent.send_signal(signal.SIGSTOP)
        self.change_leader()

        router.says("new")
        job = run(PROGRAM, "group", "lead", "backup", "--", "true")
        self.assertEqual(job.wait(PATIENCE), 0, job.said())

    def test_every_kind_of_watcher_is_told_and_goes_on_afterwards(self):
        watch = self.first.client().watch_group("db")
        member = self.enterContext(rollcall.Agent(
            name="router", bind=f"{new_host()}:19420", join=[self.first.bind], vote="never",
            key_file=str(self.first.key)))
        own_watch = member.watch_group("db")
        self.assertEqual((next(watch).leader, next(own_watch).leader), ("old", "old"))
        command = self.first.run(PROGRAM, "group", "watch", "db")
        command.says("leader old")
        streams = [self.follow(f"/v1/groups/db/{path}")
                   for path in ("watch", "watch?member=new", "shards/watch")]
        shared = self.follow("/v1/watches", {"X-Rollcall-Heartbeat": "1s"})

        for one in self.others:
            one.agent.send_signal(signal.SIGSTOP)

        with self.assertLogs("rollcall") as logs:
            eventually(lambda: watch.take(0.1) or logs.output)
        self.assertIn("this agent's copy of the groups is out of date", logs.output[0])
        self.assertGreaterEqual(own_watch.take(PATIENCE)[0].stale_ms, 3000)
        command.says("out of date")
        for stream in streams:
            self.assertIn(b'event: closed\ndata: {"reason":"no-quorum"', stream.read())
        self.assertEqual(shared.readline(), b": heartbeat 1s\n")
        eventually(lambda: shared.readline() == b"event: stale\n")

        for one in self.others:
            one.agent.send_signal(signal.SIGCONT)
        self.change_leader()

        eventually(lambda: any(group.leader == "new" for group in watch.take(0.1)))
        eventually(lambda: any(group.leader == "new" for group in own_watch.take(0.1)))
        command.says("leader new")
