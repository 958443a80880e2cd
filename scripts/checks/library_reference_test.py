#!/usr/bin/env python3
# SPDX-FileCopyrightText: The rollcall authors
# SPDX-License-Identifier: Apache-2.0
"""scripts/library_reference shows what is public, and only that."""
import pathlib
import subprocess
import sys
import tempfile
import unittest

import tree

SOURCES = {
    "include/rollcall/rollcall.h": """
// --- Locks: one holder at a time ---

/// Sets *out.
int rollcall_lock(const char* name,
                  int* out);
""",
    "include/rollcall/lock.hpp": """
namespace rollcall {
class Forward;
namespace detail {
struct Secret {};
}  // namespace detail

/// One holder.
/// Threads: any.
class Lock {
 public:
  explicit Lock(int secret = {}) : secret_(secret) {}
  /// Calls work().
  template <class Work>
  auto with(Work work) const {
    return work("}", secret_);
  }

 private:
  int secret_;
};

struct LockOptions {
  std::function<void()> on_loss = {};  // at most once
};
}  // namespace rollcall
""",
    "python/rollcall/__init__.py": """
import a_library_that_is_not_built
from .lock import Lock
__all__ = ["Lock"]
""",
    "python/rollcall/lock.py": '''
class Base:
    @property
    def held(self) -> bool:
        """Whether you hold it."""

class Lock(Base):
    def __init__(self, name: str) -> None:
        #: Only grows.
        self.token: int | None = None
        self._secret = 0

    def take(self, *, wait: str = "1s") -> bool:
        """Waits for its turn.

            lock.take()
        """
''',
    "python/rollcall/aio.py": """
from . import lock

def _awaited(method):
    async def secret(): ...

class Lock:
    take = _awaited(lock.Lock.take)
"""}


class LibraryReference(unittest.TestCase):
    @classmethod
    def setUpClass(cls):
        cls.root = pathlib.Path(cls.enterClassContext(tempfile.TemporaryDirectory()))
        for name, text in SOURCES.items():
            (cls.root / name).parent.mkdir(parents=True, exist_ok=True)
            (cls.root / name).write_text(text)
        (cls.root / "docs/reference").mkdir(parents=True)
        cls.generate().check_returncode()

    @classmethod
    def generate(cls, *flags):
        command = [sys.executable, tree.ROOT / "scripts/library_reference", "--root", cls.root]
        return subprocess.run([*command, *flags], check=False, capture_output=True, text=True)

    def page(self, name, *parts):
        text = (self.root / "docs/reference" / name).read_text()
        for part in parts:
            self.assertIn(part, text)
        return text

    def test_shows_c_by_section(self):
        self.page("c.md", "## Locks\n\nOne holder at a time.", "### rollcall_lock\n",
                  " int* out);\n```\n\nSets `*out`.")

    def test_shows_cpp_without_bodies_and_private_parts(self):
        text = self.page("cpp.md", "[`LockOptions`](#lockoptions)", "\n\n**Threads:** any.",
                         "explicit Lock(int secret = {});", "#### Lock::with\n",
                         "auto with(Work work) const;\n```\n\nCalls `work()`.", "// at most once")
        self.assertNotRegex(text, "secret_|Secret|Forward")

    def test_shows_python_with_inherited_and_wrapped_members(self):
        text = self.page("python.md", "Lock(name: str)", "| `held` | `bool` | Whether you hold it.",
                         "| `token` | `int \\| None` | Only grows.", "```python\nlock.take()\n```",
                         '\ndef take(*, wait: str = "1s") -> bool',
                         '\nasync def take(*, wait: str = "1s") -> bool')
        self.assertNotRegex(text, "secret|Base")

    def test_names_the_command_when_a_new_header_is_missing(self):
        self.assertEqual(0, self.generate("--check").returncode)
        header = self.root / "include/rollcall/shards.hpp"
        header.write_text("namespace rollcall {\nint shards();\n}\n")
        self.addCleanup(header.unlink)

        done = self.generate("--check")

        self.assertEqual(1, done.returncode)
        self.assertEqual("docs/reference/cpp.md: out of date; run scripts/library_reference\n",
                         done.stderr)
        self.assertNotIn("shards", self.page("cpp.md"))


if __name__ == "__main__":
    sys.exit(0 if unittest.main(exit=False, verbosity=0).result.wasSuccessful() else 1)
