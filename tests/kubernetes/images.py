# SPDX-FileCopyrightText: The rollcall authors
# SPDX-License-Identifier: Apache-2.0
"""The trial's container images, as one archive. They are made of this machine's files."""
import hashlib
import json
import pathlib
import platform
import re
import shutil
import subprocess
import tempfile
from typing import Any

from box import SOURCE, TOOLS, copy_libraries, run

PYTHON = "/usr/bin/python3"
PATH = "PATH=/usr/local/bin:/usr/bin:/bin"
ARCHITECTURES = {"x86_64": "amd64", "aarch64": "arm64"}
# The application has another user than its sidecar.
APPLICATION = {"User": "1000:1000", "Cmd": ["sleep", "infinity"],
               "Env": [PATH, "PYTHONPATH=/app", "ROLLCALL_LIBRARY=/app/librollcall.so.1"]}
PAUSE = {"Env": [PATH], "Entrypoint": ["bash", "-c", "trap exit TERM; sleep infinity & wait"]}


def dockerfile_settings() -> dict[str, Any]:
    """The user, variables and command of the real image."""
    text = (SOURCE / "deploy/docker/Dockerfile").read_text()
    words = dict(re.findall(r"(?m)^(USER|ENV|ENTRYPOINT|CMD) (.*)", text))
    return {"User": words["USER"], "Env": [PATH, words["ENV"]],
            "Entrypoint": json.loads(words["ENTRYPOINT"]), "Cmd": json.loads(words["CMD"])}


def add(root: pathlib.Path, file: str | pathlib.Path, target: str) -> None:
    """Copies a program or a library, and the libraries that it needs unless it is static."""
    copy = root / target.lstrip("/")
    copy.parent.mkdir(parents=True, exist_ok=True)
    shutil.copy(file, copy)
    if subprocess.run(["ldd", file], check=False, capture_output=True).returncode == 0:
        copy_libraries(root, str(file))


def add_python(root: pathlib.Path, library: pathlib.Path) -> None:
    """Adds what examples/python/leader.py needs."""
    modules = run(PYTHON, "-c", "import sysconfig; print(sysconfig.get_path('stdlib'))").strip()
    shutil.copytree(modules, root / modules.lstrip("/"),
                    ignore=shutil.ignore_patterns("test", "config-*", "sitecustomize.py"))
    for file in [PYTHON, *map(str, pathlib.Path(modules).glob("lib-dynload/_ctypes.*"))]:
        add(root, file, file)
    add(root, library, "/app/librollcall.so.1")
    shutil.copytree(SOURCE / "python/rollcall", root / "app/rollcall")
    shutil.copy(SOURCE / "examples/python/leader.py", root / "app")


def write(archive: pathlib.Path, program: pathlib.Path, library: pathlib.Path | None) -> None:
    """Writes the images that deploy/kubernetes names, in the format of `docker save`."""
    manifest = (SOURCE / "deploy/kubernetes/rollcall.yaml").read_text()
    images = {re.findall(r"image: (\S+)", manifest)[0]: dockerfile_settings(),
              "my-app:1": APPLICATION, "localhost/pause:1": PAUSE}
    with tempfile.TemporaryDirectory(dir=archive.parent) as name:
        place = pathlib.Path(name)
        root = place / "root"
        for tool in [*TOOLS, "/usr/bin/find"]:
            add(root, tool, tool)
        add(root, program, "/usr/local/bin/rollcall")
        if library:
            add_python(root, library)
        run("tar", "--create", "--mode=a+rX", "--file=layer.tar", "--directory=root", ".",
            cwd=place)
        shutil.rmtree(root)
        layer = "sha256:" + hashlib.sha256((place / "layer.tar").read_bytes()).hexdigest()
        index = []
        for number, (tag, settings) in enumerate(images.items()):
            (place / f"{number}.json").write_text(json.dumps(
                {"architecture": ARCHITECTURES[platform.machine()], "os": "linux",
                 "config": settings, "rootfs": {"type": "layers", "diff_ids": [layer]}}))
            index.append({"Config": f"{number}.json", "RepoTags": [tag], "Layers": ["layer.tar"]})
        (place / "manifest.json").write_text(json.dumps(index))
        run("tar", "--create", f"--file={archive}", *(file.name for file in place.iterdir()),
            cwd=place)
