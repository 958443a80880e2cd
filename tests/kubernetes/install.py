# SPDX-FileCopyrightText: The rollcall authors
# SPDX-License-Identifier: Apache-2.0
"""The first installation, with the commands that the chart prints."""
import pathlib
import re
import shlex

import kube
from box import eventually, expect, run
from members import CHART, NAMES, Api, rollcall


def probe_has_failed(name: str) -> bool:
    events = kube.get(f"{kube.NAMESPACE}/events?fieldSelector=involvedObject.name%3D{name}")
    return any(re.search("Readiness probe failed.*503", one["message"]) for one in events["items"])


def check(program: pathlib.Path) -> Api:
    key = run(str(program), "keygen").strip()
    token, tokens = run(str(program), "token", "create", "operate").splitlines()
    kube.create({"apiVersion": "v1", "kind": "Secret", "metadata": {"name": "rollcall"},
                 "stringData": {"key": key, "token": token, "tokens": tokens + "\n"}})
    notes = kube.command("helm", "install", "rollcall", CHART)
    wait, found, roll_out, _ = map(shlex.split, re.findall(r"(?m)^  (kubectl .*)", notes))
    api = Api(token)

    eventually("the pods exist", lambda: sorted(kube.pods("rollcall")) == NAMES)
    kube.command(*wait)
    eventually("rollcall-0 is probed before the founding", lambda: probe_has_failed(NAMES[0]))
    expect(kube.ready_pods("rollcall") == [], "pods are ready before there is a Raft log")

    kube.command(*found)
    kube.command(*roll_out)
    eventually("all three vote", lambda: all(
        api.ask("GET", "/v1/status", pod=name)["agreement"]["voters"] == NAMES for name in NAMES))
    eventually("the Service answers", lambda: api.ask("GET", "/healthz"))
    api.ask("PUT", "/v1/groups/first/members/w1")
    for name in NAMES:
        expect("w1" in rollcall(name, "group", "members", "first", "--linearizable"),
               f"{name} lacks the first write")
    return api
