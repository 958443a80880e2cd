# SPDX-FileCopyrightText: The rollcall authors
# SPDX-License-Identifier: Apache-2.0
"""Changes the meta of a hold, on a connection of its own so that no renewal waits for it."""
import asyncio
import contextlib
import json
from typing import Any

from . import errors
from .session import failure_of
from .transport import FAILURES, Connection

META_SECONDS = 3
#: After these, the agent has certainly done nothing.
WITHOUT_EFFECT = ("no-quorum", "overloaded")


async def _answer_of(agent: str, call: dict[str, Any]) -> dict[str, Any]:
    with contextlib.closing(Connection(agent)) as connection:
        async with asyncio.timeout(META_SECONDS * 9 / 8):
            status = await connection.request("POST", f"/v1/leases?timeout={META_SECONDS}s",
                                              json.dumps({"calls": [call]}).encode())
            reply = json.loads(await connection.body())
    if status == 400:
        raise errors.TooOld(f"the agent at {agent} must be upgraded to 0.5.0 or later")
    answer: dict[str, Any] = reply["answers"][0] if status == 200 else reply | {"status": status}
    return answer


async def send_meta(agents: list[str], call: dict[str, Any]) -> None:
    """It moves on only if nothing was done, because a late change could overtake a later one."""
    for agent in agents:
        try:
            answer = await _answer_of(agent, call)
        except ConnectionRefusedError as refusal:
            failure: errors.Error = errors.Unavailable(f"cannot connect to {agent}: {refusal}")
            continue
        except FAILURES as unknown:
            raise errors.Unavailable(f"the agent at {agent} is silent: {unknown!r}") from None
        if "position" in answer:
            return
        code, text = answer["error"]["code"], answer["error"]["message"]
        if code == "unknown-member":
            raise errors.Lost(text)
        if text.startswith("needs-upgrade:"):
            raise errors.TooOld(text)
        failure = failure_of(agent, answer["status"], text).error
        if code not in WITHOUT_EFFECT:
            break
    raise failure
