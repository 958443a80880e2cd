#!/usr/bin/env python3
# SPDX-FileCopyrightText: The rollcall authors
# SPDX-License-Identifier: Apache-2.0
"""The checks object to what they forbid, and only to that."""
import graphlib
import pathlib
import shutil
import subprocess
import sys
import tempfile
import unittest

import batches
import layers
import links
import lint
import tidy_batches
import tree
import words

HEAD = "// SPDX-License-Identifier: Apache-2.0\n#pragma once\n"


def layer_problems(path, line):
    return layers.check(pathlib.PurePosixPath(path), line)


def word_problems(path, text):
    return words.check(pathlib.PurePosixPath(path), HEAD + text)


class SumOfTests(unittest.TestCase):
    def test_counts_a_skipped_test_as_skipped(self):
        output = "[==========] 1 test ran.\n[  PASSED  ] 0 tests.\n[  SKIPPED ] 1 test, listed\n"
        with tempfile.NamedTemporaryFile("w") as log:
            log.write(f"Output:\n---\n{output}<end of output>\n---\nTest Pass Reason:\n")
            log.flush()
            script = tree.ROOT / "scripts/sum_tests.py"
            sums = subprocess.check_output([sys.executable, script, log.name])
        self.assertEqual(b"0 0 1\n", sums)


class TidyBatches(unittest.TestCase):
    TEXTS = {"src/a/deep.hpp": "", "src/b/deep.hpp": "", "src/a/top.hpp": '#include "a/deep.hpp"',
             "src/a/one.cpp": '#include "a/top.hpp"', "src/a/two.cpp": '#include "a/top.hpp"'}

    def sources_for(self, *names):
        texts = {pathlib.Path(name): text for name, text in self.TEXTS.items()}
        return [str(path) for path in tidy_batches.sources_for([*map(pathlib.Path, names)], texts)]

    def test_checks_a_header_with_a_source_that_includes_it(self):
        self.assertEqual(["src/a/one.cpp"], self.sources_for("src/a/deep.hpp"))
        self.assertEqual(["src/a/two.cpp"], self.sources_for("src/a/deep.hpp", "src/a/two.cpp"))

    def test_refuses_a_header_that_nothing_includes(self):
        self.assertRaises(SystemExit, self.sources_for, "src/b/deep.hpp")


class Batches(unittest.TestCase):
    def test_refuses_a_constant_that_a_header_of_the_room_has(self):
        header = "inline constexpr std::size_t members_max = 5;\n"
        source = "constexpr int members_max = 3;\n"
        for at, of, expected in [("src/lab/a.hpp", "src/lab/b.cpp", 1),
                                 ("src/base/a.hpp", "src/lab/b.cpp", 1),
                                 ("src/lab/sim/a.hpp", "src/lab/b.cpp", 0)]:
            found = batches.problems([(pathlib.PurePath(at), header),
                                      (pathlib.PurePath(of), source)])
            self.assertEqual(expected, len(found), (at, of))

    def test_lets_members_of_classes_be(self):
        header = "struct A {\n  static constexpr int size = 5;\n};\n"
        found = batches.problems([(pathlib.PurePath("src/lab/a.hpp"), header),
                                  (pathlib.PurePath("src/lab/b.cpp"), "const int size = 3;\n")])
        self.assertEqual([], found)


