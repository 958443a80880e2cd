# SPDX-FileCopyrightText: The rollcall authors
# SPDX-License-Identifier: Apache-2.0
"""Runs five encrypted agents under random faults and power cuts, and checks what clients saw.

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

import freezer
import isolated
import verdict
from history import History

ROOT = pathlib.Path(__file__).resolve().parents[2]


def parse_arguments() -> argparse.Namespace:
    parser = argparse.ArgumentParser(prog="scripts/nemesis", description=__doc__)
    parser.add_argument("--seed", type=int, default=random.randrange(1_000_000),
                        help="fixes the settings and faults, but not the timing (default: random)")
    parser.add_argument("--seconds", type=float, default=60,
                        help="for how long new rounds of faults begin (default: 60)")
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
    return arguments


def run_and_check(place: pathlib.Path, arguments: argparse.Namespace) -> None:
    for name in [name for name in os.environ if name.startswith("ROLLCALL_")]:
        del os.environ[name]
    os.environ.update(PROGRAM_UNDER_TEST=str(arguments.program),
                      ROLLCALL_LIBRARY=str(arguments.library))
    from trial import Trial  # The import reads those two variables.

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
        return 0 if verdict.passes(History(arguments.check)) else 1
    for ending in (signal.SIGINT, signal.SIGTERM):
        signal.signal(ending, lambda number, _: sys.exit(128 + number))
    if isolated.INSIDE not in os.environ:
        freezer.start()
    return isolated.run(lambda place: run_and_check(place, arguments))


if __name__ == "__main__":
    sys.exit(main())
