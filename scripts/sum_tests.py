#!/usr/bin/env python3
# SPDX-FileCopyrightText: The rollcall authors
# SPDX-License-Identifier: Apache-2.0
"""Sums the tests of a run of ctest: prints "PASSED FAILED SKIPPED".

Most tests of ctest are a GoogleTest program with many tests in it; each of those counts. A program
that ends in their midst is one failure, whatever it did not come to.
"""
import pathlib
import re
import sys

SECTION = re.compile(r"^Output:\n-+\n(.*?)^<end of output>.*?^-+\nTest (\w+)", re.M | re.S)


def number_after(words: str, output: str) -> int:
    found = re.search(rf"^\[  {words} +\] (\d+) tests?[.,]", output, re.M)
    return int(found.group(1)) if found else 0


def count(log: str) -> tuple[int, int, int]:
    passed = failed = skipped = 0
    for output, verdict in SECTION.findall(log):
        # ctest ends a skipped test with "Test Pass Reason".
        is_good = verdict in ("Passed", "Pass")
        if "[==========]" not in output:
            passed += is_good
            failed += not is_good
            continue
        passed += number_after("PASSED", output)
        skipped += number_after("SKIPPED", output)
        objections = len(re.findall(r"^\[  FAILED  \] \S+ \(\d+ ms\)", output, re.M))
        failed += objections if is_good else max(objections, 1)
    return passed, failed, skipped


if __name__ == "__main__":
    print(*count(pathlib.Path(sys.argv[1]).read_text(encoding="utf-8", errors="replace")))
