# SPDX-FileCopyrightText: The rollcall authors
# SPDX-License-Identifier: Apache-2.0
"""A real API server, controllers and scheduler, whose nodes are only objects.

No container runs: a thread reports each scheduled pod as ready. Volumes can move to any node. The
caller must have network, mount and pid namespaces of its own, whose end ends the servers.
"""
import contextlib
import os
import pathlib
import subprocess
import threading
import time

import kube
import node
import tools
from box import Failed, eventually, run

VOLUMES = 80
CAPACITY = {"cpu": "4", "memory": "16Gi", "pods": "99"}
READY = [{"type": "Ready", "status": "True"}]
CLIENT = "--kubeconfig=kubeconfig --leader-elect=false --secure-port=0 --kube-api-qps=200"
SERVERS = [
    "etcd --data-dir=etcd",
    f"kube-apiserver --etcd-servers=http://127.0.0.1:2379 --advertise-address={kube.ADDRESS}"
    " --cert-dir=apiserver --tls-cert-file=node.crt --tls-private-key-file=node.key"
    " --token-auth-file=tokens.csv --service-account-key-file=node.key"
    " --service-account-signing-key-file=node.key --service-account-issuer=https://node1"]
CONTROLLERS = [
    f"kube-scheduler {CLIENT}",
    f"kube-controller-manager {CLIENT} --node-monitor-grace-period=1h"
    " --flex-volume-plugin-dir=plugins --controllers=statefulset,disruption,serviceaccount,"
    "nodelifecycle,garbagecollector,persistentvolume-binder,pvc-protection"]


def launch(commands: list[str], logs: pathlib.Path) -> None:
    for words in map(str.split, commands):
        with open(logs / f"{words[0]}.log", "w") as log:
            subprocess.Popen(words, cwd=node.HOME, stdout=log, stderr=log)


def start(fetched: pathlib.Path, logs: pathlib.Path) -> None:
    os.environ.clear()
    os.environ.update(PATH=tools.search_path(fetched), HOME=str(node.HOME),
                      KUBECONFIG=str(kube.CONFIG))
    run("mount", "-t", "tmpfs", "tmpfs", "/run")
    run("ip", "link", "set", "lo", "up")
    run("ip", "address", "add", kube.ADDRESS, "dev", "lo")
    node.HOME.mkdir()
    node.write_credentials()
    launch(SERVERS, logs)
    eventually("the API server answers", lambda: kube.get(kube.NAMESPACE), node.START_SECONDS)
    launch(CONTROLLERS, logs)
    for number in range(VOLUMES):
        kube.send("POST", "/api/v1/persistentvolumes", {
            "metadata": {"name": f"volume-{number}"},
            "spec": {"capacity": {"storage": "1Gi"}, "accessModes": ["ReadWriteOnce"],
                     "hostPath": {"path": "/unused"}}})
    eventually("the controllers run", lambda: kube.get(f"{kube.NAMESPACE}/serviceaccounts/default"))
    kube.kubectl("label", "namespace", "default", "pod-security.kubernetes.io/enforce=restricted")
    threading.Thread(target=act_as_kubelets, daemon=True).start()


def all_pods() -> list[kube.Object]:
    return list(kube.get(f"{kube.NAMESPACE}/pods")["items"])


def act_as_kubelets() -> None:
    while True:
        # A pod may be gone by now.
        with contextlib.suppress(Failed):
            for pod in all_pods():
                path = f"{kube.NAMESPACE}/pods/{pod['metadata']['name']}"
                same = {"uid": pod["metadata"]["uid"]}
                if "deletionTimestamp" in pod["metadata"]:
                    kube.send("DELETE", path, {"gracePeriodSeconds": 0, "preconditions": same})
                elif "nodeName" in pod["spec"] and not kube.is_ready(pod):
                    kube.send("PATCH", f"{path}/status", {
                        "metadata": same, "status": {"phase": "Running", "conditions": READY}})
        time.sleep(0.1)


def add_node(name: str) -> None:
    """Node a1 is in zone a. A name that begins with 'node' has no zone, and 'control' a taint."""
    labels = {"kubernetes.io/hostname": name}
    if len(name) == 2:
        labels["topology.kubernetes.io/zone"] = name[0]
    taints = [{"key": "reserved", "effect": "NoSchedule"}] if name == "control" else []
    kube.send("POST", "/api/v1/nodes", {
        "metadata": {"name": name, "labels": labels}, "spec": {"taints": taints},
        "status": {"capacity": CAPACITY, "allocatable": CAPACITY, "conditions": READY}})
    eventually(f"{name} is ready",
               lambda: kube.get(f"/api/v1/nodes/{name}")["spec"].get("taints", []) == taints)


def reset(nodes: str) -> None:
    """Leaves a cluster that has only these nodes. Used volumes are not reused."""
    for release in run("helm", "list", "--short").split():
        run("helm", "uninstall", release)
    kube.kubectl("delete", "pods,pvc", "--all", "--wait=false")
    eventually("the pods and claims are gone", lambda: not all_pods()
               and not kube.get(f"{kube.NAMESPACE}/persistentvolumeclaims")["items"])
    kube.send("DELETE", "/api/v1/nodes", {})
    for name in nodes.split():
        add_node(name)
