#!/usr/bin/python3
# SPDX-FileCopyrightText: The rollcall authors
# SPDX-License-Identifier: Apache-2.0
"""Rolls a cluster out to machines of namespaces over ssh, upgrades it, and breaks things meanwhile.

Runs one scenario, on new machines. db1 is also the operator's machine. In every scenario, no member
may be taken for failed. Standard error gets each command as it starts, with the seconds so far.

"upgrade" prints how long the roll-out and the rolling upgrade take. While the upgrade runs, a
client writes all the time: nothing that was acknowledged may be missing later.
"""
import argparse
import itertools
import json
import pathlib
import re
import subprocess
import sys
import time
from collections.abc import Sequence
from typing import Any

import isolated
from machines import SOURCE, Machines, change_version

PROGRAM = "/root/rollcall-new"
WRITER = """
n=0
while [ ! -e /run/enough ]; do
  n=$((n + 1))
  until rollcall group join upgrade "w$n" --ttl 10m >/dev/null 2>&1; do
    [ ! -e /run/enough ] || exit 0
    sleep 0.02
  done
  echo "w$n" >>/run/acknowledged
done
"""
# An ssh on a slow network. In the first run, no script that contains $HELD arrives. The one for
# $HOST arrives in the second run, just before that run's own.
LATE_SSH = """#!/bin/bash
input=$(mktemp)
trap 'rm "$input"' EXIT
cat >"$input"
if grep -qI "$HELD" "$input"; then
  if [ "$RUN" = first ]; then
    [ "${*: -2:1}" != "$HOST" ] || cp "$input" /root/late
    exit 255
  elif [ "${*: -2:1}" = "$HOST" ] && [ -e /root/late ]; then
    /usr/bin/ssh "$@" </root/late >/dev/null && rm /root/late
  fi
fi
/usr/bin/ssh "$@" <"$input"
"""


class Operator:
    """Somebody at a shell on db1."""

    def __init__(self, machines: Machines) -> None:
        self.machines = machines
        self.started = time.monotonic()

    def type(self, command: str, machine: str = "db1", code: int = 0) -> str:
        """What the command printed; ends the program if it ends with another code."""
        print(f"{time.monotonic() - self.started:5.1f} s {machine}$ {command}", file=sys.stderr)
        enter = self.machines.all[machine].enter("bash", "--login", "-c", command)
        result = subprocess.run(enter, stdin=subprocess.DEVNULL, stdout=subprocess.PIPE,
                                stderr=subprocess.STDOUT, text=True, check=False)
        if result.returncode != code:
            sys.exit(f"on {machine}, '{command}' ended with {result.returncode}, not {code}:\n"
                     f"{result.stdout}")
        return result.stdout

    def cluster(self, command: str, code: int = 0) -> str:
        return self.type(f"{PROGRAM} cluster --driver ssh --inventory hosts.yaml {command}",
                         code=code)

    def change_program(self) -> None:
        """The same program with other bytes."""
        self.type(f"cp {PROGRAM} next; echo >>next; mv next {PROGRAM}")

    def write_inventory(self, hosts: Sequence[str | dict[str, Any]],
                        level: str = "info") -> None:
        text = json.dumps({"program": PROGRAM, "settings": {"log-level": level}, "hosts": hosts})
        self.machines.all["db1"].files("/root/hosts.yaml").write_text(text)


def expect(text: str, *parts: str) -> None:
    for part in parts:
        if part not in text:
            sys.exit(f"expected '{part}' in:\n{text}")


def break_things(operator: Operator, names: list[str]) -> None:
    """Hosts that cannot be set up are named, and the next run goes on from there."""
    last = names[-1]
    files = operator.machines.all[last].files
    operator.write_inventory([*names, "db19"])
    operator.type("mv ~/.ssh/authorized_keys ~/.ssh/away", last)
    expect(operator.cluster("up", code=1), "no host that can be reached has the cluster's key",
           f"cannot be reached: {last}, db19")
    operator.write_inventory(names[:-1])
    operator.cluster("setup")
    operator.write_inventory([*names, "db19"])
    expect(operator.cluster("setup", code=1), f"failed on 2 of {len(names) + 1} hosts",
           f"{last}: ", "Permission denied", "db19: ", "No route to host")
    operator.type("mv ~/.ssh/away ~/.ssh/authorized_keys", last)
    operator.write_inventory(names)
    operator.type("mount -t tmpfs -o size=1M small /usr/local/bin", last)
    expect(operator.cluster("setup", code=1), f"{last}: cannot write", "No space left on device")
    if list(files("/usr/local/bin").iterdir()):
        sys.exit("a part of the program was left behind")
    operator.type("umount /usr/local/bin", last)
    # The same program, marked as one for another processor.
    operator.type(f"cp {PROGRAM} other; printf '\\363' | dd of=other bs=1 seek=18 conv=notrunc")
    operator.write_inventory([*names[:-1], {"name": last, "program": "/root/other"}])
    expect(operator.cluster("setup", code=1), f"{last}: this machine is", "for riscv64")
    operator.write_inventory(names)
    operator.cluster("setup")
    check_keys(operator, names)


