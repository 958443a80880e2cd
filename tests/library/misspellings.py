# SPDX-FileCopyrightText: The rollcall authors
# SPDX-License-Identifier: Apache-2.0
"""Mistakes that a type checker must find. It never runs: mypy reports each unused "ignore"."""
import rollcall


async def misspell(client: rollcall.Client, other: rollcall.aio.Client) -> None:
    rollcall.Clinet()  # type: ignore[attr-defined]
    rollcall.aio.Client(tokn="")  # type: ignore[call-arg]
    rollcall.Instance(adress="db1")  # type: ignore[call-arg]
    client.register_service("web", tagz=3)  # type: ignore[arg-type]
    client.register_service("web", check={"intervall": 1})  # type: ignore
    client.report_service("web", "fine")  # type: ignore[arg-type]
    await other.join_group("jobs", "a", tll=3)  # type: ignore[arg-type]
    other.lead("jobs", timout=0)  # type: ignore[call-arg]
    client.lead("jobs").run(["true"], chek=True)  # type: ignore[call-arg]
    print(client.members()[0].state == "dead")  # type: ignore[comparison-overlap]
