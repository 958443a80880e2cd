# SPDX-FileCopyrightText: The rollcall authors
# SPDX-License-Identifier: Apache-2.0
"""The faults. Each is a context that strikes its victims on entry, and is repaired on exit.

An exception ends the run and its namespaces, so nothing is repaired then.
"""
import signal
from collections.abc import Iterator
from contextlib import ExitStack, contextmanager

import freezer
import healing
from history import PowerCut
from host import Host, daemons_of, stop

LOSS_PERCENT = 30


@contextmanager
def kill(victims: list[Host], _: list[Host]) -> Iterator[None]:
    stop([host.agent for host in victims], signal.SIGKILL)
    yield
    for host in victims:
        host.agent.start()


@contextmanager
def kill_holder(victims: list[Host], _: list[Host]) -> Iterator[None]:
    stop([host.holder for host in victims], signal.SIGKILL)
    yield
    for host in victims:
        host.holder.start()


@contextmanager
def clean_restart(victims: list[Host], _: list[Host]) -> Iterator[None]:
    stop([host.agent for host in victims], signal.SIGTERM)
    yield
    for host in victims:
        host.agent.start()


@contextmanager
def rolling_restart(victims: list[Host], _: list[Host]) -> Iterator[None]:
    for host in victims:
        stop([host.agent], signal.SIGTERM)
        host.agent.start()
        healing.wait_out(lambda: healing.unready(victims))
    yield


@contextmanager
def pause(victims: list[Host], _: list[Host]) -> Iterator[None]:
    for daemon in daemons_of(victims):
        daemon.send(signal.SIGSTOP)
    yield
    for daemon in daemons_of(victims):
        daemon.send(signal.SIGCONT)


@contextmanager
def power_cut(victims: list[Host], others: list[Host]) -> Iterator[None]:
    # All victims halt at the same moment, and the others do not see their connections close.
    for daemon in daemons_of(victims):
        daemon.send(signal.SIGSTOP)
    with partition(victims, others):
        stop(daemons_of(victims), signal.SIGKILL)
        for host in victims:
            host.disk.power_off()
        yield
    for host in victims:
        host.disk.power_on()
        host.history.add(PowerCut(host.name, host.disk.has_lost_control_file()))
        for daemon in daemons_of([host]):
            daemon.start()


@contextmanager
def hanging_disk(victims: list[Host], _: list[Host]) -> Iterator[None]:
    with ExitStack() as opened:
        with freezer.frozen([opened.enter_context(host.disk.descriptor()) for host in victims]):
            yield


@contextmanager
def wiped_disk(victims: list[Host], others: list[Host]) -> Iterator[None]:
    with kill(victims, others):
        for host in victims:
            host.disk.wipe()
            host.service_version = 0
        yield


@contextmanager
def _dropping(hosts: list[Host], matches: list[str]) -> Iterator[None]:
    with ExitStack() as rules:
        for host in hosts if matches else []:
            rules.enter_context(host.network.dropping(matches))
        yield


@contextmanager
def inbound_cut(victims: list[Host], others: list[Host]) -> Iterator[None]:
    with _dropping(victims, [f"ip saddr {host.network.address}" for host in others]):
        yield


@contextmanager
def outbound_cut(victims: list[Host], others: list[Host]) -> Iterator[None]:
    with inbound_cut(others, victims):
        yield


@contextmanager
def partition(victims: list[Host], others: list[Host]) -> Iterator[None]:
    with inbound_cut(victims, others), outbound_cut(victims, others):
        yield


@contextmanager
def partial_partition(victims: list[Host], others: list[Host]) -> Iterator[None]:
    """One host still reaches both sides."""
    with partition(victims, others[1:]):
        yield


@contextmanager
def no_tcp(victims: list[Host], others: list[Host]) -> Iterator[None]:
    def tcp_from(hosts: list[Host]) -> list[str]:
        return [f"ip saddr {host.network.address} ip protocol tcp" for host in hosts]

    with _dropping(victims, tcp_from(others)), _dropping(others, tcp_from(victims)):
        yield


@contextmanager
def packet_loss(victims: list[Host], _: list[Host]) -> Iterator[None]:
    with _dropping(victims, [f"numgen random mod 100 < {LOSS_PERCENT}"]):
        yield


@contextmanager
def dropped_connections(victims: list[Host], others: list[Host]) -> Iterator[None]:
    """Open TCP connections fall silent but new ones work, as when a firewall loses its state."""
    ports = [pair for host in victims for pair in host.network.connections()]
    ports += [(remote, local) for local, remote in ports]
    with _dropping(victims + others, [f"tcp sport {one} tcp dport {two}" for one, two in ports]):
        yield
