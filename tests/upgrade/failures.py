# SPDX-FileCopyrightText: The rollcall authors
# SPDX-License-Identifier: Apache-2.0
"""Reads the members' events, in which no member may be declared failed."""
import time

from agents import Agent
from fleet import Fleet


class Failures:
    def __init__(self, fleet: Fleet, problems: list[str]) -> None:
        self._fleet, self._problems = fleet, problems
        self._read_until: dict[int, int] = {}  # the last index, by the agent's process id
        self._killed: Agent | None = None

    def excuse(self, killed: Agent) -> None:
        """This member is killed on purpose, and its events go with it."""
        self._killed = killed

    def check(self) -> None:
        for observer in self._fleet.members:
            self._read(observer, self._problems)

    def check_restart(self, member: Agent) -> None:
        """Since the last check, the others have seen the member leave and join."""
        for observer in self._fleet.others(member):
            events = self._read(observer, self._problems)
            if observer is self._killed:
                continue
            self._problems += [f"{observer.name} has no event {kind} of {member.name}"
                               for kind in ("member-leave", "member-join")
                               if (kind, member.name) not in events]

    def check_crash(self, victim: Agent, seconds: float) -> None:
        """The very check that has found no failure so far must report this one in time."""
        self._killed = None
        others = self._fleet.others(victim)
        expected = {f"{one.name} declared {victim.name} failed" for one in others}
        reported: list[str] = []
        deadline = time.monotonic() + seconds
        while time.monotonic() < deadline and not expected.issubset(reported):
            time.sleep(0.1)
            for observer in others:
                self._read(observer, reported)
        self._problems += sorted(set(reported) - expected)
        self._problems += [f"not reported after a crash: {text}"
                           for text in expected.difference(reported)]

    def _read(self, observer: Agent, problems: list[str]) -> set[tuple[str, str]]:
        """Its new events about members, as type and name. Each failure in them is a problem."""
        last = self._read_until.get(observer.process.pid, 0)
        if last == 0:
            # A process's indexes start from the clock, so only the agent knows its first one.
            oldest = observer.request("GET", "/v1/events?since=0&follow=false")
            if not oldest["gap"]:
                last = oldest["events"][0]["index"] - 1
        found = set()
        for event in observer.kept_events(last):
            if event["index"] != last + 1:
                problems.append(f"{observer.name} has dropped events before {event['index']}")
            last = event["index"]
            if event["type"].startswith("member-"):
                found.add((event["type"], event["member"]["name"]))
        self._read_until[observer.process.pid] = last
        excused = self._killed.name if self._killed else ""
        problems += [f"{observer.name} declared {name} failed"
                     for kind, name in found if kind == "member-failed" and name != excused]
        return found
