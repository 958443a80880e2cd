# SPDX-FileCopyrightText: The rollcall authors
# SPDX-License-Identifier: Apache-2.0
"""A small Debian, made of the files that this machine's own packages installed.

It has the essential packages, and those that are asked for, with all that these depend on. dpkg
works in it, and knows no other package. The compiler's libstdc++ is added. Nothing is downloaded.
"""
import os
import pathlib
import re
import shutil
import subprocess
from collections.abc import Iterator

DPKG = pathlib.Path("/var/lib/dpkg")
# In a merged Debian these are links into /usr, and packages still name files by either path.
MERGED = ("bin", "sbin", "lib", "lib32", "lib64", "libx32")
LEFT_OUT = re.compile(r"usr/share/(doc|man|info|locale|i18n|lintian)/.")
# What the scripts of packages made, and others need.
MADE = ("etc/adduser.conf", "etc/alternatives/awk", "usr/bin/awk",
        *(f"etc/pam.d/common-{part}" for part in ("account", "auth", "password", "session")))
ACCOUNTS = ("_apt:x:42:65534::/nonexistent:/usr/sbin/nologin\n"
            "sshd:x:101:65534::/run/sshd:/usr/sbin/nologin\n")
Fields = dict[str, str]


def installed() -> dict[str, Fields]:
    """What dpkg knows of each package, by the names that others depend on."""
    found: dict[str, Fields] = {}
    for paragraph in (DPKG / "status").read_text().split("\n\n"):
        fields = dict(re.findall(r"^([A-Za-z-]+): ?(.*)$", paragraph, re.MULTILINE))
        if fields.get("Status") != "install ok installed":
            continue
        fields["paragraph"] = paragraph.strip("\n")
        found[fields["Package"]] = fields
        provided = re.sub(r"\(.*?\)", "", fields.get("Provides", ""))
        for name in re.findall(r"[a-z0-9][a-z0-9+.-]+", provided):
            found.setdefault(name, fields)
    return found


def wanted_by(fields: Fields, known: dict[str, Fields]) -> Iterator[str]:
    for need in ", ".join(fields.get(key, "") for key in ("Pre-Depends", "Depends")).split(","):
        names = [name.split("(")[0].split(":")[0].strip() for name in need.split("|")]
        yield from [name for name in names if name in known][:1]


def closure(names: list[str]) -> list[Fields]:
    """These packages, the essential ones, and all that they depend on."""
    known = installed()
    names = names + [name for name, fields in known.items() if fields.get("Essential") == "yes"]
    chosen: dict[str, Fields] = {}
    while names:
        name = names.pop()
        if name not in known:
            raise SystemExit(f"this machine does not have the Debian package {name}")
        fields = known[name]
        if fields["Package"] not in chosen:
            chosen[fields["Package"]] = fields
            names.extend(wanted_by(fields, known))
    return list(chosen.values())


def own_files(package: Fields) -> list[pathlib.Path]:
    """Of dpkg, about the package: its list of files, its scripts."""
    names = (package["Package"], f"{package['Package']}:{package['Architecture']}")
    return [file for name in names for file in (DPKG / "info").glob(f"{name}.*")]


def make(root: pathlib.Path, names: list[str]) -> None:
    packages = closure(names)
    paths = set(MADE)
    for package in packages:
        for file in own_files(package):
            paths.add(str(file)[1:])
            if file.suffix == ".list":
                paths.update(line[1:] for line in file.read_text().splitlines())
    root.mkdir(parents=True)
    merged = {name for name in MERGED if (pathlib.Path("/") / name).is_symlink()}
    for name in merged:
        (root / "usr" / name).mkdir(parents=True)
        (root / name).symlink_to(f"usr/{name}")
    copy(root, {f"usr/{path}" if path.split("/")[0] in merged else path
                for path in paths if path.strip("./")})
    state = root / DPKG.relative_to("/")
    (state / "status").write_text("".join(package["paragraph"] + "\n\n" for package in packages))
    for name in ("diversions", "statoverride", "available"):
        (state / name).touch()
    for name in ("passwd", "group"):
        master = root / f"usr/share/base-passwd/{name}.master"
        (root / "etc" / name).write_text(master.read_text())
    with (root / "etc/passwd").open("a") as accounts:
        accounts.write(ACCOUNTS)
    add_libstdcxx(root)
    subprocess.run(["chroot", root, "ldconfig"], check=True)


def add_libstdcxx(root: pathlib.Path) -> None:
    """A release's programs contain it. Other builds need the compiler's, which Debian lacks."""
    found = subprocess.check_output(["g++", "-print-file-name=libstdc++.so"], text=True)
    folder = root / "usr/local/lib"
    folder.mkdir(parents=True, exist_ok=True)
    shutil.copy(os.path.realpath(found.strip()), folder)


def copy(root: pathlib.Path, paths: set[str]) -> None:
    """Those of the paths that are there; packages name some that were left out or removed."""
    made = {f"usr/{name}" for name in MERGED}
    here = [path for path in sorted(paths - made)
            if not LEFT_OUT.match(path) and os.path.lexists("/" + path)]
    reader = subprocess.Popen(["tar", "-C", "/", "--no-recursion", "--null", "-T", "-", "-c"],
                              stdin=subprocess.PIPE, stdout=subprocess.PIPE)
    assert reader.stdin
    writer = subprocess.Popen(["tar", "-C", root, "-xp"], stdin=reader.stdout)
    reader.stdin.write("\0".join(here).encode())
    reader.stdin.close()
    if reader.wait() or writer.wait():
        raise SystemExit("cannot copy this machine's packages")
