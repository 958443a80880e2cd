# SPDX-FileCopyrightText: The rollcall authors
# SPDX-License-Identifier: Apache-2.0
"""What happens to the packages on three machines. run.py has the order."""
import itertools
import re
import time
from collections.abc import Callable

import cluster
import machines
from machines import Machine

SECONDS_MAX = 60
LOG_LINES = 15


class Wrong(Exception):
    """Something is not as it should be; the text says what."""


def check(is_right: bool, what: str) -> None:
    if not is_right:
        raise Wrong(what)


def do(machine: Machine, text: str, code: int = 0) -> str:
    """Types it there; gives what it prints."""
    outcome = machine.type(text, "life", 1, SECONDS_MAX)
    check(outcome.code == code,
          f"on {machine.name}, this ended with code {outcome.code}, not {code}:\n{text}\n"
          f"It printed:\n{outcome.output}")
    return outcome.output


def expect(text: str, part: str) -> None:
    check(part in text, f"expected '{part}' in:\n{text}")


def logs(lan: machines.Lan) -> str:
    text = ""
    for machine in lan.all.values():
        if log := machine.log():
            last = "\n".join(log.splitlines()[-LOG_LINES:])
            text += f"The end of the agent's log on {machine.name}:\n{last}\n"
    return text


def agent_of(machine: Machine) -> dict[str, str]:
    """/proc/PID/status of the running agent; empty if none runs."""
    pid = do(machine, "systemctl show -P MainPID rollcall").strip()
    status = machine.files(f"/proc/{pid}/status")
    if not status.exists():
        return {}
    return dict(line.split(":\t", 1) for line in status.read_text().splitlines() if ":\t" in line)


def is_sandboxed(machine: Machine) -> bool:
    net_admin = 1 << 12
    return not int(agent_of(machine)["CapBnd"], 16) & net_admin


def wait_until(condition: Callable[[], bool], what: str) -> None:
    """Fails with the text if it does not come true."""
    end = time.monotonic() + SECONDS_MAX
    while not condition():
        check(time.monotonic() < end, what)
        time.sleep(0.05)


def wait(lan: machines.Lan) -> None:
    check(cluster.wait_for_rest(lan), "the cluster does not come to rest")


def install(lan: machines.Lan) -> None:
    """Nothing starts, and no cluster begins, before somebody says so."""
    for machine in lan.all.values():
        do(machine, "dpkg -i rollcall_*.deb")
        check(not agent_of(machine), "an agent runs without a configuration")
        do(machine, "systemctl is-enabled rollcall\n"
                    "getent passwd rollcall\n"
                    "test ! -e /etc/rollcall")
        expect(do(machine, "rollcall members", code=3), "'rollcall init'")
        do(machine, "(cd /usr/share/doc/rollcall && ls docs/index.md deploy/grafana/*.json "
                    "deploy/prometheus/*.rules.yml examples/nginx/upstreams.py)")
        do(machine, "systemctl start rollcall")
        check(not agent_of(machine), "the unit starts without a configuration")


def begin(lan: machines.Lan) -> None:
    first, *others = lan.all.values()
    told = do(first, "umask 027\nrollcall init\numask 022")
    check("systemctl enable --now rollcall\n" in told, f"init does not say how to go on:\n{told}")
    key = first.files("/etc/rollcall/keys/cluster.key").read_text().strip()
    for machine in others:
        do(machine, f"echo {key} | rollcall init --join db1:7420")
    for machine in lan.all.values():
        do(machine, "systemctl enable --now rollcall")
    wait(lan)
    for machine in lan.all.values():
        user = do(machine, "id -u rollcall").strip()
        check(agent_of(machine)["Uid"].split("\t") == [user] * 4, "the agent runs as another user")


def simulate(lan: machines.Lan) -> None:
    """With the package of the simulator, rollcall has its commands."""
    db1 = lan.all["db1"]
    do(db1, "rollcall plan --nodes 10", code=3)
    do(db1, "dpkg -i rollcall-lab_*.deb")
    do(db1, "rollcall plan --nodes 10")
    do(db1, "rollcall simulate "
            "/usr/share/doc/rollcall-lab/examples/scenarios/five-members-one-crash.yaml")


def change_the_key(lan: machines.Lan) -> None:
    """The agent writes the new one into a directory of root's configuration."""
    file = lan.all["db3"].files("/etc/rollcall/keys/cluster.key")
    before = file.read_text()
    do(lan.all["db1"], "rollcall keys rotate")
    wait_until(lambda: file.read_text() != before, "db3 does not write the new key into its file")
    wait(lan)


