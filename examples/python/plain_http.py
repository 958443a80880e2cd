# SPDX-FileCopyrightText: The rollcall authors
# SPDX-License-Identifier: Apache-2.0
"""A safe election with nothing but HTTP, as a model for other languages."""
import http.client
import json
import os
import pathlib
import sys
import time
import uuid
from typing import Any

TTL, RETRY = 10, 0.25
MARGIN, TIMEOUT = TTL / 10, min(max(TTL / 4, 0.1), 5)
TOKEN = os.environ.get("ROLLCALL_TOKEN", "")
if TOKEN.startswith("@"):
    TOKEN = pathlib.Path(TOKEN[1:]).read_text().split()[0]


def ask(method: str, path: str, body: str | None = None) -> tuple[int, dict[str, Any]]:
    """Returns the status 0 if no answer came. The agent gives up first, and says why."""
    agent = http.client.HTTPConnection(os.environ.get("ROLLCALL_HTTP", "127.0.0.1:7480"),
                                       timeout=TIMEOUT + 0.5)
    try:
        agent.request(method, f"{path}{'&' if '?' in path else '?'}timeout={TIMEOUT}s", body,
                      {"Authorization": f"Bearer {TOKEN}"} if TOKEN else {})
        response = agent.getresponse()
        status, answer = response.status, json.load(response)
    except (OSError, ValueError, http.client.HTTPException) as error:
        status, answer = 0, {"error": str(error)}
    finally:
        agent.close()
    if status not in (200, 404):
        print(f"{method} failed: {answer}", file=sys.stderr)
    return status, answer


def insist(method: str, path: str, body: str | None = None) -> tuple[int, dict[str, Any]]:
    """Repeats a request until an agent has decided it."""
    while True:
        status, answer = ask(method, path, body)
        if 0 < status < 500:
            return status, answer
        time.sleep(RETRY)


def now() -> float:
    return time.clock_gettime(time.CLOCK_BOOTTIME)  # counts while the host sleeps


def this_process() -> str:
    boot = pathlib.Path("/proc/sys/kernel/random/boot_id").read_text().strip()
    start = pathlib.Path("/proc/self/stat").read_text().rpartition(")")[2].split()[19]
    return f"{boot}:{os.stat('/proc/self/ns/pid').st_ino}:{os.getpid()}:{start}"


def hold(member: str, incarnation: int) -> None:
    """Renews the lease until it has ended, and works while it leads."""
    token, until, began = 0, 0.0, now()
    while True:
        query = f"?incarnation={incarnation}&process={this_process()}" if incarnation else ""
        sent = now()
        status, answer = ask("POST", f"{member}/heartbeat{query}")
        incarnation = incarnation or answer.get("incarnation", 0)
        if status == 404 or (not incarnation and now() > began + TTL):
            break
        if status == 200 and answer.get("leads"):
            token, until = token or answer["view"], sent + TTL - MARGIN
        if now() < until:  # read the clock before each step, because a timer fires late
            print("working with token", token, flush=True)
        time.sleep(0.5 if status == 200 else RETRY)
    # The work has stopped. Saying so ends a drain early.
    insist("DELETE", f"{member}?incarnation={incarnation}" if incarnation else member)


def main() -> None:
    terms = json.dumps({"ttl": f"{TTL}s", "meta": {"auto": "off"}})
    while True:
        member = f"/v1/groups/scheduler/members/{uuid.uuid4()}"
        status, joined = insist("PUT", member, terms)
        if status == 200:
            # A repeated join does not tell the incarnation, but the next heartbeat does.
            hold(member, joined.get("incarnation", 0))
        time.sleep(1)


if __name__ == "__main__":
    main()
