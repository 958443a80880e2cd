#!/usr/bin/python3
# SPDX-FileCopyrightText: The rollcall authors
# SPDX-License-Identifier: Apache-2.0
"""Types one of the README's ways to a cluster of three machines, on hosts with the given names.

Then a service is registered on each machine, and the README's job is started. The machine that runs
it is unplugged. The others must list it as failed, find the service on themselves only, and take
over the job.
"""
import argparse
import json
import pathlib
import re
import sys
import time
from collections.abc import Callable

import isolated
from cluster import type_all
from machines import NAMES, SOURCE, Machine, Machines

PATIENCE_SECONDS = 60
JOB_LOG = "/var/log/job.log"
Hosts = dict[str, Machine]


def block_with(text: str, page: str = "README.md") -> str:
    """The page's one block of commands that has this text."""
    blocks = re.findall(r"```sh\n(.*?)```", (SOURCE / page).read_text(), re.DOTALL)
    [block] = [one for one in blocks if text in one]
    return str(block).strip()


def output_of(machine: Machine, command: str) -> str:
    outcome = machine.type(command, "README.md", 1, PATIENCE_SECONDS)
    if outcome.code != 0:
        sys.exit(f"'{command}' ended with {outcome.code}:\n{outcome.output}")
    return outcome.output


def start_agent(machine: Machine, line: str) -> None:
    type_all(machine, f"{line} >>/var/log/rollcall.log 2>&1 &")


def over_ssh(hosts: Hosts) -> None:
    block = block_with("hosts: [")
    for name, machine in hosts.items():
        block = block.replace(machine.name, name)
    output_of(next(iter(hosts.values())), block)


def with_init(hosts: Hosts) -> None:
    first, *others = hosts.values()
    output_of(first, block_with("rollcall init\n"))
    for machine in others:
        output_of(machine, block_with("rollcall init --join").replace("db1", next(iter(hosts))))


def same_line(hosts: Hosts) -> None:
    """The security page's way for a trusted network."""
    for machine in hosts.values():
        start_agent(machine, block_with("rollcall agent --insecure", "SECURITY.md"))
    output_of(next(iter(hosts.values())), "rollcall bootstrap")


WAYS: dict[str, Callable[[Hosts], None]] = {
    "over_ssh": over_ssh, "with_init": with_init, "same_line": same_line}


def await_answer(machine: Machine, path: str, field: str, keys: list[str],
                 wanted: list[list[str]]) -> None:
    """Until the list in this field of the answer has exactly these values."""
    end = time.monotonic() + PATIENCE_SECONDS
    while True:
        _, answer = machine.ask(path)
        if sorted([one[key] for key in keys] for one in answer.get(field, [])) == sorted(wanted):
            return
        if time.monotonic() > end:
            log = machine.files("/var/log/rollcall.log")
            sys.exit(f"{path} does not have {wanted}: {json.dumps(answer)}\n"
                     + (log.read_text() if log.exists() else ""))
        time.sleep(0.1)


def await_worker(hosts: Hosts) -> tuple[str, int]:
    """The one host whose job has printed something, and its token."""
    end = time.monotonic() + PATIENCE_SECONDS
    while True:
        said = {name: machine.files(JOB_LOG).read_text() for name, machine in hosts.items()}
        working = [(name, int(found[1])) for name, text in said.items()
                   if (found := re.search(r"working with token (\d+)\n", text))]
        if len(working) == 1:
            return working[0]
        if working or time.monotonic() > end:
            sys.exit(f"not exactly one job works: {said}")
        time.sleep(0.1)


def inside(options: argparse.Namespace, place: pathlib.Path) -> None:
    machines = Machines(place, options.program.resolve())
    machines.replace()
    hosts = dict(zip(options.names, machines.all.values()))
    known = "".join(f"{NAMES[machine.name]} {name}\n" for name, machine in hosts.items())
    for name, machine in hosts.items():
        with machine.files("/etc/hosts").open("a") as file:
            file.write(known)
        type_all(machine, f"hostname {name}", "sed -i 's/^[^ ]*/*/' ~/.ssh/known_hosts")

    WAYS[options.way](hosts)

    for machine in hosts.values():
        await_answer(machine, "/v1/members", "members", ["name", "state"],
                     [[name, "alive"] for name in hosts])
        type_all(machine, "token=/etc/rollcall/operator.token",
                 '[ ! -e $token ] || export ROLLCALL_TOKEN="$(cat $token)"',
                 "rollcall health ready --wait 60s", "rollcall service register web --port 80")
    ready, job = block_with("rollcall group lead").splitlines()
    for machine in hosts.values():
        type_all(machine, ready, f": >{JOB_LOG}", f"{job} >>{JOB_LOG} 2>&1 &")
    victim, token = await_worker(hosts)
    others = [name for name in hosts if name != victim]
    type_all(hosts[victim], "ip link set eth0 down")
    for name in others:
        await_answer(hosts[name], "/v1/members", "members", ["name", "state"],
                     [[victim, "failed"], *([one, "alive"] for one in others)])
        await_answer(hosts[name], "/v1/services/web", "instances", ["member"],
                     [[one] for one in others])
    _, next_token = await_worker({name: hosts[name] for name in others})
    if next_token <= token:
        sys.exit(f"the token went from {token} to {next_token}")


def main() -> int:
    parser = argparse.ArgumentParser(description=__doc__,
                                     formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("way", choices=WAYS)
    parser.add_argument("names", nargs=3)
    parser.add_argument("--program", default=SOURCE / "build/dev/rollcall", type=pathlib.Path)
    options = parser.parse_args()
    return isolated.run(lambda place: inside(options, place))


if __name__ == "__main__":
    sys.exit(main())
