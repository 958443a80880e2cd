# SPDX-FileCopyrightText: The rollcall authors
# SPDX-License-Identifier: Apache-2.0
"""What bench/clients/run has built."""
from rig import ROOT

BUILT = ROOT / "build/bench/clients"
GO_CLIENT, ETCD_CLIENT = BUILT / "rollcall_client", BUILT / "etcd_client"
#: The conformance suite's, from scripts/languages.
DRIVERS = {name: ROOT / "build/languages" / name.lower() / "driver"
           for name in ("Go", "TypeScript", "Java")}


def java(main: str, folder: str, *jars: str) -> list[object]:
    """With the JVM's default options."""
    path = [BUILT / folder / "classes", BUILT / folder / "*",
            *(f"/usr/share/java/{name}.jar" for name in jars)]
    return ["java", "-cp", ":".join(map(str, path)), main]


#: The first program of each client's page.
LEADERS: dict[str, list[object]] = {
    "Go": [BUILT / "go/lead"],
    "TypeScript": [BUILT / "typescript/lead"],
    "Java": java("Lead", "java", "jackson-core", "jackson-databind", "jackson-annotations")}
CURATOR_LEAD = java("CuratorLead", "curator", "curator-client", "curator-framework",
                    "curator-recipes", "guava", "zookeeper", "slf4j-nop")
