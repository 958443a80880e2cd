#!/usr/bin/env python3
# SPDX-FileCopyrightText: The rollcall authors
# SPDX-License-Identifier: Apache-2.0
"""compare_test.py ROLLCALL CONSUL: sends cases.txt to both, and holds docs/consul.md to that.

A case must differ if the table there has a row for it, and must not otherwise. It uses fixed
ports, so run it in a network namespace of its own: unshare --net compare_test.py ...
"""
import contextlib
import http.client
import http.server
import json
import pathlib
import re
import subprocess
import sys
import tempfile
import threading
import time

HERE = pathlib.Path(__file__).resolve().parent
sys.path.insert(0, str(HERE.parent / "support"))

from agent_process import AgentProcess  # noqa: E402
from processes import Process  # noqa: E402

NODE = "ip-172-31-20-101"
DIFFERENCES = (HERE / "../../docs/consul.md").read_text().split("## Differences")[1]
TABLE = dict(re.findall(r"^\| `([a-z-]+)` \|(.*)$", DIFFERENCES, re.M))
IGNORED = set(re.findall(r"`([\w-]+)`", TABLE.pop("fields")))
READS = ["GET health/service/{}", "GET health/service/{}?passing", "GET health/checks/{}",
         "GET catalog/service/{}", "GET agent/services", "GET agent/checks",
         "DIG {}.service.consul A", "DIG {}.service.consul SRV"]


class Pages(http.server.BaseHTTPRequestHandler):
    def do_GET(self):
        if self.path == "/slow":
            time.sleep(1.5)
        body = self.rfile.read(int(self.headers.get("Content-Length", 0)))
        login = (self.command, self.headers["Authorization"], self.headers["X-Probe"], body)
        is_known = login == ("POST", "Basic b3BzOnNlc2FtZQ==", "1", b"ping")
        named = {"/slow": 200, "/login": 200 if is_known else 401}
        with contextlib.suppress(OSError):
            self.send_response_only(named.get(self.path) or int(self.path[1:]))
            self.end_headers()

    do_POST = do_GET


def plain(value):
    """Without the fields of the table's row, empty values, and the order of objects in a list."""
    if isinstance(value, list):
        items = [plain(one) for one in value]
        return sorted(items, key=json.dumps) if items and isinstance(items[0], dict) else items
    if not isinstance(value, dict):
        return value
    # Only the ID of a node is left out.
    ignored = IGNORED if "Datacenter" in value else IGNORED - {"ID"}
    pairs = [(key, plain(value[key])) for key in sorted(value) if key not in ignored]
    return {key: one for key, one in pairs if one or key == "consul"}


def until(condition, seconds=30):
    end = time.monotonic() + seconds
    while time.monotonic() < end:
        with contextlib.suppress(OSError):
            if condition():
                return True
        time.sleep(0.05)
    return False


class Server:
    def __init__(self, port):
        self.port = port

    def request(self, method, path, body=None):
        with contextlib.closing(http.client.HTTPConnection("127.0.0.1", self.port)) as connection:
            connection.request(method, "/v1/" + path, body)
            answer = connection.getresponse()
            is_json = "json" in answer.getheader("Content-Type", "")
            return answer.status, json.loads(answer.read()) if is_json else None

    def do(self, line):
        verb, _, rest = line.partition(" ")
        if verb == "DIG":
            text = subprocess.check_output(
                ["dig", "@127.0.0.1", "-p", str(self.port + 100), "+noall", "+comments", "+answer",
                 *rest.split()], text=True)
            records = [one.replace(".dc1.", ".").split()[3:] for one in text.splitlines()
                       if one and one[0] != ";"]
            return re.findall(r"status: (\w+)", text), sorted(records)
        if verb == "AWAIT":
            def have_run():
                checks = self.request("GET", "agent/checks")[1].values()
                return all(one["Output"] not in ("", "not checked yet") for one in checks)
            assert until(have_run), line
            return None
        if verb == "REGISTER":
            verb, rest = "PUT", "agent/service/register " + rest
        status, body = self.request(verb, *rest.split(" ", 1))
        return status, plain(body) or None

    def clear(self):
        for kind in ("service", "check"):
            for name in self.request("GET", f"agent/{kind}s")[1]:
                self.request("PUT", f"agent/{kind}/deregister/{name}")

    def has_synced(self):
        """Consul's catalog follows its agent a moment later."""
        own = self.request("GET", "agent/checks")[1].values()
        listed = self.request("GET", "health/state/any?filter=CheckID!=serfHealth")[1]
        return ({one["CheckID"]: one["Status"] for one in own}
                == {one["CheckID"]: one["Status"] for one in listed})


def cases():
    for text in (HERE / "cases.txt").read_text().split("\n= ")[1:]:
        name, *lines = filter(None, text.splitlines())
        yield name, [step for line in lines for step in
                     ([one.format(line[5:]) for one in READS] if line[:4] == "READ" else [line])]


def compare(ours, theirs):
    wrong = set(TABLE) - set(dict(cases()))
    for name, steps in cases():
        ours.clear()
        theirs.clear()
        differences = []
        for step in steps:
            assert until(theirs.has_synced), step
            own, real = ours.do(step), theirs.do(step)
            if own != real:
                differences.append(f"  {step}\n    rollcall {own}\n    Consul   {real}")
        print(f"{name}: {len(differences)} of {len(steps)} differ")
        if bool(differences) != (name in TABLE):
            wrong.add(name)
            print(*differences, sep="\n")
    return f"the table is wrong about: {', '.join(sorted(wrong))}" if wrong else None


def main(rollcall, consul):
    subprocess.run(["ip", "link", "set", "lo", "up"], check=True)
    pages = http.server.ThreadingHTTPServer(("127.0.0.1", 8080), Pages)
    threading.Thread(target=pages.serve_forever, daemon=True).start()
    flags = ["--name", NODE, "--cluster", "dc1", "--is-introducer", "--bind", "127.0.0.1",
             "--consul-api", "127.0.0.1:9500", "--dns", "127.0.0.1:9600", "--dns-domain", "consul",
             "--log-level", "error"]
    peer = [consul, "agent", "-dev", "-node", NODE, "-hcl", "disable_update_check=true"]
    with (tempfile.TemporaryDirectory() as logs, Process(peer, pathlib.Path(logs, "consul")),
          AgentProcess(rollcall, flags, pathlib.Path(logs, "rollcall")) as agent):
        servers = [Server(9500), Server(8500)]
        assert until(lambda: all(one.request("GET", "health/state/any")[1] for one in servers)), \
            agent.said()
        problem = compare(*servers)
        return problem and f"{problem}\n{agent.said()}"


if __name__ == "__main__":
    sys.exit(main(*sys.argv[1:]))
