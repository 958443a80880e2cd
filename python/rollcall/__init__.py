# SPDX-FileCopyrightText: The rollcall authors
# SPDX-License-Identifier: Apache-2.0
"""Who is here, who decides, and where each service runs.

Client uses the agent on this host; Agent is a member inside this process. Both have the methods of
Cluster. rollcall.aio has the same for asyncio.
"""

import typing as _typing

from ._library import lib as _lib
from .cluster import Agent, Client, Cluster
from .errors import (
    AddressInUse, CannotBind, Closed, Denied, Error, Frozen, Gone, Held, InvalidOption, JoinFailed,
    LeadershipLost, NameInUse, NoQuorum, NotAllowed, NotReady, Overloaded, StorageError, Timeout,
    UnknownMember, Unreachable, VersionMismatch)
from .lease import Lease
from .lock import Lock
from .membership import Membership
from .records import (
    Check, Event, Group, GroupChange, GroupMember, Instance, Instances, Member, NamedCheck,
    UserEvent)
from .serving import Serving
from .shards import OwnedShard, Shard, ShardEvent, ShardMap, ShardOwner, Worker, shard_of
from .watch import Watch

__version__: str = _lib.rollcall_version().decode()
__all__ = [
    "Agent", "Client", "Cluster", "Lease", "Lock", "Membership", "Worker", "shard_of", "Shard",
    "ShardEvent", "ShardMap", "ShardOwner", "OwnedShard",
    "Watch", "Event", "Group", "GroupChange", "GroupMember",
    "Instance", "Instances", "Member", "UserEvent", "AddressInUse", "CannotBind", "Closed",
    "Denied", "Error", "Frozen", "Gone", "Held", "InvalidOption", "JoinFailed", "LeadershipLost",
    "NameInUse", "NoQuorum", "NotAllowed", "NotReady", "Overloaded", "StorageError", "Timeout",
    "UnknownMember", "Unreachable", "VersionMismatch", "Check", "NamedCheck", "Serving"]

if _typing.TYPE_CHECKING:  # with __getattr__, a checker would accept any misspelt name
    from . import aio as aio  # noqa: F401
else:
    def __getattr__(name):
        """Imports asyncio only for programs that use it."""
        if name != "aio":
            raise AttributeError(f"module 'rollcall' has no attribute '{name}'")
        import importlib
        return importlib.import_module(".aio", __name__)
