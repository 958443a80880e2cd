# SPDX-FileCopyrightText: The rollcall authors
# SPDX-License-Identifier: Apache-2.0
"""The application of deploy/kubernetes/sidecar.yaml."""
import contextlib
import json
from collections.abc import Iterator

import kube
from box import SOURCE

NAME = "my-app"
# As a container's first process, sleep would ignore SIGTERM.
IDLE = ["bash", "-c", "trap exit TERM; sleep infinity & wait"]


@contextlib.contextmanager
def running(command: list[str]) -> Iterator[list[str]]:
    """Deploys the example with this command, and gives the names of its two pods."""
    deployment = json.loads(kube.kubectl("create", "--dry-run=client", "--output=json",
                                         f"--filename={SOURCE}/deploy/kubernetes/sidecar.yaml"))
    deployment["spec"]["template"]["spec"]["containers"][0]["command"] = command
    kube.create(deployment)
    yield kube.wait_for_ready(NAME, 2)
    # After a failure the pods stay, so that their logs can be saved.
    remove()


def remove() -> None:
    kube.kubectl("delete", "deployment", NAME, "--cascade=foreground", "--ignore-not-found")
