#!/usr/bin/env python3
# SPDX-FileCopyrightText: The rollcall authors
# SPDX-License-Identifier: Apache-2.0
"""Measures failure detection (production.py); prints one JSON line a figure.

figures.py [--binary build/release/rollcall] [--members N] [--repetitions N] FIGURE…

crash      SIGKILL of one, until every other lists it as failed; memberlist-crash is the peer
silent     every packet from and to one vanishes, until every other lists it as failed
lan-silent the same with the manual's settings for a quiet LAN
lan-loss   those settings while 5 % of all packets are lost; failures declared
pause      SIGSTOP of one for 1.5 s while all processors are busy, then for 10 s; who was accused,
           and how long after SIGCONT until all list it as alive
loss       30 % of datagrams dropped at every receiver; failures declared
loss-crash 20 % dropped; SIGKILL of one, until every other lists it as failed
switch     100 changes of detector and suspicion under 5 % loss, in every tenth two at once: until
           all have one version; failures declared
service    a service is registered or changed at one, until every other knows it
"""
import argparse
import contextlib
import functools
import os
import pathlib
import signal
import subprocess
import sys
import time
from collections.abc import Iterator, Mapping, Sequence

sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[2] / "tests/support"))

# Imported only here, for the line above is what lets Python find them.
import agents  # noqa: E402
import command_line  # noqa: E402
from command_line import emit, emit_samples  # noqa: E402
import memberlist  # noqa: E402
import processes  # noqa: E402
import production  # noqa: E402
import switching  # noqa: E402
import wire  # noqa: E402

SETTLE_SECONDS = 3.0
LAN_LOSS_SECONDS = 1800
# As in docs/operations.md.
QUIET_LAN = ["--probe-interval=200ms", "--probe-timeout=50ms", "--suspicion-time=450ms"]
# The first of some groups without other processes, so that the firewall can tell who sends.
VICTIM_GROUP = 61234


def crash_samples(cluster: agents.Cluster, repetitions: int) -> list[float]:
    samples = []
    for repetition in range(repetitions):
        victim = cluster.agents[1 + repetition * 7 % (len(cluster.agents) - 1)]
        others = cluster.others(victim)
        time.sleep(SETTLE_SECONDS)
        indices = cluster.indices()
        begin = agents.now()
        victim.process.signal(signal.SIGKILL)
        time.sleep(0.5)  # asking takes CPU time from the agents
        cluster.wait_listed(others, victim.name, "failed")
        samples.append(cluster.last_seen(others, indices, ["member-failed"], victim.name, begin))
        wrong = cluster_accused(others, indices, victim.name)
        if wrong:
            raise processes.GaveUp(f"others than {victim.name} were declared failed: {wrong}")
        victim.process.end()
        victim.start("--join", cluster.agents[0].address)
        processes.wait_until(f"{victim.name} to answer", victim.answers)
        cluster.wait_all_alive()
    return samples


def cluster_accused(observers: Sequence[agents.Agent], indices: Mapping[str, int],
                    except_name: str) -> list[tuple[str, str]]:
    return [(agent.name, name) for agent in observers
            for kind, name, _ in agent.events(indices[agent.name])
            if kind == "member-failed" and name != except_name]


def crash(arguments: argparse.Namespace) -> None:
    with production.Cluster(arguments.binary, arguments.members) as cluster:
        cluster.form()
        emit_samples("crash", crash_samples(cluster, arguments.repetitions), arguments)


def loss_crash(arguments: argparse.Namespace) -> None:
    with production.Cluster(arguments.binary, arguments.members, ["--drop-rate", "0.2"]) as cluster:
        cluster.form()
        emit_samples("loss-crash", crash_samples(cluster, arguments.repetitions), arguments)


def loss(arguments: argparse.Namespace) -> None:
    with production.Cluster(arguments.binary, arguments.members, ["--drop-rate", "0.3"]) as cluster:
        cluster.form()
        indices = cluster.indices()
        time.sleep(arguments.seconds)
        emit("loss", "rollcall", "failures", len(cluster.accusations(indices)), arguments,
             suspicions=len(cluster.accusations(indices, types=("member-suspect",))),
             seconds=arguments.seconds)


def switch(arguments: argparse.Namespace) -> None:
    def report(number: int, version: switching.Version, seconds: float) -> None:
        print(f"switch {number + 1}: version {version[0]} everywhere after {seconds:.3f} s",
              file=sys.stderr, flush=True)

    samples, failures, suspicions = switching.measure(arguments.binary, arguments.members,
                                                      arguments.repetitions, report)
    emit_samples("switch", samples, arguments)
    emit("switch-failures", "rollcall", "failures", failures, arguments, suspicions=suspicions)


@contextlib.contextmanager
def firewall(hook: str, *rules: str) -> Iterator[None]:
    table = "table inet rollcall_bench"
    subprocess.run(["nft", "\n".join([f"{table} {{", "chain faults {",
                                      f"type filter hook {hook} priority 0", *rules, "}", "}"])],
                   check=True)
    try:
        yield
    finally:
        subprocess.run(["nft", f"delete {table}"], check=True)


