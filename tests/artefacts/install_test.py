# SPDX-FileCopyrightText: The rollcall authors
# SPDX-License-Identifier: Apache-2.0
"""The ways to install the Python package and the libraries, all without a network."""
import os
import subprocess
import tempfile
import unittest

from rig import BUILD, ROOT

USE = """
import pathlib, rollcall, rollcall.aio
assert pathlib.Path(rollcall.__file__).with_name("py.typed").exists()
with rollcall.Agent(name="ip-172-31-20-101", bind="127.0.0.1:0") as first:
    with rollcall.Agent(name="ip-172-31-20-102", bind="127.0.0.1:0") as second:
        second.join([first.address])
        assert len(second.members()) == 2
"""
UNPACK = """
for name in librollcall1 librollcall-dev python3-rollcall; do dpkg-deb -x "$P/$name"_*.deb .; done
export LD_LIBRARY_PATH=$PWD/usr/lib PKG_CONFIG_PATH=$PWD/usr/lib/pkgconfig
"""


class InstallCase(unittest.TestCase):
    def type(self, script):
        variables = {name: value for name, value in os.environ.items()
                     if name not in ("PYTHONPATH", "ROLLCALL_LIBRARY")}
        variables |= {"P": str(BUILD / "packages"), "USE": USE, "ROOT": str(ROOT)}
        with tempfile.TemporaryDirectory() as directory:
            done = subprocess.run(["sh", "-ec", script], cwd=directory, env=variables, text=True,
                                  capture_output=True)
        self.assertEqual(done.returncode, 0, done.stdout + done.stderr)

    def pip(self, what):
        self.type(f"""/usr/bin/python3 -m venv venv
                      venv/bin/pip install --no-index --no-cache-dir {what}
                      venv/bin/python -c "$USE" """)


class Installing(InstallCase):
    def test_wheel(self):
        self.pip('"$P"/rollcall_cluster-*.whl')

    def test_each_package_with_compiled_code_has_notices(self):
        self.type("""
            for package in "$P"/*.deb; do dpkg-deb -x "$package" .; done
            /usr/bin/python3 -m zipfile -e "$P"/*.whl .
            grep nlohmann rollcall_cluster-*.dist-info/NOTICES
            cd usr/share/doc
            grep nlohmann librollcall1/NOTICES
            grep nlohmann librollcall-dev/NOTICES
            grep CLI11 rollcall-lab/NOTICES
            grep 'RE2 Authors' rollcall/NOTICES
            grep 'Jason Miller' rollcall/NOTICES""")

    def test_a_library_that_needs_others_is_not_called_manylinux(self):
        self.type(f"""
            /usr/bin/python3 "$ROOT/python/backend/rollcall_build.py" . manylinux=true \\
                "library={BUILD}/librollcall.so.1" 2>&1 | grep 'the library needs .*libsodium'
            test -z "$(ls)" """)

    def test_an_editable_installation_is_refused(self):
        self.type("""/usr/bin/python3 -m venv venv
                     venv/bin/pip install --no-index -e "$ROOT" 2>&1 | grep 'no editable inst' """)

    def test_debian_packages(self):
        self.type(UNPACK + """
            lintian --allow-root --fail-on error "$P"/librollcall1_*.deb "$P"/python3-*.deb
            PYTHONPATH=usr/lib/python3/dist-packages /usr/bin/python3 -c "$USE"
            cp usr/share/doc/librollcall-dev/examples/leader.c .
            cc leader.c $(pkg-config --cflags --libs rollcall-c)
            ./a.out 2>&1 | grep usage
            echo 'cmake_minimum_required(VERSION 4.4)
                  project(app C)
                  find_package(rollcall REQUIRED)
                  add_executable(app leader.c)
                  target_link_libraries(app rollcall::c)' >CMakeLists.txt
            cmake -GNinja -B build -DCMAKE_PREFIX_PATH="$PWD/usr"
            cmake --build build""")

    def test_archives_in_a_shared_object(self):
        self.type(UNPACK + """
            g++ -std=c++23 -shared -fPIC -Wl,-z,defs "$ROOT/examples/cache.cpp" \\
                $(pkg-config --cflags --libs rollcall)
            g++ -std=c++23 -shared -fPIC -Wl,-z,defs "$ROOT/examples/standby.cpp" \\
                $(pkg-config --cflags --libs rollcall)""")

    def test_a_client_links_without_the_member(self):
        self.type(UNPACK + """
            g++ -std=c++23 "$ROOT/examples/standby.cpp" \\
                $(pkg-config --cflags --libs rollcall-client)
            test "$(nm -C a.out | grep -c -e sqlite3 -e sodium -e consensus::)" = 0""")
