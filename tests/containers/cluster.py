# SPDX-FileCopyrightText: The rollcall authors
# SPDX-License-Identifier: Apache-2.0
"""The three members of deploy/compose/cluster: new containers, an empty disk."""
import pathlib
import shutil
import tempfile

from box import SOURCE, Project, eventually, expect, run

NAMES = ["db1", "db2", "db3"]


def new_key() -> str:
    return run("podman", "run", "--rm", "rollcall", "keygen").strip()


class Cluster(Project):
    """A copy, so that no secret is written to the source tree."""

    def __init__(self, place: pathlib.Path) -> None:
        super().__init__(place / "cluster")
        shutil.copytree(SOURCE / "deploy/compose/cluster", self.directory)
        created = run("podman", "run", "--rm", "rollcall", "token", "create", "operate")
        self.token, tokens = created.splitlines()
        (self.directory / "tokens").write_text(tokens + "\n")

    def write_keys(self, *keys: str) -> None:
        text = "\\n".join(keys)
        (self.directory / ".env").write_text(
            f'ROLLCALL_KEY="{text}"\nROLLCALL_TOKEN={self.token}\n')

    def start(self) -> None:
        self.compose("up", "--detach")
        for name in NAMES:
            self.rollcall(name, "health", "ready", "--wait", "90s")

    def lose(self, name: str) -> None:
        """Its container and its volume."""
        run("podman", "rm", "--force", "--time=8", self.container(name))
        run("podman", "volume", "rm", f"{self.directory.name}_{name}")

    def expect_group(self) -> None:
        for name in NAMES:
            eventually(f"{name} has the group",
                       lambda: "w1" in self.rollcall(name, "group", "members", "web"))


def check() -> None:
    with tempfile.TemporaryDirectory() as place:
        cluster = Cluster(pathlib.Path(place))
        # Two, as while the key is changed.
        cluster.write_keys(new_key(), new_key())
        cluster.start()
        cluster.rollcall("db1", "bootstrap")
        cluster.rollcall("db1", "group", "join", "web", "w1", "--address", "10.0.0.7:80")
        keys = cluster.json("db1", "keys", "list")["keys"]
        expect(len(keys) == 2, f"there are other keys: {keys}")

        cluster.compose("down")
        cluster.start()
        cluster.expect_group()
        cluster.lose("db1")
        cluster.start()
        cluster.expect_group()
