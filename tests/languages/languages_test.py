# SPDX-FileCopyrightText: The rollcall authors
# SPDX-License-Identifier: Apache-2.0
"""The conformance suite, with further cases for the clients in Go, TypeScript and Java.

It takes the arguments of run.py. Each driver is a file that scripts/languages has built, and
beside it are the client's own tests and the programs of its page.
"""
import asyncio
import contextlib
import os
import pathlib
import re
import shutil
import signal
import socket
import ssl
import subprocess
import sys

sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[2] / "clients/conformance"))

import run  # noqa: E402
from cases.discovery import listen, serve  # noqa: E402
from cases.real import (  # noqa: E402
    QUIET_SECONDS, leader_behind_relay, successor_of, watched_leader)
from expectations import expect, until  # noqa: E402
from misbehaviour import fail_calls, fail_request, page  # noqa: E402
from real_agents import Cluster  # noqa: E402
from registry import register  # noqa: E402
from scripted_agents import ScriptedAgents  # noqa: E402

case = register((), "languages")


class Program:
    def __init__(self, cluster, name, *arguments):
        stage = cluster.stage
        self._name = name
        self._output = stage.directory / f"{name}-{id(self)}.log"
        variables = {"ROLLCALL_HTTP": cluster.agents[0].http, "ROLLCALL_TOKEN": cluster.token}
        folder = pathlib.Path(stage.options.drivers[0]).parent
        folder = pathlib.Path(os.environ.get("EXAMPLES_UNDER_TEST", folder.parent)) / folder.name
        # In a session of its own, like a driver, because Linux shares the cores among sessions.
        with self._output.open("wb") as output:
            self.process = subprocess.Popen([folder / name, *arguments], stdin=subprocess.DEVNULL,
                                            stdout=output, stderr=output, start_new_session=True,
                                            env=os.environ | variables)
        stage.callback(self.process.wait)
        stage.callback(self.process.kill)

    def said(self):
        return self._output.read_text()

    async def says(self, pattern, times=1):
        await until(lambda: len(re.findall(pattern, self.said())) >= times,
                    lambda: f"{self._name} says {pattern!r} {times} times:\n{self.said()}")
        return re.findall(pattern, self.said())

    async def exits(self, *codes):
        with contextlib.suppress(subprocess.TimeoutExpired):
            await asyncio.to_thread(self.process.wait, 120)
        expect(self.process.returncode in codes,
               f"{self._name} has exited with {self.process.returncode}:\n{self.said()}")

    async def terminate(self):
        self.process.terminate()
        await self.exits(0, 128 + signal.SIGTERM)  # the latter is the JVM's


async def members_of(cluster, group):
    answer = await cluster.agents[0].ask("GET", f"/v1/groups/{group}?consistency=linearizable")
    return answer["members"]


async def warning(stage, *parts):
    await until(lambda: any(all(part in line for part in parts) for line in stage.log_lines()),
                f"the client warns: {parts}")


def create_certificate(stage, name, *extensions):
    subprocess.run(["openssl", "req", "-x509", "-newkey", "ec", "-pkeyopt",
                    "ec_paramgen_curve:P-256", "-nodes", "-subj", f"/CN={name}", *extensions,
                    "-out", f"{name}.crt", "-keyout", f"{name}.key"],
                   cwd=stage.directory, check=True, capture_output=True)
    return [str(stage.directory / f"{name}.{suffix}") for suffix in ("crt", "key")]


@case
async def own_tests(stage):
    await Program(await Cluster.start(stage), "tests").exits(0)


def tokens_of(program):
    return {int(token) for token in re.findall(r"with token (\d+)\n", program.said())}


@case
async def example_of_a_leader(stage):
    cluster = await Cluster.start(stage)
    first = Program(cluster, "lead")
    await first.says(r"scheduling with token \d+\n")
    second = Program(cluster, "lead")
    await first.says("scheduling", 2)
    expect(not second.said(), f"the second copy has not waited: {second.said()}")
    await first.terminate()
    await second.says(r"scheduling with token \d+\n")
    expect(min(tokens_of(second)) > max(tokens_of(first)), first.said() + second.said())
    await second.terminate()
    expect(not await members_of(cluster, "scheduler"), "a leader has exited without its release")


