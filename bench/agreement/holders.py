# SPDX-FileCopyrightText: The rollcall authors
# SPDX-License-Identifier: Apache-2.0
"""Takes many locks and renews them in batches, with the requests that the libraries send."""
import collections
import json
import threading
import time
from collections.abc import Iterable

import writers

BATCH = 256
RENEWAL_SECONDS = 2.5
ID = "worker-7c9d8f6b5d-x2x4z"


def lock_name(number: int) -> str:
    """Distinct for each number, and in no order."""
    return f"job-{number * 2654435761 % 2**32:08x}"


def batch_body(calls: Iterable[dict[str, object]]) -> str:
    return json.dumps({"calls": list(calls)}, separators=(",", ":"))


class Holder:
    def __init__(self, connection: writers.Connection, numbers: range) -> None:
        self._connection = connection
        self.wanted = numbers  # not asked for yet
        self.renewals = 0
        self.held: dict[str, int] = {}  # by the body that renews a batch, as of its last answer

    def run(self, stop: threading.Event) -> None:
        due: collections.deque[tuple[float, str]] = collections.deque()
        while not stop.is_set():
            wait = due[0][0] - time.monotonic() if due else RENEWAL_SECONDS
            if wait <= 0:
                at, body = due.popleft()
                self.held[body] = self._post(body).count(b'"leads":true')
                self.renewals += self.held[body]
                due.append((at + RENEWAL_SECONDS, body))
            elif self.wanted:
                due.append((time.monotonic() + RENEWAL_SECONDS, self._take(self.wanted[:BATCH])))
                self.wanted = self.wanted[BATCH:]
            else:
                stop.wait(wait)

    def _take(self, numbers: range) -> str:
        """Returns the body that renews those that were granted."""
        names = [lock_name(number) for number in numbers]
        answers = json.loads(self._post(batch_body(
            {"action": "join", "group": name, "id": ID, "member": {"ttl": "10s"}}
            for name in names)))["answers"]
        incarnations = [answer.get("position", {}).get("incarnation") for answer in answers]
        return batch_body({"action": "renew", "group": name, "id": ID, "incarnation": incarnation}
                          for name, incarnation in zip(names, incarnations) if incarnation)

    def _post(self, body: str) -> bytes:
        self._connection.send("POST", "/v1/leases", body)
        return self._connection.receive()
