# SPDX-FileCopyrightText: The rollcall authors
# SPDX-License-Identifier: Apache-2.0
"""Programs that keep renewing short leases, as docs/holds.md says, and must never lose them."""
import threading
import time
from collections.abc import Sequence

from agents import Agent, Json
from fleet import REQUEST_ERRORS, SIZE, read_group, wait_until

# The default, for which docs/guarantees.md promises that a healthy holder keeps its lease.
TTL_SECONDS = 10
CALL_SECONDS = TTL_SECONDS / (2 * SIZE)
RETRY_SECONDS = 0.25
# A group, its terms, and the number of grants of each holder in the order in which they join.
WORK: list[tuple[str, Json, list[int]]] = [
    ("short-lock", {}, [1, 0]),
    ("short-semaphore", {"limit": 2}, [1, 1, 0]),
    ("short-shards", {"shards": 8, "balance_after": "0s"}, [8])]


class Holder(threading.Thread):
    """Calls one agent after the other, so that old and new agents read each other's tickets."""

    def __init__(self, agents: Sequence[Agent], group: str, name: str, terms: Json) -> None:
        super().__init__(daemon=True, name=name)
        self.group = group
        self.grants: list[Json] | None = None
        self.renewals = 0
        self.margin_seconds = float(TTL_SECONDS)  # the least that was left of the lease
        self.loss = ""
        self._agents = agents
        self._call: Json = {"action": "hold", "group": group, "id": name,
                            "member": {"ttl": f"{TTL_SECONDS}s"} | terms}
        self._is_settled = False
        self._deadline = float("inf")
        self._stopping = threading.Event()

    def settle(self, grants: int) -> None:
        """Waits for this many grants, which must not change afterwards."""
        wait_until(f"{self.name} to have {grants} grants",
                   lambda: self.grants is not None and len(self.grants) == grants)
        self._is_settled = True

    def run(self) -> None:
        calls, due = 0, 0.0
        while not self.loss and not self._stopping.wait(max(0, due - time.monotonic())):
            calls += 1
            due = self._renew(self._agents[calls % len(self._agents)])

    def _renew(self, agent: Agent) -> float:
        """Returns when the next call is due."""
        sent = time.monotonic()
        try:
            answer, = agent.request("POST", f"/v1/leases?timeout={CALL_SECONDS:g}s",
                                    {"calls": [self._call]}, CALL_SECONDS * 9 / 8)["answers"]
        except REQUEST_ERRORS as error:
            answer = {"error": str(error)}
        self.margin_seconds = min(self.margin_seconds, self._deadline - time.monotonic())
        has_changed = self._is_settled and answer.get("grants", self.grants) != self.grants
        if self.margin_seconds <= 0:
            self.loss = f"has passed its deadline; the last answer, of {agent.name}, was {answer}"
        elif "ended" in answer or has_changed or answer.get("status", 500) < 500:
            self.loss = f"had {self.grants}, and got {answer} from {agent.name}"
        if "ticket" not in answer:
            return sent + RETRY_SECONDS
        self._call.pop("member", None)
        self._call["ticket"], self.grants = answer["ticket"], answer["grants"]
        self._deadline = sent + answer["valid_ms"] / 1000
        self.renewals += 1
        return sent + float(answer["again_ms"]) / 1000

    def stop(self) -> None:
        self._stopping.set()
        self.join()


class Holders:
    def __init__(self, members: Sequence[Agent], problems: list[str]) -> None:
        self._members, self._problems = members, problems
        self._holders: list[Holder] = []

    def start(self) -> None:
        for group, terms, grants in WORK:
            for number, count in enumerate(grants):
                # They begin at different agents, so that some always call the one that restarts.
                first = len(self._holders) % len(self._members)
                agents = [*self._members[first:], *self._members[:first]]
                self._holders.append(Holder(agents, group, f"{group}-{number}", terms))
                self._holders[-1].start()
                self._holders[-1].settle(count)

    def await_renewals(self) -> None:
        """A holder learns of a loss only from its next call."""
        for holder, before in [(one, one.renewals) for one in self._holders]:
            wait_until(f"{holder.name} to renew",
                       lambda: holder.renewals > before or bool(holder.loss))

    def stop(self) -> None:
        for holder in self._holders:
            holder.stop()
        self._problems += [f"{one.name} {one.loss}" for one in self._holders if one.loss]

    def check_expiry(self, member: Agent) -> None:
        """The leases have lasted only because they were renewed."""
        for group, _, _ in WORK:
            wait_until(f"the leases of {group} to run out", lambda: not read_group(member, group))

    def summary(self) -> str:
        return (f"{len(self._holders)} leases of {TTL_SECONDS} s kept through "
                f"{sum(one.renewals for one in self._holders)} renewals, with at least "
                f"{min(one.margin_seconds for one in self._holders):.1f} s left")
