# SPDX-FileCopyrightText: The rollcall authors
# SPDX-License-Identifier: Apache-2.0
"""Containers of runc, the runtime below Docker, Podman and containerd.

They have runc's default namespaces, cgroups and capabilities, and no seccomp profile. This
machine's /usr takes the place of an image.
"""
import json
import os
import pathlib
import signal
import subprocess
import tempfile
from collections.abc import Mapping, Sequence

from rig import PROGRAM, ROOT, Program, Rig

ROLLCALL, LEADER = "/opt/rollcall", "/opt/leader.py"
IMAGE = {**{path: path for path in ("/usr", "/bin", "/lib", "/lib64") if os.path.exists(path)},
         ROLLCALL: PROGRAM, LEADER: str(ROOT / "examples/python/leader.py"),
         "/opt/librollcall.so.1": os.environ["ROLLCALL_LIBRARY"],
         "/opt/python": str(ROOT / "python")}
VARIABLES = {"PATH": "/usr/bin:/bin", "PYTHONPATH": "/opt/python",
             "ROLLCALL_LIBRARY": "/opt/librollcall.so.1"}
NOBODY = 65534


def mount(source: object, destination: object, mode: str) -> dict[str, object]:
    return {"type": "bind", "source": str(source), "destination": str(destination),
            "options": ["bind", mode]}


class Container(Program):
    """It shares this process's network, or has its own, in which nothing can be reached."""

    def __init__(self, rig: Rig, words: Sequence[object], variables: Mapping[str, str], *,
                 volumes: Sequence[pathlib.Path] = (), files: Sequence[pathlib.Path] = (),
                 has_own_network: bool = False, user: int = NOBODY) -> None:
        self._bundle = pathlib.Path(tempfile.mkdtemp(prefix="rollcall-bench-", dir=rig.directory))
        self._runc = ["runc", "--root", str(rig.directory / "runc")]
        (self._bundle / "rootfs").mkdir()
        subprocess.run([*self._runc, "spec"], cwd=self._bundle, check=True)
        config = self._bundle / "config.json"
        spec = json.loads(config.read_text())
        spec["hostname"] = os.urandom(6).hex()
        spec["process"].update(
            terminal=False, args=[str(word) for word in words], user={"uid": user, "gid": user},
            env=[f"{name}={value}" for name, value in {**VARIABLES, **variables}.items()])
        spec["mounts"] += [mount(source, path, "ro") for path, source in IMAGE.items()]
        spec["mounts"] += [mount(path, path, "ro") for path in files]
        spec["mounts"] += [mount(path, path, "rw") for path in volumes]
        if not has_own_network:
            spec["linux"]["namespaces"].remove({"type": "network"})
        config.write_text(json.dumps(spec))
        super().__init__([*self._runc, "run", "--bundle", str(self._bundle), "--pid-file",
                          str(self._bundle / "pid"), self._bundle.name], self._bundle / "log", {})
        rig.callback(self.end)

    def kill(self) -> None:
        """Kills the first process, as `docker kill` does. The kernel then kills the others."""
        assert self.poll() is None, self.said()
        os.kill(int((self._bundle / "pid").read_text()), signal.SIGKILL)

    def end(self) -> None:
        if self.poll() is None:
            subprocess.run([*self._runc, "delete", "--force", self._bundle.name], check=False,
                           capture_output=True)
        super().end()
