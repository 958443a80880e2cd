# SPDX-FileCopyrightText: The rollcall authors
# SPDX-License-Identifier: Apache-2.0
"""Which acquisition a thread or task gets from a Lock object that several share."""
import asyncio
import concurrent.futures
import contextlib
import gc
import queue
import sys
import threading
import unittest
import unittest.mock

import rollcall
from rig import PATIENCE, Rig, eventually

NOTHING = (None, 0, False, "check fails")


def setUpModule():
    global machine, client
    machine, = unittest.enterModuleContext(Rig()).cluster(1)
    client = machine.client()


def answers(lock):
    try:
        lock.check()
    except rollcall.LeadershipLost:
        return lock.lease, lock.token, lock.held, "check fails"
    return lock.lease, lock.token, lock.held, "check passes"


def holding(lease):
    return lease, lease.token, True, "check passes"


def lose(lease):
    path = f"/v1/groups/{lease.group.replace('/', '%2F')}/members/{lease.id}?cause=removed&now=true"
    assert machine.ask("DELETE", path)[0] == 200
    eventually(lambda: not lease.held)


class TimeLimit(Exception):
    pass


@contextlib.contextmanager
def time_limit_at(method):
    """Raises as the lock's method begins, as a signal handler can."""
    def strike(frame, event, _):
        if event == "call" and frame.f_code is method.__code__:
            raise TimeLimit

    sys.setprofile(strike)
    try:
        with contextlib.suppress(TimeLimit):
            yield
            raise AssertionError("the time limit did not strike")
    finally:
        sys.setprofile(None)


class Helper:
    """One long piece of work, whose steps the test gives it one by one."""

    def __init__(self, test):
        self.steps = queue.SimpleQueue()
        test.addCleanup(self.finish)

    def work(self):
        for step, arguments, result in iter(self.steps.get, None):
            try:
                result.set_result(step(*arguments))
            except Exception as error:
                result.set_exception(error)

    def does(self, step, *arguments):
        result = concurrent.futures.Future()
        self.steps.put((step, arguments, result))
        return result.result(PATIENCE)

    def finish(self):
        self.steps.put(None)


