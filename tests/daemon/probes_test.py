# SPDX-FileCopyrightText: The rollcall authors
# SPDX-License-Identifier: Apache-2.0
"""Health checks beside a silent name server, and of long pages."""
import socket
import subprocess
import unittest

from rig import PATIENCE, Machine, Rig, eventually


class ProbesTest(unittest.TestCase):
    def setUp(self):
        self.rig = self.enterContext(Rig())
        self.machine = Machine(self.rig, None)
        self.client = self.machine.client()
        self.server = self.enterContext(socket.create_server(("127.0.0.1", 0), backlog=1024))
        self.server.settimeout(PATIENCE)
        self.port = self.server.getsockname()[1]

    def accept_http_check(self):
        self.client.register_service("web", self.port, check={
            "type": "http", "target": f"http://127.0.0.1:{self.port}/", "interval": "10m",
            "timeout": "30s"})
        connection = self.enterContext(self.server.accept()[0])
        connection.recv(4096)
        return connection

    def test_a_long_page_is_read_so_that_the_server_sees_no_reset(self):
        connection = self.accept_http_check()

        connection.sendall(b"HTTP/1.1 200 OK\r\nContent-Length: 100000\r\n\r\n" + bytes(100_000))

        self.assertEqual(connection.recv(1), b"")
        eventually(lambda: self.client.lookup("web"))

    def test_a_page_that_stalls_passes(self):
        self.accept_http_check().sendall(b"HTTP/1.1 200 OK\r\nContent-Length: 90000000000\r\n\r\n<")

        eventually(lambda: self.client.lookup("web"))

    def test_an_endless_page_is_cut_off_and_passes(self):
        connection = self.accept_http_check()

        with self.assertRaises(ConnectionError):
            connection.sendall(b"HTTP/1.1 200 OK\r\n\r\n" + bytes(50_000_000))

        eventually(lambda: self.client.lookup("web"))

    def test_a_silent_name_server_fails_only_the_checks_that_need_it(self):
        if subprocess.call(["unshare", "--mount", "true"]) != 0:
            self.skipTest("namespaces are not allowed here")
        machine, directory = self.machine, self.rig.directory
        self.enterContext(socket.socket(type=socket.SOCK_DGRAM)).bind((machine.host, 53))
        files = {"resolv.conf": f"nameserver {machine.host}\noptions timeout:30 attempts:5\n",
                 "hosts": "127.0.0.1\tweb1.corp.test Web1 # db0.corp.test\n",
                 "nsswitch.conf": "hosts: files dns\n"}
        for name, text in files.items():
            (directory / name).write_text(text)
        mounts = "".join(f"mount --bind {directory / name} /etc/{name} && " for name in files)
        machine.stop()
        machine.start(prefix=["unshare", "--mount", "sh", "-c", mounts + 'exec "$@"', "sh"])
        client = machine.client()

        def register(name, host):
            client.register_service(name, self.port, check={
                "type": "tcp", "target": f"{host}:{self.port}", "interval": "1s",
                "timeout": "500ms"})

        for number in range(10):
            register(f"db{number}", f"db{number}.corp.test")
        eventually(lambda: "the DNS lookup of db9.corp.test got no answer in time" in
                   machine.command("service", "lookup", "db9", "--all", "--json"))
        hosts = ["localhost", "app.localhost", "web1", "WEB1.corp.test", "127.0.0.1"]
        for number, host in enumerate(hosts):
            register(f"web{number}", host)

        eventually(lambda: all(client.lookup(f"web{number}") for number in range(len(hosts))))