@case
async def example_of_a_lock(stage):
    cluster = await Cluster.start(stage)
    free = Program(cluster, "lock")
    await free.exits(0)
    expect(re.fullmatch(r"billing ada with token (\d+)\nbilling bob with token \1\n", free.said()),
           free.said())
    await (await cluster.driver()).job("try", "invoices").started()
    held = Program(cluster, "lock")
    await held.exits(0)
    await held.says(r"^skipped: .*invoices is held by [\w-]+-\d+-")
    cluster.agents[0].kill()
    alone = Program(cluster, "lock")
    await alone.exits(1)
    await alone.says(f"cannot connect to {cluster.agents[0].http} .*ROLLCALL_HTTP")


@case
async def examples_of_a_worker_and_a_router(stage):
    cluster = await Cluster.start(stage)
    router, worker = Program(cluster, "route", "user:7"), Program(cluster, "shards", "10.0.0.7:80")
    await worker.says(r"starting shard \d+ with token \d+\n", 12)
    expect(len(tokens_of(worker)) == 1, worker.said())
    await router.says("^user:7 goes to 10.0.0.7:80\n")
    await worker.terminate()
    await worker.says(r"saving shard \d+\n", 12)
    expect(not await members_of(cluster, "clicks"), "the worker has exited without its release")


@case
async def example_of_a_service(stage):
    cluster = await Cluster.start(stage)
    first, second = Program(cluster, "serve"), Program(cluster, "serve")
    await until(lambda: len(set(re.findall(r"hello is at 127.0.0.1:\d+\n", first.said()))) == 2,
                lambda: f"the first server sees both:\n{first.said()}")
    watch = (await cluster.driver()).job("watch-service", "hello")
    second.process.kill()
    await until(lambda: watch.states and len(watch.states[-1]) == 1, "the killed server is gone")


@case
async def a_wrong_address_ends_every_job(stage):
    agents = await ScriptedAgents.start(stage)
    agents.bell_status = 503
    agents.script(page(404))
    stranger = (await agents.driver()).job("lead", "scheduler")
    await stranger.done("unavailable")
    expect("does not answer like an agent" in stranger.message, stranger.message)
    unused = stage.enter_context(socket.socket())
    unused.bind(("127.0.0.1", 0))
    nobody = [f"unix:{stage.directory}/missing.sock", "{}:{}".format(*unused.getsockname())]
    driver = await stage.start_driver({"ROLLCALL_HTTP": ",".join(nobody)})
    for kind in ("lock", "lead", "shards", "serve", "lookup", "watch-leader"):
        job = driver.job(kind, "scheduler")
        await job.done("unavailable")
        expect(nobody[0] in job.message and "ROLLCALL_HTTP" in job.message, job.message)


@case
async def an_outage_is_logged_and_waited_out(stage):
    cluster = await Cluster.start(stage)
    agent, = cluster.agents
    driver = await cluster.driver(f"unix:{agent.socket}")
    await driver.job("lookup", "web").done("ok")
    agent.kill()
    job, watch = driver.job("lead", "scheduler"), driver.job("watch-leader", "scheduler")
    await warning(stage, "no agent grants or renews leases", "cannot connect")
    await warning(stage, "watches may be out of date", "cannot connect")
    agent.start()
    await job.started()
    await until(lambda: watch.states, "the watch has a state")


@case
async def a_cut_off_agent_is_left_or_reported(stage):
    cluster = await Cluster.start(stage, 3)
    first, *others = cluster.agents
    local, remote = listen(stage, first), listen(stage, others[0])
    server, lonely, caller = [await cluster.driver(*agents)
                              for agents in ([first.http], [first.http], [])]
    await serve(server, local[0], 2)
    await server.job("watch-service", "checkout").shows(local[1])
    await first.isolate()
    await warning(stage, "driver 1", "others may not find a service", "may be cut off")
    await warning(stage, "driver 1", "watches may be out of date")
    await lonely.job("lookup", "checkout").shows(local[1])
    await warning(stage, "driver 2", "lookups may be out of date")
    await lonely.job("lookup", "billing").done("unavailable")
    neighbour = await cluster.driver(others[0].http)
    await serve(neighbour, remote[0])
    await neighbour.job("watch-service", "checkout").shows(remote[1])
    await caller.job("lookup", "checkout").shows(remote[1])


@case
async def a_connection_without_a_majority_is_not_used_again(stage):
    """A load balancer may give the next one to another agent."""
    agents = await ScriptedAgents.start(stage)
    agents.script(fail_calls(), when=lambda call: call.connection is call.hold.calls[0].connection)
    await (await agents.driver()).job("lock", "report").started()


