#!/usr/bin/env python3
# SPDX-FileCopyrightText: The rollcall authors
# SPDX-License-Identifier: Apache-2.0
"""Measures what restarts do to agreement: three agents on this machine, all with the same line.

life.py [--binary build/release/rollcall] [--repetitions N] [--seed N]

Each round one agent, drawn, is terminated or killed, and started again with its data directory or
with an empty one. Once all three say that they are ready, the one that leads is killed, and started
again after the next write.

next-write  from the SIGKILL of the leader until another agent has answered the next write
new-disk    from the start of an agent with an empty data directory until it votes
ready       from the start of an agent until all three are ready
"""
import argparse
import pathlib
import random
import shutil
import signal
import statistics
import sys
import time

HERE = pathlib.Path(__file__).resolve().parent
sys.path[:0] = [str(HERE), str(HERE.parent / "scale"), str(HERE.parents[1] / "tests/support")]

# Imported only here, for the line above is what lets Python find them.
import agents  # noqa: E402
import figures  # noqa: E402
import processes  # noqa: E402

SIZE = 3
PORT = 21000  # the first of agents.Cluster


class Life:
    def __init__(self, cluster: figures.Voters, drawn: random.Random) -> None:
        self.cluster = cluster
        self.drawn = drawn
        self.samples: dict[str, list[float]] = {"next-write": [], "new-disk": [], "ready": []}
        self.writes = 0

    def await_ready(self) -> None:
        for agent in self.cluster.agents:
            processes.wait_until(f"{agent.name} to be ready", agent.serves, step=0.005)

    def restart(self) -> None:
        agent = self.drawn.choice(self.cluster.agents)
        agent.process.signal(self.drawn.choice((signal.SIGTERM, signal.SIGKILL)))
        agent.process.wait()
        has_new_disk = self.drawn.random() < 0.5
        if has_new_disk:
            shutil.rmtree(self.cluster.directory / agent.name)
        time.sleep(self.drawn.uniform(0, 2))
        begin = time.monotonic()
        agent.start()
        if has_new_disk:
            processes.wait_until(f"{agent.name} to vote", lambda: self.votes(agent), step=0.005)
            self.samples["new-disk"].append(time.monotonic() - begin)
        self.await_ready()
        self.samples["ready"].append(time.monotonic() - begin)

    def votes(self, agent: agents.Agent) -> bool:
        return agent.answers() and self.cluster.agreement(agent)["role"] in ("leader", "voter")

    def lose_leader(self) -> None:
        leader = self.cluster.leader()
        other = self.drawn.choice(self.cluster.others(leader))
        self.writes += 1
        begin = time.monotonic()
        leader.process.signal(signal.SIGKILL)
        if not figures.try_join(other, f"after-{self.writes}", 30.0):
            raise processes.GaveUp("nothing was committed after the leader's end")
        self.samples["next-write"].append(time.monotonic() - begin)
        leader.process.wait()
        leader.start()
        self.await_ready()


def main() -> None:
    parser = argparse.ArgumentParser()
    parser.add_argument("--binary", default=figures.ROOT / "build/release/rollcall",
                        type=pathlib.Path)
    parser.add_argument("--repetitions", type=int, default=30)
    parser.add_argument("--seed", type=int, default=1)
    arguments = parser.parse_args()
    everybody = ",".join(f"{agents.LOOPBACK}:{PORT + i}" for i in range(SIZE))
    with figures.Voters(arguments.binary.resolve(), SIZE,
                        ["--is-introducer", "--join", everybody]) as cluster:
        for agent in cluster.agents:
            agent.start()
        life = Life(cluster, random.Random(arguments.seed))
        life.await_ready()
        for _ in range(arguments.repetitions):
            life.restart()
            life.lose_leader()
    for figure, samples in life.samples.items():
        print(f"{figure}: median {statistics.median(samples):.3f} s, worst {max(samples):.3f} s, "
              f"of {len(samples)}")


if __name__ == "__main__":
    try:
        main()
    except processes.GaveUp as problem:
        sys.exit(f"bench/agreement/life.py: {problem}")
