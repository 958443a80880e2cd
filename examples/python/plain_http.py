# SPDX-FileCopyrightText: The rollcall authors
# SPDX-License-Identifier: Apache-2.0
"""A safe election with nothing but HTTP, as a model for other languages."""
import http.client
import json
import os
import pathlib
import time
import uuid
from typing import Any

TTL, MARGIN = 10, 1
TOKEN = os.environ.get("ROLLCALL_TOKEN", "")
if TOKEN.startswith("@"):
    TOKEN = pathlib.Path(TOKEN[1:]).read_text().split()[0]


def ask(method: str, path: str, body: str | None = None) -> tuple[int, dict[str, Any]]:
    agent = http.client.HTTPConnection(os.environ.get("ROLLCALL_HTTP", "127.0.0.1:7480"), timeout=6)
    try:
        agent.request(method, path, body, {"Authorization": f"Bearer {TOKEN}"} if TOKEN else {})
        response = agent.getresponse()
        return response.status, json.load(response)
    except (OSError, http.client.HTTPException) as error:
        return 0, {"error": str(error)}


def now() -> float:
    return time.clock_gettime(time.CLOCK_BOOTTIME)  # counts while the host sleeps


def this_process() -> str:
    boot = pathlib.Path("/proc/sys/kernel/random/boot_id").read_text().strip()
    start = pathlib.Path("/proc/self/stat").read_text().rpartition(")")[2].split()[19]
    return f"{boot}:{os.stat('/proc/self/ns/pid').st_ino}:{os.getpid()}:{start}"


def hold(member: str, incarnation: int) -> None:
    token, until = 0, 0.0
    while True:
        sent = now()
        status, answer = ask(
            "POST", f"{member}/heartbeat?incarnation={incarnation}&process={this_process()}")
        if status == 404:
            return
        if status == 200 and answer["leads"]:
            token, until = token or answer["view"], sent + TTL - MARGIN
        if now() < until:
            print("working with token", token, flush=True)
        time.sleep(0.5)


while True:
    member = f"/v1/groups/scheduler/members/{uuid.uuid4()}"
    _, joined = ask("PUT", member, json.dumps({"ttl": f"{TTL}s"}))
    if "incarnation" in joined:
        hold(member, joined["incarnation"])
        ask("DELETE", f"{member}?incarnation={joined['incarnation']}")  # ends a drain early
    else:
        print("cannot join:", joined, flush=True)
        time.sleep(1)
