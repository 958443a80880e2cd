# SPDX-FileCopyrightText: The rollcall authors
# SPDX-License-Identifier: Apache-2.0
"""The two ways into a cluster, and what they have in common."""

import atexit
import contextlib
import inspect
import threading
import weakref
from collections.abc import Callable, Iterable, Sequence
from typing import Any, TypeVar, overload

from ._arguments import (
    Duration, Path, details, duration, number, seconds, settings, text, texts, wrong_type)
from ._candidacy import JOIN, LEAD, LOCK, Plan, Words
from ._compat import Never, Self
from ._library import Owned, Result, call, lib, quick
from ._supervisor import run_in_threads
from ._waiting import interruptible
from .errors import Error, InvalidOption
from .lease import Lease
from .lock import Lock
from .membership import Membership
from .records import (
    Check, Event, Group, GroupChange, GroupMember, Health, Instance, Instances, Member, NamedCheck,
    events_in)
from .serving import Serving
from .shards import SHARDS_MAX, OwnedShard, ShardMap, Worker
from .watch import Watch

T = TypeVar("T")
HOLDERS_MAX = 4096
_handles: weakref.WeakSet[Owned] = weakref.WeakSet()


def _close(handle: Owned) -> None:
    with contextlib.suppress(Error):  # a client, or closed already
        call(lib.rollcall_leave, handle)
    lib.rollcall_close(handle)


@atexit.register
def _close_all() -> None:
    for handle in list(_handles):
        _close(handle)


