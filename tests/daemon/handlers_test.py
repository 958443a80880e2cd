# SPDX-FileCopyrightText: The rollcall authors
# SPDX-License-Identifier: Apache-2.0
"""Handlers of a real agent. The expected input of Serf's scripts is what Serf 0.9.4 gives them."""
import json
import re
import signal
import subprocess
import unittest

from rig import Machine, Rig, eventually


class Case(unittest.TestCase):
    def setUp(self):
        self.rig = self.enterContext(Rig())
        self.proxy = Machine(self.rig, None)
        self.proxy.client()
        self.config = self.proxy.directory / "rollcall.yaml"
        self.plain_config = self.config.read_text()
        self.out = self.rig.directory / "out"
        self.out.touch()
        self.gate = self.rig.directory / "gate"
        self.await_gate = f"while [ -e {self.out} -a ! -e {self.gate} ]; do sleep 0.05; done"

    def restart_with(self, *flags):
        self.proxy.stop(signal.SIGUSR2)
        self.proxy.start(*flags, SERF_EVENT="inherited")
        self.proxy.client()

    def reload(self, **settings):
        before = self.proxy.agent.said().count(" reloaded")
        lines = (f"{key}: {json.dumps(value)}\n" for key, value in settings.items())
        self.config.write_text(self.plain_config + "".join(lines))
        self.proxy.agent.send_signal(signal.SIGHUP)
        eventually(lambda: self.proxy.agent.said().count(" reloaded") > before)

    def note(self, word):
        return f"echo {word} >>{self.out}"

    def notes(self, count):
        eventually(lambda: self.out.read_text().count("\n") >= count,
                   lambda: self.proxy.agent.said() + self.out.read_text())
        return self.out.read_text().splitlines()

    def answer(self, *words, status=0):
        said = self.proxy.command("query", *words, status=status)
        return said.replace(f"{self.proxy.name}: ", "")

    def refusal(self, *flags):
        return self.proxy.command("config", "dump", *flags, status=2)


class HandlersTest(Case):
    def test_a_join_waits_for_the_removal_before_it_and_other_events_do_not(self):
        self.reload(handler={
            "member-join": self.note("add"), "user:ping": self.note("ping"),
            "member-leave,member-failed": f"{self.await_gate}; {self.note('remove')}"})
        web = Machine(self.rig, self.proxy)
        web.client()
        self.notes(1)

        web.stop(signal.SIGUSR2)
        web.start()
        web.client()
        web.command("event", "ping")
        self.assertEqual(self.notes(2), ["add", "ping"])
        self.gate.touch()

        self.assertEqual(self.notes(4), ["add", "ping", "remove", "add"])

    def test_a_slow_script_can_clean_up_before_it_is_killed(self):
        script = self.rig.directory / "deploy.sh"
        script.write_text(f"trap 'sleep 0.2; {self.note('cleaned')}' TERM\n{self.await_gate}\n")
        self.reload(handler={"user:deploy": f"flock {script} sh {script}; true"},
                    handler_timeout="2s")

        self.proxy.command("event", "deploy")

        self.proxy.agent.says("user:deploy: .* took longer than 2s")
        self.assertEqual(self.notes(1), ["cleaned"])
        eventually(lambda: subprocess.call(["flock", "--nonblock", script, "true"]) == 0)

    def test_a_changed_handler_finishes_its_call_and_misses_no_event(self):
        self.reload(handler={"user:deploy": f"{self.note(1)}; {self.await_gate}; {self.note(2)}"})
        self.proxy.command("event", "deploy")
        self.notes(1)
        self.proxy.command("event", "deploy")

        self.reload(handler={"user:deploy": self.note(3)})
        self.gate.touch()

        self.assertEqual(self.notes(3), ["1", "2", "3"])

    def test_a_service_may_have_several_handlers_and_a_query_only_one(self):
        handlers = {"service:web": [self.note("haproxy"), self.note("nginx")], "view": "true"}
        self.reload(handler=handlers)

        self.assertEqual(sorted(self.notes(2)), ["haproxy", "nginx"])
        self.config.write_text(self.proxy.command("config", "dump", "--config", self.config))
        dump = self.proxy.command("config", "dump", "--json", "--config", self.config)
        self.assertEqual(json.loads(dump)["handler"], handlers)
        for flag in "--handler", "--event-handler":
            self.assertIn("second handler for 'query:load'",
                          self.refusal("--handler", "query:load=uptime", flag, "query:load=w"))

    def test_a_background_child_may_write_even_after_the_agent_has_stopped(self):
        child = f"{self.await_gate}; seq 99999 && seq 99999 >&2 && {self.note('alive')}"
        self.reload(handler={"query:start": f"({child}) &"})
        self.answer("start")

        self.proxy.stop()
        self.gate.touch()

        self.assertEqual(self.notes(1), ["alive"])

    def test_standard_error_is_logged_instead_of_answered(self):
        self.reload(handler={"query:load": "echo 0.31; echo deprecated >&2"})

        self.assertEqual(self.answer("load"), "0.31\n")
        self.proxy.agent.says("query:load: .* standard error: deprecated")


