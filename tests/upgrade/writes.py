# SPDX-FileCopyrightText: The rollcall authors
# SPDX-License-Identifier: Apache-2.0
"""Clients that write through every member all the time, and a history that must stay readable."""
import collections
import itertools
import json
import threading
from collections.abc import Sequence

from agents import Agent
from fleet import REQUEST_ERRORS, TIMEOUT_SECONDS, read_group, wait_until

GROUP = "upgrade"
AGED_GROUP = "/v1/groups/aged"
# More than a member keeps in memory, and enough for a snapshot.
AGED_VIEWS = 2500
WRITE_INTERVAL_SECONDS = 0.1
# After each stop and each start, every running member must acknowledge this many writes.
WRITES_PER_STEP = 10


class Writer(threading.Thread):
    """Adds one client after the other to a group, through one member."""

    def __init__(self, member: Agent) -> None:
        super().__init__(daemon=True)
        self.member = member
        self.acknowledged: dict[str, int] = {}  # the view in which each client joined
        self.unacknowledged = 0
        self._stopping = threading.Event()

    def run(self) -> None:
        for number in itertools.count():
            if self._stopping.wait(WRITE_INTERVAL_SECONDS):
                return
            client = f"{self.member.name}-{number}"
            try:
                answer = self.member.request("PUT", f"/v1/groups/{GROUP}/members/{client}")
                self.acknowledged[client] = answer["view"]
            except REQUEST_ERRORS:
                self.unacknowledged += 1

    def stop(self) -> None:
        self._stopping.set()
        if self.is_alive():
            self.join()


class Writes:
    def __init__(self, members: Sequence[Agent], problems: list[str]) -> None:
        self._members, self._problems = members, problems
        self._writers = [Writer(member) for member in members]

    def age(self) -> None:
        for number in range(AGED_VIEWS):
            self._members[0].request("PUT", f"{AGED_GROUP}/members/worker",
                                     {"meta": {"build": str(number)}})

    def start(self) -> None:
        for writer in self._writers:
            writer.start()
        self.await_more(self._members)

    def await_more(self, through: Sequence[Agent]) -> None:
        goals = {writer: len(writer.acknowledged) + WRITES_PER_STEP
                 for writer in self._writers if writer.member in through}
        for writer, goal in goals.items():
            wait_until(f"{writer.member.name} to acknowledge writes",
                       lambda: len(writer.acknowledged) >= goal)

    def stop(self) -> None:
        for writer in self._writers:
            writer.stop()

    def check_history(self, member: Agent) -> None:
        with member.open("GET", f"{AGED_GROUP}/watch?since=1", timeout=TIMEOUT_SECONDS) as stream:
            views = (json.loads(line[5:])["view"] for line in stream if line.startswith(b"data:"))
            if any(next(views, None) != view for view in range(2, AGED_VIEWS + 1)):
                self._problems.append(f"a watch cannot resume from view 1 at {member.name}")

    def check_stored(self, member: Agent) -> None:
        stored = read_group(member, GROUP)
        lost = [client for client, joined in self._acknowledged().items()
                if stored.get(client, {}).get("since") != joined]
        if lost:
            self._problems.append(f"{member.name} has lost {len(lost)} of the acknowledged "
                                  f"writes, such as {lost[0]}")

    def summary(self) -> str:
        unacknowledged = sum(writer.unacknowledged for writer in self._writers)
        return (f"all {len(self._acknowledged())} acknowledged writes on every member "
                f"({unacknowledged} were not acknowledged)")

    def _acknowledged(self) -> dict[str, int]:
        return dict(collections.ChainMap(*(writer.acknowledged for writer in self._writers)))
