# SPDX-FileCopyrightText: The rollcall authors
# SPDX-License-Identifier: Apache-2.0
"""A program on every host, each with a lease of its own."""
import itertools

import remote
from lan import Host
from systems import System


class Jobs:
    def __init__(self, system: System, ttl: float) -> None:
        self._system, self._ttl, self._numbers = system, ttl, itertools.count()
        self.programs: dict[Host, remote.Program] = {}
        self.locks: dict[Host, str] = {}

    def start_missing(self) -> None:
        missing = [host for host in self._system.hosts if host not in self.programs]
        for host in missing:
            self.programs[host] = self._system.client(host, self._ttl)
            self.locks[host] = f"job-{next(self._numbers)}"
        for host in missing:
            self.programs[host].call("want", self.locks[host])
            self.programs[host].call("since", self.locks[host])

    def kill(self, host: Host) -> None:
        self.programs.pop(host).kill()

    def end_losers(self) -> list[Host]:
        """Those that have lost their lease at any time since they started."""
        losers = [host for host, program in self.programs.items()
                  if not program.call("has_kept", self.locks[host])]
        for host in losers:
            self.kill(host)
        return losers
