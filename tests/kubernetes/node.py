# SPDX-FileCopyrightText: The rollcall authors
# SPDX-License-Identifier: Apache-2.0
"""Starts a Kubernetes of one node, and moves the calling process into its network.

The node's root is an unused user of the host, so the kernel refuses the host-wide changes that a
kubelet tries. The caller must have mount and pid namespaces of its own, whose end ends the node.
"""
import ctypes
import json
import os
import pathlib
import secrets
import shutil
import subprocess

import kube
import tools
from box import SOURCE, Failed, eventually, expect, run

# The node's 65,536 users and groups are these of the host.
FIRST_ID = 3_000_000
# The node's root may not be allowed into the source tree, so its files are mounted here.
HOME = kube.CERTIFICATE.parent
TOOLS = pathlib.Path("/run/tools")
CLONE_NEWNET = 0x40000000
START_SECONDS = 300


def mount_directories(home: pathlib.Path, fetched: pathlib.Path) -> None:
    run("mount", "-t", "tmpfs", "-o", f"uid={FIRST_ID},gid={FIRST_ID},mode=755", "tmpfs", "/run")
    for source, target in ((home, HOME), (fetched, TOOLS)):
        target.mkdir()
        run("mount", "--bind", str(source), str(target))


def write_credentials() -> None:
    """One certificate and one token serve all parts."""
    run("openssl", "req", "-x509", "-newkey", "rsa:2048", "-nodes", "-keyout", "node.key",
        "-out", str(kube.CERTIFICATE), "-subj", "/CN=node1",
        "-addext", f"subjectAltName=IP:{kube.ADDRESS}", cwd=HOME)
    token = secrets.token_hex(16)
    (HOME / "tokens.csv").write_text(f"{token},admin,1,system:masters\n")
    server = {"server": kube.SERVER, "certificate-authority": str(kube.CERTIFICATE)}
    kube.CONFIG.touch(mode=0o600)
    kube.CONFIG.write_text(json.dumps(
        {"apiVersion": "v1", "kind": "Config", "current-context": "node",
         "contexts": [{"name": "node", "context": {"cluster": "node", "user": "admin"}}],
         "clusters": [{"name": "node", "cluster": server}],
         "users": [{"name": "admin", "user": {"token": token}}]}))


def new_user_namespace() -> subprocess.Popen[bytes]:
    """A process that holds the namespace open."""
    holder = subprocess.Popen(["unshare", "--user", "sh", "-c", "echo; exec sleep infinity"],
                              stdout=subprocess.PIPE)
    expect(holder.stdout is not None and holder.stdout.readline() != b"",
           "this kernel allows no user namespace")
    for kind in ("uid", "gid"):
        pathlib.Path(f"/proc/{holder.pid}/{kind}_map").write_text(f"0 {FIRST_ID} 65536")
    return holder


def enter_network(pid: int) -> None:
    with open(f"/proc/{pid}/ns/net", "rb") as namespace:
        if ctypes.CDLL(None, use_errno=True).setns(namespace.fileno(), CLONE_NEWNET) != 0:
            raise Failed(f"cannot enter the node's network: {os.strerror(ctypes.get_errno())}")


def start(home: pathlib.Path, fetched: pathlib.Path) -> None:
    """`home` has images.tar and an empty directory logs. Returns when pods can be created."""
    mount_directories(home, fetched)
    os.environ.clear()
    os.environ.update(PATH=tools.search_path(TOOLS), HOME=str(HOME), KUBECONFIG=str(kube.CONFIG))
    shutil.copytree(SOURCE / "tests/kubernetes/node", HOME, dirs_exist_ok=True)
    write_credentials()
    run("chown", "--recursive", f"{FIRST_ID}:{FIRST_ID}", str(HOME))
    holder = new_user_namespace()
    node = subprocess.Popen(
        ["nsenter", f"--target={holder.pid}", "--user", "unshare", "--net", "--mount", "--pid",
         "--uts", "--ipc", "--fork", "--mount-proc", "bash", "start.sh"],
        cwd=HOME, stdin=subprocess.DEVNULL, stdout=subprocess.PIPE)
    expect(node.stdout is not None and node.stdout.readline() != b"", "the node has no network")
    enter_network(node.pid)
    eventually("the node is ready", lambda: node.poll() is not None or is_ready(), START_SECONDS)
    expect(node.poll() is None, "a part of Kubernetes has ended")


def is_ready() -> bool:
    nodes = kube.get("/api/v1/nodes")["items"]
    accounts = kube.get(f"{kube.NAMESPACE}/serviceaccounts")["items"]
    return bool(accounts) and any(kube.is_ready(one) for one in nodes)
