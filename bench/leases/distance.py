# SPDX-FileCopyrightText: The rollcall authors
# SPDX-License-Identifier: Apache-2.0
"""Puts distance between hosts, with a switch that delays each frame. Not all kernels have netem."""
import collections
import fcntl
import os
import select
import socket
import struct
import threading
import time

from lan import Host
from machines import run

TUNSETIFF, IFF_TAP, IFF_NO_PI = 0x400454CA, 0x2, 0x1000


def _tap_for(host: Host) -> int:
    name, bridge = f"{host.cable}tap", f"{host.cable}end"
    tap = os.open("/dev/net/tun", os.O_RDWR)
    fcntl.ioctl(tap, TUNSETIFF, struct.pack("16sH22x", name.encode(), IFF_TAP | IFF_NO_PI))
    run("ip", "link", "add", bridge, "up", "type", "bridge")
    run("ip", "link", "set", name, "master", bridge, "up")
    host.plug(bridge)
    return tap


def _switch(taps: list[int], delay: float) -> None:
    os.setpriority(os.PRIO_PROCESS, threading.get_native_id(), -20)
    on_the_way: collections.deque[tuple[float, int, bytes]] = collections.deque()
    tap_of: dict[bytes, int] = {}  # by Ethernet address
    while True:
        wait = max(0, on_the_way[0][0] - time.monotonic()) if on_the_way else None
        for source in select.select(taps, [], [], wait)[0]:
            frame = os.read(source, 65536)
            tap_of[frame[6:12]] = source
            on_the_way.extend((time.monotonic() + delay, tap, frame) for tap in taps
                              if tap != source and tap_of.get(frame[:6], tap) == tap)
        while on_the_way and on_the_way[0][0] <= time.monotonic():
            os.write(*on_the_way.popleft()[1:])


def spread(hosts: list[Host], round_trip_seconds: float) -> None:
    taps = [_tap_for(host) for host in hosts]
    threading.Thread(target=_switch, args=(taps, round_trip_seconds / 2), daemon=True).start()


def round_trip(here: Host, there: Host) -> float:
    """The seconds of the quickest of some TCP handshakes."""
    with there.entered():
        listener = socket.create_server((there.address, 0))
    samples = []
    with listener, here.entered():
        for _ in range(9):
            begin = time.monotonic()
            with socket.create_connection(listener.getsockname(), 5):
                samples.append(time.monotonic() - begin)
    return min(samples)
