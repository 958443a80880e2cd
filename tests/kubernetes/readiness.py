# SPDX-FileCopyrightText: The rollcall authors
# SPDX-License-Identifier: Apache-2.0
"""Pods are in the Service while writes through them succeed, and only then."""
import kube
from box import eventually, expect
from members import NAMES, Api

WRITE = "/v1/groups/readiness/members/w1"


def break_pod(name: str) -> None:
    """Its agent stops, and does not start again until the pod is deleted."""
    kube.kubectl("set", "image", f"pod/{name}", "rollcall=localhost/missing:1")
    eventually(f"{name} has stopped", lambda: not kube.has_started(kube.pod(name)))


def expect_ready(names: list[str]) -> None:
    eventually(f"exactly {names} are ready", lambda: kube.ready_pods("rollcall") == names, 180)


def check(api: Api) -> None:
    first, second, third = NAMES
    break_pod(third)
    for name in (first, second):
        kube.kubectl("delete", "pod", name)
        eventually(f"{name} accepts writes", lambda: api.ask("PUT", WRITE, pod=name))
        expect(not kube.has_started(kube.pod(name)),
               f"{name} would not hold an update back, although a voter is missing")
        expect_ready([first, second])
    eventually("the Service accepts writes with two of three voters", lambda: api.ask("PUT", WRITE))

    break_pod(second)
    expect_ready([])
    expect(not api.accepts("PUT", WRITE, pod=first), "one of three voters accepts a write")
    eventually("the Service reaches no member", lambda: not api.accepts("GET", "/healthz"))
    api.ask("GET", "/v1/groups/readiness", pod=first)

    kube.kubectl("delete", "pod", second, third)
    expect_ready(NAMES)
    eventually("the Service accepts writes again", lambda: api.ask("PUT", WRITE))
    restarts = kube.pod(first)["status"]["containerStatuses"][0]["restartCount"]
    expect(restarts == 0, f"the outage made Kubernetes restart {first}")
