# SPDX-FileCopyrightText: The rollcall authors
# SPDX-License-Identifier: Apache-2.0
"""What the scripted agents have been sent, and what they have answered."""
import dataclasses
import math
import re
from typing import Any

Grant = tuple[int, int]  # a shard and its token
UNITS = {"ns": 1e-9, "us": 1e-6, "ms": 1e-3, "s": 1, "m": 60, "h": 3600}


def seconds_of(duration: str) -> float:
    """0 unless it is a duration, such as "1m30s"."""
    parts = re.findall(r"(\d+(?:\.\d+)?)(ns|us|ms|s|m|h)", duration)
    return sum(float(number) * UNITS[unit] for number, unit in parts)


@dataclasses.dataclass(eq=False)
class Connection:
    closed: float = math.inf


@dataclasses.dataclass(eq=False)
class Call:
    hold: "Hold"
    fields: dict[str, Any]
    #: The number of the agent, and the fields that stand beside `calls`.
    agent: int
    beside: dict[str, Any]
    connection: Connection
    #: The client has sent the call before this time.
    arrived: float
    #: The request's `timeout` in seconds.
    timeout: float
    answer: dict[str, Any] = dataclasses.field(default_factory=dict)
    #: The client has got the answer after this time, if at all.
    answered: float = math.inf

    @property
    def is_answered(self) -> bool:
        return self.answered < math.inf

    @property
    def is_end(self) -> bool:
        return bool(self.fields.get("end"))

    @property
    def is_renewed(self) -> bool:
        return self.is_answered and "ticket" in self.answer

    @property
    def released(self) -> set[Grant]:
        return {(one["shard"], one["token"]) for one in self.fields.get("released") or []}

    @property
    def grants(self) -> set[Grant]:
        return {(one["shard"], one["token"]) for one in self.answer.get("grants", [])}

    @property
    def deadline(self) -> float:
        """The deadline that the client takes from this answer is no later than this."""
        return self.arrived + float(self.answer["valid_ms"]) / 1000


@dataclasses.dataclass(eq=False)
class Hold:
    id: str
    group: str
    calls: list[Call] = dataclasses.field(default_factory=list)
    tickets: list[str] = dataclasses.field(default_factory=list)
    #: What the next answer says: the token of each shard, and the shards that are asked for.
    grants: dict[int, int] = dataclasses.field(default_factory=dict)
    asked: set[int] = dataclasses.field(default_factory=set)
    #: The reason, once the next answer is `ended`.
    ended: str = ""
    #: Answers go on listing what the client has released.
    ignores_releases: bool = False

    def __str__(self) -> str:
        return f"the hold {self.id}"

    def renewals(self) -> list[Call]:
        return sorted((call for call in self.calls if call.is_renewed), key=lambda c: c.answered)

    def deadline(self) -> float:
        return max(call.deadline for call in self.renewals())

    def ends(self) -> list[Call]:
        return [call for call in self.calls if call.is_end]

    def has_left(self) -> bool:
        return any(call.is_answered and "ended" in call.answer for call in self.ends())
