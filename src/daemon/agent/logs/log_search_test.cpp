// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include "daemon/agent/logs/log_search.hpp"

#include <filesystem>
#include <fstream>

#include <gmock/gmock.h>
#include <nlohmann/json.hpp>
#include <sys/stat.h>
#include <unistd.h>
#include <zlib.h>

#include "daemon/agent/logs/log_scan.hpp"

namespace rollcall::agent {
namespace {

namespace fs = std::filesystem;
using Json = nlohmann::json;
using testing::Contains;
using testing::ElementsAre;
using testing::HasSubstr;
using testing::IsEmpty;

/// Takes everything, as "FILE:LINE:TEXT".
class Lines final : public PartSink {
 public:
  explicit Lines(const fs::path& directory) : prefix_(directory.string() + "/") {}

  bool put(std::string part) override {
    bytes_max = std::max(bytes_max, part.size());
    const Json json = Json::parse(part);
    for (const Json& line : json.value("lines", Json::array())) {
      std::string text = line["file"].get<std::string>().substr(prefix_.size());
      if (line.contains("line")) text += ":" + line["line"].dump();
      found.push_back(text + ":" + line["text"].get<std::string>());
    }
    for (const Json& one : json.value("counts", Json::array())) {
      found.push_back(one["file"].get<std::string>().substr(prefix_.size()) + ":" +
                      one["count"].dump());
    }
    if (on_part) std::exchange(on_part, nullptr)();
    return !is_gone;
  }
  [[nodiscard]] bool is_wanted() const override { return !is_gone; }
  void rest(std::chrono::nanoseconds) override {}

  std::vector<std::string> found;
  std::size_t bytes_max = 0;
  bool is_gone = false;
  std::function<void()> on_part;

 private:
  std::string prefix_;
};

class LogSearchTest : public testing::Test {
 protected:
  LogSearchTest() {
    std::string name = (fs::temp_directory_path() / "rollcall-logs-XXXXXX").string();
    directory_ = fs::canonical(::mkdtemp(name.data()));
  }
  ~LogSearchTest() override { fs::remove_all(directory_); }

  [[nodiscard]] std::string path(const std::string& name) const { return directory_ / name; }
  void write(const std::string& name, std::string_view text) const {
    fs::create_directories((directory_ / name).parent_path());
    std::ofstream(directory_ / name) << text;
  }
  void write_gzip(const std::string& name, const std::string& text) const {
    auto* const file = ::gzopen(path(name).c_str(), "wb");
    ::gzwrite(file, text.data(), static_cast<unsigned>(text.size()));
    ::gzclose(file);
  }

  std::vector<std::string> search(const LogQuestion& question,
                                  const std::vector<std::string>& patterns = {"logs"}) {
    std::vector<std::string> allowed;
    allowed.reserve(patterns.size());
    for (const std::string& pattern : patterns) allowed.push_back(path(pattern));
    Lines lines(directory_);
    lines.on_part = std::exchange(on_part_, nullptr);
    const auto account = search_logs(allowed, question, lines);
    error_ = account ? "" : account.error();
    account_ = account ? Json::parse(*account) : Json();
    EXPECT_LE(lines.bytes_max, 32U << 10U);
    return lines.found;
  }
  std::string notes() { return account_["notes"].dump(); }

