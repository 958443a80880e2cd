# SPDX-FileCopyrightText: The rollcall authors
# SPDX-License-Identifier: Apache-2.0
"""What the cluster tells. The attributes are the fields of the HTTP API."""

from typing import Any, Self

from ._arguments import wrong_type
from ._library import Result, lib


class Record:
    def __init__(self, fields: dict[str, Any]) -> None:
        self.__dict__ = fields

    def __eq__(self, other: object) -> bool:
        return isinstance(other, type(self)) and vars(self) == vars(other)

    def __repr__(self) -> str:
        fields = ", ".join(f"{name}={value!r}" for name, value in vars(self).items())
        return f"{type(self).__name__}({fields})"


class Member(Record):
    name: str
    id: str
    address: str
    state: str  # "alive", "suspect", "failed" or "left"
    incarnation: int
    since: str
    tags: dict[str, str]
    rtt_ms: float | None
    version: str


class UserEvent(Record):
    name: str
    payload: str
    replayed: bool


class Event(Record):
    index: int
    time: str
    type: str  # "member-join", "member-failed", "user-event", ...
    member: Member
    by: str = ""
    message: str = ""
    user: UserEvent | None = None
    leader: str | None = None
    view: dict[str, Any] | None = None
    settings: dict[str, Any] | None = None
    services: list[dict[str, Any]] | None = None


def events_in(result: Result) -> list[Event]:
    events = result.consume()["events"]
    for fields in events:
        fields["member"] = Member(fields["member"])
        if "user" in fields:
            fields["user"] = UserEvent(fields["user"])
    return [Event(fields) for fields in events]


def _place_of_owner(result: Result, key: str | bytes) -> int:
    data = key.encode() if isinstance(key, str) else key
    if not isinstance(data, bytes):
        wrong_type("key", key, "str or bytes")
    return int(lib.rollcall_owner_of(result, data, len(data)))


class Instance(Record):
    """One place where a service runs."""

    id: str
    service: str
    address: str
    port: int
    tags: list[str]
    meta: dict[str, str]
    health: str  # "passing" or "warning"
    member: str
    weight: int


class Instances(list[Instance]):
    def __init__(self, result: Result) -> None:
        super().__init__(Instance(fields) for fields in result.json()["instances"])
        self._result, self._found = result, tuple(self)

    def owner_of(self, key: str | bytes) -> Instance | None:
        """Among the instances as they were found. This is no lock."""
        place = _place_of_owner(self._result, key)
        return None if place < 0 else self._found[place]


class GroupMember(Record):
    id: str
    address: str
    meta: dict[str, str]
    since: int
    ttl: str | None
    responsible: str


class Group(Record):
    """One agreed view of a group. The first member leads."""

    __slots__ = ("_result", "_found")
    _result: Result
    _found: tuple[GroupMember, ...]
    group: str
    view: int
    leader: str
    term: int
    index: int
    cause: str
    count: int
    members: list[GroupMember]

    @classmethod
    def _of(cls, result: Result) -> Self:
        fields = result.json()
        fields["members"] = [GroupMember(member) for member in fields["members"]]
        group = cls(fields)
        group._result, group._found = result, tuple(group.members)
        return group

    def owner_of(self, key: str | bytes) -> GroupMember | None:
        """Among the members of this view. This is no lock."""
        place = _place_of_owner(self._result, key)
        return None if place < 0 else self._found[place]


class GroupChange(Record):
    group: str
    id: str
    view: int
    changed: bool
    leads: bool
    incarnation: int = 0
