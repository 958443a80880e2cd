# SPDX-FileCopyrightText: The rollcall authors
# SPDX-License-Identifier: Apache-2.0
"""What operators see after many short-lived members have come and gone."""
import json
import os
import signal
import sys
import unittest

from rig import PROGRAM, Rig, eventually

BATCH = 15
WORKERS = int(os.environ.get("WORKERS", BATCH))
# Each worker takes a lock of its own. Two thirds leave, and the others are killed.
WORK = """
import os, signal, sys, rollcall
seed, key, first, count = sys.argv[1:]
workers = [rollcall.Agent(name=f"worker-7d9f8b6c5-{int(first) + i:05}", bind="127.0.0.1:0",
                          join=[seed], key_file=key, vote="never") for i in range(int(count))]
for worker in workers:
    worker.wait_until_ready(60)
    with worker.lead(f"job-{worker.name}"):
        pass
for worker in workers[len(workers) // 3:]:
    worker.leave()
os.kill(os.getpid(), signal.SIGKILL)
"""


class Autoscaling(unittest.TestCase):
    def setUp(self):
        rig = self.enterContext(Rig())
        self.first, _, self.last = rig.cluster(3)
        self.first.token = (self.first.directory / "operator.token").read_text().strip()
        self.command = self.first.command
        for number in range(0, WORKERS, BATCH):
            batch = rig.run(sys.executable, "-c", WORK, self.first.bind, self.first.key,
                            number, BATCH)
            self.assertEqual(batch.wait(), -signal.SIGKILL, batch.said())
        self.await_alive(3)

    def await_alive(self, alive):
        def counts():
            return self.first.ask("GET", "/v1/status")[1]["members"]
        eventually(lambda: counts().items() >= {"alive": alive, "suspect": 0}.items(), counts)

    def doctor_on_members(self):
        doctor = self.first.run(PROGRAM, "doctor", "--json")
        doctor.wait()
        found, = (one for one in json.loads(doctor.said())["checks"] if one["check"] == "members")
        return f"{found['result']}: {found['found']}"

    def test_departed_workers_leave_no_litter(self):
        for words in (["members"], ["keys", "list"], ["groups"]):
            self.assertNotIn("worker-", self.command(*words))
            self.assertRegex(self.command(*words), f"{WORKERS} .* are not shown; --all")
            for flag in ("--all", "--json"):
                self.assertEqual(self.command(*words, flag).count("worker-"), WORKERS)
        views = self.first.ask("GET", "/v1/views")[1]["count"]
        self.assertLessEqual(len(self.command("views").splitlines()), 22)
        self.assertGreater(len(self.command("views", "--since", 0).splitlines()), views)
        self.assertIn("worker-", self.command("members", "--state", "failed"))
        self.assertIn(f"3 members, 3 alive, {WORKERS} gone", self.command("monitor", "--once"))
        self.assertRegex(self.doctor_on_members(), r"^ok: 3 members alive; \d+ short-lived")

        self.assertRegex(self.command("keys", "rotate", status=1),
                         f"have: {WORKERS} short-lived members; .* --cut-off @short-lived")
        self.assertIn("the only key on all 3 members",
                      self.command("keys", "rotate", "--cut-off", "@short-lived"))

    def test_a_dead_server_stands_out_among_them(self):
        self.last.stop(signal.SIGKILL)
        self.addCleanup(self.last.start)
        self.await_alive(2)

        self.assertIn(f"{self.last.name} {self.last.bind} failed", self.command("members"))
        self.assertEqual(self.doctor_on_members(), f"wrong: {self.last.name} failed")
        self.assertIn(f"have: {self.last.name};",
                      self.command("keys", "rotate", "--cut-off", "@short-lived", status=1))
        self.assertIn("the only key on both members",
                      self.command("keys", "rotate", "--cut-off", "@absent"))
