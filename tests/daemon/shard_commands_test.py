# SPDX-FileCopyrightText: The rollcall authors
# SPDX-License-Identifier: Apache-2.0
"""The operator's commands for groups with shards."""
import json
import unittest

import rollcall
from rig import PROGRAM, Rig, eventually


class ShardCommandsTest(unittest.TestCase):
    @classmethod
    def setUpClass(cls):
        cls.rig = cls.enterClassContext(Rig())
        cls.machine, = cls.rig.cluster(1)
        cls.client = cls.machine.client()

    def setUp(self):
        self.group = f"orders/42:{self._testMethodName}"
        self.path = f"/v1/groups/orders%2F42%3A{self._testMethodName}"

    def group_command(self, name, *words, status=0):
        return self.machine.command("group", name, self.group, *words, status=status)

    def join(self, worker, shards=12):
        """A worker that releases nothing unless the test does."""
        status, answer = self.machine.ask("PUT", f"{self.path}/members/{worker}", {
            "shards": shards, "ttl": "1h", "hand_over_time": "1h", "balance_after": "1h",
            "address": f"{worker}.example:80"})
        self.assertEqual(status, 200, answer)

    def release(self, worker, numbers):
        shards = self.client.shard_map(self.group).shards
        status, answer = self.machine.ask("POST", f"{self.path}/shards/release", {
            "id": worker, "shards": [{"shard": n, "token": shards[n].token} for n in numbers]})
        self.assertEqual(status, 200, answer)

    def test_shards_shows_who_has_what_and_what_is_stuck(self):
        self.join("w1", 64), self.join("w2", 64)
        self.group_command("drain", "w1")
        self.release("w1", [0, 1, 2, *range(4, 20, 2)])

        shown = eventually(lambda: "released nothing" in (text := self.group_command("shards"))
                           and text)

        self.assertIn("w1 draining w1.example:80 53 3,5,7,9,11,13 and 47 more 3,5,7,", shown)
        self.assertIn("w2 active w2.example:80 11 0-2,4,6,8,10,12 and 3 more - -\n", shown)
        self.assertIn(f"rollcall group remove {self.group} w1\n", shown)
        self.assertRegex(self.machine.command("group", "shards"),
                         rf"\n{self.group} 64 0 2 0 53 \S+s 11\n")
        self.assertIn("\n2 w2 w2.example:80 4 owned\n3 w1 w1.example:80 1 asked\n",
                      self.group_command("shards", "--each", "--linearizable"))
        self.assertEqual(len(json.loads(self.group_command("shards", "--json"))["shards"]), 64)
        self.assertIn("\nw1 worker ", self.group_command("members"))

    def test_owner_finds_the_shard_of_a_key_as_the_libraries_do(self):
        self.join("w1")

        for *dashes, key in (["user:7"], [""], ["members"], ["--", "-x"]):
            self.assertEqual(json.loads(self.group_command("owner", "--json", *dashes, key)), {
                "group": self.group, "view": 1, "shard": rollcall.shard_of(key, 12), "owner": "w1",
                "address": "w1.example:80", "token": 1, "asked": False})
        self.assertIn("\n11 w1 w1.example:80 1 owned\n", self.group_command("owner", "--shard", 11))

    def test_shards_have_no_owner_while_the_last_worker_is_drained(self):
        self.join("w1")
        self.assertIn("no worker of", self.group_command("drain", "w1"))
        self.release("w1", range(6))

        self.assertIn("No owner for 6 shards (0-5)", self.group_command("shards"))
        self.assertIn("has no owner", self.group_command("owner", "--shard", 0, status=1))
        self.assertIn("w1 is active", self.group_command("resume", "w1"))
        self.assertIn("\n0 w1 ", self.group_command("owner", "--shard", 0))

    def begin_drain(self):
        self.join("w1"), self.join("w2")
        drain = self.machine.run(PROGRAM, "group", "drain", self.group, "w1", "--wait", "1h")
        eventually(lambda: self.client.shard_map(self.group).workers[0].state == "draining")
        return drain

    def test_drain_waits_until_the_worker_has_no_shards(self):
        drain = self.begin_drain()
        self.assertIn("still has 12 shards",
                      self.group_command("drain", "w1", "--wait", "1ms", status=1))
        self.assertIsNone(drain.poll())

        self.release("w1", range(12))

        self.assertEqual((drain.wait(), drain.said()),
                         (0, f"w1 is draining and has 0 shards of {self.group}\n"))

    def test_drain_says_if_the_worker_has_not_released_its_shards(self):
        self.machine.ask("PUT", f"{self.path}/members/w1", {"shards": 12, "ttl": "5s"})

        self.assertIn("w1 did not release its lease",
                      self.group_command("drain", "w1", "--wait", "1m", status=1))

    def test_drain_says_that_a_condemned_worker_can_come_back(self):
        self.join("w1")
        self.group_command("remove", "w1")

        self.assertIn("it can then join again and get shards", self.group_command("drain", "w1"))

    def test_a_resume_ends_the_wait_for_a_drain(self):
        drain = self.begin_drain()

        self.group_command("resume", "w1")

        self.assertEqual(drain.wait(), 1)
        self.assertIn("w1 is active again", drain.said())

    def test_a_removed_worker_is_reported_as_condemned(self):
        self.join("w1")

        for name in ("remove", "leave", "drain"):
            self.assertIn("w1 is condemned", self.group_command(name, "w1"))

        self.assertIn("cannot be undone", self.group_command("resume", "w1", status=1))
        self.assertIn("They move when its lease ends", self.group_command("shards"))
        self.machine.agent.says(f"worker-condemned .*{self._testMethodName}.* worker=w1")

    def test_the_shards_of_a_dead_worker_move_at_once_on_the_operators_word(self):
        self.join("w1"), self.join("w2")

        self.assertIn("w1 was removed", self.group_command("remove", "w1", "--now"))

        self.assertEqual({one.owner for one in self.client.shard_map(self.group).shards}, {"w2"})

    def test_the_other_commands_take_such_names_too(self):
        self.group_command("join", "w1", "--ttl", "1h")
        self.group_command("heartbeat", "w1")
        self.machine.run(PROGRAM, "group", "watch", self.group).says("w1")
        self.assertRegex(self.machine.command("groups"), f"\n{self.group} 1 w1 1\\s")
        self.assertIn("w1 has left", self.group_command("leave", "w1"))

    def test_bad_input_is_explained(self):
        self.assertIn("there is no group", self.group_command("shards", status=1))
        self.assertIn("has no shards", self.machine.command("group", "shards", "cluster", status=1))
        self.join("w1")
        self.assertIn("has no member 'w9'", self.group_command("drain", "w9", status=1))
        self.assertIn("has 12 shards", self.group_command("owner", "--shard", 12, status=2))
        self.assertIn("either a key or --shard", self.group_command("owner", status=2))
        self.group_command("owner", "key", "--shard", 1, status=2)
        self.machine.command("group", "shards", "--each", status=2)
