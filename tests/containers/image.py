# SPDX-FileCopyrightText: The rollcall authors
# SPDX-License-Identifier: Apache-2.0
"""One container of the image: who runs in it, its health, its end, and its disk."""
from box import eventually, expect, run

HOST = "payments-api-7c9d8f6b5d-q2w7x"


def check() -> None:
    run("podman", "run", "--detach", "--name=alone", f"--hostname={HOST}",
        "--volume=data:/var/lib/rollcall", "--read-only", "--cap-drop=all",
        "--security-opt=no-new-privileges", "rollcall", "agent", "--is-introducer")
    inside = ["podman", "exec", "alone"]
    eventually("it is healthy", lambda: run("podman", "healthcheck", "run", "alone") == "")
    status = run(*inside, "cat", "/proc/1/status")
    expect("Name:\trollcall" in status and "Uid:\t7420\t7420" in status, f"it is not so: {status}")

    run(*inside, "sh", "-c", "sleep 0.1 & exit 0")
    eventually("what a command leaves behind is not kept as a zombie",
               lambda: run(*inside, "cat", "/proc/1/task/1/children").split() == [])

    run(*inside, "rollcall", "group", "join", "web", "w1", "--address", "10.0.0.7:80")
    run("podman", "stop", "--time=8", "alone")
    ended = run("podman", "inspect", "--format={{.State.ExitCode}}", "alone").strip()
    expect(ended == "0", f"it did not end by itself when it was stopped, but with {ended}")
    run("podman", "rm", "alone")
    run("podman", "run", "--detach", "--name=again", f"--hostname={HOST}",
        "--volume=data:/var/lib/rollcall", "rollcall")
    members = ["podman", "exec", "again", "rollcall", "group", "members", "web"]
    eventually("the volume has what was agreed", lambda: "w1" in run(*members))
