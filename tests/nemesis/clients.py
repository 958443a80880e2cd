# SPDX-FileCopyrightText: The rollcall authors
# SPDX-License-Identifier: Apache-2.0
"""The clients of one agent. They outlive its restarts, and record all that it answers."""
import contextlib
import itertools
import json
import random
import time
from typing import Any, Literal

import rollcall
from agent_process import CONNECTION_ERRORS
from history import REGISTERS, LogId, PythonView, Read, View, Write
from host import NOT_SENT, Host
from loops import Loops
from rig import PATIENCE

KEYS = "abcd"
# After these errors, the manual promises that nothing changed.
REFUSALS = ("no-quorum", "overloaded")


def values_of(members: list[dict[str, Any]]) -> dict[str, str]:
    return {member["id"]: member["meta"].get("value", "") for member in members}


def write(host: Host, key: str, value: str, timeout_seconds: int = 2) -> int | None:
    """Returns the view, if the write is acknowledged."""
    start = time.monotonic()
    path = f"/v1/groups/{REGISTERS}/members/{key}?timeout={timeout_seconds}s"
    status, answer = host.ask("PUT", path, {"meta": {"value": value}})
    event = Write(host.name, start, time.monotonic(), key, value, answer.get("view"),
                  is_refused=status == 503 and answer["error"]["code"] in REFUSALS)
    if status != NOT_SENT:
        host.history.add(event)
    return event.view


def create_registers(host: Host) -> int:
    """Returns their first view. Its number comes from the clock, so no watch can ask for it."""
    view = write(host, KEYS[0], "first", timeout_seconds=30)
    assert view is not None, f"{host} did not take the first write"
    _, group = host.ask("GET", f"/v1/groups/{REGISTERS}")
    written = values_of(group["members"])
    host.history.add(View(host.name, time.monotonic(), REGISTERS, group["view"], group["index"],
                          list(written), written))
    return view


class Clients:
    def __init__(self, host: Host, first_view: int) -> None:
        self.host, self._history = host, host.history
        # The last view of each watch.
        self.http_views = {REGISTERS: first_view, "cluster": 0}
        self.python_view = 0
        self._values = itertools.count()
        self.requests, self.watches = Loops(self._history), Loops(self._history)
        self.requests.start(self.write, mean_pause_seconds=0.3)
        self.requests.start(lambda: self.read("linearizable"), mean_pause_seconds=0.5)
        self.requests.start(lambda: self.read("local"), mean_pause_seconds=0.25)
        self.requests.start(self._record_log_id, mean_pause_seconds=2)
        self.watches.start(lambda: self._watch_over_http(REGISTERS), mean_pause_seconds=0.1)
        self.watches.start(lambda: self._watch_over_http("cluster"), mean_pause_seconds=0.3)
        # This watch is never opened again, because the library itself must resume it.
        self._library = rollcall.Client(f"unix:{host.socket}", timeout=PATIENCE)
        self._python_watch = self._library.watch_group(REGISTERS)
        self.watches.start(self._watch_in_python, mean_pause_seconds=0)

    def write(self) -> int | None:
        return write(self.host, random.choice(KEYS), f"{self.host}-{next(self._values)}")

    def read(self, consistency: Literal["local", "linearizable"]) -> int | None:
        """Returns the view, if there is an answer. "No such group" is the answer for view 0."""
        start = time.monotonic()
        status, answer = self.host.ask("GET", f"/v1/groups/{REGISTERS}?consistency={consistency}")
        if status not in (200, 404):
            return None
        read = Read(self.host.name, start, time.monotonic(), consistency, answer.get("view", 0),
                    values_of(answer.get("members", [])))
        self._history.add(read)
        return read.view

    def _record_log_id(self) -> None:
        agreement = self.host.agreement()
        if log := agreement.get("log"):
            self._history.add(LogId(self.host.name, time.monotonic(), log, agreement.get("fork")))

    def _watch_over_http(self, group: str) -> None:
        path = f"/v1/groups/{group}/watch?since={self.http_views[group]}"
        with contextlib.suppress(*CONNECTION_ERRORS), self.host.api().open("GET", path) as stream:
            event: dict[str, str] = {}
            for line in stream:
                if line != b"\n":
                    name, _, text = line.decode().partition(":")
                    event[name] = text.strip()
                elif (kind := event.pop("event", None)) in ("view", "reset"):
                    self._record_view(json.loads(event["data"]), is_reset=kind == "reset")

    def _record_view(self, view: dict[str, Any], is_reset: bool) -> None:
        written = values_of(view["members"] if is_reset else view["joined"] + view["updated"])
        members = list(written) if is_reset else view["members"]
        self._history.add(View(self.host.name, time.monotonic(), view["group"], view["view"],
                               view["index"], members, written, is_reset))
        self.http_views[view["group"]] = view["view"]

    def _watch_in_python(self) -> None:
        for group in self._python_watch.take(timeout=0.5):
            values = {member.id: member.meta["value"] for member in group.members}
            self._history.add(PythonView(self.host.name, time.monotonic(), group.view, values))
            self.python_view = group.view
