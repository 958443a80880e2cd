# SPDX-FileCopyrightText: The rollcall authors
# SPDX-License-Identifier: Apache-2.0
"""`rollcall doctor` passes in healthy pods, although root owns their volumes."""
import application
import kube
from members import NAMES, rollcall


def check() -> None:
    for name in NAMES:
        rollcall(name, "doctor")
    with application.running(application.IDLE) as pods:
        kube.kubectl("exec", pods[0], "--container=rollcall", "--", "rollcall", "doctor")
