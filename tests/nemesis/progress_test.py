# SPDX-FileCopyrightText: The rollcall authors
# SPDX-License-Identifier: Apache-2.0
"""The checks of a lasting fault accept a correct history, and object to each broken promise."""
import contextlib
import dataclasses
import io
import pathlib
import tempfile
import unittest

import checks
import progress
import verdict
from history import Control, Exit, Held, History, LastingFault, Lost, PythonView, Started, Write
from workload import JOB, LOCK, post_of, shard_name, term_name

SHARD = shard_name(7)
# The host db1 breaks at 100 s. The programs db2 and remote are healthy.
FAULT = LastingFault("raft/power/leader", start=100, end=120, stop=136, programs=["db2", "remote"],
                     agents=["db2"], write_seconds_max=8, idle_seconds_max=15, routers=[],
                     work=[JOB, LOCK, SHARD, post_of("db1"), post_of("db2"), post_of("remote")])


def term(program, work, token, first, last):
    return [Held(term_name(program, token), time, work, token) for time in range(first, last + 1)]


def correct():
    events = [FAULT, Control(100, "the fault has begun", True), Exit("db2-agent", 141, -9, -9)]
    for work in (JOB, LOCK, SHARD):
        events += term("db1", work, 1, 90, 100) + term("remote", work, 2, 111, 117)
        events += term("db2", work, 3, 118, 140)
    events += term("db1", post_of("db1"), 1, 90, 100) + term("remote", post_of("db1"), 2, 111, 140)
    events.append(Lost("db1", 109, JOB))
    for program in FAULT.programs:
        events += term(program, post_of(program), 1, 90, 140)
    for time in range(90, 140):
        events.append(Write("db2", time - 0.1, time, "db2", str(time), view=time))
        events += [PythonView(program, time + 0.1, time, {}) for program in FAULT.programs]
    return events


def without(kind, first, last, **fields):
    """The correct history, but for the events from `first` to `last` that have these fields."""
    def matches(event):
        return (isinstance(event, kind)
                and first <= (event.end if kind is Write else event.time) <= last
                and all(getattr(event, name) == value for name, value in fields.items()))

    return [event for event in correct() if not matches(event)]


class ProgressTest(unittest.TestCase):
    def setUp(self):
        self.path = pathlib.Path(self.enterContext(tempfile.TemporaryDirectory())) / "history"
        self.printed = self.enterContext(contextlib.redirect_stdout(io.StringIO()))

    def history(self, events):
        self.path.write_text("")
        history = History(self.path)
        for event in events:
            history.add(event)
        return history

    def assert_passes(self, events):
        self.assertTrue(verdict.passes(self.history(events), progress.ALL), self.printed.getvalue())

    def assert_objects(self, check, events):
        history = self.history(events)
        self.assertIn(False, [holds for holds, _ in check(history)])
        self.assertFalse(verdict.passes(history, progress.ALL))

    def test_a_correct_history_passes(self):
        self.assert_passes(correct())

    def test_work_may_rest_for_the_ttl_and_five_seconds_but_no_longer(self):
        for work in (JOB, LOCK, SHARD, post_of("db1")):
            with self.subTest(work):
                self.assert_passes(without(Held, 101, 114, group=work))
                self.assert_objects(progress.work_goes_on, without(Held, 101, 115, group=work))

    def test_work_that_stops_just_before_the_end_is_judged(self):
        self.assert_objects(progress.work_goes_on, without(Held, 120, 140, group=SHARD))

    def test_work_that_nobody_ever_did_is_judged(self):
        self.assert_objects(progress.work_goes_on, without(Held, 0, 140, group=LOCK))

    def test_work_after_the_repair_does_not_count(self):
        events = without(Held, 120, 125, group=JOB)
        self.assert_passes(events)
        events[0] = dataclasses.replace(FAULT, stop=125)
        self.assert_objects(progress.work_goes_on, events)

    def test_a_cell_goes_on_while_a_wait_is_open(self):
        history = self.history(without(Held, 120, 125, group=JOB))
        self.assertFalse(progress.is_decided(history, dataclasses.replace(FAULT, stop=125)))
        self.assertTrue(progress.is_decided(history, dataclasses.replace(FAULT, stop=126)))

    def test_a_healthy_program_must_not_lose_a_lease(self):
        self.assert_objects(progress.healthy_holders_keep_their_leases,
                            [*correct(), Lost("remote", 112, SHARD)])

    def test_a_loss_counts_even_if_the_library_does_not_report_it(self):
        post = post_of("db2")
        for successor in ("db2", "remote"):
            with self.subTest(successor):
                self.assert_objects(
                    progress.healthy_holders_keep_their_leases,
                    without(Held, 110, 140, group=post) + term(successor, post, 2, 110, 140))

    def test_a_healthy_program_must_get_its_turn(self):
        for work in (JOB, LOCK, SHARD):
            with self.subTest(work):
                events = without(Held, 101, 117, group=work) + term("db2", work, 3, 111, 117)
                self.assert_objects(progress.healthy_programs_get_their_turns, events)

    def test_a_watch_may_be_five_seconds_behind_but_no_more(self):
        check = progress.watches_show_each_change
        self.assert_passes(without(PythonView, 105, 109, host="remote"))
        self.assert_objects(check, without(PythonView, 105, 110, host="remote"))
        self.assert_objects(check, without(PythonView, 120, 140, host="remote"))

    def test_a_new_program_waits_for_its_own_group_from_its_start(self):
        events = without(Held, 0, 120, group=post_of("remote"))
        self.assert_passes([*events, Started("remote", 106)])
        self.assert_objects(progress.work_goes_on, [*events, Started("remote", 105)])

    def test_the_watch_of_a_new_program_counts_from_its_start(self):
        events = without(PythonView, 0, 110, host="remote")
        self.assert_passes([*events, Started("remote", 106)])
        self.assert_objects(progress.watches_show_each_change,
                            [*events, Started("remote", 105)])

    def test_writes_must_succeed_again_in_time(self):
        self.assert_passes(without(Write, 101, 107))
        failed = [Write("db2", 103, 105, "db2", "late", view=None)]
        self.assert_objects(progress.writes_go_on, without(Write, 101, 108) + failed)

    def test_two_programs_must_not_work_on_one_shard(self):
        self.assert_objects(checks.leases_never_overlap,
                            correct() + term("db1", SHARD, 1, 112, 112))

    def test_a_fault_without_effect_fails_the_cell(self):
        self.assert_objects(progress.the_fault_is_in_effect,
                            [*correct(), Control(136, "the fault has lasted", False)])

    def test_no_check_passes_an_empty_history(self):
        self.assertFalse(verdict.passes(self.history([]), progress.ALL))
        self.assertEqual(self.printed.getvalue().count("judged nothing"), len(progress.ALL))
