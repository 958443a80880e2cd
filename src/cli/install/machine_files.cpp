// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include "cli/install/machine_files.hpp"

#include <algorithm>
#include <string_view>
#include <system_error>

#include <nlohmann/json.hpp>

#include "base/phrases.hpp"
#include "system/os/durable.hpp"
#include "system/terminal/json.hpp"

namespace rollcall::cli {
namespace {

/// As YAML reads it back: between quotes, unless it can be nothing but text.
std::string yaml_text(const std::string& value) {
  constexpr std::string_view letters = "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ";
  constexpr std::string_view further = "0123456789./_-:";
  const auto is_plain = [&](char c) {
    return letters.find(c) != std::string_view::npos || further.find(c) != std::string_view::npos;
  };
  const bool is_word = value == "null" || value == "Null" || value == "NULL";
  const bool begins_plainly = !value.empty() && value.front() != '-' && value.front() != ':';
  if (begins_plainly && !is_word && value.back() != ':' && std::ranges::all_of(value, is_plain)) {
    return value;
  }
  return terminal::Json(value).dump();
}

terminal::Failure cannot_write(const std::filesystem::path& path, const std::string& why) {
  return {.what = "init",
          .why = "cannot write " + path.string() + ": " + why,
          .todo = "run this as root, or choose directories that you own with --dir and --data-dir"};
}

}  // namespace

std::string config_text(const schema::Settings& settings) {
  std::string text =
      "# Configuration of this machine's agent. 'rollcall agent --help' lists all keys,\n"
      "# and 'rollcall config check FILE' checks this file.\n\n"
      "# The same on every machine of the cluster. The key encrypts the traffic between members.\n";
  const auto add = [&text](std::string_view key, const std::string& value) {
    text.append(key).append(": ").append(yaml_text(value)).append("\n");
  };
  add("cluster", settings.cluster);
  add("key-file", settings.key_file);
  text +=
      "\n"
      "# This machine. Other members must reach its port over UDP and TCP.\n"
      "# The default name is the host name.\n";
  settings.name.empty() ? void(text += "# name: db1\n") : add("name", settings.name);
  add("bind", settings.bind);
  if (!settings.advertise.empty()) add("advertise", settings.advertise);
  add("data-dir", settings.data_dir);
  if (settings.seeds.empty()) {
    text +=
        "\n# This member creates the cluster at its first start. Name the others here once they "
        "run.\n"
        "# join: 10.0.0.2:7420,10.0.0.3:7420\n";
  } else {
    text += "\n# Members to join. The agent also remembers the addresses of the others.\n";
    add("join", joined(settings.seeds, ","));
  }
  text += "\n# The HTTP API for commands and other clients, which need a token from this file.\n";
  add("http", settings.http.empty() ? "off" : settings.http);
  add("token-file", settings.token_file);
  return text;
}

terminal::Outcome<void> check_free(const std::vector<NewFile>& files) {
  std::string found;
  for (const NewFile& file : files) {
    std::error_code ignored;
    if (!std::filesystem::exists(std::filesystem::symlink_status(file.path, ignored))) continue;
    found += (found.empty() ? "" : ", ") + file.path.string();
  }
  if (!found.empty()) {
    return terminal::refused("init", "nothing was written, because there already is " + found,
                             "use what is there, move it away, or choose another --dir");
  }
  return {};
}

terminal::Outcome<void> write_new_files(const std::vector<NewFile>& files) {
  for (std::size_t i = 0; i < files.size(); ++i) {
    std::error_code error = os::create_directories_durably(files[i].path.parent_path());
    const mode_t mode = files[i].is_secret ? 0600 : 0644;
    if (!error) error = os::write_durably(files[i].path, files[i].text, mode, os::IfPresent::fail);
    if (!error) continue;
    const std::string why = error.message();
    for (std::size_t one = 0; one < i; ++one) std::filesystem::remove(files[one].path, error);
    return std::unexpected(cannot_write(files[i].path, why));
  }
  return {};
}

}  // namespace rollcall::cli
