# SPDX-FileCopyrightText: The rollcall authors
# SPDX-License-Identifier: Apache-2.0
"""The judge of the cases with real agents, on histories that no planted breach can produce."""
import unittest

import overlaps
from driver import Driver, Job, Work

TOKEN = 1_900_000_000_000_000


def job(kind="lock", count=1, features=("hold",)):
    driver = Driver("driver 1", print, print)
    driver.features = set(features)
    return Job(driver, kind, "job1", "orders/42", count, 10, lingers=False)


def work(token, started, held_until, of=None, shard=0):
    return Work(of or job(), shard, TOKEN + token, started, held_until=held_until)


def kinds(*works):
    return {breach.partition(":")[0] for breach in overlaps.breaches(works)}


class Overlaps(unittest.TestCase):
    def test_one_holder_after_another_is_fine(self):
        self.assertEqual(kinds(work(1, 0, 5), work(2, 5, 9), work(7, 9.5, 12)), set())

    def test_a_check_that_passes_after_the_successor_has_started_is_an_overlap(self):
        self.assertEqual(kinds(work(1, 0, 5.001), work(2, 5, 9)), {"overlap", "falling token"})

    def test_a_later_holder_with_a_lower_token_is_found(self):
        self.assertEqual(kinds(work(4, 0, 5), work(3, 6, 9)), {"falling token"})

    def test_a_start_that_a_pause_has_delayed_is_fine_if_its_checks_fail(self):
        self.assertEqual(kinds(work(4, 0, 9), work(3, 6, float("-inf"))), set())

    def test_a_semaphore_admits_its_limit_in_any_order_of_tokens(self):
        holders = [work(token, start, 9, job(count=2)) for token, start in ((3, 0), (2, 1), (4, 2))]

        self.assertEqual(kinds(*holders[:2]), set())
        self.assertEqual(kinds(*holders), {"overlap"})

    def test_each_shard_has_one_owner(self):
        first, second = job("shards", 64), job("shards", 64)

        self.assertEqual(kinds(work(1, 0, 9, first), work(1, 1, 9, second, shard=1)), set())
        self.assertIn("overlap", kinds(work(1, 0, 9, first), work(2, 1, 9, second)))

    def test_only_the_same_job_of_a_library_may_resume_a_token(self):
        library, thin = job(features=()), job()

        self.assertEqual(kinds(work(1, 0, 5, library), work(1, 6, 9, library)), set())
        for first, second in ((thin, thin), (library, job(features=()))):
            self.assertEqual(kinds(work(1, 0, 5, first), work(1, 6, 9, second)),
                             {"token used twice"})
