# SPDX-FileCopyrightText: The rollcall authors
# SPDX-License-Identifier: Apache-2.0
"""Three ZooKeeper servers with the default settings."""
from rig import Program, Rig

ADDRESSES = [f"127.0.0.1:218{number}" for number in range(3)]


def start(rig: Rig) -> list[Program]:
    servers = []
    for number in range(3):
        home = rig.directory / f"zookeeper{number}"
        home.mkdir()
        (home / "myid").write_text(str(number))
        (home / "zoo.cfg").write_text(
            f"tickTime=2000\ninitLimit=10\nsyncLimit=5\ndataDir={home}\n"
            f"clientPort=218{number}\nadmin.enableServer=false\n"
            + "".join(f"server.{n}=127.0.0.1:288{n}:388{n}\n" for n in range(3)))
        servers.append(rig.run(
            "java", "-cp", "/usr/share/java/zookeeper.jar",
            "org.apache.zookeeper.server.quorum.QuorumPeerMain", home / "zoo.cfg"))
    return servers
