# SPDX-FileCopyrightText: The rollcall authors
# SPDX-License-Identifier: Apache-2.0
"""Hosts that are network namespaces on one bridge."""
import pathlib

import network
import samples
from machines import run


class Host(network.Network):
    def __init__(self, number: int) -> None:
        self.name = samples.host_name(number)
        self.cable = f"cable{number}"  # the device at the bridge
        super().__init__(self.cable, f"10.0.0.{number}")
        with self.entered():  # so that TCP counts as the segments of a real wire
            run("ip", "link", "set", "eth0", "gso_max_segs", "1")

    def unplug(self) -> None:
        """No other host gets a sign of it."""
        run("ip", "link", "set", self.cable, "nomaster")

    def plug(self, bridge: str = network.BRIDGE) -> None:
        run("ip", "link", "set", self.cable, "master", bridge)

    def packets(self) -> int:
        """Sent and received so far."""
        counts = pathlib.Path("/proc/net/dev").read_text().partition(f"{self.cable}:")[2].split()
        return int(counts[1]) + int(counts[9])


def create(count: int) -> list[Host]:
    network.create_bridge()
    return [Host(number + 1) for number in range(count)]
