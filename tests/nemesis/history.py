# SPDX-FileCopyrightText: The rollcall authors
# SPDX-License-Identifier: Apache-2.0
"""What a run observed, as a file with one event on each line. The checks see nothing else.

Times are seconds of the monotonic clock, which all hosts share.
"""
import dataclasses
import json
import pathlib
import time
from collections.abc import Iterator
from typing import Literal, TypeVar

# The clients use this group as a set of registers: a member's id is a key, and its meta has the
# value. No value is written twice, so each write makes one view.
REGISTERS = "registers"


@dataclasses.dataclass(slots=True)
class Write:
    """A write that is neither acknowledged with a view nor refused may take effect at any time."""
    host: str
    start: float
    end: float
    key: str
    value: str
    view: int | None
    is_refused: bool = False


@dataclasses.dataclass(slots=True)
class Read:
    host: str
    start: float
    end: float
    consistency: Literal["local", "linearizable"]
    view: int
    values: dict[str, str]


@dataclasses.dataclass(slots=True)
class View:
    """An event of an HTTP watch. `written` has the members that joined or changed."""
    host: str
    time: float
    group: str
    view: int
    index: int
    members: list[str]
    written: dict[str, str]
    is_reset: bool = False


@dataclasses.dataclass(slots=True)
class PythonView:
    host: str
    time: float
    view: int
    values: dict[str, str]


@dataclasses.dataclass(slots=True)
class Held:
    """The library said that a lease was held at this time. Each lease has a new `holder`."""
    holder: str
    time: float
    group: str
    token: int


@dataclasses.dataclass(slots=True)
class Started:
    """A program of a cell has begun to ask for work."""
    program: str
    time: float


@dataclasses.dataclass(slots=True)
class Lost:
    """The library took a lease from a program that still wanted it."""
    program: str
    time: float
    group: str


@dataclasses.dataclass(slots=True)
class LastingFault:
    """Waits that begin from `start` to `end` are judged. The fault was repaired after `stop`.

    `programs` and `agents` are the healthy ones. `work` has the groups and shards that they want.
    """
    cell: str
    start: float
    end: float
    stop: float
    programs: list[str]
    agents: list[str]
    work: list[str]
    write_seconds_max: float
    idle_seconds_max: float
    routers: list[str]  # healthy programs that only watch


@dataclasses.dataclass(slots=True)
class Control:
    """The result of a probe that shows whether a lasting fault is in effect."""
    time: float
    claim: str
    holds: bool


@dataclasses.dataclass(slots=True)
class LogId:
    """`fork` is the agent's own evidence that the log has forked, if it has any."""
    host: str
    time: float
    log: str
    fork: str | None = None


@dataclasses.dataclass(slots=True)
class Lookup:
    """The version of each host's service after a healing: as acknowledged, and as found."""
    host: str
    registered: dict[str, int]
    found: dict[str, int]

    def is_complete(self) -> bool:
        return all(self.found.get(host, 0) >= version for host, version in self.registered.items())


@dataclasses.dataclass(slots=True)
class Exit:
    """A process ended. `expected` is None if nobody had stopped it."""
    program: str
    time: float
    code: int
    expected: int | None


@dataclasses.dataclass(slots=True)
class PowerCut:
    host: str
    lost_unsynced_data: bool


@dataclasses.dataclass(slots=True)
class Healing:
    """`problem` is what still kept the cluster from being whole when the wait ended."""
    time: float
    problem: str | None


@dataclasses.dataclass(slots=True)
class Error:
    """An exception ended a client or the faults."""
    traceback: str


@dataclasses.dataclass(slots=True)
class Note:
    """A line for the reader, such as the start of a fault. `utc` matches the agents' logs."""
    time: float
    utc: str
    text: str


Event = (Write | Read | View | PythonView | Held | Started | Lost | LastingFault | Control
         | LogId | Lookup | Exit | PowerCut | Healing | Error | Note)
E = TypeVar("E")


class History:
    """Any thread or process may add events, because each is a single appending write."""

    def __init__(self, path: pathlib.Path) -> None:
        self.path = path

    def add(self, event: Event) -> None:
        fields = {field.name: getattr(event, field.name) for field in dataclasses.fields(event)}
        with self.path.open("ab", buffering=0) as file:
            file.write(f"{type(event).__name__} {json.dumps(fields)}\n".encode())

    def note(self, text: str) -> None:
        note = Note(time.monotonic(), time.strftime("%T", time.gmtime()), text)
        self.add(note)
        print(note.utc, text, flush=True)

    def of(self, kind: type[E]) -> Iterator[E]:
        prefix = f"{kind.__name__} "
        with self.path.open() as file:
            for line in file:
                if line.startswith(prefix) and line.endswith("\n"):
                    yield kind(**json.loads(line.removeprefix(prefix)))
