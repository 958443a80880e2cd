# SPDX-FileCopyrightText: The rollcall authors
# SPDX-License-Identifier: Apache-2.0
"""Each check accepts a correct history, and rejects it once it is spoiled."""
import contextlib
import dataclasses
import io
import pathlib
import tempfile
import unittest

import checks
import verdict
from history import (REGISTERS, Error, Exit, Healing, Held, History, LogId, Lookup, PowerCut,
                     PythonView, Read, View, Write)

CORRECT = {
    "first write": Write("db1", 1, 2, "a", "one", view=1),
    "timed-out write": Write("db2", 3, 4, "a", "late", view=None),
    "refused write": Write("db1", 3, 4, "a", "never", view=None, is_refused=True),
    "second write": Write("db1", 5, 7, "a", "two", view=2),
    "concurrent read": Read("db2", 6, 8, "linearizable", 1, {"a": "one"}),
    "stale local read": Read("db2", 9, 10, "local", 1, {"a": "one"}),
    "read": Read("db1", 11, 12, "linearizable", 3, {"a": "late"}),
    "local read": Read("db1", 13, 14, "local", 3, {"a": "late"}),
    "last read": Read("db2", 15, 16, "linearizable", 3, {"a": "late"}),
    "view 1": View("db1", 2, REGISTERS, 1, 11, ["a"], {"a": "one"}),
    "view 2": View("db1", 7, REGISTERS, 2, 12, ["a"], {"a": "two"}),
    "view 3": View("db1", 9, REGISTERS, 3, 13, ["a"], {"a": "late"}),
    "view 1 elsewhere": View("db2", 2, REGISTERS, 1, 11, ["a"], {"a": "one"}),
    "reset": View("db2", 15, REGISTERS, 3, 13, ["a"], {"a": "late"}, is_reset=True),
    "Python view": PythonView("db1", 2, 1, {"a": "one"}),
    "next Python view": PythonView("db1", 9, 3, {"a": "late"}),
    "lease begins": Held("db1-x", 1, "job", token=4),
    "lease of another group": Held("db2-y", 2, "other-job", token=1),
    "lease ends": Held("db1-x", 3, "job", token=4),
    "next lease": Held("db2-z", 4, "job", token=6),
    "log": LogId("db1", 1, "1acd"),
    "log elsewhere": LogId("db2", 1, "1acd"),
    "lookup": Lookup("db1", registered={"db1": 2, "db2": 1}, found={"db1": 2, "db2": 2}),
    "exit": Exit("db1-agent", 12, code=0, expected=0),
    "power cut": PowerCut("db1", lost_unsynced_data=True),
    "healing": Healing(16, problem=None),
}

# For each check: an event, and the changes of its fields that the check must object to.
SPOILED = {
    checks.writes_are_linearizable: [
        ("timed-out write", dict(start=13, end=14)),
        ("first write", dict(start=7.5, end=8)),
        ("view 3", dict(written={"a": "never"})),
        ("view 3", dict(written={"a": "two"})),
        ("view 3", dict(written={"a": "invented"})),
        ("view 3", dict(written={}))],
    checks.reads_are_linearizable: [
        ("concurrent read", dict(start=7.5)),
        ("last read", dict(view=2, values={"a": "two"}))],
    checks.reads_return_what_was_written: [
        ("read", dict(values={"a": "two"})),
        ("local read", dict(view=4)),
        ("Python view", dict(values={}))],
    checks.acknowledged_writes_are_kept: [
        ("refused write", dict(view=2, is_refused=False)),
        ("last read", dict(view=1, values={"a": "one"}))],
    checks.local_reads_never_go_back: [
        ("local read", dict(view=2, values={"a": "two"})),
        ("stale local read", dict(view=0, values={}))],
    checks.views_are_the_same_everywhere: [
        ("view 1 elsewhere", dict(members=["b"])),
        ("view 1 elsewhere", dict(index=12)),
        ("view 1 elsewhere", dict(written={"a": "two"}))],
    checks.http_watches_never_go_back: [
        ("view 3", dict(view=2)), ("view 3", dict(view=4)), ("reset", dict(view=0))],
    checks.python_watches_never_go_back: [("next Python view", dict(view=0, values={}))],
    checks.tokens_are_unique_and_rise: [
        ("next lease", dict(token=4)), ("next lease", dict(token=1))],
    checks.leases_never_overlap: [("lease ends", dict(time=4.01))],
    checks.there_is_one_raft_log: [
        ("log elsewhere", dict(log="77e0")), ("log", dict(fork="two leaders in term 3"))],
    checks.registered_services_are_kept: [
        ("lookup", dict(found={"db1": 2})), ("lookup", dict(found={"db1": 1, "db2": 1}))],
    checks.nothing_crashes: [("exit", dict(code=-6)), ("exit", dict(expected=None))],
    checks.the_cluster_heals: [("healing", dict(problem="db2 is not ready"))],
}


class ChecksTest(unittest.TestCase):
    def setUp(self):
        self.path = pathlib.Path(self.enterContext(tempfile.TemporaryDirectory())) / "history"
        self.printed = self.enterContext(contextlib.redirect_stdout(io.StringIO()))

    def history(self, changed):
        self.path.write_text("")
        history = History(self.path)
        for event in (CORRECT | changed).values():
            history.add(event)
        return history

    def test_a_correct_history_passes(self):
        self.assertTrue(verdict.passes(self.history({})), self.printed.getvalue())

    def test_each_check_rejects_its_spoiled_histories(self):
        for check in set(checks.ALL) - {checks.power_cuts_lose_unsynced_data}:
            for name, fields in SPOILED[check]:
                with self.subTest(check=check.__name__, event=name, fields=fields):
                    history = self.history({name: dataclasses.replace(CORRECT[name], **fields)})
                    self.assertIn(False, [holds for holds, _ in check(history)])
                    self.assertFalse(verdict.passes(history))

    def test_a_run_fails_if_no_power_cut_lost_anything(self):
        history = self.history({"power cut": PowerCut("db1", lost_unsynced_data=False)})
        self.assertFalse(verdict.passes(history))
        self.assertIn("judged nothing", self.printed.getvalue())

    def test_an_exception_in_a_client_fails_the_run(self):
        self.assertFalse(verdict.passes(self.history({"error": Error("KeyError: 'view'")})))

    def test_no_check_passes_an_empty_history(self):
        self.path.write_text("")
        self.assertFalse(verdict.passes(History(self.path)))
        self.assertEqual(self.printed.getvalue().count("judged nothing"), len(checks.ALL))


def load_tests(loader, tests, _):
    """So that this program tests the checks of both modes."""
    tests.addTests(loader.loadTestsFromName("progress_test"))
    return tests


if __name__ == "__main__":
    unittest.main()
