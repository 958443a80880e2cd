# SPDX-FileCopyrightText: The rollcall authors
# SPDX-License-Identifier: Apache-2.0
"""What the author of a client is told when the command or the driver is wrong."""
import itertools
import os
import pathlib
import shlex
import signal
import subprocess
import sys
import tempfile
import time
import unittest

HERE = pathlib.Path(__file__).resolve().parent
REFERENCE = shlex.join([sys.executable, "-B", str(HERE / "drivers/reference.py")])
CASE = "rule1/ids-are-random"


def shell(script):
    return shlex.join(["sh", "-c", script])


class Run(unittest.TestCase):
    def expect(self, words, status, said):
        done = subprocess.run([sys.executable, "-B", HERE / "run.py", *words], text=True,
                              stdout=subprocess.PIPE, stderr=subprocess.STDOUT)
        self.assertEqual(done.returncode, status, done.stdout)
        self.assertRegex(done.stdout, said)

    def test_a_wrong_command_line_runs_nothing(self):
        for words, said in (([], "name a driver"), (["no-such-driver"], "begin with a program"),
                            (["'"], "quotation"), ([REFERENCE, "--only", "rule6/*"], "--list"),
                            ([REFERENCE, "--jobs", "0"], "from 1"),
                            ([REFERENCE, "--agent", "/nowhere"], "not the program rollcall"),
                            ([REFERENCE, "--agent", "true"], "not the program rollcall")):
            self.expect(words, 2, said)

    def test_a_driver_that_exits_fails_with_its_last_words(self):
        self.expect([shell("echo no such module >&2"), "--only", CASE], 1,
                    r"(?s)has exited.*! no such module")

    def test_a_line_outside_the_protocol_is_quoted(self):
        for line in ("connecting to the agent", "answer held", "started job7 0 1"):
            self.expect([shell(f"echo {line}; sleep 60"), "--only", CASE], 1, f"said '{line}'")

    def test_a_line_that_an_exit_has_cut_short_is_not_taken_for_an_event(self):
        self.expect([shell("printf answer"), "--only", CASE], 1, "has exited")

    def test_an_interrupt_leaves_no_driver_and_no_file_behind(self):
        for number, send in ((signal.SIGINT, os.killpg), (signal.SIGTERM, os.kill)):
            directory = pathlib.Path(self.enterContext(tempfile.TemporaryDirectory()))
            pids = directory / "pids"
            suite = subprocess.Popen(
                [sys.executable, "-B", HERE / "run.py", shell(f"echo $$ >>{pids}; exec sleep 60")],
                env=os.environ | {"TMPDIR": str(directory)}, stderr=subprocess.PIPE, text=True,
                start_new_session=True)
            while not pids.exists() or len(pids.read_text().split()) < 4:
                self.assertIsNone(suite.poll())
                time.sleep(0.01)

            send(suite.pid, number)

            self.assertEqual((suite.communicate()[1], suite.returncode), ("", 130))
            self.assertEqual(list(directory.iterdir()), [pids])
            for pid in pids.read_text().split():
                self.assertRaises(ProcessLookupError, os.kill, int(pid), 0)

    def test_a_large_case_has_a_core_of_its_own(self):
        log = pathlib.Path(self.enterContext(tempfile.TemporaryDirectory())) / "log"
        driver = shell(f"echo begin >>{log}; sleep 0.5; echo end >>{log}")
        cores = os.cpu_count()
        self.expect([*[driver] * (cores + 1), "--jobs", str(2 * cores + 2),
                     "--only", "limits/all-of-4096-*", "--only", CASE], 1, "has exited")

        steps = [1 if word == "begin" else -1 for word in log.read_text().split()]
        running = list(itertools.accumulate(steps))
        small_cases = 2 * (cores + 1)
        self.assertEqual(running[small_cases - 1], 0)
        self.assertLessEqual(max(running[small_cases:]), cores)

    def test_a_run_in_which_nothing_ran_does_not_pass(self):
        self.expect([shell("echo ready; sleep 60"), "--only", CASE], 1,
                    "lacks hold\n0 passed, 0 failed, 1 not run")

    def test_cases_that_could_not_run_are_counted_and_fail_only_with_all(self):
        words = [REFERENCE, "--only", CASE, "--only", "real/random-faults"]
        for more, status in (([], 0), (["--all"], 1)):
            self.expect(words + more, status, "--agent\n1 passed, 0 failed, 1 not run")
