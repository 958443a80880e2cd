# SPDX-FileCopyrightText: The rollcall authors
# SPDX-License-Identifier: Apache-2.0
"""holder.py HTTP HISTORY HOST: competes for locks, and records when it believes it holds one."""
import os
import pathlib
import random
import sys
import threading
import time
import traceback
import uuid

import rollcall
from history import Held, History

TTL_SECONDS = 4
SAMPLE_SECONDS = 0.1
# One lock changes hands often. The other is held long enough to expire under its holder.
HOLD_SECONDS_MAX = {"short-job": 1, "long-job": 4 * TTL_SECONDS}


def hold_once(client: rollcall.Client, group: str, holder: str, history: History) -> None:
    with client.lead(group, holder, ttl=TTL_SECONDS) as lease:
        end = time.monotonic() + random.uniform(0, HOLD_SECONDS_MAX[group])
        # The clock is read first, so that a pause cannot move a sample past the lease's end.
        while (now := time.monotonic()) < end and lease.held:
            history.add(Held(holder, now, group, lease.token))
            lease.wait_lost(SAMPLE_SECONDS)


def compete(client: rollcall.Client, group: str, host: str, history: History) -> None:
    while True:
        try:
            hold_once(client, group, f"{host}-{uuid.uuid4().hex[:12]}", history)
        except (rollcall.LeadershipLost, rollcall.Unreachable):
            time.sleep(SAMPLE_SECONDS)
        except Exception:
            traceback.print_exc()
            os._exit(1)


def main(http: str, path: str, host: str) -> None:
    client, history = rollcall.Client(http), History(pathlib.Path(path))
    for group in HOLD_SECONDS_MAX:
        threading.Thread(target=compete, args=(client, group, host, history)).start()
    threading.Event().wait()


if __name__ == "__main__":
    main(*sys.argv[1:])
