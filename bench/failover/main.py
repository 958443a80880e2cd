# SPDX-FileCopyrightText: The rollcall authors
# SPDX-License-Identifier: Apache-2.0
"""The figures of bench/failover/run."""
import argparse
import os
import pathlib
from collections.abc import Callable

FIGURES = ["handover", "power", "overlap", "python", "locks", "containers"]


def measure(name: str, is_quick: bool) -> None:
    # These load ROLLCALL_LIBRARY, so they must wait for --build.
    import containers
    import handover
    import interpreter
    import locks
    import overlap

    figures: dict[str, Callable[[], None]] = {
        "handover": handover.after_kill, "power": handover.after_power_loss,
        "overlap": overlap.measure, "python": interpreter.measure,
        "locks": lambda: locks.measure(is_quick),
        "containers": lambda: containers.measure(is_quick)}
    figures[name]()


parser = argparse.ArgumentParser(prog="bench/failover/run")
parser.add_argument("--build", type=pathlib.Path, metavar="DIRECTORY",
                    help="where rollcall and librollcall.so.1 are (default: build/release)")
parser.add_argument("--quick", action="store_true", help="a short trial of locks or containers")
parser.add_argument("figures", nargs="+", choices=FIGURES)
options = parser.parse_args()
if options.build:
    os.environ["ROLLCALL_LIBRARY"] = str(options.build / "librollcall.so.1")
library = os.environ["ROLLCALL_LIBRARY"] = os.path.abspath(os.environ["ROLLCALL_LIBRARY"])
if not os.path.exists(library):
    parser.error(f"{library} is not there; build it, or name another directory with --build")
for figure in options.figures:
    measure(figure, options.quick)