def upgrade(lan: machines.Lan) -> None:
    do(lan.all["db1"], "rollcall group join web w1 --address 10.0.0.7:80")
    # A value that a shell would run, or stumble over.
    do(lan.all["db2"], "printf '%s\\n' ROLLCALL_LOG_LEVEL=debug "
                       "'ROLLCALL_TAGS=price=$five; touch /tmp/run' >>/etc/default/rollcall")
    for machine in lan.all.values():
        before = agent_of(machine)["Pid"]
        do(machine, "dpkg -i next/rollcall_*.deb")
        check(agent_of(machine).get("Pid", before) != before, f"{machine.name} runs the old agent")
        wait(lan)
    for machine in lan.all.values():
        seen = re.findall(".*(?:member-failed|Failed with result).*", machine.log())
        check(not seen, f"{machine.name} saw failures: {seen}")
        check("w1" in do(machine, "rollcall group members web"), "the upgrade lost a group")
    do(lan.all["db2"], "grep debug /etc/default/rollcall && test ! -e /tmp/run")


def upgrade_all_at_once(lan: machines.Lan) -> None:
    """The agents still restart one after the other."""
    everyone = list(lan.all.values())
    outcomes = [machine.type("dpkg -i rollcall_*.deb", "life", 1, SECONDS_MAX, background=True)
                for machine in everyone]
    wait_until(lambda: all(outcome.code is not None for outcome in outcomes),
               "the upgrades do not end")
    check(all(outcome.code == 0 for outcome in outcomes),
          "\n".join(outcome.output for outcome in outcomes))
    wait(lan)
    check("rollcall-restart" not in do(everyone[0], "rollcall groups"), "the queue is listed")
    absences = sorted(last_absence(machine) for machine in everyone)
    for (_, back), (away, _) in itertools.pairwise(absences):
        check(back <= away, f"two agents were away at the same time: {absences}")


def last_absence(machine: Machine) -> tuple[str, str]:
    """When the agent left for the last time, and when it was back."""
    text = machine.log()
    away = re.findall(r"^(\S+) .*: info +leaving the cluster", text, re.MULTILINE)
    back = re.findall(r"^(\S+) .*: info +this member is in the cluster", text, re.MULTILINE)
    check(bool(away and back) and away[-1] < back[-1], f"{machine.name} did not restart")
    return away[-1], back[-1]


def upgrade_with_a_configuration_that_is_refused(lan: machines.Lan) -> None:
    """The old agent runs on."""
    db2 = lan.all["db2"]
    before = agent_of(db2)["Pid"]
    told = do(db2, "cp /etc/rollcall/rollcall.yaml /tmp\n"
                   "echo 'unknown: 1' >>/etc/rollcall/rollcall.yaml\n"
                   "dpkg -i next/rollcall_*.deb\n"
                   "mv /tmp/rollcall.yaml /etc/rollcall/")
    check("refuses its configuration: /etc/rollcall/rollcall.yaml:" in told, told)
    check(agent_of(db2)["Pid"] == before, "the agent was restarted")


def start_with_files_of_root(lan: machines.Lan) -> None:
    """Files that root has written do not keep the agent from its data."""
    db3 = lan.all["db3"]
    do(db3, "systemctl stop rollcall\n"
            "chown -R root: /var/lib/rollcall/*\n"
            "systemctl start rollcall")
    wait(lan)


def remove(lan: machines.Lan) -> None:
    """The member leaves, and its vote and key are there when the package is again."""
    db3 = lan.all["db3"]
    do(db3, "dpkg --remove rollcall")
    check(not agent_of(db3), "the agent runs on")
    wait_until(lambda: lan.all["db1"].ask("/v1/members/db3")[1].get("state") == "left",
               "db3 does not leave")
    do(db3, "test -s /etc/rollcall/cluster.key\n"
            "ls /var/lib/rollcall/*\n"
            "test ! -e /usr/bin/rollcall")
    do(db3, "dpkg -i next/rollcall_*.deb")
    check(bool(agent_of(db3)), "the agent does not start again")
    wait(lan)


def purge(lan: machines.Lan) -> None:
    db3 = lan.all["db3"]
    do(db3, "dpkg --purge rollcall")
    left = do(db3, "find / -xdev -name '*rollcall*' -not -path '/root/*' -not -path '/run/*' "
                   "-not -path '/proc/*' -not -path '/var/log/*'")
    check(not left, f"purge left these files:\n{left}")


def skip_a_release(lan: machines.Lan) -> None:
    """A running agent of 0.3.0 is not replaced, whatever is installed. A stopped one is."""
    db3 = lan.all["db3"]
    do(db3, "dpkg -i rollcall_*.deb\n"
            "rollcall init\n"
            "cp /usr/bin/rollcall installed")
    machines.change_version(db3.files("/usr/bin/rollcall"), "0.3.0")
    do(db3, "systemctl start rollcall\n"
            "mv installed /usr/bin/rollcall")
    before = agent_of(db3)["Pid"]
    told = do(db3, "dpkg -i next/rollcall_*.deb", code=1)
    expect(told, "this machine runs 0.3.0")
    expect(told, "upgrade to 0.4.0 first, or stop all agents")
    check(agent_of(db3)["Pid"] == before, "the agent was restarted")
    do(db3, "systemctl stop rollcall\n"
            "dpkg -i next/rollcall_*.deb")