class Cluster:
    """The methods of Agent and Client. Any thread may call them."""

    def __init__(self, create: Any, given: dict[str, object]) -> None:
        self._handle = interruptible(Owned, lib.rollcall_free, create, settings(given))
        _handles.add(self._handle)

    def _call(self, function: Any, *arguments: object) -> None:
        interruptible(call, function, self._handle, *arguments)

    def _ask(self, function: Any, *arguments: object) -> Result:
        return interruptible(Result, function, self._handle, *arguments)

    def _watch(self, function: Any, what: object, read: Callable[[Result], list[T]]) -> Watch[T]:
        watch = interruptible(Owned, lib.rollcall_watch_free, function, self._handle, what)
        return Watch(self._handle, watch, read)

    def close(self) -> None:
        """Ends all waits and watches. A member leaves its cluster."""
        interruptible(_close, self._handle)

    def __enter__(self) -> Self:
        return self

    def __exit__(self, *_: object) -> None:
        self.close()

    def bootstrap(self, timeout: Duration = 30) -> None:
        """Founds a new cluster. Call it once in a cluster's life, never at each start.

        Raises NotAllowed where a Raft log is known.
        """
        self._call(lib.rollcall_bootstrap, round(seconds("timeout", timeout) * 1000))

    def wait_until_ready(self, timeout: Duration | None = 30) -> None:
        """Until the member is in its cluster, knows its services and can write."""
        self._call(lib.rollcall_wait_until_ready,
                   -1 if timeout is None else round(seconds("timeout", timeout) * 1000))

    def members(self) -> list[Member]:
        """All known members, by name; also those that have failed or left."""
        members = self._ask(lib.rollcall_members).consume()["members"]
        return [Member._from_json(one) for one in members]

    def events(self, since: int | None = None) -> Watch[Event]:
        """The events after an index: 0 for all that are kept, None for new ones."""
        if since is not None and type(since) is not int:
            wrong_type("since", since, "int or None")
        if since is not None and not 0 <= since < 2**63:
            raise InvalidOption(f"since: found {since}; allowed: the index of an event, or 0")
        return self._watch(lib.rollcall_watch_events, -1 if since is None else since, events_in)

    def send_event(self, name: str, payload: str = "") -> None:
        """Sends an event to all members, as best it can."""
        self._call(lib.rollcall_send_event, text("name", name), text("payload", payload))

    def lookup(self, service: str, *, tag: str | Iterable[str] | None = None) -> Instances:
        """The instances that are not critical, and have each tag that is given.

        Raises NotReady if they are not known yet.
        """
        tags = None if tag is None else texts("tag", [tag] if isinstance(tag, str) else tag)
        return Instances(self._ask(lib.rollcall_lookup_tagged, text("service", service), tags))

    def watch(self, service: str) -> Watch[Instances]:
        """What lookup() gives now, and again after changes."""
        return self._watch(lib.rollcall_watch_service, text("service", service),
                           lambda result: [Instances(result)])

    # With `**others: Never`, a type checker refuses other keywords, and the library judges them.
    def register_service(
            self, /, name: str, port: int | None = None, *, id: str | None = None,
            address: str | None = None, tags: Sequence[str] | None = None,
            meta: dict[str, str] | None = None, health: Health | None = None,
            note: str | None = None, check: str | Check | None = None,
            checks: Sequence[str | NamedCheck] | None = None, ttl: Duration | None = None,
            remove_after: Duration | None = None, weight: int | None = None,
            warning_weight: int | None = None, **others: Never) -> None:
        """The keywords are the fields of the HTTP API."""
        self._call(lib.rollcall_register_service, text("name", name), details(
            port=port, id=id, address=address, tags=tags, meta=meta, health=health, note=note,
            check=check, checks=checks, ttl=ttl, remove_after=remove_after, weight=weight,
            warning_weight=warning_weight, **others))

    def serving(
            self, /, name: str, port: int | None = None, *, id: str | None = None,
            address: str | None = None, tags: Sequence[str] | None = None,
            meta: dict[str, str] | None = None, health: Health | None = None,
            note: str | None = None, check: str | Check | None = None,
            checks: Sequence[str | NamedCheck] | None = None, ttl: Duration | None = None,
            weight: int | None = None, warning_weight: int | None = None,
            check_port: bool = True, wait_for_agent: bool = False, **others: Never) -> Serving:
        """For `with`: registers a service until the body or this process ends.

        Processes that give the same name and port share the service. If a client's process is
        paused or cut off, the service ends after `ttl` (10 s) and returns afterwards. Without a
        check, it is offered while its port accepts TCP connections, unless check_port is False.

        If the agent is away, `with` raises Unreachable. With wait_for_agent, it warns on standard
        error and goes on, and the service is registered when the agent is there.
        """
        return Serving(self._handle, text("name", name), details(
            port=port, id=id, address=address, tags=tags, meta=meta, health=health, note=note,
            check=check, checks=checks, ttl=ttl, weight=weight, warning_weight=warning_weight,
            check_port=check_port, wait_for_agent=wait_for_agent, **others))

    def deregister_service(self, id: str) -> None:
        """Removes a service. Its id is its name, unless it was given another."""
        self._call(lib.rollcall_deregister_service, text("id", id))

    def report_service(self, id: str, health: Health = "passing", note: str = "") -> None:
        """Sets the health of a service that has a ttl, and renews that."""
        self._call(lib.rollcall_report_service, text("id", id), details(health=health, note=note))

    def group(self, name: str, *, linearizable: bool = False) -> Group:
        """Raises UnknownMember if nobody has ever joined it."""
        return Group._of(self._ask(lib.rollcall_group, text("name", name), bool(linearizable)))

    def watch_group(self, name: str) -> Watch[Group]:
        """The group now, and again after changes. Before it exists, it has view 0."""
        return self._watch(lib.rollcall_watch_group, text("name", name),
                           lambda result: [Group._of(result)])

    def join_group(self, /, group: str, id: str, *, address: str | None = None,
                   ttl: Duration | None = None, meta: dict[str, str] | None = None,
                   check: str | Check | None = None, ends_with_member: bool | None = None,
                   **others: Never) -> GroupChange:
        """Joins, or renews a lease."""
        result = self._ask(lib.rollcall_join_group, text("group", group), text("id", id), details(
            address=address, ttl=ttl, meta=meta, check=check, ends_with_member=ends_with_member,
            **others))
        return GroupChange._from_json(result.consume())

    def leave_group(self, group: str, id: str) -> None:
        """Takes an id out of a group, whichever process has joined with it.

        The holder of an election, a lock, a semaphore or shards is only told to stop. It stays
        until it has released its lease, or until that runs out.
        """
        self._call(lib.rollcall_leave_group, text("group", group), text("id", id))

    @overload
    def owner_of(self, key: str | bytes, *, service: str) -> Instance | None: ...

    @overload
    def owner_of(self, key: str | bytes, *, group: str) -> GroupMember | None: ...

    def owner_of(self, key: str | bytes, *, service: str | None = None,
                 group: str | None = None) -> Instance | GroupMember | None:
        """This is no lock. For many keys, call owner_of() on one result of lookup() or group()."""
        if service is not None and group is None:
            return self.lookup(service).owner_of(key)
        if group is not None and service is None:
            return self.group(group).owner_of(key)
        raise TypeError("give either service or group")

    def lead(self, group: str, id: str | None = None, *, ttl: Duration = 10,
             timeout: Duration | None = None, address: str = "", meta: dict[str, str] | None = None,
             ends_with_process: bool = True, ends_with_member: bool = False,
             progress_timeout: Duration | None = None) -> Lease:
        """Entering it waits until this process leads the group.

        After the timeout it raises Held, or a plain Timeout if the cluster could not be asked. Any
        timeout, even 0, allows one whole attempt. Without an id, a unique one is made.

        Turn ends_with_process off if work goes on elsewhere, such as in another service. Turn
        ends_with_member on only if storage checks the token: the lease can then end while this
        process works.

        With a progress_timeout, the lease is not renewed once the program has not used check(),
        held or time_left for that long. Time in run() does not count, but time in wait_lost() does.
        """
        return Lease(self._plan(
            LEAD, group, id, timeout, ttl=ttl, address=address, meta=meta, leads_once=True,
            ends_with_process=ends_with_process, ends_with_member=ends_with_member,
            progress_timeout=progress_timeout))

    def lock(self, name: str, timeout: Duration | None = None, limit: int = 1, *,
             ttl: Duration = 10, id: str | None = None, ends_with_process: bool = True,
             progress_timeout: Duration | None = None) -> Lock:
        """A lock to enter, or to acquire() and release(). Waiters are served in order.

        With a limit above 1 it is a semaphore, and all its users must give the same limit. The
        timeout and the other arguments are as for lead().
        """
        text("name", name)
        return Lock(self._plan(
            LOCK, name, id, timeout, ttl=ttl, limit=number("limit", limit, 1, HOLDERS_MAX),
            leads_once=True, ends_with_process=ends_with_process,
            progress_timeout=progress_timeout))

    def member_of(self, /, group: str, id: str | None = None, *, ttl: Duration = 10,
                  timeout: Duration | None = None, address: str = "",
                  meta: dict[str, str] | None = None, ends_with_process: bool = True,
                  ends_with_member: bool = False) -> Membership:
        """Entering it keeps this process in the group. The arguments are as for lead()."""
        return Membership(self._plan(
            JOIN, group, id, timeout, ttl=ttl, address=address, meta=meta, needs_turn=False,
            ends_with_process=ends_with_process, ends_with_member=ends_with_member))

    def shards(self, group: str, count: int = 64, *, id: str | None = None, ttl: Duration = 10,
               timeout: Duration | None = None, address: str = "",
               meta: dict[str, str] | None = None, hand_over_time: Duration = 30,
               balance_after: Duration = 10, progress_timeout: Duration | None = None,
               ends_with_process: bool = True) -> Worker:
        """Entering it makes this process one of the workers that divide `count` shards.

        A worker that is asked for shards and releases none for hand_over_time loses its lease.
        Shares are evened out when no worker has joined or left for balance_after. The worker that
        joined last sets these two for the whole group, so give all the same. With a
        progress_timeout, the lease is not renewed once the program has not asked the worker
        anything for that long. The other arguments are as for lead().
        """
        count = number("count", count, 1, SHARDS_MAX)
        plan = self._plan(
            JOIN, group, id, timeout, ttl=ttl, address=address, meta=meta, shards=count,
            hand_over_time=hand_over_time, balance_after=balance_after,
            progress_timeout=progress_timeout, ends_with_process=ends_with_process)
        return Worker(plan, count, seconds("progress_timeout", progress_timeout or 0))

    def run_shards(
            self, group: str, work: Callable[[OwnedShard], object], count: int = 64, *,
            stop: threading.Event | None = None,
            id: str | None = None, ttl: Duration = 10, timeout: Duration | None = None,
            address: str = "", meta: dict[str, str] | None = None, hand_over_time: Duration = 30,
            balance_after: Duration = 10, progress_timeout: Duration | None = None,
            ends_with_process: bool = True) -> None:
        """Calls work(shard) for each shard that this process owns, in a thread of its own.

        The function should work until shard.wait_stop() is true. Its return releases the shard. If
        it raises, that is logged, and it is called again after a pause that doubles up to 30 s.

        This call ends after an exception such as KeyboardInterrupt, or when the event `stop` is
        set. It first stops all functions, waits for them, and leaves the group. With a
        progress_timeout, the worker loses its lease if one function neither checks its shard nor
        waits in wait_stop() for that long. The other arguments are as for shards().
        """
        if not callable(work) or inspect.iscoroutinefunction(work):
            wrong_type("work", work, "a plain function; rollcall.aio takes an async one")
        run_in_threads(self.shards(
            group, count, id=id, ttl=ttl, timeout=timeout, address=address, meta=meta,
            hand_over_time=hand_over_time, balance_after=balance_after,
            progress_timeout=progress_timeout, ends_with_process=ends_with_process), work, stop)

    def shard_map(self, group: str, *, linearizable: bool = False) -> ShardMap:
        """Who owns each shard. Raises UnknownMember if nobody has ever joined the group."""
        return ShardMap._of(
            self._ask(lib.rollcall_shard_map, text("group", group), bool(linearizable)))

    def watch_shards(self, group: str) -> Watch[ShardMap]:
        """The map now, and again after changes. It never goes back."""
        return self._watch(lib.rollcall_watch_shards, text("group", group),
                           lambda result: [ShardMap._of(result)])

    def _plan(self, words: Words, group: str, id: str | None, timeout: Duration | None,
              **fields: Any) -> Plan:
        arguments = (text("group", group), None if id is None else text("id", id),
                     details(is_quiet=True, **fields))
        ttl = 10 if fields["ttl"] is None else seconds("ttl", fields["ttl"])
        return Plan(group, id or "", ttl, timeout, lambda: Owned(
            lib.rollcall_candidate_free, quick.rollcall_lead, self._handle, *arguments),
            words, fields.get("limit", 1))