def check_keys(operator: Operator, names: list[str]) -> None:
    keys = {operator.machines.all[name].files("/etc/rollcall/cluster.key").read_text()
            for name in names}
    if len(keys) != 1:
        sys.exit(f"the hosts have different keys: {keys}")


def break_ssh(operator: Operator) -> None:
    """A changed host key is not a new one, and the user's RemoteCommand does no harm."""
    operator.type("echo 'RemoteCommand tmux attach' >.ssh/config; mv .ssh/known_hosts known")
    expect(operator.cluster("status"), "accept its key")
    operator.type("ssh-keygen -q -t ed25519 -N '' -f former; "
                  "sed 's/^/db* /' former.pub >.ssh/known_hosts")
    expect(operator.cluster("status"), "its host key has changed")
    operator.type("mv known .ssh/known_hosts")


def interrupt(operator: Operator) -> None:
    """Ends the roll-out in the middle, as a closed laptop does."""
    enter = operator.machines.all["db1"].enter(
        "bash", "--login", "-c", f"exec {PROGRAM} cluster up --inventory hosts.yaml")
    with subprocess.Popen(enter, stdin=subprocess.DEVNULL, stdout=subprocess.PIPE) as process:
        assert process.stdout
        process.stdout.readline()
        process.kill()


def interrupt_upgrade(operator: Operator, names: list[str]) -> None:
    """An agent that still runs the old program is not forgotten."""
    last = names[-1]
    operator.change_program()
    operator.type(f"cp /usr/local/bin/rollcall new; scp -q db1:{PROGRAM} new; "
                  "touch /etc/rollcall/.restart; mv new /usr/local/bin/rollcall", last)
    operator.cluster("up")
    expect(operator.cluster(f"upgrade {last}"), f"{last}: restarts")
    # Settings that somebody has edited come under the inventory again.
    operator.type("echo 'log-level: warn' >/etc/rollcall/rollcall.yaml", last)
    expect(operator.cluster("up"), f"{last}: keeps /etc/rollcall/rollcall.yaml")
    expect(operator.cluster(f"upgrade {last}"), "the inventory's settings are not applied")
    operator.type("rm /etc/rollcall/rollcall.yaml", last)
    operator.cluster("up")
    expect(operator.cluster(f"upgrade {last}"), f"{last}: restarts")


def fail_in_the_middle(operator: Operator, names: list[str]) -> None:
    """An agent that does not start again keeps all others as they are, at each try."""
    status = json.loads(operator.type(f"{TOKEN}\nrollcall status --json"))
    victim = next(name for name in names if name != status["agreement"]["leader"])
    hosts: list[str | dict[str, Any]] = [*names]
    hosts[names.index(victim)] = {"name": victim, "settings": {"http": "127.0.0.1:7481"}}
    operator.write_inventory(hosts, level="warn")
    operator.type("python3 -m http.server 7481 --bind 127.0.0.1 >/dev/null 2>&1 &"
                  " echo $! >/run/taken", victim)
    for _ in range(2):
        told = operator.cluster("upgrade", code=1)
        expect(told, f"{victim}: restarts", "no further host was touched")
        if told.count(": restarts") != 1:
            sys.exit(f"the upgrade went on past {victim}:\n{told}")
    operator.type("kill $(cat /run/taken)", victim)
    expect(operator.cluster("upgrade"), *(f"{name}: is ready" for name in names))
    operator.write_inventory(names, level="debug")
    operator.cluster("upgrade")


def upgrade(operator: Operator, names: list[str]) -> float:
    """Returns how long it took."""
    first = operator.machines.all["db1"]
    operator.change_program()
    operator.write_inventory(names, level="debug")
    writer = subprocess.Popen(first.enter("bash", "--login", "-c", f"{TOKEN}\n{WRITER}"))
    started = time.monotonic()
    told = operator.cluster("upgrade")
    seconds = time.monotonic() - started
    first.files("/run/enough").touch()
    writer.wait()
    for name in names:
        expect(told, f"{name}: restarts", f"{name}: is ready")
    acknowledged = set(first.files("/run/acknowledged").read_text().split())
    group = json.loads(operator.type(f"{TOKEN}\nrollcall group members upgrade --json"))
    missing = acknowledged - {member["id"] for member in group["members"]}
    if missing or not acknowledged:
        sys.exit(f"of {len(acknowledged)} writes, these are lost: {sorted(missing)}")
    print(f"{len(acknowledged)} writes during the upgrade, none lost")
    return seconds


TOKEN = "export ROLLCALL_TOKEN=$(cat /etc/rollcall/operator.token)"


def check_failures(operator: Operator, names: list[str]) -> None:
    """No member that was restarted may have been taken for failed."""
    for name in names:
        log = operator.machines.all[name].files("/var/log/rollcall.log").read_text()
        if "member-failed" in log:
            sys.exit(f"{name} took a member for failed:\n{log}")