def service(arguments: argparse.Namespace) -> None:
    samples = []
    with production.Cluster(arguments.binary, arguments.members) as cluster:
        cluster.form()
        time.sleep(SETTLE_SECONDS)
        for repetition in range(arguments.repetitions):
            owner = cluster.agents[repetition * 7 % len(cluster.agents)]
            port = 1000 + repetition
            others = cluster.others(owner)
            indices = cluster.indices()
            begin = agents.now()
            owner.request("PUT", "/v1/self/services/web", {"port": port, "tags": ["eu"]})
            for observer in others:
                processes.wait_until(
                    f"{observer.name} to know port {port}",
                    lambda: port in [one["port"] for one in
                                     observer.request("GET", "/v1/services/web")["instances"]])
            samples.append(cluster.last_seen(others, indices, ["member-update"], owner.name,
                                             begin))
    emit_samples("service", samples, arguments)


def silent(arguments: argparse.Namespace, flags: Sequence[str] = ()) -> None:
    """Each victim is another member, because one that has failed before gets more time."""
    samples = []
    groups = {arguments.members - 1 - n: VICTIM_GROUP + n for n in range(arguments.repetitions)}
    prefixes = {index: ["setpriv", f"--regid={group}", "--clear-groups"]
                for index, group in groups.items()}
    with production.Cluster(arguments.binary, arguments.members, flags, prefixes) as cluster:
        cluster.form()
        for index, group in groups.items():
            victim = cluster.agents[index]
            others = cluster.others(victim)
            time.sleep(1)
            indices = cluster.indices()
            begin = agents.now()
            with firewall("output", f"meta skgid {group} drop", f"th sport {victim.port} drop",
                          f"th dport {victim.port} drop"):
                cluster.wait_listed(others, victim.name, "failed", step=0.5)
            samples.append(cluster.last_seen(others, indices, ["member-failed"], victim.name,
                                             begin))
            wrong = cluster_accused(others, indices, victim.name)
            if wrong:
                raise processes.GaveUp(f"others than {victim.name} were declared failed: {wrong}")
            cluster.wait_all_alive()
    emit_samples(arguments.invoked, samples, arguments)


def lan_loss(arguments: argparse.Namespace) -> None:
    with production.Cluster(arguments.binary, arguments.members, QUIET_LAN) as cluster:
        cluster.form()
        with firewall("input", "numgen random mod 100 < 5 drop"):
            time.sleep(LAN_LOSS_SECONDS)
        cluster.wait_all_alive()
        emit("lan-loss", "rollcall", "members", cluster.count_failed(), arguments)


def pause(arguments: argparse.Namespace) -> None:
    with production.Cluster(arguments.binary, arguments.members) as cluster:
        cluster.form()
        time.sleep(SETTLE_SECONDS)
        short_pauses(cluster, arguments)
        long_pauses(cluster, arguments)


def short_pauses(cluster: agents.Cluster, arguments: argparse.Namespace) -> None:
    indices = cluster.indices()
    burners = [processes.Process([sys.executable, "-c", "while True: pass"],
                                 cluster.directory / "burner.log")
               for _ in range(os.cpu_count() or 1)]
    try:
        for repetition in range(arguments.repetitions):
            victim = cluster.agents[1 + repetition % (len(cluster.agents) - 1)]
            victim.process.signal(signal.SIGSTOP)
            time.sleep(1.5)
            victim.process.signal(signal.SIGCONT)
            time.sleep(SETTLE_SECONDS)
    finally:
        processes.kill_all(burners)
    emit("pause-1.5s", "rollcall", "failures", len(cluster.accusations(indices)), arguments,
         repetitions=arguments.repetitions)


def long_pauses(cluster: agents.Cluster, arguments: argparse.Namespace) -> None:
    samples, wrong = [], 0
    for repetition in range(arguments.repetitions):
        victim = cluster.agents[1 + repetition % (len(cluster.agents) - 1)]
        others = cluster.others(victim)
        indices = cluster.indices()
        victim.process.signal(signal.SIGSTOP)
        time.sleep(10.0)
        cluster.wait_listed(others, victim.name, "failed")
        before = {agent.name: agent.event_index() for agent in others}
        begin = agents.now()
        victim.process.signal(signal.SIGCONT)
        cluster.wait_all_alive()
        samples.append(cluster.last_seen(others, before, ["member-alive", "member-join"],
                                         victim.name, begin))
        time.sleep(SETTLE_SECONDS)
        wrong += len(cluster.accusations(indices, victim.name,
                                         ("member-suspect", "member-failed")))
    emit_samples("pause-10s", samples, arguments)
    emit("pause-10s-others", "rollcall", "accusations", wrong, arguments,
         repetitions=arguments.repetitions)


FIGURES: dict[str, command_line.Figure] = {
    "crash": crash, "memberlist-crash": functools.partial(memberlist.measure, "crash"),
    "silent": silent, "lan-silent": functools.partial(silent, flags=QUIET_LAN),
    "lan-loss": lan_loss, "service": service, "pause": pause, "loss": loss,
    "loss-crash": loss_crash, "switch": switch}


if __name__ == "__main__":
    wire.isolate()
    command_line.run(__doc__, FIGURES)