class Layers(unittest.TestCase):
    def test_refuses_an_include_against_the_direction(self):
        for path, header in [
            ("src/base/ids.cpp", '"protocol/wire/tags.hpp"'),
            ("src/protocol/gossip/node.cpp", '"embedded/runtime/network/loop.hpp"'),
            ("src/protocol/gossip/detector/probe.hpp", '"lab/sim/world.hpp"'),
            ("src/lab/sim/world.cpp", '"embedded/runtime/network/loop.hpp"'),
            ("src/lab/sim/world.cpp", '"lab/runner.hpp"'),
            ("src/lab/runner.cpp", '"embedded/runtime/network/loop.hpp"'),
            ("src/embedded/runtime/network/loop.cpp", '"lab/sim/world.hpp"'),
            ("src/embedded/runtime/network/loop.cpp", '"daemon/agent/run.hpp"'),
            ("src/system/http/server.cpp", '"daemon/agent/run.hpp"'),
            ("src/cli/launcher/local.cpp", '"system/http/client.hpp"'),
            ("src/cli/program.cpp", '"lab/runner.hpp"'),
            ("src/lab/cli/program.cpp", '"daemon/agent/run.hpp"'),
            ("include/rollcall/agent.hpp", '"protocol/gossip/node.hpp"'),
            ("src/protocol/gossip/node_test.cpp", '"embedded/runtime/network/loop.hpp"'),
            ("src/embedded/runtime/network/loop.cpp", '"embedded/runtime/node/node_loop.hpp"'),
            ("src/embedded/runtime/loop.cpp", '"embedded/runtime/node/node_loop.hpp"'),
        ]:
            self.assertEqual(1, len(layer_problems(path, f"#include {header}")), (path, header))

    def test_refuses_two_classes_with_one_name(self):
        one, other = pathlib.PurePath("src/base/a.hpp"), pathlib.PurePath("src/cli/b.hpp")
        for text, count in [("class Log final : public Sink {", 1), ("class Log;", 0),
                            ("struct Log {", 0)]:
            found = layers.shared_class_names({one: "class Log {", other: text})
            self.assertEqual(count, len(found), text)

    def test_refuses_the_world_in_a_pure_room(self):
        for header in ["thread", "mutex", "random", "iostream", "sys/socket.h", "unistd.h",
                       "boost/asio.hpp", "re2/re2.h", "nlohmann/json.hpp", "atomic"]:
            found = layer_problems("src/protocol/gossip/node.cpp", f"#include <{header}>")
            self.assertEqual(1, len(found), header)

    def test_keeps_each_third_party_in_its_rooms(self):
        self.assertEqual(1, len(layer_problems("src/system/http/a.cpp", "#include <sqlite3.h>")))
        self.assertEqual(1, len(layer_problems("src/embedded/runtime/node/a.cpp",
                                               "#include <gtest/gtest.h>")))
        for room, header in [("embedded/runtime/etcd", "nlohmann/json.hpp"),
                             ("system/io/tls", "openssl/ssl.h"),
                             ("system/io/tls", "boost/asio/ssl.hpp")]:
            line = f"#include <{header}>"
            self.assertEqual([], layer_problems(f"src/{room}/a.cpp", line), header)
            self.assertEqual(1, len(layer_problems("src/embedded/runtime/a.cpp", line)), header)
        self.assertEqual([], layer_problems("src/embedded/runtime/a_test.cpp",
                                            "#include <gtest/gtest.h>"))

    def test_has_eight_folders_without_a_cycle(self):
        top = {room: folder.split("/")[0] for room, folder in layers.FOLDERS.items()}
        uses = {folder: set() for folder in top.values()}
        for room, folder in top.items():
            uses[folder] |= {top[used] for used in layers.ROOMS[room] - {"rollcall"}} - {folder}
        self.assertEqual(8, len(list(graphlib.TopologicalSorter(uses).static_order())))
        self.assertEqual({"base"}, uses["protocol"])
        self.assertEqual({"base"}, uses["system"])
        self.assertEqual({"base", "protocol", "system"}, uses["lab"])

    def test_refuses_a_file_outside_all_rooms(self):
        self.assertEqual(1, len(layer_problems("src/protocol/a.cpp", "")))

    def test_keeps_each_room_in_its_namespace(self):
        for folder, name, body, expected in [
            ("system/io/tls", "runtime", "int a;\n", 1),
            ("system/io/tls", "io", "int a;\n", 0),
            ("lab/cli", "cli", "int a;\n", 1),
            ("lab/cli", "lab::cli", "int a;\n", 0),
            ("daemon/agent/consul", "agent::consul", "int a;\n", 0),
            ("daemon/agent/api", "runtime", "class AgentMonitor;\n", 0),
        ]:
            text = f"namespace rollcall::{name} {{\n{body}}}  // namespace rollcall::{name}\n"
            self.assertEqual(expected, len(layer_problems(f"src/{folder}/a.cpp", text)), text)

    def test_allows_the_direction(self):
        for path, header in [
            ("src/protocol/gossip/node.cpp", '"protocol/wire/tags.hpp"'),
            ("src/protocol/gossip/node.cpp", "<vector>"),
            ("src/cli/main.cpp", '"daemon/agent/run.hpp"'),
            ("src/embedded/runtime/node/node_loop.cpp", '"embedded/runtime/network/loop.hpp"'),
            ("src/embedded/runtime/storage/database_test.cpp",
             '"embedded/runtime/network/loop.hpp"'),
            ("src/embedded/runtime/network/loop.cpp", "<boost/asio.hpp>"),
            ("src/embedded/runtime/network/loop.cpp", "<sys/socket.h>"),
            ("tests/daemon/a.cpp", '"embedded/runtime/network/loop.hpp"'),
        ]:
            self.assertEqual([], layer_problems(path, f"#include {header}"), (path, header))


