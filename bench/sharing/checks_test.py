# SPDX-FileCopyrightText: The rollcall authors
# SPDX-License-Identifier: Apache-2.0
"""The checks accept a correct history, and reject it once it is spoiled."""
import contextlib
import dataclasses
import io
import pathlib
import tempfile
import unittest

import checks
from journal import Reader, Span, Writer

FACTS = checks.Facts(shard_count=4, limit=2, last_fault_at=6, ended_at=9, workers_at_end=["b", "c"],
                     exits=[("a.log", -9, -9), ("b.log", None, None)])
CORRECT = {
    "shards": {"old": Span("a", 0, 1, 1, 3), "new": Span("b", 0, 5, 4, 10),
               "second": Span("b", 1, 2, 1, 10), "third": Span("c", 2, 2, 1, 10),
               "lapsed": Span("c", 3, 2, 1, 2), "resumed": Span("c", 3, 2, 3, 10)},
    "lock": {"old": Span("a", 0, 1, 1, 3), "new": Span("b", 0, 2, 7, 8)},
    "semaphore": {"long": Span("a", 0, 1, 1, 9), "old": Span("b", 0, 2, 2, 4),
                  "new": Span("c", 0, 3, 7, 8)},
}


def failures(facts=FACTS, **changes):
    """A change replaces or adds a span, or removes it with None."""
    spans = {kind: list(filter(None, (correct | changes.get(kind, {})).values()))
             for kind, correct in CORRECT.items()}
    with contextlib.redirect_stderr(io.StringIO()):
        return checks.failures(checks.History(facts, **spans))


class ChecksTest(unittest.TestCase):
    def test_a_correct_history_passes(self):
        self.assertEqual(failures(), [])

    def test_an_old_owner_that_goes_on_fails(self):
        self.assertEqual(failures(shards={"old": Span("a", 0, 1, 1, 4.001)}),
                         ["a_shard_never_has_two_owners", "the_token_of_a_shard_never_falls"])

    def test_one_sample_within_the_span_of_another_owner_fails(self):
        self.assertIn("a_shard_never_has_two_owners",
                      failures(shards={"brief": Span("c", 0, 3, 2.1, 2)}))

    def test_a_pause_within_a_sample_passes(self):
        self.assertEqual(failures(shards={"paused": Span("c", 0, 3, 8, 3.5)}), [])

    def test_a_falling_token_fails(self):
        self.assertEqual(failures(shards={"old": Span("a", 0, 6, 1, 3)}),
                         ["the_token_of_a_shard_never_falls"])

    def test_one_token_for_two_owners_fails(self):
        self.assertEqual(failures(shards={"old": Span("a", 0, 5, 1, 3)}),
                         ["the_token_of_a_shard_never_falls"])

    def test_a_token_that_returns_after_a_higher_one_fails(self):
        self.assertEqual(failures(shards={"between": Span("a", 3, 4, 2.2, 2.8)}),
                         ["the_token_of_a_shard_never_falls"])

    def test_two_holders_of_the_lock_fail(self):
        self.assertEqual(failures(lock={"old": Span("a", 0, 1, 1, 7.5)}),
                         ["the_lock_never_has_two_holders", "the_token_of_the_lock_never_falls"])

    def test_one_holder_too_many_fails(self):
        self.assertEqual(failures(semaphore={"extra": Span("d", 0, 4, 3, 5)}),
                         ["the_semaphore_keeps_its_limit"])

    def test_a_shard_without_a_final_owner_fails(self):
        self.assertEqual(failures(shards={"third": Span("c", 2, 2, 1, 8)}),
                         ["every_shard_is_served_in_the_end"])

    def test_a_worker_without_a_share_fails(self):
        self.assertEqual(failures(dataclasses.replace(FACTS, workers_at_end=["b", "c", "d"])),
                         ["final_shares_differ_by_at_most_one"])

    def test_a_stuck_semaphore_fails(self):
        self.assertEqual(failures(semaphore={"new": None}),
                         ["lock_and_semaphore_are_taken_after_the_faults"])

    def test_a_crash_fails(self):
        self.assertEqual(failures(dataclasses.replace(FACTS, exits=[("a.log", -6, None)])),
                         ["processes_end_only_as_told"])

    def test_checks_that_judge_nothing_fail(self):
        self.assertEqual(failures(lock={"old": None}),
                         ["the_lock_never_has_two_holders", "the_token_of_the_lock_never_falls"])


class JournalTest(unittest.TestCase):
    def setUp(self):
        self.path = pathlib.Path(self.enterContext(tempfile.TemporaryDirectory())) / "a.journal"

    def test_a_span_lasts_from_after_its_first_sample_until_before_its_last(self):
        self.path.write_text("[1, 2, [[0, 7], [1, 7]]]\n[3, 4]\n[5, 6, [[0, 7], [1, 8]]]\n"
                             "[7, 8, [[0, 7]]]\n[9, 10]\n[11, 1")
        self.assertEqual(Reader(self.path).update().spans, [
            Span("a", 0, 7, 2, 9), Span("a", 1, 7, 2, 3), Span("a", 1, 8, 6, 5)])

    def test_a_reader_follows_a_writer(self):
        writer, reader = Writer(str(self.path)), Reader(self.path)
        self.addCleanup(writer._file.close)
        for held in {3: 7}, {3: 7}, {}, {3: 7}:
            writer.sample(held.copy)
            self.assertEqual({shard: span.token for shard, span in reader.update().held.items()},
                             held)
        self.assertEqual(len(reader.spans), 2)


if __name__ == "__main__":
    unittest.main()