  fs::path directory_;
  Json account_;
  std::string error_;
  std::function<void()> on_part_;  // in the next search, once
};

TEST_F(LogSearchTest, FindsLinesInAllFilesThatAreAllowed) {
  write("logs/a.log", "one\ntwo\nanother one");
  write("logs/deep/b.log", "one\r\n");
  write("other/c.log", "one\n");

  EXPECT_THAT(search({.pattern = {"one"}, .counts_lines = true}),
              ElementsAre("logs/a.log:1:one", "logs/a.log:3:another one", "logs/deep/b.log:1:one"));
  EXPECT_EQ(account_["found"], 3);
  EXPECT_EQ(account_["files"], 2);
  EXPECT_THAT(search({.pattern = {"one"}, .files = {"b.*"}}), ElementsAre("logs/deep/b.log:one"));
  EXPECT_THAT(search({.pattern = {"one"}}, {"*/*.log"}),
              ElementsAre("logs/a.log:one", "logs/a.log:another one", "other/c.log:one"));
  EXPECT_THAT(search({.pattern = {"one"}}, {"*/deep/"}), ElementsAre("logs/deep/b.log:one"));
  EXPECT_THAT(search({.pattern = {"one"}, .gives = LogQuestion::Gives::counts}, {"logs/a.log"}),
              ElementsAre("logs/a.log:2"));
  EXPECT_THAT(search({.pattern = {"one"}, .lines_max = 1}), ElementsAre("logs/a.log:one"));
  EXPECT_EQ(account_["limited"], true);
}

TEST_F(LogSearchTest, SaysWhatIsMissing) {
  EXPECT_THAT(search({.pattern = {"x"}}, {}), IsEmpty());
  EXPECT_THAT(error_, HasSubstr("set searchable-logs"));
  EXPECT_THAT(search({.pattern = {"x"}}), IsEmpty());
  EXPECT_THAT(notes(), HasSubstr("no file matches searchable-logs"));
  write("logs/a.log", "x");
  EXPECT_THAT(search({.pattern = {"x"}, .files = {"/etc/passwd"}}), IsEmpty());
  EXPECT_THAT(notes(), HasSubstr("no file that searchable-logs allows has this name"));
}

TEST_F(LogSearchTest, GoesOnBesideWhatCannotBeRead) {
  write("logs/a.log", "x\n");
  fs::create_symlink("loop", directory_ / "loop");

  EXPECT_THAT(search({.pattern = {"x"}}, {"loop", "logs"}), ElementsAre("logs/a.log:x"));
}

/// Beyond what is sent at once, so that a part comes before the next file's turn.
const std::string many_lines = [] {
  std::string text;
  for (int i = 0; i < 10'000; ++i) text += "some line\n";
  return text;
}();

TEST_F(LogSearchTest, SaysWhichFileWasRotatedMeanwhile) {
  const auto rotate_to = [this](const std::string& old_name) {
    write("logs/a.log", many_lines);
    write("logs/b.log", "lost line\n");
    on_part_ = [this, old_name] {
      fs::rename(path("logs/b.log"), path(old_name));
      write("logs/b.log", "new line\n");
    };
  };
  rotate_to("old");
  EXPECT_THAT(search({.pattern = {"line"}}), Contains("logs/b.log:new line"));
  EXPECT_THAT(notes(), HasSubstr("logs/b.log: was rotated before its turn came"));

  write("logs/c.log", "");
  rotate_to("logs/c.log");
  EXPECT_THAT(search({.pattern = {"line"}}), Contains("logs/c.log:lost line"));
  EXPECT_EQ(notes().find("b.log"), std::string::npos);
}

TEST_F(LogSearchTest, SaysWhichFileWasCutOff) {
  const std::string log = many_lines + many_lines + many_lines + many_lines;
  write("logs/a.log", log + log + log + log);
  on_part_ = [this] { fs::resize_file(path("logs/a.log"), 0); };
  search({.pattern = {"line"}});
  EXPECT_THAT(notes(), HasSubstr("a.log: was truncated while it was searched"));
}

TEST_F(LogSearchTest, IsLedOutByNoLink) {
  write("secret/key", "secret\n");
  write("logs/a.log", "secret?\n");
  fs::create_symlink("../secret/key", path("logs/link.log"));
  fs::create_symlink("a.log", path("logs/within.log"));
  fs::create_directory_symlink("../secret", path("logs/directory"));

  EXPECT_THAT(search({.pattern = {"secret"}}), ElementsAre("logs/a.log:secret?"))
      << "each file once, whatever its names";
  EXPECT_THAT(notes(), HasSubstr("link.log: is a link to " + path("secret/key")));
  EXPECT_THAT(search({.pattern = {"secret"}, .files = {"within.log"}}),
              ElementsAre("logs/within.log:secret?"));
  EXPECT_THAT(search({.pattern = {"secret"}}, {"logs/*/key"}), IsEmpty());
  EXPECT_THAT(search({.pattern = {"secret"}}, {"logs/directory"}),
              ElementsAre("logs/directory/key:secret"));
}

TEST_F(LogSearchTest, WaitsForNoPipeAndReadsNoDevice) {
  write("logs/a.log", "x\n");
  ASSERT_EQ(::mkfifo(path("logs/pipe").c_str(), 0600), 0);
  EXPECT_THAT(search({.pattern = {"x"}}, {"logs/*"}), ElementsAre("logs/a.log:x"));
  EXPECT_THAT(notes(), HasSubstr("pipe: is not a regular file"));
}

TEST_F(LogSearchTest, ReadsWhatGzipCompressed) {
  fs::create_directory(path("logs"));
  write_gzip("logs/a.log.1.gz", std::string(100'000, '\n') + "found\n");
  write("logs/b.xz", std::string_view("\xfd"
                                      "7zXZ\0",
                                      6));
  write("logs/cut.gz", "\x1f\x8b\x08");

  EXPECT_THAT(search({.pattern = {"found"}, .counts_lines = true}),
              ElementsAre("logs/a.log.1.gz:100001:found"));
  EXPECT_THAT(notes(), HasSubstr("b.xz: is compressed with xz"));
  EXPECT_THAT(notes(), HasSubstr("cut.gz: ends in the middle"));
}

TEST_F(LogSearchTest, HeedsTimes) {
  write("logs/a.log",
        "no time\n2026-01-31T10:00:00Z one\n  more one\n2026-01-31T11:00:00Z two\n  more two\n"
        "2026-01-31T12:00:00Z three\n");
  const LogTime ten =
      std::chrono::sys_days(std::chrono::year(2026) / 1 / 31) + std::chrono::hours(10);
  const auto hour = std::chrono::hours(1);
  EXPECT_THAT(search({.pattern = {"o"}, .since = ten, .until = ten + hour}),
              ElementsAre("logs/a.log:2026-01-31T10:00:00Z one", "logs/a.log:  more one"));
  EXPECT_THAT(notes(), HasSubstr("they have no timestamp: 1"));
  EXPECT_THAT(search({.pattern = {"two"}, .counts_lines = true, .since = ten + hour}),
              ElementsAre("logs/a.log:4:2026-01-31T11:00:00Z two", "logs/a.log:5:  more two"));
}

TEST_F(LogSearchTest, TakesAnyBytesAndCutsLongLines) {
  const std::string controls(20'000, '\x01');
  const std::string longest(LogScan::buffer_bytes * 2 + 5, 'x');
  write("logs/a.log", "x" + controls + "\nx\xff\n" + longest + "tail\nxlast\n");

  const auto found = search({.pattern = {"x"}, .counts_lines = true});

  ASSERT_EQ(found.size(), 4U);
  EXPECT_THAT(found[0], HasSubstr("logs/a.log:1:x\x01"));
  EXPECT_EQ(found[1], "logs/a.log:2:x\uFFFD");
  EXPECT_EQ(found[3], "logs/a.log:4:xlast");
  EXPECT_THAT(notes(), HasSubstr("of lines that are longer: 1"));
  EXPECT_THAT(search({.pattern = {"tail"}}), IsEmpty());
}

/// Lines of all lengths, so that they begin and end anywhere in the pieces that are read.
TEST_F(LogSearchTest, LosesNoLineBetweenPieces) {
  std::string text;
  std::size_t lines = 0;
  for (; text.size() < 3'000'000; ++lines) text += std::string(lines % 1999, '.') + "x\n";
  write("logs/a.log", text);

  EXPECT_EQ(search({.pattern = {"x"}, .counts_lines = true}).size(), lines);
  EXPECT_EQ(search({.pattern = {"x$"}, .counts_lines = true}).back().substr(0, 16),
            "logs/a.log:" + std::to_string(lines) + ":");
  EXPECT_EQ(account_["bytes"], text.size());
}

}  // namespace
}  // namespace rollcall::agent
