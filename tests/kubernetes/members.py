# SPDX-FileCopyrightText: The rollcall authors
# SPDX-License-Identifier: Apache-2.0
"""The members that the chart runs, and their HTTP API."""
import http.client
import json
from typing import Any

import kube
from box import SOURCE, Failed

CHART = str(SOURCE / "deploy/helm/rollcall")
NAMES = ["rollcall-0", "rollcall-1", "rollcall-2"]


def rollcall(pod: str, *words: str) -> str:
    """Runs the command in the pod's first container."""
    return kube.kubectl("exec", pod, "--", "rollcall", *words)


class Api:
    """Sends each request once, on a new connection, to the Service rollcall-api."""

    def __init__(self, token: str) -> None:
        self.token = token
        self.service = kube.get(f"{kube.NAMESPACE}/services/rollcall-api")["spec"]["clusterIP"]

    def ask(self, method: str, path: str, *, pod: str | None = None) -> Any:
        """Fails unless the answer is 200. With `pod`, the request bypasses the Service."""
        host = kube.address_of(pod) if pod else self.service
        connection = http.client.HTTPConnection(host, 7480, timeout=10)
        try:
            connection.request(method, path, "{}" if method == "PUT" else None,
                               {"Authorization": f"Bearer {self.token}"})
            response = connection.getresponse()
            body = response.read().decode()
        except (OSError, http.client.HTTPException) as error:
            raise Failed(f"{method} {path}: {error!r}") from error
        finally:
            connection.close()
        if response.status != 200:
            raise Failed(f"{method} {path}: {response.status} {body.strip()}")
        return json.loads(body)

    def accepts(self, method: str, path: str, *, pod: str | None = None) -> bool:
        try:
            self.ask(method, path, pod=pod)
        except Failed:
            return False
        return True

    def group(self, name: str) -> set[str]:
        """The ids in the group, including all that were acknowledged."""
        found = self.ask("GET", f"/v1/groups/{name}?consistency=linearizable")
        return {member["id"] for member in found["members"]}
