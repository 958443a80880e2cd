# SPDX-FileCopyrightText: The rollcall authors
# SPDX-License-Identifier: Apache-2.0
"""Types a page's commands, and judges how they end."""
import pathlib
import sys
import time

import cluster
import page
from machines import Lan, Machine, Outcome

COMMAND_SECONDS_MAX = 60
RETRY_SECONDS_MAX = 30
BACKGROUND_SECONDS_MAX = 3
LOG_LINES = 15


def complaint(step: page.Step, outcome: Outcome) -> str:
    """What is wrong with how it ended; empty if nothing."""
    if step.wish.background:
        # That the page itself kills it is well.
        return f"ended with code {outcome.code}" if 0 < (outcome.code or 0) < 128 else ""
    if outcome.code is None:
        return (f"ended the shell, or did not end within {COMMAND_SECONDS_MAX} s; "
                "is it <!-- background -->?")
    if outcome.code != step.exit:
        return f"ended with code {outcome.code}, not {step.exit}"
    if step.header and not any(line.split() == step.header for line in outcome.output.splitlines()):
        return f"printed no line with the columns {' '.join(step.header)}"
    return ""


class Reader:
    """Somebody who types a page, from the top to the end."""

    def __init__(self, machines: Lan, name: str, verbose: bool) -> None:
        self.machines = machines
        self.name = name
        self.verbose = verbose
        self.rest = cluster.Rest()
        self.background: list[tuple[page.Step, Machine, Outcome]] = []

    def read(self) -> int:
        """How many commands there were; ends the program at the first that is wrong."""
        count = 0
        for count, step in enumerate(page.steps(pathlib.Path(self.name).read_text()), 1):
            if step.wish.new:
                self.background.clear()
            if step.wish.new == "machines":
                self.machines.replace()
            elif step.wish.new == "cluster" or not self.machines.all:
                cluster.begin(self.machines)
            # What is new is new once, not before each command of a console block.
            step.wish.new = ""
            for name in step.wish.machines:
                self.rest.wait(self.machines)
                self.type(step, self.machines.all[name])
                self.check_background()
        return count

    def check_background(self) -> None:
        for step, machine, outcome in self.background:
            if wrong := complaint(step, outcome):
                self.fail(step, machine, outcome, wrong)

    def type(self, step: page.Step, machine: Machine) -> None:
        end = time.monotonic() + RETRY_SECONDS_MAX
        while True:
            started = time.monotonic()
            outcome = machine.type(
                step.text, pathlib.Path(self.name).name, step.line,
                BACKGROUND_SECONDS_MAX if step.wish.background else COMMAND_SECONDS_MAX,
                step.wish.background)
            wrong = complaint(step, outcome)
            if not wrong or not step.wish.retry or time.monotonic() > end:
                break
            time.sleep(0.2)
        if wrong:
            self.fail(step, machine, outcome, wrong)
        if step.wish.background:
            self.background.append((step, machine, outcome))
            while ("rollcall agent" in step.text and outcome.code is None
                   and not machine.runs_agent() and time.monotonic() < end):
                time.sleep(0.02)
        if self.verbose:
            took = time.monotonic() - started
            print(f"{self.name}:{step.line}: on {machine.name}, {took:.1f} s\n"
                  f"{indented(step.text, '$ ')}\n{indented(outcome.output)}", flush=True)

    def fail(self, step: page.Step, machine: Machine, outcome: Outcome, wrong: str) -> None:
        line = outcome.line or step.line
        print(f"{self.name}:{line}: on {machine.name}, this {wrong}:\n"
              f"{indented(step.text, '$ ')}\nIt printed:\n{indented(outcome.output)}")
        for one in self.machines.all.values():
            if log := one.log():
                last = "\n".join(log.splitlines()[-LOG_LINES:])
                print(f"The end of the agent's log on {one.name}:\n{indented(last)}")
        sys.exit(1)


def indented(text: str, first: str = "") -> str:
    return "\n".join(f"    {first}{line}" for line in text.splitlines())
