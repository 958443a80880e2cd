# SPDX-FileCopyrightText: The rollcall authors
# SPDX-License-Identifier: Apache-2.0
"""A service that an application offers through its sidecar belongs to that application's pod."""
import application
import kube
from box import eventually
from members import NAMES, Api, rollcall

REPEATS = 10


def expect_instances(api: Api, pods: list[str]) -> None:
    wanted = sorted((name, kube.address_of(name)) for name in pods)

    def found(member: str) -> list[tuple[str, str]]:
        instances = api.ask("GET", "/v1/services/web?critical=true", pod=member)["instances"]
        return sorted((one["member"], one["address"]) for one in instances)

    eventually(f"all members list exactly {wanted}",
               lambda: all(found(member) == wanted for member in NAMES))


def check(api: Api) -> None:
    with application.running(application.IDLE) as (first, second):
        rollcall(second, "service", "register", "web", "--port=80", "--ttl=1h")
        # Behind a load balancer, these would make several instances, and most reports would fail.
        for _ in range(REPEATS):
            rollcall(first, "service", "register", "web", "--port=80", "--ttl=1h")
            rollcall(first, "service", "report", "web", "passing")
        expect_instances(api, [first, second])
        eventually("the other pod finds the service",
                   lambda: f"{kube.address_of(first)}:80" in rollcall(second, "service", "lookup",
                                                                      "web"))

        rollcall(first, "service", "deregister", "web")
        expect_instances(api, [second])
        kube.kubectl("delete", "pod", second)
        expect_instances(api, [])
