# SPDX-FileCopyrightText: The rollcall authors
# SPDX-License-Identifier: Apache-2.0
"""One function for each owned shard, in threads and in tasks."""
import asyncio
import concurrent.futures
import signal
import sys
import threading
import time
import unittest
import unittest.mock

import rollcall
from rig import PATIENCE, Rig, eventually, new_host

OPTIONS = {"ttl": "1h", "balance_after": 0, "hand_over_time": "1h"}
WORKER = """
import rollcall, signal, sys
def work(shard):
    print("working", flush=True)
    shard.wait_stop()
    print("stopping", flush=True)
    sys.stdin.readline()
    shard.check()
    print("saved", flush=True)
signal.signal(signal.SIGTERM, lambda *_: sys.exit())
with rollcall.Client() as cluster:
    try:
        cluster.run_shards(sys.argv[1], work, 1, id="worker", ttl="1h")
    finally:
        print("ended", flush=True)
        if len(sys.argv) > 2:
            signal.pause()
"""


def setUpModule():
    global machine, client
    machine, = unittest.enterModuleContext(Rig()).cluster(1)
    client = machine.client()


def passes_check(shard):
    try:
        shard.check()
    except rollcall.LeadershipLost:
        return False
    return True


class Threads(unittest.TestCase):
    def setUp(self):
        self.group = f"billing.{self._testMethodName}"
        self.pool = self.enterContext(concurrent.futures.ThreadPoolExecutor(4))
        self.stop, self.may_return = threading.Event(), threading.Event()
        self.addCleanup(self.stop.set)
        self.addCleanup(self.may_return.set)
        self.calls, self.stopped = [], []

    def run_shards(self, work, count, cluster=None, **options):
        return self.pool.submit((cluster or client).run_shards, self.group, work, count,
                                **{"stop": self.stop} | OPTIONS | options)

    def work(self, shard):
        self.calls.append(shard)
        shard.wait_stop()
        self.stopped.append(shard)
        self.may_return.wait()

    def other_worker(self, count):
        return self.enterContext(client.shards(self.group, count, **OPTIONS))

    def test_all_shards_run_at_once_and_a_stop_ends_them(self):
        self.may_return.set()
        running = self.run_shards(self.work, 100)
        eventually(lambda: len(self.calls) == 100)
        self.assertEqual({shard.number: shard.token for shard in self.calls},
                         {one.shard: one.token for one in client.shard_map(self.group).shards})
        self.assertFalse(self.calls[0].wait_stop(0))

        self.stop.set()

        self.assertIsNone(running.result(PATIENCE))
        self.assertEqual((len(self.stopped), machine.ids(self.group)), (100, []))

    def test_a_shard_that_is_asked_for_moves_when_its_function_returns(self):
        self.run_shards(self.work, 2)
        eventually(lambda: len(self.calls) == 2)
        other = self.other_worker(2)
        asked, = eventually(lambda: self.stopped)
        self.assertEqual((passes_check(asked), other.take(0.2)), (True, []))

        self.may_return.set()

        self.assertGreater(eventually(lambda: other.token(asked.number)), asked.token)
        self.assertEqual((passes_check(asked), self.stopped), (False, [asked]))

    def test_a_function_that_raises_is_tried_again_later_while_the_others_go_on(self):
        attempts = []

        def work(shard):
            if shard.number == 1 and len(attempts) < 3:
                attempts.append((time.monotonic(), shard))
                raise KeyError("bad record") if len(attempts) < 3 else SystemExit()
            self.work(shard)

        with self.assertLogs("rollcall", "ERROR") as logs:
            self.run_shards(work, 2)
            eventually(lambda: len(self.calls) == 2 and len(logs.output) == 3)

        self.assertRegex(logs.output[1], r"(?s)shard 1 .* again in 0.2 s\nTraceback.*bad record")
        self.assertGreater(attempts[2][0] - attempts[0][0], 0.29)
        self.assertEqual([passes_check(shard) for shard in (*self.calls, attempts[0][1])],
                         [True, True, False])

    def test_a_function_that_raises_gives_its_shard_to_another_worker(self):
        def work(shard):
            self.calls.append(shard)
            self.may_return.wait()
            raise OSError("the disk is full")

        self.run_shards(work, 1)
        eventually(lambda: self.calls)
        other = self.other_worker(1)

        with self.assertLogs("rollcall", "ERROR") as logs:
            self.may_return.set()
            eventually(lambda: other.held() and logs.output)

    def test_a_thread_that_cannot_start_is_a_failure_of_its_shard(self):
        start, refusals = threading.Thread.start, [RuntimeError("can't start new thread")]

        def start_or_refuse(thread):
            if thread.name == f"{self.group}-1" and refusals:
                raise refusals.pop()
            start(thread)

        with (unittest.mock.patch("threading.Thread.start", start_or_refuse),
              self.assertLogs("rollcall", "ERROR") as logs):
            self.run_shards(self.work, 2)
            eventually(lambda: len(self.calls) == 2)

        self.assertRegex(logs.output[0], "(?s)shard 1 .*can't start new thread")

    def test_a_function_that_returns_unasked_gives_its_shard_to_another_worker(self):
        self.run_shards(lambda shard: (self.calls.append(shard), self.may_return.wait()), 1)
        eventually(lambda: self.calls)
        other = self.other_worker(1)

        self.may_return.set()

        eventually(other.held)
        self.assertEqual(len(self.calls), 1)

    @unittest.mock.patch("rollcall._supervisor.WARNING_INTERVAL_SECONDS", 0.1)
    def test_after_a_loss_the_worker_joins_again_only_when_its_functions_have_returned(self):
        self.run_shards(self.work, 2, id="hung", ttl=2)
        eventually(lambda: len(self.calls) == 2)

        with self.assertLogs("rollcall") as logs:
            machine.ask("DELETE", f"/v1/groups/{self.group}/members/hung?cause=removed")
            eventually(lambda: "".join(logs.output).count("has not returned 2 s after") > 2)
            eventually(lambda: not machine.ids(self.group))
        time.sleep(0.5)  # in which it must not join

        self.assertRegex("".join(logs.output), "told to stop: [01]")
        self.assertEqual((machine.ids(self.group), len(self.stopped)), ([], 2))
        self.assertFalse(any(map(passes_check, self.calls)))
        self.may_return.set()
        eventually(lambda: len(self.calls) == 4)
        self.assertEqual(list(map(passes_check, self.calls)), [False, False, True, True])

    def test_after_a_stop_each_shard_moves_when_its_own_function_returns(self):
        running = self.run_shards(
            lambda shard: self.work(shard) if shard.number else shard.wait_stop(), 2, ttl=2)
        slow, = eventually(lambda: self.calls)
        other = self.enterContext(client.shards(self.group, 2, **OPTIONS | {"balance_after": "1h"}))

        with self.assertLogs("rollcall") as logs:
            self.stop.set()
            eventually(lambda: "told to stop: 1;" in "".join(logs.output))

        self.assertEqual(list(eventually(other.held)), [0])
        self.assertEqual((passes_check(slow), running.done()), (True, False))
        self.may_return.set()
        running.result(PATIENCE)
        eventually(lambda: len(other.held()) == 2)

    def test_one_function_that_hangs_costs_the_lease_once_but_one_that_waits_does_not(self):
        options, hung_group = {"ttl": 2, "progress_timeout": 1}, self.group
        begun = []

        def work(shard):
            begun.append(shard.number)
            return shard.wait_stop() if shard.number else self.may_return.wait()

        self.run_shards(work, 2, id="hung", **options)
        eventually(lambda: machine.ids(hung_group))
        self.group += ".healthy"
        self.run_shards(self.work, 2, **options)

        eventually(lambda: len(begun) == 3)

        time.sleep(3)  # in which neither worker must lose its lease
        self.assertEqual((sorted(begun), len(self.calls), self.stopped), ([0, 1, 1], 2, []))

    def test_a_signal_lets_the_functions_save_before_the_program_ends(self):
        program = machine.run(sys.executable, "-c", WORKER, self.group)
        program.says("working")

        program.send_signal(signal.SIGTERM)

        program.says("stopping")
        program.communicate(b"\n")
        self.assertEqual((program.returncode, program.said().split()[2:]), (0, ["saved", "ended"]))
        self.assertEqual(machine.ids(self.group), [])

    def test_a_second_signal_ends_the_wait_but_hands_over_no_running_shard(self):
        program = machine.run(sys.executable, "-c", WORKER, self.group, "lives on")
        self.addCleanup(program.end)
        program.says("working")

        for answer in ("stopping", "ended"):
            program.send_signal(signal.SIGTERM)
            program.says(answer)

        self.assertEqual(machine.ids(self.group), ["worker"])
        print(file=open(program.stdin.fileno(), "w", closefd=False), flush=True)
        program.says("saved")
        eventually(lambda: not machine.ids(self.group))

    def test_closing_the_client_stops_the_functions_and_raises(self):
        self.may_return.set()
        own = machine.client()
        running = self.run_shards(self.work, 2, own)
        eventually(lambda: len(self.calls) == 2)

        own.close()

        self.assertRaises(rollcall.Closed, running.result, PATIENCE)
        self.assertEqual(len(self.stopped), 2)

    def test_a_stop_ends_the_wait_for_an_agent(self):
        with rollcall.Client(f"{new_host()}:19480") as nowhere, self.assertLogs("rollcall") as logs:
            running = self.run_shards(self.work, 2, nowhere)
            eventually(lambda: logs.output)
            self.stop.set()
            self.assertIsNone(running.result(PATIENCE))

    def test_bad_arguments_are_refused(self):
        self.other_worker(2)
        with self.assertRaisesRegex(rollcall.NotAllowed, "has 2 shards"):
            client.run_shards(self.group, self.work, 3)
        for work in (2, asyncio.sleep):
            with self.assertRaisesRegex(TypeError, "work: found .*; allowed: a plain function"):
                client.run_shards(self.group, work)

    def test_an_embedded_member_has_the_same(self):
        self.may_return.set()
        with rollcall.Agent(bind="127.0.0.1:0", is_introducer=True, begin_after=0) as agent:
            running = self.run_shards(self.work, 3, agent, address="db1:80", meta={"zone": "eu"})
            eventually(lambda: len(self.calls) == 3)
            owner, = agent.shard_map(self.group).workers
            self.stop.set()
            running.result(PATIENCE)
        self.assertEqual((owner.address, owner.meta), ("db1:80", {"zone": "eu"}))