@case
async def a_release_that_is_still_on_its_way_is_not_called_held(stage):
    agents = await ScriptedAgents.start(stage)
    driver = await agents.driver()
    agents.script(fail_calls(), when=lambda call: call.is_end)
    first = driver.job("lock", "report")
    (await first.started()).finish()
    await first.done("ok")

    async def name_the_first_hold(request):
        request.decide()
        request.calls[0].answer["leader"] = agents.holds[0].id
        request.answer()

    agents.grants_at_join = False
    agents.script(name_the_first_hold)
    second = driver.job("try", "report")
    hold = await agents.hold(second, 2)
    await until(lambda: len(hold.renewals()) > 2 or second.outcome, "the try is repeated")
    agents.grant(hold)
    await second.started()


@case
async def a_watch_is_refused_only_by_all_agents(stage):
    cluster = await Cluster.start(stage, 3)
    token, everything = subprocess.check_output(
        [cluster.program, "token", "create", "read", "--prefix", "billing"], text=True).splitlines()
    limited = everything.replace("billing", "payroll")
    for agent, line in zip(cluster.agents, (limited, everything, everything)):
        with (agent.directory / "tokens").open("a") as tokens:
            print(line, file=tokens)
    driver = await cluster.driver(ROLLCALL_TOKEN=token)
    allowed = driver.job("watch-leader", "billing/scheduler")
    await allowed.shows("-")
    await driver.job("watch-leader", "orders/scheduler").done("denied")
    expect(not allowed.outcome, f"the other watch has ended too: {allowed.message}")


@case
async def a_standby_waits_out_a_refusal_and_hung_work_is_named(stage):
    agents = await ScriptedAgents.start(stage)
    driver = await agents.driver()
    job = driver.job("lead", "scheduler", lingers=True)
    work = await job.started()
    (await agents.hold(job)).ended = "lost"
    await warning(stage, "still waiting for work", "scheduler")
    agents.script(fail_request(401, "token-unknown", "the tokens are being rotated"))
    work.finish()
    await warning(stage, "still trying", "the tokens are being rotated")
    agents.heal()
    await job.started(2)


@case
async def a_token_file_is_read_again(stage):
    cluster = await Cluster.start(stage)
    file = stage.directory / "app.token"
    file.write_text(cluster.token[::-1])
    driver = await cluster.driver(ROLLCALL_TOKEN=f"@{file}")
    await driver.job("lock", "report").done("denied")
    file.write_text(f"{cluster.token}\r\nthe second line\n")
    await driver.job("lock", "report").started()
    file.write_text("")
    await driver.job("lock", "export").started()
    file.unlink()
    await driver.job("lock", "backup").started()


@case
async def a_client_certificate_is_sent_and_read_again(stage):
    cluster = await Cluster.start(stage)
    agent, = cluster.agents
    server = create_certificate(stage, "server", "-addext", f"subjectAltName=IP:{agent.host}")
    trusted, own = create_certificate(stage, "trusted"), create_certificate(stage, "own")
    agent.kill()
    agent.flags += ["--http-cert-file", server[0], "--http-key-file", server[1],
                    "--http-client-ca-file", trusted[0]]
    agent.tls = ssl.create_default_context(cafile=server[0])
    agent.tls.load_cert_chain(*trusted)
    agent.start()
    await agent.ready()
    driver = await cluster.driver(f"https://{agent.http}", ROLLCALL_CA_FILE=server[0],
                                  ROLLCALL_CERT_FILE=own[0], ROLLCALL_CERT_KEY_FILE=own[1])
    # The agent's reset of the connection can overtake its alert.
    await driver.job("try", "report").done("denied", "unavailable")
    for source, target in zip(trusted, own):
        os.replace(source, target)
    await driver.job("lock", "export").started()


@case
async def a_first_handshake_that_times_out_is_waited_out(stage):
    cluster = await Cluster.start(stage)
    agent, = cluster.agents
    cert, key = create_certificate(stage, "server", "-addext", f"subjectAltName=IP:{agent.host}")
    agent.kill()
    agent.flags += ["--http-cert-file", cert, "--http-key-file", key]
    agent.tls = ssl.create_default_context(cafile=cert)
    agent.start()
    await agent.ready()
    driver = await cluster.driver(f"https://{agent.http}", ROLLCALL_CA_FILE=cert)
    agent.signal(signal.SIGSTOP)
    job = driver.job("lock", "report")
    await until(lambda: job.outcome or any("does not answer" in line for line in stage.log_lines()),
                "the handshake times out")
    agent.signal(signal.SIGCONT)
    await job.started()


