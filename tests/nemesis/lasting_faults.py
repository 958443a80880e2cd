# SPDX-FileCopyrightText: The rollcall authors
# SPDX-License-Identifier: Apache-2.0
"""The faults of the table. Each is a context that breaks one host, and has a probe as its control.

The network's faults lie between the members. The remote program still reaches the broken host, so
it must find out by itself that the agent there is of no use.
"""
import dataclasses
import resource
import time
from collections.abc import Callable, Iterator
from contextlib import AbstractContextManager, contextmanager

import faults
import loops
import probes
from engines import Engine
from host import Host, daemons_of
from network import Network
from rig import PATIENCE

# A slow disk stalls for four times the default election-timeout, and then works for a moment.
STALL_SECONDS, BETWEEN_STALLS_SECONDS = 1.2, 0.02
SLOW_PROBES = 20
# Programs open these at their start and never close them.
DESCRIPTORS_LEFT = 6


@dataclasses.dataclass
class Scene:
    engine: Engine
    victim: Host
    # The first is the leader, unless that is the victim.
    others: list[Host]
    remote: Network


@dataclasses.dataclass
class Fault:
    strike: Callable[[Scene], AbstractContextManager[None]]
    is_in_effect: Callable[[Scene], bool]
    # Whether the program on the broken host still runs and reaches a healthy agent.
    spares_program: bool


def _has_links(scene: Scene, *, inbound: bool, outbound: bool, others: list[Network]) -> bool:
    victim = scene.victim.network
    return all(probes.hears(victim, other) == inbound and probes.hears(other, victim) == outbound
               for other in others)


def _networks(hosts: list[Host]) -> list[Network]:
    return [host.network for host in hosts]


@contextmanager
def power(scene: Scene) -> Iterator[None]:
    victim, remote = scene.victim.network, scene.remote
    with victim.dropping([f"ip saddr {remote.address}"]):
        with remote.dropping([f"ip saddr {victim.address}"]):
            with faults.power_cut([scene.victim], scene.others):
                yield


def is_off(scene: Scene) -> bool:
    return (not any(daemon.is_running() for daemon in daemons_of([scene.victim]))
            and _has_links(scene, inbound=False, outbound=False,
                           others=[scene.remote, *_networks(scene.others)]))


def pause(scene: Scene) -> AbstractContextManager[None]:
    return faults.pause([scene.victim], scene.others)


def is_paused(scene: Scene) -> bool:
    return (not probes.accepts_requests(scene.victim)
            and all(map(probes.is_paused, daemons_of([scene.victim]))))


def full_disk(scene: Scene) -> AbstractContextManager[None]:
    return scene.victim.disk.filled()


def is_full(scene: Scene) -> bool:
    return "No space left" in (probes.store(scene.victim.disk, PATIENCE)[0] or "")


def hanging_disk(scene: Scene) -> AbstractContextManager[None]:
    return faults.hanging_disk([scene.victim], scene.others)


def is_hanging(scene: Scene) -> bool:
    return probes.store(scene.victim.disk, 2 * STALL_SECONDS)[0] is None


@contextmanager
def slow_disk(scene: Scene) -> Iterator[None]:
    def stall() -> None:
        with hanging_disk(scene):
            time.sleep(STALL_SECONDS)

    stalls = loops.Loops(scene.victim.history)
    stalls.start(stall, mean_pause_seconds=BETWEEN_STALLS_SECONDS)
    try:
        yield
    finally:
        loops.stop([stalls])


def is_slow(scene: Scene) -> bool:
    """A write that comes just before the end of a stall is quick, so it takes a few tries."""
    stores = (probes.store(scene.victim.disk, PATIENCE) for _ in range(SLOW_PROBES))
    return any(error == "" and seconds > STALL_SECONDS / 2 for error, seconds in stores)


def deaf(scene: Scene) -> AbstractContextManager[None]:
    return faults.inbound_cut([scene.victim], scene.others)


def is_deaf(scene: Scene) -> bool:
    return _has_links(scene, inbound=False, outbound=True, others=_networks(scene.others))


def mute(scene: Scene) -> AbstractContextManager[None]:
    return faults.outbound_cut([scene.victim], scene.others)


def is_mute(scene: Scene) -> bool:
    return _has_links(scene, inbound=True, outbound=False, others=_networks(scene.others))


def no_tcp(scene: Scene) -> AbstractContextManager[None]:
    return faults.no_tcp([scene.victim], scene.others)


def has_only_udp(scene: Scene) -> bool:
    victim, others = scene.victim.network, _networks(scene.others)
    return (not any(probes.connects(victim, one) or probes.connects(one, victim) for one in others)
            and _has_links(scene, inbound=True, outbound=True, others=others))


def cut_link(scene: Scene) -> AbstractContextManager[None]:
    """The link to the leader; the leader itself loses that to a voter."""
    return faults.partition([scene.victim], scene.others[:1])


def has_one_cut_link(scene: Scene) -> bool:
    cut, *whole = _networks(scene.others)
    return (_has_links(scene, inbound=False, outbound=False, others=[cut])
            and _has_links(scene, inbound=True, outbound=True, others=whole))


@contextmanager
def no_descriptors(scene: Scene) -> Iterator[None]:
    """As with a leak, the agent and etcd keep their descriptors, but get no new ones."""
    for daemon in daemons_of([scene.victim]):
        if daemon is not scene.victim.holder:
            resource.prlimit(daemon.pid, resource.RLIMIT_NOFILE, (DESCRIPTORS_LEFT,) * 2)
    yield


def accepts_nobody(scene: Scene) -> bool:
    return scene.victim.agent.is_running() and not probes.accepts_requests(scene.victim)


ALL = {
    "power": Fault(power, is_off, spares_program=False),
    "pause": Fault(pause, is_paused, spares_program=False),
    "full-disk": Fault(full_disk, is_full, spares_program=True),
    "hanging-disk": Fault(hanging_disk, is_hanging, spares_program=True),
    "slow-disk": Fault(slow_disk, is_slow, spares_program=True),
    "deaf": Fault(deaf, is_deaf, spares_program=False),
    "mute": Fault(mute, is_mute, spares_program=False),
    "no-tcp": Fault(no_tcp, has_only_udp, spares_program=False),
    "cut-link": Fault(cut_link, has_one_cut_link, spares_program=True),
    "no-descriptors": Fault(no_descriptors, accepts_nobody, spares_program=True),
}
