# SPDX-FileCopyrightText: The rollcall authors
# SPDX-License-Identifier: Apache-2.0
"""Runs the tests of the Python package that need no other package, with the installed rollcall."""
import contextlib
import os
import pathlib
import sys
import unittest
from collections.abc import Iterator
from typing import Any

MODULES = ["children_test", "client_test", "founding_test", "locks_test", "package_test",
           "run_shards_test", "shared_lock_test"]


def enter(manager: Any, add_cleanup: Any) -> Any:
    stack = contextlib.ExitStack()
    add_cleanup(stack.close)
    return stack.enter_context(manager)


@contextlib.contextmanager
def chdir(directory: pathlib.Path) -> Iterator[None]:
    before = os.getcwd()
    os.chdir(directory)
    try:
        yield
    finally:
        os.chdir(before)


if sys.version_info < (3, 11):  # the tests use these
    contextlib.chdir = chdir
    unittest.enterModuleContext = lambda manager: enter(manager, unittest.addModuleCleanup)
    unittest.TestCase.enterContext = lambda test, manager: enter(manager, test.addCleanup)
    unittest.TestCase.enterClassContext = classmethod(
        lambda suite, manager: enter(manager, suite.addClassCleanup))
TESTS = pathlib.Path(__file__).resolve().parents[1]
sys.path[:0] = [str(TESTS / "library"), str(TESTS / "support")]
unittest.main(module=None, argv=[sys.argv[0], *(sys.argv[1:] or MODULES)])
