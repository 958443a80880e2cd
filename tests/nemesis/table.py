# SPDX-FileCopyrightText: The rollcall authors
# SPDX-License-Identifier: Apache-2.0
"""Runs the cells of the table of lasting faults, judges their histories, and prints the results."""
import argparse
import concurrent.futures
import contextlib
import fnmatch
import io
import math
import pathlib
import shlex
import shutil
import subprocess
import sys
import tempfile

import cell
import engines
import freezer
import progress
import verdict
from history import Error, History, LastingFault

COLUMNS: dict[str, progress.Waits] = {
    "idle": progress.idle_times, "watch": progress.watch_delays, "write": progress.write_breaks}
# A cell's own waits end sooner, so only a process that hangs runs into this.
OVERTIME_SECONDS_MAX = 300
SECONDS_MIN = max(engines.Raft.idle_seconds_max, engines.Etcd.idle_seconds_max)
# The freezer thaws a disk by itself, which must not happen before the cell's last probe.
SECONDS_MAX = freezer.FROZEN_SECONDS_MAX - SECONDS_MIN - 15


def choose(arguments: argparse.Namespace) -> list[str]:
    chosen: set[str] = set()
    for pattern in arguments.lasting or ["*"]:
        if not (matches := fnmatch.filter(cell.NAMES, pattern)):
            sys.exit(f"no cell matches '{pattern}'; the cells are:\n  " + "\n  ".join(cell.NAMES))
        chosen.update(matches)
    if not SECONDS_MIN <= arguments.seconds <= SECONDS_MAX:
        sys.exit(f"--seconds must be from {SECONDS_MIN} to {SECONDS_MAX} for cells")
    return [name for name in cell.NAMES if name in chosen]


def options(arguments: argparse.Namespace) -> list[str]:
    return ["--seconds", f"{arguments.seconds:g}", "--program", str(arguments.program),
            "--library", str(arguments.library)]


def run_cell(name: str, results: pathlib.Path, arguments: argparse.Namespace) -> History:
    results.mkdir()
    history = History(results / "history")
    history.path.touch()
    # The bounds are real time, so other work on this machine must not delay the cell.
    command = ["nice", "-n", "-10", "setpriv", "--pdeathsig", "TERM", "timeout", "--foreground",
               str(arguments.seconds + OVERTIME_SECONDS_MAX), sys.executable, sys.argv[0],
               "--lasting", name, "--cell-results", str(results), *options(arguments)]
    log = results / "cell.log"
    with log.open("w") as out:
        code = subprocess.call(command, stdin=subprocess.DEVNULL, stdout=out, stderr=out)
    if code != 0:
        history.add(Error(f"the cell ended with {code}:\n{log.read_text()}"))
    return history


def longest(history: History, waits: progress.Waits) -> str:
    """A wait that never ended is shown with the time for which it was watched."""
    for fault in history.of(LastingFault):
        watched = fault.stop - fault.start
        found = [(min(wait.end, watched) - wait.start, wait.end) for wait in waits(history, fault)]
        if found:
            seconds, end = max(found)
            return f"{'>' * math.isinf(end)}{seconds:.1f}"
    return "-"


def row(name: str, figures: list[str], result: str) -> str:
    return f"{name:28}{''.join(f'{figure:>7}' for figure in figures)}  {result}"


def judge(name: str, history: History) -> str | None:
    """Prints the cell's row. Returns what the checks found if it has failed."""
    with contextlib.redirect_stdout(io.StringIO()) as report:
        passes = verdict.passes(history, progress.ALL)
    figures = [longest(history, waits) for waits in COLUMNS.values()]
    print(row(name, figures, "ok" if passes else "FAILED"))
    if passes:
        shutil.rmtree(history.path.parent)
        return None
    return f"\n{name}: the history and the logs are in {history.path.parent}\n{report.getvalue()}"


def run(arguments: argparse.Namespace) -> int:
    names = choose(arguments)
    results = pathlib.Path(tempfile.mkdtemp(prefix="rollcall-nemesis-"))
    print("the longest times in seconds without work, with a watch behind, and without a write:")
    print(row("cell", list(COLUMNS), "result"))
    pool = concurrent.futures.ThreadPoolExecutor(arguments.jobs)
    try:
        histories = pool.map(
            lambda name: run_cell(name, results / name.replace("/", "-"), arguments), names)
        failed = {name: report for name, history in zip(names, histories)
                  if (report := judge(name, history))}
    finally:
        pool.shutdown(cancel_futures=True)
    print(*failed.values(), sep="", end="")
    print(f"{len(names) - len(failed)} of {len(names)} cells hold")
    if failed:
        print("run again: scripts/nemesis --lasting", shlex.join([*failed, *options(arguments)]))
        return 1
    results.rmdir()
    return 0
