# SPDX-FileCopyrightText: The rollcall authors
# SPDX-License-Identifier: Apache-2.0
"""Service files as users of Consul have them."""
import json
import os
import re
import signal
import subprocess
import unittest

from rig import PATIENCE, PROGRAM, Rig, eventually

TCP = {"tcp": "127.0.0.1:80", "interval": "10s"}
HCL = r"""# Two blocks of one name, whose fields must stay apart.
service {
  name = "web" // the shop
  tags = ["traefik.http.routers.web.rule=Host(\"shop\")", ]
  meta { version = "1.20" }
  tagged_addresses "lan" { address = "10.0.0.7", port = 80 }
}
/* The database. */
service = {
  "name" = "postgres"
  port = 5432
  checks = [{ ttl = "1h"
    notes = <<-END
    Reported by cron.
    END
  }]
}
"""


def run(*words):
    return subprocess.run([PROGRAM, *words], capture_output=True, text=True, timeout=PATIENCE)


class ServiceFiles(unittest.TestCase):
    def setUp(self):
        self.rig = self.enterContext(Rig())
        self.files = self.rig.directory / "consul.d"
        self.files.mkdir()

    def write(self, content, name="web.json"):
        (self.files / name).write_text(content if isinstance(content, str) else json.dumps(content))

    def dump(self, status=0):
        done = run("config", "dump", "--json", "--service-files", self.files)
        self.assertEqual(done.returncode, status, done.stderr)
        return done

    def services(self):
        return json.loads(self.dump().stdout)["service"]

    def web(self, **fields):
        self.write({"service": {"name": "web", "port": 80, "address": "10.0.0.7", **fields}})
        return self.services()[0]

    def machine(self):
        machine, = self.rig.cluster(1)
        with (machine.directory / "rollcall.yaml").open("a") as config:
            print(f"service-files: {self.files}", file=config)
        machine.agent.send_signal(signal.SIGHUP)
        machine.agent.says("reloaded")
        return machine

    def test_a_file_that_says_nothing_is_skipped(self):
        for text in ("", "\r\n", "\ufeff", "# none", "null", "[]", {}, {"services": None},
                     {"service": {}, "checks": []}, {"services": [None, {}], "check": ""}):
            self.write(text)
            self.assertEqual(self.services(), [], text)
            self.assertIn("web.json is skipped", self.dump().stderr)

    def test_an_empty_field_is_absent(self):
        for fields in ({"check": {}}, {"checks": [{}]}, {"tags": [""]}, {"meta": None},
                       {"kind": ""},
                       {"weights": {}}, {"connect": {"native": False}},
                       {"proxy": {"local_service_port": 0}}):
            self.assertEqual(self.web(**fields), self.web(), fields)
        self.assertEqual(self.web(check="tcp", tags=["eu", ""]), self.web(check="tcp", tags=["eu"]))
        self.assertEqual(self.web(meta={"canary": ""})["meta"], {"canary": ""})

    def test_spellings_of_consul_mean_the_same(self):
        self.assertEqual(self.web(ID="web1", Tags=["eu"]), self.web(id="web1", tags=["eu"]))
        for fields in ({"Check": TCP}, {"check": [TCP]}, {"check": TCP | {"interval": 10**10}}):
            self.assertEqual(self.web(**fields), self.web(check=TCP), fields)

    def test_text_in_yaml_stays_as_written(self):
        self.write("service: {name: web, id: 7, enable_tag_override: FALSE, tags: [no, 2],\n"
                   "  meta: {version: 1.20}, check: {args: [sleep, 0], interval: 5s}}", "web.yml")
        web, = self.services()
        self.assertEqual((web["id"], web["tags"], web["meta"], web["checks"][0]["check"]["target"]),
                         ("7", ["no", "2"], {"version": "1.20"}, "sleep 0"))

    def test_mistakes_are_refused(self):
        for content, error in (
                ({"service": {"name": "web", "prot": 80}}, "prot"),
                ({"service": {"name": "web", "connect": {"sidecar_service": {}}}},
                 "no service mesh"),
                ({"check": TCP | {"service_id": "www"}},
                 "1:11: service-files: service_id: found 'www'"),
                ({"checks": [TCP | {"name": "ssh"}] * 2}, "each id once"),
                (HCL, "it is HCL")):
            self.write(content)
            self.assertIn(error, self.dump(status=2).stderr)

    def test_a_check_finds_its_service_in_a_later_file(self):
        check = TCP | {"id": "port", "name": "Port 80"}
        inside = self.web(check=check)
        self.write({"check": check | {"service_id": "web"}}, "checks.json")
        self.assertEqual(self.web(), inside)

    def test_a_check_of_the_machine_lasts_as_long_as_its_file(self):
        disk = {"check": {"name": "disk", "args": ["sh", "-c", "echo full; exit 2"],
                          "interval": "1s"}}
        machine = self.machine()
        machine.command("service", "register", "web", "--port", 80)

        def restart():
            machine.stop()
            machine.start()
            machine.client()

        def lookup():
            return str(machine.ask("GET", "/v1/services/web?critical=true"))

        for apply in (lambda: machine.agent.send_signal(signal.SIGHUP), restart):
            for content, wanted in ((disk, "'critical'.*disk: .*full"),
                                    ("", "'health': 'passing'")):
                self.write(content)
                apply()
                eventually(lambda: re.search(wanted, lookup()), lookup)

    def test_skipped_files_show_in_config_check_and_doctor(self):
        self.write(HCL, "shop.hcl")
        self.write({"service": {"name": "web"}}, "web.JSON")
        os.mkfifo(self.files / "pipe.json")
        machine = self.machine()
        for words in (["config", "check", machine.directory / "rollcall.yaml"], ["doctor"],
                      ["doctor", "--http", f"{machine.host}:1", "--bind", "127.0.0.1:0",
                       "--service-files", self.files]):
            command = machine.run(PROGRAM, *words)
            for text in ("shop.hcl is skipped.*config convert", "web.JSON is skipped",
                         "pipe.json is skipped"):
                command.says(text)

    def test_the_advised_command_converts_hcl(self):
        self.write(HCL, "the shop.hcl")
        advice = re.search("rollcall( config convert .*)", self.dump().stderr)[1]
        subprocess.run(PROGRAM + advice, shell=True, check=True)

        self.assertEqual(json.loads((self.files / "the shop.json").read_text())["service"], [
            {"name": "web", "tags": ['traefik.http.routers.web.rule=Host("shop")'],
             "meta": {"version": "1.20"},
             "tagged_addresses": {"lan": {"address": "10.0.0.7", "port": 80}}},
            {"name": "postgres", "port": 5432,
             "checks": [{"ttl": "1h", "notes": "Reported by cron.\n"}]}])
        self.assertEqual([one["name"] for one in self.services()], ["web", "postgres"])
        self.assertNotIn(">", self.dump().stderr, "it would overwrite the JSON file")

    def test_broken_hcl_is_refused_with_its_line(self):
        for text in ('a = "b', "a {", "}", "a = var.b", "a = [1 2]", "a = 1, a = 2", "/* a",
                     "a = <<END", 'a = "${b"', "a = 010", "a = 0x50", "a = 1.2.3", "a = 1e999",
                     "meta { a = 1 } meta { a = 2 }",
                     "a = 1 a b {}", "a = " + "[" * 100_000, "a " * 100_000):
            self.write("\n" + text, "web.hcl")
            done = run("config", "convert", self.files / "web.hcl")
            self.assertEqual((done.returncode, done.stdout), (2, ""))
            self.assertIn("line 2: expected", done.stderr)

    def convert(self, text, status=0):
        self.write(text, "web.hcl")
        done = run("config", "convert", self.files / "web.hcl")
        self.assertEqual(done.returncode, status, done.stderr)
        self.write(done.stdout)
        return done

    def test_the_agent_reads_converted_values_as_they_were_written(self):
        numbers = ["1.10", "1.0", "2.5", "1e3", "1E+2", "-0", "-7", "0.1000000000000000055",
                   "18446744073709551616", "9007199254740993", "1e-400", "true"]
        values = {one: one for one in numbers} | {
            r'"${join("\n", x)}\n"': r'${join("\n", x)}' + "\n",
            r'"${a {b} "c"}${"d"} \"$e\u00e9"': '${a {b} "c"}${"d"} "$eé',
            '"a\tb"': "a\tb"}
        for written, value in values.items():
            self.convert(f'service {{ name = "web", port = 80, meta {{ v = {written} }} }}')
            web, = self.services()
            self.assertEqual((web["meta"], web["port"]), ({"v": value}, 80), written)

    def test_repeated_maps_are_merged_and_repeated_checks_stay_apart(self):
        self.convert("""service {
            name = "web"
            meta { team = "shop" }
            meta = { zone = "eu" }
            check { ttl = "1h" }
            check {
              http = "http://localhost/", interval = "5s"
              header { A = ["1"] }
              header { B = ["2"] }
            }}""")

        web, = self.services()
        self.assertEqual(web["meta"], {"team": "shop", "zone": "eu"})
        self.assertEqual(web["checks"][1]["check"]["headers"], {"A": "1", "B": "2"})

    def test_convert_fails_if_an_agent_would_refuse_the_result(self):
        for text, error in (('service { name = "web", port = 80.5 }', "output:2:.*port: found"),
                            ('service "web" { port = 80 }', "name"),
                            ('service { name = "web" } service { name = "web" }', "given twice"),
                            ('check { name = "disk" }', "a check needs")):
            self.assertRegex(self.convert(text, status=1).stderr, f"would refuse(?s:.*){error}")
            self.dump(status=2)

    def test_convert_takes_a_check_of_another_file_and_consuls_settings(self):
        for text in ('check { service_id = "db", ttl = "1h" }', 'datacenter = "eu"'):
            self.assertEqual(self.convert(text).stderr, "")
