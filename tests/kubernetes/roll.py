# SPDX-FileCopyrightText: The rollcall authors
# SPDX-License-Identifier: Apache-2.0
"""An upgrade of the chart under load refuses no request, loses no write and ends no lease."""
import concurrent.futures
import dataclasses
import itertools
import threading
import time

import application
import chart
import failover
import kube
import node
from box import Failed, expect
from members import CHART, NAMES, Api

WRITERS = 4
PAUSE_SECONDS = 0.1


@dataclasses.dataclass
class History:
    group: str
    acknowledged: set[str] = dataclasses.field(default_factory=set)
    failures: list[str] = dataclasses.field(default_factory=list)
    slowest_seconds: float = 0


def write(api: Api, group: str, stop: threading.Event) -> History:
    """Adds members to the group through the Service. No request is repeated."""
    history, numbers = History(group), itertools.count()
    while not stop.wait(PAUSE_SECONDS):
        member, began = f"m{next(numbers)}", time.monotonic()
        try:
            api.ask("PUT", f"/v1/groups/{group}/members/{member}")
            history.acknowledged.add(member)
        except Failed as error:
            history.failures.append(f"{time.strftime('%T')} {error}")
        history.slowest_seconds = max(history.slowest_seconds, time.monotonic() - began)
    return history


def upgrade() -> None:
    before = {one["metadata"]["uid"] for one in kube.pods("rollcall").values()}
    kube.command("helm", "upgrade", "rollcall", CHART, "--set=settings.tag=rolled=yes")
    kube.kubectl("rollout", "status", "statefulset/rollcall")
    after = {one["metadata"]["uid"] for one in kube.pods("rollcall").values()}
    expect(len(after - before) == len(NAMES), "the upgrade did not replace every pod")


def upgrade_under_load(api: Api) -> list[History]:
    stop = threading.Event()
    with concurrent.futures.ThreadPoolExecutor(WRITERS) as pool:
        writers = [pool.submit(write, api, f"load-{number}", stop) for number in range(WRITERS)]
        try:
            upgrade()
        finally:
            stop.set()
    return [writer.result() for writer in writers]


def check(api: Api) -> None:
    with application.running(failover.GROUP_LEAD):
        leader, standby = failover.leader_and_standby(api)
        tokens = failover.tokens(leader)
        histories = upgrade_under_load(api)
        failures = sorted(failure for one in histories for failure in one.failures)
        lost = sum(len(one.acknowledged - api.group(one.group)) for one in histories)
        print(f"  {sum(len(one.acknowledged) for one in histories)} writes acknowledged, "
              f"{len(failures)} failed, {lost} lost; the slowest took "
              f"{max(one.slowest_seconds for one in histories) * 1000:.0f} ms", flush=True)
        expect(all(one.acknowledged for one in histories), "a writer wrote nothing")
        expect(not failures, "requests failed:\n" + "\n".join(failures[:20]))
        expect(lost == 0, f"{lost} acknowledged writes are lost")
        expect(failover.tokens(leader) == tokens and not failover.tokens(standby),
               f"{leader} lost its lease")
    for name in NAMES:
        tags = api.ask("GET", "/v1/self", pod=name)["tags"]
        expect(tags.get("rolled") == "yes", f"{name} lacks the new setting: {tags}")


def check_from_released_chart(api: Api) -> None:
    """Only the chart is that of 0.4.0; scripts/upgrade_test covers its program."""
    tag = kube.pod(NAMES[0])["spec"]["containers"][0]["image"].rpartition(":")[2]
    kube.command("helm", "upgrade", "rollcall", chart.released(node.HOME), f"--set=image.tag={tag}")
    kube.kubectl("rollout", "status", "statefulset/rollcall")
    check(api)