class SerfScriptsTest(Case):
    def test_member_events_come_as_columns_and_scripts_take_turns(self):
        self.restart_with("-tag", "role=lb", "-tag", "dc=eu 1",
                          "-event-handler", f"sleep 0.1; {self.note('$SERF_EVENT')}",
                          f"-event-handler=member-join,member-update,member-leave=cat >>{self.out}")
        self.assertEqual(self.notes(2), [
            "member-join", f"{self.proxy.name}\t{self.proxy.host}\tlb\tdc=eu 1,role=lb"])

        web = Machine(self.rig, self.proxy)
        web.client().register_service("web", 8080)
        client = self.proxy.client()
        eventually(lambda: client.lookup("web"))
        self.notes(4)
        web.command("tags", "--set", "role=web")
        self.notes(6)
        web.stop()

        line = f"{web.name}\t{web.host}\t"
        self.assertEqual(self.notes(8)[2:], ["member-join", line + "\t",
                                             "member-update", line + "web\trole=web",
                                             "member-leave", line + "web\trole=web"])

    def test_each_user_event_is_a_call_and_a_slow_one_delays_no_other_name(self):
        self.reload(event_handler=[
            f"user:deploy={self.await_gate}",
            f"user={self.note('$SERF_EVENT $SERF_USER_EVENT')}; cat >>{self.out}"])

        for words in ("deploy", "v1"), ("deploy", "v2\n"), ("ping",):
            self.proxy.command("event", *words)
        self.notes(1)
        self.gate.touch()

        self.assertEqual(self.notes(5), ["user ping", "user deploy", "v1", "user deploy", "v2"])

    def test_the_first_script_with_output_answers_a_query(self):
        self.restart_with("-tag", "role=lb", "-tag", "my-dc=eu",
                          "--event-handler", "query:version=echo 1.22 >&2",
                          "--event-handler", "query:env=true",
                          "--event-handler", "query=env | grep ^SERF_ | sort; grep .")

        self.assertEqual(self.answer("version", "nginx"), "1.22\n")
        for name in "env", "other":
            self.assertEqual(re.sub(r"LTIME=\d+", "LTIME", self.answer(name, "payload")).split(), [
                "SERF_EVENT=query", "SERF_QUERY_LTIME", f"SERF_QUERY_NAME={name}",
                f"SERF_SELF_NAME={self.proxy.name}", "SERF_SELF_ROLE=lb", "SERF_TAG_MY_DC=eu",
                "SERF_TAG_ROLE=lb", "payload"])
        self.assertIn("exit code 1", self.answer("other", status=1))
        self.assertIn("no handler", self.answer("rollcall-future", status=1))

    def test_a_wrong_filter_is_refused_and_arguments_stay_secret(self):
        for text in "member-jion=add.sh", "view=add.sh", "member-join:web=a.sh", "add.sh --port=80":
            self.assertIn("allowed: one or more of *, member-join",
                          self.refusal("-event-handler", text))

        self.reload(event_handler=["user:page=true hunter2", "true hunter2"])

        eventually(lambda: '["user:page=true ...", "true ..."]' in
                   json.dumps(self.proxy.ask("GET", "/v1/config")))
