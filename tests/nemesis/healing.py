# SPDX-FileCopyrightText: The rollcall authors
# SPDX-License-Identifier: Apache-2.0
"""What a cluster must reach without an operator, once its faults have ended."""
import time
from collections.abc import Callable, Iterator

from clients import Clients
from history import REGISTERS, Lookup
from host import Host, daemons_of
from rig import PATIENCE

POLL_SECONDS = 0.3
VOTERS = 3
SERVICE = "web"
Problems = Iterator[str]


class NotHealed(Exception):
    pass


def wait_out(problems: Callable[[], Problems]) -> None:
    """Waits until there is no problem, or raises NotHealed with the first that remains."""
    deadline = time.monotonic() + PATIENCE
    while problem := next(problems(), None):
        if time.monotonic() > deadline:
            raise NotHealed(problem)
        time.sleep(POLL_SECONDS)


def unready(hosts: list[Host], path: str = "/readyz?for=restart") -> Problems:
    for host in hosts:
        status, answer = host.ask("GET", path)
        if status != 200:
            yield f"{host} is not ready: {answer or 'no answer'}"


def missing_members(hosts: list[Host]) -> Problems:
    if not all(daemon.is_running() for daemon in daemons_of(hosts)):
        raise NotHealed("a process has ended by itself")
    for host in hosts:
        alive = [one["name"] for one in host.get("/v1/members?state=alive").get("members", [])]
        if len(alive) != len(hosts):
            yield f"{host} lists {alive} as alive"


def incomplete(hosts: list[Host]) -> Problems:
    yield from missing_members(hosts)
    yield from unready(hosts)
    names = sorted(host.name for host in hosts)
    for host in hosts:
        if sorted(view := host.get("/v1/views/current").get("members", [])) != names:
            yield f"{host} has the view {view}"
        if len(voters := host.agreement().get("voters", [])) != VOTERS:
            yield f"{host} has the voters {voters}"


def await_answers(clients: Clients) -> None:
    """Waits for a write and both kinds of read, and then for the watches to get that far."""
    views: list[int | None] = []

    def unanswered() -> Problems:
        views[:] = clients.write(), clients.read("linearizable"), clients.read("local")
        if None in views:
            yield f"a write and two reads at {clients.host} gave the views {views}"

    def behind() -> Problems:
        watched = clients.http_views[REGISTERS], clients.python_view
        if min(watched) < max(filter(None, views)):
            yield f"the HTTP and Python watches at {clients.host} stay at the views {watched}"

    wait_out(unanswered)
    wait_out(behind)


def await_services(host: Host, hosts: list[Host]) -> None:
    registered = {one.name: one.service_version for one in hosts if one.service_version}
    lookup = Lookup(host.name, registered, {})

    def missing() -> Problems:
        instances = host.get(f"/v1/services/{SERVICE}").get("instances", [])
        lookup.found = {one["member"]: int(one["meta"]["version"]) for one in instances}
        if not lookup.is_complete():
            yield f"{host} lacks a service"

    try:
        wait_out(missing)
    finally:
        host.history.add(lookup)
