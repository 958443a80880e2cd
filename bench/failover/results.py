# SPDX-FileCopyrightText: The rollcall authors
# SPDX-License-Identifier: Apache-2.0
"""The JSON lines that bench/report.py reads."""
import json
import pathlib
import statistics
import sys
from collections.abc import Sequence


def emit(figure: str, subject: str, unit: str, samples: Sequence[float], **more: float) -> float:
    """The value of a figure is the median of its samples."""
    median = statistics.median(samples)
    command = [str(pathlib.Path(sys.argv[0]).with_name("run")), *sys.argv[1:]]
    print(json.dumps({"figure": figure, "subject": subject, "unit": unit, "value": median, **more,
                      "samples": [round(one, 4) for one in samples],
                      "command": " ".join(command)}), flush=True)
    return median
