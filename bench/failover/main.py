# SPDX-FileCopyrightText: The rollcall authors
# SPDX-License-Identifier: Apache-2.0
"""The figures of bench/failover/run."""
import sys

import handover
import interpreter
import overlap

FIGURES = {"handover": handover.after_kill, "power": handover.after_power_loss,
           "overlap": overlap.measure, "python": interpreter.measure}

if not sys.argv[1:] or not set(sys.argv[1:]) <= set(FIGURES):
    sys.exit(f"usage: bench/failover/run {' | '.join(FIGURES)}")
for name in sys.argv[1:]:
    FIGURES[name]()