class Words(unittest.TestCase):
    def test_refuses_clocks_and_chance_in_a_pure_room(self):
        for text in ["auto t = std::chrono::steady_clock::now();", "std::mt19937 g;",
                     "int i = rand();", "std::shared_ptr<int> p;", "std::mutex m;"]:
            self.assertEqual(1, len(word_problems("src/protocol/gossip/a.hpp", text)), text)
            self.assertEqual([], word_problems("src/embedded/runtime/a.hpp", text), text)

    def test_ignores_comments_and_strings(self):
        for text in ["// no steady_clock here", 'auto s = "rand()";', "/* mt19937\n rand() */",
                     'auto s = R"(rand())";', "auto n = 1'000; int brand(int);"]:
            self.assertEqual([], word_problems("src/protocol/gossip/a.hpp", text), text)

    def test_refuses_a_sleep_in_virtual_time_and_on_the_protocols_threads(self):
        text = "std::this_thread::sleep_for(1s);"
        for path in ["src/protocol/gossip/a_test.cpp", "tests/simulation/a.cpp",
                     "src/embedded/runtime/a.cpp"]:
            self.assertEqual(1, len(word_problems(path, text)), path)
        for path in ["src/embedded/runtime/a_test.cpp", "tests/daemon/a.cpp", "bench/a.cpp"]:
            self.assertEqual([], word_problems(path, text), path)

    def test_refuses_a_reminder_without_a_number(self):
        self.assertEqual(1, len(word_problems("src/cli/a.hpp", "// TODO: later")))
        self.assertEqual([], word_problems("src/cli/a.hpp", "// TODO(#12): later"))

    def test_wants_the_head_of_a_file(self):
        path = pathlib.PurePosixPath("src/protocol/gossip/a.hpp")
        self.assertEqual(2, len(words.check(path, "int a;\n")))

    def test_tells_assert_from_static_assert(self):
        self.assertEqual(1, len(word_problems("src/protocol/gossip/a.hpp", "assert(x);")))
        self.assertEqual([], word_problems("src/protocol/gossip/a.hpp", "static_assert(x);"))


class Links(unittest.TestCase):
    def test_finds_what_is_missing(self):
        with tempfile.TemporaryDirectory() as name:
            root = pathlib.Path(name)
            (root / "B.md").write_text("# The house\n\n## The house\n```\n# not one\n```\n")
            text = ("[a](B.md) [b](B.md#the-house) [c](B.md#the-house-1) [d](https://x.y)\n"
                    "[e](C.md) [f](B.md#not-one) `[g](D.md)`\n```\n[h](E.md)\n```\n[i]: F.md\n")
            problems = links.check(pathlib.Path("A.md"), text, root)
        self.assertEqual([2, 2, 6], sorted(int(p.split(":")[1]) for p in problems), problems)


class Lint(unittest.TestCase):
    def test_knows_a_script_by_its_name_or_its_head(self):
        with tempfile.TemporaryDirectory() as name:
            for file, text, language in [
                ("a.py", "", "python"),
                ("a.sh", "", "shell"),
                ("a", "#!/usr/bin/env python3\n", "python"),
                ("a", "#!/usr/bin/env bash\n", "shell"),
                ("a", "#!/bin/sh -e\n", "shell"),
                ("a", "# To be sourced.\n# shellcheck shell=bash\n", "shell"),
                ("a", "#!/usr/bin/awk -f\n", None),
                ("a", "The first line is #!/bin/sh\n", None),
                ("a.md", "", None),
            ]:
                path = pathlib.Path(name) / file
                path.write_text(text)
                self.assertEqual(language, lint.language_of(path), (file, text))

    def test_objects_with_each_tool_and_wants_no_types_in_tests(self):
        with tempfile.TemporaryDirectory() as name:
            root = pathlib.Path(name)
            for settings in [".shellcheckrc", "setup.cfg"]:
                shutil.copy(tree.ROOT / settings, root)
            (root / "unquoted").write_text("#!/bin/sh\nrm $1\n")
            (root / "unused.py").write_text("import os\n")
            (root / "untyped.py").write_text("def same(a):\n    return a\n")
            (root / "untyped_test.py").write_text("def same(a):\n    return a\n")
            problems = lint.check(root)
        self.assertEqual(["unquoted", "unused.py", "untyped.py"],
                         [problem.split(":")[0] for problem in problems], problems)


class Manifests(unittest.TestCase):
    def test_finds_unknown_fields_wrong_types_and_what_is_missing(self):
        text = """{apiVersion: apps/v1, kind: StatefulSet, metadata: {name: a}, spec: {
                   replicas: "3", serviceName: a, template: {spec: {containers: [{imag: a}]}}}}"""
        with tempfile.NamedTemporaryFile("w", suffix=".yaml") as file:
            file.write(text)
            file.flush()
            # The Python that Debian's packages belong to.
            checker = ["/usr/bin/python3", str(tree.ROOT / "scripts/checks/manifests.py")]
            done = subprocess.run([*checker, file.name], check=False, capture_output=True,
                                  text=True)
        self.assertEqual(1, done.returncode)
        for problem in ["spec.replicas: found '3'; allowed: int",
                        "spec.template.spec.containers[0].imag: there is no such field",
                        "spec: Invalid value for `selector`"]:
            self.assertIn(problem, done.stderr)


if __name__ == "__main__":
    sys.exit(0 if unittest.main(exit=False, verbosity=0).result.wasSuccessful() else 1)
