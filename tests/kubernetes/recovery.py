# SPDX-FileCopyrightText: The rollcall authors
# SPDX-License-Identifier: Apache-2.0
"""A backup and both ways to recover, with the commands of docs/containers.md."""
import pathlib
import re
import tempfile

import application
import kube
from box import SOURCE, eventually, expect
from members import NAMES, Api, rollcall

GROUP = "recovery"


def commands_under(heading: str) -> list[str]:
    page = (SOURCE / "docs/containers.md").read_text()
    section = page.split(f"\n### {heading}\n")[1].split("\n##")[0]
    return re.findall(r"(?s)```sh\n(.*?)```", section)


def join(api: Api, client: str) -> int:
    """Gives the fencing token."""
    return int(api.ask("PUT", f"/v1/groups/{GROUP}/members/{client}", pod=NAMES[0])["view"])


def expect_whole(api: Api, clients: set[str]) -> None:
    eventually("all three vote", lambda: all(
        api.ask("GET", "/v1/status", pod=name)["agreement"]["voters"] == NAMES for name in NAMES))
    eventually(f"the group has exactly {clients}", lambda: api.group(GROUP) == clients)


def check(api: Api) -> None:
    (back_up,) = commands_under("Backups")
    stop, recover, restore, start = commands_under("Recovery")
    with tempfile.TemporaryDirectory() as place:
        pathlib.Path(place, "deploy").symlink_to(SOURCE / "deploy")

        def type_in(*blocks: str) -> None:
            for block in blocks:
                kube.command("env", "--chdir", place, "sh", "-ec", block)

        join(api, "before-backup")
        type_in(back_up)
        join(api, "after-backup")

        with application.running(application.IDLE) as pods:
            type_in(stop)
            expect(kube.ready_pods("rollcall") == [], "a pod without an agent is ready")
            type_in(recover, start)
            expect_whole(api, {"before-backup", "after-backup"})
            token = join(api, "after-recovery")
            eventually("the sidecars follow the recovered log", lambda: all(
                "after-recovery" in rollcall(pod, "group", "members", GROUP) for pod in pods), 180)

        type_in(stop, restore, start)
        expect_whole(api, {"before-backup"})
        expect(join(api, "after-restore") > token, "a fencing token went back")
