# SPDX-FileCopyrightText: The rollcall authors
# SPDX-License-Identifier: Apache-2.0
"""Agents that speak `hold` and the bell, and answer as a case tells them to.

They decide nothing by themselves. A lock or a leadership is granted at its join unless the case
says otherwise, and no lease runs out.
"""
import collections
import dataclasses
import functools
import itertools
import json
import math
import re
import secrets
from collections.abc import Callable, Coroutine
from typing import Any

import http_server
import rules
from driver import Driver, Job
from expectations import Failure, expect, now, until
from http_server import Exchange
from stage import Stage
from transcript import Call, Hold, seconds_of

CALLS_MAX = 256
BODY_BYTES_MAX = 64 * 1024
NAME = re.compile(r"[A-Za-z0-9][A-Za-z0-9._-]{0,127}")
#: As after a recovery, tokens do not fit into 32 bits.
FIRST_TOKEN = 1_900_000_000_000_001
#: A later agent may add fields anywhere.
FUTURE = {"future": {"grants": [None, 1.5e300, "\"\\é\U0001f600"], "ended": True}}
FUTURE_TEXT = json.dumps(FUTURE)[1:-1]
TICKET = re.compile(r"t9-\d+-\w+")


def error(status: int, code: str, message: str) -> dict[str, Any]:
    return {"status": status, "error": {"code": code, "message": message}}


@dataclasses.dataclass(eq=False)
class Request:
    """A request to /v1/leases. Unless a script steps in, it gets decide() and then answer()."""

    agents: "ScriptedAgents"
    exchange: Exchange
    calls: list[Call]

    def decide(self) -> None:
        """Carries the calls out."""
        for call in self.calls:
            call.answer = call.answer or self.agents.decide(call)

    def response(self) -> bytes:
        self.decide()
        body: dict[str, Any] = {"answers": [call.answer for call in self.calls], **FUTURE}
        if self.calls[0].beside.get("bell") and not self.agents.bell_of(self.calls[0]):
            body["unknown_bell"] = True
        return http_server.response(200, body)

    def answer(self) -> None:
        self.send(self.response())

    def send(self, data: bytes) -> None:
        """Sends a whole response, which need not be that of an agent."""
        if self.exchange.is_open:
            for call in self.calls:
                call.answered = now()
            body = data.rpartition(b"\r\n\r\n")[2].decode().replace(f", {FUTURE_TEXT}", "")
            self.agents.log(self.calls[0].agent, f"> {data[9:12].decode()} {body}")
            self.exchange.write(data)


Script = Callable[[Request], Coroutine[Any, Any, None]]


@dataclasses.dataclass
class _Rule:
    script: Script
    when: Callable[[Call], object]
    times: float