def check_absences(operator: Operator, names: list[str]) -> None:
    """During the last upgrade, a member may have left only when the one before was back."""
    absences = []
    for name in names:
        log = operator.machines.all[name].files("/var/log/rollcall.log").read_text()
        away = re.findall(r"^(\S+) info +leaving the cluster", log, re.MULTILINE)
        back = re.findall(r"^(\S+) info +this member is in the cluster", log, re.MULTILINE)
        absences.append((away[-1], back[-1]))
    absences.sort()
    for (left, returned), (next_left, _) in itertools.pairwise(absences):
        if not left < returned <= next_left:
            sys.exit(f"more than one member was away at a time: {absences}")


def roll_out(operator: Operator, names: list[str]) -> None:
    operator.write_inventory(names)
    started = time.monotonic()
    operator.cluster("up")
    print(f"roll-out to {len(names)} machines: {time.monotonic() - started:.1f} s")
    status = json.loads(operator.cluster("status --json"))
    if any(host["alive"] != sorted(names) for host in status["hosts"]):
        sys.exit(f"not all see each other: {status}")


def broken_setup(operator: Operator, names: list[str]) -> None:
    break_things(operator, names)
    break_ssh(operator)
    operator.cluster("down --purge")
    interrupt(operator)
    roll_out(operator, names)


def late_setup(operator: Operator, names: list[str]) -> None:
    """What an interrupted run has sent arrives after the next run has looked at the hosts."""
    operator.write_inventory(names)
    operator.type("install -D /dev/null slow/ssh")
    operator.machines.all["db1"].files("/root/slow/ssh").write_text(LATE_SSH)
    for held, host in (("systemctl enable", names[-1]), ("put ", names[0])):
        operator.cluster("down --purge")
        setup = (f"HELD='{held}' HOST={host} PATH=/root/slow:$PATH "
                 f"{PROGRAM} cluster setup --inventory hosts.yaml")
        expect(operator.type(f"RUN=first {setup}", code=1), "the connection was lost")
        operator.type(f"test -e late && RUN=second {setup} && test ! -e late")
        check_keys(operator, names)
    operator.cluster("down --purge")
    setup = f"{PROGRAM} cluster setup --inventory hosts.yaml"
    operator.type(f"{setup} & {setup} && wait $!")
    check_keys(operator, names)
    roll_out(operator, names)


def rolling_upgrade(operator: Operator, names: list[str]) -> None:
    roll_out(operator, names)
    print(f"rolling upgrade of {len(names)} machines: {upgrade(operator, names):.1f} s")
    check_absences(operator, names)


def interrupted_upgrade(operator: Operator, names: list[str]) -> None:
    roll_out(operator, names)
    interrupt_upgrade(operator, names)
    # 'cluster up' has given the others the new program, and has not restarted them.
    expect(operator.cluster("upgrade"), *(f"{name}: restarts" for name in names[:-1]))


def failed_upgrade(operator: Operator, names: list[str]) -> None:
    roll_out(operator, names)
    operator.change_program()
    fail_in_the_middle(operator, names)


def skipped_release(operator: Operator, names: list[str]) -> None:
    """A running agent of 0.3.0 stops the upgrade before it begins. The refusal's advice works."""
    operator.type(f"cp {PROGRAM} old")
    change_version(operator.machines.all["db1"].files("/root/old"), "0.3.0")
    operator.write_inventory([{"name": names[0], "program": "/root/old"}])
    operator.cluster("up")
    operator.write_inventory(names[:1])
    expect(operator.cluster("upgrade", code=1), f"{names[0]} runs 0.3.0", "upgrade to 0.4.0 first")
    operator.type("cmp old /usr/local/bin/rollcall && test ! -e /etc/rollcall/.restart")
    operator.cluster("down")
    roll_out(operator, names)


SCENARIOS = {"broken_setup": broken_setup, "late_setup": late_setup, "upgrade": rolling_upgrade,
             "interrupted_upgrade": interrupted_upgrade, "failed_upgrade": failed_upgrade,
             "skipped_release": skipped_release}


def inside(options: argparse.Namespace, place: pathlib.Path) -> None:
    machines = Machines(place, options.program.resolve(), options.machines)
    machines.replace()
    names = list(machines.all)
    operator = Operator(machines)
    operator.type(f"strip -o {PROGRAM} /usr/local/sbin/rollcall")
    # What a login shell says must not get into the key, or into any other answer.
    operator.type("echo 'echo Welcome' >~/.bashrc")
    SCENARIOS[options.scenario](operator, names)
    check_failures(operator, names)
    expect(operator.cluster("upgrade"), *(f"{name}: is up to date" for name in names))


def main() -> int:
    parser = argparse.ArgumentParser(description=__doc__,
                                     formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("scenario", choices=SCENARIOS)
    parser.add_argument("--machines", type=int, default=4)
    parser.add_argument("--program", default=SOURCE / "build/dev/rollcall", type=pathlib.Path)
    options = parser.parse_args()
    return isolated.run(lambda place: inside(options, place))


if __name__ == "__main__":
    sys.exit(main())
