# SPDX-FileCopyrightText: The rollcall authors
# SPDX-License-Identifier: Apache-2.0
"""`rollcall group lead` as a lock and a semaphore."""
import signal
import socket
import unittest

from rig import PROGRAM, Rig, eventually


class LeadCommandTest(unittest.TestCase):
    @classmethod
    def setUpClass(cls):
        cls.rig = cls.enterClassContext(Rig())
        cls.machine, = cls.rig.cluster(1)

    def setUp(self):
        self.group = f"user:7/{self._testMethodName}"

    def hold(self, *words):
        return self.machine.run(PROGRAM, "group", "lead", self.group, *words, "--ttl", "1h", "--",
                                "sh", "-c", "echo runs as $ROLLCALL_ID.; exec sleep 600")

    def lead(self, *words, status=0):
        return self.machine.command("group", "lead", self.group, *words, "--", "true",
                                    status=status)

    def members(self):
        lines = self.machine.command("group", "members", self.group).splitlines()[1:]
        return [" ".join(line.split()[:2]) for line in lines]

    def test_a_limit_lets_that_many_run_at_once(self):
        self.hold("a", "--limit", 2).says("runs")
        second = self.hold("b", "--limit", 2)
        second.says("runs")
        third = self.hold("c", "--limit", 2)
        eventually(lambda: self.members() == ["a holder", "b holder", "c waiter"], self.members)
        self.assertIn("it is held by a, b\n", self.lead("--limit", 2, "--wait", "0s", status=1))
        self.assertNotIn("runs", third.said())

        second.terminate()

        third.says("runs")

    def test_the_default_id_is_unique_and_a_wait_that_runs_out_names_it(self):
        holder = self.hold().says(r"runs as (\S+)\.\n")[1]

        said = self.lead("--wait", "0s", status=1)

        self.assertTrue(holder.startswith((socket.gethostname(), "host-")), holder)
        self.assertIn(f"it is held by {holder}\n", said)
        self.assertEqual(self.members(), [f"{holder} leader"])

    def test_all_must_give_the_same_limit(self):
        self.hold("--limit", 2).says("runs")
        self.assertIn("limit of 2", self.lead("--limit", 3, status=1))
        self.lead("--limit", 0, status=2)

    def test_a_job_that_sighup_has_cut_short_does_not_count(self):
        job = self.machine.run("env", "--default-signal", PROGRAM, "group", "lead", self.group,
                               "--once-for", "1h", "--", "sh", "-c",
                               "trap 'exit 0' HUP; echo runs; while :; do sleep 0.1; done")
        job.says("runs")

        job.send_signal(signal.SIGHUP)

        self.assertEqual(job.wait(), 0)
        self.assertNotIn("not run again", self.lead("--once-for", "1h"))

    def test_once_for_takes_such_a_name_but_no_limit(self):
        self.assertIn("leave out one", self.lead("--once-for", "1h", "--limit", 2, status=2))
        self.lead("--once-for", "1h")
        self.assertIn("not run again", self.lead("--once-for", "1h"))
