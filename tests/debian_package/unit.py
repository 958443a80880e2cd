# SPDX-FileCopyrightText: The rollcall authors
# SPDX-License-Identifier: Apache-2.0
"""What an operator meets on a machine whose systemd runs the agent."""
import re

from life import agent_of, check, do, expect, is_sandboxed, wait, wait_until
from machines import SOURCE, Lan

CONFIG = "/etc/rollcall/rollcall.yaml"
AS_NOBODY = "setpriv --reuid nobody --regid nogroup --clear-groups"
# Prints the head of one request.
LISTENER = r"""
use IO::Socket::INET;
$| = 1;
$server = IO::Socket::INET->new(LocalAddr => $ARGV[0], Listen => 1, ReuseAddr => 1) or die;
print "listening\n";
$client = $server->accept;
while (<$client>) { print; last if /^\r$/ }
"""
# Blocks the signals that it is given, as an agent does, and records the one that comes.
RECORDER = r"""
use POSIX;
sigprocmask(SIG_BLOCK, POSIX::SigSet->new(@ARGV));
open $log, ">>", "/run/signals";
syswrite $log, "up ";
$pending = POSIX::SigSet->new;
until (@got = grep { $pending->ismember($_) } @ARGV) {
  select undef, undef, undef, 0.01;
  sigpending($pending);
}
syswrite $log, "@got ";
"""
# Needs longer to stop than an agent does.
SLOW_JOB = """#!/bin/sh
trap 'sleep 2; exit 0' TERM
touch /run/reporting
while :; do sleep 0.1; done
"""


def find_the_token(lan: Lan) -> None:
    db1 = lan.all["db1"]
    do(db1, "ssh db2 rollcall members\n"
            "env -i /usr/bin/rollcall group lead backup db1 --once-for 12h -- /bin/true\n"
            "rollcall members --http localhost\n"
            "rollcall members --token @/etc/rollcall/operator.token")
    expect(do(db1, "rollcall members --token wrong", code=1), "does not know that token")
    expect(do(db1, "rollcall members --token @/none", code=2), "/none cannot be read")
    expect(do(db1, f"{AS_NOBODY} rollcall members", code=1), "read /etc/rollcall/operator.token")


def keep_the_token_from_others(lan: Lan) -> None:
    db3 = lan.all["db3"]
    db3.files("/run/listener").write_text(LISTENER)
    do(db3, "chmod 644 /run/listener; systemctl stop rollcall")
    expect(do(db3, "rollcall members", code=3), "'systemctl start rollcall'")
    expect(do(db3, "rollcall doctor", code=1), "'systemctl start rollcall'")
    for user, address, gets_it in (("", "127.0.0.1:7480", True),
                                   (AS_NOBODY, "127.0.0.1:7480", False),
                                   (AS_NOBODY, "0.0.0.0:7480", False),
                                   ("", "127.0.0.1:7481", False),
                                   ("", "10.0.0.3:7480", False)):
        heard = db3.type(f"{user} perl /run/listener {address}", "unit", 1, 60, background=True)
        do(db3, f"rollcall members --http {address}", code=3)
        wait_until(lambda: heard.code is not None, f"no request arrives at {address}")
        expect(heard.output, "GET /v1/members")
        check(("Bearer" in heard.output) == gets_it, f"{user} {address} got:\n{heard.output}")
    do(db3, "systemctl start rollcall")
    wait(lan)


def reload_a_bad_file(lan: Lan) -> None:
    """The reload fails, the agent stays, and the journal has the reason as an error."""
    db2 = lan.all["db2"]
    before = agent_of(db2)["Pid"]
    do(db2, f"echo 'log-levl: debug' >>{CONFIG}; systemctl reload rollcall", code=1)
    wait_until(lambda: "not reloaded" in db2.log(), "the agent does not say why")
    errors = do(db2, "journalctl -t rollcall -p err -o cat")
    check(bool(re.fullmatch("(error .*\n)+", errors)), f"the journal's errors are:\n{errors}")
    do(db2, f"rollcall members\nsed -i /log-levl/d {CONFIG}\nsystemctl reload rollcall")
    check(agent_of(db2)["Pid"] == before, "the agent was restarted")


