# SPDX-FileCopyrightText: The rollcall authors
# SPDX-License-Identifier: Apache-2.0
"""Long leases that the old release granted. Their tokens, drains and ages must stay as they are."""
import time
from collections.abc import Sequence

import holders
import processes
from agents import Agent, Json
from fleet import read_group, wait_until

SHARDS = {"ttl": "1h", "shards": 64, "balance_after": "0s"}
SEMAPHORE = {"ttl": "1h", "limit": 2}
LOCK = {"ttl": "1h", "meta": {"auto": "off"}}
EXPORTS = "exports%2Feu:1"
# Group, id and terms, in the order of the joins.
JOINS: list[tuple[str, str, Json]] = [
    ("billing", "worker", SHARDS),
    ("invoices", "drained", SHARDS | {"shards": 1, "hand_over_time": "1h"}),
    *((EXPORTS, name, SEMAPHORE) for name in ("a", "b", "waiter")),
    *(("report", name, LOCK) for name in ("first", "successor", "waiter")),
    *(("backup", name, LOCK) for name in ("drained", "waiter"))]
GROUPS = {"scheduler", *(group for group, _, _ in [*JOINS, *holders.WORK])}
# `responsible` is left out, because it changes with the members.
ENTRY_FIELDS = ("since", "ttl", "meta", "agent", "joined_at", "held_since", "draining")
# The leader stores the time of a hand-over once the turn has lasted for a second.
AGE_STORED_SECONDS = 2


def path_of(group: str, name: str) -> str:
    return f"/v1/groups/{group}/members/{name}"


def hold(member: Agent, call: Json) -> Json:
    """Repeats the call until it is decided, and keeps the answer's ticket in it."""
    answer: Json = {}

    def is_decided() -> bool:
        nonlocal answer
        answer, = member.request("POST", "/v1/leases", {"calls": [call]})["answers"]
        return bool(answer.get("status", 200) < 500)

    wait_until(f"{member.name} to answer a hold", is_decided)
    call["ticket"] = answer.get("ticket")
    return answer


class Turns:
    def __init__(self, members: Sequence[Agent], problems: list[str]) -> None:
        self._members, self._problems = members, problems
        self._incarnations: dict[str, int] = {}
        self._leader: Json = {"action": "hold", "group": "scheduler", "id": "a7f3",
                              "member": {"ttl": "1h"}}
        self._before: dict[str, Json] = {}

    def take(self) -> None:
        member = self._members[0]
        for group, name, terms in JOINS:
            path = path_of(group, name)
            self._incarnations[path] = member.request("PUT", path, terms)["incarnation"]
        hold(member, self._leader)
        for group, name in (("billing", "worker"), ("invoices", "drained")):
            wait_until(f"all shards of {group} to have an owner", lambda: all(
                one["owner"] == name
                for one in member.request("GET", f"/v1/groups/{group}/shards")["shards"]))
        # The successor's turn begins later than its join, so its age is a fact of its own.
        self._release(member, path_of("report", "first"))
        wait_until("the successor to have an age",
                   lambda: "held_since" in read_group(member, "report")["successor"])
        for group in ("backup", "invoices"):
            member.request("POST", f"{path_of(group, 'drained')}/drain")
            wait_until(f"{group} to show its drain",
                       lambda: "draining" in read_group(member, group)["drained"])
        worker = path_of("invoices", "drained")
        wait_until("the drained worker to be asked for its shard",
                   lambda: bool(self._renew(member, worker)["shards"][0]["asked"]))

    def record(self) -> None:
        """Each member has its own time for a hand-over until the leader has stored one."""
        time.sleep(AGE_STORED_SECONDS)
        self._before = self._state(self._members[0])
        for member in self._members:
            self.check(member)

    def check(self, member: Agent) -> None:
        now = self._state(member)
        self._problems += [f"{what} is {now.get(what)} at {member.name}, not {before}"
                           for what, before in self._before.items() if now.get(what) != before]

    def check_holds(self, member: Agent) -> None:
        """The leader moves to each member as that is upgraded, and a waiter comes and goes."""
        waiter = self._leader | {"id": f"waiter-at-{member.name}", "ticket": None}
        answers = [hold(member, self._leader).get("grants"), hold(member, waiter).get("grants"),
                   hold(member, waiter | {"end": True}).get("ended", {}).get("reason"),
                   member.request("GET", "/v1/groups/scheduler")["count"]]
        if answers != [[{"shard": 0, "token": 1}], [], "left", 1]:
            self._problems.append(f"holds get {answers} at {member.name}")

    def check_handover(self, member: Agent) -> None:
        """The old release's drain ends with its lease, and the new release's drains work."""
        member.request("POST", f"{path_of('report', 'successor')}/drain")
        for group, name in (("backup", "drained"), ("report", "successor")):
            if self._renew(member, path_of(group, name))["renewed"]:
                self._problems.append(f"{name} in {group} is renewed after its drain")
            self._release(member, path_of(group, name))
            wait_until(f"the waiter in {group} to have its turn and an age",
                       lambda: "held_since" in read_group(member, group)["waiter"])
            member.request("PUT", path_of(group, name), LOCK)
        member.request("PUT", path_of("billing", "newcomer"), SHARDS)
        member.request("PUT", path_of("ann%40example.com", "newcomer"), LOCK)

    def _release(self, member: Agent, path: str) -> None:
        member.request("DELETE", f"{path}?incarnation={self._incarnations.pop(path)}")

    def _renew(self, member: Agent, path: str) -> Json:
        """All fields are None if the renewal is refused, as that of a drained holder is."""
        answer: Json = {}
        try:
            answer = member.request("POST",
                                    f"{path}/heartbeat?incarnation={self._incarnations[path]}")
        except processes.GaveUp as error:
            if ": 404 " not in str(error):
                raise
        return {field: answer.get(field) for field in ("renewed", "view", "leads", "shards")}

    def _state(self, member: Agent) -> dict[str, Json]:
        entries = {f"the entry of {name} in {group}": {key: entry.get(key) for key in ENTRY_FIELDS}
                   for group in GROUPS for name, entry in read_group(member, group).items()}
        return entries | {f"the renewal of {path}": self._renew(member, path)
                          for path in self._incarnations}
