# SPDX-FileCopyrightText: The rollcall authors
# SPDX-License-Identifier: Apache-2.0
"""The ways in which a scripted agent can misbehave."""
import asyncio
import itertools
from collections.abc import Callable

from http_server import head, response
from scripted_agents import Request, Script, error
from transcript import Call


async def silence(_: Request) -> None:
    """Leaves the connection open, and never answers."""


async def lose_answer(request: Request) -> None:
    request.decide()
    request.exchange.hang_up()


async def trickle(request: Request) -> None:
    """Sends the head and half of the body, and then a byte now and then, but never the last."""
    data = request.response()
    half = (data.index(b"\r\n\r\n") + len(data)) // 2
    request.exchange.write(data[:half])
    for at in range(half, len(data) - 1):
        await asyncio.sleep(0.4)
        request.exchange.write(data[at:at + 1])


def slow(seconds: float, then: Script | None = None) -> Script:
    """Without another script, it decides at once, and only its answer is late."""
    async def script(request: Request) -> None:
        if then is None:
            request.decide()
        await asyncio.sleep(seconds)
        if then is None:
            request.answer()
        else:
            await then(request)

    return script


def fail_calls(status: int = 503, code: str = "no-quorum",
               message: str = "no majority of voters can be reached",
               only: Callable[[Call], object] = lambda _: True) -> Script:
    async def script(request: Request) -> None:
        for call in filter(only, request.calls):
            call.answer = error(status, code, message)
        request.answer()

    return script


def fail_request(status: int, code: str, message: str) -> Script:
    async def script(request: Request) -> None:
        request.send(response(status, {"error": {"code": code, "message": message}}))

    return script


def send(data: bytes) -> Script:
    """As a server that is not an agent would."""
    async def script(request: Request) -> None:
        request.send(data)

    return script


def page(status: int) -> Script:
    """As a web server or a proxy would."""
    text = b"<html>Something went wrong</html>"
    return send(head(status, "Content-Type: text/html", f"Content-Length: {len(text)}") + text)


def quick_failures() -> list[Script]:
    """None of these is a refusal, and none makes the client wait."""
    return [fail_calls(), fail_calls(504, "timeout", "the outcome is unknown"), lose_answer,
            fail_request(504, "timeout", "the outcome is unknown"), page(502),
            fail_request(503, "overloaded", "too many requests are waiting"), page(200)]


def in_turn(scripts: list[Script]) -> Script:
    turns = itertools.cycle(scripts)
    return lambda request: next(turns)(request)


def keep_in(requests: list[Request]) -> Script:
    """Decides each request, and leaves its answer to the case."""
    async def script(request: Request) -> None:
        request.decide()
        requests.append(request)

    return script
