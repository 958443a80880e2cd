# SPDX-FileCopyrightText: The rollcall authors
# SPDX-License-Identifier: Apache-2.0
"""Locks, semaphores and memberships, against an encrypted cluster."""
import asyncio
import concurrent.futures
import gc
import json
import os
import signal
import sys
import threading
import time
import unittest
import unittest.mock

import rollcall
from rig import PATIENCE, Rig, eventually

MEMBER = """
import rollcall, sys
with rollcall.Client().member_of("crawlers", "crawler-7", ttl="1h", address="10.0.0.7:80"):
    print("joined", flush=True)
    sys.stdin.read()
"""
MEMBER_THAT_LEADS = """
import rollcall, sys
with rollcall.Client() as cluster, cluster.member_of(sys.argv[1]):
    with cluster.lead(sys.argv[1], "waiter"):
        pass
"""


class LocksTest(unittest.TestCase):
    @classmethod
    def setUpClass(cls):
        cls.rig = cls.enterClassContext(Rig())
        cls.machine, cls.other, _ = cls.rig.cluster(3)
        cls.client = cls.machine.client()

    def setUp(self):
        self.name = f"orders/{self._testMethodName}:42"
        self.path = self.name.replace("/", "%2F")
        self.pool = self.enterContext(concurrent.futures.ThreadPoolExecutor(16))

    def ids(self):
        return self.machine.ids(self.path)

    def queue_up(self, work, id, **options):
        def wait():
            with self.other.client().lock(self.name, id=id, ttl="1h", **options) as lease:
                return work(lease)
        future = self.pool.submit(wait)
        eventually(lambda: id in self.ids())
        return future

    def remove(self, id):
        path = f"/v1/groups/{self.path}/members/{id}?cause=removed&now=true"
        self.assertEqual(self.machine.ask("DELETE", path)[0], 200)

    def test_waiters_are_served_in_order_with_rising_tokens(self):
        turns = []
        with self.client.lock(self.name) as first:
            waiters = [self.queue_up(lambda lease: turns.append((lease.id, lease.token)), f"w{n}")
                       for n in (3, 1, 2)]
            self.assertEqual(turns, [])

        for waiter in waiters:
            waiter.result(PATIENCE)
        self.assertEqual([id for id, _ in turns], ["w3", "w1", "w2"])
        tokens = [first.token, *(token for _, token in turns)]
        self.assertEqual(tokens, sorted(set(tokens)))

    def test_the_limit_of_meta_names_the_keys_that_the_library_adds(self):
        def lead(keys):
            with self.client.lead(self.name, meta={f"key{n}": "" for n in range(keys)}, timeout=30):
                pass

        with self.assertRaisesRegex(rollcall.InvalidOption, "64 keys, including auto, which"):
            lead(64)
        lead(63)

    def test_threads_share_one_lock_again_and_again(self):
        lock, inside, seen = self.client.lock(self.name), set(), []

        def work(_):
            with lock as lease:
                inside.add(lease.id)
                self.client.members()
                seen.append((len(inside), lock.token == lease.token))
                inside.remove(lease.id)

        list(self.pool.map(work, range(48)))
        self.assertEqual(seen, [(1, True)] * 48)

    def test_a_try_fails_only_while_the_lock_is_taken(self):
        lock, second = self.client.lock(self.name), self.other.client().lock(self.name)

        self.assertIs(lock.acquire(blocking=False), True)
        self.assertIs(second.acquire(blocking=False), False)
        self.assertEqual((lock.held, second.held, self.ids()), (True, False, [lock.lease.id]))
        lock.release()
        self.assertIs(second.acquire(blocking=False), True)
        second.release()
        with self.assertRaisesRegex(rollcall.NotAllowed, "is not acquired"):
            second.release()

    def test_a_lock_stays_held_when_its_object_is_dropped(self):
        self.client.lock(self.name, id="forgotten").acquire()
        gc.collect()

        self.assertEqual(self.ids(), ["forgotten"])

    def test_a_stray_release_does_not_end_the_block_of_another_thread(self):
        lock = self.client.lock(self.name)
        with lock as lease:
            with self.assertRaisesRegex(rollcall.NotAllowed, "is not acquired"):
                self.pool.submit(lock.release).result()
            self.assertTrue(lease.held)

    def test_a_try_does_not_take_an_outage_for_a_holder(self):
        with rollcall.Client(f"{self.machine.host}:1") as nowhere:
            with self.assertLogs("rollcall") as logs, self.assertRaises(rollcall.Timeout) as raised:
                nowhere.lock(self.name).acquire(blocking=False)
        self.assertIs(type(raised.exception), rollcall.Timeout)
        self.assertIsInstance(raised.exception.__cause__, rollcall.Unreachable)
        self.assertIn(f"did not get the lock {self.name} in time", logs.output[-1])

    def test_a_holder_with_the_same_id_counts_as_another_process(self):
        async def try_in_task():
            async with rollcall.aio.Client(self.machine.http, token=self.machine.token) as client:
                return await client.lock(self.name, id="db1").acquire(blocking=False)

        with self.client.lock(self.name, id="db1") as lease, self.assertNoLogs("rollcall"):
            self.assertIs(self.client.lock(self.name, id="db1").acquire(blocking=False), False)
            self.assertIs(asyncio.run(try_in_task()), False)
            with self.assertRaises(rollcall.Held), self.client.lead(self.name, "db1", timeout=0):
                pass
            self.assertTrue(lease.held)

    @unittest.mock.patch("rollcall._candidacy.RELEASE_SECONDS_MAX", 2)
    def test_a_waiter_that_gives_up_waits_only_once_for_a_silent_agent(self):
        self.enterContext(self.client.lock(self.name, ttl="1h"))
        lease = self.other.client().lead(self.name, id="impatient", ttl="1h", timeout=1)
        self.addCleanup(self.other.agent.send_signal, signal.SIGCONT)
        started = time.monotonic()
        waiter = self.pool.submit(lease.__enter__)
        eventually(lambda: "impatient" in self.ids() or waiter.done())
        eventually(lambda: lease._state() & rollcall._library.TRIED)

        self.other.agent.send_signal(signal.SIGSTOP)

        self.assertIsInstance(waiter.exception(PATIENCE), rollcall.Timeout)
        self.assertLess(time.monotonic() - started, 1 + 2 * 2)

    @unittest.mock.patch("rollcall._candidacy.RELEASE_SECONDS_MAX", 1)
    def test_a_waiter_whose_agent_falls_silent_does_not_call_the_lock_held(self):
        self.enterContext(self.client.lock(self.name, ttl="1h"))
        lease = self.other.client().lead(self.name, ttl="1h", timeout=0)
        self.addCleanup(self.other.agent.send_signal, signal.SIGCONT)

        def stop_the_agent():
            self.other.agent.send_signal(signal.SIGSTOP)
            os.waitid(os.P_PID, self.other.agent.pid, os.WSTOPPED | os.WNOWAIT)
            return rollcall._waiting.Deadline(0)
        lease._overtime = stop_the_agent

        with self.assertLogs("rollcall"), self.assertRaises(rollcall.Timeout) as raised, lease:
            pass

        self.assertIs(type(raised.exception), rollcall.Timeout)
        self.assertIn("it may be free", str(raised.exception))

    def test_a_standby_waits_out_a_token_that_is_wrong(self):
        file = self.rig.directory / "rotated.token"
        file.write_text(self.machine.token)
        client = self.enterContext(rollcall.Client(self.machine.http, token=f"@{file}"))
        standby = client.lead(self.name, "standby", ttl=2)
        with self.client.lead(self.name), self.assertLogs("rollcall") as logs:
            leading = self.pool.submit(standby.__enter__)
            eventually(lambda: "standby" in self.ids())

            file.write_text(self.machine.token[:-4] + "AAAA")
            eventually(lambda: leading.done() or "waiting to lead" in "".join(logs.output))
            file.write_text(self.machine.token)

        self.assertTrue(leading.result(PATIENCE).held)
        standby.__exit__()

    def test_a_timeout_names_the_present_holder(self):
        done = threading.Event()
        self.addCleanup(done.set)
        with self.client.lock(self.name, id="first"):
            self.queue_up(lambda _: done.wait(), "second")
            impatient = self.queue_up(None, "third", timeout=3)
        with self.assertRaisesRegex(rollcall.Held, "second holds it") as raised:
            impatient.result(PATIENCE)
        self.assertEqual(raised.exception.holder, "second")

    def test_a_block_that_lost_its_lease_raises_at_its_end(self):
        with self.assertRaisesRegex(rollcall.LeadershipLost, "does not hold the lock"):
            with self.assertLogs("rollcall"), self.client.lock(self.name, ttl="1h") as lease:
                self.remove(lease.id)
                self.assertTrue(lease.wait_lost(PATIENCE))
                self.assertFalse(lease.held)

    def test_a_loss_does_not_hide_the_exception_of_the_body(self):
        with self.assertRaises(KeyError), self.client.lock(self.name) as lease:
            self.remove(lease.id)
            lease.wait_lost(PATIENCE)
            raise KeyError

    def test_a_release_after_a_loss_does_not_cancel_a_shutdown(self):
        lock = self.client.lock(self.name)
        for raised, expected in [(SystemExit, SystemExit), (KeyboardInterrupt, KeyboardInterrupt),
                                 (KeyError, rollcall.LeadershipLost)]:
            with self.subTest(raised), self.assertRaises(expected):
                lock.acquire()
                try:
                    self.remove(lock.lease.id)
                    lock.lease.wait_lost(PATIENCE)
                    raise raised
                finally:
                    lock.release()

    def test_a_release_after_a_loss_does_not_hide_the_cancellation_of_a_task(self):
        async def work():
            async with rollcall.aio.Client(self.machine.http, token=self.machine.token) as client:
                lock = client.lock(self.name)
                await lock.acquire()
                try:
                    self.remove(lock.lease.id)
                    eventually(lambda: not lock.held)
                    raise asyncio.CancelledError
                finally:
                    await lock.release()
        with self.assertRaises(asyncio.CancelledError):
            asyncio.run(work())

    def test_held_names_its_lock(self):
        with self.client.lock(self.name), self.assertRaises(rollcall.Held) as raised:
            self.client.lock(self.name).acquire(timeout=0)
        self.assertEqual(raised.exception.group, self.name)

    def test_only_holders_that_check_keep_a_lease_with_a_progress_timeout(self):
        options = {"ttl": 2, "progress_timeout": 1}
        with (self.client.lock(f"{self.name}/busy", **options) as busy,
              self.client.lead(f"{self.name}/leader", **options) as leader,
              self.assertRaises(rollcall.LeadershipLost),
              self.client.lock(self.name, **options) as holder):
            end = time.monotonic() + PATIENCE
            while not (leader.wait_lost(0.05) and holder.wait_lost(0.05)):
                self.assertLess(time.monotonic(), end)
                self.assertTrue(busy.held)

    def test_a_semaphore_admits_its_limit(self):
        holders = [self.client.lock(self.name, limit=3, ttl="1h") for _ in range(3)]
        for holder in holders:
            holder.acquire()
        with self.assertRaisesRegex(rollcall.Held, "and 2 more hold it"):
            self.client.lock(self.name, 0, 3).acquire()
        waiter = self.queue_up(lambda lease: (lease.token, [one.held for one in holders]), "fourth",
                               limit=3)
        tokens = [holder.token for holder in holders]
        joined = self.client.group(self.name, linearizable=True).view

        holders[1].release()

        self.assertEqual(waiter.result(PATIENCE), (joined, [True, False, True]))
        self.assertEqual([*tokens, joined], sorted({*tokens, joined}))
        holders[0].release()
        holders[2].release()

    def test_another_limit_is_refused_until_all_have_left(self):
        with self.client.lock(self.name, limit=2) as lease:
            for other in (self.client.lock(self.name, limit=3), self.client.lock(self.name),
                          self.client.lead(self.name), self.client.shards(self.name)):
                with self.assertRaisesRegex(rollcall.NotAllowed, "has a limit of 2"), other:
                    pass
            self.assertTrue(lease.held)
        with self.client.lock(self.name, limit=3) as later:
            self.assertGreater(later.token, lease.token)

    def test_bad_arguments_name_what_is_allowed(self):
        for name, limit, allowed in (("x" * 257, 1, "1 to 256 bytes"), ("a\tb", 1, "control"),
                                     ("a", 0, "1 to 4096"), ("a", 4097, "1 to 4096")):
            with self.assertRaisesRegex(rollcall.InvalidOption, allowed):
                self.client.lock(name, limit=limit).acquire()

    def test_a_release_is_sent_only_to_the_next_waiter(self):
        path = f"/v1/groups/{self.path}"
        for id in "abc":
            self.machine.ask("PUT", f"{path}/members/{id}")
        stream = self.enterContext(self.machine.open("GET", f"{path}/watch?member=c"))
        positions = (json.loads(line[5:]) for line in stream if line.startswith(b"data:"))
        self.assertEqual(next(positions), {"view": 3, "incarnation": 3, "leader": "a"})

        for id in "ab":
            self.machine.ask("DELETE", f"{path}/members/{id}")

        self.assertEqual(next(positions),
                         {"view": 5, "incarnation": 3, "leads": True, "leader": "c"})

    def test_tasks_share_a_semaphore(self):
        async def main():
            async with rollcall.aio.Client(self.machine.http, token=self.machine.token) as client:
                lock, inside, counts = client.lock(self.name, limit=2), set(), []
                both = asyncio.Event()

                async def work():
                    async with lock as lease:
                        inside.add(lease.id)
                        counts.append(len(inside))
                        if len(inside) == 2:
                            both.set()
                        await both.wait()
                        await client.members()
                        inside.remove(lease.id)

                await asyncio.gather(*(work() for _ in range(12)))
                self.assertEqual((len(counts), max(counts)), (12, 2))

                self.assertTrue(await lock.acquire(blocking=False))
                await asyncio.to_thread(self.remove, lock.lease.id)
                await asyncio.to_thread(eventually, lambda: not lock.held)
                with self.assertRaises(rollcall.LeadershipLost):
                    await lock.release()
        asyncio.run(main())

    def test_a_member_joins_again_after_it_was_removed(self):
        with self.client.member_of(self.name, "first", ttl="1h"), \
                self.client.member_of(self.name, meta={"zone": "eu"}, ttl="1h") as member:
            self.assertEqual(self.client.group(self.name).members[1].meta, {"zone": "eu"})
            self.assertTrue(member.held)

            self.remove(member.id)

            eventually(lambda: self.ids() == ["first", member.id] and member.held)
        self.assertEqual((self.ids(), member.held), ([], False))

    def test_a_losing_claim_leaves_the_holders_entry_alone(self):
        with self.client.lead(self.name, "primary", address="10.0.0.1:80", ttl="1h"):
            _, told = self.other.ask("POST", "/v1/leases", {"calls": [{
                "action": "join", "group": self.name, "id": "primary", "claim": "c91e",
                "member": {"address": "10.0.0.2:80", "ttl": "2s"}}]})

            self.assertEqual(told["answers"][0].get("status"), 409, told)
            holder, = self.client.group(self.name, linearizable=True).members
            self.assertEqual(holder.address, "10.0.0.1:80")

    def test_a_change_of_meta_keeps_the_lease_of_a_membership(self):
        with self.client.member_of(self.name, ttl="1h") as member:
            self.client.join_group(self.name, member.id, meta={"state": "warm"})

            entry, = self.machine.ask("GET", f"/v1/groups/{self.path}")[1]["members"]
            self.assertEqual((entry["ttl"], entry["meta"]), ("1h", {"state": "warm"}))

    def test_a_candidate_behind_a_plain_member_is_refused(self):
        program = self.other.run(sys.executable, "-c", MEMBER_THAT_LEADS, self.name)
        self.addCleanup(program.end)

        program.says("NotAllowed: .* has plain members")

    def test_a_membership_ends_with_its_process(self):
        program = self.other.run(sys.executable, "-c", MEMBER)
        program.says("joined")
        self.assertEqual(self.machine.ids("crawlers"), ["crawler-7"])

        program.send_signal(signal.SIGKILL)

        eventually(lambda: not self.machine.ids("crawlers"))
