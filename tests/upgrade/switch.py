# SPDX-FileCopyrightText: The rollcall authors
# SPDX-License-Identifier: Apache-2.0
"""The switch to the new version of the registry's commands."""
import signal
import time

import processes
from agents import Agent
from failures import Failures
from fleet import TIMEOUT_SECONDS, Fleet, wait_until

PREVIOUS_VERSION = 6


def version_at(member: Agent) -> int:
    """The previous release does not tell its version."""
    status = member.request("GET", "/v1/status")["agreement"]
    return int(status.get("registry_version", PREVIOUS_VERSION))


class Switch:
    def __init__(self, fleet: Fleet, problems: list[str]) -> None:
        self._fleet, self._problems = fleet, problems

    def check(self, version: int) -> None:
        running = [one for one in self._fleet.members if not one.process.has_ended()]
        self._problems += [f"{one.name} has version {version_at(one)}, not {version}"
                           for one in running if version_at(one) != version]

    def start_last_and_kill_leader(self, last: Agent, failures: Failures) -> None:
        """The log is frozen meanwhile, so the leader proposes the switch but cannot commit it."""
        others = self._fleet.others(last)
        name = others[0].request("GET", "/v1/status")["agreement"]["leader"]
        leader = next(one for one in others if one.name == name)
        failures.excuse(leader)
        frozen = self._fleet.log_keepers_beside(leader, last)
        for process in frozen:
            process.signal(signal.SIGSTOP)
        try:
            last.start()
            processes.wait_until(f"{leader.name} to hear of {last.name}",
                                 lambda: leader.states().get(last.name) == "alive",
                                 step=0.005, patience=TIMEOUT_SECONDS)
            time.sleep(0.02)
            if version_at(leader) != PREVIOUS_VERSION:
                self._problems.append("the switch was over before the leader was killed")
            leader.process.end()
        finally:
            for process in frozen:
                process.signal(signal.SIGCONT)
        wait_until("another leader to finish the switch", lambda: all(
            version_at(one) > PREVIOUS_VERSION for one in others if one is not leader))
        leader.start()
