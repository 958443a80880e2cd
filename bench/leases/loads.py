# SPDX-FileCopyrightText: The rollcall authors
# SPDX-License-Identifier: Apache-2.0
"""The ways in which one client can use an agent up to the limits that the manual states."""
import argparse
import dataclasses
import itertools
import json
from collections.abc import Callable, Iterable

import agents
import moving_shards
import use
import writers
from processes import GaveUp

CONNECTIONS_MAX = 2048
STREAMS_MAX = 1536
WATCHES_MAX, WATCHES_OF_A_STREAM_MAX = 65_536, 16_384
CALLS_MAX = 256
# Beyond this, the manual asks for an election-timeout of 1 s.
GROUPS_WITH_DEFAULTS_MAX = 100_000


@dataclasses.dataclass
class Load:
    callers: int  # at the limit, each with one connection
    request: agents.Json  # the fields of Request in greedy_client.py
    stir: Callable[[], object] = lambda: None  # gives watchers something to hear


def join_all(agent: agents.Agent, members: Iterable[tuple[str, str]]) -> list[int]:
    """Takes groups and ids, and returns the incarnations."""
    calls = ({"action": "join", "group": group, "id": name, "member": {"ttl": "1h"}}
             for group, name in members)
    incarnations = []
    while batch := list(itertools.islice(calls, CALLS_MAX)):
        for answer in agent.request("POST", "/v1/leases", {"calls": batch})["answers"]:
            if "error" in answer:
                raise GaveUp(f"a join failed before the load began: {answer}")
            incarnations.append(answer["position"]["incarnation"])
    return incarnations


def small_group(agent: agents.Agent) -> Callable[[], object]:
    """Fills the group web, and returns what changes it."""
    numbers = itertools.count()

    def change() -> None:
        method, path, body = writers.change(next(numbers), use.SMALL_GROUP)
        agent.request(method, path, json.loads(body))
    for _ in range(use.SMALL_GROUP):
        change()
    return change


def shared_streams(kind: str, name: str, stir: Callable[[], object]) -> Load:
    return Load(WATCHES_MAX // WATCHES_OF_A_STREAM_MAX,
                {"path": "/v1/watches", "watch": {"type": kind, "name": name},
                 "watches": WATCHES_OF_A_STREAM_MAX}, stir)


def connections(agent: agents.Agent, _: argparse.Namespace) -> Load:
    # They are never idle for the second after which the agent could close them.
    return Load(CONNECTIONS_MAX, {"path": "/v1/groups/web", "pause": 0.7}, small_group(agent))


def streams(agent: agents.Agent, _: argparse.Namespace) -> Load:
    return Load(STREAMS_MAX, {"path": "/v1/groups/web/watch"}, small_group(agent))


def watches(agent: agents.Agent, _: argparse.Namespace) -> Load:
    return shared_streams("group", "web", small_group(agent))


def lists(agent: agents.Agent, options: argparse.Namespace) -> Load:
    join_all(agent, ((use.lock_name(number), use.HOLDER) for number in range(options.locks)))
    return Load(options.readers, {"path": "/v1/groups", "timeout": 2})


def large_group(agent: agents.Agent, options: argparse.Namespace) -> Load:
    stir = small_group(agent)
    join_all(agent, (("web", f"{use.HOLDER}-{number}")
                     for number in range(use.SMALL_GROUP, options.group_size)))
    return Load(options.readers, {"path": "/v1/groups/web", "timeout": 2}, stir)


def routers(agent: agents.Agent, options: argparse.Namespace) -> Load:
    return Load(STREAMS_MAX, {"path": f"{moving_shards.PATH}/shards/watch"},
                moving_shards.Shards(agent, options.shards).move_one)


def map_watches(agent: agents.Agent, options: argparse.Namespace) -> Load:
    return shared_streams("shards", moving_shards.GROUP,
                          moving_shards.Shards(agent, options.shards).move_one)


def writes(*_: object) -> Load:
    meta = {"version": "1.NUMBER"} | {f"note-{key}": "x" * 1000 for key in range(4)}
    return Load(CONNECTIONS_MAX, {"method": "PUT", "path": f"/v1/groups/web/members/{use.HOLDER}",
                                  "body": json.dumps({"ttl": "1h", "meta": meta})})


def renewals(agent: agents.Agent, _: argparse.Namespace) -> Load:
    locks = [(use.lock_name(number), use.HOLDER) for number in range(CALLS_MAX)]
    calls = [{"action": "renew", "group": group, "id": name, "incarnation": incarnation}
             for (group, name), incarnation in zip(locks, join_all(agent, locks))]
    return Load(CONNECTIONS_MAX,
                {"method": "POST", "path": "/v1/leases", "body": json.dumps({"calls": calls})})


KINDS: dict[str, Callable[[agents.Agent, argparse.Namespace], Load]] = {
    "connections": connections, "streams": streams, "watches": watches, "lists": lists,
    "large-group": large_group, "routers": routers, "map-watches": map_watches, "writes": writes,
    "renewals": renewals}