@case
async def a_thousand_watches_share_their_connections(stage):
    cluster = await Cluster.start(stage)
    link = await cluster.link(cluster.agents[0])
    driver = await cluster.driver(link.address.replace("127.0.0.1", "localhost"))
    watches = [driver.job("watch-leader", f"orders/{number}".ljust(128, "x"))
               for number in range(1000)]
    for watch in watches:
        await watch.shows("-")
    expect(link.connections <= 2, f"the client has {link.connections} connections")
    for watch in watches:
        watch.cancel()
    await until(lambda: link.connections <= 1, "the stream is closed when nothing needs it")


@case
async def a_child_that_closes_its_descriptors_keeps_the_lease(stage):
    """So do ssh and sudo. That is why an inherited pipe does not make a witness the default."""
    cluster = await Cluster.start(stage)
    shim, closed = stage.directory / "sleep", stage.directory / "closed"
    shim.write_text(f"#!{sys.executable}\nimport os\nos.closerange(3, 1024)\nos.mkdir('{closed}')\n"
                    f"os.execv('{shutil.which('sleep')}', ['sleep', '600'])\n")
    shim.chmod(0o755)
    driver = await cluster.driver(f"unix:{cluster.agents[0].socket}",
                                  PATH=f"{stage.directory}:{os.environ['PATH']}")
    successor = await successor_of(cluster, await driver.job("lead", "scheduler").started())
    await driver.ask("child")
    await until(closed.exists, "the child has closed its descriptors")
    driver.signal(signal.SIGKILL)
    await asyncio.sleep(QUIET_SECONDS)
    expect(not successor.works, "the successor works beside a child of the killed leader")


@case
async def the_client_returns_to_its_witness(stage):
    cluster = await Cluster.start(stage, 3)
    remote, _, local = cluster.agents
    local.kill()
    driver = await cluster.driver(f"unix:{local.socket}", remote.http)
    await driver.ask("witness")
    work = await driver.job("lead", "scheduler", ttl=3600).started()
    await warning(stage, "this process has no witness", f"cannot connect to unix:{local.socket}")
    local.start()
    await work.watched()
    successor = await successor_of(cluster, work)
    driver.signal(signal.SIGKILL)
    await successor.started()


@case
async def a_witness_that_refuses_the_token_is_named(stage):
    cluster = await Cluster.start(stage, 3)
    token, line = subprocess.check_output([cluster.program, "token", "create", "write"],
                                          text=True).splitlines()
    local, remote = f"unix:{cluster.agents[2].socket}", cluster.agents[0]
    with (remote.directory / "tokens").open("a") as tokens:
        print(line, file=tokens)
    driver = await cluster.driver(local, remote.http, ROLLCALL_TOKEN=token)
    await driver.ask("witness")
    work = await driver.job("lead", "scheduler").started()
    await warning(stage, "this process has no witness", f"{local} is ready, but")
    expect(await work.check(), f"{work} has lost its lease")


@case
async def a_missing_witness_is_explained_once(stage):
    """The relay passes on no descriptors, and the agent's pipes are not in its directory."""
    cluster = await Cluster.start(stage)
    _, _, work = await leader_behind_relay(cluster, stage.directory / "relay.sock")
    await warning(stage, "this process has no witness")
    await asyncio.sleep(3)  # until after the second attempt
    expect(await work.check() and not work.is_watched, f"{work} is lost or watched")
    expect(sum("has no witness" in line for line in stage.log_lines()) == 1, "it warns again")


@case
async def a_new_witness_takes_no_further_pipe(stage):
    cluster = await Cluster.start(stage)
    agent, = cluster.agents
    driver, _ = await watched_leader(cluster)
    leader, = await members_of(cluster, "scheduler")
    pid = re.search(r"-(\d+)-[\da-f]{8,}[\da-f-]*$", leader["id"])[1]

    def pipes():
        return sum(path.is_fifo() for path in pathlib.Path(f"/proc/{pid}/fd").iterdir())

    before = pipes()
    agent.kill()
    agent.start()
    await (await driver.job("lock", "report").started()).watched()
    expect(pipes() == before, f"the client had {before} pipes, and now has {pipes()}")


if __name__ == "__main__":
    sys.exit(run.main())
