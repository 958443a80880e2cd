#!/usr/bin/python3
# SPDX-FileCopyrightText: The rollcall authors
# SPDX-License-Identifier: Apache-2.0
"""rollout.py FOLDER SCENARIO: rolls a cluster out over ssh, to machines with systemd.

The folder has the packages as scripts/package writes them. db1 is also the operator's machine.
"""
import pathlib
import sys

sys.path.append(str(pathlib.Path(__file__).resolve().parents[1] / "manual"))
import cgroup  # noqa: E402
import debian  # noqa: E402
import life  # noqa: E402


def write_inventory(lan: debian.DebianMachines, what: str) -> None:
    text = f"{{{what}, hosts: [{', '.join(lan.all)}]}}"
    lan.all["db1"].files("/root/hosts.yaml").write_text(text)


def versions(lan: debian.DebianMachines) -> set[str]:
    return {life.do(machine, "dpkg-query -W -f '${Version}' rollcall")
            for machine in lan.all.values()}


def check_user(lan: debian.DebianMachines, name: str) -> None:
    for machine in lan.all.values():
        user = life.do(machine, f"id -u {name}").strip()
        life.check(life.agent_of(machine)["Uid"].split("\t") == [user] * 4,
                   f"the agent of {machine.name} does not run as {name}")


def imitate_earlier_rollout(lan: debian.DebianMachines) -> None:
    """Its unit has no user."""
    life.do(lan.all["db1"], "mkdir /etc/rollcall; echo '[Service]' >/etc/rollcall/rollcall.service")


def keep_root(lan: debian.DebianMachines, rollcall: str) -> None:
    """Earlier releases ran agents as root. That stays, on added hosts and after an upgrade."""
    operator = lan.all["db1"]
    imitate_earlier_rollout(lan)
    for command, level in (("up", "debug"), ("upgrade", "info")):
        write_inventory(lan, f"program: rollcall, settings: {{log-level: {level}}}")
        print(life.do(operator, f"{rollcall} {command}"))
        life.wait(lan)
        check_user(lan, "root")
    life.check(not life.is_sandboxed(operator), "root's handlers lose privileges")


def check_agents(lan: debian.DebianMachines) -> None:
    """Each runs as the package's user, and would start again with its machine."""
    check_user(lan, "rollcall")
    for machine in lan.all.values():
        life.do(machine, "systemctl is-enabled rollcall && test ! -e /usr/local/bin/rollcall")


def create_user(lan: debian.DebianMachines, rollcall: str) -> None:
    """A new roll-out does not run as root, and its agents can write their files."""
    operator = lan.all["db1"]
    write_inventory(lan, "program: rollcall, settings: "
                         "{generated-logs: /srv/agent/logs, log-file: /var/log/agent/log}")
    print(life.do(operator, f"{rollcall} up"))
    life.wait(lan)
    check_user(lan, "rollcall")
    life.change_the_key(lan)
    life.do(operator, "rollcall logs generate --size 1MB")
    life.do(operator, f"systemctl reload rollcall\n{rollcall} down --purge")


def switch_to_package(lan: debian.DebianMachines, rollcall: str) -> None:
    """The package takes the place of the program, and a next version follows."""
    operator = lan.all["db1"]
    imitate_earlier_rollout(lan)
    write_inventory(lan, "program: rollcall")
    print(life.do(operator, f"{rollcall} up"))
    life.wait(lan)
    write_inventory(lan, "package: rollcall.deb")
    print(life.do(operator, f"{rollcall} upgrade"))
    life.wait(lan)
    before = versions(lan)
    check_agents(lan)
    write_inventory(lan, "package: rollcall-next.deb")
    print(life.do(operator, f"{rollcall} upgrade"))
    life.wait(lan)
    after = versions(lan)
    life.check(len(before) == len(after) == 1 and before != after,
               f"the versions are {before}, then {after}")
    check_agents(lan)
    life.do(operator, f"{rollcall} down --purge")
    for machine in lan.all.values():
        life.do(machine, "test ! -e /usr/bin/rollcall && test ! -e /var/lib/rollcall")


SCENARIOS = {one.__name__: one for one in (create_user, keep_root, switch_to_package)}


def inside(place: pathlib.Path, folder: pathlib.Path, scenario: str) -> None:
    lan = debian.DebianMachines(place, folder)
    lan.replace()
    operator = lan.all["db1"]
    life.do(operator, "mv rollcall_*.deb rollcall.deb && "
                      "mv next/rollcall_*.deb rollcall-next.deb && "
                      "dpkg-deb -x rollcall.deb . && ln -s usr/bin/rollcall .")
    rollcall = "./rollcall cluster --inventory hosts.yaml"
    try:
        SCENARIOS[scenario](lan, rollcall)
    except life.Wrong as error:
        sys.exit(f"{error}\n{life.logs(lan)}")


if __name__ == "__main__":
    sys.exit(cgroup.run_isolated(
        lambda place: inside(place, pathlib.Path(sys.argv[1]).resolve(), sys.argv[2])))
