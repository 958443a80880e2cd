# SPDX-FileCopyrightText: The rollcall authors
# SPDX-License-Identifier: Apache-2.0
"""Three machines with a small Debian each, and the packages of rollcall to install there."""
import pathlib
import re
import shutil
import subprocess
import tempfile

import cgroup
import machines
import root

HERE = pathlib.Path(__file__).resolve().parent


def package_in(folder: pathlib.Path, name: str) -> pathlib.Path:
    found = list(folder.glob(f"{name}_*.deb"))
    if len(found) != 1:
        raise SystemExit(f"{folder} has {len(found)} packages of {name}, and there should be one")
    return found[0]


def needs_of(package: pathlib.Path) -> list[str]:
    """The names of all that the package depends on."""
    told = subprocess.run(["dpkg-deb", "--field", package, "Depends"], check=True,
                          capture_output=True, text=True)
    return re.findall(r"(?:^|, *)([a-z0-9.+-]+)", told.stdout)


def write_next_version(package: pathlib.Path, to: pathlib.Path) -> None:
    """The same package, as if it came later."""
    with tempfile.TemporaryDirectory() as tree:
        subprocess.run(["dpkg-deb", "--raw-extract", package, tree], check=True)
        control = pathlib.Path(tree, "DEBIAN/control")
        text = re.sub(r"^(Version: .*)$", r"\1+next", control.read_text(), flags=re.MULTILINE)
        control.write_text(text)
        subprocess.run(["dpkg-deb", "-Zgzip", "--build", tree, to], check=True,
                       stdout=subprocess.DEVNULL)


class DebianMachine(machines.Machine):
    """Its first process is systemd."""

    def log(self) -> str:
        read = "journalctl --sync; journalctl -q -u rollcall -o short-iso-precise"
        return subprocess.run(self.enter("sh", "-c", read), check=False, capture_output=True,
                              text=True, errors="replace").stdout


class DebianMachines(machines.Lan):
    """Each has what the packages depend on, and what people type there; no rollcall.

    The packages are in /root, and a next version of rollcall in /root/next.
    """

    def __init__(self, place: pathlib.Path, folder: pathlib.Path) -> None:
        super().__init__(place)
        self.first = place / "first"
        package, lab = (package_in(folder, name) for name in ("rollcall", "rollcall-lab"))
        needs = {*needs_of(package), *needs_of(lab)} - {"rollcall"}
        root.make(self.first, [*needs, "apt", "openssh-server", "systemd"])
        # It came with openssh-server, and rollcall must not need it.
        (self.first / "usr/bin/kill").unlink()
        shutil.copy(package, self.first / "root")
        shutil.copy(lab, self.first / "root")
        (self.first / "root/next").mkdir()
        write_next_version(package, self.first / "root/next")
        machines.run("ssh-keygen", "-q", "-t", "ed25519", "-N", "", "-C", "", "-f",
                     str(place / "ssh_key"))

    def make(self, name: str, own: pathlib.Path) -> machines.Machine:
        # dpkg writes new files and renames them, so machines can share those that stay.
        subprocess.run(["cp", "-al", self.first, own], check=True)
        for folder in ("etc", "var"):
            shutil.rmtree(own / folder)
            subprocess.run(["cp", "-a", self.first / folder, own], check=True)
        return DebianMachine(name, own, [str(HERE / "machine_init"), name, str(own),
                                         str(cgroup.path() / own.name)])
