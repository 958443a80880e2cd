# SPDX-FileCopyrightText: The rollcall authors
# SPDX-License-Identifier: Apache-2.0
"""When a leader's container is killed, its successor in another pod works within 100 ms.

The time runs from just before the SIGKILL until containerd has logged the successor's first line.
"""
import datetime
import os
import pathlib
import re
import signal
import statistics
import time

import application
import kube
from box import Failed, eventually, expect
from members import Api

KILLS = 5
LIMIT_MS = 100
GROUP = "scheduler"
LEADING = re.compile(r"(?m)^(\S+) leading with token (\d+)")
# The kubelet may restart a killed container before its pod is deleted. It must not become a third
# candidate then, and /dev/shm lasts as long as the pod.
ONCE = "test ! -e /dev/shm/started && : >/dev/shm/started && exec "
GROUP_LEAD = ["sh", "-c", f"{ONCE}rollcall group lead {GROUP} $HOSTNAME -- "
              "sh -c 'echo leading with token $ROLLCALL_VIEW; exec sleep infinity'"]
PYTHON = ["sh", "-c", f"{ONCE}python3 /app/leader.py"]


def log_path(pod: str) -> str:
    return f"{kube.NAMESPACE}/pods/{pod}/log?container=app&timestamps=true"


def tokens(pod: str) -> list[int]:
    """The token of each time that the pod has begun to lead."""
    with kube.request(log_path(pod)) as log:
        return [int(token) for _, token in LEADING.findall(log.read().decode())]


def leader_and_standby(api: Api) -> tuple[str, str]:
    pods = kube.wait_for_ready(application.NAME, 2)
    eventually("one pod leads, and the other waits",
               lambda: len(api.group(GROUP)) == 2 and sum(bool(tokens(pod)) for pod in pods) == 1)
    return (pods[0], pods[1]) if tokens(pods[0]) else (pods[1], pods[0])


def first_process(pod: str) -> int:
    """The application container's process 1, by its number in our pid namespace."""
    container = kube.pod(pod)["status"]["containerStatuses"][0]["containerID"].rpartition("/")[2]
    task = pathlib.Path("/run/containerd/io.containerd.runtime.v2.task/k8s.io", container)
    in_node = (task / "init.pid").read_text()
    for status in pathlib.Path("/proc").glob("[0-9]*/status"):
        try:
            if re.search(rf"(?m)^NSpid:\t\d+\t{in_node}\t1$", status.read_text()):
                return int(status.parent.name)
        except (FileNotFoundError, ProcessLookupError):
            continue
    raise Failed(f"the container of {pod} has no process")


def kill_leader(api: Api) -> float:
    """Returns the milliseconds until the successor works."""
    leader, standby = leader_and_standby(api)
    old_token, pid = tokens(leader)[-1], first_process(leader)
    with kube.request(log_path(standby) + "&follow=true") as log:
        killed = time.time()
        os.kill(pid, signal.SIGKILL)
        line = next((found for one in log if (found := LEADING.match(one.decode()))), None)
    if line is None:
        raise Failed(f"{standby} ended without leading")
    working = datetime.datetime.fromisoformat(line[1]).timestamp()
    expect(working > killed, f"{standby} led while {leader} was alive")
    expect(int(line[2]) > old_token, f"token {line[2]} follows token {old_token}")
    kube.kubectl("delete", "pod", leader, "--wait=false")
    return (working - killed) * 1000


def check(api: Api, command: list[str]) -> None:
    with application.running(command):
        times = [kill_leader(api) for _ in range(KILLS)]
    print(f"  the successor worked after {', '.join(f'{ms:.0f}' for ms in times)} ms; "
          f"median {statistics.median(times):.0f} ms, load {os.getloadavg()[0]:.1f}", flush=True)
    expect(max(times) <= LIMIT_MS, f"a successor needed {max(times):.0f} ms; allowed: {LIMIT_MS}")
