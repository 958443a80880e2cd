# SPDX-FileCopyrightText: The rollcall authors
# SPDX-License-Identifier: Apache-2.0
"""How worker.py, holder.py and partitioner.py start: PROGRAM JOURNAL OPTIONS, the last as JSON."""
import json
import os
import signal
import sys
from collections.abc import Callable

from journal import Writer


def run(work: Callable[..., None]) -> None:
    """Calls work(journal, **options). SIGTERM raises SystemExit in it."""
    options = json.loads(sys.argv[2])
    if gid := options.pop("gid", None):  # The firewall recognises the process by it.
        os.setgid(gid)
    signal.signal(signal.SIGTERM, lambda *_: sys.exit(0))
    print("started", flush=True)
    work(Writer(sys.argv[1]), **options)