class Agent(Cluster):
    """A member inside this process. It takes the settings of `rollcall agent` as keywords."""

    def __init__(self, *, name: str | None = None, bind: str | None = None,
                 **settings: object) -> None:
        for field, value in (("name", name), ("bind", bind)):
            if value is not None:
                text(field, value)
        super().__init__(lib.rollcall_agent_create, {"name": name, "bind": bind, **settings})
        try:
            self.name: str = self._ask(lib.rollcall_members).json()["self"]
        except Exception:
            self.close()  # the caller cannot, and the data directory would stay locked
            raise

    @property
    def address(self) -> str:
        """HOST:PORT, at which other members reach this one."""
        return next(member.address for member in self.members() if member.name == self.name)

    def join(self, addresses: Iterable[str]) -> None:
        """Joins the cluster of the members at these addresses, each HOST:PORT."""
        self._call(lib.rollcall_join, texts("addresses", addresses))

    def leave(self) -> None:
        """Leaves the cluster. The member can join again."""
        self._call(lib.rollcall_leave)


class Client(Cluster):
    """Uses an agent at "[https://]HOST:PORT" or "unix:PATH", or one of several.

    The defaults come from ROLLCALL_HTTP, ROLLCALL_TOKEN and so on. The token may be "@FILE".
    """

    def __init__(self, http: str | Sequence[str] | None = None, *, token: str | None = None,
                 timeout: Duration = 5, ca_file: Path | None = None, cert_file: Path | None = None,
                 cert_key_file: Path | None = None) -> None:
        if isinstance(http, Sequence) and not isinstance(http, (str, bytes)):
            http = b",".join(text("http", one) for one in http).decode()
            if not http:
                raise InvalidOption("http: found no address; allowed: one or more, or None")
        for field, value in (("http", http), ("token", token)):
            if value is not None:
                text(field, value)
        super().__init__(lib.rollcall_client_create, {
            "http": http, "token": token, "timeout": duration("timeout", timeout),
            "ca_file": ca_file, "cert_file": cert_file, "cert_key_file": cert_key_file})
