// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include <filesystem>
#include <fstream>
#include <string>
#include <vector>

#include <gmock/gmock.h>

#include "support/process.hpp"

/// What people install: the Debian packages, and what a project of their own finds there.
namespace rollcall::test {
namespace {

const std::filesystem::path source = ROLLCALL_SOURCE_DIR;
const std::filesystem::path build = std::filesystem::path(ROLLCALL_BINARY).parent_path();

/// Runs a script of tests/debian_package, whose machines boot systemd.
void expect_on_machines(std::vector<std::string> script) {
  constexpr int cannot_boot = 77;
  if (const std::string why = why_no_namespaces(); !why.empty()) GTEST_SKIP() << why;
  script.insert(script.begin(), "/usr/bin/python3");

  const RunResult result = run(script);

  if (result.status == cannot_boot) GTEST_SKIP() << result.err;
  EXPECT_EQ(result.status, 0) << result.out << result.err;
}

class PackageTest : public testing::Test {
 protected:
  /// The packages of this build. ctest makes them first, as the test system.packages.
  static std::filesystem::path packages() { return build / "packages"; }
  [[nodiscard]] const std::filesystem::path& directory() const { return directory_.path(); }

 private:
  TempDirectory directory_;
};

TEST_F(PackageTest, AreInstalledUpgradedRemovedAndPurgedUnderARunningCluster) {
  expect_on_machines({source / "tests/debian_package/run.py", packages()});
}

class PackagePageTest : public PackageTest, public testing::WithParamInterface<const char*> {};

TEST_P(PackagePageTest, EachCommandDoesWhatThePageSays) {
  const std::string page = std::string("docs/") + GetParam() + ".md";

  expect_on_machines({source / "tests/debian_package/run.py", packages(), "--page", source / page});
}

INSTANTIATE_TEST_SUITE_P(Pages, PackagePageTest, testing::Values("packages", "getting-started"));

TEST_F(PackageTest, AreRolledOutAndUpgradedOverSsh) {
  expect_on_machines({source / "tests/debian_package/rollout.py", packages(), "switch_to_package"});
}

TEST_F(PackageTest, ANewRollOutDoesNotRunAsRoot) {
  expect_on_machines({source / "tests/debian_package/rollout.py", packages(), "create_user"});
}

TEST_F(PackageTest, AnEarlierRollOutKeepsRunningAsRoot) {
  expect_on_machines({source / "tests/debian_package/rollout.py", packages(), "keep_root"});
}

TEST_F(PackageTest, HaveAUnitThatWorksUnderSystemd) {
  expect_on_machines({source / "tests/debian_package/run.py", packages(), "--unit"});
}

TEST_F(PackageTest, AreAsDebianExpects) {
  // librollcall-dev takes lintian a minute, for its archives.
  const RunResult lint =
      run({"sh", "-c", "lintian --allow-root --fail-on error \"$0\"/rollcall*.deb", packages()});
  EXPECT_EQ(lint.status, 0) << lint.out << lint.err;

  const std::filesystem::path tree = directory() / "tree";
  ASSERT_EQ(run({"sh", "-c", "dpkg-deb -x \"$0\"/rollcall_*.deb \"$1\"", packages(), tree}).status,
            0);
  // systemd looks for the unit's program on this machine.
  const std::filesystem::path unit_file = directory() / "rollcall.service";
  std::ofstream(unit_file) << replaced(
      replaced(read_file(tree / "lib/systemd/system/rollcall.service"),
               "ExecStart=", "ExecStart=" + tree.string()),
      "ExecReload=/usr", "ExecReload=" + (tree / "usr").string());
  const RunResult unit = run({"systemd-analyze", "verify", "--man=no", unit_file});
  EXPECT_EQ(unit.status, 0) << unit.err;
  EXPECT_THAT(unit.err, testing::Not(testing::HasSubstr("rollcall.service"))) << unit.err;
}

/// examples/hello.cpp, in a project outside of this one.
class InstalledLibraryTest : public PackageTest {
 protected:
  void SetUp() override {
    std::filesystem::create_directories(project());
    std::filesystem::copy(source / "tests/cpp_consumers/installed/CMakeLists.txt", project());
    std::filesystem::copy(source / "examples/hello.cpp", project());
  }
  [[nodiscard]] std::filesystem::path project() const { return directory() / "project"; }

  void expect_both_ways_to_work(const std::filesystem::path& prefix) const {
    expect_to_run("cmake -S . -B build -G Ninja -D CMAKE_PREFIX_PATH='" + prefix.string() +
                  "' && cmake --build build && build/app");
    expect_to_run("export PKG_CONFIG_PATH='" + (prefix / "lib/pkgconfig").string() +
                  "'; g++ -std=c++23 hello.cpp $(pkg-config --cflags --libs rollcall) -o hello && "
                  "./hello");
  }

 private:
  void expect_to_run(const std::string& commands) const {
    const RunResult result = run({"sh", "-c", "cd \"$0\" && " + commands, project()});
    EXPECT_EQ(result.status, 0) << commands << '\n' << result.out << result.err;
    EXPECT_THAT(result.out, testing::ContainsRegex("first at 127.0.0.1:[0-9]+ is alive"));
  }
};

TEST_F(InstalledLibraryTest, IsFoundAfterCmakeInstall) {
  const std::filesystem::path prefix = directory() / "prefix";
  const RunResult installed = run({"cmake", "--install", build, "--prefix", prefix});
  ASSERT_EQ(installed.status, 0) << installed.err;

  expect_both_ways_to_work(prefix);
}

TEST_F(InstalledLibraryTest, IsFoundInTheDebianPackage) {
  const std::filesystem::path tree = directory() / "tree";
  ASSERT_EQ(
      run({"sh", "-c", "dpkg-deb -x \"$0\"/librollcall-dev_*.deb \"$1\"", packages(), tree}).status,
      0);

  expect_both_ways_to_work(tree / "usr");
}

}  // namespace
}  // namespace rollcall::test
