# SPDX-FileCopyrightText: The rollcall authors
# SPDX-License-Identifier: Apache-2.0
"""The same kills and replacements with kazoo's SetPartitioner on three ZooKeeper servers."""
import kill
import replace
import zookeeper
from fleet import SHARDS, Fleet, launch
from rig import Rig, eventually

SETTINGS: dict[str, dict[str, object]] = {
    "kazoo": {"session_seconds": 10, "time_boundary": 30},  # the defaults
    # Servers with the default tickTime grant no shorter session.
    "kazoo-tuned": {"session_seconds": 4, "time_boundary": 0.2},
}


def start_fleet(rig: Rig, subject: str) -> Fleet:
    options = {"group": subject, "count": SHARDS, **SETTINGS[subject]}
    return Fleet(subject, lambda number: launch(
        rig, "partitioner.py", {"hosts": zookeeper.ADDRESSES[number % 3], **options}))


def measure(parts: list[str], is_quick: bool) -> None:
    """The defaults go first and warm the JVMs up. To save time, no killed worker is replaced."""
    with Rig() as rig:
        for words in zookeeper.configure(rig.directory):
            rig.run(*words)
        eventually(zookeeper.leader_port)
        for subject in ["kazoo-tuned"] if is_quick else SETTINGS:
            fleet = start_fleet(rig, subject)
            if "replace" in parts:
                replace.replace_all(fleet)
            if "kill" in parts:
                kill.report(fleet, [kill.kill_one(fleet) for _ in range(1 if is_quick else 3)])
            fleet.end()
