# SPDX-FileCopyrightText: The rollcall authors
# SPDX-License-Identifier: Apache-2.0
"""A worker that records which shards it owns."""
import random
import time
from typing import Any

import rollcall
import subject
from journal import Writer


def work(journal: Writer, sample_seconds: float = 1, save_seconds_max: float = 0,
         **terms: Any) -> None:
    with rollcall.Client() as client, client.shards(**terms) as worker:
        try:
            journal.sample(worker.held)
            while True:
                asked = [event for event in worker.take(sample_seconds) if event.type == "asked"]
                journal.sample(worker.held)
                if asked and save_seconds_max:
                    time.sleep(random.uniform(0, save_seconds_max))
                    journal.sample(worker.held)
                for event in asked:
                    worker.release(event.shard, event.token)
                if asked:
                    journal.sample(worker.held)
        finally:
            journal.sample(worker.held)


if __name__ == "__main__":
    subject.run(work)
