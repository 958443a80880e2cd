# SPDX-FileCopyrightText: The rollcall authors
# SPDX-License-Identifier: Apache-2.0
"""The morning after: seven kinds of lost lease, told apart by the logs alone."""
import os
import re
import signal
import subprocess
import sys
import unittest

from proxy import Proxy
from rig import PATIENCE, PROGRAM, Rig, eventually

TTL = "5s"
STUCK_WORKER = """
import rollcall
with rollcall.Client().shards("clicks", 4, id="job", ttl=5, hand_over_time=1) as worker:
    while len(worker.held()) < 4:
        worker.take(1)
    print("runs", flush=True)
    while worker.held():
        worker.take(1)
"""


def diagnose(agents, holder):
    """What the manual tells an operator to conclude from the lines about one group."""
    signs = {
        "killed": "reason=process-ended" in agents,
        "condemned": "reason=condemned" in agents,
        "paused": "this process was paused" in holder,
        "token revoked": re.search(r"in time \(.*token", holder),
        "agent stopped": "that agent is not in the cluster now" in agents,
        "outage": re.search(r"in time \(.*majority", holder),
        "cut off": re.search(r"in time \(.*(not answer|no answer)", holder),
    }
    return [kind for kind, is_there in signs.items() if is_there]


class LostLeasesTest(unittest.TestCase):
    def setUp(self):
        self.rig = self.enterContext(Rig())
        machines = self.rig.cluster(4)
        voters = machines[0].ask("GET", "/v1/status")[1]["agreement"]["voters"]
        self.first, *self.voters = [one for one in machines if one.name in voters]
        self.spare, = [one for one in machines if one.name not in voters]

    def lead(self, group, http=None, token=None):
        job = self.rig.run(PROGRAM, "group", "lead", group, "job", "--ttl", TTL, "--", "sh", "-c",
                           "echo runs; exec sleep 600", ROLLCALL_HTTP=http or self.first.http,
                           ROLLCALL_TOKEN=token or self.rig.token)
        job.says("runs")
        return job

    def lost(self, group):
        return self.first.agent.says(f"warn +lease-lost group={group} id=job .*")[0]

    def test_each_kind_has_its_own_explanation(self):
        tokens = self.first.directory / "tokens"
        kept = tokens.read_text()
        token, line = subprocess.check_output(
            [PROGRAM, "token", "create", "write", "--name", "reports"], text=True).splitlines()
        tokens.write_text(f"{kept}{line}\n")
        eventually(lambda: self.rig.run(PROGRAM, "groups", ROLLCALL_HTTP=self.first.http,
                                        ROLLCALL_TOKEN=token).wait() == 0)
        proxy = self.enterContext(Proxy(self.first.http))
        jobs = {"killed": ("backup", self.lead("backup")),
                "paused": ("export", self.lead("export")),
                "cut off": ("mail", self.lead("mail", http=proxy.http)),
                "token revoked": ("report", self.lead("report", token=token)),
                "agent stopped": ("sweep", self.lead("sweep", http=self.spare.http)),
                "condemned": ("clicks", self.first.run(sys.executable, "-c", STUCK_WORKER))}
        jobs["condemned"][1].says("runs")

        jobs["killed"][1].kill()
        os.kill(jobs["paused"][1].pid, signal.SIGSTOP)
        proxy.is_silent = True
        tokens.write_text(kept)
        self.spare.stop()
        self.first.command("group", "drain", "clicks", "job")
        lines = {group: self.lost(group) for group, _ in jobs.values()}
        os.kill(jobs["paused"][1].pid, signal.SIGCONT)
        self.spare.start()
        # A worker that still ran would get its shards back, and lose them again in the outage.
        for _, job in jobs.values():
            job.wait(PATIENCE)

        jobs["outage"] = ("invoices", self.lead("invoices"))
        for voter in self.voters:
            voter.agent.send_signal(signal.SIGSTOP)
        jobs["outage"][1].wait(PATIENCE)
        for voter in self.voters:
            voter.agent.send_signal(signal.SIGCONT)
        lines["invoices"] = self.lost("invoices")

        for kind, (group, job) in jobs.items():
            self.assertEqual(diagnose(lines[group], job.said()), [kind], lines[group] + job.said())
        jobs["condemned"][1].says("did not release its shards in time")
        self.assertIn(f"agent={self.first.name} token=reports joined=20", lines["report"])
        status = self.first.ask("GET", "/v1/status")[1]["agreement"]
        self.assertEqual(status["leases_lost"], {
            "not-renewed": 5, "process-ended": 1, "check-failed": 0, "condemned": 1, "removed": 0,
            "drained": 0})
        self.assertEqual(status["recent_losses"][0]["group"], "invoices")


class LapseTest(unittest.TestCase):
    def test_a_worker_that_gets_its_lease_back_after_an_outage_is_counted(self):
        machine, = self.enterContext(Rig()).cluster(1)
        with machine.client().shards("clicks", 4, id="job", ttl=5) as worker:
            eventually(lambda: worker.take(1) and len(worker.held()) == 4)
            machine.stop(signal.SIGKILL)
            eventually(lambda: any(event.type == "lost" for event in worker.take(1)))

            machine.start()

            machine.agent.says("lease-lost group=clicks id=job reason=not-renewed")
            self.assertEqual(machine.ask("GET", "/v1/groups/clicks")[1]["members"][0]["since"], 1)
