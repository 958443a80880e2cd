# SPDX-FileCopyrightText: The rollcall authors
# SPDX-License-Identifier: Apache-2.0
"""A group whose shards move one at a time, from a worker that is drained to another."""
import agents
from processes import GaveUp, wait_until

GROUP = "clicks"
PATH = f"/v1/groups/{GROUP}"
OLD, NEW = (f"ip-10-77-0-{number}-4711-0k3v9x0q2m1zd" for number in (1, 2))


class Shards:
    def __init__(self, agent: agents.Agent, count: int) -> None:
        self._agent = agent
        for worker in OLD, NEW:
            agent.request("PUT", f"{PATH}/members/{worker}",
                          {"ttl": "1h", "shards": count, "hand_over_time": "1h"})
        agent.request("POST", f"{PATH}/members/{OLD}/drain")

        def asked() -> list[agents.Json]:
            return [{"shard": one["shard"], "token": one["token"]}
                    for one in agent.request("GET", f"{PATH}/shards")["shards"] if one["asked"]]
        self._asked = wait_until("the drain", asked)

    def move_one(self) -> int:
        """Returns the new view."""
        if not self._asked:
            raise GaveUp("no shard is left to move; raise --shards")
        answer = self._agent.request("POST", f"{PATH}/shards/release",
                                     {"id": OLD, "shards": [self._asked.pop()]})
        if not answer["changed"]:
            raise GaveUp(f"a release moved no shard: {answer}")
        return int(answer["view"])
