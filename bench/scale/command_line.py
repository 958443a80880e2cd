# SPDX-FileCopyrightText: The rollcall authors
# SPDX-License-Identifier: Apache-2.0
"""The command line of the scripts that measure clusters of agents."""
import argparse
import json
import pathlib
import statistics
import sys
from collections.abc import Callable, Mapping, Sequence
from typing import Any

import processes

ROOT = pathlib.Path(__file__).resolve().parents[2]

Figure = Callable[[argparse.Namespace], None]


def emit(figure: str, subject: str, unit: str, value: float, arguments: argparse.Namespace,
         **more: Any) -> None:
    """One JSON line, with the command that measures it again."""
    script = pathlib.Path(sys.argv[0]).resolve().relative_to(ROOT)
    options = [word for word in sys.argv[1:] if word not in arguments.figures]
    command = " ".join([str(script), *options, arguments.invoked])
    print(json.dumps({"figure": figure, "subject": subject, "members": arguments.members,
                      "unit": unit, "value": round(value, 6), "command": command, **more}),
          flush=True)


def emit_samples(figure: str, samples: Sequence[float], arguments: argparse.Namespace,
                 unit: str = "s") -> None:
    emit(figure, "rollcall", unit, statistics.median(samples), arguments,
         samples=[round(sample, 4) for sample in samples])


def run(description: str | None, figures: Mapping[str, Figure], **defaults: object) -> None:
    """Measures the figures named on the command line, and ends at the first that gives up."""
    parser = argparse.ArgumentParser(description=description,
                                     formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("--binary", default=ROOT / "build/release/rollcall", type=pathlib.Path)
    parser.add_argument("--members", default=100, type=int)
    parser.add_argument("--repetitions", default=5, type=int)
    parser.add_argument("--seconds", default=300.0, type=float, help="where a figure has a length")
    parser.add_argument("--size", type=int, help="where a figure has a SIZE")
    parser.set_defaults(**defaults)
    parser.add_argument("figures", nargs="+", choices=figures, metavar="FIGURE")
    arguments = parser.parse_args()
    arguments.binary = arguments.binary.resolve()
    if not arguments.binary.exists():
        sys.exit(f"{arguments.binary} is not there; build it with the preset 'release'")
    for figure in arguments.figures:
        arguments.invoked = figure
        try:
            figures[figure](arguments)
        except processes.GaveUp as reason:
            sys.exit(f"{figure}: {reason}")
