#!/usr/bin/python3
# SPDX-FileCopyrightText: The rollcall authors
# SPDX-License-Identifier: Apache-2.0
"""Checks where the real scheduler puts the chart's pods, and upgrades from the chart of 0.4.0.

It needs root, micromamba and the git history. The nodes are only objects, so it needs no build.
The last run's logs stay in build/kubernetes/placement-logs.
"""
import argparse
import collections
import os
import subprocess
import sys
import time
from collections.abc import Callable
from functools import partial

import chart
import control_plane
import kube
import node
import tools
from box import SOURCE, Failed, eventually, expect
from members import CHART

TOOLS, LOGS = SOURCE / "build/kubernetes/tools", SOURCE / "build/kubernetes/placement-logs"
PLACEMENTS = 20
SETTLE_SECONDS = 30


def helm(*words: str) -> None:
    kube.command("helm", *words)


def is_settled(name: str) -> bool:
    """Whether every pod is current, and is ready or has been refused by the scheduler."""
    wanted = kube.get(f"{kube.APPS}/statefulsets/{name}")
    pods = kube.pods(name).values()
    return (wanted["status"].get("observedGeneration") == wanted["metadata"]["generation"]
            and len(pods) == wanted["spec"]["replicas"]
            and all(pod["metadata"]["labels"]["controller-revision-hash"]
                    == wanted["status"]["updateRevision"] for pod in pods)
            and all(kube.is_ready(pod) or any(one.get("reason") == "Unschedulable" for one
                                              in pod["status"].get("conditions", []))
                    for pod in pods))


def settled_nodes(name: str) -> list[str]:
    """The node of each pod, or an empty name if it has none."""
    eventually(f"the pods of {name} settle", lambda: is_settled(name), SETTLE_SECONDS)
    return [pod["spec"].get("nodeName", "") for _, pod in sorted(kube.pods(name).items())]


def running_nodes(name: str) -> list[str]:
    eventually(f"all pods of {name} run", lambda: all(settled_nodes(name)), SETTLE_SECONDS)
    return settled_nodes(name)


def has_majority_in_one(places: list[str]) -> bool:
    return max(collections.Counter(places).values()) > len(places) // 2


def drain_each(name: str, nodes: str) -> list[list[str]]:
    """Drains and uncordons the nodes in turn, and returns the placement after each."""
    placements = []
    for one in nodes.split():
        kube.kubectl("drain", one, "--timeout=60s")
        settled_nodes(name)
        kube.kubectl("uncordon", one)
        placements.append(running_nodes(name))
    return placements


def expect_drains_to_keep_nodes_apart(name: str, nodes: str) -> None:
    shared = [one for one in drain_each(name, nodes) if has_majority_in_one(one)]
    expect(not shared, f"drains left a majority on one node: {shared}")


def install(nodes: str, *flags: str) -> list[str]:
    control_plane.reset(nodes)
    helm("install", "rollcall", CHART, *flags)
    return running_nodes("rollcall")


def check_drains() -> None:
    install("control node1 node2 node3")
    expect_drains_to_keep_nodes_apart("rollcall", "node1 node2 node3")


def check_zones() -> None:
    install("a1 a2 a3 b1 b2 b3 c1 c2 c3")
    shared = 0
    for _ in range(PLACEMENTS):
        for replicas in (0, 3):
            kube.send("PATCH", f"{kube.APPS}/statefulsets/rollcall",
                      {"spec": {"replicas": replicas}})
            nodes = running_nodes("rollcall")
        shared += has_majority_in_one([one[0] for one in nodes])
    expect(not shared, f"{shared} of {PLACEMENTS} placements have a majority in one zone")


def check_required_zones() -> None:
    install("a1 a2 b1 c1", "--set=spread.zones=required")
    for nodes in drain_each("rollcall", "a1 b1 c1"):
        expect(not has_majority_in_one([one[0] for one in nodes]), f"a drain left {nodes}")


def check_required_nodes() -> None:
    install("node1 node2 node3", "--set=spread.nodes=required")
    kube.kubectl("delete", "node", "node1")
    kube.kubectl("delete", "pods", "--field-selector=spec.nodeName=node1")
    nodes = settled_nodes("rollcall")
    expect(sorted(nodes) == ["", "node2", "node3"], f"without node1, the pods are on {nodes}")
    control_plane.add_node("node4")
    expect("node4" in running_nodes("rollcall"), "the new node has no pod")


def check_small_clusters() -> None:
    install("node1")
    install("node1 node2")
    install("control node1", "--set=spread.nodes=preferred")


def identities() -> dict[str, str]:
    found = kube.kubectl("get", "statefulsets,services,pdb,pvc", "--no-headers",
                         "--output=custom-columns=:kind,:metadata.name,:metadata.uid")
    return {f"{kind}/{name}": uid for kind, name, uid in map(str.split, found.splitlines())}


