# SPDX-FileCopyrightText: The rollcall authors
# SPDX-License-Identifier: Apache-2.0
"""pip compiles the whole library from a git repository. scripts/release runs this test."""
from install_test import InstallCase


class InstallingFromGit(InstallCase):
    def test_git_url(self):
        self.pip('--config-settings cxxflags=-O0 "git+$ROLLCALL_URL"')
