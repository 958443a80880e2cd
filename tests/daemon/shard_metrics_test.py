# SPDX-FileCopyrightText: The rollcall authors
# SPDX-License-Identifier: Apache-2.0
"""The metrics of groups with shards."""
import re
import unittest
import urllib.request

from rig import PATIENCE, Rig, eventually


class ShardMetricsTest(unittest.TestCase):
    def setUp(self):
        self.machine, = self.enterContext(Rig()).cluster(1)

    def join(self, group, worker, ttl="1h"):
        self.machine.ask("PUT", f"/v1/groups/{group}/members/{worker}",
                         {"shards": 4, "ttl": ttl, "hand_over_time": "1h", "balance_after": "1h"})

    def page(self):
        request = urllib.request.Request(f"http://{self.machine.http}/metrics",
                                         headers={"Authorization": f"Bearer {self.machine.token}"})
        without_proxy = urllib.request.build_opener(urllib.request.ProxyHandler({}))
        with without_proxy.open(request, timeout=PATIENCE) as answer:
            return answer.read().decode()

    def metrics(self, group):
        found = re.findall(rf'rollcall_(\w+){{group="{re.escape(group)}"}} (.*)', self.page())
        return {name: float(value) for name, value in found}

    def test_they_show_a_stuck_hand_over(self):
        self.join("orders%2F42:eu", "w1"), self.join("orders%2F42:eu", "w2")
        self.machine.command("group", "remove", "orders/42:eu", "w1")
        self.machine.ask("POST", "/v1/groups/orders%2F42:eu/shards/release",
                         {"id": "w1", "shards": [{"shard": 0, "token": 1}]})

        metrics = self.metrics("orders/42:eu")

        self.assertGreater(metrics.pop("shard_stuck_seconds"), 0)
        self.assertEqual(metrics, {
            "shards": 4, "shards_unowned": 0, "shards_asked": 3, "shard_workers": 2,
            "shard_workers_condemned": 1, "shard_workers_draining": 0, "shard_moves_total": 1})

    def test_a_group_without_workers_is_unowned_until_its_name_is_used_without_shards(self):
        self.join("retired", "w1", ttl="100ms")
        eventually(lambda: self.metrics("retired")["shards_unowned"] == 4)

        self.machine.command("group", "lead", "retired", "--", "true")

        self.assertEqual(self.metrics("retired"), {})

    def test_groups_beyond_the_first_hundred_with_workers_are_added_up(self):
        self.join("abandoned", "w1", ttl="100ms")
        for number in range(102):
            self.join(f"tenant:{number}", "w1")

        eventually(lambda: self.metrics("(other)")["shards_unowned"] == 4, self.page)

        self.assertEqual(self.metrics("(other)")["shards"], 12)
        self.assertEqual(self.page().count("\nrollcall_shards{"), 101)

        self.join("(other)", "w1")

        eventually(lambda: self.metrics("(other)")["shards"] == 16, self.page)
        self.assertEqual(self.page().count('\nrollcall_shards{group="(other)"'), 1)
