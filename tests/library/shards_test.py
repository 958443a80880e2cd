# SPDX-FileCopyrightText: The rollcall authors
# SPDX-License-Identifier: Apache-2.0
"""Workers that divide shards, and routers that follow them, against an encrypted cluster."""
import asyncio
import collections
import signal
import sys
import unittest

import rollcall
from rig import PATIENCE, Rig, eventually

WORKER = """
import rollcall, sys
with rollcall.Client().shards(sys.argv[1], 12, id="doomed", ttl="1h", balance_after=0) as worker:
    while True:
        for event in worker.take():
            if event.type == "asked":
                worker.release(event.shard)
"""


def kinds(events):
    return collections.Counter(event.type for event in events)


class ShardsTest(unittest.TestCase):
    @classmethod
    def setUpClass(cls):
        cls.rig = cls.enterClassContext(Rig())
        cls.machines = cls.rig.cluster(3)
        cls.clients = [machine.client() for machine in cls.machines]

    def setUp(self):
        self.group = f"billing.{self._testMethodName}"
        self.path = f"/v1/groups/{self.group}"
        self.client, self.machine = self.clients[0], self.machines[0]
        self.workers = []

    def worker(self, count=12, **options):
        """Its lease is so long that no renewal can bring it news."""
        client = self.clients[len(self.workers) % 3]
        options = {"ttl": "1h", "balance_after": 0, "hand_over_time": "1h"} | options
        self.workers.append(self.enterContext(client.shards(self.group, count, **options)))
        return self.workers[-1]

    def settle(self, *shares):
        def release_and_compare():
            for worker in self.workers:
                for event in worker.take(0):
                    if event.type == "asked":
                        self.assertTrue(worker.release(event.shard))
            return sorted(len(worker.held()) for worker in self.workers) == sorted(shares)
        eventually(release_and_compare, self.map)

    def map(self):
        return self.client.shard_map(self.group, linearizable=True)

    def events(self, worker, kind, count):
        found = []
        eventually(lambda: found.extend(e for e in worker.take(1) if e.type == kind)
                   or len(found) >= count, self.map)
        return found

    def test_a_shard_moves_only_after_its_release(self):
        first = self.worker(2)
        self.assertEqual(kinds(first.take(0)), {"gained": 2})
        second = self.worker(2)
        asked, = self.events(first, "asked", 1)
        self.assertEqual((first.token(asked.shard), second.held()), (asked.token, {}))

        self.assertTrue(first.release(asked.shard))

        self.assertEqual(first.token(asked.shard), 0)
        gained, = self.events(second, "gained", 1)
        self.assertEqual(gained.shard, asked.shard)
        self.assertGreater(gained.token, asked.token)
        self.assertFalse(first.release(asked.shard))
        self.assertEqual(first.take(0), [])

    def test_shares_differ_by_one_at_most_and_routers_follow(self):
        with self.client.watch_shards(self.group) as maps:
            self.assertIsNone(next(maps).owner_of("user:7"))
            for number in range(3):
                self.worker(1024, address=f"10.0.0.{number}:8080")
            self.settle(341, 341, 342)

            view = self.map().view
            latest = next(one for one in maps if one.view == view)
        owner, = (one for one in self.workers if one.token(rollcall.shard_of("user:7", 1024)))
        self.assertEqual(latest.owner_of("user:7").address,
                         f"10.0.0.{self.workers.index(owner)}:8080")
        self.assertEqual({one.shard: one.token for one in latest.shards if one.owner == owner.id},
                         owner.held())

    def test_the_shard_of_a_key_follows_the_protocol(self):
        self.assertEqual(rollcall.shard_of("default", 4093), 0xf109ada1b3dd278e % 4093)

    def test_the_shards_of_a_killed_worker_move_without_waiting_for_its_lease(self):
        survivor = self.worker()
        doomed = self.machines[1].run(sys.executable, "-c", WORKER, self.group)
        self.settle(6)
        eventually(lambda: [one.shards for one in self.map().workers] == [6, 6])
        kept = survivor.held()

        doomed.send_signal(signal.SIGKILL)

        self.settle(12)
        self.assertLessEqual(kept.items(), survivor.held().items())

    def test_spare_workers_wait(self):
        for _ in range(3):
            self.worker(2)
        self.settle(0, 1, 1)

    def test_a_worker_that_never_releases_loses_its_lease_first(self):
        stubborn = self.worker(2, ttl=3, id="stubborn")
        stubborn.take(0)
        other = self.worker(2, hand_over_time="200ms")

        with self.assertLogs("rollcall") as logged:
            self.events(stubborn, "lost", 2)
        self.events(other, "gained", 2)

        self.assertIn("stubborn has lost its lease", "".join(logged.output))
        self.assertEqual(stubborn.held(), {})

    def test_a_program_that_hangs_loses_its_shards(self):
        hung = self.worker(ttl=2, progress_timeout="200ms")
        eventually(hung.held)
        other = self.worker(balance_after="1h")

        eventually(lambda: len(other.held()) == 12)

        self.assertEqual(hung.held(), {})
        eventually(lambda: not hung.held() and len(self.map().workers) == 2)

    def test_a_drained_worker_gives_up_all_and_can_resume(self):
        first, _ = self.worker(), self.worker()
        self.settle(6, 6)

        first.drain()
        self.settle(0, 12)
        self.assertEqual(first.held(), {})

        self.workers.pop(0).__exit__()
        third = self.worker()
        self.settle(6, 6)
        self.assertEqual(self.machine.ask("POST", f"{self.path}/members/{third.id}/drain")[0], 200)
        self.settle(0, 12)
        self.machine.ask("DELETE", f"{self.path}/members/{third.id}/drain")
        self.settle(6, 6)

    def test_bad_input_is_refused_and_the_others_go_on(self):
        worker = self.worker(id="worker-1")
        held = worker.held()

        with self.assertRaisesRegex(rollcall.NotAllowed, "has 12 shards"):
            self.worker(13)
        with self.assertRaisesRegex(rollcall.NotAllowed, "has 12 shards"):
            self.client.join_group(self.group, "worker-1")
        with self.assertRaisesRegex(rollcall.Timeout, "worker-1 is in .* already"):
            self.worker(id="worker-1", timeout=0)
        with self.assertRaisesRegex(rollcall.InvalidOption, "count: found 0; allowed: 1 to 4096"):
            self.worker(0)
        with self.assertRaisesRegex(rollcall.InvalidOption, "hand_over_time"):
            self.worker(hand_over_time=0)
        with self.assertRaisesRegex(rollcall.InvalidOption, "shard: found 12; allowed: 0 to 11"):
            worker.release(12)
        with self.assertRaisesRegex(rollcall.NotAllowed, "has no shards"):
            self.client.shard_map("cluster")
        self.assertFalse(worker.release(3, held[3] + 1))
        self.assertEqual((len(held), worker.held()), (12, held))

    def test_any_language_can_be_a_worker_over_http(self):
        terms = {"ttl": "1h", "shards": 2, "balance_after": "0s"}
        _, joined = self.machine.ask("PUT", f"{self.path}/members/a", terms)
        self.assertEqual(self.machine.ask("PUT", f"{self.path}/members/a", terms)[0], 409)
        self.machine.ask("PUT", f"{self.path}/members/b", terms)
        heartbeat = f"{self.path}/members/a/heartbeat?incarnation={joined['incarnation']}"
        asked, = eventually(lambda: [one for one in self.machine.ask("POST", heartbeat)[1]["shards"]
                                     if one.get("asked")])
        summary, = (one for one in self.machine.ask("GET", "/v1/shards")[1]["groups"]
                    if one["group"] == self.group)
        self.assertEqual((summary["asked"], summary["unowned"], summary["workers"]), (1, 0, 2))

        answers = [self.machine.ask("POST", f"{self.path}/shards/release",
                                    {"id": "a", "shards": [asked]}) for _ in range(2)]

        self.assertEqual([(status, body["changed"]) for status, body in answers],
                         [(200, True), (200, False)])
        self.assertEqual([one.owner for one in self.map().shards], ["a", "b"])

    def test_a_removed_worker_keeps_its_shards_until_its_lease_ends(self):
        removed, other = self.worker(id="removed"), self.worker(balance_after="1h")
        eventually(lambda: len(removed.held()) == 12)  # those that it has not seen move at once

        self.machine.ask("DELETE", f"{self.path}/members/removed?cause=removed")

        self.assertEqual([(one.state, one.shards) for one in self.map().workers
                          if one.id == "removed"], [("condemned", 12)])
        self.assertEqual(other.held(), {})
        self.settle(0, 12)
        self.assertEqual(removed.held(), {})

    def test_a_task_waits_for_events(self):
        async def main():
            async with rollcall.aio.Client(self.machine.http, token=self.machine.token) as client:
                async with client.shards(self.group, 4, ttl="1h") as first:
                    second = await client.shards(self.group, 4, ttl="1h").__aenter__()
                    waiting = asyncio.create_task(second.take(PATIENCE))
                    self.assertEqual(kinds(await first.take()), {"gained": 4})
                self.assertEqual(kinds(await waiting), {"gained": 4})
                self.assertEqual(first.held(), {})
                self.assertEqual(len((await client.shard_map(self.group)).shards), 4)
                await second.__aexit__()
                with self.assertRaises(rollcall.Closed):
                    await second.take()
        asyncio.run(main())

    def test_an_embedded_member_has_the_same(self):
        with rollcall.Agent(bind="127.0.0.1:0", is_introducer=True, begin_after=0) as agent:
            agent.wait_until_ready(PATIENCE)
            self.client, self.clients = agent, [agent] * 3
            with agent.watch_shards(self.group) as maps, agent.lock("user:7", limit=2):
                self.worker(), self.worker()
                self.settle(6, 6)
                next(one for one in maps if [worker.shards for worker in one.workers] == [6, 6])
            self.doCleanups()