def check_upgrade(nodes: str, *, first: str = "0.4.0", reuse: bool = False,
                  nested: bool = False) -> None:
    """Installs the chart of `first`, and upgrades to that of 0.4.0 and then twice to this one.

    A release keeps the names, the spread and, with --reuse-values, the defaults of its first chart.
    """
    charts = [chart.released(node.HOME, first), chart.released(node.HOME), CHART]
    oldest, old, new = (chart.parent_of(one, node.HOME) if nested else one for one in charts)
    flags = ["--reuse-values"] if reuse else []
    name = "shop-rollcall" if nested and first == "0.4.0" else "shop"
    control_plane.reset(nodes)
    helm("install", "shop", oldest)
    running_nodes(name)
    helm("upgrade", "shop", old, *flags)
    running_nodes(name)
    before, first_pods = identities(), kube.pods(name)
    for _ in range(2):
        serving = kube.pods(name).values()
        helm("upgrade", "shop", new, *flags)
        expect(identities() == before, f"{before} became {identities()}")
        for service in (name, f"{name}-api"):
            selector = kube.get(f"{kube.NAMESPACE}/services/{service}")["spec"]["selector"]
            expect(all(chart.selects(selector, pod) for pod in serving),
                   f"{service} drops the pods that are not replaced yet")
        running_nodes(name)
    for pod_name, pod in kube.pods(name).items():
        for field in ("securityContext", "volumes"):
            expect(pod["spec"][field] == first_pods[pod_name]["spec"][field],
                   f"{field} has changed")
    helm("rollback", "shop", "2")
    running_nodes(name)


def check_skipped_release() -> None:
    """The refusal changes nothing, and its advice works."""
    control_plane.reset("node1 node2 node3")
    helm("install", "shop", chart.released(node.HOME, "0.3.0"))
    running_nodes("shop")
    before, path = identities(), f"{kube.APPS}/statefulsets/shop"
    running = kube.get(path)["spec"]
    try:
        helm("upgrade", "shop", CHART)
    except Failed as error:
        expect("upgrade to 0.4.0 first" in str(error), f"the refusal has no advice: {error}")
    expect(kube.get(path)["spec"] == running, "running agents of 0.3.0 are replaced")
    kube.kubectl("scale", "statefulset", "shop", "--replicas=0")
    eventually("the pods are gone", lambda: not kube.get(path)["status"]["replicas"],
               SETTLE_SECONDS)
    helm("upgrade", "shop", CHART)
    expect(len(running_nodes("shop")) == running["replicas"], "the members do not start again")
    expect(identities() == before, f"{before} became {identities()}")


CHECKS: dict[str, Callable[[], None]] = {
    "chart": chart.check,
    "drains": check_drains,
    "zones": check_zones,
    "required-zones": check_required_zones,
    "required-nodes": check_required_nodes,
    "small-clusters": check_small_clusters,
    "upgrade": partial(check_upgrade, "control a1 b1 c1"),
    "upgrade-dependency": partial(check_upgrade, "node1 node2 node3", nested=True),
    "upgrade-recorded-spread": partial(check_upgrade, "control node1 node2", first="0.3.0"),
    "upgrade-reused-values": partial(check_upgrade, "control node1", first="0.3.0", reuse=True),
    "upgrade-former-name": partial(check_upgrade, "node1 node2 node3", first="0.3.0", nested=True),
    "skipped-release": check_skipped_release,
}


def inside(names: list[str]) -> int:
    control_plane.start(TOOLS, LOGS)
    failures = 0
    for name in names:
        began, verdict = time.monotonic(), "passed"
        try:
            CHECKS[name]()
        except Failed as error:
            verdict = f"FAILED: {error}"
            failures += 1
            (LOGS / f"{name}.txt").write_text(kube.kubectl("describe", "pods"))
        print(f"{name} ({time.monotonic() - began:.0f} s): {verdict}", flush=True)
    return 1 if failures else 0


def main() -> int:
    parser = argparse.ArgumentParser(description=__doc__,
                                     formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("--only", action="append", choices=CHECKS,
                        help="run only this check; repeatable")
    parser.add_argument("--inside", action="store_true", help=argparse.SUPPRESS)
    options = parser.parse_args()
    if os.geteuid() != 0:
        sys.exit("only root may make the namespaces for this")
    # tests/kubernetes/run.py shares the tools, and its node's users must be able to read them.
    os.umask(0o022)
    try:
        if options.inside:
            return inside(options.only or list(CHECKS))
        tools.fetch(TOOLS)
    except Failed as error:
        sys.exit(str(error))
    LOGS.mkdir(exist_ok=True)
    return subprocess.run(
        ["setpriv", "--pdeathsig", "KILL", "unshare", "--net", "--pid", "--mount", "--fork",
         "--mount-proc", "--kill-child", sys.executable, *sys.argv, "--inside"],
        check=False).returncode


if __name__ == "__main__":
    sys.exit(main())
