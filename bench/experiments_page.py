#!/usr/bin/env python3
# SPDX-FileCopyrightText: The rollcall authors
# SPDX-License-Identifier: Apache-2.0
"""Writes the measured tables of docs/experiments.md.

experiments_page.py PAGE.md RESULT.json…   each result is the output of `rollcall simulate
                                           --experiment ID --json`. It replaces the text between the
                                           two marks of its experiment. Text outside the marks
                                           stays. The page has the main figures and every miss; the
                                           report has all.
"""
import json
import math
import pathlib
import re
import sys
from typing import Any

# The main figures of each experiment: patterns for the start of "configuration: metric".
MAIN = {
    "e1": r"(swim, random targets|rollcall): first probe, (mean|p99)",
    "e2": r"(swim, push every 200 ms|rollcall), loss 0 %: last member knows",
    "e3": r"(swim, k 3|rollcall), loss 20 %: (live members found|lives declared)",
    "e4": r"(LHA-Probe|Lifeguard|rollcall, .*): anywhere, share",
    "e5": r"(memberlist|rollcall.*): everybody knows, median",
    "e6": r"rollcall: until everybody lists everybody, median",
    "e8": r"rollcall, 80 % of input lost: (faulty|healthy) members removed",
    "e10": r"rollcall, (steady|10 % a day come and go): bytes sent",
    "e11": r"(gossip|pingack): (sent by a member|everybody knows, p99)",
    "e12": r".*, 30 % dropped: (failed though they ran|everybody knows, median)",
}

# A measured figure, and the whole result of an experiment, as the program prints them.
Row = dict[str, Any]
Result = dict[str, Any]


def number(value: float) -> str:
    """As the program itself writes figures (figure_text in src/lab/experiments/findings.cpp)."""
    if value == 0:
        return "0"
    size = abs(value)
    if value == round(value) and size < 1e7:
        return f"{value:.0f}"
    if 999.5 <= size < 1e7:
        return f"{value:.0f}"
    return f"{value:.3g}"


def anchor(row: Row) -> str:
    if "figure" not in row:
        return "–"
    value = number(row["figure"])
    rule = row["rule"]
    if rule == "about":
        return f"{value} ± {number(math.floor(100 * row['tolerance'] + 0.5))} %"
    return {"at most": f"≤ {value}", "at least": f"≥ {value}"}.get(rule, f"({value})")


def measured(row: Row) -> str:
    return number(row["value"]) + ("" if row.get("met", True) else " (**missed**)")


def line(sizes: list[Row]) -> str:
    """One figure, with a value for each size of the cluster."""
    first = sizes[0]
    expected = [anchor(row) for row in sizes]
    cells = [f"{first['configuration']}: {first['metric']} ({first['unit']})",
             ", ".join(str(row["members"]) for row in sizes),
             ", ".join(map(measured, sizes)),
             expected[0] if len(set(expected)) == 1 else ", ".join(expected)]
    return f"| {' | '.join(cells)} |"


def table(result: Result) -> list[str]:
    verdicts = [row["met"] for row in result["figures"] if "met" in row]
    shown: dict[str, list[Row]] = {}
    for row in result["figures"]:
        name = f"{row['configuration']}: {row['metric']}"
        if re.match(MAIN[result["experiment"]], name) or not row.get("met", True):
            shown.setdefault(name, []).append(row)
    return [f"`{result['command']}`: {sum(verdicts)} of {len(verdicts)} expected values met.", "",
            "| what | members | measured | expected |", "|---|---|---|---|",
            *map(line, shown.values())]


def write(page_path: str, result: Result) -> None:
    name = result["experiment"]
    begin = f"<!-- {name}: written by bench/experiments -->"
    end = f"<!-- end of {name} -->"
    page = pathlib.Path(page_path)
    text = page.read_text()
    before, found_begin, rest = text.partition(begin)
    _, found_end, after = rest.partition(end)
    if not found_begin or not found_end:
        sys.exit(f"{page_path}: the marks '{begin}' and '{end}' are missing")
    page.write_text("\n".join([before + begin, "", *table(result), "", end]) + after)


if __name__ == "__main__":
    if len(sys.argv) < 3:
        sys.exit(__doc__)
    for path in sys.argv[2:]:
        write(sys.argv[1], json.loads(pathlib.Path(path).read_text()))