class Threads(unittest.TestCase):
    def setUp(self):
        self.lock = client.lock(f"ledger/{self._testMethodName}", ttl="1h")
        self.semaphore = client.lock(f"exports/{self._testMethodName}", limit=2, ttl="1h")
        self.pool = self.enterContext(concurrent.futures.ThreadPoolExecutor(1))

    def thread(self):
        helper = Helper(self)
        threading.Thread(target=helper.work).start()
        return helper

    def pool_call(self):
        helper = Helper(self)
        self.pool.submit(helper.work)
        return helper

    def in_pool(self, *call):
        return self.pool.submit(*call).result(PATIENCE)

    @contextlib.contextmanager
    def lost_turn(self):
        with self.assertRaises(rollcall.LeadershipLost), self.lock as lease:
            yield lease
            lose(lease)

    def test_a_former_holder_gets_nothing_of_its_successor(self):
        successor = self.thread()
        with self.lock:
            pass
        successor.does(self.lock.acquire)

        self.assertEqual(answers(self.lock), NOTHING)

    def test_threads_stay_with_the_block_that_started_them(self):
        with self.lock as first:
            child = self.thread()
            grandchild = child.does(self.thread)
            self.assertEqual(child.does(answers, self.lock), holding(first))

        with self.lock as second:
            self.assertEqual(child.does(answers, self.lock), NOTHING)
            self.assertEqual(grandchild.does(answers, self.lock), NOTHING)
            self.assertEqual(self.thread().does(answers, self.lock), holding(second))

    def test_a_successors_thread_works_while_the_lost_block_is_still_open(self):
        former, stranger = self.thread(), self.thread()
        lost = former.does(self.lock.__enter__)
        left_over = former.does(self.thread)
        lose(lost)

        with self.lock as lease:
            self.assertEqual(self.thread().does(answers, self.lock), holding(lease))
            self.assertEqual(left_over.does(answers, self.lock),
                             (lost, lost.token, False, "check fails"))
            self.assertEqual(self.in_pool(answers, self.lock), holding(lease))
            self.assertEqual(stranger.does(answers, self.lock), NOTHING)

    def test_a_pool_and_an_older_thread_serve_one_holder_after_another(self):
        with self.lock:
            pass
        older = self.thread()
        for _ in range(3):
            with self.assertNoLogs("rollcall"), self.assertRaises(KeyError), self.lock as lease:
                self.assertEqual(self.in_pool(answers, self.lock), holding(lease))
                self.assertEqual(older.does(answers, self.lock), holding(lease))
                raise KeyError

    def test_a_pools_calls_stay_with_the_block_that_submitted_them(self):
        for first_turn in (self.lock, self.lost_turn()):
            with first_turn:
                running = self.pool_call()
                queued = self.pool.submit(answers, self.lock)

            with self.lock as lease:
                self.assertEqual(running.does(answers, self.lock), NOTHING)
                late = running.does(self.pool.submit, answers, self.lock)
                running.finish()
                self.assertEqual([queued.result(PATIENCE), late.result(PATIENCE)], [NOTHING] * 2)
                self.assertEqual(self.in_pool(answers, self.lock), holding(lease))

    def test_a_pools_call_can_acquire_for_a_holder_that_lost(self):
        with self.lost_turn():
            left_over = self.thread()

        self.in_pool(self.lock.acquire)

        self.assertEqual(self.in_pool(answers, self.lock), holding(self.lock.lease))
        self.assertEqual(left_over.does(answers, self.lock), NOTHING)
        self.in_pool(self.lock.release)
        self.assertTrue(self.lock.acquire(blocking=False))

    def test_after_a_loss_an_older_thread_is_refused_and_told_why(self):
        older = self.thread()
        with self.lost_turn():
            pass

        with self.lock, self.assertLogs("rollcall") as logs:
            self.assertEqual(older.does(answers, self.lock), NOTHING)
            with self.assertRaisesRegex(rollcall.LeadershipLost, "cannot tell.*give it the lease"):
                older.does(self.lock.check)
        self.assertEqual(len(logs.output), 1)

    def test_a_holder_that_lost_cannot_release_for_its_successor(self):
        successor = self.thread()
        self.lock.acquire()
        watchdog = self.thread()
        lose(self.lock.lease)
        successor.does(self.lock.acquire)

        for release in (self.lock.release, lambda: watchdog.does(self.lock.release)) * 2:
            self.assertRaises(rollcall.LeadershipLost, release)
        self.assertTrue(successor.does(lambda: self.lock.held))

    def test_releases_that_cross_after_a_loss_still_free_the_lock(self):
        successor, stranger = self.thread(), self.thread()
        self.lock.acquire()
        lose(self.lock.lease)
        successor.does(self.lock.acquire)

        self.assertRaises(rollcall.LeadershipLost, stranger.does, self.lock.release)
        self.assertEqual(answers(self.lock), NOTHING)
        self.lock.release()

        self.assertTrue(self.lock.acquire(blocking=False))

    def test_threads_release_for_each_other(self):
        one, other = self.thread().does, self.in_pool
        for acquirer, releaser in ((one, other), (other, one)) * 2:
            self.assertTrue(acquirer(self.lock.acquire, False))
            releaser(self.lock.release)

    def test_a_pools_thread_that_once_held_the_lock_can_help_another_holder(self):
        self.in_pool(self.lock.acquire)
        self.in_pool(self.lock.release)

        with self.lock as lease:
            self.assertEqual(self.in_pool(answers, self.lock), holding(lease))

    def test_a_failed_try_does_not_change_whom_a_thread_works_for(self):
        with self.lock as lease:
            child = self.thread()
            self.assertFalse(child.does(self.lock.acquire, False))
            self.assertEqual(child.does(answers, self.lock), holding(lease))
        with self.lock:
            self.assertEqual(child.does(answers, self.lock), NOTHING)

    def test_a_semaphore_gives_no_token_to_a_caller_that_could_work_for_either_holder(self):
        stranger = self.thread()
        with self.semaphore as outer:
            with self.semaphore as inner:
                self.assertEqual(self.thread().does(answers, self.semaphore), holding(inner))
                with self.assertLogs("rollcall"):
                    self.assertEqual(stranger.does(answers, self.semaphore),
                                     (None, 0, True, "check passes"))
            self.assertEqual(self.thread().does(answers, self.semaphore), holding(outer))

    def assert_each_request_ends_its_own_lease(self, request):
        one, other = self.thread().does, self.thread().does
        for enters_second, leaves_first in ((one, one), (other, other), (one, other)):
            first, second = request(), request()
            leases = one(next, first), enters_second(next, second)

            leaves_first(next, first, None)

            self.assertEqual([lease.held for lease in leases], [False, True])
            one(next, second, None)
            self.assertFalse(leases[1].held)

    def test_a_block_ends_its_own_lease_on_any_thread(self):
        def request():
            with self.semaphore as lease:
                yield lease
        self.assert_each_request_ends_its_own_lease(request)

    def test_an_exit_stack_ends_its_own_lease_on_any_thread(self):
        def request():
            with contextlib.ExitStack() as stack:
                yield stack.enter_context(self.semaphore)
        self.assert_each_request_ends_its_own_lease(request)

    def test_an_exit_that_fits_two_holders_ends_neither_until_both_have_left(self):
        leases = [self.thread().does(self.semaphore.__enter__) for _ in range(2)]

        with self.assertLogs("rollcall") as logs:
            self.semaphore.__exit__(None, None, None)

        self.assertIn("cannot tell which holder", logs.output[0])
        self.assertEqual([lease.held for lease in leases], [True, True])
        self.semaphore.__exit__(None, None, None)
        self.assertEqual([lease.held for lease in leases], [False, False])

    def test_a_stray_exit_does_not_end_a_block(self):
        with self.lock as lease:
            self.assertRaises(rollcall.NotAllowed, self.lock.__exit__, None, None, None)
            self.assertTrue(lease.held)

    def test_a_signal_at_the_end_of_a_block_does_not_leak_the_lock(self):
        with time_limit_at(rollcall.Lock.__exit__), self.lock as lease:
            pass
        gc.collect()

        self.assertFalse(lease.held)
        self.assertEqual(answers(self.lock), NOTHING)
        with self.lock as later:
            self.assertEqual(answers(self.lock), holding(later))

    def test_a_new_lock_object_inherits_nothing_from_a_collected_one(self):
        client.lock("orders/41").acquire()
        lock = client.lock("orders/42")
        lease = self.thread().does(lock.__enter__)

        self.assertEqual(answers(lock), holding(lease))

    def test_turns_and_failed_tries_leave_nothing_behind(self):
        def objects_after(turns):
            for number in range(turns):
                with self.lock, client.lock(f"customers/{number}"):
                    self.assertFalse(self.lock.acquire(blocking=False))
                    self.in_pool(self.lock.check)
            gc.collect()
            return len(gc.get_objects())

        before = objects_after(5)
        self.assertLess(objects_after(60) - before, 30)


