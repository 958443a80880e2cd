#!/usr/bin/python3
# SPDX-FileCopyrightText: The rollcall authors
# SPDX-License-Identifier: Apache-2.0
"""consul_client_test.py PORT: finds and offers services with a Python client of Consul."""
import os
import sys
import threading
import time

import consul

NAME = os.environ["AGENT_NAME"]
client = consul.Consul(host="127.0.0.1", port=int(sys.argv[1]))


def passing(**options):
    """The instances of web that are well, and the index."""
    index, found = client.health.service("web", passing=True, **options)
    return int(index), [one["Service"]["ID"] for one in found]


def expect(found, wanted, what):
    """Ends the test where they differ."""
    if found != wanted:
        sys.exit(f"{what}: found {found!r}, not {wanted!r}")


assert client.agent.service.register("web", port=80, tags=["eu"], check=consul.Check.ttl("10s"))
expect(passing()[1], [], "a service that has not said how it is")
assert client.agent.check.ttl_pass("service:web", "fine")
deadline = time.monotonic() + 20
while passing()[1] != ["web"]:
    assert time.monotonic() < deadline, "it said that it is well"
index = passing()[0]

woken = []
waiting = threading.Thread(target=lambda: woken.append(passing(index=index, wait="20s")))
waiting.start()
time.sleep(0.2)  # the request is under way; it would end at once if it did not wait
expect(woken, [], "a query that waits for news")
assert client.agent.check.ttl_fail("service:web", "down")
waiting.join(20)
expect(woken[0][1], [], "after it said that it is not well")
assert woken[0][0] > index

expect(client.catalog.services()[1], {"web": ["eu"]}, "the names of services")
expect(client.catalog.service("none")[1], [], "a service that is not there")
expect([node["Node"] for node in client.catalog.nodes()[1]], [NAME], "the nodes")
expect(client.agent.self()["Config"]["NodeName"], NAME, "the agent itself")
assert client.status.leader()
assert client.agent.service.deregister("web")
while "web" in client.agent.services():
    assert time.monotonic() < deadline + 20, "it was taken back"
print("ok")
