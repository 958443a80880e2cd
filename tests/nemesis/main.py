# SPDX-FileCopyrightText: The rollcall authors
# SPDX-License-Identifier: Apache-2.0
"""Runs five encrypted agents under random faults and power cuts, and checks what clients saw.

With --lasting, it breaks one thing for good, and checks that the programs' work goes on. Each cell
of that table is named ENGINE/FAULT/ROLE.

It needs root. A failed run keeps its history and the logs.
"""
import argparse
import os
import pathlib
import random
import shutil
import signal
import sys
import tempfile

import checks
import freezer
import isolated
import progress
import verdict
from history import History, LastingFault

ROOT = pathlib.Path(__file__).resolve().parents[2]


def parse_arguments() -> argparse.Namespace:
    parser = argparse.ArgumentParser(prog="scripts/nemesis", description=__doc__)
    parser.add_argument("--seed", type=int, default=random.randrange(1_000_000),
                        help="fixes the settings and faults, but not the timing (default: random)")
    parser.add_argument("--seconds", type=float,
                        help="for how long new rounds of faults begin (default: 60), or a lasting "
                             "fault is judged (default: 20)")
    parser.add_argument("--lasting", nargs="*", metavar="PATTERN",
                        help="run the cells that match, such as 'raft/*-disk/*' (default: all)")
    parser.add_argument("--jobs", type=int, default=1,
                        help="how many cells run at once (default: 1)")
    # The table starts this program again for each cell, and names the folder for its results.
    parser.add_argument("--cell-results", type=pathlib.Path, help=argparse.SUPPRESS)
    parser.add_argument("--program", type=pathlib.Path, default=ROOT / "build/dev/rollcall",
                        help="the agents' rollcall (default: build/dev/rollcall)")
    parser.add_argument("--library", type=pathlib.Path,
                        help="the clients' librollcall.so.1 (default: beside the program)")
    parser.add_argument("--check", type=pathlib.Path, metavar="HISTORY",
                        help="only check a saved history again")
    arguments = parser.parse_args()
    arguments.program = arguments.program.absolute()
    library = arguments.library or arguments.program.with_name("librollcall.so.1")
    arguments.library = library.absolute()
    for file in [arguments.check] if arguments.check else [arguments.program, arguments.library]:
        if not file.is_file():
            parser.error(f"there is no file {file}")
    if arguments.jobs < 1:
        parser.error("--jobs must be at least 1")
    if arguments.seconds is None:
        arguments.seconds = 60 if arguments.lasting is None else 20
    return arguments


def choose_build(arguments: argparse.Namespace) -> None:
    """The modules that start agents read these variables when they are imported."""
    for name in [name for name in os.environ if name.startswith("ROLLCALL_")]:
        del os.environ[name]
    os.environ.update(PROGRAM_UNDER_TEST=str(arguments.program),
                      ROLLCALL_LIBRARY=str(arguments.library))


def run_table(arguments: argparse.Namespace) -> int:
    choose_build(arguments)
    import table

    return table.run(arguments)


def run_cell(place: pathlib.Path, arguments: argparse.Namespace) -> None:
    choose_build(arguments)
    from cell import Cell

    history = History(arguments.cell_results / "history")
    Cell(place, arguments.lasting[0], history).run(arguments.seconds)


def run_and_check(place: pathlib.Path, arguments: argparse.Namespace) -> None:
    choose_build(arguments)
    from trial import Trial

    results = pathlib.Path(tempfile.mkdtemp(prefix="rollcall-nemesis-"))
    print(f"the history and the logs are in {results}")
    history = History(results / "history")
    Trial(place, arguments.seed, history).run(arguments.seconds)
    if not verdict.passes(history):
        sys.exit(f"check again: scripts/nemesis --check {history.path}\n"
                 f"run again:   scripts/nemesis --seed {arguments.seed} "
                 f"--seconds {arguments.seconds:g} --program {arguments.program} "
                 f"--library {arguments.library}")
    shutil.rmtree(results)


def main() -> int:
    arguments = parse_arguments()
    if arguments.check:
        history = History(arguments.check)
        is_cell = any(history.of(LastingFault))
        return 0 if verdict.passes(history, progress.ALL if is_cell else checks.ALL) else 1
    for ending in (signal.SIGINT, signal.SIGTERM):
        signal.signal(ending, lambda number, _: sys.exit(128 + number))
    if arguments.lasting is not None and not arguments.cell_results:
        return run_table(arguments)
    if isolated.INSIDE not in os.environ:
        freezer.start()
    work = run_cell if arguments.cell_results else run_and_check
    return isolated.run(lambda place: work(place, arguments))


if __name__ == "__main__":
    sys.exit(main())
