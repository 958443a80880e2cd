# SPDX-FileCopyrightText: The rollcall authors
# SPDX-License-Identifier: Apache-2.0
"""What the cluster tells. The attributes are the fields of the HTTP API."""

import dataclasses
import functools
from dataclasses import field
from typing import TYPE_CHECKING, Any, Literal, TypedDict

from ._arguments import Duration, key_bytes
from ._compat import Self
from ._library import Result, lib
from .errors import NotAllowed

if TYPE_CHECKING:
    from dataclasses import dataclass as dataclass
else:  # Record.__init__() takes the same keywords
    dataclass = functools.partial(dataclasses.dataclass, init=False)

Health = Literal["passing", "warning", "critical"]
MemberState = Literal["alive", "suspect", "failed", "left"]
EventType = Literal[
    "member-join", "member-alive", "member-suspect", "member-failed", "member-leave",
    "member-update", "member-reap", "name-conflict", "protocol-warning", "protocol-changed", "view",
    "leader-changed", "user-event"]


class Check(TypedDict, total=False):
    """A health check, as register_service() and join_group() take it."""

    type: Literal["none", "tcp", "http", "grpc", "command"]
    target: str
    interval: Duration
    timeout: Duration
    misses: int
    successes: int
    status: int
    method: str
    headers: dict[str, str]
    body: str


class NamedCheck(Check, total=False):
    """One of several checks of a service: either a Check, or these fields."""

    id: str
    name: str
    description: str
    check: str | Check
    ttl: Duration
    health: Health


class Record:
    """Made from a JSON object, or from keywords. Do not change one that is in a set."""

    def __init__(self, fields: dict[str, Any] | None = None, **given: object) -> None:
        if fields is None:
            fields = {one.name: one.default_factory() if callable(one.default_factory)
                      else one.default for one in dataclasses.fields(self)}
        if given and (unknown := given.keys() - fields.keys()):
            raise TypeError(f"{type(self).__name__} has no field '{min(unknown)}'")
        self.__dict__ = fields | given if given else fields

    @classmethod
    def _from_json(cls, fields: dict[str, Any]) -> Self:
        return cls(fields)

    def _compared(self) -> dict[str, Any]:
        """Without the round-trip time, which differs from one answer to the next."""
        return {one.name: getattr(self, one.name, None)
                for one in dataclasses.fields(self) if one.compare and one.name != "rtt_ms"}

    def __eq__(self, other: object) -> bool:
        return isinstance(other, type(self)) and self._compared() == other._compared()

    def __hash__(self) -> int:
        return hash(tuple(one for one in self._compared().values() if isinstance(one, (str, int))))

    def __repr__(self) -> str:
        fields = ", ".join(f"{name}={value!r}" for name, value in vars(self).items())
        return f"{type(self).__name__}({fields})"


@dataclass(kw_only=True, eq=False, repr=False)
class Member(Record):
    """A member of the cluster, as this agent sees it."""

    name: str = ""
    id: str = ""
    address: str = ""
    state: MemberState = "alive"
    incarnation: int = 0
    since: str = ""
    tags: dict[str, str] = field(default_factory=dict)
    rtt_ms: float | None = None
    version: str = ""


@dataclass(kw_only=True, eq=False, repr=False)
class UserEvent(Record):
    """What send_event() has sent."""

    name: str = ""
    payload: str = ""
    replayed: bool = False


@dataclass(kw_only=True, eq=False, repr=False)
class Event(Record):
    """Something that happened in the cluster. Some fields belong to one type only."""

    index: int = 0
    time: str = ""
    type: EventType = "user-event"
    member: Member = field(default_factory=Member)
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
        fields["member"] = Member._from_json(fields["member"])
        if "user" in fields:
            fields["user"] = UserEvent._from_json(fields["user"])
    return [Event._from_json(fields) for fields in events]


def _place_of_owner(result: Result, key: str | bytes) -> int:
    data = key_bytes(key)
    return int(lib.rollcall_owner_of(result, data, len(data)))


@dataclass(kw_only=True, eq=False, repr=False)
class Instance(Record):
    """One place where a service runs."""

    id: str = ""
    service: str = ""
    address: str = ""
    port: int = 0
    tags: list[str] = field(default_factory=list)
    meta: dict[str, str] = field(default_factory=dict)
    health: Health = "passing"
    member: str = ""
    weight: int = 1
    #: These three change often, so comparisons ignore them and watches do not report them.
    note: str = field(default="", compare=False)
    state: MemberState = field(default="alive", compare=False)
    rtt_ms: float | None = field(default=None, compare=False)


class Instances(list[Instance]):
    """The result of a lookup."""

    def __init__(self, result: Result) -> None:
        super().__init__(Instance._from_json(fields) for fields in result.json()["instances"])
        self._result, self._found = result, tuple(self)

    def owner_of(self, key: str | bytes) -> Instance | None:
        """Among the instances as they were found. This is no lock."""
        place = _place_of_owner(self._result, key)
        return None if place < 0 else self._found[place]


@dataclass(kw_only=True, eq=False, repr=False)
class GroupMember(Record):
    """One member of a group."""

    id: str = ""
    address: str = ""
    meta: dict[str, str] = field(default_factory=dict)
    since: int = 0
    ttl: str | None = None
    responsible: str = ""
    agent: str = ""
    token_name: str = ""
    joined_at: str | None = None
    held_since: str | None = None
    draining: bool = False
    ends_with_member: bool = False


class _GroupSource:
    """What owner_of() needs, apart from a group's fields."""

    __slots__ = ("_result", "_found")
    _result: Result
    _found: tuple[GroupMember, ...]


@dataclass(kw_only=True, eq=False, repr=False)
class Group(Record, _GroupSource):
    """One agreed view of a group. The first member leads."""

    group: str = ""
    view: int = 0
    leader: str = ""
    term: int = 0
    index: int = 0
    cause: str = ""
    count: int = 0
    members: list[GroupMember] = field(default_factory=list)
    #: How many members lead at once. Only group() sets this and `shards`; a watch does not.
    limit: int = field(default=1, compare=False)
    shards: int = field(default=0, compare=False)
    #: How long the agent had been out of touch with the Raft leader; None if that is not known.
    stale_ms: float | None = field(default=None, compare=False)

    @classmethod
    def _of(cls, result: Result) -> Self:
        fields = result.json()
        fields["members"] = [GroupMember._from_json(member) for member in fields["members"]]
        group = cls._from_json(fields)
        group._result, group._found = result, tuple(group.members)
        return group

    def owner_of(self, key: str | bytes) -> GroupMember | None:
        """Among the members of this view. This is no lock."""
        if not hasattr(self, "_result"):
            raise NotAllowed("owner_of() needs a group from group() or watch_group()")
        place = _place_of_owner(self._result, key)
        return None if place < 0 else self._found[place]


@dataclass(kw_only=True, eq=False, repr=False)
class GroupChange(Record):
    """The result of join_group()."""

    group: str = ""
    id: str = ""
    view: int = 0
    changed: bool = False
    leads: bool = False
    incarnation: int = 0
