# SPDX-FileCopyrightText: The rollcall authors
# SPDX-License-Identifier: Apache-2.0
"""Fetches the programs of Kubernetes into a directory. Nothing is installed on the machine."""
import pathlib
import shutil

from box import expect, run

CONDA = ["kubernetes-server=1.34", "kubernetes-client=1.34", "kubernetes-helm=4", "coredns"]
DEBIAN = ["containerd", "containernetworking-plugins", "etcd-server", "runc"]
# Commands that the machine must have, with their Debian packages.
INSTALLED = {"ip": "iproute2", "nft": "nftables", "openssl": "openssl"}


def search_path(place: pathlib.Path) -> str:
    return f"{place}/conda/bin:{place}/debian/usr/bin:{place}/debian/usr/sbin:" \
           "/usr/sbin:/usr/bin:/sbin:/bin"


def fetch(place: pathlib.Path) -> None:
    """Does nothing if the same packages were fetched before."""
    for command, package in INSTALLED.items():
        expect(shutil.which(command, path=search_path(place)) is not None,
               f"{command} is missing; install the package {package}")
    stamp, wanted = place / "fetched", " ".join(CONDA + DEBIAN)
    if stamp.exists() and stamp.read_text() == wanted:
        return
    expect(shutil.which("micromamba") is not None,
           "micromamba is not on the PATH; it fetches Kubernetes from conda-forge")
    print(f"fetching {wanted}", flush=True)
    if place.exists():
        shutil.rmtree(place)
    place.mkdir(parents=True)
    run("micromamba", "create", "--yes", "--prefix", str(place / "conda"), "--override-channels",
        "--channel", "conda-forge", *CONDA)
    run("apt-get", "download", *DEBIAN, cwd=place)
    for archive in list(place.glob("*.deb")):
        run("dpkg-deb", "--extract", str(archive), str(place / "debian"))
        archive.unlink()
    stamp.write_text(wanted)
