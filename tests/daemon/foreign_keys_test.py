# SPDX-FileCopyrightText: The rollcall authors
# SPDX-License-Identifier: Apache-2.0
"""Configurations and command lines of Consul and Serf are answered with rollcall's settings."""
import json
import subprocess
import tempfile
import unittest

from rig import PROGRAM

SECRET = "pUqJrVyVRj5jsiYEkM/tFQYfWyJIv4s3XkvDwy7Cu5s="


class ForeignKeys(unittest.TestCase):
    def answer(self, text, *flags, status=2):
        with tempfile.NamedTemporaryFile("w") as file:
            print(text, file=file, flush=True)
            done = subprocess.run([PROGRAM, "config", "dump", "--config", file.name, *flags],
                                  capture_output=True, text=True)
        self.assertEqual(done.returncode, status, done.stderr)
        self.assertNotIn(SECRET[:8], done.stderr)
        return done.stderr.splitlines() if status else done.stdout

    def expect(self, lines, *patterns):
        self.assertEqual(len(lines), len(patterns), lines)
        for line, pattern in zip(lines, patterns):
            self.assertRegex(line, pattern)

    def test_each_key_gets_one_answer_whatever_its_value(self):
        self.expect(self.answer(json.dumps({
            "datacenter": "dc1", "data_dir": "/opt/consul", "encrypt": SECRET, "retry_join": None,
            "ports": {"dns": 53, "http": 8500}, "acl": {"tokens": {"agent": SECRET}}, "connect": {},
            "watches": [{"type": "service"}], "tombstone_timeout": "1h", "profile": "lan",
            "bind_addr": "{{ GetPrivateIP }}", "disable_update_check": True})),
            "datacenter: .* use cluster", "use key-file", "use join", "use consul-api",
            "use token-file",
            "no service mesh", "use handler", "use cleanup-time", "rollcall plan", "templates",
            "no such setting")

    def test_flags_are_answered(self):
        self.expect(self.answer("{}", "-server", "-node=db1", "-encrypt", SECRET,
                                "-retry-join", "db2",
                                "-config-dir=/etc/consul.d"),
                    "use vote", "use name", "use key-file", "use join", "service-files")

    def test_hcl_is_recognised_and_its_keys_are_answered(self):
        self.expect(self.answer('// client\nserver = false\nui_config {\n  enabled = true\n}'),
                    "this is HCL", "server: .* use vote", "ui_config: .* dashboard")

    def test_our_nested_keys_may_begin_like_theirs(self):
        self.assertIn("\nbootstrap-expect: 3", self.answer("bootstrap: {expect: 3}", status=0))

    def test_config_check_warns_of_a_setting_that_founds_clusters(self):
        for text, warning in (('{"bootstrap_expect": 3}', ":1:2: bootstrap-expect: remove it once"),
                              ("is-introducer: true", ":1:1: is-introducer: remove it once"),
                              ("name: db1", "^[^\n]* listens only on loopback[^\n]*\n$"),
                              ("bind: 127.0.0.1", "^$")):
            with tempfile.NamedTemporaryFile("w") as file:
                print(text, file=file, flush=True)
                done = subprocess.run([PROGRAM, "config", "check", file.name], capture_output=True,
                                      text=True, check=True)
            self.assertRegex(done.stderr, warning)

    def test_a_lost_restriction_is_named(self):
        self.expect(self.answer(json.dumps({
            "http_config": {"allow_write_http_from": ["127.0.0.0/8"], "block_endpoints": []},
            "dns_config": [{"only_passing": True, "allow_stale": True}]})),
            "http_config: ", "allow_write_http_from: .* restriction is lost.* use token-file",
            "use dns-ttl", "only_passing: .* restriction is lost.* warning")
        self.expect(self.answer("dns_config { only_passing = false }"), "HCL", "use dns-ttl")