class Tasks(unittest.IsolatedAsyncioTestCase):
    async def asyncSetUp(self):
        self.group = f"billing.{self._testMethodName}"
        self.cluster = rollcall.aio.Client(machine.http, token=machine.token)
        self.addAsyncCleanup(self.cluster.close)
        self.may_return = asyncio.Event()
        self.addCleanup(self.may_return.set)
        self.calls, self.stopped, self.saved = [], [], []

    def run_shards(self, work, count, **options):
        return asyncio.create_task(
            self.cluster.run_shards(self.group, work, count, **OPTIONS | options))

    async def work(self, shard):
        self.calls.append(shard)
        while not await shard.wait_stop(0.01 * shard.number):
            pass
        self.stopped.append(shard)
        await self.may_return.wait()
        shard.check()
        self.saved.append(shard)

    async def until(self, condition):
        return await asyncio.to_thread(eventually, condition)

    async def test_cancellations_wait_for_the_functions_to_save(self):
        running = self.run_shards(self.work, 3)
        await self.until(lambda: len(self.calls) == 3)

        for _ in range(2):
            running.cancel()
            await self.until(lambda: len(self.stopped) == 3)

        self.assertFalse((await asyncio.wait([running], timeout=0.2))[0])
        self.may_return.set()
        with self.assertRaises(asyncio.CancelledError):
            await running
        self.assertEqual((len(self.saved), machine.ids(self.group)), (3, []))

    async def test_a_shard_that_is_asked_for_moves_when_its_function_returns(self):
        stop = asyncio.Event()
        running = self.run_shards(self.work, 2, stop=stop)
        await self.until(lambda: len(self.calls) == 2)
        async with self.cluster.shards(self.group, 2, **OPTIONS) as other:
            asked, = await self.until(lambda: self.stopped)
            self.assertEqual(await other.take(0.2), [])

            self.may_return.set()

            gained, = await other.take(PATIENCE)
            self.assertEqual((gained.shard, self.saved), (asked.number, [asked]))
        stop.set()
        await running

    async def test_a_retry_waits_for_the_thread_that_a_time_limit_has_left_behind(self):
        may_end, stop = threading.Event(), asyncio.Event()
        self.addCleanup(may_end.set)

        async def work(shard):
            self.calls.append(shard)
            await asyncio.wait_for(asyncio.to_thread(may_end.wait), 0.1)
            await shard.wait_stop()

        with self.assertLogs("rollcall", "ERROR"):
            running = self.run_shards(work, 1, stop=stop)
            await self.until(lambda: self.calls)
            await asyncio.sleep(0.7)  # in which it must not be tried again
            self.assertEqual(len(self.calls), 1)

            may_end.set()
            await self.until(lambda: len(self.calls) == 2)
        stop.set()
        await running

    async def test_a_function_that_raises_is_tried_again_while_the_others_go_on(self):
        errors, stop = [asyncio.CancelledError(), KeyError("bad record")], asyncio.Event()
        self.may_return.set()

        async def work(shard):
            if shard.number == 1 and errors:
                raise errors.pop()
            await self.work(shard)

        with self.assertLogs("rollcall", "ERROR") as logs:
            running = self.run_shards(work, 2, stop=stop)
            await self.until(lambda: len(self.calls) == 2)

        self.assertRegex(logs.output[0], r"(?s)shard 1 .* again in 0.1 s\nTraceback.*bad record")
        self.assertIn("again in 0.2 s", logs.output[1])
        self.assertEqual(self.stopped, [])
        stop.set()
        await running
