# SPDX-FileCopyrightText: The rollcall authors
# SPDX-License-Identifier: Apache-2.0
"""Runs all checks on a history, and prints what they found."""
from collections.abc import Callable, Sequence

import checks
from history import History

OBJECTIONS_SHOWN_MAX = 3
Check = Callable[[History], checks.Judgements]


def passes(history: History, all_checks: Sequence[Check] = checks.ALL) -> bool:
    """A check that judged nothing fails too, because it could not have objected."""
    failed = 0
    print("  judged objected")
    for check in all_checks:
        judged = objected = 0
        remarks = []
        for holds, evidence in check(history):
            judged += 1
            objected += not holds
            if not holds and objected <= OBJECTIONS_SHOWN_MAX:
                remarks.append(evidence)
        if not judged:
            remarks.append("this check judged nothing")
        print(f"{judged:8} {objected:8}  {check.__name__.replace('_', ' ')}")
        for remark in remarks:
            print("    FAILED:", remark)
        failed += bool(remarks)
    print(f"{failed} of {len(all_checks)} checks failed" if failed else "all checks hold")
    return not failed
