# SPDX-FileCopyrightText: The rollcall authors
# SPDX-License-Identifier: Apache-2.0
"""A safe election with nothing but HTTP, as a model for other languages.

The numbers in the comments are those of the five rules in docs/holds.md.
"""
import collections
import http.client
import json
import os
import pathlib
import sys
import time
import uuid
from typing import Any

AGENTS = collections.deque(os.environ.get("ROLLCALL_HTTP", "127.0.0.1:7480").split(","))
LATEST_STATUSES: collections.deque[int] = collections.deque(maxlen=len(AGENTS))
TTL, RETRY, STEP = 10, 0.25, 0.5
TIMEOUT = max(min(TTL, 10) / max(4, 2 * len(AGENTS)), 0.1)
TOKEN = os.environ.get("ROLLCALL_TOKEN", "")
if TOKEN.startswith("@"):
    TOKEN = pathlib.Path(TOKEN[1:]).read_text().split()[0]


def ask(call: dict[str, Any]) -> dict[str, Any]:
    """Returns the answer. After a failure it returns none, and turns to the next agent (1)."""
    agent = http.client.HTTPConnection(AGENTS[0], timeout=TIMEOUT * 9 / 8)
    try:
        agent.request("POST", f"/v1/leases?timeout={TIMEOUT:.3f}s", json.dumps({"calls": [call]}),
                      {"Authorization": f"Bearer {TOKEN}"} if TOKEN else {})
        response = agent.getresponse()
        body = json.load(response)
        answer: dict[str, Any] = body["answers"][0] if response.status == 200 else body
        status = answer.get("status", response.status)
    except (OSError, ValueError, http.client.HTTPException) as error:
        status, answer = 503, {"error": str(error)}
    finally:
        agent.close()
    LATEST_STATUSES.append(status)
    if status == 200:
        return answer
    print(f"the call has failed at {AGENTS[0]}: {answer['error']}", file=sys.stderr)
    if sum(400 <= one < 500 for one in LATEST_STATUSES) == len(AGENTS):
        sys.exit("all agents refuse it")
    AGENTS.rotate(-1)
    return {}


def now() -> float:
    return time.clock_gettime(time.CLOCK_BOOTTIME)  # counts while the host sleeps


def this_process() -> str:
    boot = pathlib.Path("/proc/sys/kernel/random/boot_id").read_text().strip()
    start = pathlib.Path("/proc/self/stat").read_text().rpartition(")")[2].split()[19]
    return f"{boot}:{os.stat('/proc/self/ns/pid').st_ino}:{os.getpid()}:{start}"


def hold() -> None:
    """Waits for its turn, and works until the hold is over."""
    call = {"action": "hold", "group": "scheduler", "id": str(uuid.uuid4()),
            "member": {"ttl": f"{TTL}s"}, "process": this_process()}
    token, deadline = 0, 0.0
    while True:
        sent = now()
        answer = ask(call)
        has_expired = token != 0 and now() >= deadline
        if has_expired or "ended" in answer:  # no later answer revives it (3)
            break
        if answer:
            call["ticket"], deadline = answer["ticket"], sent + answer["valid_ms"] / 1000
            token = answer["grants"][0]["token"] if answer["grants"] else 0
        if token and now() < deadline:  # the clock decides, before each step (2)
            print("working with token", token, flush=True)
        time.sleep(min(STEP, answer["again_ms"] / 1000) if answer else RETRY)
    print("the lease has expired" if has_expired else answer["ended"]["message"], file=sys.stderr)
    while not ask(call | {"end": True, "lapsed": has_expired}):  # the work has stopped (5)
        time.sleep(RETRY)


if __name__ == "__main__":
    while True:
        hold()
