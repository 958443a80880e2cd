# SPDX-FileCopyrightText: The rollcall authors
# SPDX-License-Identifier: Apache-2.0
"""Which commit a build names, for each way in which its sources can arrive."""
import pathlib
import re
import shutil
import subprocess
import tempfile
import unittest

from rig import ROOT

SCRIPT = "cmake/write_commit.cmake"


class CommitTest(unittest.TestCase):
    def setUp(self):
        self.work = pathlib.Path(self.enterContext(tempfile.TemporaryDirectory()))
        self.clone, self.output = self.work / "my clone", self.work / "build_commit.cpp"
        (self.clone / "cmake").mkdir(parents=True)
        shutil.copy(ROOT / ".gitattributes", self.clone)
        # These tests may themselves come from an archive.
        script = re.sub(r'"[0-9a-f]{40}"', '"$Format:%H$"', (ROOT / SCRIPT).read_text())
        (self.clone / SCRIPT).write_text(script)
        self.git("init")
        self.git("add", ".")
        self.git("commit", "--no-gpg-sign", "-m", "first")
        self.head = self.git("rev-parse", "HEAD")[:12]

    def git(self, *words):
        return subprocess.run(
            ["git", "-c", "user.name=test", "-c", "user.email=test@localhost", *words],
            cwd=self.clone, capture_output=True, text=True, check=True).stdout

    def commit_of(self, source, given=""):
        subprocess.run(["cmake", f"-DSOURCE={source}", f"-DOUTPUT={self.output}",
                        f"-DCOMMIT={given}", "-P", source / SCRIPT], check=True)
        return re.search(r'return "(.*)"', self.output.read_text())[1]

    def test_a_clone_names_its_head_and_marks_changes(self):
        self.assertEqual(self.commit_of(self.clone), self.head)
        (self.clone / ".gitattributes").write_text("")
        self.assertEqual(self.commit_of(self.clone), f"{self.head}-dirty")

    def test_the_same_commit_causes_no_rebuild(self):
        self.commit_of(self.clone)
        written = self.output.stat().st_mtime_ns
        self.commit_of(self.clone)
        self.assertEqual(self.output.stat().st_mtime_ns, written)

    def test_an_archive_names_its_commit(self):
        self.git("archive", "-o", self.work / "sources.tar", "HEAD")
        shutil.unpack_archive(self.work / "sources.tar", self.work / "unpacked")
        self.assertEqual(self.commit_of(self.work / "unpacked"), self.head)

    def test_a_copy_in_another_repository_names_only_a_given_commit(self):
        copy = self.clone / "third_party/rollcall"
        shutil.copytree(self.clone / "cmake", copy / "cmake")
        self.assertEqual(self.commit_of(copy), "unknown")
        self.assertEqual(self.commit_of(copy, "9d87db1"), "9d87db1")
