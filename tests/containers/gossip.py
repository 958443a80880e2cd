# SPDX-FileCopyrightText: The rollcall authors
# SPDX-License-Identifier: Apache-2.0
"""The seven members of deploy/compose/gossip: stopped, killed, replaced."""
from box import SOURCE, Project, eventually, expect, run

NAMES = [f"node{number}" for number in range(1, 8)]


def check() -> None:
    project = Project(SOURCE / "deploy/compose/gossip")
    project.compose("up", "--detach", *NAMES)

    def all_are(state: str, *names: str) -> bool:
        states = project.states("node1")
        return len(states) == len(NAMES) and all(states[name] == state for name in names)

    eventually("all seven are there", lambda: all_are("alive", *NAMES))
    project.rollcall("node1", "bootstrap")
    expect(project.json("node1", "protocol")["detector"] == "gossip", "it is another detector")
    services = project.json("node7", "services")["services"]
    expect({one["service"]: one["count"] for one in services} == {"web": 3, "api": 3, "cache": 2},
           f"other services: {services}")

    project.compose("stop", "node3")
    expect(project.exit_code("node3") == 0, "it did not leave in time")
    eventually("it has left", lambda: all_are("left", "node3"))
    run("podman", "kill", project.container("node4"))
    eventually("it has failed", lambda: all_are("failed", "node4"))
    # A new container has another address, and an empty disk.
    run("podman", "rm", project.container("node4"))
    project.compose("up", "--detach", *NAMES)
    eventually("all are back", lambda: all_are("alive", *NAMES))
    eventually("the cluster is whole", lambda: project.rollcall("node4", "health", "ready"))

    project.compose("up", "--detach", "node8")
    eventually("the eighth has joined", lambda: project.states("node1").get("node8") == "alive")
