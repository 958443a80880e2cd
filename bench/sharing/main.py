# SPDX-FileCopyrightText: The rollcall authors
# SPDX-License-Identifier: Apache-2.0
"""The parts of bench/sharing/run. Figures go to standard output, as lines for bench/report.py."""
import argparse
import concurrent.futures
import os
import pathlib
import random
import signal
import sys

import checks

DEFAULT_PARTS = ["kill", "replace", "rest"]
PARTS = [*DEFAULT_PARTS, "trial"]


def parse_arguments() -> argparse.Namespace:
    parser = argparse.ArgumentParser(prog="bench/sharing/run")
    parser.add_argument("--build", type=pathlib.Path, metavar="DIRECTORY",
                        help="where rollcall and librollcall.so.1 are (default: build/release)")
    parser.add_argument("--quick", action="store_true",
                        help="few kills, a short rest, and only the tuned peer")
    parser.add_argument("--no-peer", action="store_true", help="leave kazoo and ZooKeeper out")
    parser.add_argument("--faults", type=int, default=1000, metavar="N",
                        help="how many faults the trial brings (default: 1000)")
    parser.add_argument("--seed", type=int, default=random.randrange(1_000_000), metavar="S",
                        help="fixes the kinds and lengths of the faults (default: random)")
    parser.add_argument("--check", type=pathlib.Path, metavar="DIRECTORY",
                        help="only check what a failed trial has kept")
    parser.add_argument("parts", nargs="*", default=DEFAULT_PARTS, metavar="PART",
                        help=f"{', '.join(PARTS)} (default: {' '.join(DEFAULT_PARTS)})")
    options = parser.parse_intermixed_args()
    if unknown := [part for part in options.parts if part not in PARTS]:
        parser.error(f"no part is called {unknown[0]}; allowed: {', '.join(PARTS)}")
    if options.faults < 1:
        parser.error(f"--faults: found {options.faults}; allowed: 1 or more")
    if options.build:
        os.environ["ROLLCALL_LIBRARY"] = str(options.build / "librollcall.so.1")
    library = os.environ["ROLLCALL_LIBRARY"] = os.path.abspath(os.environ["ROLLCALL_LIBRARY"])
    if options.check and not (options.check / "facts.json").exists():
        parser.error(f"--check: {options.check} has no facts.json, so no trial has ended there")
    if not options.check and not os.path.exists(library):
        parser.error(f"{library} is not there; build it, or name another directory with --build")
    return options


def measure(options: argparse.Namespace) -> None:
    # These load ROLLCALL_LIBRARY, so they must wait for --build.
    import kill
    import peer
    import replace
    import rest
    import trial

    parts = options.parts
    if "kill" in parts:
        kill.measure(5 if options.quick else 50)
    if "replace" in parts:
        replace.measure()
    # The cluster at rest is counted, not timed, so it can share the minute in which kazoo starts.
    with concurrent.futures.ThreadPoolExecutor(1) as pool:
        seconds = 12 if options.quick else 60
        resting = pool.submit(rest.measure, seconds) if "rest" in parts else None
        if {"kill", "replace"} & set(parts) and not options.no_peer:
            peer.measure(parts, options.quick)
        if resting:
            resting.result()
    if "trial" in parts:
        trial.measure(options.faults, options.seed)


if __name__ == "__main__":
    arguments = parse_arguments()
    if arguments.check:
        sys.exit(bool(checks.failures(checks.load(arguments.check))))
    signal.signal(signal.SIGTERM, lambda number, _: sys.exit(128 + number))
    measure(arguments)
