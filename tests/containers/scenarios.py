# SPDX-FileCopyrightText: The rollcall authors
# SPDX-License-Identifier: Apache-2.0
"""The four leader scenarios of deploy/compose, all at the same time."""
import concurrent.futures

from box import SOURCE, Failed, Project, eventually, expect, run

NAMES = ["one", "two", "three", "four", "five"]
JOINS = [NAMES[:count] for count in range(1, 6)]
LATE = SOURCE / "tests/containers/late.yaml"


def views(project: Project, service: str) -> list[list[str]]:
    """The members of each view, in order, as this member knows them."""
    found = project.json(service, "views")["views"]
    expect([view["view"] for view in found] == list(range(1, len(found) + 1)),
           f"{service} has views with other numbers than 1, 2, 3, …: {found}")
    expect(bool(found), f"{service} has no view yet")
    return [view["members"] for view in found]


def expect_views(project: Project, services: list[str], wanted: list[list[str]]) -> None:
    def all_have_them() -> bool:
        for service in services:
            seen = views(project, service)
            expect(seen == wanted, f"{service} has {seen}")
        return True

    eventually(f"the views {wanted} at {', '.join(services)}", all_have_them)


def joins(project: Project) -> None:
    expect_views(project, NAMES, JOINS)
    project.compose("stop", "one", "three")
    project.compose("start", "three")
    eventually("the third is back without the first",
               lambda: project.states("three").get("two") == "alive")


def one_failure(project: Project) -> None:
    expect_views(project, NAMES[:4], [*JOINS, NAMES[:4]])
    expect(project.exit_code("five") == 1, "the fifth did not crash")


def several_failures(project: Project) -> None:
    expect_views(project, ["one"], [*JOINS, NAMES[:4], NAMES[:3], NAMES[:2]])
    eventually("the second crashes", lambda: project.exit_code("two") == 1)
    eventually("the last one lists it as failed",
               lambda: project.states("one")["two"] == "failed")
    expect(len(views(project, "one")) == 8, "a single survivor of three voters decided something")
    project.compose("start", "two")
    eventually("both decide again", lambda: views(project, "one")[-1] == NAMES[:2]
               and len(views(project, "two")) > 8)


def leader_crash(project: Project) -> None:
    def is_over() -> bool:
        last = views(project, "two")[-1]
        return "one" not in last and "five" in last

    eventually("the old leader is removed, and the fifth is back", is_over)
    seen = views(project, "two")
    expect(seen[:6] == [*JOINS, NAMES[:4]], f"the removal was not finished first: {seen}")
    expect(sorted(seen[-1]) == sorted(NAMES[1:]), f"somebody is missing: {seen}")
    expect_views(project, NAMES[1:], seen)


CHECKS = {"joins": joins, "one-failure": one_failure, "several-failures": several_failures,
          "leader-crash": leader_crash}


def play(name: str) -> None:
    project = Project(SOURCE / "deploy/compose" / name)
    # The other scenarios begin with the same joins, on time.
    files = ["-f", "compose.yaml", "-f", str(LATE)] if name == "joins" else []
    # podman-compose starts each container when it has made it. On a busy machine, that takes longer
    # than the time between two crashes.
    project.compose(*files, "up", "--no-start")
    director = ["director"] if name == "leader-crash" else []
    run("podman", "start", *(project.container(service) for service in [*NAMES, *director]))
    try:
        CHECKS[name](project)
    except Failed as error:
        logs = "".join(f"{service}:\n{project.log(service)}" for service in NAMES)
        raise Failed(f"{name}: {error}\n{logs}") from error


def check() -> None:
    with concurrent.futures.ThreadPoolExecutor(len(CHECKS)) as pool:
        for done in [pool.submit(play, name) for name in CHECKS]:
            done.result()