class Tasks(unittest.IsolatedAsyncioTestCase):
    async def asyncSetUp(self):
        cluster = rollcall.aio.Client(machine.http, token=machine.token)
        self.addAsyncCleanup(cluster.close)
        self.lock = cluster.lock(f"ledger/{self._testMethodName}", ttl="1h")
        self.semaphore = cluster.lock(f"exports/{self._testMethodName}", limit=2, ttl="1h")

    async def assert_work_of_a_lost_block_gets_nothing(self, start):
        helper, entered = Helper(self), asyncio.Queue()

        async def request():
            async with self.lock as lease:
                entered.put_nowait(lease)
                await start(helper.work)

        task = asyncio.create_task(request())
        first = await entered.get()
        self.assertEqual(helper.does(answers, self.lock), holding(first))
        lose(first)
        with self.assertRaises(rollcall.LeadershipLost):
            await task

        async with self.lock as second:
            self.assertEqual(helper.does(answers, self.lock), NOTHING)
            self.assertEqual(await start(lambda: answers(self.lock)), holding(second))

    async def test_to_thread_of_a_lost_block_gets_nothing_of_the_successor(self):
        await self.assert_work_of_a_lost_block_gets_nothing(asyncio.to_thread)

    async def test_run_in_executor_of_a_lost_block_gets_nothing_of_the_successor(self):
        await self.assert_work_of_a_lost_block_gets_nothing(
            lambda work: asyncio.get_running_loop().run_in_executor(None, work))

    async def answers_after(self, event):
        await event.wait()
        return answers(self.lock)

    async def test_a_task_stays_with_the_block_that_started_it(self):
        resumed = asyncio.Event()
        async with self.lock:
            left_over = asyncio.create_task(self.answers_after(resumed))

        async with self.lock as lease:
            resumed.set()
            self.assertEqual(await asyncio.gather(left_over, self.answers_after(resumed)),
                             [NOTHING, holding(lease)])

    async def test_an_older_task_that_worked_for_a_lost_holder_is_refused(self):
        first, has_asked, second = asyncio.Event(), asyncio.Event(), asyncio.Event()

        async def consumer():
            before = await self.answers_after(first)
            has_asked.set()
            return before, await self.answers_after(second)

        older = asyncio.create_task(consumer())
        with self.assertRaises(rollcall.LeadershipLost):
            async with self.lock as lost:
                first.set()
                await has_asked.wait()
                lose(lost)

        async with self.lock:
            second.set()
            self.assertEqual(await older, (holding(lost), NOTHING))

    async def test_an_acquire_in_wait_for_belongs_to_the_task_that_waits(self):
        async with self.lock as first:
            pass

        await asyncio.wait_for(asyncio.shield(self.lock.acquire()), PATIENCE)

        self.assertGreater(self.lock.token, first.token)
        await self.lock.release()

    async def test_a_block_ends_its_own_lease_whichever_began_last(self):
        async def plain():
            async with self.semaphore as lease:
                yield lease

        async def stacked():
            async with contextlib.AsyncExitStack() as stack:
                yield await stack.enter_async_context(self.semaphore)

        for request in (plain, stacked):
            first, second = request(), request()
            leases = await anext(first), await anext(second)

            await anext(first, None)

            self.assertEqual([lease.held for lease in leases], [False, True])
            await second.aclose()
            self.assertFalse(leases[1].held)

    async def test_a_signal_at_the_end_of_a_block_neither_leaks_the_lock_nor_cancels(self):
        with time_limit_at(rollcall.aio.Lock.__aexit__):
            async with self.lock as lease:
                pass
        gc.collect()

        self.assertFalse(lease.held)
        async with self.lock as later:
            self.assertEqual(answers(self.lock), holding(later))

    async def test_a_mock_of_acquire_can_be_awaited(self):
        mock = unittest.mock.create_autospec(rollcall.aio.Lock, instance=True)
        await mock.acquire()
        mock.acquire.assert_awaited_once()
