# SPDX-FileCopyrightText: The rollcall authors
# SPDX-License-Identifier: Apache-2.0
"""Prints "HASH FILE" for each C++ file, as scripts/tidy_base lists them.

Includes of the project's headers and empty lines are left out, so moving a header to another
folder does not make every file that uses it a changed one.
"""
import hashlib

import tree


def digest(text: str) -> str:
    code = [line for line in text.splitlines() if line and not line.startswith('#include "')]
    return hashlib.sha256("\n".join(code).encode()).hexdigest()[:12]


if __name__ == "__main__":
    for path in tree.files(".cpp", ".hpp"):
        print(digest((tree.ROOT / path).read_text()), path)