def start_with_an_unreadable_key(lan: Lan) -> None:
    db3 = lan.all["db3"]
    key = "/etc/rollcall/cluster.key"
    do(db3, f"chown root: {key}; systemctl restart rollcall", code=1)
    wait_until(lambda: "run chown" in do(db3, "journalctl -t rollcall -p err -o cat"),
               "the journal's errors do not say what to do")
    expect(do(db3, f"rollcall doctor --config {CONFIG}", code=1), f"rollcall may not read {key}")
    do(db3, f"chown rollcall: {key}; systemctl restart rollcall")
    wait(lan)


def run_a_handler(lan: Lan) -> None:
    """The sandbox allows port 53, and a proxy's configuration below /etc."""
    db2 = lan.all["db2"]
    with db2.files(CONFIG).open("a") as config:
        config.write("dns: 127.0.0.1:53\nhandler: {'query:write': 'ps -e >/etc/proxy/list'}\n")
    do(db2, "install -d -o rollcall /etc/proxy\nsystemctl restart rollcall")
    wait(lan)
    check(is_sandboxed(db2), "there is no sandbox")
    do(db2, "rollcall query write --member db2\ngrep systemd /etc/proxy/list")


def choose_the_signal(lan: Lan) -> None:
    """A restart is SIGUSR2 (12), and a stop is SIGTERM (15)."""
    db1 = lan.all["db1"]
    db1.files("/run/recorder").write_text(RECORDER)
    signals = db1.files("/run/signals")
    do(db1, "chmod 644 /run/recorder; install -o rollcall /dev/null /run/signals\n"
            "sed '/^Type=/d; s,^ExecStart=.*,ExecStart=perl /run/recorder 12 15,' "
            "/lib/systemd/system/rollcall.service >/run/systemd/system/recorder.service\n"
            "systemctl daemon-reload")
    for count, verb in enumerate(("start", "try-restart"), 1):
        do(db1, f"systemctl {verb} recorder")
        wait_until(lambda: signals.read_text().count("up") == count, f"{verb} does nothing")
    do(db1, "systemctl stop recorder")
    expect(signals.read_text(), "up 12 up 15 ")


def stop_a_job_before_its_agent(lan: Lan) -> None:
    """With the manual's unit, the successor does not wait for the lease, which lasts an hour."""
    db2, db3 = lan.all["db2"], lan.all["db3"]
    page = (SOURCE / "docs/operations.md").read_text()
    job = page.partition("# /etc/systemd/system/report.service\n")[2].partition("```")[0]
    for machine in (db2, db3):
        machine.files("/run/systemd/system/report.service").write_text(
            job.replace("lead report", "lead report --ttl 1h"))
        machine.files("/usr/local/bin").mkdir(parents=True, exist_ok=True)
        machine.files("/usr/local/bin/report").write_text(SLOW_JOB)
        do(machine, "chmod 755 /usr/local/bin/report\n"
                    "systemctl daemon-reload\nsystemctl start report")
        wait_until(db2.files("/run/reporting").exists, "the job does not start")
    check(not db3.files("/run/reporting").exists(), "the job runs twice")
    # Like shutdown.target, it stops both in one transaction.
    db2.files("/run/systemd/system/down.target").write_text(
        "[Unit]\nConflicts=rollcall.service report.service\n"
        "After=rollcall.service report.service\n")
    do(db2, "rollcall health restart --wait 1m\nrollcall service drain --all\n"
            "systemctl daemon-reload\nsystemctl start down.target")
    check(not agent_of(db2), "the agent still runs")
    wait_until(db3.files("/run/reporting").exists, "the successor waits for the ttl")
    do(db3, "systemctl stop report")
    do(db2, "systemctl start rollcall\nrollcall health ready --wait 1m\n"
            "rollcall service resume --all")
    wait(lan)
