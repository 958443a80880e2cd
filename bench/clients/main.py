# SPDX-FileCopyrightText: The rollcall authors
# SPDX-License-Identifier: Apache-2.0
"""The figures of bench/clients/run."""
import argparse
import re
import subprocess
import sys

import free_locks
import held_locks
import kills
from programs import DRIVERS
from results import emit
from rig import PROGRAM, ROOT


def random_faults(is_quick: bool) -> None:
    """The suite fails if two holders overlap, a token falls, or any work does not resume."""
    suite = ROOT / "clients/conformance"
    # Only the dev build has drivers for C and C++.
    drivers = [f"{sys.executable} -B {suite}/drivers/python_package.py", *DRIVERS.values(),
               ROOT / "build/dev/rollcall_cpp_driver", ROOT / "build/dev/rollcall_c_driver"]
    done = subprocess.run(
        [sys.executable, "-B", suite / "run.py", "--agent", PROGRAM, "--only", "real/random-faults",
         "--faults", "30" if is_quick else "1000", *map(str, drivers)],
        capture_output=True, text=True, check=False)
    counts = re.search(r"(\d+) faults of seed \d+, (\d+) grants .*, (\d+) of them", done.stdout)
    assert done.returncode == 0 and counts, done.stdout + done.stderr
    for figure, count in zip(("faults", "fault-grants", "fault-grants-watched"), counts.groups()):
        emit(f"client-{figure}", "rollcall", "", [int(count)])


FIGURES = {"kills": kills.measure, "free-locks": free_locks.measure,
           "held-locks": held_locks.measure, "faults": random_faults}

parser = argparse.ArgumentParser(prog="bench/clients/run")
parser.add_argument("--quick", action="store_true", help="a short trial")
parser.add_argument("figures", nargs="+", choices=FIGURES)
options = parser.parse_args()
for name in options.figures:
    FIGURES[name](options.quick)
