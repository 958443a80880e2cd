# SPDX-FileCopyrightText: The rollcall authors
# SPDX-License-Identifier: Apache-2.0
"""The trial's Kubernetes, as its clients see it."""
import json
import pathlib
import ssl
import urllib.request
from typing import Any

from box import Failed, eventually, run

ADDRESS = "10.200.0.1"
SERVER = f"https://{ADDRESS}:6443"
NAMESPACE = "/api/v1/namespaces/default"
APPS = "/apis/apps/v1/namespaces/default"
CERTIFICATE = pathlib.Path("/run/node/node.crt")
CONFIG = CERTIFICATE.with_name("kubeconfig")
COMMAND_SECONDS = 300

Object = dict[str, Any]


def command(*words: str) -> str:
    """Some commands of kubectl would wait without end."""
    return run("timeout", "--verbose", "--foreground", str(COMMAND_SECONDS), *words)


def kubectl(*words: str) -> str:
    return command("kubectl", *words)


def create(description: Object) -> None:
    file = CONFIG.with_name("object.json")
    file.write_text(json.dumps(description))
    kubectl("create", f"--filename={file}")


def request(path: str, method: str = "GET", body: Object | None = None) -> Any:
    """The API server's open response. For polling, this takes far less CPU time than kubectl."""
    token = json.loads(CONFIG.read_text())["users"][0]["user"]["token"]
    kind = "application/merge-patch+json" if method == "PATCH" else "application/json"
    asked = urllib.request.Request(
        SERVER + path, None if body is None else json.dumps(body).encode(),
        {"Authorization": f"Bearer {token}", "Content-Type": kind}, method=method)
    try:
        return urllib.request.urlopen(asked, timeout=60,
                                      context=ssl.create_default_context(cafile=CERTIFICATE))
    except OSError as error:
        raise Failed(f"{method} {path}: {error}") from error


def get(path: str) -> Any:
    with request(path) as response:
        return json.load(response)


def send(method: str, path: str, body: Object) -> None:
    with request(path, method, body) as response:
        response.read()


def is_ready(pod_or_node: Object) -> bool:
    return any(condition["type"] == "Ready" and condition["status"] == "True"
               for condition in pod_or_node["status"].get("conditions", []))


def has_started(pod: Object) -> bool:
    """Whether its start-up probe has passed."""
    return any(status.get("started") for status in pod["status"].get("containerStatuses", []))


def pod(name: str) -> Object:
    found: Object = get(f"{NAMESPACE}/pods/{name}")
    return found


def pods(app: str) -> dict[str, Object]:
    """The application's pods by name, without those that are being deleted."""
    found = get(f"{NAMESPACE}/pods?labelSelector=app%3D{app}")["items"]
    return {one["metadata"]["name"]: one for one in found
            if "deletionTimestamp" not in one["metadata"]}


def ready_pods(app: str) -> list[str]:
    return sorted(name for name, one in pods(app).items() if is_ready(one))


def wait_for_ready(app: str, count: int) -> list[str]:
    eventually(f"{count} pods of {app} are ready", lambda: len(ready_pods(app)) == count, 180)
    return ready_pods(app)


def address_of(name: str) -> str:
    if not (address := pod(name)["status"].get("podIP")):
        raise Failed(f"{name} has no address yet")
    return str(address)


def save_state(logs: pathlib.Path) -> None:
    """Keeps what explains a failure."""
    (logs / "pods.txt").write_text(kubectl("describe", "pods"))
    (logs / "events.txt").write_text(kubectl("get", "events", "--sort-by=.lastTimestamp"))
    for name in kubectl("get", "pods", "--output=name").split():
        try:
            text = kubectl("logs", "--all-containers", "--prefix", name)
        except Failed as error:
            text = str(error)
        (logs / f"{name.removeprefix('pod/')}.log").write_text(text)
