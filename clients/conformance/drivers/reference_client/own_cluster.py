# SPDX-FileCopyrightText: The rollcall authors
# SPDX-License-Identifier: Apache-2.0
"""Keeps a client in the cluster that has served it."""
import dataclasses
import logging
import time

#: How long the client tries to reach its cluster before it takes the id that a restored or
#: recovered one offers. A longer pause between two requests does not count as trying.
SEARCH_SECONDS = 3


@dataclasses.dataclass(frozen=True)
class Attempt:
    agent: str
    #: The id in the request's header.
    sent: str
    began: float


@dataclasses.dataclass
class _Search:
    """It begins with an offer, and ends when the client's own cluster answers."""

    #: Moves forward by the time for which the client was idle.
    began: float
    missed: float
    #: For each agent that was tried, whether its latest answer was an offer.
    misses: dict[str, bool] = dataclasses.field(default_factory=dict)


class OwnCluster:
    def __init__(self, agents: list[str]) -> None:
        self._agents = agents
        self._set_id("")

    def _set_id(self, cluster: str) -> None:
        self.id = cluster
        self._refusers: set[str] = set()
        self._reported: set[str] = set()
        self._search: _Search | None = None

    def begin(self, agent: str) -> Attempt:
        """Decides what a request sends. Once all agents have refused, the first gets no id."""
        return Attempt(agent, "" if self._begins_anew_at(agent) else self.id, time.monotonic())

    def is_refused_by(self, agent: str) -> bool:
        return agent in self._refusers

    def accepts(self, attempt: Attempt, status: int, told: str, is_offer: bool) -> bool:
        """Takes the outcome of every request, with the status 0 if there was no answer."""
        agent, sent = attempt.agent, attempt.sent
        if not sent and self._begins_anew_at(agent):
            self._set_id("")
        is_other, is_served = told not in ("", self.id), status in (200, 404)
        if is_other and self.id and (is_served or sent != self.id):
            return False  # one of the two ids has changed while the request was under way
        if status == 421 and sent and sent == self.id:
            self._refusers.add(agent)
            if agent not in self._reported:
                self._reported.add(agent)
                logging.warning("the agent at %s is in another cluster", agent)
        if is_served and is_other:
            self._set_id(told)
        elif is_served or (told and told == self.id):
            self._refusers, self._search = set(), None
        elif self._ends_search(attempt, is_offer and is_other):
            self._set_id(told)
            logging.warning("following the restored or recovered cluster at %s", agent)
        return True

    def _begins_anew_at(self, agent: str) -> bool:
        return agent == self._agents[0] and self._refusers >= set(self._agents)

    def _ends_search(self, attempt: Attempt, is_offer: bool) -> bool:
        """Notes that the attempt has missed the client's cluster. True means: take its offer."""
        now = time.monotonic()
        if is_offer and not self._search:
            self._search = _Search(now, now)
        search = self._search
        if not search or attempt.began < search.began:
            return False
        if (pause := attempt.began - search.missed) > SEARCH_SECONDS:
            search.began += pause
            search.misses.clear()  # those agents may be back
        search.missed, search.misses[attempt.agent] = now, is_offer
        offering = [agent for agent in self._agents if search.misses.get(agent)]
        has_tried_all = search.misses.keys() >= set(self._agents)
        has_waited = now - search.began >= SEARCH_SECONDS
        return has_tried_all and has_waited and offering[:1] == [attempt.agent]