class ScriptedAgents:
    def __init__(self, stage: Stage) -> None:
        self.addresses: list[str] = []
        #: In the order of their first calls.
        self.holds: list[Hold] = []
        self.requests: list[Request] = []
        self.valid_ms, self.again_ms = 570_000, 100
        self.grants_at_join = True
        #: A worker gets this many shards when it joins, all with the same token.
        self.shards_at_join = 0
        #: Unless it is 200, there is no bell.
        self.bell_status = 200
        self.bell_requests = 0
        self.bells: dict[tuple[int, str], Exchange] = {}
        #: The id of each agent's cluster. One without an id is like an agent of 0.4.0.
        self.clusters: dict[int, str] = {}
        #: The clusters to whose clients every agent offers its own id, as after a restore.
        self.predecessors: set[str] = set()
        #: These agents close each connection without an answer, and record nothing.
        self.down: set[int] = set()
        #: These agents answer every request with 503.
        self.without_quorum: set[int] = set()
        #: The agents that have refused a request as one of another cluster, once for each.
        self.refusals: list[int] = []
        #: The agent that has got each call of `set_meta`, and the call's meta.
        self.meta_calls: list[tuple[int, dict[str, str]]] = []
        #: Each answers one such call, or leaves it open. Without one, the call succeeds.
        self.meta_scripts: collections.deque[Callable[[Exchange], None]] = collections.deque()
        self._stage = stage
        self._api_token = secrets.token_urlsafe()
        self._by_id: dict[str, Hold] = {}
        self._tokens = itertools.count(FIRST_TOKEN)
        self._rules: list[_Rule] = []
        stage.judges.append(lambda: rules.breaches(self.holds, stage.jobs()))

    @classmethod
    async def start(cls, stage: Stage, count: int = 1) -> "ScriptedAgents":
        agents = cls(stage)
        for number in range(count):
            server = await http_server.serve(functools.partial(agents._on_request, number))
            stage.callback(server.close)
            agents.addresses.append("{}:{}".format(*server.sockets[0].getsockname()))
        return agents

    async def driver(self) -> Driver:
        return await self._stage.start_driver(
            {"ROLLCALL_HTTP": ",".join(self.addresses), "ROLLCALL_TOKEN": self._api_token})

    def script(self, script: Script, when: Callable[[Call], object] = lambda _: True,
               times: float = math.inf) -> None:
        """Gives it the requests that have such a call. The earliest script that fits gets them."""
        self._rules.append(_Rule(script, when, times))

    def heal(self) -> None:
        self._rules.clear()

    async def hold(self, job: Job, count: int = 1) -> Hold:
        """Waits until so many holds have called for the job's group, and returns the last."""
        def holds() -> list[Hold]:
            return [hold for hold in self.holds if hold.group == job.group]

        await until(lambda: len(holds()) >= count or job.outcome,
                    f"hold number {count} joins {job.group}, with a new id")
        expect(len(holds()) >= count,
               f"the {job.kind} has ended instead of joining: {job.outcome} {job.message}")
        return holds()[count - 1]

    def grant(self, hold: Hold, shard: int = 0) -> int:
        hold.asked.discard(shard)
        hold.grants[shard] = next(self._tokens)
        return hold.grants[shard]

    def bell_of(self, call: Call) -> Exchange | None:
        bell = self.bells.get((call.agent, call.beside.get("bell", "")))
        return bell if bell and bell.is_open else None

    def ring(self, hold: Hold) -> None:
        """Rings the bell that the hold's latest call has named, if that is open."""
        if bell := self.bell_of(hold.calls[-1]):
            ids = json.dumps({"ids": ["a-hold-that-has-ended", hold.id]})
            self.log(hold.calls[-1].agent, f"rings for {hold.id}")
            bell.write_chunk(f"event: bell\ndata: {ids}\n\n")

    def log(self, agent: int, line: str) -> None:
        line = f"agent {agent + 1}  {line[:2000]}"
        self._stage.log(line, gist=TICKET.sub("", line))

    def decide(self, call: Call) -> dict[str, Any]:
        hold, member = call.hold, call.fields.get("member") or {}
        if call.is_end:
            is_gone = hold.ended not in ("", "drained") and call.fields.get("ticket")
            hold.ended = "lost" if is_gone else "left"
        if hold.ended:
            return {"ended": {"reason": hold.ended, "message": f"{hold.id} is {hold.ended}"}}
        if not hold.tickets and self.grants_at_join and not member.get("shards"):
            self.grant(hold)
        if not hold.tickets and member.get("shards"):
            hold.grants |= dict.fromkeys(range(self.shards_at_join), next(self._tokens))
        if call.fields.get("drain"):
            hold.asked |= hold.grants.keys()
        for shard, token in () if hold.ignores_releases else call.released:
            if hold.grants.get(shard) == token:
                del hold.grants[shard]
        hold.tickets.append(f"t9-{len(hold.tickets) + 1}-{secrets.token_hex(6)}")
        asked = {shard: {"asked": True} for shard in hold.asked}
        grants = [{"shard": shard, "token": token, **asked.get(shard, {})}
                  for shard, token in sorted(hold.grants.items())]
        leader = {} if grants or member.get("shards") else {"leader": "another-process"}
        return {"ticket": hold.tickets[-1], "valid_ms": self.valid_ms, "again_ms": self.again_ms,
                "watched": False, "grants": grants, **leader, **FUTURE}

    def _on_request(self, agent: int, exchange: Exchange) -> None:
        """Records the calls at once, so that they keep their order."""
        try:
            expect(exchange.headers.get("authorization") == f"Bearer {self._api_token}",
                   f"{exchange.method} {exchange.path} lacks the API token in ROLLCALL_TOKEN")
            exchange.cluster = self.clusters.get(agent, "")
            shown = exchange.headers.get("x-rollcall-cluster", exchange.cluster)
            match exchange.method, exchange.path:
                case _ if agent in self.down:
                    exchange.hang_up()
                case _ if exchange.cluster and shown != exchange.cluster:
                    self.log(agent, f"< {exchange.method} {exchange.path} of {shown} > 421")
                    self.refusals.append(agent)
                    code = "related-cluster" if shown in self.predecessors else "other-cluster"
                    refusal = error(421, code, "this agent belongs to another cluster")
                    exchange.write(http_server.response(421, refusal))
                case _ if agent in self.without_quorum:
                    exchange.write(http_server.response(503, error(503, "no-quorum", "no leader")))
                case "POST", "/v1/leases":
                    self._on_calls(agent, exchange)
                case "GET", "/v1/watches":
                    self._open_bell(agent, exchange)
                case _:
                    exchange.write(http_server.response(404, error(404, "unknown-path", "")))
        except (ValueError, LookupError, TypeError, AttributeError) as problem:
            self._stage.fail(Failure(f"malformed request ({problem!r}): {exchange.body[:300]!r}"))
        except Failure as failure:
            self._stage.fail(failure)

    def _on_calls(self, agent: int, exchange: Exchange) -> None:
        self.log(agent, f"< {exchange.body.decode()}")
        expect(len(exchange.body) <= BODY_BYTES_MAX, "a request is larger than 64 KiB")
        beside = json.loads(exchange.body)
        all_fields = beside.pop("calls")
        expect(0 < len(all_fields) <= CALLS_MAX, f"a request has {len(all_fields)} calls")
        timeout = seconds_of(exchange.query.get("timeout", ""))
        expect(timeout, "a request lacks `?timeout=`, or its unit")
        if any(fields["action"] == "set_meta" for fields in all_fields):
            expect(len(all_fields) == 1, "a call of `set_meta` shares its request")
            self._on_meta(agent, exchange, all_fields[0])
            return
        request = Request(self, exchange, [
            Call(self._hold_of(fields), fields, agent, beside, exchange.connection, now(), timeout)
            for fields in all_fields])
        self.requests.append(request)
        for call in request.calls:
            call.hold.calls.append(call)
        for rule in self._rules:
            if rule.times and any(map(rule.when, request.calls)):
                rule.times -= 1
                self._stage.spawn(rule.script(request))
                return
        request.answer()

    def _on_meta(self, agent: int, exchange: Exchange, fields: dict[str, Any]) -> None:
        hold = self._by_id[fields["id"]]
        expect(fields["group"] == hold.group and fields["ticket"] in hold.tickets,
               f"`set_meta` lacks the group or a ticket of {hold}")
        self.meta_calls.append((agent, fields["meta"]))
        if self.meta_scripts:
            self.meta_scripts.popleft()(exchange)
        else:
            exchange.write(http_server.response(200, {"answers": [{"position": FUTURE}]}))

    def _hold_of(self, fields: dict[str, Any]) -> Hold:
        expect(fields["action"] == "hold", f"a call has the action {fields['action']}")
        expect(NAME.fullmatch(fields["id"]), f"an agent would refuse the id {fields['id']!r}")
        if (hold := self._by_id.get(fields["id"])) is None:
            hold = self._by_id[fields["id"]] = Hold(fields["id"], fields["group"])
            self.holds.append(hold)
        expect(hold.group == fields["group"], f"rule 1: two groups have a hold with id {hold.id}")
        return hold

    def _open_bell(self, agent: int, exchange: Exchange) -> None:
        self.bell_requests += 1
        self.log(agent, f"< GET /v1/watches > {self.bell_status}")
        if self.bell_status != 200:
            refusal = error(self.bell_status, "too-many-streams", "this agent has no bell for you")
            exchange.write(http_server.response(self.bell_status, refusal))
            return
        bell = secrets.token_hex(13)
        self.bells[agent, bell] = exchange
        exchange.write(http_server.head(200, "Content-Type: text/event-stream",
                                        "Transfer-Encoding: chunked"))
        for piece in ("event: str", f'eam\ndata: {{"id":"{bell}"}}\n', "\n: a comment\n\n"):
            exchange.write_chunk(piece)
