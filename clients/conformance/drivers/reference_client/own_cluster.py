# SPDX-FileCopyrightText: The rollcall authors
# SPDX-License-Identifier: Apache-2.0
"""Keeps a client in the cluster that has served it."""
import logging


class OwnCluster:
    def __init__(self, agents: list[str]) -> None:
        self.id = ""
        self._agents = agents
        self._refusers: set[str] = set()
        self._reported: set[str] = set()

    def id_for(self, agent: str) -> str:
        """What a request sends. Once all agents have refused, the first gets no id."""
        return "" if self._begins_anew_at(agent) else self.id

    def is_refused_by(self, agent: str) -> bool:
        return agent in self._refusers

    def accepts(self, agent: str, sent: str, status: int, told: str) -> bool:
        """Takes the outcome of every request, with the status 0 if there was no answer."""
        if not sent and self._begins_anew_at(agent):
            self.id, self._refusers = "", set()
        is_other = told not in ("", self.id)
        if is_other and self.id not in ("", sent):
            return False  # the request was under way when the client learnt its id
        if status == 421 and sent and sent == self.id:
            self._refusers.add(agent)
            if agent not in self._reported:
                self._reported.add(agent)
                logging.warning("the agent at %s is in another cluster", agent)
        is_served = status in (200, 404)
        if is_served and is_other:
            self.id, self._reported = told, set()
        if is_served or (told and told == self.id):
            self._refusers.clear()
        return True

    def _begins_anew_at(self, agent: str) -> bool:
        return agent == self._agents[0] and self._refusers >= set(self._agents)
