# SPDX-FileCopyrightText: The rollcall authors
# SPDX-License-Identifier: Apache-2.0
"""Takes a lock or semaphore again and again, and records when it holds it."""
import contextlib
import random
import time
from typing import Any

import rollcall
import subject
from journal import Writer


def work(journal: Writer, hold_seconds: list[float], sample_seconds: float = 1,
         **terms: Any) -> None:
    with rollcall.Client() as client:
        lock = client.lock(**terms)
        while True:
            with contextlib.suppress(rollcall.LeadershipLost), lock as lease:
                end = time.monotonic() + random.choice(hold_seconds)
                while (journal.sample(lambda: {0: lease.token} if lease.held else {})
                       and time.monotonic() < end):
                    time.sleep(sample_seconds)
            journal.sample(dict)


if __name__ == "__main__":
    subject.run(work)
